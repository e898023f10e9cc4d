#pragma once
/// \file
/// What an attempt says while it runs and how it ended: each applied only while it is current.

#include <postrider/job_store.hpp>

#include "store/sql/factories.hpp"
#include "store/sql/rows.hpp"

namespace postrider::store::jobs {

/// With the failure and the events that it brings along, if it is applied. The caller holds a
/// writing transaction.
[[nodiscard]] Result<RecordAnswer> record_end(Connection& connection, const JobUpdate& update,
                                              IdGenerator& ids, Timestamp now);

/// Whether the update writes anything; if not, a read transaction is enough for `touch_attempt`.
[[nodiscard]] bool writes(const AttemptUpdate& update) noexcept;

[[nodiscard]] Result<AttemptState> touch_attempt(Connection& connection,
                                                 const AttemptUpdate& update, Timestamp now);

/// Attempts that nobody will end, once `LostRequest::dead_after` was applied.
[[nodiscard]] Result<LostBatch> find_lost(Connection& connection, std::size_t limit,
                                          const LostCutoffs& cutoffs);

}  // namespace postrider::store::jobs
