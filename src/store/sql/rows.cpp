#include "store/sql/rows.hpp"

#include <algorithm>
#include <utility>

#include "store/common/durations_codec.hpp"
#include "store/common/headers_codec.hpp"
#include "store/common/hooks_codec.hpp"
#include "store/common/outbox_writing.hpp"

namespace postrider::store {
namespace {

/// Reads the columns of a delivery that are text with a meaning, and remembers the first fault.
class DeliveryReader {
 public:
  explicit DeliveryReader(const Query& row) : row_(row) {}

  template <class Id>
  Id id(int column) {
    const auto uuid = Uuid::parse(row_.text(column));
    if (!uuid) return fault<Id>("one of its ids is not a UUID");
    return Id(*uuid);
  }

  std::optional<DispatchId> optional_id(int column) {
    if (row_.is_null(column)) return std::nullopt;
    return id<DispatchId>(column);
  }

  DeliveryStatus status(int column) {
    const auto status = parse_delivery_status(row_.text(column));
    return status ? *status : fault<DeliveryStatus>("its status is unknown");
  }

  OnFailed on_failed(int column) {
    const auto on_failed = parse_on_failed(row_.text(column));
    return on_failed ? *on_failed : fault<OnFailed>("its on_failed is unknown");
  }

  std::vector<milliseconds> delays(int column) {
    auto delays = decode_durations(row_.text(column));
    if (!delays) return fault<std::vector<milliseconds>>("its retry_delays cannot be read");
    return std::move(delays).value();
  }

  Timestamp time(int column) {
    const auto time = row_.time(column);
    return time ? *time : fault<Timestamp>("its available_at cannot be read");
  }

  std::string take_fault() { return std::move(fault_); }

 private:
  template <class T>
  T fault(std::string_view what) {
    if (fault_.empty()) {
      fault_ = "the delivery's row is damaged: " + std::string(what) + ". Repair the row.";
    }
    return T{};
  }

