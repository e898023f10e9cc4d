#pragma once
/// \file
/// Sends the deliveries of one route, and judges the destination's answers.
///
/// One message must not stall a route. So a paused route is probed with other messages, and a
/// message that keeps failing while others pass is blamed; `MessageBlame` holds the evidence.
///
/// Invariant: only what the window and the circuit breaker allow is in flight, and a delivery uses
/// no attempt for what was the destination's fault. Nothing is sent while it is open whose fault an
/// unanswered message was.

#include <cstddef>
#include <functional>
#include <optional>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "core/failure/circuit.hpp"
#include "core/failure/culprit_search.hpp"
#include "core/failure/message_blame.hpp"
#include "core/failure/verdict.hpp"
#include "core/relay/messages_in_flight.hpp"
#include "core/relay/open_deliveries.hpp"
#include "core/relay/relay_routes.hpp"
#include "core/relay/send_ahead.hpp"

namespace postrider::core {

class RouteSender {
 public:
  struct Judged {
    ItemId item = 0;
    Verdict verdict;
  };

  RouteSender(const KnownRoute& route, RelayPass& pass, OpenDeliveries& deliveries,
              MessagesInFlight& in_flight, Random& random);

  [[nodiscard]] std::size_t index() const { return index_; }
  [[nodiscard]] const Route& route() const { return route_; }
  [[nodiscard]] const Circuit& circuit() const { return circuit_; }
  [[nodiscard]] bool is_paused() const { return circuit_.paused(); }
  [[nodiscard]] bool has_ready() const { return queue_.has_ready(); }
  [[nodiscard]] std::size_t in_flight() const { return in_flight_.messages(index_); }
  [[nodiscard]] bool has_full_window() const { return in_flight() >= route_.window; }
  [[nodiscard]] bool is_busy() const {
    return in_flight() > 0 || has_ready() || !unanswered_.empty();
  }
  /// This is always true of a job route, which makes jobs instead.
  [[nodiscard]] bool may_send() const;
  /// Tells whether the delivery was sent and has not been judged yet.
  [[nodiscard]] bool awaits_verdict(ItemId id) const;
  [[nodiscard]] std::unordered_set<ItemId> followers() const {
    return in_flight_.follower_ids(index_);
  }

  // What the database says.
  void set_blocked(bool blocked) { log(circuit_.set_blocked(blocked)); }
  /// A stored throttle binds every relay, whichever of them was told, and ends for all of them.
  void follow_throttle(const std::vector<Throttle>& stored, bool is_being_stored);
  /// The relay has no lease under which it could send on this route.
  void stand_by();
  void on_throttle_stored() { is_throttle_stored_ = true; }

  // Sending.
  /// Sends what is ready. Deliveries that must not be sent are passed to `store_instead`.
  void send(bool allows_runs, const std::function<void(ItemId)>& store_instead);
  /// Requires: the delivery is ready.
  void send_only(ItemId id);

  // Probing a paused route.
  /// Tells whether the route would like to try another message than those that have failed.
  [[nodiscard]] bool seeks_probe() const;
  [[nodiscard]] bool has_untried() const;
  [[nodiscard]] MessageBlame::Rank rank_of(ItemId id) const;
  [[nodiscard]] bool is_free_to_try(ItemId id) const;
  /// Ends the wait for the next probe, if the failures so far say little of a ready delivery.
  void probe_early(const std::function<bool(ItemId)>& would_wait);
  void turn_to_another_probe();

  // Judging.
  /// Returns nothing for an unanswered message, which one of the next two functions judges later.
  [[nodiscard]] std::optional<Verdict> on_outcome(ItemId id, AttemptId attempt, Outcome& outcome);
  /// A message is at fault itself if one that left after it was answered.
  [[nodiscard]] std::vector<Judged> judge_overtaken();
  /// Judges the others once nothing is in flight; see `rule_on_silence`.
  [[nodiscard]] std::vector<Judged> judge_unanswered();
  [[nodiscard]] Verdict verdict_on(const RelayItem& item, const Outcome& outcome,
                                   bool outage) const;
  /// Of a forgotten delivery's outcome, only what it tells of the destination counts.
  void on_late_outcome(const Outcome& outcome);
  void forget(ItemId id);
  void forget_unanswered();

 private:
  struct Unanswered {
    ItemId item = 0;
    AttemptId attempt;
    Outcome outcome;
  };

  [[nodiscard]] bool may_join(const RelayItem& item) const;
  [[nodiscard]] bool goes_alone(const RelayItem& item) const;
  [[nodiscard]] Message new_message(ItemId id);
  [[nodiscard]] bool may_send_runs() const;
  void add_followers(Message& message, std::size_t limit);
  void submit(std::vector<Message> messages);
  [[nodiscard]] ItemId best_probe() const;
  [[nodiscard]] Verdict on_unavailable(const RelayItem& item, AttemptId attempt,
                                       const Outcome& outcome);
  void tell_circuit(const Outcome& outcome);
  void log(Circuit::Change change, std::string_view detail = {});
  [[nodiscard]] const std::vector<milliseconds>& retry_delays(const RelayItem& item) const {
    return item.row ? item.row->retry_delays : route_.retry_delays;
  }

  const Route& route_;
  RelayPass& pass_;
  OpenDeliveries& deliveries_;
  RouteQueue& queue_;
  MessagesInFlight& in_flight_;

  std::size_t index_;
  Circuit circuit_;
  SendAhead send_ahead_;
  MessageBlame blame_;
  CulpritSearch culprit_search_;
  std::vector<Unanswered> unanswered_;
  AttemptId last_answered_{};  // the newest attempt that the destination itself has answered
  bool has_lost_connection_ = false;
  bool is_throttle_stored_ = false;  // by our last commit, or as the last grant had it
};

/// One for each of the relay's own routes.
using RouteSenders = std::vector<RouteSender>;
[[nodiscard]] RouteSenders make_senders(const RelayRoutes& routes, RelayPass& pass,
                                        OpenDeliveries& deliveries, MessagesInFlight& in_flight,
                                        Random& random);

}  // namespace postrider::core
