// What a `RouteRegistryStore` promises. The simulator's verdicts hold for a real database only as
// far as its registry in memory behaves like the one in SQL.

#include <algorithm>
#include <chrono>

#include "base/try.hpp"
#include "conformance/route_conformance.hpp"
#include "core/routes/places.hpp"
#include "engine/route_member.hpp"
#include "values/registry_codec.hpp"
#include "values/subscriber.hpp"

namespace postrider::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::Pair;
using ::testing::SizeIs;

constexpr milliseconds long_term = std::chrono::minutes(10);

Route publishing(std::string name, std::string type = "order.placed") {
  Route route;
  route.name = std::move(name);
  route.events = {std::move(type)};
  return route;
}

Route subscriber(const std::string& job, std::string queue) {
  JobPolicy policy;
  policy.job = job;
  policy.queue = std::move(queue);
  return job_route(subscriber_route_name(job), {"order.placed"}, policy);
}

Route renamed(Route route, std::string former) {
  route.renamed_from = std::move(former);
  return route;
}

/// The processes of one test, which store their routes as relays do.
class Deployments {
 public:
  explicit Deployments(RouteHarness& harness) : harness_(harness) {}

  [[nodiscard]] RouteHolder holder(const std::string& process, Route route,
                                   const std::string& destination = "broker") const {
    RouteHolder row;
    row.process = process;
    row.owner = is_subscriber(route) ? subscribers_owner : program_relays;
    row.destination = route.job ? "" : destination;
    row.route = std::move(route);
    row.started_at = std::chrono::floor<milliseconds>(harness_.now());
    row.expires_at = row.started_at + long_term;
    return row;
  }

  [[nodiscard]] RouteRegistry read() const { return value_of(harness_.registry().read(soon())); }

  void start(const std::string& process, Route route, const std::string& destination = "broker") {
    expect_ok(
        harness_.registry().announce({holder(process, std::move(route), destination)}, soon()));
    decide();
  }

  void stop(const std::string& process) {
    expect_ok(harness_.registry().end(process, soon()));
    decide();
  }

  /// Reconciles, and finishes all transfers.
  void decide(std::vector<std::string> retired = {}) {
    engine::RouteMemberOptions options{{}, {program_relays, long_term, false, std::move(retired)}};
    options.stores_routes = false;
    options.work_time = std::chrono::seconds(10);
    options.on_transfer_failed = [](const std::string& place, const Error& error) {
      ADD_FAILURE() << place << ": " << describe(error);
    };
    expect_ok(engine::RouteMember(harness_.registry(), system_clock(), options).visit(soon()));
    EXPECT_THAT(read().transfers, IsEmpty());
  }

 private:
  RouteHarness& harness_;
};

TEST_P(RouteConformance, The_registry_lists_readers_route_leases_and_backlogs) {
  const Deployments deployments(*harness_);
  EXPECT_EQ(deployments.read().last_seq, 0);
  auto reader = relay("reader");
  reader.lease({{}, {"free", "out"}});
  const auto seqs = seqs_of(reader.write(3));
  reader.settle(reader.owing({reader.claim().events.at(1)}));
  relay("sender").serve({"out"});

  const auto registry = deployments.read();

  EXPECT_EQ(registry.last_seq, seqs.at(2).value());
  EXPECT_THAT(registry.readers, ElementsAre("reader"));
  EXPECT_THAT(registry.route_leases, ElementsAre(Pair("free", ""), Pair("out", "sender")));
  EXPECT_THAT(registry.owed, ElementsAre(Pair("out", seqs[1].value())));
  reader.release();
  EXPECT_THAT(deployments.read().readers, IsEmpty());
}

TEST_P(RouteConformance, A_holder_comes_back_as_it_was_announced_and_only_once) {
  const Deployments deployments(*harness_);
  auto written = deployments.holder("relay", renamed(publishing("out"), "old"));
  written.loops = false;
  written.is_from_flag = true;

  expect_ok(harness_->registry().announce({written}, soon()));
  expect_ok(harness_->registry().announce({written}, soon()));

  const auto holders = deployments.read().holders;
  ASSERT_THAT(holders, SizeIs(1));
  EXPECT_EQ(encode_definition(holders[0]), encode_definition(written));
  EXPECT_EQ(holders[0].process, "relay");
  EXPECT_EQ(holders[0].destination, "broker");
  EXPECT_EQ(holders[0].started_at, written.started_at);
  EXPECT_EQ(holders[0].expires_at, written.expires_at);
  EXPECT_FALSE(holders[0].has_ended);
}

