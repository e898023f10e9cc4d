#include "values/reservations.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <chrono>
#include <span>
#include <string_view>

#include "base/digest.hpp"
#include "base/utf8.hpp"
#include "values/owed_deliveries.hpp"
#include "values/subscriber.hpp"

namespace postrider {
namespace {

// An id has 48 bits of time, the version, 12 bits of the number, the variant, a set bit that tells
// it from `owed_delivery_id`, the number's last 20 bits, and 41 bits of a hash.
constexpr unsigned id_hash_bits = 41;
constexpr unsigned id_low_seq_bits = 20;
constexpr std::uint64_t id_version = 0x8000;
constexpr std::uint64_t id_variant = std::uint64_t{0b101} << 61U;
constexpr std::int64_t id_seq_span = std::int64_t{1} << 32U;

constexpr std::uint64_t low_bits(std::uint64_t value, unsigned count) {
  return value & ((std::uint64_t{1} << count) - 1);
}

std::uint64_t half_of(const std::array<std::uint8_t, 16>& bytes, std::size_t half) {
  std::uint64_t value = 0;
  for (const auto byte : std::span(bytes).subspan(8 * half, 8))
    value = (value << 8U) | byte;
  return value;
}

Uuid uuid_of_halves(std::uint64_t high, std::uint64_t low) {
  std::array<std::uint8_t, 16> bytes{};
  for (std::size_t at = 8; at-- > 0; high >>= 8U, low >>= 8U) {
    bytes.at(at) = static_cast<std::uint8_t>(high);
    bytes.at(at + 8) = static_cast<std::uint8_t>(low);
  }
  return Uuid(bytes);
}

std::uint64_t folded(const Uuid& id) {
  const auto both = half_of(id.bytes(), 0) ^ half_of(id.bytes(), 1);
  return both ^ (both >> id_hash_bits);
}

}  // namespace

bool needs_no_rows(const Route& route) {
  if (!is_subscriber(route)) return false;
  const auto& job = route.job.value();
  const bool has_usual_key =
      job.serial_key.empty() ||
      job.serial_key == own_key_prefix(route.name) + "{aggregate_type}/{aggregate_id}";
  return has_usual_key && job.serial_limit == 1 && job.unique_key.empty() &&
         job.fairness_key.empty() && job.priority == 0 && job.expires_after.count() == 0 &&
         job.hooks.empty() && !job.job.starts_with("saga.");
}

StoredSubscriber stored_subscriber_of(const Route& route) {
  const auto& job = route.job.value();
  return {route.name,          job.job,       job.queue,         !job.serial_key.empty(),
          route.retry_delays,  route.timeout, job.timeout_limit, route.on_failed,
          job.on_worker_death, job.max_deaths};
}

// The subscriber's part of the hash is the same for all events. If it were mixed with each event's
// id, two subscribers would sooner or later get the same id for one of them.
DeliveryId id_of(const StoredSubscriber& subscriber, const OwedJob& job) {
  const auto time = in_storable_years(std::max(job.created_at, subscriber.rebuilt_at));
  const auto ms = std::chrono::floor<milliseconds>(time.time_since_epoch()).count();
  const auto rebuild = std::to_string(subscriber.rebuilt_at.time_since_epoch().count());
  const auto hash =
      half_of(md5({subscriber.route, "/", rebuild}), 0) ^ folded(job.event_id.value().value());
  const auto seq = static_cast<std::uint64_t>(job.seq % id_seq_span);
  return DeliveryId(uuid_of_halves(
      (static_cast<std::uint64_t>(ms) << 16U) | id_version | (seq >> id_low_seq_bits),
      id_variant | (low_bits(seq, id_low_seq_bits) << id_hash_bits) |
          low_bits(hash, id_hash_bits)));
}

bool is_id_of_owed_job(const DeliveryId& id) {
  const auto& bytes = id.value().bytes();
  return (half_of(bytes, 0) & 0xf000U) == id_version &&
         half_of(bytes, 1) >> 61U == id_variant >> 61U;
}

// A backlog spans more than 2^32 numbers only if the sequence has jumped, so it is at either end.
std::vector<std::int64_t> seqs_of_job_id(const DeliveryId& id, std::int64_t first,
                                         std::int64_t last) {
  if (!is_id_of_owed_job(id)) return {};
  const auto& bytes = id.value().bytes();
  const auto rest =
      static_cast<std::int64_t>((low_bits(half_of(bytes, 0), 12) << id_low_seq_bits) |
                                low_bits(half_of(bytes, 1) >> id_hash_bits, id_low_seq_bits));
  const auto lowest = first + (rest - first % id_seq_span + id_seq_span) % id_seq_span;
  if (lowest > last) return {};
  const auto highest = last - (last - lowest) % id_seq_span;
  return highest == lowest ? std::vector{lowest} : std::vector{lowest, highest};
}

DispatchId dispatch_of(const DeliveryId& id, const WorkerId& worker) {
  const auto& bytes = id.value().bytes();
  const auto high = half_of(bytes, 0) ^ (half_of(worker.value().bytes(), 0) & 0xfffU);
  return DispatchId(
      uuid_of_halves(high, half_of(bytes, 1) ^ low_bits(half_of(worker.value().bytes(), 1), 61)));
}

std::string serial_key_of(const StoredSubscriber& subscriber,
                          const std::optional<Aggregate>& aggregate) {
  if (!subscriber.is_ordered || !aggregate) return {};
  const auto own = aggregate->type + '/' + aggregate->id;
  return own_key_prefix(subscriber.route).append(utf8_prefix(own, max_own_key_bytes));
}

bool has_long_key(const std::optional<Aggregate>& aggregate) {
  return aggregate && aggregate->type.size() + 1 + aggregate->id.size() > max_own_key_bytes;
}

std::uint32_t hash_of_key(const std::string& serial_key) {
  return serial_key.empty() ? 0 : static_cast<std::uint32_t>(half_of(md5({serial_key}), 0)) | 1U;
}

bool Reservation::holds(std::int64_t seq) const {
  return owed_row_of(seq) == first_seq && (open_bits & owed_bit_of(seq)) != 0;
}

std::vector<std::int64_t> Reservation::open_seqs() const {
  std::vector<std::int64_t> seqs;
  for (auto left = static_cast<std::uint64_t>(open_bits); left != 0; left &= left - 1)
    seqs.push_back(first_seq + std::countr_zero(left));
  return seqs;
}

std::vector<std::uint32_t> Reservation::open_key_hashes() const {
  std::vector<std::uint32_t> open;
  auto left = static_cast<std::uint64_t>(bits);
  for (const auto hash : key_hashes) {
    if (hash != 0 && left != 0 && holds(first_seq + std::countr_zero(left))) open.push_back(hash);
    left &= left - 1;
  }
  return open;
}

FirstJobRow pending_row_of(const StoredSubscriber& subscriber, const OwedJob& job, Timestamp now) {
  const auto owed_at = std::max(job.routed_at.value_or(job.created_at), subscriber.history_at);
  const auto due_at = std::max(std::min(owed_at, now), job.available_at.value_or(Timestamp()));
  return {subscriber.route, job.seq, id_of(subscriber, job),
          serial_key_of(subscriber, job.aggregate), in_storable_years(due_at)};
}

FirstJobRow running_row_of(const StoredSubscriber& subscriber, const OwedJob& job,
                           const WorkerId& worker, Timestamp since) {
  auto row = pending_row_of(subscriber, job, since);
  row.status = DeliveryStatus::dispatched;
  row.worker = worker;
  row.dispatch_id = dispatch_of(row.id, worker);
  row.dispatched_at = since;
  row.timeout_at = since + subscriber.timeout;
  return row;
}

}  // namespace postrider
