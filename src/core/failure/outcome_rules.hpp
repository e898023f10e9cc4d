#pragma once
/// \file
/// What outcomes say about a destination. The relay and `OrderedSender` share these rules.

#include <cstddef>

#include <postrider/outcome.hpp>
#include <postrider/route.hpp>

#include "core/failure/circuit.hpp"

namespace postrider::core {

/// Tells whether a gateway says that the destination is down. It may have passed the message on
/// before, so this is no outage on a route that limits how often such a message is repeated.
[[nodiscard]] inline bool is_gateway_outage(const Outcome& outcome, const Route& route) noexcept {
  return outcome.answered && outcome.connection_lost && route.on_unknown == OnUnknown::retry;
}

/// Tells whether the destination has said that its refusal concerns only this message or its
/// target. However many there are, such refusals say nothing about the route. A missing queue or
/// topic is no such statement, even if the route is set to reject the messages for it.
[[nodiscard]] inline bool concerns_message(const Outcome& outcome, const Route& route) noexcept {
  const bool lacks_address = outcome.code == "unroutable" || outcome.code == "unknown_topic";
  return outcome.target_only || (outcome.kind == OutcomeKind::rejected && !lacks_address) ||
         (outcome.kind == OutcomeKind::gone && !route.one_address);
}

/// Tells the circuit what an outcome says about the destination as a whole.
inline Circuit::Change inform_circuit(Circuit& circuit, const Outcome& outcome, const Route& route,
                                      Instant now) {
  if (concerns_message(outcome, route)) return circuit.on_target_failed();
  switch (outcome.kind) {
    case OutcomeKind::confirmed:
      return circuit.on_confirmed();
    case OutcomeKind::unavailable:
      return circuit.on_outage(now, outcome.code);
    case OutcomeKind::throttled:
      return circuit.on_throttled(now, outcome.after);
    case OutcomeKind::unknown:  // Without an answer, nobody can say yet.
      return outcome.answered ? circuit.on_failed(now) : Circuit::Change::none;
    case OutcomeKind::refused:
    case OutcomeKind::rejected:
    case OutcomeKind::gone:
      break;
  }
  return circuit.on_failed(now);
}

struct SilenceRuling {
  bool pauses_route = false;
  bool is_outage = false;    ///< The messages use no attempt.
  bool lost_window = false;  ///< One of several messages may have broken the connection.
};

/// Rules on messages that got no answer, once nothing is in flight and no later one was answered.
[[nodiscard]] inline SilenceRuling rule_on_silence(std::size_t messages, bool connection_lost,
                                                   const Circuit& circuit) noexcept {
  const bool alone = messages == 1;
  const bool was_probe = circuit.paused();
  return {connection_lost || !alone || was_probe, !alone || (was_probe && !connection_lost),
          connection_lost && !alone};
}

}  // namespace postrider::core
