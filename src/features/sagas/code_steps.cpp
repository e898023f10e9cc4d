#include "features/sagas/code_steps.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "saga/picture.hpp"

namespace postrider::cli {
namespace {

std::string_view remedy_for_children(const core::CodeStep& step) {
  if (step.code == "abandoned")
    return "A child was abandoned, and is not run again. Finish its work by hand, and use `saga "
           "skip-step`. If other children have failed, run those again first with `saga "
           "retry`.";
  return "A child has failed, and the saga can only go forward. Fix the cause and use `saga "
         "retry` on this saga, which runs only the failed children again. To go on without "
         "the step's results, use `saga skip-step`.";
}

}  // namespace

std::string_view own_state_of(const core::CodeStep& step) {
  if (step.skipped || (!step.undo.empty() && step.undo != "due")) return {};
  if (step.status == "failed" || step.status == "cancelled") return step.status;
  const bool runs = step.kind == "transaction" || step.kind == "step" || step.kind == "children";
  return step.status == "started" && runs ? "running" : "";
}

std::string awaited_at(const core::CodeSaga& saga, const core::CodeStep& step) {
  if (step.status == "unfinished" || step.undo == "unfinished" || step.undo == "failed")
    return "an operator";
  const auto& wait = saga.wait;
  if (!wait || wait->step != step.name) return {};
  if (wait->what == "signal") return fmt::format("signal {}", fmt::join(wait->signals, " or "));
  if (wait->what == "sleep") return "the end of its sleep";
  if (wait->what == "children") return wait->undo ? "the undo of its children" : "its children";
  if (wait->what == "reply") return wait->undo ? "a reply to its undo" : "a reply";
  return wait->undo ? "a retry of its undo" : "a retry";
}

std::optional<milliseconds> duration_of(const core::CodeStep& step,
                                        std::span<const SagaHistoryEntry> history) {
  const auto is_outcome = [](const SagaHistoryEntry& entry) {
    return entry.what == "ok" || entry.what == "refused" || entry.what == "failed" ||
           entry.what == "cancelled";
  };
  const auto first = std::ranges::find(history, step.name, &SagaHistoryEntry::step);
  const auto end = std::find_if(first, history.end(), [&](const SagaHistoryEntry& entry) {
    return entry.step == step.name && is_outcome(entry);
  });
  if (end == history.end()) return std::nullopt;
  auto start = step.began_at;
  // A transaction may write nothing before its end, so it has begun when the step before it ended.
  if (step.kind == "transaction" && first != history.begin() && is_outcome(*std::prev(first))) {
    start = std::min(start, std::prev(first)->at);
  } else if (step.kind == "transaction" && end->at - start < milliseconds(1)) {
    return std::nullopt;
  }
  return std::max(std::chrono::duration_cast<milliseconds>(end->at - start), milliseconds(0));
}

std::string key_of(const core::CodeSaga& saga, const core::CodeStep& step) {
  if (step.kind != "step" && step.kind != "call") return {};
  return core::derived_id(saga.instance.id,
                          saga.store.empty() ? step.name : step.name + "@" + saga.store,
                          step.kind == "step" ? "action" : std::to_string(step.round));
}

std::vector<std::string> first_children_of(const core::CodeSaga& saga, const core::CodeStep& step) {
  constexpr std::int64_t max_children = 100;
  return core::children_of(saga, step, max_children);
}

std::string_view code_remedy(const core::CodeSaga& saga, std::string_view stuck_reason) {
  if (stuck_reason == "refused_after_pivot" && !saga.steps.empty() &&
      saga.steps.back().kind == "children" && saga.steps.back().status == "failed")
    return remedy_for_children(saga.steps.back());
  if (stuck_reason == "keeps_crashing")
    return "The worker crashes or hangs whenever it runs this saga; see its log and its memory "
           "limit. Deploy a fix, and the saga continues automatically. If its job has become a "
           "dead letter, use `saga resume`.";
  if (stuck_reason == "undo_failed")
    return "Fix the cause and use `saga retry`, or undo the step by hand and use `saga "
           "skip-step`.";
  if (stuck_reason == "late_undo_failed")
    return "A step took effect after it had been undone. Undo it by hand, and use `saga resume`.";
  if (stuck_reason == "unknown_version")
    return "Run a worker that has this version of the saga. It then continues automatically.";
  if (stuck_reason == "definition_changed")
    return "The function no longer fits the step that the history names. Deploy a fix, and the "
           "saga continues automatically. To drop the step and its undo, use `saga skip-step`.";
  if (stuck_reason == "handler_failed")
    return "The function fails outside of its steps; see the worker's log. Deploy a fix, and the "
           "saga continues automatically. If a step's result is the cause, replace it with "
           "`saga answer --value`.";
  if (stuck_reason == "refused_after_pivot")
    return "The saga can only go forward. Handle the refusal in the function, or use `saga "
           "retry` or `saga skip-step`.";
  if (stuck_reason == "invalid_result" || stuck_reason == "limit_exceeded")
    return "Change the function as the history says, and then use `saga resume`.";
  if (stuck_reason == "partly_committed")
    return "A step committed in the middle of its work. Check its changes, and then use `saga "
           "answer` or `saga retry`.";
  if (stuck_reason == "journal_damaged")
    return "Rows of its journal are missing. Restore them from a backup, and use `saga resume`.";
  if (stuck_reason == "deadline_passed")
    return "The saga is late, and can only go forward. Check what it waits for.";
  if (stuck_reason == "timer_overdue")
    return "Check that a worker has this saga and serves its queue. `saga resume` replaces a job "
           "that was cancelled or has failed.";
  return "A step after the pivot keeps failing. Check the service that it calls.";
}

std::string draw_steps(const core::CodeSaga& saga, bool as_dot) {
  const auto& instance = saga.instance;
  Picture picture{{{"started", fmt::format("{} v{}", instance.saga, instance.version)}}, {}};
  const auto append = [&](std::string label) {
    const auto id = fmt::format("s{}", picture.edges.size());
    picture.edges.push_back({picture.nodes.back().id, id});
    picture.nodes.push_back({id, std::move(label)});
  };
  for (const auto& step : saga.steps) {
    const bool in_undo = !step.undo.empty() && step.undo != "due";
    append(fmt::format("{} ({})", step.name, in_undo ? "undo " + step.undo : step.status));
  }
  if (instance.finished_at) append(std::string(to_string(instance.state)));
  return as_dot ? picture.dot("saga") : picture.mermaid();
}

}  // namespace postrider::cli
