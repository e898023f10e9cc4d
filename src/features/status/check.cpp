#include <algorithm>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cli/every_store.hpp"
#include "cli/given.hpp"
#include "cli/json_text.hpp"
#include "cli/table.hpp"
#include "features/common/fields.hpp"
#include "features/routes/blocked_keys.hpp"
#include "features/status/advice.hpp"
#include "features/status/commands.hpp"
#include "features/status/problem_view.hpp"
#include "features/status/sampling.hpp"
#include "features/status/sibling_stores.hpp"
#include "runtime/integrity/losses.hpp"
#include "runtime/problems/assessment.hpp"
#include "tables/table_check.hpp"
#include "tables/tables.hpp"

namespace postrider::cli {
namespace {

using Json = nlohmann::ordered_json;

/// The flags that are durations, where they were given.
struct GivenAges {
  std::optional<milliseconds> unrouted;
  std::optional<milliseconds> due;
  std::optional<milliseconds> blocked;
  std::optional<milliseconds> down;
  std::optional<milliseconds> lock_wait;
};

CliResult<void> parse_age(const std::optional<std::string>& text, const char* flag,
                          std::optional<milliseconds>& age) {
  if (!text) return {};
  const auto parsed = duration_of(*text, flag);
  if (!parsed) return Failure(ExitCode::usage, parsed.error().message);
  age = *parsed;
  return {};
}

runtime::Limits chosen_limits(const CheckOptions& flags, const GivenAges& ages,
                              const config::Settings& settings) {
  auto alerts = settings.alerts;
  alerts.max_unrouted_age = ages.unrouted.value_or(alerts.max_unrouted_age);
  alerts.max_due_age = ages.due.value_or(alerts.max_due_age);
  alerts.max_blocked_age = ages.blocked.value_or(ages.due.value_or(alerts.max_blocked_age));
  // A longer age that was given is meant for processes that run only now and then, as from cron.
  alerts.max_unattended_age = std::max(alerts.max_unattended_age,
                                       std::max(ages.unrouted, ages.due).value_or(milliseconds(0)));
  alerts.max_down_age = ages.down.value_or(alerts.max_down_age);
  alerts.max_lock_wait = ages.lock_wait.value_or(alerts.max_lock_wait);
  if (flags.max_failed) alerts.max_failed = static_cast<std::size_t>(*flags.max_failed);
  if (flags.max_overdue) alerts.max_overdue = static_cast<std::size_t>(*flags.max_overdue);
  if (flags.max_stuck_sagas)
    alerts.max_stuck_sagas = static_cast<std::size_t>(*flags.max_stuck_sagas);
  return {std::move(alerts), flags.allow_paused};
}

/// These two searches cost too much for every sample of a daemon.
Result<void> add_costly_faults(const CheckOptions& flags, const SiblingStores& siblings,
                               const Session& session, std::vector<observe::Problem>& faults) {
  constexpr auto critical = observe::ProblemSeverity::critical;
  if (!flags.allow_other_tables) {
    const auto unserved = POSTRIDER_TRY(siblings.find_unserved(session));
    for (const auto& table : unserved) {
      faults.push_back(
          {"work_in_other_tables", critical, "work_in_other_tables", table,
           fmt::format("Work that no process serves waits in tables outside [stores]: {}.", table),
           "Add them to [stores] until it is done, and make each writer choose its store. If that "
           "work is meant to wait, add --allow-other-tables."});
    }
  }
  const auto losses = POSTRIDER_TRY(integrity::find_certain_losses(session));
  for (const auto& loss : losses) {
    faults.push_back({std::string(loss.code), critical, "tables_disagree", loss.finding().subject,
                      loss.what, loss.fix});
  }
  return {};
}

Fields check_fields(const runtime::Check& check) {
  const auto text_of = [&](std::optional<std::int64_t> number) {
    if (!number) return std::string("-");
    return check.is_age ? age_text(milliseconds(*number)) : std::to_string(*number);
  };
  Fields fields;
  fields.add("check", check.name);
  fields.add("found", text_of(check.found)).right_aligned();
  fields.add("allowed", text_of(check.allowed)).right_aligned();
  fields.add("exceeded", check.is_exceeded()).shown_as(check.is_exceeded() ? "exceeded" : "ok");
  return fields.styled(check.is_exceeded() ? Style::red : Style::green);
}

CommandResult check_one_store(const Call<CheckOptions>& options, const GivenAges& ages,
                              const SiblingStores& siblings, const Session& session,
                              Console& console) {
  const auto& flags = options.flags;
  auto tables = tables_of(session);
  POSTRIDER_TRY(check_tables_may_run(tables));
  auto sample = POSTRIDER_TRY(count_open_work(session));
  if (const auto gaps = add_figures(session, tables, sample); !gaps.read) return gaps.read.error();
  if (flags.allow_read_only)
    std::erase_if(sample.faults, [](const auto& fault) { return fault.code == "read_only"; });
  POSTRIDER_TRY(add_costly_faults(flags, siblings, session, sample.faults));

  const auto [checks, problems] =
      runtime::assess(sample, chosen_limits(flags, ages, session.settings()));
  const auto& blocked = sample.flow.blocked;
  if (flags.json) {
    Json json{{"ok", !checks.are_exceeded()},
              {"checks", rows_json(checks.rows(), check_fields)},
              {"problems", problems_json(problems)}};
    if (!blocked.blockages.empty()) json["blocked_keys"] = blocked_json(blocked);
    console.print(printed(json));
  } else {
    console.print(rows_table(checks.rows(), check_fields,
                             {"check", "found", "allowed", "exceeded AS result"}, console) +
                  problems_text(problems, console) + repair_details(session, problems) +
                  blocked_text(blocked, {}, console));
  }
  return checks.are_exceeded() ? ExitCode::exceeded : ExitCode::ok;
}

}  // namespace

CommandResult run_check(const Call<CheckOptions>& options, Console& console) {
  const auto& flags = options.flags;
  GivenAges ages;
  POSTRIDER_TRY(parse_age(flags.max_unrouted_age, "--max-unrouted-age", ages.unrouted));
  POSTRIDER_TRY(parse_age(flags.max_due_age, "--max-due-age", ages.due));
  POSTRIDER_TRY(parse_age(flags.max_blocked_age, "--max-blocked-age", ages.blocked));
  POSTRIDER_TRY(parse_age(flags.max_down_age, "--max-down-age", ages.down));
  POSTRIDER_TRY(parse_age(flags.max_lock_wait, "--max-lock-wait", ages.lock_wait));
  const EveryStore how{.json = flags.json, .checks_list = true};
  Session session(options.database);
  POSTRIDER_TRY(session.load(how.needs, console));
  return for_every_store(session, how, console,
                         std::bind_front(check_one_store, options, ages, SiblingStores(session)));
}

}  // namespace postrider::cli
