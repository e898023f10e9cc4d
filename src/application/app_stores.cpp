#include "application/app_stores.hpp"

#include <algorithm>
#include <deque>
#include <utility>
#include <vector>
#include "config/stores.hpp"
#include "runtime/monitoring/telemetry.hpp"
#include "runtime/stores/store_metrics.hpp"

namespace postrider::app_parts {

std::shared_ptr<State> AppStores::open(const std::string& name) {
  {
    const MutexLock lock(mutex_);
    if (const auto found = open_.find(name); found != open_.end()) return found->second;
  }
  if (const auto fault = config::store_name_fault(name))
    throw Exception(runtime::config_error(*fault));
  const auto& listing = all_.session.settings().stores;
  if (listing.query.empty() && std::ranges::count(config::listed_stores(listing), name) == 0) {
    throw Exception(runtime::config_error("[stores] has no store '" + name +
                                          "'. Add it to stores.names or stores.urls."));
  }
  auto loaded = config::load_store(*all_.session.loaded().for_each_store, name);
  throw_faults(loaded.problems);
  loaded.settings.receive.consumer = all_.name();
  runtime::Session session;
  session.use(std::move(loaded), all_.session.path());
  session.open_backend(pools()(session.settings().store, session.settings().pool)).value();
  session.check_backend().value();
  runtime::check_telemetry(session.settings()).value();
  const auto opened = std::make_shared<State>(all_, std::move(session));

  const MutexLock lock(mutex_);
  // The application can name stores that the query does not find.
  if (open_.size() > failures_.size() + config::max_stores)
    std::erase_if(open_, [](const auto& entry) { return entry.second.use_count() == 1; });
  return open_.try_emplace(name, opened).first->second;
}

void AppStores::close_all() {
  const MutexLock lock(mutex_);
  open_.clear();
}

std::set<std::string> AppStores::names() {
  auto list = runtime::list_stores(all_.session, pools());
  if (list.failure) throw Exception(*list.failure);
  return std::move(list.names);
}

runtime::PoolSource AppStores::pools() {
  return [this](const std::string& url, const PoolOptions& options) {
    const MutexLock lock(mutex_);
    std::erase_if(pools_, [](const auto& entry) { return entry.second.expired(); });
    auto pool = pools_[url].lock();
    if (!pool) pools_[url] = pool = make_connection_pool(options);
    return pool;
  };
}

std::string AppStores::set_failure(const std::string& name, const std::string& why) {
  const MutexLock lock(mutex_);
  auto previous = std::exchange(failures_[name], why);
  sampling_.count = static_cast<int>(failures_.size());
  return previous;
}

void AppStores::remove(const std::string& name) {
  decltype(open_)::node_type closing;  // It outlives the lock, because closing does I/O.
  const MutexLock lock(mutex_);
  closing = open_.extract(name);
  failures_.erase(name);
}

void AppStores::set_discovery_error(const std::string& error) {
  const MutexLock lock(mutex_);
  discovery_error_ = error;
}

AppHealth AppStores::health() const {
  const auto stores = served();
  const auto listing = discovery_error();
  AppHealth health{stores.empty(), stores.empty() && listing == "", ""};
  for (const auto& [name, state] : stores) {
    health.live |= !state || state->health.live();
    health.ready |= state && !state->health.not_ready();
  }
  if (all_.stop.stop_requested()) return {health.live, false, "stopping"};
  if (!health.ready) health.problem = listing ? "no store is ready" : "starting";
  return health;
}

std::string AppStores::metrics() const {
  const auto stores = served();
  for (const auto& [name, state] : stores) {
    if (state) state->sampler->watch();
  }
  std::deque<observe::Metrics> gauges(1);
  gauges.front().set(runtime::stores_listed, discovery_error() == "" ? 1 : 0);
  std::vector<std::pair<std::string, const observe::Metrics*>> sets{{"", &gauges.front()}};
  for (const auto& [name, state] : stores) {
    auto& own = gauges.emplace_back();
    own.set(runtime::store_ready, state && !state->health.not_ready() ? 1 : 0);
    sets.emplace_back(name, &own);
    if (!state) continue;
    observe::add_gauges(state->sampler->latest().sample, own);
    sets.emplace_back(name, &state->metrics);
  }
  return observe::Metrics::text_of(sets);
}

std::map<std::string, std::shared_ptr<State>> AppStores::served() const {
  std::map<std::string, std::shared_ptr<State>> stores;
  const MutexLock lock(mutex_);
  for (const auto& [name, failure] : failures_) {
    const auto found = failure.empty() ? open_.find(name) : open_.end();
    stores.emplace(name, found == open_.end() ? nullptr : found->second);
  }
  return stores;
}

std::optional<std::string> AppStores::discovery_error() const {
  const MutexLock lock(mutex_);
  return discovery_error_;
}

}  // namespace postrider::app_parts
