#include "core/housekeeping/housekeeping_plan.hpp"

#include <gtest/gtest.h>

namespace postrider::core {
namespace {

using namespace std::chrono_literals;
using std::chrono::days;

constexpr Timestamp plan_time{days(20'000)};
constexpr milliseconds kept_forever{0};

Registration registered(ProcessKind kind, std::optional<milliseconds> events = {},
                        milliseconds gone_for = -1min) {
  Registration registration{kind, "name", 30s};
  registration.periods[0] = events;
  registration.live_until = plan_time - gone_for;
  return registration;
}

HousekeepingPlan plan_beside(const Registration& own, std::vector<Registration> others,
                             bool relay_has_lease = false) {
  others.push_back(own);
  return plan_housekeeping(own, {plan_time, relay_has_lease, others});
}

TEST(HousekeepingPlan, AWorkerAloneDoesEverythingWithTheDefaults) {
  const auto plan = plan_beside(registered(ProcessKind::worker), {});
  EXPECT_TRUE(plan.recovers_jobs);
  EXPECT_TRUE(plan.purges);
  for (const auto kept : all_kept)
    EXPECT_EQ(plan.retention.of(kept), Retention().of(kept));
  EXPECT_TRUE(plan.may_replace_schedule("any"));
}

TEST(HousekeepingPlan, ItStandsByOnlyWhileARegisteredRelayHasALease) {
  const auto own = registered(ProcessKind::worker);
  const auto relay = registered(ProcessKind::relay);
  EXPECT_FALSE(plan_beside(own, {relay}, true).recovers_jobs);
  EXPECT_FALSE(plan_beside(own, {relay}, true).purges);
  EXPECT_TRUE(plan_beside(own, {relay}, false).recovers_jobs);

  const auto beside_unknown = plan_beside(own, {}, true);
  EXPECT_TRUE(beside_unknown.recovers_jobs);
  EXPECT_TRUE(beside_unknown.purges);
  EXPECT_FALSE(beside_unknown.may_replace_schedule("any"));
}

TEST(HousekeepingPlan, ADefaultNeverShortensAPeriodHoweverLongItsProcessIsGone) {
  for (const auto kind : {ProcessKind::relay, ProcessKind::relay_without_routes,
                          ProcessKind::worker, ProcessKind::receiver}) {
    for (const milliseconds period : {milliseconds(days(90)), kept_forever}) {
      const auto own = registered(ProcessKind::worker);
      const auto other = registered(kind, period, days(400));
      EXPECT_EQ(plan_beside(own, {other}).retention.events, period);
      EXPECT_FALSE(supersedes(own, other, plan_time));
    }
  }
}

TEST(HousekeepingPlan, AStatedPeriodYieldsToALongerOneForAWeek) {
  const auto own = registered(ProcessKind::worker, 1h);
  const auto events_beside = [&](const Registration& other) {
    return plan_beside(own, {other}).retention.events;
  };
  EXPECT_EQ(events_beside(registered(ProcessKind::relay, days(90), days(6))), days(90));
  EXPECT_EQ(events_beside(registered(ProcessKind::relay, days(90), days(8))), 1h);
  EXPECT_EQ(events_beside(registered(ProcessKind::receiver)), 1h);
}

TEST(HousekeepingPlan, TheDefaultPeriodOfARelayAppliesOnlyWhileItRuns) {
  const auto own = registered(ProcessKind::worker, 1h);
  EXPECT_EQ(plan_beside(own, {registered(ProcessKind::relay)}).retention.events, days(7));
  EXPECT_EQ(plan_beside(own, {registered(ProcessKind::relay, {}, 1s)}).retention.events, 1h);
}

TEST(HousekeepingPlan, EventsAreLeftToTheProcessThatArchivesThem) {
  auto relay = registered(ProcessKind::relay, {}, days(400));
  relay.archives = true;
  auto own = registered(ProcessKind::worker);
  const auto plan = plan_beside(own, {relay});
  EXPECT_EQ(plan.retention.events, kept_forever);
  EXPECT_EQ(plan.retention.keys, Retention().keys);
  EXPECT_EQ(plan.obstacle, RetentionObstacle::archive_elsewhere);
  EXPECT_FALSE(supersedes(registered(ProcessKind::relay), relay, plan_time));
  own.archives = true;
  EXPECT_EQ(plan_beside(own, {relay}).retention.events, Retention().events);
}

TEST(HousekeepingPlan, TheLongestTimeoutOfAProcessThatMayBeAliveApplies) {
  auto slow = registered(ProcessKind::worker, {}, 4min);
  slow.dead_after = 5min;
  EXPECT_EQ(plan_beside(registered(ProcessKind::worker), {slow}).dead_after, 5min);
  slow.live_until -= 2min;
  EXPECT_EQ(plan_beside(registered(ProcessKind::worker), {slow}).dead_after, 30s);
}

TEST(HousekeepingPlan, OnlyTheDefinitionsOfRelaysAreProtected) {
  auto relay = registered(ProcessKind::relay_without_routes, {}, days(400));
  relay.schedules = {"of-relay"};
  auto worker = registered(ProcessKind::worker);
  worker.schedules = {"of-worker"};
  const auto plan = plan_beside(registered(ProcessKind::worker), {relay, worker});
  EXPECT_FALSE(plan.may_replace_schedule("of-relay"));
  EXPECT_TRUE(plan.may_replace_schedule("of-worker"));
  EXPECT_TRUE(plan_beside(registered(ProcessKind::relay_without_routes), {relay})
                  .may_replace_schedule("of-relay"));
}

TEST(HousekeepingPlan, ANewConfigurationReplacesItsStoppedPredecessor) {
  const auto own = registered(ProcessKind::worker, 1h);
  EXPECT_TRUE(supersedes(own, registered(ProcessKind::worker, days(90), 1s), plan_time));
  EXPECT_FALSE(supersedes(own, registered(ProcessKind::worker, days(90)), plan_time));
  EXPECT_FALSE(supersedes(own, registered(ProcessKind::receiver, days(90), days(8)), plan_time));
  EXPECT_TRUE(supersedes(own, registered(ProcessKind::receiver, {}, days(8)), plan_time));
  EXPECT_FALSE(supersedes(own, registered(ProcessKind::relay, {}, days(8)), plan_time));
}

}  // namespace
}  // namespace postrider::core
