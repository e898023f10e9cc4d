#pragma once
/// \file
/// What an attempt says while it runs, and the attempts that nobody will end.

#include <string>
#include <vector>

#include <postrider/job_store.hpp>

#include "store/sql/factories.hpp"
#include "store/sql/rows.hpp"

namespace postrider::store::jobs {

/// Whether the update writes anything; if not, a read transaction is enough for `touch_attempt`.
[[nodiscard]] bool writes(const AttemptUpdate& update) noexcept;

[[nodiscard]] Result<AttemptState> touch_attempt(Connection& connection,
                                                 const AttemptUpdate& update, Timestamp now);

/// Attempts that nobody will end, once `LostRequest::dead_after` was applied.
[[nodiscard]] Result<LostBatch> find_lost(Connection& connection, std::size_t limit,
                                          const LostCutoffs& cutoffs);

}  // namespace postrider::store::jobs