TEST_P(RouteConformance, Only_holders_that_have_not_expired_can_be_renewed) {
  const Deployments deployments(*harness_);
  auto& registry = harness_->registry();
  auto expired = deployments.holder("expired", publishing("out"));
  expired.expires_at = expired.started_at - std::chrono::seconds(1);
  const auto running = deployments.holder("running", publishing("out"));
  expect_ok(registry.announce({expired}, soon()));
  expect_ok(registry.announce({running}, soon()));

  EXPECT_FALSE(value_of(registry.renew("expired", 2 * long_term, soon())));
  EXPECT_FALSE(value_of(registry.renew("unknown", 2 * long_term, soon())));
  EXPECT_TRUE(value_of(registry.renew("running", 2 * long_term, soon())));

  const auto holders = deployments.read().holders;
  ASSERT_THAT(holders, SizeIs(2));
  for (const auto& each : holders)
    EXPECT_EQ(each.expires_at > running.expires_at, each.process == "running");
}

TEST_P(RouteConformance, A_holder_that_has_ended_is_deleted_by_the_next_change) {
  Deployments deployments(*harness_);
  deployments.start("first", publishing("out"));
  deployments.start("second", publishing("search"));

  expect_ok(harness_->registry().end("first", soon()));

  for (const auto& each : deployments.read().holders)
    EXPECT_EQ(each.has_ended, each.process == "first");
  deployments.decide();
  const auto registry = deployments.read();
  ASSERT_THAT(registry.holders, SizeIs(1));
  EXPECT_EQ(registry.holders[0].process, "second");
  EXPECT_TRUE(core::is_absent(registry, "out"));
  EXPECT_FALSE(core::is_absent(registry, "search"));
}

TEST_P(RouteConformance, A_change_of_the_routing_fences_the_readers_and_another_change_does_not) {
  Deployments deployments(*harness_);
  auto reader = relay("reader");
  reader.lease();
  const auto events = reader.write(2);

  deployments.start("first", publishing("out"));
  EXPECT_THAT(reader.settle(reader.owing({events.at(0)})).lost, Not(IsEmpty()));

  reader.lease();
  deployments.start("second", publishing("out"));
  EXPECT_THAT(reader.settle(reader.owing({events.at(0)})).lost, IsEmpty());
}

TEST_P(RouteConformance, An_alert_changes_the_generations_and_fences_nobody) {
  const auto store = harness_->open_store();
  Claimant reader(*store, clock_);
  const auto before = reader.lease().leases;
  const auto alert = [](RouteRegistry& /*registry*/, engine::RegistryTransaction& open) {
    return open.alert_readers();
  };

  expect_ok(harness_->registry().change(alert, soon()));

  const auto after = reader.lease().leases;
  EXPECT_EQ(after.at(0).lease, before.at(0).lease);
  EXPECT_NE(after[0].generation, before[0].generation);
}

TEST_P(RouteConformance, A_revoked_route_lease_is_free_and_fences_its_holder) {
  auto reader = relay("reader");
  reader.lease({{}, {"out"}});
  const auto events = reader.write(1);
  reader.settle(reader.owing(events));
  auto sender = relay("sender");
  sender.serve({"out"});
  const auto revoke = [](RouteRegistry& /*registry*/, engine::RegistryTransaction& open) {
    return open.revoke_lease("out");
  };

  expect_ok(harness_->registry().change(revoke, soon()));

  EXPECT_THAT(sender.settle(sender.clearing(events.at(0))).lost, SizeIs(1));
  EXPECT_THAT(relay("next").serve({"out"}).leases, SizeIs(1));
}

TEST_P(RouteConformance, A_change_that_fails_leaves_nothing_behind) {
  Deployments deployments(*harness_);
  auto reader = relay("reader");
  reader.lease();
  const auto events = reader.write(1);
  reader.settle(reader.owing(events));
  const auto holder = deployments.holder("relay", publishing("search"));
  const auto work = [&](RouteRegistry& registry, auto& open) -> Result<void> {
    registry.holders.push_back(holder);
    core::reconcile(registry, {});
    const core::WaitingEvent waiting{events[0].event->seq.value(), events[0].event};
    POSTRIDER_TRY(open.apply({"out", false, {{waiting, {"search"}, true}}}, registry));
    EXPECT_EQ(registry.owed.count("out"), 0U);
    POSTRIDER_TRY(open.fence_readers());
    return Error{ErrorCode::invalid_argument, Disposition::reject, "it is refused", "test", ""};
  };

  EXPECT_FALSE(harness_->registry().change(work, soon()));

  EXPECT_FALSE(core::find_in_force(deployments.read(), "search"));
  EXPECT_EQ(reader.owed(), seqs_of(events));
  EXPECT_THAT(reader.owed("search"), IsEmpty());
  EXPECT_THAT(reader.settle(reader.clearing(events[0])).lost, IsEmpty());
}

