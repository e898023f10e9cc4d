#pragma once
/// \file
/// Typed definitions of sagas. `Data` and replies are described by POSTRIDER_STRUCT; commands and
/// signals by POSTRIDER_EVENT.
///
///     const auto place_order = postrider::saga<Order>("place_order", 1)
///         .then(step<Order>("stock").send(reserve).undo(release))
///         .pivot(step<Order>("payment").send(charge).on<Charged>(keep_receipt))
///         .retriable(step<Order>("shipping").send(ship))
///         .build();
///
/// The compiler checks the phases: each step before the pivot says how it is undone, there is at
/// most one pivot, and only retriable steps follow it. `Sagas::add` checks names and durations.
///
/// Functions given here, apart from those of local steps, must have no side effects. When one
/// throws, the instance is parked with its messages until it works again or an operator steps in.

#include <cstdint>
#include <functional>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include <postrider/saga/definition.hpp>
#include <postrider/saga/protocol.hpp>
#include <postrider/typed_event.hpp>

namespace postrider {

/// A definition that knows the type of its data.
template <class Data>
struct Saga : SagaDefinition {};

namespace saga_detail {

enum class StepStage : std::uint8_t { named, sends, undo_declared, awaits };
enum class Phase : std::uint8_t { empty, before_pivot, after_pivot };

template <class Data, class Build>
auto build_command(const Build& build, const Data& saga_data, const StepRef& step) {
  if constexpr (std::is_invocable_v<Build, const Data&, const StepRef&>) {
    return std::invoke(build, saga_data, step);
  } else {
    return std::invoke(build, saga_data);
  }
}

template <class Data, class Build>
using CommandOf = decltype(build_command(std::declval<Build>(), std::declval<Data>(), StepRef{}));

/// A saga's data follows the rule `refuse`, and its messages the rule `warn`.
using Rule = RenameCheck::Rule;

template <class T>
Result<T> read_as(const FieldValue& fields, Rule rule = Rule::refuse) {
  const RenameCheck check(rule);
  return FieldCodec<T>::read(fields);
}

template <class Data, class Build>
StepFunctions::Build erase_build(Build build) {
  return [build](const FieldValue& fields, const StepRef& step) -> Result<FieldValue> {
    const auto saga_data = read_as<Data>(fields);
    if (!saga_data) return saga_data.error();
    return FieldCodec<CommandOf<Data, Build>>::write(build_command(build, *saga_data, step));
  };
}

/// Turns a function of a `From` into one of its fields.
template <class From, class To, class Function>
std::function<Result<To>(const FieldValue&)> erase_read(Function function, Rule rule = Rule::warn) {
  return [function, rule](const FieldValue& fields) -> Result<To> {
    const auto value = read_as<From>(fields, rule);
    if (!value) return value.error();
    return std::invoke(function, *value);
  };
}

template <class Start, class Data, class Make>
auto erase_start(Make make) {
  return erase_read<Start, FieldValue>(
      [make](const Start& event) { return FieldCodec<Data>::write(std::invoke(make, event)); });
}

template <class Data, class Run>
StepFunctions::Run erase_run(Run run) {
  return [run](const SagaTransaction& transaction, const FieldValue& fields) -> Result<SagaReply> {
    const auto saga_data = read_as<Data>(fields);
    if (!saga_data) return saga_data.error();
    return std::invoke(run, transaction, *saga_data).reply();
  };
}

/// Gives a local step its commands, which are addressed to the orchestrator and have no content.
inline void address_locally(const std::string& saga, SagaStep& step, StepFunctions& functions) {
  const auto empty = [](const FieldValue&, const StepRef&) { return FieldValue{FieldMembers()}; };
  if (functions.local) {
    step.command = saga_event_type(saga, "local");
    functions.command = empty;
  }
  if (functions.local_undo) {
    step.undo = saga_event_type(saga, "local_undo");
    functions.undo = empty;
  }
}

}  // namespace saga_detail

/// One step; begin with `step<Data>(name)`. A function that builds a command takes `(const Data&)`
/// or `(const Data&, const StepRef&)`. Defaults and ranges are those of `SagaStep`.
template <class Data, saga_detail::StepStage stage>
class [[nodiscard]] StepBuilder {
  using enum saga_detail::StepStage;

