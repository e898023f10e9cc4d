#pragma once
/// \file
/// What a relay and a store say to each other: the values of the seam in store.hpp.
///
/// Plain data without behaviour, so that decisions can be made and tested without a database.
/// `now` is the time to judge by; empty (production) means the database's own clock.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/delivery.hpp>
#include <postrider/event.hpp>
#include <postrider/ids.hpp>
#include <postrider/job.hpp>
#include <postrider/route.hpp>

namespace postrider {

/// How far a table has been read: everything that a statement needs to return each row once,
/// including rows whose numbers were handed out early and whose transactions commit late.
///
/// Opaque to all but the store that made it; a default-constructed mark stands before every row.
/// Stored on partition rows and valid across restarts. READING rules live in each store.
class ReadMark {
 public:
  ReadMark() = default;
  explicit ReadMark(std::string text) : text_(std::move(text)) {}
  [[nodiscard]] const std::string& text() const noexcept { return text_; }
  friend bool operator==(const ReadMark&, const ReadMark&) = default;

 private:
  std::string text_;
};

/// Ownership of one partition by one relay, until it is released, runs out or is taken over.
struct Lease {
  Partition partition;
  FencingToken token;
  /// If this is set, the lease is for that route on all partitions, and `partition` is only the
  /// number by which requests and results name the lease. See `RouteLeaseRequest`.
  std::string route = {};
  /// Only for `Store::release`, and only of a partition. If this is set, the lease ends under any
  /// token, provided that this owner still has it. A change of the routes raises the token of a
  /// lease without ending it.
  std::string owner = {};
  friend bool operator==(const Lease&, const Lease&) = default;
};

/// What is known of owners of a partition that died. See docs/internals/leases.md under
/// "Crash suspicion".
struct Suspicion {
  /// Takeovers from owners that had released nothing, since the last round that was settled whole.
  int crashes = 0;
  /// The event that is being sent, alone, while crashes are suspected; it stays when the owner
  /// dies.
  std::optional<Seq> probe_seq = std::nullopt;
  friend bool operator==(const Suspicion&, const Suspicion&) = default;
};

struct PartitionSuspicion {
  Partition partition;
  Suspicion suspicion;
};

/// The routes of a relay that can follow `RouteGrant`. See docs/internals/routes.md.
struct RouteLeaseRequest {
  /// The lease of `served[i]` has the number `first_number + i`, which no partition has.
  static constexpr std::int32_t first_number = 1024;

