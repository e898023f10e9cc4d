#pragma once
#include <pthread.h>

#include <cerrno>
#include <csignal>

#include "base/system.hpp"

namespace postrider {

/// While it lives, a reader that went away is an error of the write and not the end of the process.
/// The signal is kept from this thread only, as a library must not change the process's handlers.
class SigpipeGuard {
 public:
  SigpipeGuard() {
    sigemptyset(&pipe_);
    sigaddset(&pipe_, SIGPIPE);
    sigset_t pending;
    sigpending(&pending);
    was_pending_ = sigismember(&pending, SIGPIPE) == 1;
    pthread_sigmask(SIG_BLOCK, &pipe_, &before_);
  }
  /// Code that also runs on macOS names the descriptor to which it writes.
  explicit SigpipeGuard(int descriptor) : SigpipeGuard() { os::confine_sigpipe(descriptor); }
  ~SigpipeGuard() {
    if (!was_pending_) os::discard_sigpipe();
    pthread_sigmask(SIG_SETMASK, &before_, nullptr);
  }
  SigpipeGuard(const SigpipeGuard&) = delete;
  SigpipeGuard& operator=(const SigpipeGuard&) = delete;

 private:
  sigset_t pipe_{};
  sigset_t before_{};
  bool was_pending_ = false;
};

}  // namespace postrider
