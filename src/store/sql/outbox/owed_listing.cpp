#include "store/sql/outbox/owed_listing.hpp"

#include <algorithm>
#include <functional>
#include <iterator>
#include <set>
#include <utility>

#include "base/try.hpp"
#include "store/sql/rows.hpp"
#include "values/owed_deliveries.hpp"

namespace postrider::store {
namespace {

ListedDelivery owed_delivery_in(const Query& row) {
  ListedDelivery listed{{}, true, row.text(3), aggregate_in(row, 4)};
  auto& delivery = listed.delivery;
  delivery.route = row.text(0);
  delivery.event_seq = Seq(row.integer(1));
  delivery.id = owed_delivery_id(delivery.route, delivery.event_seq);
  delivery.event_id = id_in<EventId>(row, 2).value_or(EventId());
  if (listed.aggregate) delivery.ordering_key = aggregate_key(*listed.aggregate);
  delivery.available_at = row.time(6).value_or(Timestamp());
  return listed;
}

Result<std::vector<ListedDelivery>> owed_in_rows(Session& session, const DeliveryFilter& filter,
                                                 const DeliverySpan& span,
                                                 const std::vector<std::int64_t>& starts) {
  std::vector<std::int64_t> seqs;
  for (const auto start : std::set(starts.begin(), starts.end())) {
    const auto last = std::min(start + seqs_per_owed_row - 1, span.last);
    for (auto seq = std::max(start, span.first); seq <= last; ++seq)
      seqs.push_back(seq);
  }
  auto rows = session.named("owed_list_events");
  rows.bind_list(":seqs", seqs).bind_list(":starts", starts).bind_if(":route", filter.route);
  if (const auto& aggregate = filter.aggregate)
    rows.bind(":aggregate_type", aggregate->type).bind(":aggregate_id", aggregate->id);
  return rows.all(owed_delivery_in);
}

bool belongs_on_page(const ListedDelivery& owed, const DeliveryFilter& filter,
                     const DeliverySpan& span, Timestamp now) {
  const auto& delivery = owed.delivery;
  const bool was_listed =
      span.after && delivery.event_seq.value() == span.last &&
      (span.after->generation != owed_generation || delivery.id >= filter.after);
  return !was_listed && (!filter.id || filter.id == delivery.id) &&
         (!filter.due || delivery.available_at <= now) &&
         (!filter.hide_jobs || !owed.event_type.starts_with("saga."));
}

}  // namespace

Result<void> add_owed_deliveries(Session& session, const DeliveryFilter& filter,
                                 const DeliverySpan& span, Timestamp now, DeliveryPage& page) {
  if (filter.status.value_or(DeliveryStatus::pending) != DeliveryStatus::pending) return {};
  std::vector<ListedDelivery> all;
  for (auto last = span.last; last >= span.first && all.size() < filter.limit;) {
    auto next = session.named("owed_list_starts");
    next.bind(":first", span.first).bind(":last", last).bind_if(":route", filter.route);
    const auto starts = POSTRIDER_TRY(integers_of(next));
    if (starts.empty()) break;
    auto found = POSTRIDER_TRY(owed_in_rows(session, filter, span, starts));
    for (auto& owed : found) {
      if (belongs_on_page(owed, filter, span, now)) all.push_back(std::move(owed));
    }
    last = starts.back() - 1;
  }
  std::ranges::sort(all, std::greater(), [](const auto& each) { return each.delivery.id; });
  std::ranges::move(page.deliveries, std::back_inserter(all));
  std::ranges::stable_sort(all, std::greater(),
                           [](const auto& each) { return each.delivery.event_seq; });
  all.resize(std::min(all.size(), filter.limit));
  page.deliveries = std::move(all);
  return {};
}

Result<std::vector<std::int64_t>> owed_in_slice(Session& session, const PurgeRequest& request) {
  auto rows = session.named("owed_in_slice");
  rows.bind(":after", request.after.value());
  return integers_of(rows.bind(":limit", static_cast<std::int64_t>(request.rows)));
}

}  // namespace postrider::store
