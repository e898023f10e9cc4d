#pragma once
/// \file
/// For processes without an orchestrator, in which each service reacts to the events of others.
/// See docs/sagas/choreography.md.

#include <cstdint>
#include <functional>
#include <map>
#include <stdexcept>
#include <string>
#include <type_traits>
#include <utility>

#include <postrider/outbox.hpp>
#include <postrider/saga/builder.hpp>
#include <postrider/saga/flow_manifest.hpp>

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

/// Writes the reactions of one handler, as by `caused_by`. Ownership: borrows outbox and cause.
template <IntegrationEvent... Declared>
class Emitter {
 public:
  Emitter(Outbox& outbox, const Event& cause, std::int64_t hop_limit)
      : outbox_(outbox), cause_(cause), hop_limit_(hop_limit) {}

  /// The reaction has the aggregate of its cause, so a flow keeps its order.
  template <IntegrationEvent Effect>
  Result<void> operator()(const Effect& effect) const {
    static_assert((std::is_same_v<Effect, Declared> || ...),
                  "POSTRIDER: the handler has not declared this event. List it in on().");
    auto event = make_event(effect, cause_.aggregate);
    if (event) event = caused_by(cause_, std::move(event).value(), hop_limit_);
    if (!event) return event.error();
    if (const auto added = outbox_.add(*event); !added) return added.error();
    return {};
  }

 private:
  Outbox& outbox_;
  const Event& cause_;
  std::int64_t hop_limit_;
};

/// The handlers of one service. Its manifest is made from their types, so it cannot drift from the
/// code. `Handle` is the service's connection, such as `PGconn*`.
///
/// Thread safety: once the handlers are set, any thread, each with a connection of its own.
template <class Handle>
class Flow {
 public:
  explicit Flow(std::string service, std::int64_t hop_limit = default_hop_limit)
      : manifest_{std::move(service)}, hop_limit_(hop_limit) {}

  /// `handler` is `Result<void>(Handle, const Cause&, const Emitter<Effects...>&)`. Several for one
  /// event run in the order in which they were added.
  template <IntegrationEvent Cause, IntegrationEvent... Effects, class Handler>
  Flow& on(Handler handler) {
    const auto run = [handler, limit = hop_limit_](Handle connection, Outbox& outbox,
                                                   const Event& event) -> Result<void> {
      const auto cause = decode_event<Cause>(event.type, event.payload);
      if (!cause) return cause.error();
      const Emitter<Effects...> emitter(outbox, event, limit);
      return std::invoke(handler, connection, *cause, emitter);
    };
    handlers_.emplace(type<Cause>(), run);
    manifest_.reactions.push_back({type<Cause>(), {type<Effects>()...}});
    return *this;
  }

  /// Declares events that the service writes outside of these handlers.
  template <IntegrationEvent... Effects>
  Flow& emits() {
    manifest_.reactions.push_back({std::nullopt, {type<Effects>()...}});
    return *this;
  }

  /// Declares that the effect of the last `on` or `emits` has to be taken back on `Failure`.
  /// Throws `std::logic_error` when there is none.
  template <IntegrationEvent Failure>
  Flow& undone_by() {
    if (manifest_.reactions.empty()) throw std::logic_error("undone_by() follows on() or emits()");
    manifest_.reactions.back().undone_by = type<Failure>();
    return *this;
  }

  /// Lists an expectation or another saga of this service in the manifest. `Sagas` runs it.
  Flow& runs(const SagaDefinition& definition) {
    add_saga(manifest_, definition.graph);
    return *this;
  }

  /// Calls the handlers of `event`, if it has any, in the transaction of `connection` and `outbox`.
  ///
  /// Requires: a `Receiver` or an inbox has recorded the event in that transaction.
  /// Errors: of decoding and of the handlers; roll back.
  Result<void> handle(Handle connection, Outbox& outbox, const Event& event) const {
    for (auto [each, end] = handlers_.equal_range(event.type); each != end; ++each) {
      if (auto handled = each->second(connection, outbox, event); !handled) return handled;
    }
    return {};
  }

  [[nodiscard]] const FlowManifest& manifest() const noexcept { return manifest_; }

 private:
  template <class Message>
  static std::string type() {
    return std::string(event_name<Message>());
  }

  FlowManifest manifest_;
  std::int64_t hop_limit_;
  std::multimap<std::string, std::function<Result<void>(Handle, Outbox&, const Event&)>> handlers_;
};

}  // namespace postrider
