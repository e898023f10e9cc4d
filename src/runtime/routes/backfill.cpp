#include "runtime/routes/backfill.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "runtime/routes/route_places.hpp"
#include "store/common/event_row.hpp"

namespace postrider::runtime {
namespace {

struct BackfillRow {
  store::EventRow event;
  bool was_missed = false;
};

auto backfill_columns(BackfillRow& row) {
  auto& event = row.event;
  return std::tie(event.seq, event.id, event.aggregate_type, event.aggregate_id, event.type,
                  event.headers, event.created_at, event.available_at, row.was_missed);
}

Result<std::int64_t> backfill_page_end(Tables& tables, const Backfill& backfill) {
  const auto sizes = POSTRIDER_TRY(tables.select<std::int64_t, std::size_t>(
      "backfill_sizes", {{":after", backfill.after_seq}, {":last", backfill.last_seq}}));
  auto last = backfill.last_seq;
  std::size_t bytes = 0;
  for (const auto& [seq, size] : sizes) {
    last = seq;
    if ((bytes += size) >= max_page_bytes) break;
  }
  return last;
}

Result<void> owe_missed_events(Tables& tables, const Route& route, std::int64_t after,
                               std::int64_t last) {
  auto rows = POSTRIDER_TRY(
      tables.select("backfill_events", {{":route", route.name}, {":after", after}, {":last", last}},
                    backfill_columns));
  core::TransferStep step;
  for (auto& row : rows) {
    if (!row.was_missed) continue;
    auto read = store::read_event(std::move(row.event));
    // As in the relay, an event whose headers cannot be read fails on every route of its type.
    if (read.malformed.empty() ? matches(route, *read.event) : matches(route, read.event->type))
      step.moves.push_back({{read.event->seq.value(), read.event}, {route.name}});
  }
  return move_waiting_events(tables, step);
}

}  // namespace

Result<void> advance_backfill(Tables& tables, RouteGroup& group) {
  auto& backfill = group.backfill;
  const auto last = POSTRIDER_TRY(backfill_page_end(tables, backfill));
  for (const auto& route : group.routes) {
    if (std::ranges::count(backfill.routes, route.name) == 0) continue;
    POSTRIDER_TRY(owe_missed_events(tables, route, backfill.after_seq, last));
  }
  backfill.after_seq = last;
  if (last == backfill.last_seq) backfill = {};
  return {};
}

}  // namespace postrider::runtime