 public:
  StepBuilder(SagaStep step, StepFunctions functions)
      : step_(std::move(step)), functions_(std::move(functions)) {}

  /// The step's action.
  template <class Build>
  StepBuilder<Data, sends> send(Build build) && {
    static_assert(stage == named, "POSTRIDER: a step has one action. Add another step.");
    set_command(step_.command, functions_.command, std::move(build));
    return {std::move(step_), std::move(functions_)};
  }

  /// An action in the orchestrator's own database: `StepAnswer<Reply>(const SagaTransaction&, const
  /// Data&)`. What it writes commits together with the saga's progress, and only if it succeeds.
  /// Each local step has a transaction of its own. An error or exception fails `Sagas::handle`.
  template <class Run>
  StepBuilder<Data, sends> local(Run run) && {
    static_assert(stage == named, "POSTRIDER: a step has one action. Add another step.");
    functions_.local = saga_detail::erase_run<Data>(std::move(run));
    return {std::move(step_), std::move(functions_)};
  }

  /// The compensation of a local step, of the same form. It runs only if the action took effect.
  template <class Run>
  StepBuilder<Data, undo_declared> local_undo(Run run) && {
    static_assert(stage == sends, "POSTRIDER: an undo is declared once, after local().");
    functions_.local_undo = saga_detail::erase_run<Data>(std::move(run));
    return {std::move(step_), std::move(functions_)};
  }

  /// Instead of an action: waits for the event whose `key_of` is the saga's key, without a timeout
  /// unless one follows. An event that comes before the step's turn counts.
  template <IntegrationEvent Signal, class KeyOf>
  StepBuilder<Data, awaits> await(KeyOf key_of) && {
    static_assert(stage == named, "POSTRIDER: a step has one action. Add another step.");
    set_signal<Signal>(std::move(key_of));
    step_.timeout = {};
    return {std::move(step_), std::move(functions_)};
  }

  /// Instead of an action: runs another saga, whose data `build` makes. Its final data is the
  /// reply, its failure a refusal, and its compensation the undo.
  template <class ChildData, class Build>
  StepBuilder<Data, undo_declared> child(const Saga<ChildData>& other, Build build) && {
    static_assert(stage == named, "POSTRIDER: a step has one action. Add another step.");
    static_assert(std::is_same_v<saga_detail::CommandOf<Data, Build>, ChildData>,
                  "POSTRIDER: the function of a child returns the data of that saga.");
    step_.command = saga_event_type(other.graph.name, "start");
    step_.undo = saga_event_type(other.graph.name, "undo");
    step_.timeout = {};
    step_.retry_delays.clear();  // the child has its own timeouts and retries
    step_.undo_retry_delays.clear();
    functions_.command = functions_.undo = saga_detail::erase_build<Data>(std::move(build));
    return {std::move(step_), std::move(functions_)};
  }

  /// The compensation. It is also sent when the action was never answered, so it must not depend
  /// on what `on` keeps.
  template <class Build>
  StepBuilder<Data, undo_declared> undo(Build build) && {
    static_assert(stage == sends, "POSTRIDER: an undo is declared once, after send().");
    set_command(step_.undo, functions_.undo, std::move(build));
    return {std::move(step_), std::move(functions_)};
  }

  StepBuilder<Data, undo_declared> nothing_to_undo() && {
    static_assert(stage == sends, "POSTRIDER: an undo is declared once, after send().");
    return {std::move(step_), std::move(functions_)};
  }

