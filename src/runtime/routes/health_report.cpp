#include "runtime/routes/health_report.hpp"

#include <algorithm>

#include <fmt/format.h>

#include <postrider/saga/operations.hpp>

#include "base/timestamp_text.hpp"

namespace postrider::inspect {
namespace {

auto health_columns(RouteHealth& row) {
  return std::tie(row.route, row.state, row.code, row.detail, row.address, row.relay, row.since,
                  row.next_probe_at, row.reported_at);
}

auto stuck_columns(StuckSagas& row) {
  return std::tie(row.saga, row.state, row.reason, row.instances);
}

/// While its worker is down, such a saga can also be overdue. It must not count twice.
void add_crashing(std::vector<StuckSagas>& sagas, const StuckSagas& crashing) {
  auto uncounted = crashing.instances;
  for (auto& each : sagas) {
    if (each.saga != crashing.saga || each.reason != "timer_overdue") continue;
    const auto both = std::min(uncounted, each.instances);
    each.instances -= both;
    uncounted -= both;
  }
  std::erase_if(sagas, [](const StuckSagas& each) { return each.instances == 0; });
  sagas.push_back(crashing);
}

std::string describe_probe(const RouteHealth& health) {
  if (health.stale) {
    return fmt::format(" No relay is running; this was last seen at {}.",
                       time_in_words(health.reported_at));
  }
  if (!health.next_probe_at) return "";
  return fmt::format(" The next probe is due at {}.", time_in_words(*health.next_probe_at));
}

Result<HealthReport> read_route_rows(Tables& tables) {
  auto rows = tables.select("health_list", {}, health_columns);
  HealthReport report;
  if (!rows) return rows.error();
  if (rows->empty()) return report;
  const auto now = POSTRIDER_TRY(tables.now());
  const auto running = POSTRIDER_TRY(is_relay_running(tables, now));
  for (auto& health : *rows) {
    health.age = std::max(std::chrono::floor<milliseconds>(now - health.since), milliseconds(0));
    health.stale = !running;
    const bool wait_is_over =
        health.state == route_state::throttled && health.next_probe_at.value_or(now) <= now;
    if (!wait_is_over) {
      report.routes.push_back(std::move(health));
    } else if (!health.stale && health.route.starts_with(behind_prefix)) {
      health.route.erase(0, behind_prefix.size());
      report.behind.push_back(std::move(health));
    }
  }
  return report;
}

}  // namespace

Result<bool> is_relay_running(Tables& tables, Timestamp now) {
  const auto leased =
      POSTRIDER_TRY(tables.first<std::int64_t>("partitions_leased", {{":now", now}}));
  return leased > 0;
}

Result<std::vector<RouteHealth>> read_route_health(Tables& tables) {
  auto report = POSTRIDER_TRY(read_route_rows(tables));
  return std::move(report.routes);
}

Result<HealthReport> read_health(Tables& tables, bool with_sagas) {
  auto report = POSTRIDER_TRY(read_route_rows(tables));
  if (!with_sagas) return report;
  const auto now = POSTRIDER_TRY(tables.now());
  const auto rows = tables.select("sagas_stuck", {{":overdue", Timestamp(now - saga_timer_grace)}},
                                  stuck_columns);
  if (!rows) return rows.error();
  for (auto& stuck : report.sagas.emplace(*rows)) {
    if (stuck.reason.empty()) stuck.reason = "timer_overdue";
  }
  const auto crashing = POSTRIDER_TRY(tables.select<std::string, std::int64_t>("sagas_crashing"));
  for (const auto& [saga, instances] : crashing)
    add_crashing(*report.sagas, {saga, "", "keeps_crashing", instances});
  return report;
}

std::string describe_health(const RouteHealth& health) {
  auto cause = health.detail.empty() ? health.code : health.code + ": " + health.detail;
  if (health.state == route_state::failing) cause = "its destination refuses most messages";
  if (health.state == route_state::throttled) cause = "its destination has asked the relay to wait";
  if (!cause.ends_with('.')) cause += '.';
  return fmt::format("Route {} ({}) has been {} since {}: {}{}", health.route, health.address,
                     health.state, time_in_words(health.since), cause, describe_probe(health));
}

std::string describe_lag(const RouteHealth& behind) {
  return fmt::format(
      "Route {} has been behind since {}: its destination is slower than its events arrive, so "
      "they wait as due deliveries.",
      behind.route, time_in_words(behind.since));
}

std::string time_in_words(Timestamp time) {
  const auto text = timestamp_text(time);
  return text.substr(0, text.find('.')) + "Z";
}

}  // namespace postrider::inspect
