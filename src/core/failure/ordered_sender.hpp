#pragma once
/// \file
/// The relay's rules for sending, for events that have no delivery rows, such as a replay's.
///
/// An event is sent only after the previous event with its ordering key has ended. `Circuit`,
/// `MessageBlame`, `CulpritSearch` and `judge` decide everything else, as they do in `RelayCore`.
///
/// One thing differs. The relay can wait for a new event to tell a bad message from an outage, but
/// a finite list runs out. The sender then probes with a copy of the last confirmed event.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include <postrider/message.hpp>
#include <postrider/route.hpp>

#include "core/failure/circuit.hpp"
#include "core/failure/culprit_search.hpp"
#include "core/failure/message_blame.hpp"
#include "core/failure/verdict.hpp"

namespace postrider::core {

class OrderedSender {
 public:
  /// Events are numbered from 0, in the order in which they were added.
  using Number = std::uint64_t;

  struct Decision {
    Number number = 0;
    EventId event_id;
    Verdict verdict;  ///< After `completed` and `failed`, the sender has forgotten the event.
  };

  /// Requires: `window` and `one_address` of `route` respect the publisher's traits.
  /// Ownership: `random` must outlive the sender.
  OrderedSender(Route route, CircuitPolicy policy, Random& random);

  /// `last_failure` is that of an earlier run. It keeps the blame that the event had then.
  void add(std::shared_ptr<const Event> event, const Verdict& last_failure = {});
  /// The events from `number` on are not sent any more.
  void end_before(Number number);

  /// Returns the messages to submit now. Each must get one call of `record`.
  [[nodiscard]] std::vector<Message> take(Instant now);
  [[nodiscard]] std::vector<Decision> record(MessageOutcome answer, Instant now);

  [[nodiscard]] std::size_t in_flight() const noexcept { return in_flight_.size(); }
  /// The size of the events that have not ended.
  [[nodiscard]] std::size_t bytes() const noexcept { return bytes_; }
  /// Tells whether the destination works, and all events wait for a retry or behind one.
  [[nodiscard]] bool is_held_up(Instant now) const;
  /// Tells whether the destination seems down, and only events that have failed could probe it.
  [[nodiscard]] bool needs_probe(Instant now) const;

 private:
  struct Item {
    std::shared_ptr<const Event> event;
    std::optional<std::string> key;
    std::size_t bytes = 0;
    Delivery row;  // It holds the attempts, the last failure, and whether a copy may have arrived.
    Instant due;
    AttemptId last_attempt;
    int outages = 0;  // These failures used no attempt.
  };
  struct Doubt {
    Number number = 0;
    Outcome outcome;
  };
  // It stands for the copy of `last_confirmed_`.
  static constexpr Number control = std::numeric_limits<Number>::max();

  [[nodiscard]] std::optional<Number> best_probe(Instant now) const;
  [[nodiscard]] MessageBlame::Rank rank_of(Number number) const;
  [[nodiscard]] std::optional<Message> take_probe(Instant now);
  [[nodiscard]] bool goes_alone(const Item& item) const;
  [[nodiscard]] Message send(Number number);
  void on_control_answer(const MessageOutcome& answer, Instant now);
  void on_answer(Number number, Outcome outcome, Instant now);
  void on_unavailable(Number number, const Outcome& outcome, Instant now);
  void resolve_doubts(Instant now);
  void decide(Number number, const Outcome& outcome, bool outage, Instant now);
  void apply(Number number, Verdict verdict, Instant now);

  const Route route_;
  Circuit circuit_;
  MessageBlame blame_;
  CulpritSearch culprit_search_;

  std::unordered_map<Number, Item> items_;
  std::unordered_map<std::string, std::deque<Number>> lanes_;
  std::set<Number> heads_;  // They are first in their lanes, and neither in flight nor in doubt.
  std::map<AttemptId, Number> in_flight_;
  std::vector<Doubt> doubts_;
  std::vector<Decision> decisions_;
  Number next_number_ = 0;
  Number end_ = control;
  std::size_t bytes_ = 0;
  std::uint64_t attempts_ = 0;
  AttemptId last_answered_;
  std::shared_ptr<const Event> last_confirmed_;
  AttemptId last_control_;
};

}  // namespace postrider::core
