#include "store/postgres/outbox/postgres_due.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "store/common/event_row.hpp"
#include "store/postgres/connection/postgres_dead_entries.hpp"
#include "store/postgres/connection/postgres_rows.hpp"
#include "store/postgres/outbox/postgres_claim.hpp"
#include "store/postgres/outbox/postgres_open_rows.hpp"

namespace postrider::store::postgres {
namespace {

// Of events_held: the part, the event, the delivery.
constexpr int held_event_column = 1;
constexpr int held_now_column = held_event_column + 10;
constexpr int held_delivery_column = held_event_column + event_columns;
constexpr int held_cut_column = held_delivery_column + 1;
// Of deliveries_due: the delivery, then the event.
constexpr int due_headers_column = delivery_columns + 9;
constexpr int due_type_column = delivery_columns + 5;
constexpr int due_slot_column = delivery_columns + 12;

/// No caller asks for more; a bound for the parameter.
constexpr std::size_t most_due_rows = 1'000'000;

constexpr std::chrono::seconds read_front_interval{1};
/// By then the server has ended the transaction of a settle that was given up.
constexpr std::chrono::minutes late_settle_timeout{2};

/// One more than fits tells whether there is more.
int row_limit(std::size_t limit) {
  return static_cast<int>(std::clamp<std::size_t>(limit, 1, most_due_rows)) + 1;
}

std::int64_t byte_limit(std::size_t bytes) {
  return static_cast<std::int64_t>(std::min<std::size_t>(bytes, std::size_t{1} << 40U));
}

std::size_t distinct(std::vector<Partition> partitions) {
  std::sort(partitions.begin(), partitions.end());
  return static_cast<std::size_t>(std::unique(partitions.begin(), partitions.end()) -
                                  partitions.begin());
}

Parameters due_parameters(const DueRequest& request, int partitions) {
  Parameters parameters;
  parameters.time_if(request.now).bytes(partition_bits(request.partitions, partitions));
  parameters.small_integer(partitions).texts(request.routes);
  return parameters;
}

Call due_call(const DueRequest& request, int partitions, std::int64_t position) {
  Call call{"deliveries_due", due_parameters(request, partitions)};
  call.parameters.small_integer(row_limit(request.limit)).integer(byte_limit(request.bytes));
  call.parameters.boolean(distinct(request.partitions) == static_cast<std::size_t>(partitions));
  call.parameters.texts(request.skipped_keys).integer(position);
  return call;
}

DueDelivery read_due_row(const Rows& rows, int row, int partitions) {
  auto columns = read_delivery_columns(rows, row);
  DueDelivery due;
  due.overdue = columns.delivery.status == DeliveryStatus::dispatched;
  due.delivery = std::move(columns.delivery);
  due.partition = Partition(rows.smallest_integer(row, due_slot_column) % partitions);
  if (rows.is_null(row, due_type_column)) {
    set_event_missing(due);
    return due;
  }
  auto event = read_event_columns(rows, row, delivery_columns);
  due.event = std::move(event.event);
  due.malformed = columns.malformed.empty() ? std::move(event.malformed) : columns.malformed;
  return due;
}

DueBatch read_due_rows(const Rows& rows, int first_row, const DueRequest& request, int partitions) {
  DueBatch batch;
  const auto limit = static_cast<std::size_t>(row_limit(request.limit)) - 1;
  std::size_t bytes = 0;
  for (int row = first_row; row < rows.size() && !batch.more; ++row) {
    auto due = read_due_row(rows, row, partitions);
    bytes += due.event->payload.size() + rows.text(row, due_headers_column).size();
    // A prefix in the order of events keeps every run unbroken.
    batch.more = batch.deliveries.size() == limit || (row > first_row && bytes > request.bytes);
    if (!batch.more) batch.deliveries.push_back(std::move(due));
  }
  return batch;
}

}  // namespace

void DueReader::on_settle(const SettleRequest& request, bool answered) {
  finder_.on_settle(request, answered);
  scan_.on_settle(request, answered);
}

Result<DueBatch> DueReader::read(PostgresConnection& connection, const DueRequest& request,
                                 Deadline deadline) {
  const int partitions = connection.options().partitions;
  Call start{"lines_start"};
  start.parameters.time_if(request.now);
  const auto started = connection.read({&start, 1}, deadline);
  if (!started) return started.error();
  const auto& row = started->front();
  if (!row.boolean(0, 2)) {
    finder_ = {};
    return scan_.read(connection, request, deadline);
  }

  PostgresOpenRows reader(connection, deadline);
  const auto found =
      finder_.find(reader, request, {row.time(0, 0), row.any_integer(0, 1), partitions});
  if (!found) return found.error();
  if (found->rows.empty()) return DueBatch{{}, found->more, found->next_in};
  Call fetch{"lines_fetch"};
  fetch.parameters.texts(ids_of(found->rows)).integer(byte_limit(request.bytes));
  const auto fetched = connection.read({&fetch, 1}, deadline);
  if (!fetched) return fetched.error();
  auto batch = read_due_rows(fetched->front(), 0, request, partitions);
  batch.more = batch.more || found->more;
  batch.next_in = found->next_in;
  return batch;
}

void DueScan::on_settle(const SettleRequest& request, bool answered) {
  for (const auto& delivery : request.deliveries)
    position_ = std::min(position_, delivery.event_seq.value());
  if (answered || request.deliveries.empty()) return;
  position_ = 0;
  distrusts_until_ = system_clock().steady() + late_settle_timeout;
}

Result<std::vector<Rows>> DueScan::read_rows(PostgresConnection& connection,
                                             const DueRequest& request, Deadline deadline) {
  const int partitions = connection.options().partitions;
  if (system_clock().steady() >= read_front_at_) position_ = 0;
  for (;;) {
    const auto from = std::exchange(position_, 0);
    std::vector<Call> calls = {due_call(request, partitions, from),
                               {"deliveries_next_due", due_parameters(request, partitions)},
                               {"deliveries_front"}};
    calls.back().parameters.integer(from);
    auto results = connection.read_snapshot(std::move(calls), {}, deadline);
    if (!results) return results;
    const auto& front = results->back();
    if (from > 0 && front.text(0, 2) != version_) continue;
    version_ = front.text(0, 2);
    const auto now = system_clock().steady();
    if (from == 0) read_front_at_ = now + read_front_interval;
    const bool is_slow = from > 0 || front.any_integer(0, 1) > max_dead_entries;
    if (is_slow && now >= distrusts_until_)
      position_ = front.integer_if(0, 0).value_or(std::numeric_limits<std::int64_t>::max());
    return results;
  }
}

Result<DueBatch> DueScan::read(PostgresConnection& connection, const DueRequest& request,
                               Deadline deadline) {
  const int partitions = connection.options().partitions;
  const auto results = read_rows(connection, request, deadline);
  if (!results) return results.error();

  auto batch = read_due_rows(results->at(0), 1, request, partitions);
  const auto& next = results->at(1);
  if (!next.is_null(0, 1)) batch.next_in = until(next.time(0, 1), next.time(0, 0));
  return batch;
}

Result<HeldBatch> read_held(PostgresConnection& connection, const HeldRequest& request,
                            Deadline deadline) {
  const int partitions = connection.options().partitions;
  Call call{"events_held"};
  call.parameters.integer(request.after.value());
  call.parameters.bytes(partition_bits(request.partitions, partitions)).small_integer(partitions);
  call.parameters.time_if(request.now).small_integer(row_limit(request.limit) - 1);
  call.parameters.integer(byte_limit(request.bytes));
  const std::vector<Call> calls = {std::move(call), {"heads_exist"}};
  const auto results = connection.read(calls, deadline);
  if (!results) return results.error();

  HeldBatch batch;
  const auto& rows = results->at(0);
  const auto now = rows.time(0, held_now_column);
  for (int row = 1; row < rows.size(); ++row) {
    auto event = claimed_event(read_event_columns(rows, row, held_event_column), now, partitions);
    batch.events.push_back({std::move(event), DeliveryId(rows.uuid(row, held_delivery_column))});
    batch.cut_by_bytes = rows.boolean(row, held_cut_column);
  }
  if (!results->at(1).boolean(0, 0)) return batch;
  HeadKeys keys;
  for (const auto& held : batch.events)
    keys.add(*held.claimed.event);
  auto heads = list_heads(connection, keys, deadline);
  if (!heads) return heads.error();
  batch.open_heads = std::move(heads).value();
  return batch;
}

}  // namespace postrider::store::postgres
