#pragma once
/// \file
/// A route: which events go where, and how.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/event.hpp>
#include <postrider/job.hpp>
#include <postrider/result.hpp>

namespace postrider {

/// What keeps its order on a route.
enum class Order : std::uint8_t {
  aggregate,  ///< events of one aggregate
  global,     ///< all events of the route; one relay then owns every partition
  none,       ///< nothing
};

/// What a dead letter does to what comes after it on an ordered route.
enum class OnFailed : std::uint8_t {
  halt,  ///< its aggregate waits for a person: a late copy could arrive behind its successors
  skip,  ///< its aggregate goes on; the weaker guarantee is the choice of whoever sets this
  stop,  ///< the whole route waits for a person
};

/// What follows an attempt that may have arrived. All but `retry` are for destinations that cannot
/// recognise a duplicate, such as a chat that a person reads.
enum class OnUnknown : std::uint8_t {
  retry,        ///< send again, by `retry_delays`
  retry_once,   ///< send again; a second unknown outcome makes a dead letter
  hold,         ///< make a dead letter: a person retries or discards it
  assume_sent,  ///< complete the delivery, marked as ambiguous; the message may be lost
};

/// Which deliveries become rows.
enum class Record : std::uint8_t {
  open,  ///< only those that did not succeed at their first attempt
  all,   ///< every one, as an audit trail; costs one row per delivery
};

[[nodiscard]] std::string_view to_string(Order order) noexcept;
[[nodiscard]] std::string_view to_string(OnFailed on_failed) noexcept;
[[nodiscard]] std::string_view to_string(OnUnknown on_unknown) noexcept;
[[nodiscard]] std::string_view to_string(Record record) noexcept;
[[nodiscard]] std::optional<Order> parse_order(std::string_view text) noexcept;
[[nodiscard]] std::optional<OnFailed> parse_on_failed(std::string_view text) noexcept;
[[nodiscard]] std::optional<OnUnknown> parse_on_unknown(std::string_view text) noexcept;
[[nodiscard]] std::optional<Record> parse_record(std::string_view text) noexcept;

/// What becomes of an event that matches no route.
enum class Unrouted : std::uint8_t {
  hold,     ///< it becomes a held row and is routed once a route matches
  discard,  ///< it counts as routed
  fail,     ///< it becomes a dead letter of the route `unrouted_route`, with the code `no_route`
};

/// One route. Its policy is copied into every delivery row that it makes and does not change there.
struct Route {
  static constexpr std::size_t most_retry_delays = 64;
  static constexpr std::size_t most_window = 10'000;

  std::string name;  ///< 1 to 64 of a-z, 0-9, '_', '-', '.'; what rows, metrics and commands show
  /// Event types: "order.placed", "order.*" (everything that starts with "order."), or "*".
  std::vector<std::string> events = {"*"};
  /// URL, as in the table of destinations. Empty on a job route whose workers take their tasks from
  /// the database.
  std::string destination;

  Order order = Order::aggregate;
  OnFailed on_failed = OnFailed::halt;
  OnUnknown on_unknown = OnUnknown::retry;  ///< not copied into rows: a change holds for all
  Record record = Record::open;

  /// Waits before the second, third, … attempt. Their number is the number of retries: an empty
  /// list means that the first failure is final. Each 1 ms to 30 days.
  std::vector<milliseconds> retry_delays = {std::chrono::seconds(1), std::chrono::seconds(5),
                                            std::chrono::seconds(30), std::chrono::seconds(120),
                                            std::chrono::seconds(600)};
  /// How long an attempt may stay unanswered before it is `unknown`. 100 ms to 1 h.
  milliseconds timeout = std::chrono::seconds(30);
  /// Messages in flight at once, 1 to `most_window`. More hides latency and costs memory, and more
  /// duplicates after a crash.
  std::size_t window = 1000;
  /// Outages use up attempts, as the source package has it. Off: an outage is only a delay.
  bool outage_counts = false;
  /// What `gone` means: all messages go to this one address, so the route stops and its deliveries
  /// wait for a person. Off: the end of one delivery. A relay takes it from its publisher's traits.
  bool one_address = false;
  /// Messages that may be in flight beyond `window` while the destination answers quickly. A relay
  /// takes it from its publisher's traits, out of the part of `window` that the publisher leaves.
  std::size_t send_ahead = 0;

  /// Makes this a job route: `order` is then none, because the serial key orders jobs, and
  /// `on_failed` is halt or skip. `timeout` covers waiting for a worker, the run and a margin, up
  /// to 7 days, and `window` and `record` say nothing.
  std::optional<JobPolicy> job;

  /// If this is not empty, the route takes only events whose aggregate has one of these types.
  std::vector<std::string> aggregate_types = {};
  /// Conditions on the event's headers, as "NAME=VALUE", or "NAME=*" for any value. An event must
  /// meet one condition for each name in the list. Names and values are case-sensitive.
  std::vector<std::string> match_headers = {};
  /// Sends the waiting events of a busy aggregate together, if the publisher `takes_runs`. A
  /// publisher that wraps another one has to treat `Message::followers` like the message itself.
  bool pipeline = false;
  /// The route's former name, whose place, backlog, dead letters and pause it takes over. An `App`
  /// and the program honour it. A bare `Relay` stores no routes, and ignores it.
  std::string renamed_from = {};

  friend bool operator==(const Route&, const Route&) = default;
};

/// Every fault of `route` at once, one sentence each; empty when it can be used.
[[nodiscard]] std::vector<std::string> validate(const Route& route);

/// Returns `halt` if the jobs have a serial key with the limit 1, and else `skip`.
[[nodiscard]] OnFailed default_on_failed(const JobPolicy& job) noexcept;

/// A route that makes jobs, with their default timeout and retry delays. Unless `job` has a serial
/// key or `order` is none, the jobs of one aggregate run in order, and a dead letter holds up the
/// later ones. The rest can be set afterwards.
[[nodiscard]] Route job_route(std::string name, std::vector<std::string> events, JobPolicy job,
                              Order order = Order::aggregate);

/// Tells whether two routes cannot stand beside each other: they have one name, or would make the
/// same job in the same queue of one event, of which the database takes one only.
[[nodiscard]] bool conflict(const Route& one, const Route& other) noexcept;

/// Tells whether `type` is among the event types of `route`. It ignores the other conditions.
[[nodiscard]] bool matches(const Route& route, std::string_view type) noexcept;

/// Tells whether `event` meets all conditions of `route`: type, aggregate type and headers.
[[nodiscard]] bool matches(const Route& route, const Event& event) noexcept;

/// The key that every delivery of a route with `Order::global` shares.
inline constexpr std::string_view global_ordering_key = "*";

/// The key under which a delivery of `event` queues on a route with this `order`; none when it
/// waits for nobody.
[[nodiscard]] std::optional<std::string> ordering_key(Order order, const Event& event);

}  // namespace postrider
