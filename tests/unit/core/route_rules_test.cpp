// The rules of routes where the simulator's world `deployments` does not go, or only seldom.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "core/routes/deployment.hpp"
#include "core/routes/places.hpp"
#include "core/routes/registration.hpp"
#include "core/routes/route_view.hpp"
#include "core/routes/succession.hpp"
#include "core/routes/transfers.hpp"
#include "values/subscriber.hpp"

namespace postrider::core {
namespace {

using namespace std::chrono_literals;

class RouteRules : public ::testing::Test {
 public:
  using Change = RouteChange::Kind;
  using Names = std::vector<std::string>;

  [[nodiscard]] RouteHolder holder(const std::string& name, const std::string& target,
                                   const Names& types = {"a"},
                                   const std::string& former = "") const {
    RouteHolder made;
    made.process = name + " to " + target;
    made.owner = program_relays;
    made.route.name = name;
    made.route.events = types;
    made.route.renamed_from = former;
    made.route.destination = made.destination = target;
    made.started_at = registry.now;
    made.expires_at = registry.now + 1h;
    return made;
  }

  [[nodiscard]] RouteHolder job_holder(const std::string& name) const {
    auto made = holder(name, "");
    made.route.job.emplace().job = "charge";
    return made;
  }

  [[nodiscard]] RouteHolder subscriber(const std::string& queue, const Names& types = {"a"}) const {
    auto made = holder("subscriber.mail", "", types);
    made.process = queue;
    made.owner = subscribers_owner;
    made.route.job.emplace().job = "mail";
    made.route.job->queue = queue;
    return made;
  }

  /// It replaces the job route "fee".
  [[nodiscard]] RouteHolder successor(const Names& types) const {
    auto made = subscriber("default", types);
    made.route.renamed_from = "fee";
    return made;
  }

  RouteChanges run_only(const std::vector<RouteHolder>& holders) {
    registry.holders = holders;
    return reconcile(registry, policy);
  }

  [[nodiscard]] static WaitingEvent waiting(const std::string& type, std::int64_t seq = 1,
                                            const std::string& place = "old") {
    auto event = std::make_shared<Event>();
    event->type = type;
    return {seq, event, "", {place}};
  }

  /// Finishes all transfers, and returns where one event has gone. An empty name means nowhere.
  std::string move_event(std::string place, const std::string& type, bool is_delivery = false) {
    while (!registry.transfers.empty()) {
      auto& transfer = registry.transfers.front();
      TransferPage page;
      if (transfer.from == place && transfer.reads_deliveries == is_delivery &&
          transfer.after_seq == 0)
        page.events.push_back(waiting(type, 1, place));
      const auto step = advance(registry, transfer, page);
      for (const auto& move : step.moves)
        place = move.to.empty() ? "" : move.to.front();
      if (step.is_last) registry.transfers.erase(registry.transfers.begin());
    }
    return place;
  }

  [[nodiscard]] bool owes_jobs(const std::string& name) const {
    return registry.routes.at(name).owes_jobs;
  }

