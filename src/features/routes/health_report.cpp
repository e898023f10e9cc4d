#include "features/routes/health_report.hpp"

#include <fmt/format.h>

#include <postrider/saga/operations.hpp>

#include "base/timestamp_text.hpp"
#include "features/common/statements.hpp"

namespace postrider::inspect {
namespace {

RouteHealth health_in(const SqlRow& row, Timestamp now) {
  using maintenance::nullable;
  using maintenance::text_of;
  RouteHealth health;
  health.route = text_of(row[0]);
  health.state = text_of(row[1]);
  health.code = text_of(row[2]);
  health.detail = text_of(row[3]);
  health.address = text_of(row[4]);
  health.relay = text_of(row[5]);
  health.since = nullable<Timestamp>(row[6]).value_or(now);
  health.next_probe_at = nullable<Timestamp>(row[7]);
  health.reported_at = nullable<Timestamp>(row[8]).value_or(now);
  health.age = std::max(std::chrono::floor<milliseconds>(now - health.since), milliseconds(0));
  return health;
}

std::string describe_probe(const RouteHealth& health) {
  if (health.stale) {
    return fmt::format(" No relay is running; this was last seen at {}.",
                       time_in_words(health.reported_at));
  }
  if (!health.next_probe_at) return "";
  return fmt::format(" The next probe is due at {}.", time_in_words(*health.next_probe_at));
}

}  // namespace

Result<bool> is_relay_running(Tables& tables, Timestamp now) {
  const auto rows = tables.select("partitions_leased", {{":now", now}}, {SqlType::integer});
  if (!rows) return rows.error();
  return std::get<std::int64_t>(rows->at(0)[0]) > 0;
}

Result<std::vector<RouteHealth>> read_route_health(Tables& tables) {
  using enum SqlType;
  const auto rows =
      tables.select("health_list", {}, {text, text, text, text, text, text, time, time, time});
  std::vector<RouteHealth> routes;
  if (!rows && !is_table_unavailable(rows.error())) return rows.error();
  if (!rows || rows->empty()) return routes;
  const auto now = tables.now();
  if (!now) return now.error();
  const auto running = is_relay_running(tables, *now);
  if (!running) return running.error();
  for (const auto& row : *rows) {
    auto health = health_in(row, *now);
    health.stale = !*running;
    const bool wait_is_over =
        health.state == route_state::throttled && health.next_probe_at.value_or(*now) <= *now;
    if (!wait_is_over) routes.push_back(std::move(health));
  }
  return routes;
}

Result<HealthReport> read_health(Tables& tables) {
  auto routes = read_route_health(tables);
  if (!routes) return routes.error();
  HealthReport report{std::move(routes).value(), std::nullopt};
  const auto now = tables.now();
  if (!now) return now.error();
  const auto rows = tables.select("sagas_stuck", {{":overdue", Timestamp(*now - saga_timer_grace)}},
                                  {SqlType::text, SqlType::text, SqlType::text, SqlType::integer});
  if (!rows && is_table_unavailable(rows.error())) return report;
  if (!rows) return rows.error();
  auto& sagas = report.sagas.emplace();
  for (const auto& row : *rows) {
    const auto reason = maintenance::text_of(row[2]);
    sagas.push_back({maintenance::text_of(row[0]), maintenance::text_of(row[1]),
                     reason.empty() ? "timer_overdue" : reason, std::get<std::int64_t>(row[3])});
  }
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

std::string time_in_words(Timestamp time) {
  const auto text = timestamp_text(time);
  return text.substr(0, text.find('.')) + "Z";
}

}  // namespace postrider::inspect