  std::vector<std::string> served;  ///< The relay has the destinations of these routes.
  std::vector<std::string> lacked;  ///< It knows these routes, and lacks their destinations.
  bool takes_more = true;           ///< A relay that is stopping only renews.
  bool holds_any = false;           ///< A `LeaseRenewer` has route leases to extend.
  bool lists_owed = false;          ///< The grant has `RouteGrant::owed` even without new tokens.
};

struct LeaseRequest {
  std::string owner;           ///< identity of this relay process: fresh for each start
  milliseconds lease_time{0};  ///< judged by the database's clock
  std::size_t at_most = 0;     ///< partitions that this relay wants to own altogether
  std::optional<Timestamp> now;
  std::optional<RouteLeaseRequest> routes = std::nullopt;  ///< A store may ignore this.
};

struct GrantedLease {
  Lease lease;
  bool gained = false;          ///< by this call; false when it was renewed
  ReadMark mark;                ///< the partition's stored mark
  std::int64_t generation = 0;  ///< changes when an operator touched deliveries of the partition
  Suspicion suspicion = {};     ///< with this takeover counted
};

struct ForeignLease {
  Partition partition;
  std::string owner;
  milliseconds remaining{0};
};

/// A route whose destination has asked to be left alone. Stored, so that every relay obeys it.
struct Throttle {
  std::string route;
  milliseconds remaining{0};  ///< from the database's now
  friend bool operator==(const Throttle&, const Throttle&) = default;
};

/// Who sends on which route.
struct RouteGrant {
  /// The routes on which only the holder of their lease sends. On every other route, the owner of
  /// each partition does.
  std::vector<std::string> leased;
  std::vector<GrantedLease> leases;   ///< The route leases that this relay holds now.
  std::vector<std::string> unneeded;  ///< No owner of a partition lacks these routes any more.
  /// The routes that are owed events. It is filled on request, and whenever the relay has a new
  /// token for a partition.
  std::vector<std::string> owed;
  std::int32_t partitions = 1;  ///< The number of partitions of the outbox.
};

struct LeaseGrant {
  std::vector<GrantedLease> leases;        ///< all that this owner holds now, by partition
  std::vector<ForeignLease> foreign;       ///< unexpired leases of others, by partition
  std::vector<std::string> paused_routes;  ///< paused by a person or stopped by a dead letter
  std::vector<Throttle> throttles = {};    ///< those that are not over, by route
  /// The routes of other processes, for which the relay stores jobs and deliveries but sends
  /// nothing. If this is not set, they are unchanged. Requires: each passes `validate`.
  std::optional<std::vector<Route>> shared_routes = std::nullopt;
  /// A store sets this if it keeps owed events and route leases. Otherwise the relay uses neither,
  /// and stores a delivery for each event of a route that is behind.
  std::optional<RouteGrant> routes = std::nullopt;
  /// The job routes of `shared_routes` that are owed their events for now, and make no jobs.
  std::vector<std::string> owed_job_routes = {};
  /// The relay's own routes that it has to treat as if it lacked them. This list and the previous
  /// one are read only together with `shared_routes`.
  std::vector<std::string> suspended_routes = {};
  /// The store has work that it continues in its next lease call, so that call should come soon.
  bool has_more = false;
};

struct ClaimRequest {
  /// What is unread after *any* of these marks is returned; several after a partition was gained.
  std::vector<ReadMark> after;
  std::vector<Partition> partitions;  ///< rows of others are passed over
  std::size_t limit = 0;              ///< events, at least 1
  std::size_t bytes = 0;  ///< of payloads and headers; the first event is returned at any size
  std::optional<Timestamp> now;
  /// The caller has routed or held every event of `partitions` that lies before *all* of these
  /// marks. A store may check that from time to time; see `ClaimedBatch::correction`.
  std::vector<ReadMark> settled = {};
  /// The caller has long been idle. A store may then first ask whether anything is new, which is
  /// cheaper than a claim but costs another round trip if something is.
  bool expects_nothing = false;
  /// The caller's leases of `partitions`. See `ClaimedBatch::lost`.
  std::vector<Lease> leases = {};
};

struct ClaimedEvent {
  std::shared_ptr<const Event> event;
  Partition partition;
  std::optional<milliseconds> delay;  ///< until `available_at`, when that lies in the future
  std::string malformed;              ///< why this row can go nowhere; empty when it is sound
};

/// A (route, ordering key) whose head is a row that has to go first.
struct OpenHead {
  std::string route;
  std::string ordering_key;
  friend auto operator<=>(const OpenHead&, const OpenHead&) = default;
  friend bool operator==(const OpenHead&, const OpenHead&) = default;
};

/// The database contradicts `ClaimRequest::settled`, for example after a restore.
struct PositionCorrection {
  ReadMark from;  ///< The batch was read from this mark, and not from `ClaimRequest::after`.
  /// The number of unrouted events that were found behind the position. It is a lower bound, and
  /// zero when the only evidence is that the numbering has not reached the position.
  std::int64_t passed_over = 0;
};

struct ClaimedBatch {
  std::vector<ClaimedEvent> events;  ///< by seq
  ReadMark mark;                     ///< after these events
  /// A limit cut the batch: claim again at once. It may be empty then, when all that a store looks
  /// at in one call was routed or of other partitions; the mark has moved over that.
  bool more = false;
  /// Of the events' aggregate keys and the global key: those with a blocking delivery, in the same
  /// snapshot or a later one. Blocking are held-back rows in the sense of `Store`, see there.
  std::vector<OpenHead> open_heads;
  /// When set, this batch and the following ones may repeat events that are not settled yet.
  std::optional<PositionCorrection> correction = std::nullopt;
  /// Those of `ClaimRequest::leases` that have another token, in the events' snapshot or a later
  /// one. A store that keeps owed events must fill this whenever it returns events, because the new
  /// owner may have left their predecessors owed.
  std::vector<Partition> lost = {};
};

struct DueRequest {
  std::vector<Partition> partitions;
  std::vector<std::string> routes;  ///< only these; a paused route's rows stay where they are
  std::size_t limit = 0;
  std::size_t bytes = 0;
  std::optional<Timestamp> now;
  /// Ordering keys whose deliveries the relay already has. Leaving them out lets the batch reach
  /// other aggregates. A store that ignores this field is still correct, but less fair.
  std::vector<std::string> skipped_keys = {};
};

struct DueDelivery {
  Delivery delivery;
  std::shared_ptr<const Event> event;
  Partition partition;
  bool overdue = false;   ///< dispatched, and its deadline has passed without a result
  std::string malformed;  ///< as in `ClaimedEvent`
  /// No event has the delivery's seq and id. `event` holds only these two, and `malformed` is set.
  bool event_missing = false;
};

struct DueBatch {
  /// By event seq. Of every (route, ordering key) it holds an unbroken run from the head on.
  std::vector<DueDelivery> deliveries;
  bool more = false;
  /// Until the next delivery of these partitions and routes becomes due; none when there is none.
  std::optional<milliseconds> next_in;
};

/// Asks for the events that one route is owed. Both lists are in ascending order.
struct OwedRequest {
  std::string route;
  std::vector<Seq> skipped;    ///< The relay has these already.
  std::vector<Seq> unsettled;  ///< These count as owed, because a later settle will say so.
};

struct HeldRequest {
  std::vector<Partition> partitions;
  Seq after;  ///< page on: only events with a greater seq
  std::size_t limit = 0;
  std::optional<Timestamp> now;
  /// The page ends with the event that takes its payloads and headers beyond this size.
  std::size_t bytes = std::size_t{1} << 30U;
  /// If this is set, owed events are read in place of held ones. They have no delivery.
  std::optional<OwedRequest> owed = std::nullopt;
};

struct HeldEvent {
  ClaimedEvent claimed;
  DeliveryId delivery;
};

struct HeldBatch {
  std::vector<HeldEvent> events;  ///< by seq
  std::vector<OpenHead> open_heads;
  bool cut_by_bytes = false;  ///< `HeldRequest::bytes` ended the page, so more events may follow
  /// Of owed events: a limit ended the page, and the next one begins after this number.
  std::optional<Seq> more_after = std::nullopt;
  /// The number of owed events that are no longer in the table, and are therefore no longer owed.
  std::size_t missing = 0;
};

/// What a delivery of a job has beside the others.
struct NewJob {
  JobPolicy policy;  ///< with its keys filled in for this event; they may be empty
  JobTransport transport = JobTransport::database;
  std::optional<Timestamp> expires_at = {};  ///< from `policy.expires_after`
};

/// A delivery row to be stored by a settle. One whose unique key is taken is not stored, and
/// nothing is said.
struct NewDelivery {
  DeliveryId id;
  Seq event_seq;
  EventId event_id;
  Partition partition;
  std::string route;
  std::optional<std::string> ordering_key;
  DeliveryStatus status = DeliveryStatus::pending;
  int attempts = 0;
  std::vector<milliseconds> retry_delays;
  milliseconds timeout{0};
  OnFailed on_failed = OnFailed::halt;
  std::optional<DispatchId> dispatch_id;
  milliseconds available_in{0};  ///< pending: due so long after the database's now
  std::string failure_code;
  std::string failure_detail;
  bool ambiguous = false;
  std::optional<NewJob> job;  ///< set: a delivery of kind job, without an ordering key
};

/// A change of a delivery row, applied only to the row that the relay believes to see.
struct DeliveryUpdate {
  DeliveryId id;
  Partition partition;
  DeliveryStatus expected_status = DeliveryStatus::pending;
  std::optional<DispatchId> expected_dispatch_id;

