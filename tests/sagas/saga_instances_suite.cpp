// Starting and finding instances, versions, parking, locks, races and crashes.

#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <future>
#include <iostream>
#include <latch>

#include <postrider/saga/choreography.hpp>
#include <postrider/saga/received.hpp>

#include "saga/saga_tables.hpp"
#include "sagas/saga_fixture.hpp"

namespace postrider::testing {
namespace {

using ::testing::AnyOf;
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

TEST_F(SagaSuite, ST20_ST39_a_function_that_throws_parks_the_saga_with_one_record_until_it_works) {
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
    return tables.remove(stale.instance);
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

/// Every assertion holds in each interleaving.
class SagaRaces : public SagaSuite {
 protected:
  static constexpr int rounds = 25;

  /// Shares the messages among connections of both kinds that begin at the same moment.
  void race(const std::vector<Event>& messages) {
    const auto lanes = std::min<std::size_t>(messages.size(), 4);
    while (rivals_.size() < lanes)
      rivals_.push_back(rivals_.size() % 2 == 0 ? database_.own_connection() : database_.connect());
    std::latch ready(static_cast<std::ptrdiff_t>(lanes));
    std::vector<std::future<void>> running;
    for (std::size_t lane = 0; lane < lanes; ++lane) {
      running.push_back(std::async(std::launch::async, [&, lane] {
        ready.arrive_and_wait();
        for (auto i = lane; i < messages.size(); i += lanes)
          take(*rivals_[lane], messages[i]);
      }));
    }
    for (auto& each : running)
      each.get();
  }

 private:
  void take(SagaStore& store, const Event& message) {
    if (message.headers.contains(saga_header::step)) {
      must(within(store, [&](Tx tx) { return participate(tx, message, success); }));
    } else {
      must(within(store, [&](Tx tx) { return sagas_.handle(tx, message); }));
    }
  }

  std::vector<std::unique_ptr<SagaStore>> rivals_;
};

TEST_F(SagaRaces, ST02_ST10_a_reply_and_its_timeout_take_effect_in_exactly_one_order) {
  for (int round = 0; round < rounds; ++round) {
    start(cart_saga().then(undoable("a").retry({})).build(), std::to_string(round));
    race({reply_to("a"), events("saga.cart.timer").back()});
    EXPECT_THAT(std::string(state()) + ": " + sent(),
                AnyOf("completed: do a", "compensating: do a, undo a"));
  }
}

TEST_F(SagaRaces, ST07_an_overdue_timer_that_three_connections_deliver_fires_once) {
  start(four_steps());
  reply("a", doubt);
  clock_.advance(1h);
  race(std::vector(3, events("saga.cart.timer").back()));
  EXPECT_EQ(sent(), "do a, do a");
  EXPECT_EQ(sagas_.count(SagaResult::stale_timer), 2);
}

TEST_F(SagaRaces, ST09_a_hundred_concurrent_increments_end_at_a_hundred) {
  auto counter = cart_saga().parallel(undoable("0"), undoable("1").timeout({})).build();
  counter.steps.resize(100, counter.steps[1]);
  counter.graph.steps.resize(100, counter.graph.steps[1]);
  for (std::size_t i = 0; i < 100; ++i)
    counter.graph.steps[i].name = std::to_string(i);
  start(counter);
  std::vector<Event> replies;
  for (const auto& each : counter.graph.steps)
    replies.push_back(reply_to(each.name));
  race(replies);
  EXPECT_EQ(events("saga.cart.completed").at(0).payload, R"({"id":"1","sum":100})");
}

TEST_F(SagaRaces, ST11_messages_that_change_nothing_do_not_write_the_row) {
  start(four_steps());
  succeed("a");
  race(std::vector(10, reply_to("a")));
  EXPECT_EQ(sagas_.count(SagaResult::duplicate), 10);
  EXPECT_EQ(show().instance.row_version, 2);
}

TEST_F(SagaRaces, ST12_two_start_events_with_one_key_make_one_instance) {
  deploy({four_steps()});
  for (int round = 0; round < rounds; ++round) {
    const Cart cart{std::to_string(round)};
    race({event(cart), event(cart)});
  }
  EXPECT_THAT(list(), SizeIs(rounds));
  EXPECT_THAT(events("do"), SizeIs(rounds));
}

TEST_F(SagaRaces, ST22_an_action_that_races_its_undo_never_stays_in_effect) {
  for (int round = 0; round < rounds; ++round) {
    start(cart_saga().then(undoable("a").retry({})).build(), std::to_string(round));
    const auto reserve = command("a");
    reply("a", doubt);
    race({reserve, command("a"), reserve});
    EXPECT_THAT(effects(), AnyOf("", "do a, undo a"));
    sql({"clear", "DELETE FROM effects", {}, {}});
  }
}

/// Kills its process after a number of statements.
class MortalSession final : public SqlSession {
 public:
  MortalSession(SqlSession& inner, int statements) : inner_(inner), left_(statements) {}

  [[nodiscard]] SqlDialect dialect() const override { return inner_.dialect(); }
  Result<SqlAnswer> run(const SqlCall& call) override { return counted(inner_.run(call)); }
  Result<void> add(std::span<const NewEvent> events) override {
    return counted(inner_.add(events));
  }

 private:
  template <class T>
  T counted(T result) {
    if (--left_ == 0) std::raise(SIGKILL);
    return result;
  }

  SqlSession& inner_;
  int left_;
};

/// A parent with the steps a, a child with the step c, and a pivot that is refused.
class SagaFamily : public SagaSuite {
 protected:
  void deploy_family() {
    const auto child = saga<Cart>("child", 1).then(undoable("c")).build();
    const auto same = [](const Cart& cart) { return cart; };
    deploy({child, cart_saga()
                       .then(undoable("a"))
                       .then(step<Cart>("kid").child(child, same))
                       .pivot(action("p"))
                       .build()});
  }

  /// Kills a new process after each statement of the message's transaction in turn, until one
  /// commits. Returns the number of deaths.
  int crash_through(const Event& message) {
    connection_.reset();  // no connection may cross a fork
    int deaths = 0;
    for (;; ++deaths) {
      const pid_t child = ::fork();
      if (child == 0) std::_Exit(take(message, deaths + 1) ? 0 : 1);
      int status = -1;
      ::waitpid(child, &status, 0);
      if (WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL) continue;
      EXPECT_EQ(status, 0) << message.type;
      break;
    }
    EXPECT_TRUE(take(message, -1)) << "delivered again, as nothing was acknowledged";
    connection_ = database_.connect();
    return deaths;
  }

 private:
  bool take(const Event& message, int statements) noexcept {
    const auto work = [&](Tx tx) -> Result<void> {
      MortalSession mortal(tx.session(), statements);
      if (message.type == "do" || message.type == "undo") {
        return participate(mortal, message,
                           message.headers.at(saga_header::step) == "p" ? refusal : success);
      }
      const auto handled = sagas_.handle(mortal, message);
      return handled ? Result<void>() : handled.error();
    };
    return within(*database_.connect(), work).ok();
  }
};

TEST_F(SagaFamily, F141_ST32_ST33_ST34_a_kill_after_any_statement_loses_and_doubles_nothing) {
  deploy_family();
  int deaths = crash_through(event(Cart{"1"}));
  for (std::size_t next = 0; next < outbox().size(); ++next) {
    const auto message = outbox()[next];
    if (!message.type.ends_with(".timer")) deaths += crash_through(message);
  }
  std::cout << deaths << " crash points\n";
  EXPECT_GT(deaths, 50);
  EXPECT_EQ(effects(), "do a, do c, undo c, undo a");
  EXPECT_THAT(list(), SizeIs(2));
  EXPECT_THAT(list({.state = SagaState::compensated}), SizeIs(2));
}

TEST_F(SagaFamily, the_undo_of_a_child_that_overtakes_its_start_bars_that_start) {
  deploy_family();
  must(handle(event(Cart{"1"})));
  id_ = list().at(0).id;
  succeed("a");
  must(intervene(SagaAction::cancel));
  must(handle(events("saga.child.undo").at(0)));
  must(handle(outbox().back()));
  EXPECT_EQ(must(handle(events("saga.child.start").at(0))), SagaResult::duplicate);
  succeed("a");
  EXPECT_EQ(state(), "cancelled");
  EXPECT_THAT(list(), SizeIs(1));
}

}  // namespace
}  // namespace postrider::testing
