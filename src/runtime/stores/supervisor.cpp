#include "runtime/stores/supervisor.hpp"

#include <algorithm>
#include <condition_variable>
#include <map>
#include <mutex>
#include <set>
#include <stop_token>
#include <utility>

#include "config/stores.hpp"
#include "runtime/stores/open_work.hpp"
#include "service/runner.hpp"
#include "tables/tables.hpp"

namespace postrider::runtime {
namespace {

constexpr service::Backoff store_restart{milliseconds(1000), milliseconds(10'000)};
/// Stores that started together would overload a database that they share, and then poll in step.
constexpr milliseconds store_start_gap{100};

/// What a reload replaces.
struct Generation : StoreHost::Configuration {
  explicit Generation(const Configuration& current) : Configuration(current) {}

  void await_start(const std::stop_token& stop) {
    std::unique_lock lock(mutex);
    const auto start = last_start =
        std::max(last_start + store_start_gap, std::chrono::steady_clock::now());
    std::condition_variable_any().wait_until(lock, stop, start, [] { return false; });
  }

  std::mutex mutex;
  std::chrono::steady_clock::time_point last_start;
};

Result<OpenWork> open_work_of(const Session& all, const std::string& name,
                              const PoolSource& pools) {
  auto request = *all.loaded().for_each_store;
  request.destinations = false;  // Their secrets may be gone already.
  Session session;
  session.use(config::load_store(request, name), all.path());
  if (!session.loaded().problems.empty()) return OpenWork();
  POSTRIDER_TRY(session.open_backend(pools(session.settings().store, session.settings().pool)));
  auto tables = tables_of(session).until(session.deadline());
  return count_open_work(tables);
}

/// Each step is one run of the store.
class SupervisedStore final : public service::Service {
 public:
  SupervisedStore(const std::string& store, StoreHost& host, IdentityGate& identities)
      : Service(store, service::Threading::dedicated), host_(host), identities_(identities) {}

  /// Ends a run of another generation. Without a generation, the store ends for good.
  void follow(const std::shared_ptr<Generation>& generation) {
    const MutexLock lock(mutex_);
    if (generation_ == generation) return;
    if (!generation) removed_from_ = generation_;
    generation_ = generation;
    stop_.request_stop();
    wake();
  }

  Result<service::Next> step(const service::Context& context) override {
    std::stop_source stop;
    const auto generation = begin(stop);
    if (!generation) return service::Next::done();
    const std::stop_callback forward(context.stop, [&stop] { stop.request_stop(); });
    generation->await_start(stop.get_token());
    if (stop.stop_requested()) return service::Next::at_once();
    observe::Log log(*generation->log, name());
    const auto begun_at = context.now();
    const auto why = host_.serve({*generation->all, name(), log, identities_, stop.get_token()});
    if (stop.stop_requested()) return service::Next::at_once();
    identities_.note_failure(name());
    if (host_.set_failure(name(), why) != why)
      log.write(Severity::error, "store_not_served", {{"detail", why}});
    if (context.now() > begun_at + store_restart.longest) failures_ = 0;
    return service::Next::at(context.now() + store_restart.after(++failures_));
  }

  void finish(const service::Context& /*context*/) override {
    identities_.forget(name());
    host_.remove_store(name());
    if (const auto last = removed_from()) report_work_left(*last);
  }

 private:
  std::shared_ptr<Generation> begin(const std::stop_source& stop) {
    const MutexLock lock(mutex_);
    stop_ = stop;
    return generation_;
  }

  std::shared_ptr<Generation> removed_from() {
    const MutexLock lock(mutex_);
    return removed_from_;
  }

  /// No check or metric covers the store from now on. One that was dropped has nothing to report.
  void report_work_left(const Generation& last) {
    const auto work = open_work_of(*last.all, name(), host_.pools());
    if (work ? work->empty() : work.error().disposition != Disposition::retry) return;
    const auto left = work ? "still has " + work->text() : "cannot be asked for its open work";
    observe::Log(*last.log, name())
        .write(Severity::warning, "store_removed_with_work",
               {{"detail", "this store is no longer served or monitored, but it " + left +
                               ". List it again until its work is done."}});
  }

  StoreHost& host_;
  IdentityGate& identities_;
  std::uint32_t failures_ = 0;
  Mutex mutex_;
  std::shared_ptr<Generation> generation_ POSTRIDER_GUARDED_BY(mutex_);
  std::shared_ptr<Generation> removed_from_ POSTRIDER_GUARDED_BY(mutex_);
  std::stop_source stop_ POSTRIDER_GUARDED_BY(mutex_);
};

/// Each step finds the stores, and starts and ends the difference.
class StoreSupervisor final : public service::Service {
 public:
  explicit StoreSupervisor(std::shared_ptr<StoreHost> host)
      : Service("stores", service::Threading::dedicated), host_(std::move(host)) {}

  Result<service::Next> step(const service::Context& context) override {
    const std::stop_callback forward(context.stop, [this] { runner_.request_stop(); });
    const auto current = host_->configuration();
    if (!generation_ || generation_->all != current.all)
      generation_ = std::make_shared<Generation>(current);
    const auto& settings = current.all->settings().stores;
    const auto listed = config::listed_stores(settings);
    if (settings.query.empty()) found_.clear();
    serve(listed);  // These do not wait for the query.
    auto list = list_stores(*current.all, host_->pools());
    for (const auto& store : listed)
      list.names.erase(store);
    if (!list.failure) found_ = std::move(list.names);
    if (!context.stop.stop_requested()) serve(listed);
    report(list);
    const auto pause = list.failure ? store_restart.longest : settings.query_interval;
    return service::Next::at(context.now() + std::min(pause, settings.query_interval));
  }

  void finish(const service::Context& /*context*/) override { runner_.stop(); }

 private:
  void serve(const std::vector<std::string>& listed) {
    auto wanted = found_;
    wanted.insert(listed.begin(), listed.end());
    std::erase_if(stores_, [&](const auto& entry) {
      const bool stays = wanted.contains(entry.first);
      entry.second->follow(stays ? generation_ : nullptr);
      if (!stays)
        generation_->log->write(Severity::info, "store_removed", {{"store", entry.first}});
      return !stays;
    });
    // One that comes back while it is still ending waits for the next step.
    std::erase_if(wanted, [&](const auto& store) {
      return stores_.contains(store) || runner_.is_running(store);
    });
    // The first to start already sees the others, with which it may have to compare its identity.
    for (const auto& store : wanted) {
      identities_.expect(store);
      host_->add_store(store);
    }
    for (const auto& store : wanted)
      add(store);
  }

  void add(const std::string& store) {
    auto supervised = std::make_shared<SupervisedStore>(store, *host_, identities_);
    supervised->follow(generation_);
    if (const auto started = runner_.start(supervised); !started)
      return report_shortage(store, started.error());
    stores_.emplace(store, std::move(supervised));
  }

  void report(const StoreList& list) {
    auto& log = *generation_->log;
    const auto error = list.failure ? list.failure->message : "";
    if (std::exchange(discovery_error_, error) != error && list.failure)
      log.write(Severity::error, "stores_query_failed", {{"detail", error}});
    host_->set_discovery_error(error);
    identities_.note_listed();
    if (list.failure) return;
    for (const auto& message : list.skipped) {
      if (std::ranges::count(skipped_, message) == 0)
        log.write(Severity::error, "store_not_served", {{"detail", message}});
    }
    skipped_ = list.skipped;
    if (std::exchange(emptiness_, list.emptiness).empty() && !emptiness_.empty())
      log.write(Severity::warning, "stores_query_empty", {{"detail", emptiness_}});
  }

  /// The system has refused a thread, a file or memory. Thread safety: any thread.
  void report_shortage(const std::string& store, const Error& error) {
    identities_.note_failure(store);
    host_->set_failure(store, error.message);
    first_log_->write(Severity::error, "store_not_served",
                      {{"store", store}, {"detail", error.message}});
  }

  const std::shared_ptr<StoreHost> host_;
  const std::shared_ptr<observe::Log> first_log_ = host_->configuration().log;
  IdentityGate identities_;
  std::string discovery_error_;
  std::shared_ptr<Generation> generation_;
  std::set<std::string> found_;  ///< by the last query that has succeeded
  std::vector<std::string> skipped_;
  std::string emptiness_;
  std::map<std::string, std::shared_ptr<SupervisedStore>> stores_;
  service::Runner runner_{system_clock(),
                          {std::bind_front(&StoreSupervisor::report_shortage, this)}};
};

}  // namespace

std::shared_ptr<service::Service> supervise_stores(std::shared_ptr<StoreHost> host) {
  return std::make_shared<StoreSupervisor>(std::move(host));
}

}  // namespace postrider::runtime
