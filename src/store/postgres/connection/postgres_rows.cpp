#include "store/postgres/connection/postgres_rows.hpp"

#include <algorithm>
#include <utility>

#include "base/utf8.hpp"
#include "store/common/durations_codec.hpp"
#include "store/common/event_pool.hpp"
#include "store/common/headers_codec.hpp"

namespace postrider::store::postgres {
namespace {

bool is_storable_name(std::string_view name) {
  const auto is_control = [](unsigned char byte) { return byte < 0x20U || byte == 0x7FU; };
  return !name.empty() && name.size() <= EventLimits{}.name_bytes &&
         std::ranges::none_of(name, is_control);
}

std::string_view broken_rule(const Event& event, const RawColumns& raw) {
  const auto& aggregate = event.aggregate;
  if (!is_storable_name(event.type) || !is_storable_name(event.content_type) ||
      (aggregate && (!is_storable_name(aggregate->type) || !is_storable_name(aggregate->id)))) {
    return "its type, its content type, and the type and id of its aggregate must each have 1 to "
           "255 bytes, without control characters.";
  }
  if (event.aggregate_version && !aggregate) return "it has an aggregate version but no aggregate.";
  if (raw.has_both_payloads) return "it has both payload and payload_bytes.";
  return event.payload.size() > EventLimits::most_payload_bytes ? "its payload is over 64 MiB."
                                                                : "";
}

/// The aggregate becomes the ordering key of the event's dead letter, and has to fit into an index.
/// What is left is still too long to be the name of a valid aggregate.
void shorten_aggregate(EventColumns& read) {
  const auto kept = EventLimits{}.name_bytes + 8;
  const auto& whole = read.event->aggregate;
  if (!whole || std::max(whole->type.size(), whole->id.size()) <= kept) return;
  auto event = std::make_shared<Event>(*read.event);
  event->aggregate = Aggregate{std::string(utf8_prefix(whole->type, kept)),
                               std::string(utf8_prefix(whole->id, kept))};
  read.event = std::move(event);
}

}  // namespace

void check_event_columns(EventColumns& read, const RawColumns& raw) {
  const auto& event = *read.event;
  if (raw.slot) {
    read.slot = *raw.slot;
  } else {
    read.slot = raw.has_aggregate ? slot_of(*event.aggregate) : slot_of(event.id);
  }
  if (const auto rule = broken_rule(event, raw); !rule.empty()) {
    read.malformed = "The event is invalid: " + std::string(rule);
    shorten_aggregate(read);
  }
}

Headers read_headers(std::string_view text, std::string& malformed) {
  if (text.empty() || text == "{}") return {};
  auto headers = decode_headers(text);
  if (headers) return std::move(headers).value();
  malformed = headers.error().message;
  return {};
}

EventColumns read_event_columns(const Rows& rows, int row, int first_column) {
  EventColumns read;
  const auto view_if = [&](int at) {
    return rows.is_null(row, at) ? std::nullopt : std::optional(rows.text(row, at));
  };
  EventView event;
  int column = first_column;
  event.seq = Seq(rows.integer(row, column++));
  event.id = EventId(rows.uuid(row, column++));
  const auto aggregate_type = view_if(column++);
  const auto aggregate_id = view_if(column++);
  event.has_aggregate = aggregate_type || aggregate_id;
  event.aggregate_type = aggregate_type.value_or("");
  event.aggregate_id = aggregate_id.value_or("");
  event.aggregate_version = rows.integer_if(row, column++);
  event.type = rows.text(row, column++);
  const auto payload = view_if(column++);
  const auto payload_bytes = view_if(column++);
  // Neither of the two is an empty payload.
  event.payload = payload.value_or(payload_bytes.value_or(""));
  event.content_type = rows.text(row, column++);
  if (const auto headers = view_if(column++))
    event.headers = read_headers(*headers, read.malformed);
  event.created_at = rows.time(row, column++);
  event.available_at = rows.time_if(row, column++);
  read.event = make_event(std::move(event));
  RawColumns raw;
  if (!rows.is_null(row, column)) raw.slot = rows.smallest_integer(row, column);
  raw.has_aggregate = aggregate_type && aggregate_id;
  raw.has_both_payloads = payload && payload_bytes;
  check_event_columns(read, raw);
  return read;
}

ClaimedEvent claimed_event(EventColumns columns, Timestamp now, int partitions) {
  ClaimedEvent claimed;
  const auto available_at = columns.event->available_at;
  if (available_at && *available_at > now) claimed.delay = until(*available_at, now);
  claimed.partition = Partition(columns.slot % partitions);
  claimed.event = std::move(columns.event);
  claimed.malformed = std::move(columns.malformed);
  return claimed;
}

DeliveryColumns read_delivery_columns(const Rows& rows, int row) {
  DeliveryColumns read;
  Delivery& delivery = read.delivery;
  delivery.id = DeliveryId(rows.uuid(row, 0));
  delivery.event_seq = Seq(rows.integer(row, 1));
  delivery.event_id = EventId(rows.uuid(row, 2));
  delivery.route = rows.text(row, 3);
  delivery.ordering_key = rows.text_if(row, 4);
  // The constraints of the table are these enumerations.
  delivery.status = parse_delivery_status(rows.text(row, 5)).value_or(DeliveryStatus::failed);
  delivery.attempts = rows.small_integer(row, 6);
  delivery.timeout = milliseconds(rows.integer(row, 8));
  delivery.on_failed = parse_on_failed(rows.text(row, 9)).value_or(OnFailed::halt);
  if (const auto id = rows.uuid_if(row, 10)) delivery.dispatch_id = DispatchId(*id);
  delivery.available_at = rows.time(row, 11);
  delivery.dispatched_at = rows.time_if(row, 12);
  delivery.delivery_timeout_at = rows.time_if(row, 13);
  delivery.finished_at = rows.time_if(row, 14);
  delivery.failure_code = rows.text(row, 15);
  delivery.failure_detail = rows.text(row, 16);
  delivery.ambiguous = rows.boolean(row, 17);
  delivery.generation = rows.small_integer(row, 18);
  auto delays = decode_durations(rows.text(row, 7));
  if (delays) {
    delivery.retry_delays = std::move(delays).value();
  } else {
    read.malformed = delays.error().message;
  }
  return read;
}

milliseconds until(Timestamp at, Timestamp now) {
  return std::max(std::chrono::ceil<milliseconds>(at - now), milliseconds::zero());
}

std::string partition_bits(const std::vector<Partition>& asked, int partitions) {
  std::string bits(static_cast<std::size_t>(partitions + 7) / 8, '\0');
  for (const auto partition : asked) {
    if (partition.value() < 0 || partition.value() >= partitions) continue;
    auto& byte = bits[static_cast<std::size_t>(partition.value()) / 8];
    byte = static_cast<char>(static_cast<unsigned char>(byte) | 1U << partition.value() % 8);
  }
  return bits;
}

std::vector<Uuid> uuids_in(const Rows& rows, int column) {
  std::vector<Uuid> ids;
  ids.reserve(static_cast<std::size_t>(rows.size()));
  for (int row = 0; row < rows.size(); ++row)
    ids.push_back(rows.uuid(row, column));
  return ids;
}

Suspicion read_suspicion(const Rows& rows, int row, int first_column) {
  Suspicion suspicion{rows.small_integer(row, first_column)};
  if (const auto seq = rows.integer_if(row, first_column + 1)) suspicion.probe_seq = Seq(*seq);
  return suspicion;
}

std::vector<Throttle> read_throttles(const Rows& rows) {
  std::vector<Throttle> throttles;
  for (int row = 0; row < rows.size(); ++row) {
    throttles.push_back(
        {std::string(rows.text(row, 0)), until(rows.time(row, 1), rows.time(row, 2))});
  }
  return throttles;
}

}  // namespace postrider::store::postgres
