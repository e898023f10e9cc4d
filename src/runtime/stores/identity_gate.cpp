#include "runtime/stores/identity_gate.hpp"

#include <algorithm>
#include <thread>
#include <vector>

namespace postrider::runtime {

void IdentityGate::expect(const std::string& store) {
  const MutexLock lock(mutex_);
  stores_.try_emplace(store);
}

void IdentityGate::forget(const std::string& store) {
  const auto last = session_of(store);  // Its connections are closed without the lock.
  const MutexLock lock(mutex_);
  stores_.erase(store);
}

void IdentityGate::note_failure(const std::string& store) {
  const MutexLock lock(mutex_);
  stores_[store].has_failed = true;
}

void IdentityGate::note_listed() {
  const MutexLock lock(mutex_);
  is_listed_ = true;
}

Result<void> IdentityGate::pass(const Session& session, observe::Log& log,
                                const std::stop_token& stop) {
  {
    auto copy = std::make_shared<const Session>(session);
    const MutexLock lock(mutex_);
    stores_[session.settings().store_name].session.swap(copy);
  }
  const auto await_others = [&]() -> Result<void> {
    while (!have_all_answered()) {
      if (stop.stop_requested()) return config_error("stopped");  // Nobody logs it.
      std::this_thread::sleep_for(milliseconds(100));
    }
    return {};
  };
  const bool is_in_keys = POSTRIDER_TRY(claims_.claim(session, await_others));
  if (!is_in_keys) {
    log.write(Severity::warning, "identity_not_in_keys",
              {{"detail",
                "the keys of this store's sagas and adopted rows can collide with those of other "
                "stores. Run `postrider migrate`, and then `postrider identity enable`."}});
  }
  return {};
}

std::shared_ptr<const Session> IdentityGate::session_of(const std::string& store) const {
  const MutexLock lock(mutex_);
  const auto found = stores_.find(store);
  return found == stores_.end() ? nullptr : found->second.session;
}

bool IdentityGate::have_all_answered() const {
  std::vector<std::string> awaited;
  {
    const MutexLock lock(mutex_);
    if (!is_listed_) return false;
    for (const auto& [name, store] : stores_) {
      if (!store.has_failed) awaited.push_back(name);
    }
  }
  return std::ranges::all_of(awaited, [&](const auto& name) { return claims_.has_seen(name); });
}

}  // namespace postrider::runtime
