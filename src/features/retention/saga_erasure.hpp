#pragma once
/// \file
/// Removes the input and the results of finished sagas.

#include <optional>
#include <set>
#include <string>

#include <postrider/operations.hpp>
#include <postrider/saga/store.hpp>

#include "cli/session.hpp"
#include "features/retention/erasure_filter.hpp"

namespace postrider::cli {

struct SagaErasure {
  maintenance::ErasureCounts sagas;
  std::set<std::string> finished = {};  ///< the ids of those whose events are to be erased too
};

/// Erases a saga, given as NAME/KEY, with all its descendants. Without `who` it only counts.
/// Errors: `not_found`.
Result<SagaErasure> erase_saga(const Session& session, const std::string& name_and_key,
                               const std::optional<Operator>& who);

/// The same for the sagas that `filter` selects. An age alone counts from a saga's end.
Result<SagaErasure> erase_sagas(const Session& session, const maintenance::ErasureFilter& filter,
                                const std::optional<Operator>& who);

}  // namespace postrider::cli
