// Forward and backward: replies, timers, undo, the pivot, and the participant's barrier.

#include "features/sagas/saga_fixture.hpp"

namespace postrider::testing {
namespace {

using ::testing::EndsWith;
using ::testing::SizeIs;

TEST_F(SagaSuite, steps_run_in_order_and_the_end_is_announced_with_the_data) {
  start(four_steps());
  EXPECT_EQ(sent(), "do a");
  succeed("abpr");
  EXPECT_EQ(sent(), "do a, do b, do p, do r");
  EXPECT_EQ(state(), "completed");
  EXPECT_EQ(events("saga.cart.completed").at(0).payload, R"({"id":"1","sum":4})");
}

TEST_F(SagaSuite, ST35_a_refusal_undoes_in_reverse_one_at_a_time_and_keeps_its_reason) {
  start(four_steps());
  succeed("ab");
  reply("p", refusal);
  EXPECT_EQ(sent(), "do a, do b, do p, undo b");
  succeed("ba");
  EXPECT_EQ(sent(), "do a, do b, do p, undo b, undo a");
  EXPECT_EQ(state(), "compensated");
  EXPECT_EQ(show().instance.failure_code, "declined");
}

TEST_F(SagaSuite, ST38_a_failure_of_the_first_step_ends_without_an_undo_for_good) {
  start(four_steps(1h));
  reply("a", refusal);
  const auto version = show().instance.row_version;
  advance(48h);
  EXPECT_EQ(state(), "compensated");
  EXPECT_EQ(sent(), "do a");
  EXPECT_EQ(show().instance.row_version, version);
}

TEST_F(SagaSuite, A_timeout_starts_when_its_command_has_left) {
  start(four_steps());
  const auto fire_timer = [&] {
    clock_.advance(10s);
    const auto timer = events("saga.cart.timer").back();
    return must(within(*connection_, [&](Tx tx) { return sagas_.handle(tx, timer); }));
  };
  for (int turn = 0; turn < 5; ++turn)
    EXPECT_EQ(fire_timer(), SagaResult::held);
  EXPECT_EQ(sent(), "do a");

  advance(19s);  // The command leaves within the first ten seconds.
  EXPECT_EQ(show().instance.progress.steps.at(0).code, "");
  advance(2s);
  EXPECT_EQ(sent(), "do a, do a");
}

TEST_F(SagaSuite, A_deadline_ends_the_wait_for_a_command_that_cannot_leave) {
  start(four_steps(5s));
  clock_.advance(10s);
  for (const auto& timer : events("saga.cart.timer"))
    must(within(*connection_, [&](Tx tx) { return sagas_.handle(tx, timer); }));
  EXPECT_EQ(sent(), "do a, undo a");
}

TEST_F(SagaSuite, ST01_a_timeout_after_its_answer_is_dropped_and_counted) {
  start(four_steps());
  advance(5s);
  succeed("a");
  const auto version = show().instance.row_version;
  advance(5s);
  EXPECT_EQ(sagas_.count(SagaResult::stale_timer), 1);
  EXPECT_EQ(show().instance.row_version, version);
}

TEST_F(SagaSuite, ST04_ST05_ST06_a_timer_of_a_finished_or_purged_saga_is_dropped) {
  auto definition = cart_saga().if_missing(IfMissing::fail).then(undoable("a")).build();
  definition.graph.started_by = "saga.cart.timer";
  start(definition);
  succeed("a");
  auto timer = events("saga.cart.timer").at(0);
  timer.payload = event(Cart{"2"}).payload;
  EXPECT_EQ(must(handle(timer)), SagaResult::stale_timer);

  const auto purge = [&](Tx tx) { return operations_.purge(tx, 1h, 10); };
  EXPECT_EQ(must(within(*connection_, purge)), 0);
  clock_.advance(1h);
  EXPECT_EQ(must(within(*connection_, purge)), 1);
  EXPECT_EQ(must(handle(timer)), SagaResult::stale_timer);
  EXPECT_THAT(list(), SizeIs(0));
  EXPECT_NO_THROW(start(definition)) << "the key is free again";
}

TEST_F(SagaSuite, ST42_a_timer_that_looks_like_a_signal_is_only_a_timer) {
  auto definition = cart_saga().then(funded("f").timeout(1min)).build();
  definition.graph.steps[0].signal = "saga.cart.timer";
  start(definition);
  auto timer = events("saga.cart.timer").at(0);
  timer.payload = event(Funded{"1"}).payload;
  must(handle(timer));
  EXPECT_EQ(state(), "compensated");
  EXPECT_EQ(show().instance.failure_code, "timeout");
}

TEST_F(SagaSuite, F144_duplicate_and_foreign_replies_change_nothing_and_are_counted) {
  start(four_steps(), "other");
  auto foreign = reply_to("a");
  start(four_steps());
  foreign.headers[saga_header::id] = id_;
  EXPECT_EQ(must(handle(foreign)), SagaResult::ignored);
  succeed("ab");
  reply("a");
  reply("a", refusal);
  EXPECT_EQ(sagas_.count(SagaResult::duplicate), 2);
  EXPECT_EQ(show().instance.saga_data, R"({"id":"1","sum":2})");
  EXPECT_EQ(sent(), "do a, do b, do p");
  foreign.headers.erase(saga_header::command_id);
  EXPECT_EQ(handle(foreign).error().disposition, Disposition::reject);
}

TEST_F(SagaSuite, ST26_only_ok_and_refused_are_definite_and_an_unknown_answer_names_itself) {
  const std::vector<std::array<std::string, 3>> rows = {
      {"ok", success.payload, "ok"},
      {"refused", "{}", "refused"},
      {"unknown", "{}", "unknown"},
      {"409", "{}", "unknown (unreadable_reply)"},
      {"", success.payload, "unknown (unreadable_reply)"},
      {"ok", R"({"amount":"one"})", "unknown (unreadable_reply)"},
      {"ok", "\xff", "unknown (unreadable_reply)"}};
  int key = 0;
  for (const auto& [answer, payload, understood] : rows) {
    start(four_steps(), std::to_string(++key));
    auto message = reply_to("a", {AnswerKind::ok, "", payload});
    message.headers[saga_header::answer] = answer;
    must(handle(message));
    EXPECT_EQ(show().history.at(2).note, understood) << key;
  }
}

TEST_F(SagaSuite, F142_ST27_an_action_whose_answer_is_lost_is_undone_and_its_late_success_noted) {
  start(four_steps());
  served(command("a"));
  const auto late = outbox().back();
  advance(21s);
  EXPECT_EQ(sent(), "do a, do a, undo a");
  EXPECT_EQ(events("do")[0].headers, events("do")[1].headers) << "a retry keeps the command id";
  EXPECT_EQ(must(handle(late)), SagaResult::late);
  EXPECT_EQ(state(), "compensating");
  served(command("a"));
  must(handle(outbox().back()));
  EXPECT_EQ(state(), "compensated");
  EXPECT_EQ(effects(), "do a, undo a");
}

TEST_F(SagaSuite, ST25_the_deadline_undoes_a_step_whose_outcome_is_unknown) {
  start(four_steps(500ms));
  reply("a", doubt);
  advance(1s);
  EXPECT_EQ(sent(), "do a, undo a");
  EXPECT_EQ(show().instance.failure_code, "deadline");
}

TEST_F(SagaSuite, once_the_pivot_is_sent_the_deadline_only_alerts_and_a_cancel_is_too_late) {
  start(four_steps(5s));
  succeed("ab");
  advance(5s);
  EXPECT_EQ(events("saga.cart.stuck").at(0).headers.at(saga_header::code), "deadline_passed");
  EXPECT_EQ(intervene(SagaAction::cancel).error().native_code, "too_late");
  succeed("pr");
  EXPECT_EQ(state(), "completed");
}

TEST_F(SagaSuite, a_silent_pivot_is_asked_and_then_left_to_an_operator) {
  start(cart_saga().then(undoable("a")).pivot(action("p").ask(plain<Ask>)).build());
  succeed("a");
  advance(1h);
  EXPECT_EQ(sent(), "do a, do p, do p, ask p, ask p");
  EXPECT_EQ(state(), "needs_decision");
  must(intervene(SagaAction::answer_refused, "p"));
  EXPECT_THAT(sent(), EndsWith("undo a"));
}

TEST_F(SagaSuite, a_retriable_step_alerts_once_and_is_repeated_until_it_succeeds) {
  start(four_steps());
  succeed("abp");
  for (int attempt = 0; attempt < 5; ++attempt) {
    served(command("r"), refusal);
    must(handle(outbox().back()));
    advance(1s);
  }
  EXPECT_THAT(events("saga.cart.stuck"), SizeIs(1));
  EXPECT_EQ(served(command("r")), "ok");
  succeed("r");
  EXPECT_EQ(state(), "completed");
  EXPECT_EQ(effects(), "do r");
}

TEST_F(SagaSuite, ST17_F143_a_refused_undo_holds_the_earlier_ones_until_an_operator_acts) {
  start(four_steps());
  succeed("ab");
  reply("p", refusal);
  reply("b", refusal);
  advance(1h);
  EXPECT_EQ(list({.stuck = true}).at(0).state, SagaState::undo_failed);
  EXPECT_EQ(sent(), "do a, do b, do p, undo b");

  must(intervene(SagaAction::retry_step, "b"));
  EXPECT_EQ(reply("b", refusal), SagaResult::applied);
  must(intervene(SagaAction::skip_step, "b"));
  EXPECT_THAT(sent(), EndsWith("undo b, undo b, undo a"));
  EXPECT_EQ(std::ranges::count(show().history, "Zoë", &SagaHistoryEntry::actor), 2);
  succeed("a");
  EXPECT_EQ(state(), "compensated");
}

TEST_F(SagaSuite, continue_undo_goes_past_a_failed_undo_but_never_to_compensated) {
  auto definition = four_steps();
  definition.graph.continue_undo = true;
  start(definition);
  succeed("ab");
  reply("p", refusal);
  reply("b", refusal);
  succeed("a");
  EXPECT_EQ(state(), "undo_failed");
}

TEST_F(SagaSuite, ST18_ST19_an_undo_that_stays_unknown_follows_its_schedule_and_then_fails) {
  start(four_steps());
  succeed("a");
  reply("b", refusal);
  std::vector<int> sent_at;
  for (int second = 0; second < 45; ++second, advance(1s)) {
    if (events("undo").size() == sent_at.size()) continue;
    sent_at.push_back(second);
    reply("a", doubt);
    reply("a", doubt);
  }
  EXPECT_EQ(sent_at, std::vector({0, 5, 25}));
  EXPECT_EQ(state(), "undo_failed");
}

TEST_F(SagaSuite, ST21_an_undo_that_no_participant_handles_never_ends_as_compensated) {
  start(four_steps());
  succeed("a");
  reply("b", refusal);
  advance(1h);
  EXPECT_EQ(state(), "undo_failed");
  EXPECT_THAT(events("saga.cart.compensated"), SizeIs(0));
}

TEST_F(SagaSuite, an_unanswered_undo_is_reported_once_and_sent_until_it_is_answered) {
  start(four_steps());
  succeed("ab");
  reply("p", refusal);
  advance(10min);
  EXPECT_EQ(state(), "undo_failed");
  const auto before = sent();
  advance(10min);
  EXPECT_THAT(sent().substr(before.size()), ::testing::MatchesRegex("(, undo b){1,3}"));
  EXPECT_EQ(state(), "undo_failed");
  EXPECT_THAT(events("saga.cart.stuck"), SizeIs(1));
  succeed("ba");
  EXPECT_EQ(state(), "compensated");
}

TEST_F(SagaSuite, a_refusal_ends_the_slow_retries_of_an_undo) {
  start(four_steps());
  succeed("a");
  reply("b", refusal);
  advance(10min);
  reply("a", refusal);
  const auto before = sent();
  advance(1h);
  EXPECT_EQ(sent(), before);
  EXPECT_EQ(state(), "undo_failed");
}

TEST_F(SagaSuite, ST28_a_repeated_cancel_is_no_error_and_does_not_stop_the_undo) {
  start(four_steps());
  succeed("a");
  must(intervene(SagaAction::cancel));
  succeed("b");
  must(intervene(SagaAction::cancel));
  succeed("ba");
  must(intervene(SagaAction::cancel));
  EXPECT_EQ(sent(), "do a, do b, undo b, undo a");
  EXPECT_EQ(state(), "cancelled");
}

TEST_F(SagaSuite, ST29_ST30_undo_waits_for_a_running_sibling_whichever_fails) {
  for (const std::string failing : {"b", "c"}) {
    const std::string slow = failing == "b" ? "c" : "b";
    start(cart_saga().then(undoable("a")).parallel(undoable("b"), undoable("c")).build(), failing);
    succeed("a");
    reply(failing, refusal);
    EXPECT_EQ(sent(), "do a, do b, do c");
    succeed(slow + slow + "a");
    EXPECT_EQ(sent(), "do a, do b, do c, undo " + slow + ", undo a");
    EXPECT_EQ(state(), "compensated");
  }
}

TEST_F(SagaSuite, a_step_skipped_by_its_condition_is_not_undone_and_one_skipped_in_flight_is) {
  const auto large = [](const Cart& cart) { return cart.sum > 100; };
  start(cart_saga().then(undoable("a").when(large)).then(undoable("b")).pivot(action("p")).build());
  must(intervene(SagaAction::skip_step, "b"));
  reply("p", refusal);
  succeed("b");
  EXPECT_EQ(sent(), "do b, do p, undo b");
  EXPECT_EQ(state(), "compensated");
}

TEST_F(SagaSuite, a_choice_runs_one_step_even_if_that_changes_the_condition) {
  const auto empty = [](const Cart& cart) { return cart.sum == 0; };
  start(cart_saga()
            .choose(empty, undoable("a"), undoable("b"))
            .choose(empty, undoable("c"), undoable("d"))
            .build());
  succeed("ad");
  EXPECT_EQ(sent(), "do a, do d");
  EXPECT_EQ(state(), "completed");
}

TEST_F(SagaSuite, ST22_ST23_an_undo_that_overtakes_its_action_does_nothing_and_bars_the_action) {
  start(four_steps());
  advance(21s);
  EXPECT_EQ(served(events("undo").at(0)), "ok");
  EXPECT_EQ(served(events("do").at(0)), "refused undone");
  EXPECT_EQ(effects(), "");
}

TEST_F(SagaSuite, ST24_repeats_get_the_stored_answer_until_the_undo_and_a_refusal_after_it) {
  start(four_steps());
  advance(21s);
  served(events("do").at(0));
  EXPECT_EQ(served(events("do").at(1), refusal), "ok");
  EXPECT_EQ(outbox().back().payload, success.payload);
  EXPECT_EQ(served(command("a"), refusal), "refused declined");
  EXPECT_EQ(served(command("a")), "ok");
  EXPECT_EQ(served(command("a")), "ok");
  EXPECT_EQ(served(events("do").at(0)), "refused undone");
  EXPECT_EQ(effects(), "do a, undo a");
}

TEST_F(SagaSuite, a_question_about_an_action_that_never_ran_bars_that_action) {
  start(cart_saga().pivot(action("p").ask(plain<Ask>)).build());
  advance(21s);
  EXPECT_EQ(served(events("ask").at(0)), "refused never_ran");
  EXPECT_EQ(served(events("do").at(0)), "refused never_ran");
  EXPECT_EQ(effects(), "");
}

TEST_F(SagaSuite, a_participant_may_refuse_after_one_of_its_statements_has_failed) {
  start(four_steps());
  const auto reserve = command("a");
  must(within(*connection_, [&](Tx tx) {
    return answer_command(tx, reserve, CommandKind::action, [&] {
      EXPECT_FALSE(
          tx.session().run({"bad", "UPDATE shop_saga_instances SET state = 'x'", {}, {}}).ok());
      return refusal;
    });
  }));
  EXPECT_EQ(served(reserve), "refused declined");
}

TEST_F(SagaSuite, ST40_a_refused_step_waits_for_its_signal_and_runs_again) {
  start(cart_saga().pivot(action("p").wait_for_signal<Funded>(&Funded::id)).build());
  served(command("p"), refusal);
  reply("p", refusal);
  advance(1h);
  EXPECT_EQ(state(), "waiting");
  must(handle(event(Funded{"1"})));
  EXPECT_EQ(served(events("do").at(0)), "refused declined") << "a copy of the first round";

  must(handle(event(Funded{"1"})));  // overtakes the second refusal
  reply("p", refusal);
  EXPECT_EQ(served(events("do").at(2)), "ok");
  succeed("p");
  EXPECT_EQ(state(), "completed");
  EXPECT_EQ(effects(), "do p");
}

}  // namespace
}  // namespace postrider::testing
