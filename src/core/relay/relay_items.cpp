#include "core/relay/relay_items.hpp"

#include <utility>

#include "core/jobs/job_route.hpp"

namespace postrider::core {
namespace {

NewDelivery row_of_event(const Event& event, Partition partition, DeliveryId id) {
  NewDelivery row;
  row.id = id;
  row.event_seq = event.seq;
  row.event_id = event.id;
  row.partition = partition;
  return row;
}

void apply_route(NewDelivery& row, const Route& route, const Event& event) {
  row.route = route.name;
  row.ordering_key = ordering_key(route.order, event);
  row.retry_delays = route.retry_delays;
  row.timeout = route.timeout;
  row.on_failed = route.on_failed;
}

Notice notice_of_event(NoticeKind kind, const Event& event, Partition partition) {
  Notice notice;
  notice.kind = kind;
  notice.event_id = event.id;
  notice.event_seq = event.seq;
  notice.event_type = event.type;
  notice.partition = partition;
  return notice;
}

void add_pass_error(PassReport& report, PassError error) {
  if (report.errors.size() >= PassReport::most_errors) {
    ++report.errors_left_out;
    return;
  }
  report.errors.push_back(std::move(error));
}

}  // namespace

NewDelivery first_row(const RelayItem& item, const Route& route, DeliveryId id,
                      DeliveryStatus status) {
  auto row = row_of_event(*item.event, item.partition, id);
  apply_route(row, route, *item.event);
  row.status = status;
  row.attempts = item.attempts;
  row.dispatch_id = item.dispatch_id;
  row.ambiguous = item.ambiguous;
  return row;
}

DeliveryUpdate new_update(const RelayItem& item, DeliveryStatus status) {
  DeliveryUpdate update;
  update.id = item.row->id;
  update.partition = item.partition;
  update.expected_status = item.row->status;
  update.expected_dispatch_id = item.row->dispatch_id;
  update.status = status;
  update.attempts = item.attempts;
  update.dispatch_id = item.dispatch_id ? item.dispatch_id : item.row->dispatch_id;
  update.ambiguous = item.ambiguous;
  return update;
}

std::shared_ptr<const Delivery> as_stored(const NewDelivery& row) {
  auto stored = std::make_shared<Delivery>();
  stored->id = row.id;
  stored->route = row.route;
  stored->status = row.status;
  stored->retry_delays = row.retry_delays;
  stored->on_failed = row.on_failed;
  stored->dispatch_id = row.dispatch_id;
  return stored;
}

OwedEvent as_owed(const RelayEntry& entry, const std::string& route) {
  return {route, entry.event->seq, entry.partition, entry.event_partition, entry.event->created_at};
}

NewDelivery held_row_of(const RelayEntry& entry, DeliveryId id) {
  auto row = row_of_event(*entry.event, entry.partition, id);
  row.status = DeliveryStatus::held;
  return row;
}

// It has the default policy of a route, which counts once the dead letter is retried.
NewDelivery unrouted_dead_letter(const RelayEntry& entry, DeliveryId id) {
  Route defaults;
  defaults.name = unrouted_route;
  defaults.on_failed = OnFailed::skip;
  auto row = row_of_event(*entry.event, entry.partition, id);
  apply_route(row, defaults, *entry.event);
  fail(row, "no_route",
       "No route matches this type. To send it, add a route named \"unrouted\" and retry it.");
  return row;
}

Notice item_notice(NoticeKind kind, const RelayItem& item, const Route& route) {
  auto notice = notice_of_event(kind, *item.event, item.partition);
  notice.route = route.name;
  if (item.row) notice.delivery_id = item.row->id;
  notice.dispatch_id = item.dispatch_id;
  notice.attempts = item.attempts;
  return notice;
}

Notice verdict_notice(const RelayItem& item, const Route& route, const Verdict& verdict) {
  const bool retries = verdict.kind == Verdict::Kind::retry;
  auto notice =
      item_notice(retries ? NoticeKind::retry_scheduled : NoticeKind::delivery_failed, item, route);
  notice.code = verdict.code;
  notice.detail = verdict.detail;
  if (retries) notice.wait = verdict.wait;
  return notice;
}

Notice entry_notice(NoticeKind kind, const RelayEntry& entry) {
  return notice_of_event(kind, *entry.event, entry.partition);
}

Notice failure_notice(const RelayEntry& entry, const NewDelivery& row) {
  auto notice = entry_notice(NoticeKind::delivery_failed, entry);
  notice.route = row.route;
  notice.delivery_id = row.id;
  notice.code = row.failure_code;
  notice.detail = row.failure_detail;
  return notice;
}

Notice dropped_hooks_notice(const RelayEntry& entry, const NewDelivery& row) {
  auto notice = entry_notice(NoticeKind::hooks_dropped, entry);
  notice.route = row.route;
  notice.delivery_id = row.id;
  notice.detail = "the job's event comes from a chain of " + std::to_string(JobHooks::most_depth) +
                  " hooks, which may be a loop; no hook event is written for this job";
  return notice;
}

Notice missing_owed_notice(const Route& route, std::size_t events) {
  Notice notice;
  notice.kind = NoticeKind::position_corrected;
  notice.route = route.name;
  notice.code = "event_missing";
  notice.rows = static_cast<std::int64_t>(events);
  notice.detail =
      "events that this route had not received were deleted from outbox_events, and cannot be "
      "sent. Unless a backup was restored, find out what deletes events before they are delivered";
  return notice;
}

Notice stale_result_notice(const DeliveryId& id) {
  Notice notice;
  notice.kind = NoticeKind::result_stale;
  notice.delivery_id = id;
  notice.detail =
      "the delivery was changed by another process or an operator; this result is not recorded";
  return notice;
}

std::optional<Notice> partitions_notice(NoticeKind kind, std::span<const Partition> partitions,
                                        int crashes) {
  if (partitions.empty()) return std::nullopt;
  Notice notice;
  notice.kind = kind;
  if (partitions.size() == 1) notice.partition = partitions.front();
  notice.detail =
      std::to_string(partitions.size()) + (partitions.size() == 1 ? " partition" : " partitions");
  if (crashes > 0) {
    notice.crashes = crashes;
    notice.detail += " from an owner that did not release the lease";
  }
  return notice;
}

void add_sent(PassReport& report, const RelayItem& item, const Route& route) {
  ++report.confirmed[route.name];
  if (report.sent.size() >= PassReport::most_sent) return;
  report.sent.push_back({item.event->seq, item.event->id, route.name});
}

void add_error(PassReport& report, const RelayItem& item, const Route& route,
               const Outcome& outcome) {
  add_pass_error(report, {route.name, item.event->seq, item.event->id, outcome.kind, outcome.code,
                          outcome.detail});
}

void add_failure(PassReport& report, const NewDelivery& row) {
  ++report.failed;
  add_pass_error(report, {row.route, row.event_seq, row.event_id, OutcomeKind::rejected,
                          row.failure_code, row.failure_detail});
}

}  // namespace postrider::core
