#include "features/status/sampling.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <tuple>
#include <utility>

#include "features/common/readers.hpp"
#include "features/common/route_lookup.hpp"
#include "features/routes/subscribers.hpp"
#include "features/status/advice.hpp"
#include "features/status/backlogs.hpp"
#include "features/status/gathered_reads.hpp"
#include "features/status/status_view.hpp"
#include "runtime/problems/assessment.hpp"
#include "runtime/routes/health_report.hpp"
#include "runtime/routes/stored_routes.hpp"

namespace postrider::cli {
namespace {

using observe::Sample;

/// That is twelve heartbeats by default, which is more than a slow database explains.
constexpr milliseconds max_worker_silence = std::chrono::minutes(1);

auto dead_letter_count_columns(observe::DeadLetterCount& row) {
  return std::tie(row.route, row.queue, row.job, row.count, row.halted_keys);
}

auto lock_wait_columns(observe::LockWait& row) {
  return std::tie(row.age, row.waiter, row.holder);
}

Result<void> sample_routes(const config::Settings& settings, Tables& tables, Sample& sample) {
  sample.needs_relay = needs_relay(sample.status, route_names(settings));
  const auto stored = POSTRIDER_TRY(runtime::read_stored_routes(tables));
  for (const auto& known : known_routes(settings, stored))
    sample.route_queues[known.route.name] = known.route.job ? known.route.job->queue : "";
  const auto readers = readers_of(!settings.routes.empty(), stored);
  sample.missing_reader = {std::string(missing_reader_text(readers)),
                           std::string(missing_reader_advice(readers))};
  if (const auto held = total_of(sample.status).held; held > 0)
    sample.held_events = explain_held_events(tables, held, readers);
  return {};
}

Result<void> sample_flow(const config::Settings& settings, Tables& tables, Sample& sample) {
  sample.flow = POSTRIDER_TRY(read_job_flow(tables, settings, sample.status));
  note_waiting_jobs(sample.flow, sample.backlogs);
  return {};
}

Result<void> sample_health(Tables& tables, bool with_sagas, Sample& sample) {
  auto health = POSTRIDER_TRY(inspect::read_health(tables, with_sagas));
  sample.route_health = std::move(health.routes);
  sample.routes_behind = std::move(health.behind);
  if (!health.sagas) return {};
  sample.sagas.clear();
  for (const auto& [saga, state, reason, instances] : *health.sagas)
    sample.sagas.push_back({saga, state, reason, instances});
  return {};
}

Result<void> sample_dead_letters(Tables& tables, Sample& sample) {
  if (total_of(sample.status).failed == 0) return {};
  sample.dead_letters =
      POSTRIDER_TRY(tables.select("problems_dead_letters", {}, dead_letter_count_columns));
  return {};
}

// A schedule of the database that is not configured here may have been removed on purpose.
Result<void> sample_paused_schedules(const config::Settings& settings, Tables& tables,
                                     Sample& sample) {
  if (settings.schedules.empty()) return {};
  sample.paused_schedules = POSTRIDER_TRY(tables.values<std::string>("problems_paused_schedules"));
  std::erase_if(sample.paused_schedules, [&](const std::string& name) {
    return std::ranges::none_of(settings.schedules,
                                [&](const auto& each) { return each.schedule.name == name; });
  });
  return {};
}

Result<void> sample_silent_workers(Tables& tables, Sample& sample) {
  const auto now = POSTRIDER_TRY(tables.now());
  const auto rows = POSTRIDER_TRY(tables.select<std::string, std::string, Timestamp>(
      "problems_silent_workers", {{":since", Timestamp(now - max_worker_silence)}}));
  sample.silent_workers.clear();
  for (const auto& [name, host, seen_at] : rows)
    sample.silent_workers.push_back({name, host, std::chrono::floor<milliseconds>(now - seen_at)});
  return {};
}

Result<void> sample_lock_wait(Tables& tables, Sample& sample) {
  if (tables.dialect() == SqlDialect::sqlite) return {};
  const auto waits = tables.select("longest_lock_wait", {}, lock_wait_columns);
  if (!waits && !is_table_unavailable(waits.error())) return waits.error();
  if (waits && !waits->empty()) sample.lock_wait = waits->front();
  return {};
}

// A single store may be a replica on purpose. One of many has no backlog that would show it.
Result<void> sample_read_only(const config::Settings& settings, Tables& tables, Sample& sample) {
  if (settings.store_name.empty() || tables.dialect() == SqlDialect::sqlite) return {};
  const auto found = POSTRIDER_TRY(tables.first<std::int64_t>("store_read_only"));
  if (!found) return {};
  sample.faults = {
      observe::Problem{"read_only", observe::ProblemSeverity::critical, "read_only", "database",
                       "The database is read-only, so none of its work can be done.",
                       "Make it writable, or add --allow-read-only if you check a replica."}};
  return {};
}

SampleGaps read_figures(const config::Settings& settings, const registry::Backend& backend,
                        Tables& tables, bool with_sagas, Sample& sample) {
  SampleGaps gaps;
  gather_reads(tables, [&](Tables& gathered) {
    auto report = collect_backlogs(settings, backend, gathered, sample.jobs);
    sample.backlogs = std::move(report.backlogs);
    gaps = {std::move(report.denied)};
    for (const auto& read :
         {sample_health(gathered, with_sagas, sample), sample_flow(settings, gathered, sample),
          sample_routes(settings, gathered, sample), sample_dead_letters(gathered, sample),
          sample_paused_schedules(settings, gathered, sample),
          sample_silent_workers(gathered, sample), sample_lock_wait(gathered, sample),
          sample_read_only(settings, gathered, sample)}) {
      if (gaps.read && !read) gaps.read = read.error();
    }
  });
  return gaps;
}

}  // namespace

Result<Sample> count_open_work(const Session& session) {
  const auto& backend = session.backend();
  auto status = POSTRIDER_TRY(backend.operations()->bounded_status(0, session.deadline()));
  auto jobs = POSTRIDER_TRY(backend.job_operations()->bounded_status(0, session.deadline()));
  return Sample{system_clock().wall(), std::move(status), std::move(jobs)};
}

SampleGaps add_figures(const Session& session, Tables& tables, Sample& sample) {
  return read_figures(session.settings(), session.backend(), tables, true, sample);
}

void sample_problems(const SampleSource& source, Sample& sample) {
  Tables tables(source.tables, source.settings.relay.store_timeout);
  // The sampler has counted the sagas already.
  const auto gaps = read_figures(source.settings, source.backend, tables, false, sample);
  if (!gaps.read && std::ranges::count(sample.backlogs, "state", &observe::Backlog::name) == 0)
    sample.backlogs.push_back(unreadable_backlog("database", gaps.read.error()));
  sample.problems = runtime::assess(sample, runtime::Limits{source.settings.alerts}).problems;
}

}  // namespace postrider::cli
