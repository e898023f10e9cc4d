#include "engine/worker_identity.hpp"

#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <limits>
#include <set>
#include <string>

#include "base/mutex.hpp"
#include "base/system.hpp"

namespace postrider::engine {
namespace {

std::string host_name() {
  std::array<char, 256> name{};
  if (gethostname(name.data(), name.size() - 1) != 0) return {};
  return name.data();
}

struct StartsHere {
  Mutex mutex;
  std::set<WorkerId> ids POSTRIDER_GUARDED_BY(mutex);
};

StartsHere& starts_here() {
  static auto& starts = *new StartsHere;
  return starts;
}

bool is_of_this_process(WorkerId id) {
  auto& starts = starts_here();
  const MutexLock lock(starts.mutex);
  return starts.ids.contains(id);
}

}  // namespace

HostIdentity this_host() {
  const auto name = host_name();
  const auto boot = os::boot_id();
  const auto processes = os::process_namespace();
  return {name + "/" + boot + "/" + processes,
          !name.empty() && !boot.empty() && !processes.empty()};
}

std::int64_t this_process() noexcept {
  return getpid();
}

// `kill` asks the kernel: /proc may hide what belongs to other users.
bool is_gone(const WorkerInfo& other) {
  if (other.pid <= 0 || other.pid > std::numeric_limits<pid_t>::max()) return false;
  if (other.pid == this_process()) return !is_of_this_process(other.id);
  if (kill(static_cast<pid_t>(other.pid), 0) != 0) return errno == ESRCH;
  return os::is_zombie(other.pid);
}

OwnStart::~OwnStart() {
  if (!id_) return;
  auto& starts = starts_here();
  const MutexLock lock(starts.mutex);
  starts.ids.erase(*id_);
}

void OwnStart::set(WorkerId id) {
  if (id_ == id) return;
  auto& starts = starts_here();
  const MutexLock lock(starts.mutex);
  if (id_) starts.ids.erase(*id_);
  starts.ids.insert(id);
  id_ = id;
}

}  // namespace postrider::engine
