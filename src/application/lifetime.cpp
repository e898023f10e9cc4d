// What an app does when it is destroyed, and when its process forks or exits.

#include <openssl/crypto.h>
#include <pthread.h>
#include <unistd.h>

#include <algorithm>
#include <mutex>
#include <utility>
#include "application/app_stores.hpp"

namespace postrider::app_parts {
namespace {

// Static objects are destroyed in reverse order, so a global app outlives whatever was first used
// after its construction. Ours are never destroyed. This runs before the application's globals are
// constructed, and takes care of those in other libraries.
[[gnu::constructor(101)]] void outlive_global_apps() {
  OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, nullptr);
}

struct AppsOfProcess {
  std::mutex mutex;  ///< It is held during a fork, so that the child finds it free.
  std::set<State*> alive;
  /// What another process or thread still uses. Destroying it would close their connections.
  std::vector<std::shared_ptr<const void>> abandoned;
};

AppsOfProcess& apps_of_process() {
  static auto& apps = *new AppsOfProcess;
  return apps;
}

// SQLite's locks are wrong in a child that has inherited an open connection, even an unused one.
void prepare_fork() {
  apps_of_process().mutex.lock();
  for (auto* const state : apps_of_process().alive) {
    if (state->process == ::getpid() &&
        state->connections.dialect().value_or(SqlDialect::sqlite) == SqlDialect::sqlite)
      state->connections.pool().close_idle();
  }
}

void finish_fork() {
  apps_of_process().mutex.unlock();
}

/// Returns false if `run` is still active, as when a handler has called `exit`.
bool end_run(State& state) {
  if (!state.has_started || state.run_ended.wait_for(milliseconds(0)) == std::future_status::ready)
    return true;
  if (state.runs_in_parent || HandlerScope::current() != nullptr ||
      state.run_thread == std::this_thread::get_id())
    return false;
  state.stop.request_stop();
  const auto& worker = state.session.settings().worker;
  return state.run_ended.wait_for(worker.grace + worker.hard_grace + worker.store_timeout) ==
         std::future_status::ready;
}

}  // namespace

std::unique_ptr<State> State::create(AppOptions given, const std::optional<std::string>& name) {
  [[maybe_unused]] static const int registered =
      ::pthread_atfork(prepare_fork, finish_fork, finish_fork);
  auto state = std::make_unique<State>(std::move(given), name);
  const std::lock_guard lock(apps_of_process().mutex);
  state->process = ::getpid();
  apps_of_process().alive.insert(state.get());
  return state;
}

void State::destroy(std::unique_ptr<State>& state) {
  if (!state) return;
  const bool is_unused = state->process == ::getpid() && end_run(*state);
  auto ending = std::move(state);  // Handlers could use the app until here.
  const std::lock_guard lock(apps_of_process().mutex);
  apps_of_process().alive.erase(ending.get());
  if (!is_unused) apps_of_process().abandoned.emplace_back(std::move(ending));
}

State& State::of(const App& app) {
  auto& state = *app.state_;
  if (state.process == ::getpid()) return state;
  const std::lock_guard lock(apps_of_process().mutex);
  if (state.process == ::getpid()) return state;
  auto& abandoned = apps_of_process().abandoned;
  abandoned.insert(abandoned.end(), {std::make_shared<runtime::Session>(state.session),
                                     state.sampler, state.connections.replace_pool()});
  if (state.stores) {
    abandoned.push_back(std::exchange(state.stores, std::make_shared<AppStores>(state)));
  } else {
    state.session.open_backend().value();
  }
  state.sampler = state.make_sampler();
  state.is_sampling = false;
  state.runs_in_parent = state.has_started;
  state.process = ::getpid();
  return state;
}

bool State::has_unnamed_neighbour() const {
  const std::lock_guard lock(apps_of_process().mutex);
  return std::ranges::any_of(apps_of_process().alive, [this](const State* other) {
    return (other->name().empty() || other->name() == unnamed_app) && other->has_subscribed &&
           other->session.settings().store == session.settings().store;
  });
}

}  // namespace postrider::app_parts
