#include <algorithm>
#include <string>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cli/every_store.hpp"
#include "cli/json_text.hpp"
#include "cli/table.hpp"
#include "features/events/incident_view.hpp"
#include "features/routes/blocked_keys.hpp"
#include "features/routes/subscribers.hpp"
#include "features/status/backlogs.hpp"
#include "features/status/commands.hpp"
#include "features/status/gathered_reads.hpp"
#include "features/status/status_view.hpp"
#include "tables/table_check.hpp"
#include "tables/tables.hpp"

namespace postrider::cli {
namespace {

std::string missing_worker_text(const observe::JobFlow& flow) {
  std::string text;
  for (const auto& subscriber : flow.subscribers) {
    if (!subscriber.is_unattended) continue;
    text += fmt::format("Subscriber {} is absent, and events wait. Start a worker that has it.\n",
                        harmless(subscriber.name));
  }
  return text;
}

CommandResult show_store_status(const Call<StatusOptions>& options, const Session& session,
                                Console& console) {
  const bool is_exact = options.flags.exact || (options.flags.json && !options.flags.estimate);
  const auto count = [&](const auto& operations) {
    constexpr std::int64_t exact_rows = 20'000;
    return is_exact ? operations->status(std::nullopt, session.deadline())
                    : operations->bounded_status(exact_rows, session.deadline());
  };
  auto tables = tables_of(session);
  const auto status = count(session.backend().operations());
  if (!status && status.error().code == ErrorCode::schema_mismatch)
    POSTRIDER_TRY(check_tables(tables));
  if (!status) return status.error();
  const auto jobs = POSTRIDER_TRY(count(session.backend().job_operations()));
  const auto states =
      POSTRIDER_TRY(session.backend().schedule_store()->states(std::nullopt, session.deadline()));
  const auto schedules = shown_schedules(session.settings().schedules, states);
  Result<inspect::HealthReport> health = inspect::HealthReport();
  Backlogs backlogs;
  Result<void> usable;
  Result<observe::JobFlow> flow = observe::JobFlow();
  gather_reads(tables, [&](Tables& gathered) {
    usable = check_tables(gathered);
    health = inspect::read_health(gathered);
    backlogs = collect_backlogs(session.settings(), session.backend(), gathered, &jobs).backlogs;
    flow = read_job_flow(gathered, session.settings(), *status);
  });
  if (!usable) return usable.error();
  if (!health) return health.error();
  if (!flow) return flow.error();
  note_waiting_jobs(*flow, backlogs);
  const auto routes = route_names(session.settings(), *flow);
  if (!options.flags.json) {
    const auto screen = console.fitting_tables();
    console.print(wrapped(status_text(*status, jobs, routes, schedules, screen,
                                      recording_routes(session.settings())) +
                              subscribers_text(flow->subscribers, screen) +
                              missing_worker_text(*flow) + health_report_text(*health, screen) +
                              backlogs_text(backlogs, health->routes, screen) +
                              blocked_text(flow->blocked, {}, screen),
                          screen));
    return ExitCode::ok;
  }
  auto json = nlohmann::ordered_json::parse(status_json(*status, jobs, routes, schedules));
  json["route_health"] = route_health_json(health->routes);
  for (auto& route : json["routes"]) {
    const auto name = route["route"].get<std::string>();
    route["behind"] = std::ranges::count(health->behind, name, &inspect::RouteHealth::route) > 0;
  }
  json["stuck_sagas"] = nullptr;
  if (health->sagas) json["stuck_sagas"] = count_stuck(*health->sagas);
  json["backlogs"] = backlogs_json(backlogs, health->routes);
  json["needs_relay"] = needs_relay(*status, route_names(session.settings()));
  // Scripts wait for this state. A store that has our schema has shut out the older daemons.
  json["upgrade"] = {{"version", "0.8.0"},
                     {"state", "complete"},
                     {"older_processes", nlohmann::ordered_json::array()}};
  add_flow_json(*flow, *status, json);
  console.print(printed(json));
  return ExitCode::ok;
}

}  // namespace

CommandResult run_status(const Call<StatusOptions>& options, Console& console) {
  return for_every_store(options.database, {.json = options.flags.json}, console,
                         std::bind_front(show_store_status, options));
}

}  // namespace postrider::cli
