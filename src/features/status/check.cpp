#include <algorithm>
#include <map>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "cli/every_store.hpp"
#include "cli/given.hpp"
#include "cli/json_text.hpp"
#include "cli/table.hpp"
#include "config/duration.hpp"
#include "features/common/fields.hpp"
#include "features/events/incident_view.hpp"
#include "features/routes/blocked_keys.hpp"
#include "features/schedules/schedule_view.hpp"
#include "features/status/backlogs.hpp"
#include "features/status/commands.hpp"
#include "features/status/limit_advice.hpp"
#include "features/status/sibling_stores.hpp"
#include "features/status/status_view.hpp"
#include "runtime/integrity/losses.hpp"
#include "runtime/monitoring/backlog_watch.hpp"
#include "tables/table_check.hpp"
#include "tables/tables.hpp"
#include "values/place.hpp"
#include "values/subscriber.hpp"

namespace postrider::cli {
namespace {

using Json = nlohmann::ordered_json;

/// One threshold: what it is about, what was found, what is allowed.
struct Threshold {
  std::string name;
  std::string found;
  std::string allowed;
  bool exceeded = false;
};

Threshold age_finding(std::string name, std::optional<milliseconds> age, milliseconds most) {
  return {std::move(name), age_text(age), age_text(most), age && *age > most};
}

Threshold count_finding(std::string name, std::int64_t count, std::int64_t most) {
  return {std::move(name), std::to_string(count), std::to_string(most), count > most};
}

void add_backlog_limits(const config::AlertSettings& limits, const Status& status,
                        std::vector<Threshold>& findings) {
  for (const auto& [name, limit] : {std::pair("backlog_warning", limits.backlog_warning),
                                    std::pair("backlog_critical", limits.backlog_critical)}) {
    if (!limit) continue;
    findings.push_back(
        count_finding(name, runtime::backlog_of(status), static_cast<std::int64_t>(*limit)));
  }
}

// A destination that asks to wait is working, so only the age of its deliveries counts.
void add_health_limits(const inspect::HealthReport& health, milliseconds max_down_age,
                       std::int64_t max_stuck_sagas, std::vector<Threshold>& findings) {
  const auto down = std::ranges::count_if(health.routes, [&](const inspect::RouteHealth& route) {
    return route.state != inspect::route_state::throttled && route.age >= max_down_age;
  });
  findings.push_back(count_finding("down_routes", down, 0));
  if (!health.sagas) return;
  findings.push_back(count_finding("stuck_sagas", count_stuck(*health.sagas), max_stuck_sagas));
}

// A feature gets rows only while it has a backlog, so that the list stays short.
void add_feature_limits(const Backlogs& backlogs, milliseconds max_age, std::int64_t max_failed,
                        std::vector<Threshold>& findings) {
  struct Total {
    std::optional<milliseconds> age;
    std::int64_t failed = 0;
    std::int64_t blocked = 0;
  };
  std::map<std::string, Total> totals;
  for (const auto& backlog : backlogs) {
    if (backlog.has_own_checks) continue;
    auto& total = totals[backlog.feature];
    if (!backlog.paused) total.age = std::max(total.age, backlog.oldest_age);
    total.failed += backlog.failed;
    total.blocked += backlog.blocked ? 1 : 0;
  }
  for (const auto& [feature, total] : totals) {
    findings.push_back(age_finding(feature + "_age", total.age, max_age));
    findings.push_back(count_finding(feature + "_failed", total.failed, max_failed));
    findings.push_back(count_finding(feature + "_blocked", total.blocked, 0));
  }
}

// A minute covers a restart. A limit that was stated is meant for processes that run only now and
// then, such as from cron, so it applies to these checks too.
milliseconds max_unattended_age(bool is_stated, milliseconds limit) {
  return std::max<milliseconds>(std::chrono::minutes(1), is_stated ? limit : milliseconds(0));
}

bool lacks_relay(const Status& status) {
  return !has_relay(status) && status.events.unrouted > total_of(status).held;
}

void add_missing_workers(const Backlogs& backlogs, milliseconds max_age,
                         std::vector<Threshold>& findings) {
  std::optional<milliseconds> of_queues;
  std::optional<milliseconds> of_routes;
  for (const auto& backlog : backlogs) {
    auto& age = backlog.workers ? of_queues : of_routes;
    if (backlog.unattended) age = std::max(age, backlog.oldest_age);
  }
  if (of_queues) findings.push_back(age_finding("no_worker", of_queues, max_age));
  if (of_routes) findings.push_back(age_finding("unserved_route", of_routes, max_age));
}

/// Adds a row while a writer waits for an aggregate. Returns advice if it has waited too long.
Result<std::string> add_lock_wait(Tables& tables, milliseconds max_wait,
                                  std::vector<Threshold>& findings) {
  if (tables.dialect() == SqlDialect::sqlite) return std::string();
  const auto waits =
      tables.select<milliseconds, std::int64_t, std::optional<std::int64_t>>("longest_lock_wait");
  if (!waits && !is_table_unavailable(waits.error())) return waits.error();
  if (!waits || waits->empty()) return std::string();
  const auto& [waited, waiter, holder] = waits->front();
  findings.push_back(age_finding("lock_wait", waited, max_wait));
  if (!findings.back().exceeded) return std::string();
  return fmt::format(
      "The database session {} is waiting for an aggregate's lock, which {} holds.\n"
      "End that transaction, and look for code that writes to one aggregate on two connections.\n",
      waiter, holder ? fmt::format("a transaction of session {}", *holder) : "another transaction");
}

/// Adds a row and returns advice if nothing can be written. Such a store has no backlog to show it.
Result<std::string> add_read_only(Tables& tables, std::vector<Threshold>& findings) {
  if (tables.dialect() == SqlDialect::sqlite) return std::string();
  const auto found = POSTRIDER_TRY(tables.first<std::int64_t>("store_read_only"));
  if (!found) return std::string();
  findings.push_back(count_finding("read_only", 1, 0));
  return std::string(
      "The database is read-only, so none of its work can be done.\n"
      "Make it writable, or add --allow-read-only if you check a replica.\n");
}

/// Adds a row and returns advice if work waits where none of the [stores] would show it.
Result<std::string> add_other_tables(const SiblingStores& siblings, const Session& session,
                                     std::vector<Threshold>& findings) {
  const auto found = POSTRIDER_TRY(siblings.find_unserved(session));
  if (found.empty()) return std::string();
  findings.push_back(count_finding("work_in_other_tables", std::ssize(found), 0));
  return fmt::format(
      "Work that no process serves waits in tables outside [stores]: {}.\n"
      "Add them to [stores] until it is done, and make each writer choose its store.\n"
      "If that work is meant to wait, add --allow-other-tables.\n",
      fmt::join(found, ", "));
}

/// Adds rows and returns advice if a table has been emptied or replaced.
Result<std::string> add_losses(const Session& session, std::vector<Threshold>& findings) {
  const auto losses = POSTRIDER_TRY(integrity::find_certain_losses(session));
  if (losses.empty()) return std::string();
  findings.push_back(count_finding("tables_disagree", std::ssize(losses), 0));
  std::string advice;
  for (const auto& loss : losses)
    advice += fmt::format("{}\n{}\n", harmless(loss.what), harmless(loss.fix));
  return advice;
}

std::string advice_of(const std::vector<Threshold>& findings, const LimitAdvice& advice,
                      bool is_ready_work_late, const Console& console) {
  auto text = advice.of_missing_reader(console) + advice.of_held_events();
  for (const auto& finding : findings) {
    if (!finding.exceeded) continue;
    text +=
        finding.name == "due_age" && !is_ready_work_late
            ? "Only blocked jobs exceed due_age. --max-blocked-age gives them their own limit.\n"
            : advice.of_exceeded(finding.name);
  }
  return text;
}

Fields threshold_fields(const Threshold& finding) {
  Fields fields;
  fields.add("check", finding.name);
  fields.add("found", finding.found).right_aligned();
  fields.add("allowed", finding.allowed).right_aligned();
  fields.add("exceeded", finding.exceeded).shown_as(finding.exceeded ? "exceeded" : "ok");
  return fields.styled(finding.exceeded ? Style::red : Style::green);
}

std::string text_of(const std::vector<Threshold>& findings, const Console& console) {
  return rows_table(findings, threshold_fields, {"check", "found", "allowed", "exceeded AS result"},
                    console);
}

std::string json_of(const std::vector<Threshold>& findings, bool exceeded,
                    const observe::BlockedWork& blocked) {
  Json json{{"ok", !exceeded}, {"checks", rows_json(findings, threshold_fields)}};
  if (!blocked.blockages.empty()) json["blocked_keys"] = blocked_json(blocked);
  return printed(json);
}

/// The jobs of a paused subscriber are made and become due, so their age says nothing.
void overlook_paused_subscribers(Status& status, observe::BlockedWork& blocked) {
  const auto is_paused = [&](const auto& each) {
    return each.route.starts_with(subscriber_prefix) &&
           std::ranges::count(status.paused_routes, each.route) > 0;
  };
  for (auto& counts : status.routes) {
    if (is_paused(counts)) counts.oldest_due_age.reset();
  }
  std::erase_if(blocked.due, is_paused);
  std::erase_if(blocked.blockages, is_paused);
}

struct MaxAges {
  milliseconds unrouted;
  milliseconds due;
  milliseconds down;
  milliseconds lock_wait;
  milliseconds blocked;
};

CommandResult check_one_store(const Call<CheckOptions>& options, const MaxAges& ages,
                              const SiblingStores& siblings, const Session& session,
                              Console& console) {
  auto tables = tables_of(session);
  POSTRIDER_TRY(check_tables_may_run(tables));
  auto status =
      POSTRIDER_TRY(session.backend().operations()->bounded_status(0, session.deadline()));

  auto blocked = POSTRIDER_TRY(read_blocked_work(tables));
  if (options.flags.allow_paused) overlook_paused_subscribers(status, blocked);
  const auto ready = blocked.ready_of(status);
  // Scripts read due_age, so it includes blocked jobs until those get a limit of their own.
  const auto total = total_of(options.flags.max_blocked_age ? ready : status);
  const bool is_ready_work_late = total_of(ready).oldest_due_age > ages.due;
  std::vector<Threshold> findings{
      age_finding("unrouted_age", status.events.oldest_unrouted_age, ages.unrouted),
      age_finding("due_age", total.oldest_due_age, ages.due),
      count_finding("failed", total.failed, options.flags.max_failed),
      count_finding("overdue", total.overdue, options.flags.max_overdue)};
  if (const auto& all = blocked.blockages; !all.empty()) {
    const auto oldest = std::ranges::max_element(all, {}, &observe::Blockage::oldest_age);
    findings.push_back(age_finding("blocked_age", oldest->oldest_age, ages.blocked));
  }
  add_backlog_limits(session.settings().alerts, status, findings);
  if (!options.flags.allow_paused) {
    findings.push_back(
        count_finding("paused_routes", static_cast<std::int64_t>(status.paused_routes.size()), 0));
  }
  if (!session.settings().schedules.empty()) {
    const auto states =
        POSTRIDER_TRY(session.backend().schedule_store()->states(std::nullopt, session.deadline()));
    const auto schedules = shown_schedules(session.settings().schedules, states);
    findings.push_back(
        count_finding("late_schedules", count_of(schedules, ScheduleStanding::late), 0));
    if (!options.flags.allow_paused) {
      findings.push_back(
          count_finding("paused_schedules", count_of(schedules, ScheduleStanding::paused), 0));
    }
  }
  const auto health = POSTRIDER_TRY(inspect::read_health(tables));
  add_health_limits(health, ages.down, options.flags.max_stuck_sagas, findings);
  const auto backlogs =
      collect_backlogs(session.settings(), session.backend(), tables, nullptr).backlogs;
  add_feature_limits(backlogs, ages.due, options.flags.max_failed, findings);
  add_missing_workers(backlogs, max_unattended_age(options.flags.max_due_age.has_value(), ages.due),
                      findings);
  if (lacks_relay(status)) {
    findings.push_back(
        age_finding("no_relay", status.events.oldest_unrouted_age,
                    max_unattended_age(options.flags.max_unrouted_age.has_value(), ages.unrouted)));
  }
  const auto lock_advice = POSTRIDER_TRY(add_lock_wait(tables, ages.lock_wait, findings));
  // A single store has always passed on its replica.
  const bool must_write = !options.flags.allow_read_only && !session.settings().store_name.empty();
  const auto write_advice =
      POSTRIDER_TRY(must_write ? add_read_only(tables, findings) : std::string());
  const auto other_advice = POSTRIDER_TRY(options.flags.allow_other_tables
                                              ? std::string()
                                              : add_other_tables(siblings, session, findings));
  const auto loss_advice = POSTRIDER_TRY(add_losses(session, findings));
  bool exceeded = false;
  for (const auto& finding : findings)
    exceeded |= finding.exceeded;
  console.print(options.flags.json
                    ? json_of(findings, exceeded, blocked)
                    : text_of(findings, console) + lock_advice + write_advice + other_advice +
                          loss_advice +
                          advice_of(findings, {session, ready}, is_ready_work_late, console) +
                          health_report_text(health, console) +
                          backlog_problems_text(backlogs, ages.due, console) +
                          blocked_text(blocked, {}, console));
  return exceeded ? ExitCode::exceeded : ExitCode::ok;
}

}  // namespace

CommandResult run_check(const Call<CheckOptions>& options, Console& console) {
  const auto unrouted_age = config::parse_duration(options.flags.max_unrouted_age.value_or("5m"));
  const auto due_age = config::parse_duration(options.flags.max_due_age.value_or("15m"));
  if (!unrouted_age || !due_age) {
    return Failure(
        ExitCode::usage,
        fmt::format("{} is not a valid duration. Use a value such as 500ms, 5s, 2m, 1h or 7d.",
                    unrouted_age ? "--max-due-age" : "--max-unrouted-age"));
  }
  const auto down_age = duration_of(options.flags.max_down_age, "--max-down-age");
  const auto lock_wait = duration_of(options.flags.max_lock_wait, "--max-lock-wait");
  if (!down_age || !lock_wait)
    return Failure(ExitCode::usage, (down_age ? lock_wait : down_age).error().message);
  const auto& given = options.flags.max_blocked_age;
  const auto blocked_age = given ? duration_of(*given, "--max-blocked-age") : *due_age;
  if (!blocked_age) return Failure(ExitCode::usage, blocked_age.error().message);
  const MaxAges ages{*unrouted_age, *due_age, *down_age, *lock_wait, *blocked_age};
  const EveryStore how{.json = options.flags.json, .checks_list = true};
  Session session(options.database);
  POSTRIDER_TRY(session.load(how.needs, console));
  return for_every_store(session, how, console,
                         std::bind_front(check_one_store, options, ages, SiblingStores(session)));
}

}  // namespace postrider::cli
