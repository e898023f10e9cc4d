#pragma once
/// \file
/// Runs blocking work on threads that exist only while there is work for them.

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>

#include <postrider/clock.hpp>

namespace postrider::service {

class Executor;

enum class Threading : std::uint8_t {
  /// The process has one set of shared threads. It grows whenever all of them are busy, so work
  /// that blocks delays no other. It ends with the last strand.
  shared,
  /// For work that blocks all the time. It must not use up the shared threads at a system limit.
  dedicated,
};

/// A function that runs when it is woken or due, and never on two threads at once. Two runs may be
/// on different threads.
///
/// Thread safety: any thread, but a strand must not stop, join or destroy itself.
class Strand {
 public:
  /// Returns how long to wait for a wake-up before the next run, or nothing if it has finished.
  using Body = std::function<std::optional<milliseconds>()>;
  static constexpr milliseconds until_woken = milliseconds::max();

  /// Nothing runs until it is woken. Throws `std::system_error` if it cannot get any thread.
  explicit Strand(Body body, Threading threading = Threading::shared);
  ~Strand();
  Strand(const Strand&) = delete;
  Strand& operator=(const Strand&) = delete;

  /// Asks for a run now, or for another one if it is running. Blocking: never.
  void wake() noexcept;
  /// Plans the first run. Requires: it has not been woken.
  void wake_after(milliseconds pause);
  /// Waits until the body says that it has finished.
  void join();
  /// Waits for the current run, and starts no other.
  void stop();
  /// Whether the system has refused a thread, so that work has had to wait. Of all strands that
  /// share threads, at most one is told each minute.
  [[nodiscard]] bool take_shortage();

 private:
  friend class Executor;
  struct State;

  const std::shared_ptr<Executor> executor_;
  const std::unique_ptr<State> state_;
};

}  // namespace postrider::service
