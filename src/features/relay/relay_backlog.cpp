#include "features/relay/relay_backlog.hpp"

#include <algorithm>

#include "base/try.hpp"
#include "features/status/status_view.hpp"

namespace postrider::cli {

Result<bool> is_work_left(const Session& session, const DrainReport& drain,
                          const PausedRoutes& paused) {
  if (drain.drained && paused.empty()) return false;
  const auto status =
      POSTRIDER_TRY(session.backend().operations()->bounded_status(0, session.deadline()));
  if (status.events.unrouted > total_of(status).held) return true;
  const auto is_unfinished = [&](const std::string& name) {
    if (drain.drained) return paused.contains(name);
    return std::ranges::any_of(session.settings().routes, [&](const auto& configured) {
      return configured.route.name == name && !configured.route.job;
    });
  };
  return std::ranges::any_of(status.routes, [&](const DeliveryCounts& counts) {
    return counts.due + counts.overdue > 0 && is_unfinished(counts.route);
  });
}

}  // namespace postrider::cli
