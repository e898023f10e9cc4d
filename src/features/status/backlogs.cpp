#include "features/status/backlogs.hpp"

#include <algorithm>
#include <iterator>
#include <string_view>
#include <utility>

#include "cli/feature.hpp"
#include "features/common/fields.hpp"
#include "features/status/stored_failures.hpp"

namespace postrider::cli {
namespace {

using observe::Backlog;

std::string backlog_state(const Backlog& backlog, const observe::Sample& sample,
                          milliseconds max_age) {
  if (backlog.is_stuck(max_age)) return "stuck";
  if (backlog.paused) return "paused";
  if (backlog.unattended) return "unattended";
  if (backlog.failed > 0 || !backlog.last_failure.empty()) return "failing";
  if (backlog.blocked_jobs > 0) return "blocked";
  const auto& unhealthy = sample.route_health;
  const auto health = std::ranges::find(unhealthy, backlog.name, &observe::RouteHealth::route);
  return backlog.feature == "route" && health != unhealthy.end() ? health->state : "ok";
}

Fields backlog_fields(const Backlog& backlog, const observe::Sample& sample, milliseconds max_age) {
  const auto state = backlog_state(backlog, sample, max_age);
  const auto alarm =
      state == "stuck" || state == "down" || backlog.unattended ? Style::red : Style::yellow;
  Fields fields;
  fields.add("feature", backlog.feature);
  fields.add("name", backlog.name);
  fields.add("state", state).styled(state == "ok" ? Style::plain : alarm);
  fields.add("waiting", backlog.waiting);
  fields.add("failed", backlog.failed).styled(backlog.failed > 0 ? Style::red : Style::plain);
  fields.add("oldest_age_ms", backlog.oldest_age).shown_as(age_text(backlog.oldest_age));
  fields.add_or_null("last_failure", backlog.last_failure);
  fields.add_or_null("advice", backlog.advice);
  fields.add("workers", backlog.workers);
  fields.add("unattended", backlog.unattended);
  if (backlog.ready_age)
    fields.add("blocked", backlog.blocked_jobs).add("oldest_ready_age_ms", backlog.ready_age);
  return fields;
}

}  // namespace

Backlog unreadable_backlog(std::string_view feature, const Error& error) {
  return {.feature = std::string(feature),
          .name = "state",
          .blocked = true,
          .last_failure = "It cannot be read: " + error.message};
}

BacklogReport collect_backlogs(const config::Settings& settings, const registry::Backend& backend,
                               Tables& tables, const JobStatus& jobs) {
  const auto now = tables.now();
  if (!now) return {{unreadable_backlog("database", now.error())}, {}};
  BacklogSource source{settings, backend, tables, *now, jobs};
  BacklogReport report;
  const auto note = [&report](std::string_view feature, const Error& error) {
    if (error.code == ErrorCode::permission_denied) {
      report.denied.emplace_back(feature);
    } else {
      report.backlogs.push_back(unreadable_backlog(feature, error));
    }
  };
  for (const auto& feature : features()) {
    if (feature.read_backlogs == nullptr) continue;
    if (auto read = feature.read_backlogs(source)) {
      std::ranges::move(*read, std::back_inserter(report.backlogs));
    } else {
      note(feature.name, read.error());
    }
  }
  if (const auto added = add_stored_failures(source, report.backlogs); !added)
    note("services", added.error());
  return report;
}

void note_waiting_jobs(const observe::JobFlow& flow, Backlogs& backlogs) {
  for (auto& backlog : backlogs) {
    for (const auto& jobs : flow.blocked.due) {
      if (!backlog.workers || jobs.queue != backlog.name) continue;
      const bool is_paused = std::ranges::any_of(flow.subscribers, [&](const auto& each) {
        return each.is_paused && each.route == jobs.route;
      });
      const auto age = is_paused ? std::nullopt : jobs.oldest_ready_age;
      backlog.blocked_jobs += jobs.blocked;
      backlog.ready_age = std::max({backlog.ready_age, age, std::optional(milliseconds(0))});
    }
  }
}

std::string backlogs_text(const observe::Sample& sample, milliseconds max_age,
                          const Console& console) {
  std::vector<Fields> queues;
  std::vector<Fields> others;
  for (const auto& backlog : sample.backlogs) {
    if (backlog.workers) queues.push_back(backlog_fields(backlog, sample, max_age));
    if (backlog.is_background_work()) others.push_back(backlog_fields(backlog, sample, max_age));
  }
  const auto table = [&console](const std::vector<Fields>& rows, Fields::Columns columns) {
    return rows.empty() ? std::string() : "\n" + Fields::table(rows, columns, console);
  };
  return table(queues, {"name AS queue", "state", "workers", "waiting AS due", "failed",
                        "oldest_age_ms AS longest wait"}) +
         table(others,
               {"feature", "name", "state", "waiting", "failed", "oldest_age_ms AS oldest"});
}

nlohmann::ordered_json backlogs_json(const observe::Sample& sample, milliseconds max_age) {
  auto json = nlohmann::ordered_json::array();
  for (const auto& backlog : sample.backlogs)
    json.push_back(backlog_fields(backlog, sample, max_age).json());
  return json;
}

}  // namespace postrider::cli