  /// Calls `keep(Data&, const Reply&)` with the successful reply or the awaited event.
  template <DescribedStruct Reply, class Keep>
  StepBuilder on(Keep keep) && {
    functions_.keep = [keep](const FieldValue& fields,
                             const FieldValue& message) -> Result<FieldValue> {
      auto saga_data = saga_detail::read_as<Data>(fields);
      if (!saga_data) return saga_data.error();
      const auto reply = saga_detail::read_as<Reply>(message, saga_detail::Rule::warn);
      if (!reply) return reply.error();
      std::invoke(keep, *saga_data, *reply);
      return FieldCodec<Data>::write(*saga_data);
    };
    return std::move(*this);
  }

  /// Once the retries are used up, asks the participant for the outcome before giving up.
  template <class Build>
  StepBuilder ask(Build build) && {
    set_command(step_.ask, functions_.ask, std::move(build));
    return std::move(*this);
  }

  /// After a refusal, waits for the event whose `key_of` is the saga's key, and tries again.
  template <IntegrationEvent Signal, class KeyOf>
  StepBuilder wait_for_signal(KeyOf key_of) && {
    set_signal<Signal>(std::move(key_of));
    return std::move(*this);
  }

  /// Skips the step unless `condition(const Data&)` holds when its turn comes.
  template <class Condition>
  StepBuilder when(Condition condition) && {
    step_.conditional = true;
    functions_.condition =
        saga_detail::erase_read<Data, bool>(std::move(condition), saga_detail::Rule::refuse);
    return std::move(*this);
  }

  StepBuilder timeout(milliseconds per_attempt) && {
    step_.timeout = per_attempt;
    return std::move(*this);
  }
  /// With no delays the first timeout is final.
  StepBuilder retry(std::vector<milliseconds> delays) && {
    step_.retry_delays = std::move(delays);
    return std::move(*this);
  }
  StepBuilder undo_retry(std::vector<milliseconds> delays) && {
    step_.undo_retry_delays = std::move(delays);
    return std::move(*this);
  }

 private:
  template <class, saga_detail::Phase>
  friend class SagaBuilder;

  template <class Build>
  static void set_command(std::string& type, StepFunctions::Build& function, Build build) {
    type = event_name<saga_detail::CommandOf<Data, Build>>();
    function = saga_detail::erase_build<Data>(std::move(build));
  }

  template <class Signal, class KeyOf>
  void set_signal(KeyOf key_of) {
    step_.signal = event_name<Signal>();
    functions_.signal_key = saga_detail::erase_read<Signal, std::string>(std::move(key_of));
  }

  SagaStep step_;
  StepFunctions functions_;
};

/// A saga; begin with `saga<Data>(name, version)`. The options are explained at `SagaGraph`.
template <class Data, saga_detail::Phase phase>
class [[nodiscard]] SagaBuilder {
  using Stage = saga_detail::StepStage;
  using enum saga_detail::Phase;

 public:
  explicit SagaBuilder(SagaDefinition definition) : definition_(std::move(definition)) {}

  /// `key_of(const Data&)` is a string of 1 to 255 bytes that identifies the instance.
  template <class KeyOf>
  SagaBuilder key(KeyOf key_of) && {
    definition_.key = saga_detail::erase_read<Data, std::string>(std::move(key_of));
    return std::move(*this);
  }

  /// Each such event starts an instance with the data that `make(const Start&)` returns.
  template <IntegrationEvent Start, class Make>
  SagaBuilder started_by(Make make) && {
    definition_.graph.started_by = event_name<Start>();
    definition_.start = saga_detail::erase_start<Start, Data>(std::move(make));
    return std::move(*this);
  }

  SagaBuilder deadline(milliseconds after_start) && {
    definition_.graph.deadline = after_start;
    return std::move(*this);
  }
  SagaBuilder reuse_key() && {
    definition_.graph.reuse_key = true;
    return std::move(*this);
  }
  SagaBuilder continue_undo() && {
    definition_.graph.continue_undo = true;
    return std::move(*this);
  }
  SagaBuilder if_missing(IfMissing rule) && {
    definition_.graph.if_missing = rule;
    return std::move(*this);
  }

