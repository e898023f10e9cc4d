// Starting and finding instances, versions, parking, locks and retention.

#include <deque>
#include <string>
#include <string_view>

#include <postrider/saga/choreography.hpp>
#include <postrider/saga/received.hpp>
#include <postrider/saga/retention.hpp>

#include "features/sagas/saga_fixture.hpp"
#include "saga/saga_tables.hpp"

namespace postrider::testing {
namespace {

using ::testing::HasSubstr;
using ::testing::SizeIs;

TEST_F(SagaSuite, ST15_no_command_is_visible_before_its_instance_has_committed) {
  deploy({four_steps()});
  const auto begin = [&](Tx tx) -> Result<void> {
    const auto started = sagas_.start(tx, four_steps(), Cart{"1"});
    return started ? Error{} : started.error();
  };
  EXPECT_EQ(connection_->in_autocommit(begin).error().code, ErrorCode::no_transaction);
  EXPECT_EQ(within(*connection_, begin).error().code, ErrorCode::internal);
  EXPECT_EQ(within(*database_.own_connection(), begin).error().code, ErrorCode::internal);
  EXPECT_THAT(outbox(), SizeIs(0));
  EXPECT_THAT(list(), SizeIs(0));
}

TEST_F(SagaSuite, without_a_fake_clock_the_database_tells_the_time) {
  sagas_ = Sagas();
  must(sagas_.add(four_steps()));
  must(handle(event(Cart{"ключ"})));
  EXPECT_LT(std::chrono::abs(list({.key = "ключ"}).at(0).started_at - system_clock().wall()),
            10min);
}

TEST_F(SagaSuite, ST13_a_key_is_taken_again_only_with_reuse_key_and_after_the_end) {
  for (const bool reuse : {false, true}) {
    const std::string key = reuse ? "reused" : "refused";
    auto definition = four_steps();
    definition.graph.version = reuse ? 2 : 1;
    definition.graph.reuse_key = reuse;
    start(definition, key);
    const auto early = event(Cart{key});
    EXPECT_EQ(must(handle(early)), SagaResult::duplicate);
    succeed("abpr");
    EXPECT_EQ(must(handle(early)), SagaResult::duplicate) << "has a receipt";
    must(handle(event(Cart{key})));
    EXPECT_THAT(list({.key = key, .state = SagaState::running}), SizeIs(reuse ? 1 : 0));
    EXPECT_EQ(state(), "completed");
  }
}

TEST_F(SagaSuite, ST14_a_signal_before_the_start_waits_fails_or_is_discarded_as_declared) {
  const auto with = [](IfMissing rule) {
    return cart_saga().if_missing(rule).then(funded("f")).build();
  };
  const auto signal = event(Funded{"1"});
  deploy({with(IfMissing::discard)});
  EXPECT_EQ(must(handle(event(Funded{"1"}))), SagaResult::ignored);
  deploy({with(IfMissing::fail)});
  EXPECT_EQ(handle(signal).error().disposition, Disposition::reject);
  const auto early = must(make_event(Funded{"1"}));
  must(database_.relay_store()->add({&early, 1}, Deadline::after(60s)));
  EXPECT_EQ(relay_pass().failed, 1U) << "a dead letter";
  deploy({with(IfMissing::wait)});
  EXPECT_EQ(handle(signal).error().disposition, Disposition::retry);
  start(with(IfMissing::wait));
  EXPECT_EQ(must(handle(signal)), SagaResult::applied);
  EXPECT_EQ(state(), "completed");
}

TEST_F(SagaSuite, ST16_a_join_fires_once_after_its_last_part_in_every_order) {
  std::string order = "abf";
  do {
    start(
        cart_saga().parallel(undoable("a"), undoable("b"), funded("f")).pivot(action("p")).build(),
        order);
    for (const char part : order) {
      EXPECT_EQ(sent(), "do a, do b");
      const auto message = part == 'f' ? event(Funded{order}) : reply_to({part});
      EXPECT_EQ(must(handle(message)), SagaResult::applied);
      EXPECT_EQ(must(handle(message)), SagaResult::duplicate);
    }
    EXPECT_EQ(sent(), "do a, do b, do p");
  } while (std::ranges::next_permutation(order).found);
  EXPECT_THAT(list(), SizeIs(6));
}

TEST_F(SagaSuite, a_received_event_starts_one_saga_whatever_the_form_of_its_id) {
  deploy({saga<Cart>("keyless", 1).started_by<Cart>(std::identity()).then(undoable("a")).build()});
  for (const auto* id : {"17", "18", "019b76da-a800-7000-8000-000000000001"}) {
    const ReceivedEvent received{id, "cart.placed", {}, {}, "", {}, R"({"id":"1","sum":0})"};
    EXPECT_EQ(must(handle(saga_message(received))), SagaResult::applied);
    EXPECT_EQ(must(handle(saga_message(received))), SagaResult::duplicate);
  }
}

TEST_F(SagaSuite, A_second_start_event_with_other_input_is_rejected) {
  deploy({four_steps()});
  EXPECT_EQ(must(handle(event(Cart{"1", 10}))), SagaResult::applied);
  id_ = list().at(0).id;
  succeed("a");
  EXPECT_EQ(must(handle(event(Cart{"1", 10}))), SagaResult::duplicate);

  const auto other = handle(event(Cart{"1", 99}));

  ASSERT_FALSE(other.ok());
  EXPECT_EQ(other.error().code, ErrorCode::key_reused);
  EXPECT_EQ(other.error().disposition, Disposition::reject);
}

TEST_F(SagaSuite, ST41_a_replayed_event_starts_nothing) {
  deploy({four_steps()});
  auto replayed = event(Cart{"1"});
  replayed.headers[saga_header::replay] = "true";
  EXPECT_EQ(must(handle(replayed)), SagaResult::ignored);
  EXPECT_THAT(outbox(), SizeIs(0));
}

TEST_F(SagaSuite, ST36_ST45_F145_a_changed_definition_parks_and_holds_messages_in_order) {
  const auto original = cart_saga().parallel(undoable("a"), undoable("b").timeout(1h)).build();
  start(original);
  deploy({four_steps()});
  EXPECT_EQ(reply("a", refusal), SagaResult::held);
  EXPECT_EQ(reply("b", {AnswerKind::refused, "second"}), SagaResult::held);
  advance(5min);
  EXPECT_EQ(state(), "needs_version");
  EXPECT_EQ(list({.stuck = true}).at(0).stuck_reason, "definition_changed");
  EXPECT_THAT(events("saga.cart.stuck"), SizeIs(1));
  deploy({original});
  advance(30s);
  EXPECT_EQ(state(), "compensated");
  EXPECT_EQ(show().instance.failure_code, "declined");
}

TEST_F(SagaSuite, ST37_versions_run_side_by_side_each_only_where_it_is_known) {
  const auto second = cart_saga(2).then(undoable("x")).build();
  start(four_steps());
  deploy({second});
  EXPECT_EQ(reply("a"), SagaResult::held);
  EXPECT_EQ(show().instance.stuck_reason, "unknown_version");
  deploy({four_steps(), second});
  advance(10s);
  must(handle(event(Cart{"2"})));
  succeed("bpr");
  const auto versions = must(within(*connection_, [&](Tx tx) { return operations_.versions(tx); }));
  EXPECT_EQ(std::tuple(versions.at(0).live, versions.at(0).finished, versions.at(1).live),
            std::tuple(0, 1, 1));
}

TEST_F(SagaSuite, an_instance_migrates_only_while_no_command_is_outstanding) {
  const auto second = cart_saga(2).then(undoable("a")).then(funded("f")).pivot(action("p")).build();
  const auto migrate = [&](const Saga<Cart>& to) {
    const auto convert = [](const FieldValue&) {
      return json_codec().decode(R"({"id":"1","sum":7,"newer":true})");
    };
    return within(*connection_, [&](Tx tx) {
      return operations_.migrate(tx, id_, {to.graph, convert});
    });
  };
  start(cart_saga().then(undoable("a")).then(funded("f")).build());
  EXPECT_THAT(migrate(second).error().message, HasSubstr("while it waits"));
  succeed("a");
  EXPECT_THAT(migrate(cart_saga(2).then(funded("f")).build()).error().message,
              HasSubstr("step 'a'"));
  must(migrate(second));
  deploy({second});
  must(handle(event(Funded{"1"})));
  succeed("p");
  EXPECT_EQ(show().instance.saga_data, R"({"id":"1","sum":8,"newer":true})")
      << "unknown members stay";
}

TEST_F(SagaSuite, ST20_a_function_that_throws_parks_the_saga_with_one_record_until_it_works) {
  int failures = 3;
  const auto undo = [&](const Cart&) {
    return failures-- > 0 ? throw std::runtime_error("secret") : Undo{};
  };
  start(
      cart_saga().then(action("a").undo(undo).timeout(1h)).pivot(action("p").timeout(1h)).build());
  succeed("a");
  EXPECT_EQ(reply("p", refusal), SagaResult::held);
  advance(60s);
  EXPECT_EQ(list({.stuck = true}).at(0).stuck_reason, "handler_failed");
  EXPECT_EQ(std::ranges::count(show().history, "failed", &SagaHistoryEntry::what), 1);
  advance(30s);
  EXPECT_EQ(sent(), "do a, do p, undo a");
  EXPECT_THAT(list({.stuck = true}), SizeIs(0));
}

TEST_F(SagaSuite, ST39_a_message_whose_handler_throws_is_retried_then_quarantined_and_shown) {
  int calls = 0;
  bool fixed = false;
  const auto keep = [&](Cart&, const Amount&) {
    ++calls;
    if (!fixed) throw std::runtime_error("secret");
  };
  start(cart_saga().parallel(undoable("a").on<Amount>(keep).timeout({}), funded("f")).build());
  EXPECT_EQ(reply("a"), SagaResult::held);
  advance(48h);
  EXPECT_EQ(calls, 1 + 1h / 30s);
  EXPECT_EQ(list({.stuck = true}).at(0).stuck_reason, "quarantined");
  EXPECT_EQ(events("saga.cart.stuck").back().headers.at(saga_header::code), "quarantined");
  EXPECT_EQ(must(handle(event(Funded{"1"}))), SagaResult::held);
  fixed = true;
  must(intervene(SagaAction::resume));
  EXPECT_EQ(state(), "completed");
}

TEST_F(SagaSuite, retention_deletes_sagas_that_finished_long_ago_and_no_others) {
  start(four_steps(), "live");
  for (const auto* key : {"old", "recent"}) {
    start(four_steps(), key);
    reply("a", refusal);
    clock_.advance(1h);
  }
  const auto purger = with_saga_retention(database_.purger(), database_.own_database, clock_);
  PurgeRequest request;
  request.kept = Kept::receipts;
  request.older_than = 90min;
  EXPECT_TRUE(must(purger->purge(request, {}, Deadline::after(60s))).more);
  EXPECT_FALSE(must(purger->purge(request, {}, Deadline::after(60s))).more);
  EXPECT_THAT(list({.key = "old"}), SizeIs(0));
  EXPECT_THAT(list(), SizeIs(2));
}

TEST_F(SagaSuite, retention_reads_the_barrier_once_and_then_one_page_in_each_sweep) {
  static std::deque<std::string> texts;  // Calls need static storage.
  const auto insert = [&](std::string_view name, const std::string& values) {
    texts.push_back(
        "INSERT INTO shop_saga_barrier (saga_id, step, state, round_no, code, reply, created_at) "
        "VALUES " +
        values);
    sql({name, texts.back(), {}, {}});
  };
  const auto row = [](const std::string& id, const std::string& step) {
    return "('" + id + "', '" + step + "', 'done', 0, '', '', '2001-01-01')";
  };
  auto participants = row("p0", "a");
  for (int number = 1; number < 5000; ++number)
    participants += "," + row("p" + std::to_string(number), "a");
  insert("participants", participants);
  const auto purger = with_saga_retention(database_.purger(), database_.own_database, clock_);
  const auto orphans_after_sweep = [&] {
    PurgeRequest request;
    request.kept = Kept::receipts;
    request.older_than = 1h;
    while (must(purger->purge(request, {}, Deadline::after(60s))).more) {
    }
    return sql({"orphans",
                "SELECT saga_id FROM shop_saga_barrier WHERE step <> 'a'",
                {},
                {SqlType::text}})
        .size();
  };

  insert("first_orphan", row("y", "local/signal/go"));
  EXPECT_EQ(orphans_after_sweep(), 0U);
  insert("second_orphan", row("z", "local/signal/go"));
  for (const auto left : {1U, 1U, 0U})
    EXPECT_EQ(orphans_after_sweep(), left);
}

TEST_F(SagaSuite, a_timer_that_nothing_delivers_makes_the_saga_stuck) {
  start(four_steps());
  clock_.advance(10s + saga_timer_grace);
  EXPECT_THAT(list({.stuck = true}), SizeIs(0));
  clock_.advance(1s);
  EXPECT_EQ(list({.saga = "cart", .stuck = true}).at(0).stuck_reason, "timer_overdue");
}

TEST_F(SagaSuite, a_semantic_lock_is_held_until_its_saga_finishes) {
  const auto lock = [&](const std::string& id) {
    return within(*connection_, [&](Tx tx) { return operations_.lock(tx, id, "account/7"); });
  };
  start(four_steps(), "rival");
  const auto rival = id_;
  start(four_steps());
  must(lock(id_));
  must(lock(id_));
  EXPECT_EQ(lock(rival).error().code, ErrorCode::busy);
  reply("a", refusal);
  must(lock(rival));
  EXPECT_EQ(
      must(within(*connection_, [&](Tx tx) { return operations_.locks(tx, 10); })).at(0).saga_id,
      rival);
}

TEST_F(SagaSuite, ST08_neither_an_update_nor_a_delete_passes_with_an_old_row_version) {
  start(four_steps());
  core::SagaChange stale(show().instance, clock_.wall());
  succeed("a");
  must(within(*connection_, [&](Tx tx) {
    saga_sql::SagaTables tables(tx, clock_);
    EXPECT_EQ(tables.save(stale).error().code, ErrorCode::conflict);
    return tables.remove({&stale.instance, 1});
  }));
  EXPECT_EQ(show().instance.saga_data, R"({"id":"1","sum":1})");
}

TEST_F(SagaSuite, an_expectation_announces_the_key_whose_event_did_not_come) {
  // [expectation]
  const auto watchdog = expectation<Cart, Funded>("unpaid", 1, 48h, &Cart::id, &Funded::id);
  // [expectation]
  deploy({watchdog});
  for (const auto& message : {event(Cart{"1"}), event(Cart{"2"}), event(Funded{"1"})})
    must(handle(message));
  advance(48h);
  ASSERT_THAT(events("saga.unpaid.compensated"), SizeIs(1));
  EXPECT_EQ(events("saga.unpaid.compensated")[0].payload, R"({"key":"2"})");
}

TEST_F(SagaSuite, reactions_name_their_first_and_their_last_cause_and_a_loop_ends) {
  const auto first = event(Cart{"1"});
  const auto second = with_id(must(caused_by(first, {}, 2)));
  const auto third = with_id(must(caused_by(second, {}, 2)));
  EXPECT_EQ(third.headers.at(flow_header::correlation_id), first.id.value().to_string());
  EXPECT_EQ(third.headers.at(flow_header::causation_id), second.id.value().to_string());
  EXPECT_EQ(caused_by(third, {}, 2).error().code, ErrorCode::limit_exceeded);
}

}  // namespace
}  // namespace postrider::testing
