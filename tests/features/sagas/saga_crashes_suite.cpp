// Processes that are killed in every state and after every statement; children and local steps.

#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <iostream>

#include "features/sagas/saga_fixture.hpp"

namespace postrider::testing {
namespace {

using ::testing::HasSubstr;
using ::testing::SizeIs;

/// Kills its process after a number of statements.
class MortalSession final : public store::Session {
 public:
  MortalSession(Session& inner, int statements) : inner_(inner), left_(statements) {}
  ~MortalSession() override { count(); }

  [[nodiscard]] store::Dialect dialect() const override { return inner_.dialect(); }
  [[nodiscard]] const SchemaNames& names() const override { return inner_.names(); }
  [[nodiscard]] std::int64_t changes() const override { return inner_.changes(); }
  std::unique_ptr<store::Query> prepare(std::string_view name, std::string_view sql) override {
    count();
    return inner_.prepare(name, sql);
  }
  Result<void> insert_events(std::span<const NewEvent> events,
                             std::span<const EventId> ids) override {
    count();
    return inner_.insert_events(events, ids);
  }

 private:
  [[nodiscard]] const store::DialectTexts& statements() const override {
    static const auto texts = store::shared_statements();
    return texts;
  }
  /// A statement is over when the next one begins, or when the session ends.
  void count() {
    if (left_-- == 0) std::raise(SIGKILL);
  }

  Session& inner_;
  int left_;
};

class SagaCrashes : public SagaSuite {
 protected:
  /// A parent with the steps a, a child with the step c, and a pivot that is refused.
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
  /// commits; that one dies too, before it can acknowledge. Returns the deaths before the commit.
  int crash_through(const Event& message) {
    connection_.reset();  // no connection may cross a fork
    int deaths = 0;
    for (;; ++deaths) {
      const pid_t child = ::fork();
      if (child == 0) take_and_await_death(message, deaths + 1);
      int status = -1;
      ::waitpid(child, &status, WUNTRACED);
      if (WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL) continue;
      EXPECT_TRUE(WIFSTOPPED(status)) << message.type;
      if (WIFSTOPPED(status) && ::kill(child, SIGKILL) == 0) ::waitpid(child, &status, 0);
      break;
    }
    EXPECT_TRUE(take(message, -1)) << "delivered again, as nothing was acknowledged";
    connection_ = database_.connect();
    return deaths;
  }