  /// A compensatable step.
  template <Stage stage>
  SagaBuilder<Data, before_pivot> then(StepBuilder<Data, stage> step) && {
    return std::move(*this).parallel(std::move(step));
  }

  /// Compensatable steps that start together. When one fails, the others are awaited, then undone.
  template <Stage... stages>
  SagaBuilder<Data, before_pivot> parallel(StepBuilder<Data, stages>... steps) && {
    static_assert(phase != after_pivot, "POSTRIDER: only retriable steps may follow the pivot.");
    static_assert(((stages == Stage::undo_declared || stages == Stage::awaits) && ...),
                  "POSTRIDER: a step before the pivot needs undo() or nothing_to_undo().");
    return append<before_pivot>(StepKind::compensatable, steps...);
  }

  /// Exactly one of two compensatable steps, by `condition(const Data&)`, which replaces their own.
  template <class Condition, Stage first, Stage second>
  SagaBuilder<Data, before_pivot> choose(Condition condition, StepBuilder<Data, first> if_true,
                                         StepBuilder<Data, second> if_false) && {
    // As a group, so that both see the data as it is before either has run.
    return std::move(*this).parallel(std::move(if_true).when(condition),
                                     std::move(if_false).when(std::not_fn(condition)));
  }

  /// The point of no return. If it is refused, the saga turns back; if its outcome stays unknown,
  /// the saga waits for an operator.
  template <Stage stage>
  SagaBuilder<Data, after_pivot> pivot(StepBuilder<Data, stage> step) && {
    static_assert(phase != after_pivot, "POSTRIDER: a saga has at most one pivot.");
    static_assert(stage == Stage::sends, "POSTRIDER: the pivot sends a command and has no undo.");
    return append<after_pivot>(StepKind::pivot, step);
  }

  /// Steps that start together and are repeated until they succeed.
  template <Stage... stages>
  SagaBuilder<Data, after_pivot> retriable(StepBuilder<Data, stages>... steps) && {
    static_assert(phase == after_pivot, "POSTRIDER: a retriable step needs a pivot before it.");
    static_assert(((stages == Stage::sends || stages == Stage::awaits) && ...),
                  "POSTRIDER: a retriable step has an action and no undo.");
    return append<after_pivot>(StepKind::retriable, steps...);
  }

  [[nodiscard]] Saga<Data> build() && {
    static_assert(phase != empty, "POSTRIDER: a saga needs at least one step.");
    return {std::move(definition_)};
  }

 private:
  template <saga_detail::Phase next, class... Steps>
  SagaBuilder<Data, next> append(StepKind kind, Steps&... steps) {
    bool follows_sibling = false;
    const auto add = [&](SagaStep& step, StepFunctions& functions) {
      saga_detail::address_locally(definition_.graph.name, step, functions);
      step.kind = kind;
      step.parallel = std::exchange(follows_sibling, true);
      definition_.graph.steps.push_back(std::move(step));
      definition_.steps.push_back(std::move(functions));
    };
    (add(steps.step_, steps.functions_), ...);
    return SagaBuilder<Data, next>(std::move(definition_));
  }

  SagaDefinition definition_;
};

template <DescribedStruct Data>
StepBuilder<Data, saga_detail::StepStage::named> step(std::string name) {
  SagaStep named;
  named.name = std::move(name);
  return {std::move(named), {}};
}

template <DescribedStruct Data>
auto saga(std::string name, std::int64_t version) {
  SagaDefinition definition;
  definition.graph.name = std::move(name);
  definition.graph.version = version;
  return SagaBuilder<Data, saga_detail::Phase::empty>(std::move(definition));
}

}  // namespace postrider
