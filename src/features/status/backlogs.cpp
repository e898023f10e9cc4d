#include "features/status/backlogs.hpp"

#include <algorithm>
#include <iterator>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "features/common/fields.hpp"
#include "features/routes/subscribers.hpp"
#include "features/status/gathered_reads.hpp"
#include "features/status/status_view.hpp"
#include "features/status/stored_failures.hpp"
#include "observe/sampler.hpp"

namespace postrider::cli {
namespace {

using observe::Backlog;

Backlog unreadable_backlog(std::string_view feature, const Error& error) {
  return {.feature = std::string(feature),
          .name = "state",
          .blocked = true,
          .last_failure = "It cannot be read: " + error.message};
}

std::string backlog_state(const Backlog& backlog, UnhealthyRoutes unhealthy) {
  if (backlog.is_stuck()) return "stuck";
  if (backlog.paused) return "paused";
  if (backlog.unattended) return "unattended";
  if (backlog.failed > 0 || !backlog.last_failure.empty()) return "failing";
  if (backlog.blocked_jobs > 0) return "blocked";
  const auto health = std::ranges::find(unhealthy, backlog.name, &observe::RouteHealth::route);
  return backlog.feature == "route" && health != unhealthy.end() ? health->state : "ok";
}

Fields backlog_fields(const Backlog& backlog, UnhealthyRoutes unhealthy) {
  const auto state = backlog_state(backlog, unhealthy);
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

/// Returns nothing if all is well.
std::string backlog_problem(const Backlog& backlog, milliseconds max_age) {
  if (backlog.unattended && backlog.workers) {
    return fmt::format("Queue {} has {} due, and no worker serves it.", backlog.name,
                       counted(backlog.waiting, "job"));
  }
  std::string problem;
  if (backlog.blocked) {
    problem = "needs an operator.";
  } else if (backlog.is_stuck(max_age)) {
    problem = fmt::format("has been held up for {}.", age_text(backlog.oldest_age));
  } else if (backlog.failed > 0) {
    problem = fmt::format("has set {} aside.", counted(backlog.failed, "item"));
  } else if (!backlog.last_failure.empty()) {
    problem = backlog.feature == "route" ? "needs attention." : "is failing.";
  }
  if (problem.empty() || backlog.has_own_checks) return {};
  return fmt::format("{} {} {}{}{}", backlog.feature, backlog.name, problem,
                     backlog.last_failure.empty() ? "" : " ", backlog.last_failure);
}

BacklogReport read_all_backlogs(const config::Settings& settings, const registry::Backend& backend,
                                Tables& tables, const JobStatus* jobs) {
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

}  // namespace

BacklogReport collect_backlogs(const config::Settings& settings, const registry::Backend& backend,
                               Tables& tables, const JobStatus* jobs) {
  BacklogReport report;
  gather_reads(tables, [&](Tables& gathered) {
    report = read_all_backlogs(settings, backend, gathered, jobs);
  });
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

void sample_backlogs(const SampleSource& source, observe::Sample& sample) {
  Tables tables(source.tables, source.settings.relay.store_timeout);
  Result<observe::JobFlow> flow = observe::JobFlow();
  gather_reads(tables, [&](Tables& gathered) {
    sample.backlogs =
        collect_backlogs(source.settings, source.backend, gathered, &sample.jobs).backlogs;
    flow = read_job_flow(gathered, source.settings, sample.status);
  });
  if (flow) {
    sample.flow = *std::move(flow);
  } else if (std::ranges::count(sample.backlogs, "state", &Backlog::name) == 0) {
    sample.backlogs.push_back(unreadable_backlog("blocked_keys", flow.error()));
  }
  note_waiting_jobs(sample.flow, sample.backlogs);
  sample.needs_relay = needs_relay(sample.status, route_names(source.settings));
}

std::string backlogs_text(const Backlogs& backlogs, UnhealthyRoutes unhealthy,
                          const Console& console) {
  std::vector<Fields> queues;
  std::vector<Fields> others;
  for (const auto& backlog : backlogs) {
    if (backlog.workers) queues.push_back(backlog_fields(backlog, unhealthy));
    if (!backlog.has_own_checks) others.push_back(backlog_fields(backlog, unhealthy));
  }
  const auto table = [&console](const std::vector<Fields>& rows, Fields::Columns columns) {
    return rows.empty() ? std::string() : "\n" + Fields::table(rows, columns, console);
  };
  return table(queues, {"name AS queue", "state", "workers", "waiting AS due", "failed",
                        "oldest_age_ms AS longest wait"}) +
         table(others,
               {"feature", "name", "state", "waiting", "failed", "oldest_age_ms AS oldest"}) +
         backlog_problems_text(backlogs, observe::max_backlog_age, console);
}

std::string backlog_problems_text(const Backlogs& backlogs, milliseconds max_age,
                                  const Console& console) {
  std::string text;
  for (const auto& backlog : backlogs) {
    const auto problem = backlog_problem(backlog, max_age);
    if (problem.empty()) continue;
    const bool is_urgent = backlog.unattended || backlog.needs_attention(max_age);
    const auto style = is_urgent ? Style::red : Style::yellow;
    text += fmt::format("{}{}{}\n", console.styled(style, harmless(problem)),
                        backlog.advice.empty() ? "" : " ", harmless(backlog.advice));
  }
  return text;
}

nlohmann::ordered_json backlogs_json(const Backlogs& backlogs, UnhealthyRoutes unhealthy) {
  auto json = nlohmann::ordered_json::array();
  for (const auto& backlog : backlogs)
    json.push_back(backlog_fields(backlog, unhealthy).json());
  return json;
}

std::vector<Finding> backlog_findings(const BacklogReport& report) {
  std::vector<Finding> findings;
  for (const auto& backlog : report.backlogs) {
    auto problem = backlog_problem(backlog, observe::max_backlog_age);
    if (problem.empty() || backlog.has_own_findings) continue;
    const bool stuck = backlog.is_stuck();
    findings.push_back(
        {stuck ? "work_stuck" : "work_failing",
         backlog.blocked ? FindingSeverity::error : FindingSeverity::warning,
         backlog.feature + " " + backlog.name, std::move(problem),
         stuck ? "Its work is not being done." : "A part of its work is late or is not being done.",
         backlog.advice.empty() ? "See the log of the process that runs it." : backlog.advice});
  }
  for (const auto& feature : report.denied) {
    findings.push_back({"not_examined", FindingSeverity::note, feature,
                        "This role may not read its tables.",
                        "Problems in this area, if there are any, are not reported.",
                        "Run `postrider migrate --grants`, or use a role that can read them."});
  }
  return findings;
}

}  // namespace postrider::cli
