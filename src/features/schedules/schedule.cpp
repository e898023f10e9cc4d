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

ExitCode unknown(const std::string& command, const std::string& name,
                 const std::vector<std::string>& known, std::string_view where, Console& console) {
  const auto near = config::nearest(name, known);
  console.complain(command, fmt::format("there is no schedule '{}' {}. {}", harmless(name), where,
                                        near ? "Did you mean " + *near + "?"
                                             : "`postrider schedule list` shows them."));
  return ExitCode::data;
}

/// A schedule of the configuration hides a job schedule of the same name.
Result<bool> is_job_schedule(const Session& session, const std::string& name) {
  if (find_configured(session.settings(), name) != nullptr) return false;
  auto tables = tables_of(session);
  const auto found = POSTRIDER_TRY(tables::find_job_schedule(tables, name));
  return found.has_value();
}

struct ScheduleChange {
  std::string command;
  std::string done;  // like `already`, a format string that takes the name
  std::string already;
  std::string job_verb = {};  // for `change_job_schedule`, if it applies to job schedules too
};

ExitCode tell_schedule_change(const ScheduleChange& change, const std::string& name,
                              const Result<bool>& changed, Console& console) {
  if (!changed) return console.fail(change.command, changed.error());
  const auto& sentence = *changed ? change.done : change.already;
  console.print(fmt::format(fmt::runtime(sentence), name) + "\n");
  return ExitCode::ok;
}

/// `apply` changes one schedule that the database knows.
template <class Apply>
ExitCode change_schedule(const ScheduleChange& change, const Session& session,
                         const ScheduleOptions& chosen, Console& console, Apply apply) {
  const auto is_job = change.job_verb.empty() ? false : is_job_schedule(session, chosen.name);
  if (!is_job) return console.fail(change.command, is_job.error());
  if (*is_job) {
    return tell_schedule_change(change, chosen.name,
                                change_job_schedule(session, change.job_verb, chosen), console);
  }
  const auto store = session.backend().schedule_store();
  const auto states = store->states(std::nullopt, session.deadline());
  if (!states) return console.fail(change.command, states.error());
  std::vector<std::string> known;
  for (const auto& state : states->schedules)
    known.push_back(state.name);
  if (std::find(known.begin(), known.end(), chosen.name) == known.end()) {
    return unknown(change.command, chosen.name, known, "that a relay has seen", console);
  }
  const Operator who{operator_name(chosen.operator_name), chosen.reason};
  return tell_schedule_change(change, chosen.name, apply(*store, who, session.deadline()), console);
}

}  // namespace

ExitCode run_schedule_run(const Call<ScheduleOptions>& options, Console& console) {
  const auto& chosen = options.flags;
  Session session(options.database);
  if (const auto failed = session.open(Needs::store, console)) return *failed;
  const auto is_job = is_job_schedule(session, chosen.name);
  if (!is_job) return console.fail("schedule run", is_job.error());
  if (*is_job) return run_job_schedule_now(session, chosen, console);
  const auto* schedule = find_configured(session.settings(), chosen.name);
  if (schedule == nullptr) {
    std::vector<std::string> known;
    for (const auto& each : session.settings().schedules)
      known.push_back(each.schedule.name);
    return unknown("schedule run", chosen.name, known, "in the configuration", console);
  }
  const Operator who{operator_name(chosen.operator_name), chosen.reason};
  const auto id =
      session.backend().schedule_store()->run(*schedule, who, std::nullopt, session.deadline());
  if (!id) return console.fail("schedule run", id.error());
  const auto text = id->value().to_string();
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

ExitCode run_schedule_pause(const Call<ScheduleOptions>& options, Console& console) {
  Session session(options.database);
  if (const auto failed = session.open(Needs::store, console)) return *failed;
  const auto& chosen = options.flags;
  return change_schedule(
      {"schedule pause", "Paused schedule \"{}\". Its runs are skipped until it is resumed.",
       "Schedule \"{}\" is already paused.", "pause"},
      session, chosen, console, [&](ScheduleStore& store, const Operator& who, Deadline deadline) {
        return store.pause(chosen.name, who, std::nullopt, deadline);
      });
}

ExitCode run_schedule_resume(const Call<ScheduleOptions>& options, Console& console) {
  Session session(options.database);
  if (const auto failed = session.open(Needs::store, console)) return *failed;
  const auto& chosen = options.flags;
  return change_schedule(
      {"schedule resume", "Resumed schedule \"{}\". It continues with its next run.",
       "Schedule \"{}\" is not paused.", "resume"},
      session, chosen, console, [&](ScheduleStore& store, const Operator& who, Deadline deadline) {
        return store.resume(chosen.name, who, std::nullopt, deadline);
      });
}

ExitCode run_schedule_forget(const Call<ScheduleOptions>& options, Console& console) {
  Session session(options.database);
  if (const auto failed = session.open(Needs::store, console)) return *failed;
  const auto& chosen = options.flags;
  // A relay would make it known again, without its pause.
  if (find_configured(session.settings(), chosen.name) != nullptr) {
    console.complain("schedule forget",
                     fmt::format("{} is still in the configuration. Remove it from the "
                                 "configuration of every relay first, or pause it instead.",
                                 chosen.name));
    return ExitCode::data;
  }
  return change_schedule(
      {"schedule forget", "Deleted the state of schedule \"{}\". Its events are kept.",
       "The state of schedule \"{}\" is already deleted."},
      session, chosen, console, [&](ScheduleStore& store, const Operator& who, Deadline deadline) {
        return store.forget(chosen.name, who, std::nullopt, deadline);
      });
}

}  // namespace postrider::cli
