#pragma once
/// \file
/// The three services that do the housekeeping, and what they share with the one that plans it.
/// Each is idle, and holds no connection, while the plan leaves its work to somebody else.

#include <array>
#include <cstdint>
#include <memory>
#include <optional>

#include <postrider/observer.hpp>

#include "base/mutex.hpp"
#include "core/housekeeping/housekeeping_plan.hpp"
#include "observe/log.hpp"
#include "runtime/session/session.hpp"
#include "service/service.hpp"

namespace postrider::housekeeping {

enum class Duty : std::uint8_t { recovery, schedules, retention };

/// Thread safety: any thread.
class Duties {
 public:
  struct Orders {
    core::HousekeepingPlan plan;
    /// False until the plan knows what other processes want. Only job recovery starts earlier.
    bool is_settled = false;
  };

  [[nodiscard]] Orders orders() const;
  void set_orders(Orders orders);

  /// Notes how a duty has fared, and wakes the planner if it has to publish that.
  void report(Duty duty, bool succeeded, Instant now);
  /// Returns when the duty failed last, unless it has succeeded since.
  [[nodiscard]] std::optional<Instant> failed_at(Duty duty) const;
  void set_planner(const std::shared_ptr<service::Service>& planner);

 private:
  mutable Mutex mutex_;
  Orders orders_ POSTRIDER_GUARDED_BY(mutex_);
  std::array<std::optional<Instant>, 3> failed_at_ POSTRIDER_GUARDED_BY(mutex_);
  std::weak_ptr<service::Service> planner_ POSTRIDER_GUARDED_BY(mutex_);
};

/// Ownership: `session`, `log` and `observer` must outlive the services.
struct DutyContext {
  const runtime::Session& session;
  observe::Log& log;
  Observer& observer;
  std::shared_ptr<Duties> duties;
};

[[nodiscard]] std::shared_ptr<service::Service> job_recovery_service(const DutyContext& context);
/// Returns null if no schedule is configured.
[[nodiscard]] std::shared_ptr<service::Service> schedule_service(const DutyContext& context);
[[nodiscard]] std::shared_ptr<service::Service> retention_service(const DutyContext& context);

}  // namespace postrider::housekeeping
