#pragma once
/// \file
/// What `postrider status`, `events`, `deliveries`, `dead` and `route` ask of a
/// database.
///
/// Reading never locks and never writes. Each change is one transaction that is written to
/// `postrider_audit` and bumps the generation of the partitions it touches, so that a running relay
/// reloads what it believed.
///
/// Thread safety: one thread at a time per object.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/delivery.hpp>
#include <postrider/ids.hpp>
#include <postrider/listing.hpp>
#include <postrider/result.hpp>
#include <postrider/store_values.hpp>

namespace postrider {

namespace store {
class Connection;
}

struct EventCounts {
  std::int64_t total = 0;
  std::int64_t unrouted = 0;
  std::optional<milliseconds> oldest_unrouted_age;
};

struct DeliveryCounts {
  std::string route;
  std::int64_t held = 0;
  std::int64_t due = 0;
  std::int64_t delayed = 0;
  std::int64_t dispatched = 0;
  std::int64_t overdue = 0;
  std::int64_t completed = 0;
  std::int64_t failed = 0;
  std::int64_t discarded = 0;
  std::int64_t cancelled = 0;
  std::int64_t retries = 0;
  std::optional<milliseconds> oldest_due_age;
  std::optional<milliseconds> oldest_dispatched_age;
};

struct PartitionState {
  Partition partition;
  std::string owner;
  std::optional<milliseconds> remaining;
  std::optional<milliseconds> lapsed = {};  ///< since when a lease is over that nobody took over
  Suspicion suspicion = {};
};

struct Status {
  EventCounts events;
  std::vector<DeliveryCounts> routes;  ///< by name; held events stand under the empty name
  std::vector<PartitionState> partitions;
  std::vector<std::string> paused_routes;
  std::vector<Throttle> throttles = {};  ///< those that are not over, by route
  bool estimated = false;                ///< see `Operations::bounded_status`
};

/// Where a dead letter stands in their order.
struct DeadPlace {
  Seq event_seq;
  std::string route;
};

/// Which dead letters a command means. All fields that are set must hold.
struct DeadFilter {
  std::vector<DeliveryId> ids;
  std::optional<std::string> route;
  std::optional<std::string> event_type;
  std::optional<std::string> failure_code;
  std::optional<bool> ambiguous;
  std::size_t limit = 1000;  ///< 1 to 100,000
  /// Only those behind this one, in the order of `dead_letters`: for going on after a limit.
  std::optional<DeadPlace> after;
};

struct DeadLetter {
  Delivery delivery;
  std::string event_type;
  std::string aggregate_key;
};

/// Replaces the settings that a delivery copied from its route when it was created.
struct RetryPolicy {
  std::vector<milliseconds> retry_delays;
  milliseconds timeout{0};
  milliseconds timeout_limit{0};  ///< for jobs only; at least `timeout`
};

/// Who changes something and why, for the audit.
struct Operator {
  std::string name;
  std::string reason;
  /// What the command selects by, when it is many: "route=orders code=timeout". Each transaction of
  /// such a command then leaves one more line, with this and the number of rows.
  std::string filter = {};
};

/// One row of `postrider_audit`.
struct AuditRecord {
  std::int64_t id = 0;
  Timestamp at;
  std::string who;
  std::string action;  ///< "dead_retry", "route_pause", "payload_view", …
  std::string object;
  std::string reason;
  std::string detail;
};

class Operations {
 public:
  /// Use a factory of postrider/store/, such as `make_sqlite_operations`.
  Operations(std::shared_ptr<store::Connection> reader, std::shared_ptr<store::Connection> writer)
      : reader_(std::move(reader)), writer_(std::move(writer)) {}

  Result<Status> status(std::optional<Timestamp> now, Deadline deadline);

  /// Like `status`, at a cost that does not grow with finished work. It counts all open and failed
  /// rows and the newest `exact_rows` rows, and may estimate the others from a sample. With 0, it
  /// may leave finished rows out.
  Result<Status> bounded_status(std::int64_t exact_rows, Deadline deadline);

  Result<EventPage> events(const EventFilter& filter, std::optional<Timestamp> now,
                           Deadline deadline);
  /// Nothing when there is no such event.
  Result<std::optional<EventDetail>> event(const EventId& id, bool with_payload, Deadline deadline);
  Result<DeliveryPage> deliveries(const DeliveryFilter& filter, std::optional<Timestamp> now,
                                  Deadline deadline);

  Result<std::vector<DeadLetter>> dead_letters(const DeadFilter& filter, Deadline deadline);
  /// Makes the next generation of each, due at once; returns the new rows' ids. A job whose unique
  /// key an open job has stays as it is; retry it when that one has ended.
  Result<std::vector<DeliveryId>> dead_retry(const DeadFilter& filter, const Operator& who,
                                             std::optional<Timestamp> now, Deadline deadline);
  /// Like `dead_retry`, but the new generations get `policy`.
  Result<std::vector<DeliveryId>> dead_retry_with(const RetryPolicy& policy,
                                                  const DeadFilter& filter, const Operator& who,
                                                  std::optional<Timestamp> now, Deadline deadline);
  /// Gives them up: their aggregates go on. Returns the ids.
  Result<std::vector<DeliveryId>> dead_discard(const DeadFilter& filter, const Operator& who,
                                               std::optional<Timestamp> now, Deadline deadline);
  /// Idempotent; the answer tells whether it changed anything.
  Result<bool> route_pause(const std::string& route, const Operator& who,
                           std::optional<Timestamp> now, Deadline deadline);
  /// Also ends a throttle.
  Result<bool> route_resume(const std::string& route, const Operator& who,
                            std::optional<Timestamp> now, Deadline deadline);

  /// The newest `limit` audit records whose id is below `below`, newest first.
  /// Requires: `limit` is 1 to `most_listed`.
  Result<std::vector<AuditRecord>> audit_records(std::int64_t below, std::size_t limit,
                                                 Deadline deadline);
  /// Records an action that writes no audit record by itself, such as the view of a payload.
  Result<void> record_in_audit(const std::string& action, const std::string& object,
                               const Operator& who, std::optional<Timestamp> now,
                               Deadline deadline);

 private:
  std::shared_ptr<store::Connection> reader_;
  std::shared_ptr<store::Connection> writer_;
  std::unique_ptr<Random> random_ = system_random();
  IdGenerator ids_{system_clock(), *random_};
};

}  // namespace postrider