  RouteRegistry registry;
  RoutePolicy policy;
};

TEST_F(RouteRules, Two_queues_of_a_subscriber_are_a_conflict_once_no_deployment_explains_them) {
  run_only({subscriber("shop"), subscriber("billing")});
  registry.now += 14min;
  EXPECT_TRUE(name_conflicts(registry, 10s).empty());
  registry.now += 1min;
  EXPECT_EQ(name_conflicts(registry, 10s).at(0).kind, NameConflict::Kind::two_queues);
}

TEST_F(RouteRules, A_registration_adds_new_types_and_changes_nothing_else) {
  run_only({subscriber("old", {"a", "dropped"})});
  run_only({subscriber("old")});
  for (int repetitions = 0; repetitions < 2; ++repetitions) {
    register_subscribers(registry, {subscriber("new", {"added", "dropped"}).route}, policy);
    const auto route = registry.routes.at("subscriber.mail").route();
    EXPECT_EQ(route.events, (Names{"a", "added", "dropped"}));
    EXPECT_EQ(route.job->queue, "old");
  }
}

TEST_F(RouteRules, A_type_that_a_rollback_registers_outlasts_the_last_old_process) {
  const auto old = subscriber("old", {"a", "b"});
  run_only({old});
  registry.now += 1s;
  const auto withdrawn = subscriber("new");
  run_only({old, withdrawn});
  register_subscribers(registry, {old.route}, policy);
  registry.now += 5min;
  run_only({withdrawn});
  EXPECT_EQ(registry.routes.at("subscriber.mail").route().events, (Names{"a", "b"}));
}

TEST_F(RouteRules, A_plan_tells_a_declared_rename_from_a_forgotten_one_and_from_a_retirement) {
  run_only({holder("old", "x")});
  const auto plan = [&](const RouteHolder& own) {
    return plan_deployment(registry, {own}, policy);
  };
  EXPECT_EQ(plan(holder("old", "x")), RouteChanges());
  EXPECT_EQ(plan(holder("old", "x", {"b"})), (RouteChanges{{Change::changed, "old"}}));
  EXPECT_EQ(plan(holder("old", "y")), (RouteChanges{{Change::redirected, "old"}}));
  EXPECT_EQ(plan(holder("new", "x", {"a"}, "old")),
            (RouteChanges{{Change::renamed, "new", "old"}}));
  EXPECT_EQ(plan(holder("new", "x")),
            (RouteChanges{{Change::added, "new"}, {Change::absent, "old"}}));
  policy.retired = {"old"};
  EXPECT_EQ(plan(holder("new", "x")),
            (RouteChanges{{Change::added, "new"}, {Change::retired, "old"}}));
}

TEST_F(RouteRules, A_plan_includes_what_has_to_wait_for_a_transfer) {
  run_only({holder("old", "x")});
  run_only({holder("new", "x")});
  registry.owed["old"] = 1;
  EXPECT_EQ(plan_deployment(registry, {holder("new", "x", {"b"}, "old")}, policy),
            (RouteChanges{{Change::changed, "new"}, {Change::renamed, "new", "old"}}));
}

TEST_F(RouteRules, Two_destinations_under_one_name_conflict_after_the_grace) {
  run_only({holder("all", "x"), holder("all", "y")});
  EXPECT_TRUE(name_conflicts(registry, 10s).empty());
  registry.now += 10s;
  EXPECT_EQ(name_conflicts(registry, 10s).at(0).kind, NameConflict::Kind::running_together);
}

TEST_F(RouteRules, A_rollback_and_a_second_deployment_are_no_conflict_but_another_turn_is) {
  for (const auto* const target : {"x", "y", "x", "y"})
    run_only({holder("all", target)});
  EXPECT_TRUE(name_conflicts(registry, 10s).empty());
  run_only({holder("all", "x")});
  EXPECT_EQ(name_conflicts(registry, 10s).at(0).kind, NameConflict::Kind::taking_turns);
}

TEST_F(RouteRules, Another_owners_filter_and_jobs_from_owed_messages_are_refused) {
  run_only({holder("all", "x")});
  auto other = holder("all", "x", {"b"});
  EXPECT_FALSE(refusal_of(registry, {other, job_holder("all")}));
  other.owner = "shop";
  EXPECT_EQ(refusal_of(registry, {other}).value().kind, RouteRefusal::Kind::other_filter);
  registry.owed["all"] = 1;
  EXPECT_EQ(refusal_of(registry, {job_holder("all")}).value().kind, RouteRefusal::Kind::still_owed);
}

TEST_F(RouteRules, A_reader_without_holders_keeps_the_name_of_its_route) {
  run_only({holder("old", "x")});
  registry.readers = {"a bare Relay"};
  EXPECT_EQ(run_only({}), RouteChanges());
  EXPECT_EQ(run_only({holder("new", "x", {"a"}, "old")}), RouteChanges());
  registry.readers.clear();
  EXPECT_EQ(reconcile(registry, policy), (RouteChanges{{Change::renamed, "new", "old"}}));
}

TEST_F(RouteRules, A_late_rename_hands_over_only_what_the_new_name_has_not_got) {
  run_only({holder("old", "x", {"a", "b"}), holder("new", "x")});
  registry.last_seq = registry.owed["old"] = 1;
  run_only({holder("new", "x", {"a"}, "old")});
  const auto before = registry;
  EXPECT_EQ(move_event("old", "a"), "");
  registry = before;
  EXPECT_EQ(move_event("old", "b"), "new@x");
}

TEST_F(RouteRules, A_second_new_route_does_not_keep_an_open_offer_from_the_first) {
  run_only({holder("old", "x")});
  run_only({});
  registry.last_seq = registry.owed["old"] = 1;
  run_only({holder("first", "y")});
  run_only({holder("first", "y"), holder("second", "z")});
  EXPECT_EQ(move_event("old", "a"), "first");
}

TEST_F(RouteRules, A_filter_that_returns_is_offered_only_what_was_routed_without_it) {
  const auto offered_to = [&](std::int64_t owed_before_the_change) {
    registry = {};
    run_only({holder("wide", "x", {"a", "b"}), holder("gone", "y", {"b"})});
    run_only({holder("wide", "x", {"a", "b"})});
    registry.last_seq = 1;
    if (owed_before_the_change > 0) registry.owed["gone"] = owed_before_the_change;
    run_only({holder("wide", "x")});
    registry.transfers.clear();
    registry.owed["gone"] = 1;
    run_only({holder("wide", "x", {"a", "b"})});
    return move_event("gone", "b");
  };
  EXPECT_EQ(offered_to(0), "wide");
  EXPECT_EQ(offered_to(1), "gone");
}

TEST_F(RouteRules, A_route_from_the_flag_replaces_only_another_one_from_the_flag) {
  auto from_flag = holder("all", "y");
  from_flag.is_from_flag = true;
  run_only({holder("all", "x")});
  EXPECT_EQ(refusal_of(registry, {from_flag}).value().kind, RouteRefusal::Kind::not_from_flag);
  registry = {};
  run_only({from_flag});
  from_flag.destination = "x";
  EXPECT_FALSE(refusal_of(registry, {from_flag}));
}

TEST_F(RouteRules, A_new_route_is_offered_only_what_came_in_the_absence_of_another) {
  const auto goes_to = [&](std::int64_t owed_before_the_absence) {
    registry = {};
    run_only({holder("old", "x")});
    registry.last_seq = 1;
    if (owed_before_the_absence > 0) registry.owed["old"] = owed_before_the_absence;
    run_only({});
    registry.owed["old"] = 1;
    run_only({holder("new", "y")});
    return move_event("old", "a");
  };
  EXPECT_EQ(goes_to(0), "new");
  EXPECT_EQ(goes_to(1), "old");
}

TEST_F(RouteRules, The_first_process_of_a_registered_route_gives_it_its_service_and_destination) {
  auto own = holder("all", "x", {"b"});
  own.owner = "relay of shop";
  register_routes(registry, {holder("all", "").route}, policy, "file");
  EXPECT_TRUE(is_absent(registry, "all"));
  EXPECT_FALSE(refusal_of(registry, {own}));
  run_only({own});
  EXPECT_EQ(registry.routes.at("all").definitions.size(), 1U);
  EXPECT_EQ(move_event("all", "a"), "all@x");
  EXPECT_TRUE(unregistered_routes(registry, {holder("all", "").route}).empty());
}

TEST_F(RouteRules, A_registered_route_collects_what_waits_for_its_destination_when_it_starts) {
  run_only({holder("all", "x")});
  registry.sides_with_deliveries.insert("all@y");
  register_routes(registry, {holder("own", "").route}, policy, "file");
  run_only({holder("all", "x"), holder("own", "y")});
  EXPECT_EQ(move_event("all@y", "a", true), "own");
}

TEST_F(RouteRules, Only_a_route_that_has_never_had_a_process_can_be_withdrawn) {
  register_routes(registry, {holder("used", "").route, holder("unused", "").route}, policy, "file");
  run_only({holder("used", "x")});
  policy.withdrawn = {"used", "unused"};
  run_only({});
  EXPECT_EQ(route_names(registry), Names{"used"});
}

TEST_F(RouteRules, A_dead_letter_in_a_side_place_follows_its_target_to_another_name) {
  run_only({holder("all", "x")});
  run_only({holder("all", "y", {"b"})});
  EXPECT_EQ(move_event("all", "a", true), "all@x");
  run_only({holder("own", "x")});
  EXPECT_EQ(move_event("all@x", "a", true), "own");
  EXPECT_TRUE(registry.sides_with_deliveries.empty());
}

TEST_F(RouteRules, A_reused_name_does_not_send_the_backlog_of_a_forgotten_route) {
  run_only({holder("all", "x")});
  forget_route(registry, "all");
  run_only({holder("all", "y", {"b"})});
  EXPECT_EQ(move_event("all", "a"), "all@x");
}

TEST_F(RouteRules, A_former_name_is_free_only_after_its_work_has_left) {
  run_only({holder("all", "x")});
  run_only({holder("all", "y"), holder("own", "x", {"a"}, "all")});
  EXPECT_EQ(reconcile(registry, policy), RouteChanges());
  EXPECT_EQ(move_event("all", "a"), "own");
  EXPECT_EQ(reconcile(registry, policy), (RouteChanges{{Change::added, "all"}}));
}

TEST_F(RouteRules, A_second_destination_sends_only_while_it_has_the_filter_in_force) {
  run_only({holder("all", "x", {"a", "b"})});
  EXPECT_TRUE(may_serve(registry, holder("all", "y", {"a", "b"})));
  EXPECT_FALSE(may_serve(registry, holder("all", "y")));
}

TEST_F(RouteRules, Nothing_is_set_aside_for_a_target_that_has_got_its_own_name) {
  run_only({holder("all", "x"), holder("all", "y", {"b"})});
  EXPECT_EQ(registry.routes.at("all").side_routes.size(), 1U);
  run_only({holder("all", "x"), holder("all", "y", {"b"}), holder("own", "y", {"b"})});
  EXPECT_TRUE(registry.routes.at("all").side_routes.empty());
}

TEST_F(RouteRules, A_registered_type_stays_while_any_running_process_lacks_it) {
  const auto old = subscriber("default");
  auto next = subscriber("default", {"a", "b"});
  next.process = "next";
  run_only({old});
  register_subscribers(registry, {next.route}, policy);
  for (const auto& running : {std::vector{old, next}, std::vector{old}, std::vector{next}}) {
    registry.now += 1min;
    run_only(running);
    EXPECT_EQ(registry.routes.at("subscriber.mail").route().events, (Names{"a", "b"}));
  }
  run_only({old});
  EXPECT_EQ(registry.routes.at("subscriber.mail").route().events, (Names{"a"}));
}

TEST_F(RouteRules, A_worker_that_starts_adds_its_types_only_for_a_term) {
  run_only({subscriber("default")});
  register_subscribers(registry, {subscriber("default", {"b"}).route}, policy,
                       RegisteredUntil::started);
  EXPECT_TRUE(asks_for(registry, "subscriber.mail", waiting("b")));
  registry.now += policy.term;
  reconcile(registry, policy);
  EXPECT_FALSE(asks_for(registry, "subscriber.mail", waiting("b")));
}

TEST_F(RouteRules, What_a_narrower_filter_excludes_waits_aside_until_it_is_asked_for_again) {
  for (const bool is_delivery : {false, true}) {
    registry = {};
    run_only({holder("all", "x", {"*"})});
    run_only({holder("all", "x")});
    EXPECT_EQ(move_event("all", "b", is_delivery), "all@x");
    if (!is_delivery) registry.owed["all@x"] = 1;
    run_only({holder("all", "x", {"a", "b"})});
    EXPECT_EQ(move_event("all@x", "b", is_delivery), "all");
  }
}

TEST_F(RouteRules, A_wider_filter_does_not_stop_its_route_for_a_transfer) {
  auto narrow = holder("all", "x", {"order.p*"});
  narrow.route.aggregate_types = {"order"};
  run_only({narrow});
  run_only({holder("all", "x", {"order.*"})});
  EXPECT_TRUE(registry.transfers.empty());
  run_only({narrow});
  EXPECT_EQ(registry.transfers.size(), 1U);
}

TEST_F(RouteRules, A_route_that_is_split_while_it_is_absent_leaves_its_backlog_to_the_new_part) {
  run_only({holder("all", "x", {"a", "b"})});
  run_only({});
  registry.last_seq = registry.owed["all"] = 1;
  run_only({holder("all", "x"), holder("part", "y", {"b"})});
  EXPECT_EQ(move_event("all", "b"), "part");
}

TEST_F(RouteRules, A_subscriber_that_restarts_beside_a_relay_changes_no_routing_for_a_term) {
  const auto relay = holder("all", "x");
  auto worker = subscriber("default");
  registry.now += 1s;
  registry.readers = {relay.process};
  run_only({relay, worker});
  const auto before = registry;
  worker.has_ended = true;
  run_only({relay, worker});
  EXPECT_EQ(routing_of(registry), routing_of(before));
  registry.now += policy.term;
  EXPECT_EQ(run_only({relay}), (RouteChanges{{Change::absent, "subscriber.mail"}}));

  registry = before;
  policy.retired = {"subscriber.mail"};
  EXPECT_EQ(run_only({relay, worker}).back(), (RouteChange{Change::retired, "subscriber.mail"}));
}

TEST_F(RouteRules, Names_filters_and_retirements_are_conflicts_once_they_have_lasted) {
  using enum NameConflict::Kind;
  const auto expect = [&](NameConflict::Kind kind, milliseconds after, const RouteHolder& one,
                          RouteHolder other) {
    other.process = "other";
    run_only({one, other});
    registry.transfers.clear();
    EXPECT_EQ(disagreements(registry).at(0).kind, kind);
    registry.now += after - 1s;
    EXPECT_TRUE(name_conflicts(registry, 10s).empty());
    registry.now += 1s;
    EXPECT_EQ(name_conflicts(registry, 10s).at(0).kind, kind);
  };
  expect(two_filters, 15min, holder("old", "x"), holder("old", "x", {"b"}));
  auto retiring = holder("second", "y");
  retiring.retires = {"old"};
  expect(retired_in_use, 15min, holder("old", "x"), retiring);
  expect(two_names, 15min, holder("old", "x"), holder("new", "x", {"a"}, "old"));
  run_only({holder("new", "x", {"a"}, "old")});
  registry.transfers.clear();
  expect(two_names, 10s, holder("new", "x"), holder("old", "x"));
  EXPECT_TRUE(free_former_name(registry, "old"));
  EXPECT_EQ(reconcile(registry, policy), (RouteChanges{{Change::added, "old"}}));
}

TEST_F(RouteRules, A_failing_transfer_holds_up_only_those_that_share_a_place_with_it) {
  registry.transfers = {{transfer::HandOver{}, "a", {"b"}},
                        {transfer::SetAside{}, "b", {"b@x"}},
                        {transfer::Collect{}, "b@x", {"c"}},
                        {transfer::HandOver{}, "d", {"e"}}};
  EXPECT_EQ(next_transfer(registry).value().from, "a");
  EXPECT_EQ(next_transfer(registry, {"a"}).value().from, "d");
  EXPECT_FALSE(next_transfer(registry, {"a", "d"}));
}

TEST_F(RouteRules, Job_routes_that_are_owed_events_take_turns) {
  run_only({job_holder("a"), job_holder("b")});
  registry.transfers.clear();
  registry.owed = {{"a", 1}, {"b", 1}};
  EXPECT_EQ(next_transfer(registry, {}, "a").value().from, "b");
  EXPECT_EQ(next_transfer(registry, {}, "b").value().from, "a");
}

TEST_F(RouteRules, A_chain_of_renames_is_settled_by_one_call) {
  run_only({holder("first", "x")});
  run_only({holder("first", "x"), holder("second", "x", {"a"}, "first"),
            holder("third", "x", {"b"}, "second"), holder("fourth", "x", {"b"}, "third")});
  registry.holders.erase(registry.holders.begin());
  EXPECT_FALSE(reconcile(registry, policy).empty());
  const auto settled = registry;
  EXPECT_EQ(reconcile(registry, policy), RouteChanges());
  EXPECT_TRUE(are_stored_equally(settled, registry));
}

TEST_F(RouteRules, Whether_a_route_has_got_an_event_is_unknown_if_it_may_be_younger) {
  run_only({holder("old", "x", {"a", "b"})});
  registry.last_seq = registry.owed["old"] = 1;
  run_only({holder("old", "x", {"a", "b"}), holder("new", "y")});
  run_only({holder("new", "y")});
  EXPECT_EQ(has_got(registry, "new", "old", waiting("a", 1)), Got::unknown);
  EXPECT_EQ(has_got(registry, "new", "old", waiting("a", 2)), Got::yes);
  EXPECT_EQ(has_got(registry, any_route, "old", waiting("b", 2)), Got::no);
}

TEST_F(RouteRules, Types_registered_beside_a_job_route_wait_for_their_subscriber_alone) {
  const auto next = successor({"a", "b"});
  const std::string place = "fee@(subscriber)";
  run_only({job_holder("fee")});
  register_subscribers(registry, {next.route}, policy);
  EXPECT_FALSE(asks_for(registry, "fee", waiting("b")));
  run_only({});
  const auto side = registry.routes.at("fee").side_routes.at(0);
  EXPECT_EQ(side.name, place);
  EXPECT_TRUE(asks_for(side, waiting("b")));

  registry.last_seq = registry.owed[place] = 1;
  auto other = subscriber("default", {"b"});
  other.route.name = subscriber_route_name(other.route.job->job = "other");
  run_only({other});
  EXPECT_TRUE(std::ranges::none_of(registry.transfers, &Transfer::is<transfer::Collect>));
  registry.transfers.clear();
  run_only({next});
  EXPECT_TRUE(registry.routes.at("subscriber.mail").side_routes.empty());
  EXPECT_EQ(move_event(place, "b"), "subscriber.mail");
}

TEST_F(RouteRules, A_type_registered_beside_a_job_route_can_be_withdrawn) {
  run_only({job_holder("fee")});
  register_subscribers(registry, {successor({"a"}).route}, policy);
  EXPECT_TRUE(forget_type(registry, "fee", "a"));
  EXPECT_TRUE(registry.routes.at("fee").side_routes.empty());
  EXPECT_TRUE(asks_for(registry, "fee", waiting("a")));
}

TEST_F(RouteRules, Another_subscriber_with_the_same_types_does_not_stand_in_for_a_waiting_one) {
  auto other = subscriber("other", {"b"});
  other.route.name = subscriber_route_name(other.route.job->job = "other");
  run_only({job_holder("fee"), other, successor({"b"})});
  EXPECT_EQ(registry.routes.at("fee").side_routes.size(), 1U);
}

TEST_F(RouteRules, A_job_route_takes_back_only_those_jobs_of_its_subscriber_that_it_asks_for) {
  run_only({job_holder("fee")});
  run_only({successor({"a", "b"})});
  registry.transfers.clear();
  run_only({job_holder("fee")});
  auto hand_over = registry.transfers.at(0);
  hand_over.reads_deliveries = true;
  TransferPage page{{waiting("a", 1), waiting("b", 2)}};
  for (auto& each : page.events)
    each.is_job = true;
  const auto step = advance(registry, hand_over, page);
  EXPECT_EQ(step.job_route.value().job.value().job, "charge");
  EXPECT_FALSE(step.moves.at(0).fails);
  EXPECT_TRUE(step.moves.at(1).fails);
}

TEST_F(RouteRules, A_retirement_that_discards_holds_the_reply_to_a_saga) {
  const auto place_after_retirement = [&](const std::string& type) {
    registry.transfers = {{transfer::Retire{0, Unrouted::discard}, "old", {}, 0}};
    return move_event("old", type);
  };
  EXPECT_NE(place_after_retirement("order.paid"), held_place);
  EXPECT_EQ(place_after_retirement("saga.order.reply"), held_place);
}

TEST_F(RouteRules, Another_secret_is_the_same_target_only_while_it_asks_for_the_same_events) {
  const auto first = holder("hook", "x.~1");
  run_only({first});
  EXPECT_EQ(run_only({first, holder("hook", "x.~2"), holder("hook", "x")}), RouteChanges());
  EXPECT_TRUE(disagreements(registry).empty());

  run_only({first});
  const auto other = holder("hook", "x.~2", {"b"});
  run_only({first, other});
  EXPECT_FALSE(may_serve(registry, other));
  EXPECT_FALSE(asks_for(registry, "hook", waiting("b")));
  EXPECT_EQ(disagreements(registry).at(0).kind, NameConflict::Kind::running_together);
  run_only({other});
  EXPECT_EQ(move_event("hook", "a"), "hook@x.~1");
}

TEST_F(RouteRules, A_series_of_new_secrets_and_filters_is_no_conflict) {
  for (const std::string number : {"1", "2", "3", "4", "5", "6"}) {
    run_only({holder("hook", "x.~" + number, {number})});
    registry.transfers.clear();
  }
  EXPECT_TRUE(disagreements(registry).empty());
}

TEST_F(RouteRules, A_former_target_under_a_new_name_is_offered_the_backlog_that_it_has_not_got) {
  const auto goes_to = [&](std::int64_t owed_when_it_was_added) {
    registry = {};
    run_only({holder("all", "x")});
    if (owed_when_it_was_added > 0) registry.last_seq = registry.owed["all"] = 1;
    run_only({holder("all", "x"), holder("legacy", "x")});
    registry.last_seq = registry.owed["all"] = 1;
    run_only({holder("all", "y"), holder("legacy", "x")});
    return move_event("all", "a");
  };
  EXPECT_EQ(goes_to(1), "legacy");
  EXPECT_EQ(goes_to(0), "all");
}

TEST_F(RouteRules, Another_variant_of_the_former_target_is_not_offered_the_backlog) {
  run_only({holder("all", "x.~1")});
  registry.last_seq = registry.owed["all"] = 1;
  run_only({holder("all", "y.~2"), holder("other", "x.~3"), holder("legacy", "x.~1")});
  EXPECT_EQ(registry.transfers.at(0).to, Names{"legacy"});
}

TEST_F(RouteRules, An_earlier_rotation_does_not_make_a_former_target_get_an_event_again) {
  run_only({holder("all", "x.~1"), holder("legacy", "x.~1")});
  const auto legacy = holder("legacy", "x.~2", {"a", "b"});
  run_only({holder("all", "x.~2"), legacy});
  registry.transfers.clear();
  registry.last_seq = registry.owed["all"] = 1;
  run_only({holder("all", "y.~3"), legacy});
  EXPECT_EQ(move_event("all", "a"), "all");
}

TEST_F(RouteRules, Another_variant_with_the_same_filter_does_not_stand_in_for_a_waiting_one) {
  const auto sides_beside = [&](const std::string& target) {
    registry = {};
    const auto other = holder("other", target, {"a", "b"});
    run_only({holder("hook", "x.~1"), other});
    run_only({holder("hook", "x.~1"), holder("hook", "x.~2", {"a", "b"}), other});
    return registry.routes.at("hook").side_routes.size();
  };
  EXPECT_EQ(sides_beside("x.~3"), 1U);
  EXPECT_EQ(sides_beside("x.~2"), 0U);
}

TEST_F(RouteRules, A_backlog_that_is_set_aside_waits_for_its_own_variant) {
  for (const auto* const target : {"x.~2", "y.~2"}) {
    registry = {};
    const auto next = holder("hook", target, {"b"});
    const auto other = holder("other", "x.~3", {"a", "c"});
    run_only({holder("hook", "x.~1")});
    run_only({next});
    EXPECT_EQ(move_event("hook", "a"), "hook@x.~1");
    registry.sides_with_deliveries.insert("hook@x.~1");
    run_only({next, other});
    EXPECT_TRUE(registry.transfers.empty());
    run_only({next, other, holder("own", "x.~1")});
    EXPECT_EQ(move_event("hook@x.~1", "a", true), "own");
  }
}

TEST_F(RouteRules, The_side_places_that_the_last_release_has_named_are_collected) {
  for (const auto* const place : {"hook@x", "hook@suspended@x"}) {
    registry = {};
    run_only({holder("hook", "y.~1")});
    registry.owed[place] = 1;
    run_only({holder("hook", "y.~1"), holder("own", "x.~2")});
    EXPECT_EQ(move_event(place, "a"), "own");
  }
}

TEST_F(RouteRules, Two_webhooks_that_take_turns_are_a_conflict) {
  for (const auto* const target : {"x.~1", "y.~2", "x.~3", "y.~2", "x.~1"})
    run_only({holder("all", target)});
  EXPECT_EQ(disagreements(registry).at(0).kind, NameConflict::Kind::taking_turns);
}

TEST_F(RouteRules, Only_a_route_that_would_exceed_the_limit_is_refused) {
  for (std::size_t number = 0; number < max_stored_routes; ++number)
    store_route(registry, program_relays, holder(std::to_string(number), "x").route, "x");
  EXPECT_FALSE(refusal_of(registry, {holder("0", "x"), holder("new", "x", {"a"}, "1")}));
  EXPECT_EQ(refusal_of(registry, {holder("new", "x")}).value().kind, RouteRefusal::Kind::too_many);
}

}  // namespace
}  // namespace postrider::core
