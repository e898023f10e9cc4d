#pragma once
/// \file
/// For processes without an orchestrator, in which each service reacts to the events of others.
///
/// Thread safety: functions without state.

#include <cstdint>
#include <functional>
#include <string>
#include <utility>

#include <postrider/saga/builder.hpp>

namespace postrider {

namespace flow_header {
inline constexpr const char* correlation_id = "flow-correlation-id";  ///< the first event's id
inline constexpr const char* causation_id = "flow-causation-id";      ///< the previous event's id
inline constexpr const char* hops = "flow-hops";  ///< reactions since the first event
}  // namespace flow_header

/// Longer than any chain that somebody has designed.
inline constexpr std::int64_t default_hop_limit = 32;

/// Marks `effect` as a reaction to `cause`. The reaction to a replay is a replay.
///
/// Errors: `limit_exceeded` beyond `hop_limit`, which ends a loop between services with a dead
///   letter; `invalid_argument` when the hops of `cause` are no number.
Result<NewEvent> caused_by(const Event& cause, NewEvent effect,
                           std::int64_t hop_limit = default_hop_limit);

struct ExpectedKey {
  std::string key;
};
POSTRIDER_STRUCT(ExpectedKey, key)

/// A watchdog: a saga that expects an `Expected` with the same key within a time after each
/// `Trigger`. If none comes, it announces `saga.<name>.compensated` with the code "timeout".
template <IntegrationEvent Trigger, IntegrationEvent Expected, class TriggerKey,
          class KeyOfExpected>
Saga<ExpectedKey> expectation(std::string name, std::int64_t version, milliseconds within,
                              TriggerKey trigger_key, KeyOfExpected expected_key) {
  const auto begin = [trigger_key](const Trigger& event) {
    return ExpectedKey{std::invoke(trigger_key, event)};
  };
  return saga<ExpectedKey>(std::move(name), version)
      .key(&ExpectedKey::key)
      .template started_by<Trigger>(begin)
      .then(step<ExpectedKey>("expected").template await<Expected>(expected_key).timeout(within))
      .build();
}

}  // namespace postrider
