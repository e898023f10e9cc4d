#include "runtime/routes/route_recorder.hpp"

#include <algorithm>
#include <utility>

#include "runtime/routes/health_report.hpp"
#include "runtime/routes/stored_routes.hpp"

namespace postrider::inspect {
namespace {

constexpr milliseconds write_timeout{2000};
// A route that flaps causes at most two writes a second.
constexpr milliseconds write_interval{500};
constexpr milliseconds retry_interval{2000};
constexpr milliseconds unavailable_interval{60'000};
// A new relay gets this long to find a destination down itself, which keeps the outage's start.
constexpr milliseconds cleanup_delay{2000};
constexpr std::string_view behind_code = "behind";

std::string_view state_for_code(std::string_view code) {
  if (code == "throttled" || code == behind_code) return route_state::throttled;
  return code == "route_suspect" ? route_state::failing : route_state::down;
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
Result<RecordedRoutes> with_routes_of_others(Tables& tables, RecordedRoutes routes) {
  const auto stored = runtime::read_stored_routes(tables);
  if (!stored) return stored.error();
  for (const auto& [owner, group] : *stored) {
    for (const auto& route : group.routes) {
      const auto is_it = [&](const RecordedRoute& each) { return each.route.name == route.name; };
      if (!route.job && std::ranges::none_of(routes, is_it))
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
  } else if (!notice.route.empty()) {
    changes_.routes.insert(notice.route);  // The lease of one route outdates only its report.
  } else {
    const auto now = clock_.steady();
    if (!changes_.lease_gained_at) changes_.lease_gained_at = now;
    changes_.cleanup_at = now + cleanup_delay;
  }
  wake();
}

void RouteRecorder::note_outage(const Notice& notice) {
  const auto now = clock_.steady();
  auto& outage = outages_.try_emplace(notice.route, Outage{"", "", now, {}}).first->second;
  if (notice.code != outage.code || !notice.detail.empty()) outage.detail = notice.detail;
  outage.code = notice.code;
  outage.probe_at = notice.wait ? std::optional<Instant>(now + *notice.wait) : std::nullopt;
  changes_.routes.insert(notice.route);
}

Result<service::Next> RouteRecorder::step(const service::Context& context) {
  if (check_at_ <= context.now()) check_at_ = context.now() + options_.check_absences();
  const auto due = write_due_at().value_or(Instant::max());
  if (due > context.now()) return service::Next::at(std::min(due, check_at_));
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
    batch = {std::exchange(changes_, {}), outages_};
    if (!is_last && batch.changes.cleanup_at > clock_.steady())
      std::swap(changes_.cleanup_at, batch.changes.cleanup_at);
  }
  const auto written = transact(*options_.connect(), Deadline::after(write_timeout),
                                [&](Tables& tables) { return write(tables, batch); });
  has_failed_ = !written;
  auto pause = write_interval;
  if (has_failed_) {
    put_back(batch.changes);
    const bool unavailable = is_table_unavailable(written.error());
    if (unavailable && !std::exchange(has_reported_, true))
      options_.on_unavailable(written.error());
    pause = unavailable ? unavailable_interval : retry_interval;
  }
  earliest_write_ = clock_.steady() + pause;
}

void RouteRecorder::put_back(const Changes& changes) {
  const MutexLock lock(mutex_);
  changes_.routes.insert(changes.routes.begin(), changes.routes.end());
  if (changes.lease_gained_at) changes_.lease_gained_at = changes.lease_gained_at;
  if (!changes_.cleanup_at) changes_.cleanup_at = changes.cleanup_at;
}

Result<void> RouteRecorder::write(Tables& tables, const Batch& batch) const {
  const auto& changes = batch.changes;
  const auto epoch = POSTRIDER_TRY(measure_steady_epoch(tables, clock_));
  if (changes.lease_gained_at) {
    // SQLite stores routed_at in whole milliseconds.
    const Timestamp started_at =
        std::chrono::floor<milliseconds>(on_database_clock(epoch, *changes.lease_gained_at));
    const auto routes = POSTRIDER_TRY(with_routes_of_others(tables, options_.routes));
    POSTRIDER_TRY(record_routes(tables, routes, options_.relay, started_at));
  }
  const auto stored = POSTRIDER_TRY(tables.values<std::string>("health_routes"));
  std::vector<std::string> leased;  // The holders of these routes report on them.
  if (!stored.empty()) leased = POSTRIDER_TRY(tables.values<std::string>("places_leased"));
  for (const auto& route : stored) {
    const auto name = route.substr(route.starts_with(behind_prefix) ? behind_prefix.size() : 0);
    const bool affected = (changes.cleanup_at && std::ranges::count(leased, name) == 0) ||
                          changes.routes.contains(route);
    if (!affected || batch.outages.contains(route)) continue;
    POSTRIDER_TRY(tables.execute("health_delete", {{":route", route}}));
  }
  for (const auto& [route, outage] : batch.outages) {
    if (!changes.routes.contains(route)) continue;
    POSTRIDER_TRY(
        write_outage(tables, route, outage, std::ranges::count(stored, route) > 0, epoch));
  }
  return {};
}

Result<void> RouteRecorder::write_outage(Tables& tables, const std::string& route,
                                         const Outage& outage, bool exists,
                                         Timestamp steady_epoch) const {
  const auto configured = std::ranges::find_if(
      options_.routes, [&](const RecordedRoute& each) { return each.route.name == route; });
  SqlValue next_probe_at;
  if (outage.probe_at) next_probe_at = on_database_clock(steady_epoch, *outage.probe_at);
  SqlParameters parameters{
      {":route", route},
      {":state", std::string(state_for_code(outage.code))},
      {":code", outage.code},
      {":detail", outage.detail},
      {":address", configured == options_.routes.end() ? std::string() : configured->address},
      {":relay", options_.relay},
      {":next_probe_at", next_probe_at},
      {":reported_at", on_database_clock(steady_epoch, clock_.steady())}};
  if (!exists) parameters.push_back({":since", on_database_clock(steady_epoch, outage.since)});
  POSTRIDER_TRY(tables.execute(exists ? "health_update" : "health_insert", std::move(parameters)));
  return {};
}

}  // namespace postrider::inspect