TEST_P(RouteConformance, A_rename_moves_owed_events_retries_and_the_pause) {
  Deployments deployments(*harness_);
  deployments.start("old", publishing("out"));
  auto reader = relay("old");
  reader.lease();
  const auto events = reader.write(130);
  auto request = reader.owing({events.begin() + 1, events.end()});
  request = routing(std::move(request), events[0], {delivery_of(events[0])});
  request.stopped_routes = {"out"};
  reader.settle(request);
  reader.release();

  deployments.start("new", renamed(publishing("search"), "out"));
  EXPECT_THAT(reader.owed("search"), IsEmpty());
  deployments.stop("old");

  EXPECT_THAT(reader.owed("out"), IsEmpty());
  EXPECT_EQ(reader.owed("search"), seqs_of({events.begin() + 1, events.end()}));
  Claimant next(reader.store(), clock_, "new");
  EXPECT_THAT(next.lease().paused_routes, ElementsAre("search"));
  EXPECT_THAT(ids_of(next.due({"search"})), ElementsAre(request.deliveries.at(0).id));
  EXPECT_THAT(ids_of(next.due({"out"})), IsEmpty());
}

TEST_P(RouteConformance, What_a_new_destination_does_not_ask_for_waits_until_the_old_one_returns) {
  Deployments deployments(*harness_);
  deployments.start("old", publishing("out"));
  auto reader = relay("old");
  reader.lease();
  const auto events = reader.write(2);
  reader.settle(reader.owing(events));
  reader.release();
  deployments.stop("old");

  deployments.start("new", publishing("out", "order.paid"), "other");
  EXPECT_THAT(reader.owed(), IsEmpty());
  EXPECT_EQ(reader.owed("out@broker"), seqs_of(events));

  deployments.stop("new");
  deployments.start("again", publishing("out"));
  EXPECT_EQ(reader.owed(), seqs_of(events));
  EXPECT_THAT(reader.owed("out@broker"), IsEmpty());
}

TEST_P(RouteConformance, The_owed_events_of_a_subscriber_stay_owed_and_follow_its_rename) {
  Deployments deployments(*harness_);
  auto reader = relay("reader");
  reader.lease();
  const auto events = reader.write(3);
  reader.settle(reader.owing(events, {"subscriber.mail"}));
  reader.release();

  deployments.start("old", subscriber("mail", "default"));
  deployments.start("new", renamed(subscriber("notify", "urgent"), "subscriber.mail"));
  deployments.stop("old");
  EXPECT_THAT(harness_->jobs(), IsEmpty());
  EXPECT_THAT(reader.owed("subscriber.mail"), IsEmpty());
  EXPECT_EQ(reader.owed("subscriber.notify"), seqs_of(events));
}

TEST_P(RouteConformance, The_owed_events_of_a_subscriber_become_jobs_that_follow_its_rename) {
  Deployments deployments(*harness_);
  auto reader = relay("reader");
  reader.lease();
  const auto events = reader.write(3);
  reader.settle(reader.owing(events, {"subscriber.mail"}));
  reader.release();

  auto with_rows = subscriber("mail", "default");
  with_rows.job->priority = 1;
  deployments.start("old", with_rows);
  EXPECT_THAT(deployments.read().owed, IsEmpty());
  EXPECT_EQ(harness_->jobs(), std::vector<std::string>(3, "mail in default"));

  deployments.start("new", renamed(subscriber("notify", "urgent"), "subscriber.mail"));
  deployments.stop("old");
  EXPECT_EQ(harness_->jobs(), std::vector<std::string>(3, "notify in urgent"));
}

TEST_P(RouteConformance, The_first_relay_after_only_subscribers_is_not_owed_what_they_have_routed) {
  Deployments deployments(*harness_);
  deployments.start("worker", subscriber("mail", "default"));
  auto reader = relay("worker");
  reader.lease();
  auto events = reader.write(3);
  events.pop_back();
  reader.settle(reader.owing(events, {}));

  deployments.start("first", publishing("out"));

  EXPECT_THAT(reader.owed(), IsEmpty());
}

TEST_P(RouteConformance, A_bare_relay_learns_what_a_suspended_destination_asks_for) {
  Deployments deployments(*harness_);
  deployments.start("old", publishing("out"));
  deployments.start("new", publishing("out", "order.paid"), "other");

  const auto stored = value_of(decode_stored_routes(harness_->stored_routes()));

  std::vector<std::string> names;
  for (const auto& route : definitions_in_force(stored))
    names.push_back(route.name);
  EXPECT_THAT(names, ::testing::UnorderedElementsAre("out", "out@other"));
}

TEST_P(RouteConformance, A_retirement_keeps_the_earlier_backlog_and_holds_what_came_later) {
  Deployments deployments(*harness_);
  deployments.start("old", publishing("out"));
  auto reader = relay("old");
  reader.lease();
  const auto earlier = reader.write(1);
  reader.settle(reader.owing(earlier));
  reader.release();
  deployments.stop("old");
  reader.lease();
  const auto later = reader.write(1);
  reader.settle(reader.owing(later));
  reader.release();

  deployments.decide({"out"});

  EXPECT_FALSE(core::find_in_force(deployments.read(), "out"));
  EXPECT_EQ(reader.owed(), seqs_of(earlier));
  EXPECT_EQ(reader.owed("@unrouted"), seqs_of(later));
}

}  // namespace
}  // namespace postrider::testing
