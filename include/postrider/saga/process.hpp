#pragma once
/// \file
/// Event-driven processes: state machines for long processes with many outside events and no
/// automatic undo. `Sagas` runs them as it runs sagas. See docs/sagas/processes.md.
///
/// `Data` is described by POSTRIDER_STRUCT, `State` by POSTRIDER_ENUM, events and timers by
/// POSTRIDER_EVENT. The compiler checks that each state that is not final has exactly one rule for
/// each event and timer, so nothing is unexpected at run time.
///
/// Handlers must have no side effects; one that throws parks the instance, as in a saga.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>

#include <postrider/saga/builder.hpp>

namespace postrider {

/// Collects what a handler wants done. All of it commits together with the new state.
class ProcessContext {
 public:
  /// Writes an event to the outbox, with the header `saga-id`.
  template <IntegrationEvent Message>
  void send(const Message& message) {
    if (auto event = make_event(message)) {
      decision_.events.push_back(std::move(event).value());
    } else {
      failure_ = event.error();
    }
  }

  /// Sets a declared timer, or moves it. It outlives changes of state. `delay`: up to 365 days.
  template <IntegrationEvent Timer>
  void set_timer(SaturatedDuration delay) {
    decision_.timers[std::string(event_name<Timer>())] = delay;
  }

  /// The timer will not fire, even if it is due already. Idempotent.
  template <IntegrationEvent Timer>
  void cancel_timer() {
    decision_.timers[std::string(event_name<Timer>())] = std::nullopt;
  }

 private:
  template <class, class, class...>
  friend class ProcessBuilder;

  ProcessDecision decision_;
  std::optional<Error> failure_;
};

namespace process_detail {

// What a builder has been told so far, as types.
template <class Message>
struct Declared {};
template <auto state, class Message>
struct Rule {};
template <auto state>
struct Final {};
struct Initial {};

struct NoEvent {};
POSTRIDER_STRUCT(NoEvent)

template <class State>
inline constexpr auto states = postrider_enumerators(static_cast<const State*>(nullptr));

/// Empty for a state that POSTRIDER_ENUM does not list, which no graph accepts.
template <class State>
std::string state_name(State state) {
  for (const auto& each : states<State>) {
    if (each.value == state) return std::string(each.name);
  }
  return {};
}

/// A function of its own, so that the compiler's message names the state and the event.
template <auto state, class Message, int rules, bool is_final>
constexpr void check_pair() {
  static_assert(is_final || rules > 0,
                "POSTRIDER: this state has no rule for this event. Add on(), ignore() or defer().");
  static_assert(rules <= 1, "POSTRIDER: this state has two rules for this event. Remove one.");
  static_assert(!is_final || rules == 0, "POSTRIDER: a final state takes no events.");
}

}  // namespace process_detail

/// A process; begin with `process<Data, State>(name, version, key_of)`.
template <class Data, class State, class... Facts>
class [[nodiscard]] ProcessBuilder {
 public:
  explicit ProcessBuilder(SagaDefinition definition) : definition_(std::move(definition)) {}

  /// These three are as in `SagaBuilder`.
  template <IntegrationEvent Start, class Make>
  ProcessBuilder started_by(Make make) && {
    definition_.graph.started_by = event_name<Start>();
    definition_.start = saga_detail::erase_start<Start, Data>(std::move(make));
    return with<>();
  }
  ProcessBuilder reuse_key() && {
    definition_.graph.reuse_key = true;
    return with<>();
  }
  ProcessBuilder if_missing(IfMissing rule) && {
    definition_.graph.if_missing = rule;
    return with<>();
  }

  /// Declares an outside event. It goes to the instance whose key is `key_of(const Message&)`.
  template <IntegrationEvent Message, class KeyOf>
  auto event(KeyOf key_of) && {
    const auto& type = graph().events.emplace_back(event_name<Message>());
    definition_.process.keys[type] = saga_detail::erase_read<Message, std::string>(key_of);
    return with<process_detail::Declared<Message>>();
  }

  /// Declares a timer. Only `ProcessContext::set_timer` makes it fire, never an outside event.
  template <IntegrationEvent Timer>
  auto timer() && {
    static_assert(std::is_empty_v<Timer>, "POSTRIDER: a timer has no members. Use the data.");
    graph().timers.emplace_back(event_name<Timer>());
    return with<process_detail::Declared<Timer>>();
  }

  /// The first state. `begin(ProcessContext&, Data&)` is called when an instance starts.
  template <State state, class Begin>
  auto initially(Begin begin) && {
    graph().initial_state = process_detail::state_name(state);
    definition_.process.begin = erase<process_detail::NoEvent, state>(
        [begin](ProcessContext& context, Data& saga_data, const auto&) {
          std::invoke(begin, context, saga_data);
        });
    return with<process_detail::Initial>();
  }

