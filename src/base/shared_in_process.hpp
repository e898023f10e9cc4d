#pragma once
/// \file
/// Objects that everybody in the process shares who asks with the same key.

#include <unistd.h>

#include <atomic>
#include <map>
#include <memory>
#include <string>

#include "base/mutex.hpp"

namespace postrider {

/// Returns the one `T` of this process. The child of a fork gets a new one, because its parent's
/// may be locked by a thread that the child lacks, or count connections that it cannot use.
///
/// It is never destroyed, because a global object may still ask while the process exits.
template <class T>
T& one_per_process() {
  struct Owned {
    const pid_t process = ::getpid();
    T object;
  };
  static std::atomic<Owned*> current = nullptr;
  auto* owned = current.load();
  if (owned == nullptr || owned->process != ::getpid()) {
    auto fresh = std::make_unique<Owned>();
    if (current.compare_exchange_strong(owned, fresh.get())) owned = fresh.release();
  }
  return owned->object;
}

/// The object ends with its last owner. Each place of call has its own keys.
/// Thread safety: any thread.
template <class Shared, class Make>
std::shared_ptr<Shared> shared_in_process(const std::string& key, Make make) {
  struct Registry {
    Mutex mutex;
    std::map<std::string, std::weak_ptr<Shared>> all;
  };
  auto& [mutex, all] = one_per_process<Registry>();
  const MutexLock lock(mutex);
  std::erase_if(all, [](const auto& entry) { return entry.second.expired(); });
  auto shared = all[key].lock();
  if (!shared) all[key] = shared = make();
  return shared;
}

}  // namespace postrider
