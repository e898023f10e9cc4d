#pragma once
/// \file
/// Objects that everybody in the process shares who asks with the same key.

#include <map>
#include <memory>
#include <string>

#include "base/mutex.hpp"

namespace postrider {

/// The object ends with its last owner. Each place of call has its own keys.
/// Thread safety: any thread.
template <class Shared, class Make>
std::shared_ptr<Shared> shared_in_process(const std::string& key, Make make) {
  // They are never destroyed, because a global object may still ask while the process exits.
  static auto& mutex = *new Mutex;
  static auto& all = *new std::map<std::string, std::weak_ptr<Shared>>;
  const MutexLock lock(mutex);
  std::erase_if(all, [](const auto& entry) { return entry.second.expired(); });
  auto shared = all[key].lock();
  if (!shared) all[key] = shared = make();
  return shared;
}

}  // namespace postrider