  /// In `state`, calls `handler(ProcessContext&, Data&, const Message&)` and goes to `target`.
  /// With several targets the handler returns the one to go to.
  template <State state, IntegrationEvent Message, State target = state, State... others,
            class Handler>
  auto on(Handler handler) && {
    using process_detail::state_name;
    add_rule<Message>(state, RuleKind::handle, erase<Message, target, others...>(handler));
    graph().rules.back().targets = {state_name(target), state_name(others)...};
    return with<process_detail::Rule<state, Message>>();
  }

  /// In `state`, these are noted in the history and change nothing.
  template <State state, IntegrationEvent... Messages>
  auto ignore() && {
    (add_rule<Messages>(state, RuleKind::ignore), ...);
    return with<process_detail::Rule<state, Messages>...>();
  }

  /// In `state`, these events are too early. They are kept, in order, until a later state handles
  /// or ignores them, or the process ends. Timers cannot be deferred.
  template <State state, IntegrationEvent... Messages>
  auto defer() && {
    (add_rule<Messages>(state, RuleKind::defer), ...);
    return with<process_detail::Rule<state, Messages>...>();
  }

  /// In each of these the instance is `completed`.
  template <State... final_states>
  auto ends_in() && {
    return with<process_detail::Final<final_states>...>();
  }

  [[nodiscard]] Saga<Data> build() && {
    static_assert(count<process_detail::Initial> == 1, "POSTRIDER: call initially() once.");
    add_states(std::make_index_sequence<process_detail::states<State>.size()>());
    return {std::move(definition_)};
  }

 private:
  template <class Fact>
  static constexpr int count = (0 + ... + int{std::is_same_v<Fact, Facts>});
  template <State state>
  static constexpr bool is_final = count<process_detail::Final<state>> != 0;

  template <class... More>
  auto with() {
    return ProcessBuilder<Data, State, Facts..., More...>(std::move(definition_));
  }

  ProcessGraph& graph() { return *definition_.graph.process; }

  template <class Message>
  void add_rule(State state, RuleKind kind, ProcessFunctions::Handler handler = {}) {
    static_assert(count<process_detail::Declared<Message>> == 1,
                  "POSTRIDER: declare an event once, with event() or timer(), before its rules.");
    graph().rules.push_back(
        {process_detail::state_name(state), std::string(event_name<Message>()), kind});
    definition_.process.handlers.push_back(std::move(handler));
  }

  template <std::size_t... index>
  void add_states(std::index_sequence<index...> /*all*/) {
    (add_state<process_detail::states<State>[index].value>(), ...);
  }

  template <State state>
  void add_state() {
    (check_rules<state>(Facts{}), ...);
    auto& names = is_final<state> ? graph().final_states : graph().live_states;
    names.push_back(process_detail::state_name(state));
  }

  template <State state, class Message>
  static void check_rules(process_detail::Declared<Message> /*fact*/) {
    process_detail::check_pair<state, Message, count<process_detail::Rule<state, Message>>,
                               is_final<state>>();
  }
  template <State, class OtherFact>
  static void check_rules(OtherFact /*fact*/) {}

  template <class Message, State target, State... others, class Handler>
  static ProcessFunctions::Handler erase(Handler handler) {
    using Returned = std::invoke_result_t<Handler, ProcessContext&, Data&, const Message&>;
    static_assert(std::is_same_v<Returned, std::conditional_t<sizeof...(others) == 0, void, State>>,
                  "POSTRIDER: a handler returns a state if, and only if, it has several targets.");
    return
        [handler](const FieldValue& fields, const FieldValue& content) -> Result<ProcessDecision> {
          auto saga_data = saga_detail::read_as<Data>(fields);
          if (!saga_data) return saga_data.error();
          const auto message = saga_detail::read_as<Message>(content, saga_detail::Rule::warn);
          if (!message) return message.error();
          ProcessContext context;
          State next = target;
          if constexpr (std::is_void_v<Returned>) {
            std::invoke(handler, context, *saga_data, *message);
          } else {
            next = std::invoke(handler, context, *saga_data, *message);
          }
          return conclude(std::move(context), *saga_data, next);
        };
  }

  static Result<ProcessDecision> conclude(ProcessContext context, const Data& saga_data,
                                          State next) {
    if (context.failure_) return *context.failure_;
    auto fields = FieldCodec<Data>::write(saga_data);
    if (!fields) return fields.error();
    context.decision_.saga_data = std::move(fields).value();
    context.decision_.next_state = process_detail::state_name(next);
    return std::move(context.decision_);
  }

  SagaDefinition definition_;
};

/// `key_of(const Data&)` is a string of 1 to 255 bytes by which events find their instance.
template <DescribedStruct Data, DescribedEnum State, class KeyOf>
auto process(std::string name, std::int64_t version, KeyOf key_of) {
  SagaDefinition definition;
  definition.graph.name = std::move(name);
  definition.graph.version = version;
  definition.graph.process = ProcessGraph();
  definition.key = saga_detail::erase_read<Data, std::string>(std::move(key_of));
  return ProcessBuilder<Data, State>(std::move(definition));
}

}  // namespace postrider
