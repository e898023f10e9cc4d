#include "observe/sampler.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "observe/census.hpp"
#include "observe/metrics.hpp"

namespace postrider::observe {
namespace {

constexpr std::chrono::minutes idle_after{15};  // longer than any sensible scrape interval
constexpr std::chrono::seconds scrape_patience{2};
constexpr std::int64_t exact_sample_rows = 5000;
constexpr int rest_factor = 10;
constexpr std::chrono::minutes longest_rest{1};  // and the greatest interval
constexpr int unwatched_rest_factor = 100;
constexpr std::chrono::minutes longest_unwatched_rest{15};
constexpr std::size_t most_history = 720;  // an hour at the default interval
constexpr int most_counts_together = 16;
constexpr milliseconds longest_turn{200};

}  // namespace

Result<Sample> take_sample(Operations& operations, JobOperations& jobs, Deadline deadline) {
  const auto at = system_clock().wall();
  EventFilter newest;
  newest.limit = 1;
  const auto page = operations.events(newest, std::nullopt, deadline);
  if (!page) return page.error();
  auto status = operations.bounded_status(exact_sample_rows, deadline);
  if (!status) return status.error();
  auto job_status = jobs.bounded_status(exact_sample_rows, deadline);
  if (!job_status) return job_status.error();
  return Sample{at, std::move(*status), std::move(*job_status),
                page->events.empty() ? 0 : page->events.front().seq.value()};
}

bool has_relay_work(const Status& status) {
  std::int64_t held = 0;
  for (const auto& row : status.routes) {
    if (row.route != enqueue_route && row.due + row.delayed + row.dispatched > 0) return true;
    held += row.held;
  }
  return status.events.unrouted > held;
}

std::optional<milliseconds> lag_of(const Status& status) {
  auto lag = status.events.oldest_unrouted_age;
  for (const auto& route : status.routes)
    lag = std::max(lag, route.oldest_due_age);
  return lag;
}

Trend trend_between(const Sample& earlier, const Sample& later) {
  const auto seconds = in_seconds(later.at - earlier.at);
  const auto rate = [seconds](std::int64_t count) {
    return count > 0 && seconds > 0 ? static_cast<double>(count) / seconds : 0;
  };
  // The bound holds where `seq` jumps, as after a purge that left the table empty.
  const auto written = std::min(later.newest_seq - earlier.newest_seq, later.status.events.total);
  const auto growth = later.status.events.unrouted - earlier.status.events.unrouted;
  Trend trend{later.at, lag_of(later.status).value_or(milliseconds(0)), rate(written),
              rate(written - growth)};
  for (const auto& counts : later.status.routes) {
    if (counts.route.empty()) continue;
    trend.routes[counts.route] = {counts.oldest_due_age.value_or(milliseconds(0)),
                                  counts.due + counts.delayed + counts.dispatched, counts.failed};
  }
  // While no route can send, the relay leaves events unrouted, and it is not known whose they are.
  auto unread = later.status.events.unrouted;
  for (const auto& counts : later.status.routes)
    unread -= counts.held;
  std::set<std::string> stopped(later.status.paused_routes.begin(),
                                later.status.paused_routes.end());
  for (const auto& health : later.route_health)
    stopped.insert(health.route);
  for (const auto& name : stopped) {
    if (unread <= 0) break;
    auto& route = trend.routes[name];
    route.waiting += unread;
    route.lag = std::max(route.lag, later.status.events.oldest_unrouted_age.value_or(route.lag));
  }
  for (const auto& [route, count] : later.confirmed) {
    const auto before = earlier.confirmed.find(route);
    const auto added = count - (before == earlier.confirmed.end() ? 0 : before->second);
    trend.routes[route].delivered_per_second = rate(static_cast<std::int64_t>(added));
  }
  return trend;
}

Sampler::Sampler(std::unique_ptr<Operations> operations, std::unique_ptr<JobOperations> jobs,
                 SamplerOptions options, const Clock& clock)
    : Service("sampler"),
      operations_(std::move(operations)),
      jobs_(std::move(jobs)),
      options_(std::move(options)),
      clock_(clock),
      // The first count that nobody has asked for does not compete with the start of the process.
      due_{{}, {}, clock.steady() + options_.interval + (stores() - 1) * longest_turn} {
  if (options_.health != nullptr) {
    wanted_until_ = Instant::max();
    invalidate();
  }
}

Sampler::Snapshot Sampler::snapshot() {
  auto taken = latest();
  const MutexLock lock(mutex_);
  if (has_passed(std::exchange(followed_until_, clock_.steady() + longest_rest))) wake();
  taken.history = snapshot_.history;
  return taken;
}

void Sampler::watch() {
  const MutexLock lock(mutex_);
  if (has_passed(wanted_until_)) {  // what is left from before the pause is stale
    snapshot_.sample.reset();
    snapshot_.error.clear();
    if (!keeps_history_) {
      snapshot_.history.clear();
      trend_base_.reset();
    }
    request_count();
  }
  wanted_until_ = std::max(wanted_until_, clock_.steady() + idle_after);
}

Sampler::Snapshot Sampler::latest() {
  watch();
  const MutexLock lock(mutex_);
  while (!has_passed(readers_wait_until_))
    changed_.wait_for(mutex_,
                      std::chrono::ceil<milliseconds>(readers_wait_until_ - clock_.steady()));
  return {snapshot_.sample, snapshot_.error, {}};
}

void Sampler::retire() {
  is_retired_ = true;
  wake();
}

void Sampler::invalidate() {
  const MutexLock lock(mutex_);
  if (!has_passed(wanted_until_)) request_count();
}

void Sampler::keep_history() {
  const MutexLock lock(mutex_);
  keeps_history_ = true;
  wake();
}

void Sampler::request_count() {
  requested_ = true;
  readers_wait_until_ = clock_.steady() + scrape_patience;
  wake();
}

Result<service::Next> Sampler::step(const service::Context& /*context*/) {
  if (is_retired_) return service::Next::done();
  const auto turn = take_turn();
  if (const auto* next = std::get_if<service::Next>(&turn)) return *next;
  count(std::get<Turn>(turn));
  return service::Next::at_once();
}

std::variant<Sampler::Turn, service::Next> Sampler::take_turn() {
  const MutexLock lock(mutex_);
  const bool watched = requested_ || !has_passed(wanted_until_);
  if (!watched && !keeps_history_) return service::Next::when_woken();
  auto next = watched ? due_.watched : due_.unwatched;
  if (!has_passed(followed_until_)) next = due_.followed;
  if (!requested_ && !has_passed(next)) return service::Next::at(next);
  if (!may_begin()) return service::Next::at(clock_.steady() + stores() * milliseconds(1) / 2);
  requested_ = false;
  return watched ? Turn::full_count : Turn::history_only;
}

/// Hundreds of counts at once would all time out. One that hangs delays the next only briefly.
bool Sampler::may_begin() {
  if (stores() <= most_counts_together || !has_passed(followed_until_)) return true;
  auto until = options_.stores->busy_until.load();
  return has_passed(until) &&
         options_.stores->busy_until.compare_exchange_strong(until, clock_.steady() + longest_turn);
}

void Sampler::count(Turn turn) {
  const auto begun = clock_.steady();
  const auto deadline = Deadline::after(options_.store_timeout);
  auto sample = take_sample(*operations_, *jobs_, deadline);
  if (sample && options_.metrics != nullptr)
    sample->confirmed = options_.metrics->confirmed_by_route();
  if (sample && options_.tables && turn == Turn::full_count) {
    add_census(*options_.tables, *sample, deadline);
    if (options_.add_figures) options_.add_figures(options_.tables, deadline, *sample);
  }
  const auto ended = clock_.steady();
  const auto rest = [&](int factor, std::chrono::minutes longest) {
    return std::clamp<Instant::duration>((ended - begun) * factor, options_.interval, longest);
  };
  if (options_.stores != nullptr) options_.stores->busy_until = ended;
  due_ = {ended + rest(rest_factor, longest_rest),
          ended + rest(rest_factor * stores(), longest_rest),
          ended + rest(unwatched_rest_factor * stores(), longest_unwatched_rest)};
  is_failing_ = !sample;
  if (options_.health != nullptr) options_.health->call_finished(sample.ok());
  publish(std::move(sample), turn);
}

void Sampler::publish(Result<Sample> sample, Turn turn) {
  const MutexLock lock(mutex_);
  if (turn == Turn::full_count) {
    snapshot_.error = sample ? "" : sample.error().message;
    snapshot_.sample = sample ? std::optional(*sample) : std::nullopt;
  }
  // A count out of turn is too close to the one before it to give a rate.
  if (sample &&
      (!trend_base_ || std::chrono::abs(sample->at - trend_base_->at) >= options_.interval)) {
    if (trend_base_) snapshot_.history.push_back(trend_between(*trend_base_, *sample));
    if (snapshot_.history.size() > most_history) snapshot_.history.pop_front();
    trend_base_ = std::move(*sample);
  }
  if (!requested_) readers_wait_until_ = {};
  changed_.notify_all();
}

}  // namespace postrider::observe