  DeliveryStatus status = DeliveryStatus::completed;
  int attempts = 0;
  std::optional<DispatchId> dispatch_id;
  milliseconds available_in{0};
  std::string failure_code;
  std::string failure_detail;
  bool ambiguous = false;
  /// Given to the row of a delayed event when it is due. Without one, the row keeps its key.
  std::optional<std::string> ordering_key = std::nullopt;
};

struct RoutedEvent {
  Seq seq;
  Partition partition;
  /// After a restore the seq may belong to another event, which must stay unrouted. The nil id
  /// matches any event.
  EventId id = {};
};

/// An event that is routed, although one route has neither sent it nor a delivery for it.
struct OwedEvent {
  std::string route;
  Seq seq;
  Partition partition;        ///< The lease under which the change is made.
  Partition event_partition;  ///< It differs from `partition` under a route lease.
  Timestamp created_at;
};

/// One fenced transaction: all of it happens, or nothing. Its parts are applied in the order of the
/// members, so that an update may concern a delivery of the same request.
struct SettleRequest {
  std::vector<Lease> leases;  ///< of every partition named below, by partition
  std::vector<RoutedEvent> routed;
  std::vector<NewDelivery> deliveries;
  std::vector<DeliveryUpdate> updates;
  std::vector<DeliveryId> released;            ///< held rows whose events are routed by this settle
  std::vector<std::string> stopped_routes;     ///< by a dead letter with `OnFailed::stop`
  std::optional<ReadMark> mark;                ///< to be stored on the partitions of `leases`
  std::vector<PartitionSuspicion> suspicions;  ///< to be stored in place of what is there
  std::vector<Throttle> throttles = {};        ///< one per route; a longer stored one stays
  std::optional<Timestamp> now;
  /// Lets the store set a job aside instead of waiting for a transaction that holds its unique key.
  /// Requires: the caller repeats `JobStore::reroute` for each job route, which releases such jobs.
  bool defer_locked_jobs = false;
  /// Events of `routed` that are owed to a route from now on. Stale ones are left out.
  std::vector<OwedEvent> owed = {};
  /// Events that are no longer owed, because they were sent or have one of `deliveries`.
  std::vector<OwedEvent> cleared = {};

  [[nodiscard]] bool empty() const noexcept {
    return routed.empty() && deliveries.empty() && updates.empty() && released.empty() &&
           stopped_routes.empty() && !mark && suspicions.empty() && throttles.empty() &&
           cleared.empty();
  }
};

struct SettleResult {
  std::vector<Partition> lost;    ///< not ours any more: nothing of the request was applied
  std::vector<Seq> stale_events;  ///< routed already, or gone; their deliveries were not stored
  std::vector<DeliveryId> stale_deliveries;  ///< were changed by somebody else
};

}  // namespace postrider
