#include "features/status/store_health.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cli/json_text.hpp"
#include "cli/table.hpp"
#include "features/common/readers.hpp"
#include "features/status/status_view.hpp"
#include "runtime/monitoring/backlog_watch.hpp"
#include "runtime/routes/health_report.hpp"

namespace postrider::cli {
namespace {

/// The worst comes first. The middle three are the severities of the dashboard's overview.
enum class StoreHealth : std::uint8_t { down, critical, warning, paused, starting, ok };
constexpr std::array store_health_words{"down", "critical", "warning", "paused", "starting", "ok"};
constexpr milliseconds max_store_lag = std::chrono::minutes(5);

/// Keeps the first of the worst problems.
struct WorstProblem {
  StoreHealth health = StoreHealth::ok;
  std::string text = {};

  void add_if(bool applies, StoreHealth level, std::string sentence) {
    if (applies && level < health) *this = {level, std::move(sentence)};
  }
};

void add_event_problems(const observe::Sample& sample, WorstProblem& worst) {
  using enum StoreHealth;
  const auto& status = sample.status;
  const auto total = total_of(status);
  worst.add_if(sample.needs_relay && !has_relay(status), critical,
               std::string(missing_reader_text(sample.flow.has_only_subscribers ? Readers::workers
                                                                                : Readers::relay)));
  for (const auto& route : sample.route_health) {
    worst.add_if(true, route.state == inspect::route_state::throttled ? warning : critical,
                 fmt::format("The route {} is {}.", route.route, route.state));
  }
  const auto lag = status.events.oldest_unrouted_age;
  worst.add_if(lag > max_store_lag && status.events.unrouted > total.held, critical,
               fmt::format("Delivery is {} behind.", age_text(lag)));
  worst.add_if(total.failed > 0, warning, "It has " + counted(total.failed, "dead letter") + ".");
  worst.add_if(total.held > 0, warning,
               "No subscriber and no route matches " + counted(total.held, "event") + ".");
  worst.add_if(total.overdue > 0, warning, "Results are overdue.");
  for (const auto& route : status.paused_routes)
    worst.add_if(true, paused, fmt::format("The route {} is paused.", route));
}

// The delay of a job route is that of its queue.
void add_route_delays(const Status& status, const config::Settings& settings, WorstProblem& worst) {
  for (const auto& counts : status.routes) {
    const auto runs_jobs = [&](const auto& each) {
      return each.route.name == counts.route && each.route.job;
    };
    if (counts.route.empty() || counts.route.starts_with('@') ||
        std::ranges::any_of(settings.routes, runs_jobs) ||
        std::ranges::count(status.paused_routes, counts.route) > 0)
      continue;
    worst.add_if(
        counts.oldest_due_age > max_store_lag, StoreHealth::critical,
        fmt::format("The route {} is {} behind.", counts.route, age_text(counts.oldest_due_age)));
  }
}

void add_flow_problems(const observe::JobFlow& flow, WorstProblem& worst) {
  using enum StoreHealth;
  for (const auto& subscriber : flow.subscribers) {
    worst.add_if(subscriber.is_unattended, critical,
                 fmt::format("The subscriber {} has no worker.", subscriber.name));
  }
  for (const auto& blockage : flow.blocked.blockages) {
    worst.add_if(true, blockage.is_halted ? critical : warning,
                 fmt::format("The job {} blocks {}.", blockage.job, counted(blockage.keys, "key")));
  }
}

void add_work_problems(const observe::Backlog& work, WorstProblem& worst) {
  using enum StoreHealth;
  const auto subject = work.workers ? "The queue " + work.name
                                    : fmt::format("The work of {} ({})", work.name, work.feature);
  worst.add_if(work.unattended, critical,
               subject + (work.workers ? " has no worker." : " waits for a route that is absent."));
  worst.add_if(work.is_stuck(), critical, subject + " is stuck.");
  worst.add_if(work.failed > 0 || !work.last_failure.empty(), warning, subject + " is failing.");
  worst.add_if(work.paused && work.workers, paused, subject + " is paused.");
}

WorstProblem worst_problem_of(const StoreMonitor& store, const observe::Sampler::Snapshot& latest) {
  using enum StoreHealth;
  if (auto failure = store.failure(); !failure.empty()) return {down, std::move(failure)};
  if (!latest.error.empty()) return {down, latest.error};
  const auto trouble = store.not_ready().value_or("");
  if (!trouble.empty() && trouble != "starting")
    return {down, fmt::format("It is not ready: {}.", trouble)};
  if (!latest.sample || !trouble.empty()) return {starting, "The database has not answered yet."};
  WorstProblem worst;
  const auto& flow = latest.sample->flow;
  add_flow_problems(flow, worst);
  add_event_problems(*latest.sample, worst);
  add_route_delays(flow.blocked.ready_of(latest.sample->status), store.session()->settings(),
                   worst);
  for (const auto& work : latest.sample->backlogs)
    add_work_problems(work, worst);
  return worst;
}

}  // namespace

nlohmann::ordered_json store_health_json(const Monitor& monitor) {
  using Row = nlohmann::ordered_json;
  std::multimap<StoreHealth, Row> rows;
  for (const auto& [store, latest] : monitor.latest_samples()) {
    const auto worst = worst_problem_of(*store, latest);
    const auto& sample = latest.sample;
    const auto lag = sample ? observe::lag_of(sample->status) : std::nullopt;
    rows.emplace(worst.health,
                 Row{{"store", store->name()},
                     {"health", store_health_words.at(static_cast<std::size_t>(worst.health))},
                     {"problem", worst.text.empty() ? Row() : Row(worst.text)},
                     {"lag_ms", sample ? Row(lag.value_or(milliseconds(0)).count()) : Row()},
                     {"backlog", sample ? Row(runtime::backlog_of(sample->status)) : Row()},
                     {"failed", sample ? Row(total_of(sample->status).failed) : Row()},
                     {"sampled_at", sample ? json_if(sample->at) : Row()}});
  }
  auto list = Row::array();
  for (auto& [health, row] : rows)
    list.push_back(std::move(row));
  return list;
}

}  // namespace postrider::cli
