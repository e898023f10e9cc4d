#include <string>

#include <nlohmann/json.hpp>

#include "cli/every_store.hpp"
#include "cli/json_text.hpp"
#include "cli/table.hpp"
#include "features/routes/blocked_keys.hpp"
#include "features/routes/subscribers.hpp"
#include "features/status/backlogs.hpp"
#include "features/status/commands.hpp"
#include "features/status/gathered_reads.hpp"
#include "features/status/problem_view.hpp"
#include "features/status/sampling.hpp"
#include "features/status/status_view.hpp"
#include "runtime/problems/assessment.hpp"
#include "tables/table_check.hpp"
#include "tables/tables.hpp"

namespace postrider::cli {
namespace {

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
  observe::Sample sample{system_clock().wall(), *status, jobs};
  Result<void> usable;
  gather_reads(tables, [&](Tables& gathered) {
    usable = check_tables(gathered);
    const auto gaps = add_figures(session, gathered, sample);
    if (usable) usable = gaps.read;
  });
  if (!usable) return usable.error();
  const auto routes = route_names(session.settings(), sample.flow);
  const auto& alerts = session.settings().alerts;
  sample.problems = runtime::assess(sample, runtime::Limits{alerts}).problems;
  if (!options.flags.json) {
    const auto screen = console.fitting_tables();
    console.print(wrapped(status_text(*status, jobs, routes, schedules, screen,
                                      recording_routes(session.settings())) +
                              subscribers_text(sample.flow.subscribers, screen) +
                              backlogs_text(sample, alerts.max_due_age, screen) +
                              problems_text(sample.problems, screen) +
                              blocked_text(sample.flow.blocked, {}, screen),
                          screen));
    return ExitCode::ok;
  }
  auto json = nlohmann::ordered_json::parse(status_json(*status, jobs, routes, schedules));
  add_sample_json(sample, session.settings(), json);
  // Scripts wait for this state. A store that has our schema has shut out the older daemons.
  json["upgrade"] = {{"version", "0.8.0"},
                     {"state", "complete"},
                     {"older_processes", nlohmann::ordered_json::array()}};
  console.print(printed(json));
  return ExitCode::ok;
}

}  // namespace

CommandResult run_status(const Call<StatusOptions>& options, Console& console) {
  return for_every_store(options.database, {.json = options.flags.json}, console,
                         std::bind_front(show_store_status, options));
}

}  // namespace postrider::cli
