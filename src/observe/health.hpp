#pragma once
/// \file
/// Liveness and readiness of a process, judged by its own database calls.
///
/// A relay renews leases and a worker sends heartbeats even when idle, and both keep trying during
/// an outage. The coordinating thread asks for each of these calls, so when they cease, that thread
/// is stuck and a restart helps. When they fail, a restart would not help: live, but not ready.
///
/// Thread safety: any thread. Nothing here waits for I/O.

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include <postrider/clock.hpp>
#include <postrider/notice.hpp>

#include "base/mutex.hpp"

namespace postrider::observe {

/// What a supervisor asks of a process, or of one of its stores.
class Probes {
 public:
  virtual ~Probes() = default;
  [[nodiscard]] virtual bool live() const = 0;
  /// Why it is not ready, in fixed words; nothing when it is.
  [[nodiscard]] virtual std::optional<std::string_view> not_ready() const = 0;
};

class Health final : public Probes {
 public:
  /// `stall_after` is how long an expected call may be overdue. Ownership: borrows the clock.
  Health(milliseconds stall_after, const Clock& clock) : stall_after_(stall_after), clock_(clock) {}

  /// An engine starts that finishes a call at least once per `period`. Forgets the notices of
  /// its predecessor.
  void expect_calls(milliseconds period);
  void call_finished(bool succeeded);
  /// A relay stores its routes before its first lease. Until then, other relays pass a new route
  /// over, so the process is not ready, whatever its worker or its last relay has done.
  void set_storing_routes(bool is_storing);
  void notice(const Notice& notice);
  /// A receiver that cannot read from its broker is not ready.
  void set_source_failing(bool failing);
  void stopping();

  [[nodiscard]] bool live() const override;
  [[nodiscard]] std::optional<std::string_view> not_ready() const override;
  /// Routes whose destination is down, suspect or throttling, with the reason code.
  [[nodiscard]] std::map<std::string, std::string> open_circuits() const;

 private:
  const milliseconds stall_after_;
  const Clock& clock_;
  mutable Mutex mutex_;
  std::optional<milliseconds> period_ POSTRIDER_GUARDED_BY(mutex_);
  Instant last_call_ POSTRIDER_GUARDED_BY(mutex_);
  std::optional<bool> last_call_succeeded_ POSTRIDER_GUARDED_BY(mutex_);
  // Outlasts single successes: a database with a full disk still grants leases.
  bool store_failing_ POSTRIDER_GUARDED_BY(mutex_) = false;
  bool source_failing_ POSTRIDER_GUARDED_BY(mutex_) = false;
  bool is_storing_routes_ POSTRIDER_GUARDED_BY(mutex_) = false;
  bool stopping_ POSTRIDER_GUARDED_BY(mutex_) = false;
  std::map<std::string, std::string> open_circuits_ POSTRIDER_GUARDED_BY(mutex_);
};

/// Whether a notice says that a destination is in trouble, as opposed to paused by a person.
[[nodiscard]] bool opens_circuit(const Notice& notice);

}  // namespace postrider::observe
