#include "store/sqlite/connection/sqlite_commit_watch.hpp"

#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <climits>

#include "base/system.hpp"

namespace postrider::store::sqlite {

bool SqliteCommitWatch::arm(const std::string& log) {
  // The same file gives the same number: it is a new one only when the log was made anew.
  const int watch = os::watch_writes(watcher_, log);
  const bool fresh = watch >= 0 && watch != watch_;
  watch_ = watch;
  return fresh;
}

SqliteCommitWatch::Woken SqliteCommitWatch::wait(milliseconds patience) {
  std::array<pollfd, 2> fds = {pollfd{bell_.descriptor(), POLLIN, 0},
                               pollfd{watcher_.get(), POLLIN, 0}};
  if (!os::can_watch_files()) patience = std::min(patience, portable_poll_interval);
  const auto longest = std::min<milliseconds::rep>(patience.count(), INT_MAX);
  // An interrupted wait is a short one. A negative descriptor is passed over.
  ::poll(fds.data(), fds.size(), static_cast<int>(longest));
  if ((fds[0].revents & POLLIN) != 0) {
    // A write stays for the next wait: who is woken to stop does not look for work.
    bell_.silence();
    return Woken::by_wake;
  }
  return take_events() ? Woken::by_write : Woken::by_deadline;
}

bool SqliteCommitWatch::take_events() {
  if (!watcher_) return false;
  // Equal events in a row are one in the kernel's queue, so this is mostly a single read.
  std::array<char, 4096> events;
  bool any = false;
  while (::read(watcher_.get(), events.data(), events.size()) > 0)
    any = true;
  return any;
}

}  // namespace postrider::store::sqlite
