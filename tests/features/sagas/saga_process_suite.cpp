// Event-driven processes, and the bench.

#include <postrider/saga/bench.hpp>

#include "core/sagas/saga_decisions.hpp"
#include "features/sagas/booking.hpp"

namespace postrider::testing {
namespace {

using ::testing::HasSubstr;
using ::testing::SizeIs;

class Processes : public SagaSuite {
 protected:
  std::string seats() { return show().instance.progress.process->state; }

  using Script = std::function<Seats(ProcessContext&)>;

  /// Starts a process that holds seats, and runs `script` on each `Funded`.
  void start_scripted(const Script& script, const std::string& key = "1") {
    using enum Seats;
    start(process<Cart, Seats>("scripted", 1, &Cart::id)
              .event<Funded>(&Funded::id)
              .timer<HoldEnds>()
              .initially<held>(
                  [](ProcessContext& context, Cart&) { context.set_timer<HoldEnds>(1min); })
              .on<held, Funded, held, paid>(
                  [script](ProcessContext& context, auto&...) { return script(context); })
              .on<held, HoldEnds, expired>([](auto&...) {})
              .ends_in<paid, used, expired>()
              .build(),
          key);
  }
};

TEST_F(Processes, events_move_it_and_its_end_is_announced_with_state_and_data) {
  deploy({booking()});
  must(handle(event(Cart{"1"})));
  id_ = list({.state = SagaState::waiting}).at(0).id;
  must(handle(event(Paid{"1", 60})));
  EXPECT_EQ(seats(), "held");
  must(handle(event(Paid{"1", 60})));
  EXPECT_EQ(must(handle(event(Paid{"1", 60}))), SagaResult::ignored);
  must(handle(event(CheckedIn{"1"})));
  EXPECT_EQ(must(handle(event(CheckedIn{"1"}))), SagaResult::late);
  const auto end = events("saga.booking.completed").at(0);
  EXPECT_EQ(end.headers.at(saga_header::code), "used");
  EXPECT_EQ(end.payload, R"({"id":"1","sum":120})");
  EXPECT_THAT(events("tickets.issue"), SizeIs(1));
}

TEST_F(Processes, a_deferred_event_is_applied_by_the_state_that_handles_it) {
  start(booking());
  EXPECT_EQ(must(handle(event(CheckedIn{"1"}))), SagaResult::held);
  must(handle(event(Paid{"1", price})));
  EXPECT_EQ(seats(), "used");
}

TEST_F(Processes, too_many_deferred_events_stay_with_their_transport_and_block_no_other) {
  const auto definition = booking();
  start(definition);
  auto full = show().instance;
  const SagaInput early{SagaInputKind::signal, "guest.checked_in"};
  full.progress.process->deferred.assign(core::most_held_messages, early);
  EXPECT_EQ(core::deliver({&definition}, full, early, {}).error().disposition, Disposition::retry);
  EXPECT_TRUE(must(core::deliver({&definition}, full, {SagaInputKind::timer, "1"}, {}))
                  .instance.finished_at);
}

TEST_F(Processes, ST42_an_event_with_the_name_of_a_timer_is_not_that_timer) {
  start(booking());
  EXPECT_EQ(must(handle(event(HoldEnds{}))), SagaResult::ignored);
  EXPECT_EQ(seats(), "held");
  advance(15min);
  EXPECT_EQ(seats(), "expired");
}

TEST_F(Processes, ST03_cancelling_a_timer_twice_and_after_a_redelivery_is_no_error) {
  start_scripted([](ProcessContext& context) {
    context.cancel_timer<HoldEnds>();
    context.cancel_timer<HoldEnds>();
    return Seats::held;
  });
  const auto cancel = event(Funded{"1"});
  EXPECT_EQ(must(handle(cancel)), SagaResult::applied);
  EXPECT_EQ(must(handle(cancel)), SagaResult::duplicate);
  EXPECT_EQ(must(handle(event(Funded{"1"}))), SagaResult::applied);
  advance(1h);
  EXPECT_EQ(seats(), "held");
  EXPECT_EQ(sagas_.count(SagaResult::stale_timer), 1);
}

TEST_F(Processes, a_timer_that_is_set_again_fires_at_its_new_time_only) {
  start_scripted([](ProcessContext& context) {
    context.set_timer<HoldEnds>(1h);
    return Seats::held;
  });
  must(handle(event(Funded{"1"})));
  advance(59min);
  EXPECT_EQ(seats(), "held");
  advance(1min);
  EXPECT_EQ(seats(), "expired");
}

TEST_F(Processes, a_handler_that_breaks_the_rules_parks_it_and_nothing_of_its_work_is_kept) {
  for (std::string fault : {"threw", "not among its targets", "unknown timer", "365 days"}) {
    const auto script = [&](ProcessContext& context) {
      context.send(Do{});
      if (fault == "threw") throw std::runtime_error("secret");
      if (fault == "unknown timer") context.set_timer<Ask>(1s);
      if (fault == "365 days") context.set_timer<HoldEnds>(366 * 24h);
      return fault == "not among its targets" ? Seats::used : Seats::paid;
    };
    start_scripted(script, fault);
    EXPECT_EQ(must(handle(event(Funded{fault}))), SagaResult::held);
    EXPECT_THAT(show().history.at(2).note, HasSubstr(fault));
    fault.clear();
    advance(30s);
    EXPECT_EQ(state(), "completed");
  }
  EXPECT_THAT(events("do"), SizeIs(4));
}

TEST_F(Processes, a_changed_table_parks_it_until_it_is_migrated) {
  auto changed = booking();
  changed.graph.process->rules.at(2).kind = RuleKind::ignore;
  const auto migrate = [&](const SagaGraph& to) {
    return within(*connection_, [&](Tx tx) { return operations_.migrate(tx, id_, {to}); });
  };
  start(booking());
  deploy({changed});
  must(handle(event(Paid{"1", price})));
  EXPECT_EQ(show().instance.stuck_reason, "definition_changed");
  EXPECT_FALSE(migrate(saga<Cart>("booking", 2).then(undoable("a")).build().graph).ok());
  changed.graph.version = 2;
  deploy({changed});
  must(migrate(changed.graph));
  advance(0s);
  EXPECT_EQ(seats(), "paid");
  EXPECT_EQ(state(), "waiting");
}

TEST_F(Processes, an_operator_can_abandon_it_but_not_turn_it_back) {
  start(booking());
  EXPECT_THAT(intervene(SagaAction::cancel).error().message, HasSubstr("no steps to undo"));
  must(intervene(SagaAction::abandon));
  advance(1h);
  EXPECT_EQ(state(), "abandoned");
  EXPECT_THAT(events("seats.release"), SizeIs(0));
}

TEST(SagaBenchTest, it_tries_every_order_of_replies_with_a_crash_at_every_commit) {
  const auto definition = cart_saga().parallel(undoable("a"), undoable("b"), funded("f")).build();
  // [permutations]
  SagaBench bench(definition, Cart{"1"});
  const auto ends = bench.crash_at_every_commit().permutations({
      [](SagaBench& each) { each.succeed("a", Amount{1}); },
      [](SagaBench& each) { each.refuse("b", "declined"); },
      [](SagaBench& each) { each.signal(Funded{"1"}); },
  });
  for (const auto& end : ends)
    EXPECT_EQ(end.commands().back().type, "undo");
  // [permutations]
  EXPECT_THAT(ends, SizeIs(6));
}

TEST(SagaBenchTest, a_crash_exposes_a_function_that_keeps_state) {
  int calls = 0;
  const auto impure = [&](Cart& cart, const Amount&) { cart.sum = ++calls; };
  SagaBench bench(cart_saga().then(undoable("a").on<Amount>(impure)).build(), Cart{"1"});
  EXPECT_NO_THROW(SagaBench(bench).succeed("a", Amount{}));
  EXPECT_THROW(bench.crash_at_every_commit().succeed("a", Amount{}), std::logic_error);
}

TEST(SagaBenchTest, it_runs_a_process) {
  SagaBench bench(booking(), Cart{"1"});
  EXPECT_EQ(bench.signal(Paid{"1", 1}).advance(1h).commands().at(0).type, "seats.release");
}

}  // namespace
}  // namespace postrider::testing
