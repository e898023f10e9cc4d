#include <algorithm>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cli/json_text.hpp"
#include "cli/session.hpp"
#include "cli/table.hpp"
#include "config/suggestion.hpp"
#include "features/schedules/commands.hpp"
#include "tables/job_schedule_table.hpp"
#include "tables/tables.hpp"

namespace postrider::cli {
namespace {

const Schedule* find_configured(const config::Settings& settings, const std::string& name) {
  for (const auto& each : settings.schedules) {
    if (each.schedule.name == name) return &each.schedule;
  }
  return nullptr;
}

Failure unknown(const std::string& name, const std::vector<std::string>& known,
                std::string_view where) {
  const auto near = config::nearest(name, known);
  return {ExitCode::data, fmt::format("there is no schedule '{}' {}. {}", harmless(name), where,
                                      near ? "Did you mean " + *near + "?"
                                           : "`postrider schedule list` shows them.")};
}

/// A schedule of the configuration hides a job schedule of the same name.
Result<bool> is_job_schedule(const Session& session, const std::string& name) {
  if (find_configured(session.settings(), name) != nullptr) return false;
  auto tables = tables_of(session);
  const auto found = POSTRIDER_TRY(tables::find_job_schedule(tables, name));
  return found.has_value();
}

struct ScheduleChange {
  std::string done;  // like `already`, a format string that takes the name
  std::string already;
  std::string job_verb = {};  // for `change_job_schedule`, if it applies to job schedules too
};

ExitCode tell_schedule_change(const ScheduleChange& change, const ScheduleOptions& chosen,
                              bool changed, Console& console) {
  const auto& sentence = changed ? change.done : change.already;
  console.print(text_or_json(chosen.json, fmt::format(fmt::runtime(sentence), chosen.name) + "\n",
                             {{"schedule", chosen.name}, {"changed", changed}}));
  return ExitCode::ok;
}

/// `apply` changes one schedule that the database knows.
template <class Apply>
CommandResult change_schedule(const ScheduleChange& change, const Session& session,
                              const ScheduleOptions& chosen, Console& console, Apply apply) {
  const auto is_job =
      POSTRIDER_TRY(change.job_verb.empty() ? false : is_job_schedule(session, chosen.name));
  if (is_job) {
    const bool changed = POSTRIDER_TRY(change_job_schedule(session, change.job_verb, chosen));
    return tell_schedule_change(change, chosen, changed, console);
  }
  const auto store = session.backend().schedule_store();
  const auto states = POSTRIDER_TRY(store->states(std::nullopt, session.deadline()));
  std::vector<std::string> known;
  for (const auto& state : states.schedules)
    known.push_back(state.name);
  if (std::find(known.begin(), known.end(), chosen.name) == known.end()) {
    return unknown(chosen.name, known, "that a relay has seen");
  }
  const Operator who{operator_name(chosen.operator_name), chosen.reason};
  const bool changed = POSTRIDER_TRY(apply(*store, who, session.deadline()));
  return tell_schedule_change(change, chosen, changed, console);
}

}  // namespace

CommandResult run_schedule_run(const Call<ScheduleOptions>& options, Console& console) {
  const auto& chosen = options.flags;
  const auto session = POSTRIDER_TRY(open_session(options, console));
  const auto is_job = POSTRIDER_TRY(is_job_schedule(session, chosen.name));
  if (is_job) return run_job_schedule_now(session, chosen, console);
  const auto* schedule = find_configured(session.settings(), chosen.name);
  if (schedule == nullptr) {
    std::vector<std::string> known;
    for (const auto& each : session.settings().schedules)
      known.push_back(each.schedule.name);
    return unknown(chosen.name, known, "in the configuration");
  }
  const Operator who{operator_name(chosen.operator_name), chosen.reason};
  const auto id = POSTRIDER_TRY(
      session.backend().schedule_store()->run(*schedule, who, std::nullopt, session.deadline()));
  const auto text = id.value().to_string();
  if (chosen.json) {
    nlohmann::ordered_json json;
    json["schedule"] = chosen.name;
    json["event_id"] = text;
    console.print(printed(json));
  } else {
    console.print(fmt::format("Ran schedule \"{}\", which wrote event {}.\n", chosen.name, text));
  }
  return ExitCode::ok;
}

CommandResult run_schedule_pause(const Call<ScheduleOptions>& options, Console& console) {
  const auto session = POSTRIDER_TRY(open_session(options, console));
  const auto& chosen = options.flags;
  return change_schedule({"Paused schedule \"{}\". Its runs are skipped until it is resumed.",
                          "Schedule \"{}\" is already paused.", "pause"},
                         session, chosen, console,
                         [&](ScheduleStore& store, const Operator& who, Deadline deadline) {
                           return store.pause(chosen.name, who, std::nullopt, deadline);
                         });
}

CommandResult run_schedule_resume(const Call<ScheduleOptions>& options, Console& console) {
  const auto session = POSTRIDER_TRY(open_session(options, console));
  const auto& chosen = options.flags;
  return change_schedule({"Resumed schedule \"{}\". It continues with its next run.",
                          "Schedule \"{}\" is not paused.", "resume"},
                         session, chosen, console,
                         [&](ScheduleStore& store, const Operator& who, Deadline deadline) {
                           return store.resume(chosen.name, who, std::nullopt, deadline);
                         });
}

CommandResult run_schedule_forget(const Call<ScheduleOptions>& options, Console& console) {
  const auto session = POSTRIDER_TRY(open_session(options, console));
  const auto& chosen = options.flags;
  // A relay would make it known again, without its pause.
  if (find_configured(session.settings(), chosen.name) != nullptr) {
    return Failure(ExitCode::data,
                   fmt::format("{} is still in the configuration. Remove it from the "
                               "configuration of every relay first, or pause it instead.",
                               chosen.name));
  }
  return change_schedule({"Deleted the state of schedule \"{}\". Its events are kept.",
                          "The state of schedule \"{}\" is already deleted."},
                         session, chosen, console,
                         [&](ScheduleStore& store, const Operator& who, Deadline deadline) {
                           return store.forget(chosen.name, who, std::nullopt, deadline);
                         });
}

}  // namespace postrider::cli
