#include <algorithm>
#include <set>

#include <postrider/saga/definition.hpp>
#include <postrider/saga/instance.hpp>

#include "values/name_check.hpp"

namespace postrider {
namespace {

constexpr std::size_t most_saga_name_bytes = 64;
/// Keeps a participant that always answers `unknown` from being called in a tight loop.
constexpr milliseconds shortest_delay{100};

/// Collects the rules that one saga or step breaks.
struct Rules {
  std::string subject;
  std::vector<std::string>& faults;

  void require(bool holds, const std::string& rule) const {
    if (!holds) faults.push_back(subject + ": " + rule);
  }
  void name(std::string_view text) const {
    require(!text.empty() && text.size() <= most_saga_name_bytes &&
                text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_-") ==
                    std::string_view::npos,
            "the name must be 1 to 64 characters of a-z, 0-9, '_' and '-'.");
  }
  void event_type(std::string_view type) const {
    if (type.empty()) return;
    const auto checked = check_name("an event type", type, EventLimits{}.name_bytes);
    if (!checked) require(false, checked.error().message);
  }
  void duration(const std::string& what, milliseconds value, milliseconds least = {}) const {
    require(value >= least && value <= longest_saga_duration,
            what + " must be between " + std::to_string(least.count()) + " ms and 365 days.");
  }
};

void check_values(const SagaStep& step, const Rules& rules) {
  rules.name(step.name);
  for (const auto& type : {step.command, step.undo, step.ask, step.signal})
    rules.event_type(type);
  rules.duration("the timeout", step.timeout);
  for (const auto delay : step.retry_delays)
    rules.duration("a retry delay", delay, shortest_delay);
  for (const auto delay : step.undo_retry_delays)
    rules.duration("an undo retry delay", delay, shortest_delay);
  if (step.command.empty()) {
    rules.require(!step.signal.empty(), "it needs a command to send or a signal to wait for.");
    rules.require(step.undo.empty() && step.ask.empty(), "undo and ask need a command.");
  }
}

void check_phase(const SagaStep& step, const SagaStep* previous, const Rules& rules) {
  const bool after_pivot = previous != nullptr && previous->kind != StepKind::compensatable;
  if (step.kind == StepKind::retriable) {
    rules.require(after_pivot, "a retriable step needs a pivot before it.");
    rules.require(!step.retry_delays.empty(), "a retriable step needs at least one retry delay.");
    rules.require(step.ask.empty(), "a retriable step never gives up, so it cannot ask.");
  } else {
    rules.require(!after_pivot, "only retriable steps may follow the pivot.");
  }
  rules.require(step.kind != StepKind::pivot || (!step.conditional && !step.command.empty()),
                "the pivot must send a command, without a condition.");
  rules.require(step.kind == StepKind::compensatable || step.undo.empty(),
                "only steps before the pivot can have an undo.");
  rules.require(!step.parallel || (previous != nullptr && previous->kind == step.kind),
                "a parallel step must follow a step of the same kind.");
}

bool fits(const SagaStep& step, const StepFunctions& functions) {
  return (step.command.empty() || functions.command) && (step.undo.empty() || functions.undo) &&
         (step.ask.empty() || functions.ask) && (step.signal.empty() || functions.signal_key) &&
         (!step.conditional || functions.condition);
}

/// The barrier that pairs an action with its undo and its question is in one database.
bool stays_in_one_place(const SagaStep& step, const StepFunctions& functions) {
  if (!functions.local) return !functions.local_undo;
  return step.ask.empty() && (step.undo.empty() || functions.local_undo);
}

bool lists_name(const std::vector<std::string>& names, const std::string& name) {
  return std::ranges::count(names, name) > 0;
}

void check_process_rule(const ProcessGraph& process, const ProcessRule& rule, const Rules& rules) {
  rules.require(lists_name(process.live_states, rule.state), "the state must be a live one.");
  rules.require(rule.kind != RuleKind::defer || lists_name(process.events, rule.event),
                "a timer cannot be deferred. Handle it and set it again.");
  for (const auto& target : rule.targets) {
    rules.require(
        lists_name(process.live_states, target) || lists_name(process.final_states, target),
        "a target is not a state of the process. List it in POSTRIDER_ENUM.");
  }
}

void check_process(const SagaGraph& graph, const Rules& rules) {
  const auto& process = *graph.process;
  rules.require(graph.steps.empty() && graph.deadline == milliseconds::zero(),
                "a process has neither steps nor a deadline. Use states and timers.");
  rules.require(lists_name(process.live_states, process.initial_state),
                "the first state must be a live one.");
  rules.require(!lists_name(process.events, graph.started_by),
                "the event that starts the process cannot have rules as well.");
  std::set<std::pair<std::string_view, std::string_view>> pairs;
  for (const auto& rule : process.rules) {
    pairs.emplace(rule.state, rule.event);
    check_process_rule(
        process, rule,
        {rules.subject + ", " + rule.event + " in '" + rule.state + "'", rules.faults});
  }
  const auto needed = process.live_states.size() * (process.events.size() + process.timers.size());
  rules.require(pairs.size() == needed && process.rules.size() == needed,
                "each live state needs exactly one rule for each event and timer, and no two of "
                "those may have the same name.");
}

bool process_fits(const ProcessGraph& process, const ProcessFunctions& functions) {
  const auto served = [](const ProcessRule& rule, const ProcessFunctions::Handler& handler) {
    return rule.kind != RuleKind::handle || handler;
  };
  return functions.begin && std::ranges::equal(process.rules, functions.handlers, served) &&
         std::ranges::all_of(process.events, [&](const std::string& type) {
           return functions.keys.contains(type);
         });
}

}  // namespace

std::vector<std::string> validate(const SagaGraph& graph) {
  std::vector<std::string> faults;
  const Rules rules{"saga '" + graph.name + "'", faults};
  rules.name(graph.name);
  rules.event_type(graph.started_by);
  rules.duration("the deadline", graph.deadline);
  rules.require(graph.version > 0, "the version must be 1 or more.");
  if (graph.process) {
    check_process(graph, rules);
    return faults;
  }
  rules.require(!graph.steps.empty() && graph.steps.size() <= SagaGraph::most_steps,
                "it must have 1 to 100 steps.");
  std::set<std::string_view> names;
  const SagaStep* previous = nullptr;
  for (const auto& step : graph.steps) {
    const Rules step_rules{rules.subject + ", step '" + step.name + "'", faults};
    step_rules.require(names.insert(step.name).second, "the name must be unique.");
    step_rules.require(step.signal.empty() || step.signal != graph.started_by,
                       "the event that starts the saga cannot be a signal as well.");
    check_values(step, step_rules);
    check_phase(step, previous, step_rules);
    previous = &step;
  }
  return faults;
}

std::vector<std::string> validate(const SagaDefinition& definition) {
  const auto& graph = definition.graph;
  auto faults = validate(graph);
  const Rules rules{"saga '" + graph.name + "'", faults};
  rules.require(
      std::ranges::equal(graph.steps, definition.steps, fits) &&
          (graph.started_by.empty() || definition.start) &&
          (!graph.process || (definition.key && process_fits(*graph.process, definition.process))),
      "every message and condition of the graph needs its function.");
  rules.require(graph.steps.size() != definition.steps.size() ||
                    std::ranges::equal(graph.steps, definition.steps, stays_in_one_place),
                "local() goes with local_undo(), and send() with undo() and ask().");
  rules.require(
      definition.key || std::ranges::all_of(
                            graph.steps, [](const SagaStep& step) { return step.signal.empty(); }),
      "signals find their instance by its key, so the saga needs one.");
  return faults;
}

std::optional<SagaTimer> next_timer(const SagaInstance& instance) {
  if (instance.progress.timers.empty()) return std::nullopt;
  return *std::ranges::min_element(instance.progress.timers, {}, &SagaTimer::due_at);
}

std::string saga_header_of(const Headers& headers, std::string_view name) {
  const auto found = headers.find(name);
  return found == headers.end() ? std::string() : found->second;
}

std::string saga_event_type(std::string_view saga, std::string_view what) {
  return std::string("saga.").append(saga).append(".").append(what);
}

Result<ReplyAddress> reply_address(const Headers& command) {
  for (const std::string name :
       {saga_header::id, saga_header::step, saga_header::command_id, saga_header::reply_type}) {
    const auto checked =
        check_name("header " + name, saga_header_of(command, name), EventLimits{}.name_bytes);
    if (!checked) return checked.error();
  }
  return ReplyAddress{command.at(saga_header::id), command.at(saga_header::command_id),
                      command.at(saga_header::reply_type)};
}

NewEvent reply_event(const ReplyAddress& address, const SagaReply& reply) {
  NewEvent event;
  event.type = address.reply_type;
  event.payload = reply.payload;
  event.headers = {{saga_header::id, address.saga_id},
                   {saga_header::command_id, address.command_id},
                   {saga_header::answer, std::string(to_string(reply.answer))}};
  if (!reply.code.empty()) event.headers[saga_header::code] = reply.code;
  return event;
}

}  // namespace postrider
