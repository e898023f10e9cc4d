#pragma once
/// \file
/// The jobs of an ordinary subscriber before they have rows. A waiting job is a bit in
/// `outbox_owed`, and a running one is also part of a *reservation*. See
/// docs/internals/reservations.md.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <postrider/job_store_values.hpp>
#include <postrider/route.hpp>

namespace postrider {

/// A row of `outbox_subscribers`: all that is needed to make a job of an owed event.
struct StoredSubscriber {
  std::string route;
  std::string job;
  std::string queue;
  bool is_ordered = true;
  std::vector<milliseconds> retry_delays = {};
  milliseconds timeout{0};
  milliseconds timeout_limit{0};
  OnFailed on_failed = OnFailed::skip;
  OnWorkerDeath on_worker_death = OnWorkerDeath::retry;
  int max_deaths = 0;
  Timestamp rebuilt_at = {};  ///< It is part of each job's id.
  Timestamp history_at = {};  ///< No job has been due for longer.
  /// It is false while the subscriber is absent, or while work moves to it or from it.
  bool may_reserve = true;
  friend bool operator==(const StoredSubscriber&, const StoredSubscriber&) = default;
};

/// Tells whether the route is a subscriber whose jobs can wait without rows. That excludes the
/// options by which a job is compared with others before it runs, and those that write events.
[[nodiscard]] bool needs_no_rows(const Route& route);
/// Requires: `needs_no_rows(route)`.
[[nodiscard]] StoredSubscriber stored_subscriber_of(const Route& route);

/// An event that a subscriber is owed.
struct OwedJob {
  std::int64_t seq = 0;
  std::optional<EventId> event_id = {};  ///< It is empty if the event is gone.
  std::optional<Aggregate> aggregate = {};
  Timestamp created_at = {};
  std::optional<Timestamp> available_at = {};
  std::optional<Timestamp> routed_at = {};  ///< Not every mark stores it in the event.
  std::size_t bytes = 0;
  bool has_row = false;      ///< The event has its job already.
  bool key_has_row = false;  ///< Its key has an open job with a row, or a dead letter that halts.

  [[nodiscard]] bool is_obsolete() const { return !event_id || has_row; }
};

/// The id is a UUID of version 8 that sorts by the event's time, as other jobs' ids do. It depends
/// on the event's id, because numbers repeat between stores and after a restore.
/// Requires: the event exists.
[[nodiscard]] DeliveryId id_of(const StoredSubscriber& subscriber, const OwedJob& job);
/// Returns the numbers from `first` to `last` that an id of that form can stand for.
[[nodiscard]] std::vector<std::int64_t> seqs_of_job_id(const DeliveryId& id, std::int64_t first,
                                                       std::int64_t last);
[[nodiscard]] bool is_id_of_owed_job(const DeliveryId& id);
/// Any process can thus give a reserved job the row that its worker expects.
[[nodiscard]] DispatchId dispatch_of(const DeliveryId& id, const WorkerId& worker);

/// Returns an empty string for a job without a key.
[[nodiscard]] std::string serial_key_of(const StoredSubscriber& subscriber,
                                        const std::optional<Aggregate>& aggregate);
/// Tells whether `serial_key_of` cuts the key.
[[nodiscard]] bool has_long_key(const std::optional<Aggregate>& aggregate);
/// Returns 0 for an empty key. Two keys with one hash only wait for each other.
[[nodiscard]] std::uint32_t hash_of_key(const std::string& serial_key);

/// A row of `outbox_reservations`: the jobs of one row of `outbox_owed` that one fetch has started.
struct Reservation {
  std::string route;
  std::int64_t first_seq = 0;
  std::int64_t bits = 0;       ///< These three are its key.
  std::int64_t open_bits = 0;  ///< the jobs that have neither finished nor got a row
  WorkerId worker = {};
  std::vector<std::uint32_t> key_hashes = {};  ///< one for each of `bits`, in ascending order
  Timestamp reserved_at = {};

  [[nodiscard]] bool holds(std::int64_t seq) const;
  [[nodiscard]] std::vector<std::int64_t> open_seqs() const;
  [[nodiscard]] std::vector<std::uint32_t> open_key_hashes() const;
};

/// The first row of a job that was owed: `pending`, `dispatched` or `completed`.
struct FirstJobRow {
  std::string route;
  std::int64_t seq = 0;
  DeliveryId id;
  std::string serial_key;
  Timestamp available_at;
  DeliveryStatus status = DeliveryStatus::pending;
  // A pending job has none of the rest.
  WorkerId worker = {};
  DispatchId dispatch_id = {};
  Timestamp dispatched_at = {};
  Timestamp timeout_at = {};
};

[[nodiscard]] FirstJobRow pending_row_of(const StoredSubscriber& subscriber, const OwedJob& job,
                                         Timestamp now);
[[nodiscard]] FirstJobRow running_row_of(const StoredSubscriber& subscriber, const OwedJob& job,
                                         const WorkerId& worker, Timestamp since);

/// What one transaction writes. The bits of `rows` and `obsolete` are cleared.
struct BacklogChanges {
  struct Bit {
    std::string route;
    std::int64_t seq = 0;
  };

  std::vector<Reservation> added = {};
  std::vector<Reservation> shrunk = {};  ///< One without open bits is deleted.
  std::vector<FirstJobRow> rows = {};
  std::vector<Bit> obsolete = {};
};

/// What a fetch learns about one subscriber without taking a lock.
struct BacklogPeek {
  struct Row {
    int priority = 0;
    Timestamp available_at;
  };

  std::string route;
  std::string queue;
  bool has_backlog = false;  ///< It is owed events, is not paused, and may be reserved from.
  /// These describe the pending rows of its queue. Each is the first by priority and due time.
  std::optional<Timestamp> urgent_at = {};  ///< below priority 0; one that is due, if any is
  std::optional<Timestamp> normal_at = {};
  std::optional<Row> less_urgent = {};
  Timestamp now = {};
};

/// The first jobs of one subscriber that nobody has reserved, in ascending order.
struct BacklogFront {
  StoredSubscriber subscriber;
  bool is_limited = false;  ///< Its queue is paused or has a rate.
  std::vector<OwedJob> jobs = {};
  std::vector<Reservation> reservations = {};
  Timestamp now = {};
};

}  // namespace postrider
