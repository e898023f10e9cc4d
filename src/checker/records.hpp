#pragma once
/// \file
/// The records of a history: what an observer saw happen, and what it found in the tables. An
/// observer leaves out what it cannot see. No record holds a payload.
///
/// Their form as JSON Lines is described in docs/internals/checker.md.

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/delivery.hpp>

namespace postrider::checker {

// What happened, in the order in which it happened.

/// The database's time for the records that follow.
struct Tick {
  Timestamp now;
  bool jumped = false;  ///< from here on a relay cannot know when its lease ends, or what is due
};

struct RouteDeclared {
  std::string route;
  bool halts = true;  ///< a dead letter holds its successors back
  std::vector<milliseconds> retry_delays;
};

/// Where an event has to go, and behind which others.
struct Lane {
  std::string route;
  std::optional<std::string> ordering_key;
};

/// An event was committed. Precedes all other records of the event.
struct Written {
  std::int64_t seq = 0;
  std::vector<Lane> lanes;
  std::string digest;  ///< of whatever has to arrive unchanged
  std::int64_t partition = 0;
  std::optional<Timestamp> available_at = {};
};

struct Leased {
  std::int64_t partition = 0;
  std::optional<std::string> owner;
};

struct Sent {
  std::int64_t seq = 0;
  std::string route;
  std::string relay;
};

/// The destination accepted a copy, or a handler ran the job.
struct Arrived {
  std::int64_t seq = 0;
  std::string route;
  std::string digest;
  std::optional<std::string> dispatch_id = {};
};

/// An attempt failed for another reason than an outage.
struct AttemptFailed {
  std::int64_t seq = 0;
  std::string route;
};

/// A delivery's row was inserted or updated.
struct Settled {
  std::int64_t seq = 0;
  std::string route;
  std::string relay;  ///< empty for an operator, who needs no lease
  DeliveryStatus status = DeliveryStatus::pending;
  std::int64_t generation = 1;
  std::int64_t attempts = 0;
  Timestamp available_at;
};

struct Routed {
  std::int64_t seq = 0;
  std::string relay;
  std::vector<std::string> owed_to = {};  ///< the routes that will read the event again
};

struct Purged {
  std::int64_t seq = 0;
};

/// Faults have ended and the system has come to rest: nothing more will arrive.
struct Quiescent {};

using TraceRecord = std::variant<Tick, RouteDeclared, Written, Leased, Sent, Arrived, AttemptFailed,
                                 Settled, Routed, Purged, Quiescent>;

// What the tables hold: first the partitions, then the events by ascending seq.

struct StoredPartition {
  std::int64_t partition = 0;
  std::optional<std::int64_t> position;  ///< nothing: the read mark cannot be decoded
  std::optional<Timestamp> leased_until;
};

struct StoredPartitions {
  Timestamp now;                         ///< read after the partitions
  std::optional<std::int64_t> last_seq;  ///< likewise; the sequence has drawn no higher number
  std::vector<StoredPartition> partitions;
};

struct StoredDelivery {
  std::string route;
  std::string event_id;
  std::string status;
  std::int64_t generation = 1;
  bool current = true;
  std::int64_t attempts = 0;
  std::int64_t retries = 0;  ///< the length of its list of delays
  bool halts = true;
  std::optional<std::string> ordering_key;
  std::optional<Timestamp> dispatched_at;
  std::optional<Timestamp> finished_at;
};

/// An event with its deliveries, from one snapshot.
struct StoredEvent {
  std::int64_t seq = 0;
  std::string id;
  std::optional<std::string> aggregate_type;
  std::optional<std::string> aggregate_id;
  std::optional<std::int64_t> slot;
  Timestamp created_at;
  std::optional<Timestamp> routed_at;
  bool passed = false;                     ///< its partition's read mark counts it as settled
  std::vector<StoredDelivery> deliveries;  ///< by route, then by ascending generation
};

/// A delivery whose event does not exist.
struct OrphanDelivery {
  std::int64_t seq = 0;
  std::string route;
};

/// A semantic lock whose saga has finished or does not exist.
struct OrphanLock {
  std::string resource;
  std::string instance_id;
};

using TableRecord = std::variant<StoredPartitions, StoredEvent, OrphanDelivery, OrphanLock>;

using Record = std::variant<TraceRecord, TableRecord>;

}  // namespace postrider::checker
