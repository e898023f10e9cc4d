#include "core/housekeeping/housekeeping_plan.hpp"

#include <algorithm>
#include <cstddef>

namespace postrider::core {
namespace {

constexpr std::size_t events_period = 0;
static_assert(all_kept[events_period] == Kept::events);

milliseconds longer_period(milliseconds one, milliseconds other) {
  return one.count() == 0 || other.count() == 0 ? milliseconds(0) : std::max(one, other);
}

bool is_any_relay(const Registration& registration) {
  return registration.kind == ProcessKind::relay ||
         registration.kind == ProcessKind::relay_without_routes;
}

bool is_live_relay(const Registration& registration, Timestamp now) {
  return registration.kind == ProcessKind::relay && registration.live_until > now;
}

bool is_long_gone(const Registration& registration, Timestamp now) {
  return now - registration.live_until > registration_yields_after;
}

/// Chooses the period of one kind of row, and notes in `obstacle` why it is off.
milliseconds shared_period(std::size_t index, const Registration& own,
                           const std::vector<Registration>& others, Timestamp now,
                           RetentionObstacle& obstacle) {
  const auto& stated = own.periods.at(index);
  const auto by_default = Retention().of(all_kept.at(index));
  auto period = stated.value_or(by_default);
  bool archived_elsewhere = false;
  for (const auto& other : others) {
    if (stated && is_long_gone(other, now)) continue;
    const auto& theirs = other.periods.at(index);
    if (theirs || is_live_relay(other, now))
      period = longer_period(period, theirs.value_or(by_default));
    archived_elsewhere |= index == events_period && other.archives && !own.archives;
  }
  if (!archived_elsewhere || period.count() == 0) return period;
  obstacle = RetentionObstacle::archive_elsewhere;
  return milliseconds(0);
}

void plan_retention(const Registration& own, const HousekeepingState& state,
                    HousekeepingPlan& plan) {
  const auto period = [&](std::size_t index) {
    return shared_period(index, own, state.registrations, state.now, plan.obstacle);
  };
  plan.purges = true;
  plan.retention = {period(0), period(1), period(2), period(3)};
}

}  // namespace

HousekeepingPlan plan_housekeeping(const Registration& own, const HousekeepingState& state) {
  HousekeepingPlan plan;
  plan.dead_after = own.dead_after;
  bool relay_is_live = false;
  for (const auto& other : state.registrations) {
    relay_is_live |= is_live_relay(other, state.now);
    // A worker that may still be alive is judged by the timeout that it has itself.
    if (other.live_until + other.dead_after > state.now)
      plan.dead_after = std::max(plan.dead_after, other.dead_after);
    const bool outranks =
        is_any_relay(own) ? other.kind == ProcessKind::relay : is_any_relay(other);
    if (outranks) plan.relay_schedules.insert(other.schedules.begin(), other.schedules.end());
  }
  // A lease alone proves nothing: a single pass and a relay in a library may neither recover jobs
  // nor purge.
  const bool relay_keeps_house = state.relay_has_lease && relay_is_live;
  plan.recovers_jobs = !relay_keeps_house;
  plan.keeps_all_schedules = state.relay_has_lease && !relay_is_live;
  if (!relay_keeps_house) plan_retention(own, state, plan);
  return plan;
}

bool supersedes(const Registration& own, const Registration& other, Timestamp now) {
  if (other.live_until > now) return false;
  const bool is_predecessor = own.kind == other.kind && own.name == other.name;
  if (!is_predecessor && (is_any_relay(other) || !is_long_gone(other, now))) return false;
  // A process that was started without its configuration must not erase what that one keeps.
  for (std::size_t index = 0; index < all_kept.size(); ++index) {
    const bool protects = other.periods.at(index) || (index == events_period && other.archives);
    const bool restated = own.periods.at(index) ||
                          (index == events_period && own.archives && !other.periods.at(index));
    if (protects && !(is_predecessor && restated)) return false;
  }
  return true;
}

}  // namespace postrider::core