 private:
  [[noreturn]] void take_and_await_death(const Event& message, int statements) {
    if (take(message, statements)) std::raise(SIGSTOP);
    std::_Exit(1);
  }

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

TEST_F(SagaCrashes, F141_ST32_ST34_a_kill_after_any_statement_loses_and_doubles_nothing) {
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

TEST_F(SagaCrashes, the_undo_of_a_child_that_overtakes_its_start_bars_that_start) {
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

TEST_F(SagaCrashes, ST33_after_a_kill_in_any_state_the_saga_goes_on_without_an_operator) {
  const auto definition =
      cart_saga(2).then(undoable("a")).then(funded("f")).pivot(action("p").retry({})).build();
  const auto leads_to = [&](const Event& message, std::string_view expected) {
    EXPECT_GT(crash_through(message), 0);
    EXPECT_EQ(state(), expected);
  };
  const auto timer = [&] {
    mark_commands_as_sent();
    return events("saga.cart.timer").back();
  };
  start(definition);
  deploy({});
  leads_to(reply_to("a"), "needs_version");
  deploy({definition});
  leads_to(timer(), "waiting");
  leads_to(event(Funded{"1"}), "running");
  leads_to(timer(), "needs_decision");
  leads_to(reply_to("p", refusal), "compensating");
  leads_to(reply_to("a", refusal), "undo_failed");
  leads_to(reply_to("a"), "compensated");
  EXPECT_EQ(sent(), "do a, do p, undo a");

  start(four_steps(), "completed");
  succeed("abp");
  leads_to(reply_to("r"), "completed");
  leads_to(timer(), "completed");
  for (const auto& [decision, ending] :
       {std::pair(SagaAction::cancel, "cancelled"), std::pair(SagaAction::abandon, "abandoned")}) {
    start(four_steps(), ending);
    must(intervene(decision));
    leads_to(reply_to("a", refusal), ending);
    leads_to(timer(), ending);
  }
}

class LocalSteps : public SagaCrashes {
 protected:
  static auto writes(const std::string& what, const StepAnswer<Amount>& answer = Amount{1}) {
    return [=](Tx tx, const Cart& cart) {
      must(note_effect(tx, what + " at " + std::to_string(cart.sum)));
      return answer;
    };
  }
  static auto local(const std::string& name) {
    return step<Cart>(name)
        .local(writes("do " + name))
        .local_undo(writes("undo " + name))
        .on<Amount>([](Cart& cart, const Amount& reply) { cart.sum += reply.amount; });
  }
};

TEST_F(LocalSteps, ST31_after_a_kill_between_two_of_them_a_relay_runs_the_rest) {
  start(cart_saga().then(local("a")).then(local("b")).then(local("c")).build());
  EXPECT_GT(crash_through(command("a")), 0);
  EXPECT_EQ(effects(), "do a at 0");
  while (relay_pass().claimed > 0) {
  }
  EXPECT_EQ(effects(), "do a at 0, do b at 1, do c at 2");
  EXPECT_EQ(state(), "completed");
}

TEST_F(LocalSteps, a_refusal_is_rolled_back_and_the_others_are_undone_in_reverse_once) {
  start(cart_saga()
            .then(local("a"))
            .then(local("b"))
            .pivot(step<Cart>("p").local(writes("do p", Refused{"no"})))
            .build());
  for (const auto* name : {"a", "b", "p", "b", "a"}) {
    const auto message = command(name);
    EXPECT_EQ(must(handle(message)), SagaResult::applied);
    EXPECT_EQ(must(handle(message)), SagaResult::late);
  }
  EXPECT_EQ(effects(), "do a at 0, do b at 1, undo b at 2, undo a at 2");
  EXPECT_EQ(state(), "compensated");
  must(within(*connection_, [&](Tx tx) { return operations_.purge(tx, 0s, 1); }));
  EXPECT_THAT(sql({"barrier",
                   "SELECT step FROM shop_saga_barrier WHERE saga_id = :id",
                   {{":id", id_}},
                   {SqlType::text}}),
              SizeIs(0));
}

TEST_F(LocalSteps, one_that_throws_is_retried_becomes_a_dead_letter_and_is_not_undone) {
  const auto fails = [](Tx tx, const Cart&) -> StepAnswer<> {
    EXPECT_TRUE(tx.connection<sqlite3>() || tx.connection<pg_conn>() || tx.connection<st_mysql>());
    must(note_effect(tx, "half"));
    throw std::runtime_error("secret");
  };
  start(
      cart_saga().then(step<Cart>("a").local(fails).local_undo(writes("undo")).retry({})).build());
  EXPECT_EQ(relay_pass().retried, 1U);
  clock_.advance(5s);
  EXPECT_EQ(relay_pass().failed, 1U);
  advance(25s);
  must(handle(command("a")));
  EXPECT_EQ(state(), "compensated");
  EXPECT_EQ(effects(), "");
}

TEST_F(LocalSteps, one_of_a_missing_version_runs_when_that_is_deployed) {
  const auto definition = cart_saga().then(local("a")).build();
  start(definition);
  deploy({});
  EXPECT_EQ(must(handle(command("a"))), SagaResult::held);
  deploy({definition});
  advance(31s);
  must(handle(command("a")));
  EXPECT_EQ(effects(), "do a at 0");
}

TEST_F(LocalSteps, a_remote_undo_of_a_local_action_is_refused) {
  const auto mixed =
      cart_saga().then(step<Cart>("a").local(writes("do")).undo(plain<Undo>)).build();
  EXPECT_THAT(sagas_.add(mixed).error().message, HasSubstr("local() goes with local_undo()"));
}

}  // namespace
}  // namespace postrider::testing
