#include "runtime/routes/route_recorder.hpp"

#include <algorithm>
#include <utility>

#include "runtime/routes/health_report.hpp"
#include "runtime/routes/stored_routes.hpp"
#include "values/subscriber.hpp"

namespace postrider::inspect {
namespace {

constexpr milliseconds write_timeout{2000};
// A route that flaps causes at most two writes a second.
constexpr milliseconds write_interval{500};
constexpr milliseconds retry_interval{2000};
// A new relay gets this long to find a destination down itself, which keeps the outage's start.
constexpr milliseconds cleanup_delay{2000};
constexpr std::string_view behind_code = "behind";

std::string_view state_for_code(std::string_view code) {
  if (code == "throttled" || code == behind_code) return route_state::throttled;
  return code == "route_suspect" ? route_state::failing : route_state::down;
}

/// A throttle and a lag end without another message, so a relay cannot be left believing in them.
bool ends_by_itself(std::string_view code) {
  return state_for_code(code) == route_state::throttled;
}

std::string route_of_health_row(const std::string& row) {
  return row.substr(row.starts_with(behind_prefix) ? behind_prefix.size() : 0);
}

Timestamp on_database_clock(Timestamp steady_epoch, Instant instant) {
  return steady_epoch + std::chrono::floor<std::chrono::microseconds>(instant.time_since_epoch());
}

/// Returns the database's time at the epoch of the steady clock. Each measurement errs towards the
/// past, so a lease is never dated after the first event that was routed under it.
Result<Timestamp> measure_steady_epoch(Tables& tables, const Clock& clock) {
  auto best = Timestamp::min();
  for (int measurement = 0; measurement < 3; ++measurement) {
    const auto now = POSTRIDER_TRY(tables.now());
    const auto elapsed = clock.steady().time_since_epoch();
    best = std::max(best, Timestamp(now - std::chrono::ceil<std::chrono::microseconds>(elapsed)));
  }
  return best;
}

/// The events of other processes' routes leave no rows either, so the history needs those too.
/// With the subscribers, it tells a job that has been deleted from one that was never made.
Result<RecordedRoutes> with_routes_of_others(Tables& tables, RecordedRoutes routes) {
  const auto stored = runtime::read_stored_routes(tables);
  if (!stored) return stored.error();
  for (const auto& [owner, group] : *stored) {
    for (const auto& route : group.routes) {
      const auto is_it = [&](const RecordedRoute& each) { return each.route.name == route.name; };
      if ((!route.job || owner == subscribers_owner) && std::ranges::none_of(routes, is_it))
        routes.push_back({route, "(" + owner + ")"});
    }
  }
  return routes;
}

}  // namespace

RouteRecorder::RouteRecorder(RouteRecorderOptions options, Observer& next, const Clock& clock)
    : Service("route_health"), options_(std::move(options)), next_(next), clock_(clock) {}

void RouteRecorder::notice(const Notice& notice) {
  next_.notice(notice);
  const bool is_behind = notice.kind == NoticeKind::route_behind;
  if (!is_behind && notice.kind != NoticeKind::route_caught_up) return record(notice);
  Notice lag;
  lag.kind = is_behind ? NoticeKind::route_paused : NoticeKind::route_resumed;
  lag.route = std::string(behind_prefix) + notice.route;
  lag.code = behind_code;
  record(lag);
}

void RouteRecorder::record(const Notice& notice) {
  // The code "blocked" is a pause by an operator or a dead letter, which is stored elsewhere.
  const bool outage = notice.kind == NoticeKind::probe_scheduled ||
                      (notice.kind == NoticeKind::route_paused && notice.code != "blocked");
  const bool resumed = notice.kind == NoticeKind::route_resumed;
  if (!outage && !resumed && notice.kind != NoticeKind::lease_gained) return;
  const MutexLock lock(mutex_);
  if (outage) {
    note_outage(notice);
  } else if (resumed) {
    if (outages_.erase(notice.route) > 0) changes_.routes.insert(notice.route);
  } else {
    if (notice.route.empty() && !changes_.lease_gained_at)
      changes_.lease_gained_at = clock_.steady();
    plan_cleanup();
  }
  wake();
}

void RouteRecorder::note_grant(const std::string& owner, const LeaseGrant& grant) {
  const MutexLock lock(mutex_);
  previous_leases_ = std::exchange(leases_, KnownLeases::of(owner, grant));
  if (leases_.continues(previous_leases_) &&
      leases_.leased_routes == previous_leases_.leased_routes)
    return;
  for (auto& [row, outage] : outages_) {
    outage.is_doubtful |= is_doubtful(row, outage);
    if (outage.is_doubtful) changes_.routes.erase(row);
  }
  if (leases_.leases.empty()) return;
  plan_cleanup();
  wake();
}

bool RouteRecorder::is_doubtful(const std::string& row, const Outage& outage) const {
  if (ends_by_itself(outage.code) || (outage.has_failed_probe && is_job_route(row))) return false;
  const auto held = leases_.for_route(row);
  return held.leases.empty() || !held.continues(previous_leases_.for_route(row));
}

// An open circuit breaker can confirm a report only with its next probe.
void RouteRecorder::plan_cleanup() {
  auto probed_at = clock_.steady();
  for (const auto& [row, outage] : outages_) {
    if (outage.is_doubtful) probed_at = std::max(probed_at, outage.probe_at.value_or(probed_at));
  }
  changes_.cleanup_at = probed_at + cleanup_delay;
}

const RecordedRoute* RouteRecorder::configured(const std::string& route) const {
  const auto found = std::ranges::find_if(
      options_.routes, [&](const RecordedRoute& each) { return each.route.name == route; });
  return found == options_.routes.end() ? nullptr : &*found;
}

// Every relay hands jobs to their broker, with or without a lease.
bool RouteRecorder::is_job_route(const std::string& route) const {
  const auto* const own = configured(route);
  return own != nullptr && own->route.job;
}

void RouteRecorder::note_outage(const Notice& notice) {
  const auto now = clock_.steady();
  auto& outage = outages_.try_emplace(notice.route, Outage{"", "", now, {}}).first->second;
  if (outage.is_doubtful) outage.since = now;
  if (notice.code != outage.code || !notice.detail.empty()) outage.detail = notice.detail;
  outage.code = notice.code;
  outage.probe_at = notice.wait ? std::optional<Instant>(now + *notice.wait) : std::nullopt;
  outage.has_failed_probe |= notice.kind == NoticeKind::probe_scheduled;
  outage.is_doubtful = is_doubtful(notice.route, outage);
  if (!outage.is_doubtful) changes_.routes.insert(notice.route);
}

Result<service::Next> RouteRecorder::step(const service::Context& context) {
  const auto due = write_due_at().value_or(Instant::max());
  if (due > context.now()) return service::Next::at(due);
  write_changes(false);
  return service::Next::at_once();
}

// A stop does not wait for a database that has just failed.
void RouteRecorder::finish(const service::Context& /*context*/) {
  if (!has_failed_ && write_due_at()) write_changes(true);
}

std::optional<Instant> RouteRecorder::write_due_at() {
  const MutexLock lock(mutex_);
  if (!changes_.routes.empty() || changes_.lease_gained_at) return earliest_write_;
  if (!changes_.cleanup_at) return std::nullopt;
  return std::max(earliest_write_, *changes_.cleanup_at);
}

void RouteRecorder::write_changes(bool is_last) {
  Batch batch;
  {
    const MutexLock lock(mutex_);
    batch = {std::exchange(changes_, {}), outages_, leases_};
    if (!is_last && batch.changes.cleanup_at > clock_.steady())
      std::swap(changes_.cleanup_at, batch.changes.cleanup_at);
  }
  std::erase_if(batch.outages, [](const auto& each) { return each.second.is_doubtful; });
  const auto written = commit(batch);
  has_failed_ = !written;
  if (!written || !*written) put_back(batch.changes);
  earliest_write_ = clock_.steady() + (has_failed_ ? retry_interval : write_interval);
}

void RouteRecorder::put_back(const Changes& changes) {
  const MutexLock lock(mutex_);
  changes_.routes.insert(changes.routes.begin(), changes.routes.end());
  if (changes.lease_gained_at) changes_.lease_gained_at = changes.lease_gained_at;
  if (!changes_.cleanup_at) changes_.cleanup_at = changes.cleanup_at;
}

Result<bool> RouteRecorder::commit(const Batch& batch) const {
  const auto database = options_.connect();
  const auto deadline = Deadline::after(write_timeout);
  const auto read_fence = [&](Tables& tables) { return ReportFence::read(tables, batch.leases); };
  const auto write_fenced = [&](Tables& tables) -> Result<ReportFence> {
    auto fence = read_fence(tables);
    if (fence) POSTRIDER_TRY(write(tables, batch, *fence));
    return fence;
  };
  const auto before = POSTRIDER_TRY(transact(*database, deadline, write_fenced));
  const auto after = POSTRIDER_TRY(transact(*database, deadline, read_fence));
  return before.tokens() == after.tokens();
}

// All reads come first, so that the writes and the commit share one round trip.
Result<void> RouteRecorder::write(Tables& tables, const Batch& batch,
                                  const ReportFence& fence) const {
  const auto& changes = batch.changes;
  const auto epoch = POSTRIDER_TRY(measure_steady_epoch(tables, clock_));
  const auto stored = POSTRIDER_TRY(tables.select<std::string, std::string>("health_routes"));
  if (changes.lease_gained_at && fence.owns_a_partition()) {
    // SQLite stores routed_at in whole milliseconds.
    const Timestamp started_at =
        std::chrono::floor<milliseconds>(on_database_clock(epoch, *changes.lease_gained_at));
    const auto routes = POSTRIDER_TRY(with_routes_of_others(tables, options_.routes));
    POSTRIDER_TRY(record_routes(tables, routes, options_.relay, started_at, fence.tokens()));
  }
  for (const auto& [row, writer] : stored) {
    if (!should_delete(row, writer, batch, fence)) continue;
    POSTRIDER_TRY(
        tables.execute_queued("health_delete", {{":route", row}, {":tokens", fence.tokens()}}));
  }
  for (const auto& [row, outage] : batch.outages) {
    // No probe repeats a throttle or a lag whose write has been refused.
    const bool is_due =
        changes.routes.contains(row) || (changes.cleanup_at && ends_by_itself(outage.code));
    const bool needs_no_lease =
        is_job_route(row) && (outage.has_failed_probe || ends_by_itself(outage.code));
    if (is_due && (needs_no_lease || fence.allows(route_of_health_row(row))))
      POSTRIDER_TRY(write_outage(tables, row, outage, fence, epoch));
  }
  return {};
}

bool RouteRecorder::should_delete(const std::string& row, const std::string& writer,
                                  const Batch& batch, const ReportFence& fence) const {
  if (batch.outages.contains(row)) return false;
  const auto route = route_of_health_row(row);
  if (batch.changes.routes.contains(row)) return fence.allows(route) || is_job_route(route);
  // Relays that share the partitions clean up their own reports.
  return batch.changes.cleanup_at && fence.allows(route) &&
         (writer == options_.relay || !fence.is_sender(writer, route));
}

Result<void> RouteRecorder::write_outage(Tables& tables, const std::string& route,
                                         const Outage& outage, const ReportFence& fence,
                                         Timestamp steady_epoch) const {
  const auto* const own = configured(route);
  SqlValue next_probe_at;
  if (outage.probe_at) next_probe_at = on_database_clock(steady_epoch, *outage.probe_at);
  SqlParameters parameters{{":route", route},
                           {":state", std::string(state_for_code(outage.code))},
                           {":code", outage.code},
                           {":detail", outage.detail},
                           {":address", own == nullptr ? std::string() : own->address},
                           {":relay", options_.relay},
                           {":next_probe_at", next_probe_at},
                           {":reported_at", on_database_clock(steady_epoch, clock_.steady())},
                           {":since", on_database_clock(steady_epoch, outage.since)},
                           {":tokens", fence.tokens()}};
  return tables.execute_queued("health_set", std::move(parameters));
}

}  // namespace postrider::inspect