  const Query& row_;
  std::string fault_;
};

}  // namespace

ReadEvent event_in(const Query& row, int first_column) {
  EventRow columns;
  columns.seq = row.integer(first_column);
  columns.id = row.text(first_column + 1);
  columns.aggregate_type = row.optional_text(first_column + 2);
  columns.aggregate_id = row.optional_text(first_column + 3);
  columns.aggregate_version = row.optional_integer(first_column + 4);
  columns.type = row.text(first_column + 5);
  columns.payload = row.text(first_column + event_payload_column);
  columns.content_type = row.text(first_column + 7);
  columns.headers = row.optional_text(first_column + event_headers_column);
  columns.created_at = row.time(first_column + event_created_column);
  columns.available_at = row.time(first_column + 10);
  return read_event(std::move(columns));
}

Result<ReadEvent> event_by_seq(Session& session, Seq seq) {
  auto row = session.named("events_get_one");
  if (row.bind(":seq", seq.value()).next()) return event_in(row, 0);
  if (auto read = row.result(); !read) return read.error();
  return ReadEvent{};
}

ClaimedEvent as_claimed(ReadEvent read, Partition partition, Timestamp now) {
  ClaimedEvent claimed;
  claimed.event = std::move(read.event);
  claimed.malformed = std::move(read.malformed);
  claimed.partition = partition;
  const auto& available_at = claimed.event->available_at;
  if (available_at && *available_at > now) claimed.delay = until(*available_at, now);
  return claimed;
}

HeldEvent as_held(ClaimedEvent claimed, const Query& row, int column) {
  const auto id = id_in<DeliveryId>(row, column);
  if (!id) claimed.malformed = "the row that holds this event has a damaged id. Repair the row.";
  return {std::move(claimed), id.value_or(DeliveryId())};
}

ReadDelivery read_delivery_columns(const Query& row) {
  DeliveryReader reader(row);
  ReadDelivery read;
  Delivery& delivery = read.delivery;
  delivery.id = reader.id<DeliveryId>(0);
  delivery.event_seq = Seq(row.integer(1));
  // Not read strictly: a malformed event hands its delivery the id that it has.
  if (const auto event_id = Uuid::parse(row.text(2))) delivery.event_id = EventId(*event_id);
  delivery.route = row.text(3);
  delivery.ordering_key = row.optional_text(4);
  delivery.status = reader.status(5);
  delivery.attempts = static_cast<int>(row.integer(6));
  delivery.retry_delays = reader.delays(7);
  delivery.timeout = milliseconds(row.integer(8));
  delivery.on_failed = reader.on_failed(9);
  delivery.dispatch_id = reader.optional_id(10);
  delivery.available_at = reader.time(11);
  delivery.dispatched_at = row.time(12);
  delivery.delivery_timeout_at = row.time(13);
  delivery.finished_at = row.time(14);
  delivery.failure_code = row.text(15);
  delivery.failure_detail = row.text(16);
  delivery.ambiguous = row.integer(17) != 0;
  delivery.generation = static_cast<int>(row.integer(18));
  read.malformed = reader.take_fault();
  return read;
}

// A time that cannot be read makes the row due, so that the relay can fail it as malformed.
OpenRow open_row_in(const Query& row) {
  return {row.text(0),
          row.integer(1),
          row.text(2),
          Partition(0),
          parse_delivery_status(row.text(3)).value_or(DeliveryStatus::failed),
          row.time(4).value_or(Timestamp()),
          row.integer(5) > 0};
}

milliseconds until(Timestamp at, Timestamp now) {
  return std::max(std::chrono::ceil<milliseconds>(at - now), milliseconds::zero());
}

std::string id_text(const Uuid& id) {
  return id.to_string();
}

std::optional<std::string> id_text(const std::optional<DispatchId>& id) {
  if (!id) return std::nullopt;
  return id->value().to_string();
}

Result<void> bind_event_fields(Query& row, const NewEvent& event, const EventId& id) {
  row.bind(":id", id_text(id.value())).bind(":type", event.type);
  row.bind(":content_type", event.content_type).bind_if(":available_at", event.available_at);
  row.bind_if(":created_at", event.created_at);
  if (event.aggregate) {
    row.bind(":aggregate_type", event.aggregate->type).bind(":aggregate_id", event.aggregate->id);
  }
  if (event.aggregate_version) row.bind(":aggregate_version", *event.aggregate_version);
  if (event.headers.empty()) return {};
  const auto headers = encode_headers(event.headers);
  if (!headers) return headers.error();
  row.bind(":headers", *headers);
  return {};
}

std::vector<Uuid> uuids_of(const std::vector<DeliveryId>& ids) {
  std::vector<Uuid> uuids;
  uuids.reserve(ids.size());
  for (const auto& id : ids)
    uuids.push_back(id.value());
  return uuids;
}

void bind_job_policy(Query& row, const JobPolicy& policy) {
  row.bind(":job", policy.job).bind(":queue", policy.queue).bind(":priority", policy.priority);
  row.bind(":on_worker_death", to_string(policy.on_worker_death));
  row.bind(":max_deaths", policy.max_deaths).bind_if(":hooks", encode_hooks(policy.hooks));
  row.bind(":timeout_limit_ms", policy.timeout_limit.count());
  // An empty key is none.
  if (!policy.serial_key.empty()) {
    row.bind(":serial_key", policy.serial_key).bind(":serial_limit", policy.serial_limit);
  }
  if (!policy.unique_key.empty()) row.bind(":unique_key", policy.unique_key);
  if (!policy.fairness_key.empty()) row.bind(":fairness_key", policy.fairness_key);
}

Suspicion read_suspicion(const Query& row, int first_column) {
  Suspicion suspicion{static_cast<int>(row.integer(first_column))};
  if (const auto seq = row.optional_integer(first_column + 1)) suspicion.probe_seq = Seq(*seq);
  return suspicion;
}

Result<void> read_waiting_routes(Session& session, Timestamp now, std::vector<std::string>& paused,
                                 std::vector<Throttle>& throttles) {
  auto routes = session.named("routes_list");
  while (routes.next())
    paused.push_back(routes.text(0));
  if (auto read = routes.result(); !read) return read;
  auto rows = session.named("throttles_list");
  rows.bind(":now", now);
  while (rows.next())
    throttles.push_back({rows.text(0), until(rows.time(1).value_or(now), now)});
  return rows.result();
}

std::optional<milliseconds> age_in(const Query& row, int column, Timestamp now) {
  const auto since = row.time(column);
  if (!since) return std::nullopt;
  return std::max(std::chrono::duration_cast<milliseconds>(now - *since), milliseconds::zero());
}

std::optional<Aggregate> aggregate_in(const Query& row, int column) {
  if (row.is_null(column) && row.is_null(column + 1)) return std::nullopt;
  return Aggregate{row.text(column), row.text(column + 1)};
}

Error missing_after_claim(const Session& session) {
  // SQLite has one writer, so no purge can have come in between.
  if (session.dialect() == Dialect::sqlite) return nothing_written(session.origin());
  return key_vanished(session.origin());
}

Result<std::vector<std::int64_t>> integers_of(Query& rows) {
  return rows.all([](const Query& row) { return row.integer(0); });
}

Result<std::vector<std::string>> texts_of(Query& rows) {
  return rows.all([](const Query& row) { return row.text(0); });
}

Result<std::optional<std::int64_t>> first_integer(Query& rows) {
  return rows.first([](const Query& row) { return row.integer(0); });
}

}  // namespace postrider::store
