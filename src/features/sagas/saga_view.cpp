// Every view is built as JSON, and tables show members of that: both always say the same.

#include "features/sagas/saga_view.hpp"

#include <algorithm>
#include <cctype>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include <postrider/saga/diagram.hpp>

#include "cli/json_text.hpp"
#include "cli/table.hpp"
#include "features/sagas/code_steps.hpp"

namespace postrider::cli {
namespace {

using Json = nlohmann::ordered_json;
using Members = std::vector<std::string>;

Json or_null(const std::string& text) {
  return text.empty() ? Json() : Json(text);
}

std::string cell(const Json& value) {
  if (value.is_null()) return "-";
  return value.is_string() ? value.get<std::string>() : value.dump();
}

std::string heading(std::string member) {
  for (char& c : member)
    c = c == '_' ? ' ' : static_cast<char>(std::toupper(c));
  return member;
}

std::string table_of(const Json& rows, const Members& members, const Console& console,
                     std::string_view if_empty = "No results.\n") {
  if (rows.empty()) return std::string(if_empty);
  std::vector<Table::Column> columns;
  for (const auto& member : members)
    columns.push_back({heading(member), rows.front().value(member, Json()).is_number()});
  Table table(std::move(columns));
  for (const auto& row : rows) {
    std::vector<Table::Cell> cells;
    for (const auto& member : members)
      cells.push_back({cell(row.value(member, Json()))});
    table.add(std::move(cells));
  }
  return table.text(console);
}

std::string rows_text(const SagaView& view, const Json& rows, const Members& members) {
  return view.options.format == "json" ? printed(rows) : table_of(rows, members, view.console);
}

std::string page_text(const SagaView& view, const char* name, const Json& rows,
                      const std::string& next, const Members& members) {
  if (view.options.format == "json") return page_json(name, rows, next, view.options.paging.page);
  return table_of(rows, members, view.console) +
         (next.empty() ? "" : "For the next page, use --after " + harmless(next) + ".\n");
}

Json instance_json(const SagaInstance& instance) {
  const auto& parent = instance.progress.parent;
  return {{"id", instance.id},
          {"saga", instance.saga},
          {"version", instance.version},
          {"key", or_null(instance.key)},
          {"parent_id", parent ? Json(parent->saga_id) : Json()},
          {"state", to_string(instance.state)},
          {"failure_code", or_null(instance.failure_code)},
          {"stuck_reason", or_null(instance.stuck_reason)},
          {"started_at", json_if(instance.started_at)},
          {"updated_at", json_if(instance.updated_at)},
          {"finished_at", json_if(instance.finished_at)}};
}

std::string waits_for(const SagaStep& step, const StepProgress& progress,
                      const std::vector<SagaTimer>& timers) {
  if (progress.send_due) return "the orchestrator";
  if (progress.state == StepState::undo_failed &&
      std::ranges::count(timers, step.name, &SagaTimer::step) > 0)
    return "a retry of " + step.undo;
  switch (progress.state) {
    case StepState::sent:
      return "reply to " + step.command;
    case StepState::asking:
      return "reply to " + step.ask;
    case StepState::undoing:
      return "reply to " + step.undo;
    case StepState::waiting:
      return "signal " + step.signal;
    case StepState::undecided:
    case StepState::undo_failed:
      return "an operator";
    default:
      return {};
  }
}

/// The current state of a process, in the form of a step.
Json process_state_json(const SagaDetail& saga) {
  const auto& process = *saga.graph.process;
  const auto& progress = *saga.instance.progress.process;
  Members awaited;
  for (const auto& rule : process.rules) {
    if (!saga.instance.finished_at && rule.state == progress.state && rule.kind == RuleKind::handle)
      awaited.push_back(rule.event);
  }
  const bool done = saga.instance.state == SagaState::completed;
  return {{"step", progress.state},
          {"kind", "state"},
          {"state", to_string(done ? StepState::ok : StepState::waiting)},
          {"attempts", 0},
          {"code", nullptr},
          {"since", json_if(progress.since)},
          {"waits_for", or_null(fmt::format("{}", fmt::join(awaited, " or ")))}};
}

/// Adds what the journal knows about a step, and a graph cannot say.
void add_journal(Json& shown, const core::CodeSaga& code, const SagaDetail& saga) {
  const auto step =
      std::ranges::find(code.steps, shown["step"].get<std::string>(), &core::CodeStep::name);
  if (step == code.steps.end()) return;
  shown["kind"] = step->kind;
  if (const auto state = own_state_of(*step); !state.empty()) shown["state"] = state;
  shown["waits_for"] = code.instance.finished_at ? Json() : or_null(awaited_at(code, *step));
  const auto duration = duration_of(*step, saga.history);
  shown["duration_ms"] = duration ? Json(duration->count()) : Json();
  shown["key"] = or_null(key_of(code, *step));
  shown["children"] = step->children;
  shown["child_ids"] = first_children_of(code, *step);
}

Json steps_json(const SagaDetail& saga, const core::CodeSaga* code) {
  auto steps = Json::array();
  if (saga.graph.process && saga.instance.progress.process)
    steps.push_back(process_state_json(saga));
  for (std::size_t i = 0; i < saga.graph.steps.size(); ++i) {
    const auto& step = saga.graph.steps[i];
    const auto& progress = saga.instance.progress.steps[i];
    steps.push_back(
        {{"step", step.name},
         {"kind", to_string(step.kind)},
         {"state", to_string(progress.state)},
         {"attempts", progress.attempts},
         {"code", or_null(progress.code)},
         {"since", json_if(progress.since)},
         {"waits_for", saga.instance.finished_at
                           ? Json()
                           : or_null(waits_for(step, progress, saga.instance.progress.timers))}});
    if (saga.instance.fingerprint == core::code_fingerprint) steps.back()["waits_for"] = nullptr;
    if (code != nullptr) add_journal(steps.back(), *code, saga);
  }
  return steps;
}

Json history_json(const SagaDetail& saga) {
  auto history = Json::array();
  for (const auto& entry : saga.history) {
    history.push_back({{"at", json_if(entry.at)},
                       {"what", entry.what},
                       {"step", or_null(entry.step)},
                       {"actor", or_null(entry.actor)},
                       {"note", entry.note}});
  }
  return history;
}

Json detail_json(const SagaDetail& saga, const core::CodeSaga* code, bool with_data) {
  auto json = instance_json(saga.instance);
  json["fingerprint"] = saga.instance.fingerprint;
  const auto& progress = saga.instance.progress;
  json["held_messages"] =
      progress.held.size() + (progress.process ? progress.process->deferred.size() : 0);
  const auto timer = next_timer(saga.instance);
  json["next_timer"] = timer ? Json(to_string(timer->kind)) : Json();
  json["next_timer_step"] = timer ? or_null(timer->step) : Json();
  json["next_timer_at"] = timer ? json_if(timer->due_at) : Json();
  if (with_data) json["saga_data"] = Json::parse(saga.instance.saga_data, nullptr, false);
  json["steps"] = steps_json(saga, code);
  json["history"] = history_json(saga);
  return json;
}

/// The history, followed by what the saga waits for now.
std::vector<SagaHistoryEntry> with_outlook(const SagaDetail& saga, const core::CodeSaga* code) {
  auto entries = saga.history;
  for (const auto& step : steps_json(saga, code)) {
    if (step["waits_for"].is_null()) continue;
    entries.push_back({0,
                       {},
                       "step",
                       "",
                       fmt::format("{} waits for {} since {}", cell(step["step"]),
                                   cell(step["waits_for"]), cell(step["since"]))});
  }
  if (const auto timer = next_timer(saga.instance)) {
    entries.push_back(
        {0,
         {},
         "next timer",
         "",
         fmt::format("{}{}{} at {}", to_string(timer->kind), timer->step.empty() ? "" : " of ",
                     timer->step, cell(json_if(timer->due_at)))});
  }
  return entries;
}

std::string children_text(const Json& steps) {
  std::string text;
  for (const auto& step : steps) {
    const auto ids = step.value("child_ids", Members());
    if (ids.empty()) continue;
    text += fmt::format("\nChildren of {} ({} of {}):\n  {}\n", harmless(cell(step["step"])),
                        ids.size(), cell(step["children"]), fmt::join(ids, "\n  "));
  }
  return text;
}

std::string_view meaning_of_finding(std::string_view kind) {
  if (kind == "unconsumed") return "the service emits this event, but no service consumes it";
  if (kind == "unfed") return "the service waits for this event, but no service emits it";
  if (kind == "missing_undo")
    return "the service must undo an effect on this event, but has no handler for it";
  return "the service's reaction to this event causes the same event again";
}

std::string_view remedy(std::string_view stuck_reason) {
  if (stuck_reason == "undo_failed")
    return "Fix the cause and use `saga retry`, or undo the step by hand and use `saga "
           "skip-step`.";
  if (stuck_reason == "pivot_unknown")
    return "Find out whether the pivot took effect, and record that with `saga answer`.";
  if (stuck_reason == "unknown_version")
    return "Deploy this version of the saga again. The instance then continues automatically.";
  if (stuck_reason == "definition_changed")
    return "The definition was changed under the same version. Restore it, and give the changed "
           "one a new version.";
  if (stuck_reason == "handler_failed")
    return "A function of the definition fails. Deploy a fix, and the instance continues "
           "automatically.";
  if (stuck_reason == "quarantined")
    return "A function of the definition keeps failing. Deploy a fix, then use `saga resume`.";
  if (stuck_reason == "timer_overdue")
    return "Check that a relay routes saga.* to the orchestrator, and check `dead list`.";
  return "The saga can only go forward. Check the service that it waits for.";
}

/// An undo that is retried while an operator does the same by hand would take effect twice.
std::string warnings_of_retried_undos(const Json& steps) {
  std::string text;
  for (const auto& step : steps) {
    const bool is_undoing = step["state"] == "undoing" || step["state"] == "undo_failed";
    if (!is_undoing || step["kind"] == "children" || step["waits_for"] == "an operator") continue;
    text += fmt::format(
        " The undo of {0} is still being retried. Before you undo it by hand, stop that with `saga "
        "answer ID {0} refused`, or it may be undone twice.",
        harmless(cell(step["step"])));
  }
  return text;
}

}  // namespace

std::string SagaView::list(const std::vector<SagaInstance>& instances,
                           const std::string& next) const {
  auto rows = Json::array();
  for (const auto& instance : instances)
    rows.push_back(instance_json(instance));
  return page_text(*this, "sagas", rows, next,
                   {"id", "saga", "version", "key", "state", "stuck_reason", "updated_at"});
}

std::string SagaView::versions(const std::vector<SagaVersion>& found) const {
  auto rows = Json::array();
  for (const auto& each : found) {
    const bool is_code = each.graph.steps.empty() && !each.graph.process;
    rows.push_back({{"saga", each.graph.name},
                    {"version", each.graph.version},
                    {"fingerprint", is_code ? "code" : fingerprint(each.graph)},
                    {"live", each.live},
                    {"finished", each.finished}});
  }
  return rows_text(*this, rows, {"saga", "version", "fingerprint", "live", "finished"});
}

std::string SagaView::locks(const std::vector<SagaLock>& found, const std::string& next) const {
  auto rows = Json::array();
  for (const auto& lock : found)
    rows.push_back(
        {{"resource", lock.resource}, {"saga_id", lock.saga_id}, {"since", json_if(lock.since)}});
  return page_text(*this, "locks", rows, next, {"resource", "saga_id", "since"});
}

std::string SagaView::show(const SagaDetail& saga) const {
  if (code != nullptr && (options.format == "mermaid" || options.format == "dot"))
    return draw_steps(*code, options.format == "dot");
  if (options.format == "mermaid") return to_mermaid(saga.graph, saga.instance.progress);
  if (options.format == "dot") return to_dot(saga.graph, saga.instance.progress);
  auto json = detail_json(saga, code, options.with_data);
  // The JSON library rounds long numbers. Data that it would change is shown as it is stored.
  const auto& stored = saga.instance.saga_data;
  const bool verbatim =
      options.with_data && json["saga_data"].is_object() && json["saga_data"].dump() != stored;
  if (verbatim) json["saga_data"] = stored;
  const auto& reason = saga.instance.stuck_reason;
  std::string advice(code != nullptr ? code_remedy(*code, reason) : remedy(reason));
  if (reason == "undo_failed") advice += warnings_of_retried_undos(json["steps"]);
  if (options.format == "json") {
    if (!reason.empty()) json["advice"] = advice;
    auto document = printed(json);
    if (!verbatim) return document;
    const auto quoted = harmless_json(Json(stored).dump());
    return document.replace(document.find(quoted, document.find("\"saga_data\":")), quoted.size(),
                            harmless_json(stored));
  }
  std::string text;
  for (const auto& member : json.items()) {
    if (member.value().is_null() || member.value().is_array() || member.value() == 0) continue;
    auto name = member.key();
    std::ranges::replace(name, '_', ' ');
    // JSON in ASCII has nothing that could steer a terminal.
    const auto& value = member.value();
    text += fmt::format("{:<17}{}\n", name,
                        value.is_object() ? value.dump(-1, ' ', true) : harmless(cell(value)));
  }
  Members columns{"step", "state", "attempts", "code", "since", "waits_for"};
  if (code != nullptr) columns.insert(columns.end() - 1, {"duration_ms", "key"});
  text +=
      fmt::format("\n{}{}\n{}", table_of(json["steps"], columns, console, "It has no steps yet.\n"),
                  children_text(json["steps"]),
                  table_of(json["history"], {"at", "what", "step", "actor", "note"}, console,
                           "It has no history yet.\n"));
  if (!reason.empty()) text += fmt::format("\n{}\n", advice);
  return text;
}

std::string SagaView::trace(const SagaDetail& saga) const {
  return options.format == "json" ? printed(history_json(saga))
                                  : trace_to_mermaid(saga.graph, with_outlook(saga, code));
}

std::string SagaView::graph(const SagaGraph& definition) const {
  if (options.format == "json") return postrider::to_json(definition) + "\n";
  return options.format == "dot" ? to_dot(definition) : to_mermaid(definition);
}

std::string SagaView::findings(const std::vector<FlowFinding>& found) const {
  if (found.empty() && options.format != "json") return "No unmatched events and no cycles.\n";
  auto rows = Json::array();
  for (const auto& each : found) {
    rows.push_back({{"finding", each.kind},
                    {"service", each.service},
                    {"event", each.event},
                    {"meaning", meaning_of_finding(each.kind)}});
  }
  return rows_text(*this, rows, {"finding", "service", "event", "meaning"});
}

std::string SagaView::change(const SagaDetail& saga) const {
  if (options.format == "json") {
    auto json = detail_json(saga, code, false);
    json["dry_run"] = options.dry_run;
    return printed(json);
  }
  const auto state = to_string(saga.instance.state);
  if (saga.history.empty()) return fmt::format("Nothing to do: the saga is already {}.\n", state);
  if (saga.instance.fingerprint == core::code_fingerprint &&
      saga.instance.state != SagaState::abandoned) {
    return options.dry_run ? "Dry run: the saga allows this. Nothing was changed.\n"
                           : "Recorded. A worker continues the saga from there.\n";
  }
  if (options.dry_run)
    return fmt::format("Dry run: the saga's state would be {}. Nothing was changed.\n", state);
  return fmt::format("Recorded. The saga's state is {}{}.\n", state,
                     saga.instance.finished_at ? "" : "; its orchestrator continues from there");
}

}  // namespace postrider::cli
