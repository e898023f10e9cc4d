#pragma once
/// \file
/// Gives a job route retained events: at its start, for a replay, or for a rebuild. See
/// docs/internals/deployments.md.

#include <functional>
#include <string>

#include "core/routes/transfers.hpp"
#include "runtime/session/session.hpp"
#include "tables/tables.hpp"

namespace postrider::runtime {

/// Reads the next page, and for a rebuild deletes its jobs. Requires for these two: `tables` is the
/// transaction of `change_registry`, and the backfill has a source.
[[nodiscard]] Result<core::TransferPage> prepare_backfill_page(Tables& tables,
                                                               const RouteRegistry& registry,
                                                               const Transfer& transfer,
                                                               std::size_t max_events);
[[nodiscard]] Result<void> record_replay_progress(Tables& tables, const core::TransferStep& step);

struct BackfillRequest {
  transfer::Backfill backfill;
  std::int64_t after_seq = 0;
};

/// Queues the backfill that `decide` returns, if any. That runs in the same transaction, in which
/// the route gets no new job. Errors: `invalid_argument` if no such job route is stored.
using BackfillDecision =
    std::function<Result<std::optional<BackfillRequest>>(Tables&, const RouteRegistry&)>;
[[nodiscard]] Result<void> begin_backfill(const Session& session, const std::string& route,
                                          const BackfillDecision& decide);

/// Works on the stored transfers for a moment, as a relay does. Returns the first backfill of the
/// route that is left.
[[nodiscard]] Result<std::optional<Transfer>> advance_backfills(const Session& session,
                                                                const std::string& route);

}  // namespace postrider::runtime
