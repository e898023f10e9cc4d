#include "features/status/store_health.hpp"

#include <array>
#include <map>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cli/json_text.hpp"
#include "features/status/status_view.hpp"
#include "runtime/monitoring/backlog_watch.hpp"

namespace postrider::cli {
namespace {

/// The worst comes first.
enum class StoreHealth : std::uint8_t { down, critical, warning, paused, starting, ok };
constexpr std::array store_health_words{"down", "critical", "warning", "paused", "starting", "ok"};

struct WorstProblem {
  StoreHealth health = StoreHealth::ok;
  std::string text = {};
};

WorstProblem worst_problem_of(const StoreMonitor& store, const observe::Sampler::Snapshot& latest) {
  using enum StoreHealth;
  if (auto failure = store.failure(); !failure.empty()) return {down, std::move(failure)};
  if (!latest.error.empty()) return {down, latest.error};
  const auto trouble = store.not_ready().value_or("");
  if (!trouble.empty() && trouble != "starting")
    return {down, fmt::format("It is not ready: {}.", trouble)};
  if (!latest.sample || !trouble.empty()) return {starting, "The database has not answered yet."};
  const auto& problems = latest.sample->problems;
  if (problems.empty()) return {};
  // These are in the order of `ProblemSeverity`. A notice is shown, and leaves the store healthy.
  constexpr std::array by_severity{critical, warning, paused, ok};
  const auto& worst = problems.front();
  return {by_severity.at(static_cast<std::size_t>(worst.severity)), worst.text};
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
