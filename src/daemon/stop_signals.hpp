#pragma once
#include <functional>
#include <memory>

#include <postrider/clock.hpp>

namespace postrider::cli {

/// SIGTERM, SIGINT and SIGQUIT as a request to stop: the first calls `request`, a second one that
/// comes a second or more later calls `hurry`, and without one, or a third, ends the process.
///
/// Made before any other thread, so that all of them inherit the blocked signals.
class StopSignals {
 public:
  /// With `reloads`, SIGHUP is a request to reload instead of the end of the process.
  explicit StopSignals(bool reloads = false);
  /// For a part of the process. It receives no signal, only what its host forwards.
  struct Forwarded {};
  explicit StopSignals(Forwarded /*unused*/);
  ~StopSignals();
  StopSignals(const StopSignals&) = delete;
  StopSignals& operator=(const StopSignals&) = delete;

  /// What the first signal does, and the second; called at once for those that have come already.
  /// Both are called from another thread and must stay valid until `forget`.
  void on_stop(std::function<void()> request, std::function<void()> hurry = {});
  /// What SIGHUP does, under the same rules. One that comes while nothing is set is kept.
  void on_reload(std::function<void()> reload);
  /// After this none of them is called any more.
  void forget();

  /// Waits for `patience` or for a signal; tells whether one has come.
  bool wait_for(milliseconds patience);

  /// These act like the first stop signal and like SIGHUP.
  void forward_stop();
  void forward_reload();

 private:
  class Watcher;
  std::unique_ptr<Watcher> watcher_;
};

}  // namespace postrider::cli
