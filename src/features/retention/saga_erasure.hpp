#pragma once
/// \file
/// Removes the input and the results of finished sagas that are written as code.

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include <postrider/operations.hpp>
#include <postrider/saga/store.hpp>

#include "cli/session.hpp"

namespace postrider::cli {

struct SagaErasure {
  std::int64_t erased = 0;
  std::int64_t unfinished = 0;
  std::set<std::string> finished = {};  ///< the ids, but only from `erase_saga`
};

/// Erases a saga, given as NAME/KEY, with all its descendants. Without `who` it only counts.
/// Errors: `not_found`.
Result<SagaErasure> erase_saga(const Session& session, const std::string& name_and_key,
                               const std::optional<Operator>& who);

/// The same for all sagas that finished at least this long ago.
Result<SagaErasure> erase_old_sagas(const Session& session, milliseconds age,
                                    const std::optional<Operator>& who);

}  // namespace postrider::cli
