// Ordinary habits of C++ programmers, none of which may lose work without a report.
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include <gmock/gmock.h>

#include <postrider/testing/app.hpp>

#include "base/shared_in_process.hpp"
#include "store/sql/connection.hpp"
#include "support/patience.hpp"
#include "support/servers/loopback.hpp"

namespace postrider::testing::habits {
namespace {

using namespace std::chrono_literals;
using std::chrono::hours;
using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::SizeIs;
using ::testing::ThrowsMessage;

struct Before {
  int id;
  std::vector<std::string> items;
};
POSTRIDER_EVENT(Before, "order", id, items)
template <int>  // Each type warns once in a process.
struct After {
  int id;
  std::vector<std::string> lines;
};
POSTRIDER_EVENT(After<0>, "order", id, lines)
POSTRIDER_EVENT(After<1>, "order", id, lines)
// [renamed]
struct Order {
  int id;
  std::vector<std::string> lines;
};
POSTRIDER_STRUCT(Order, id, lines)
POSTRIDER_RENAMED(Order, {"lines", "items"})  // It was called `items`.
// [renamed]
namespace inner {
struct Moved {
  int id;
  std::vector<std::string> lines;
};
POSTRIDER_STRUCT(Moved, id, lines)
}  // namespace inner
POSTRIDER_RENAMED(inner::Moved, {"lines", "items"})
struct WithNote {
  int id;
  std::optional<std::string> note;
};
POSTRIDER_STRUCT(WithNote, id, note)

const SagaType<int> flow{"flow"};
const JobType<> chore{"chore", {.retry_delays = {1h}}};
const Before order{1, {"c4n4ry"}};

class Habits : public ::testing::Test {
 public:
  App open() {
    App opened({.store = "sqlite:" + folder.file("app.db"),
                .settings = {{"worker.grace", "0s"}, {"log.level", "warning"}},
                .log = [this](Severity, std::string_view line) { log.emplace_back(line); }},
               "shop");
    opened.migrate();
    return opened;
  }
  void write(const std::function<void(const Transaction&)>& work) { app.transact(work); }
  SagaInfo read_saga(int key = 1) {
    return app.transact([&](const Transaction& tx) { return get_saga(tx, flow, key).value(); });
  }

  /// The saga's key says where it gets its value from.
  template <class Value>
  void deploy(milliseconds advance) {
    app = open();
    app.saga(SagaType<std::optional<Value>>("flow"),
             [&](SagaRun<>& saga, std::optional<Value> value) {
               if (saga.key() == "2")
                 value = saga.step("load", [](const std::string&) { return Value{1, {"c4n4ry"}}; });
               if (saga.key() == "3") value = saga.wait<Value>("order");
               saga.step("pack", *value, [](const std::string&, const Value&) {});
               saga.sleep("pause", 1h);
               const auto& [id, goods] = *value;
               runs += static_cast<int>(goods.size());
             });
    run_jobs(app, {.advance = advance, .throw_failures = false});
  }
  void start_before_rename() {
    write([](const Transaction& tx) {
      const SagaType<std::optional<Before>> type("flow");
      for (const int key : {1, 2, 3})
        start_saga(tx, type, key, key == 1 ? std::optional(order) : std::nullopt);
      signal_saga(tx, type, 3, "order", order);
    });
    deploy<Before>(0h);
  }

  /// The first call shuts the app down, and returns when its own token is set.
  void work_until(const std::stop_token& stop) {
    if (++runs > 1) return;
    shutdown.request_stop();
    EXPECT_TRUE(comes_true([&] { return stop.stop_requested(); }));
  }
  int runs_with_restart(const std::function<void()>& add_handler) {
    runs = 0;
    shutdown = {};
    app = open();
    add_handler();
    app.run(shutdown.get_token());
    app = open();
    add_handler();
    run_jobs(app);
    return runs;
  }
  int runs_of_job(const auto& handler) {
    write([](const Transaction& tx) { enqueue(tx, chore); });
    return runs_with_restart([&] { app.job(chore, handler); });
  }
  int runs_of_saga(int key, const std::function<void(SagaRun<>&, int)>& function) {
    write([key](const Transaction& tx) { start_saga(tx, flow, key, 0); });
    return runs_with_restart([&] { app.saga(flow, function); });
  }

  TemporaryFolder folder{"habits"};
  std::vector<std::string> log;
  std::atomic<int> runs = 0;
  std::stop_source shutdown;
  App app = open();
};

TEST_F(Habits, A_renamed_member_of_an_input_a_result_or_a_signal_stops_the_saga) {
  start_before_rename();
  deploy<After<0>>(2h);
  for (const int key : {1, 2, 3})
    EXPECT_EQ(read_saga(key).stuck_reason, "handler_failed") << key;
}

TEST(FormerNames, They_count_when_they_are_declared_outside_the_namespace_of_their_struct) {
  const auto moved = decode_payload<inner::Moved>(R"({"id":1,"items":["a","b"]})");
  EXPECT_THAT(moved.value().lines, ElementsAre("a", "b"));
}

TEST_F(Habits, A_former_name_lets_running_sagas_go_on) {
  start_before_rename();
  deploy<Order>(2h);
  EXPECT_EQ(runs, 3);
}

TEST_F(Habits, Members_that_a_saga_has_never_known_are_not_taken_for_a_rename) {
  write([](const Transaction& tx) {
    const SagaType<JsonText> by_name("flow");
    start_saga(tx, by_name, 1, {R"({"id":1,"channel":"web"})"});
    start_saga(tx, by_name, 2, {R"({"id":1,"items":["a"],"channel":"web"})"});
    start_saga(tx, by_name, 3, {"null"});
    signal_saga(tx, by_name, 3, "order", JsonText{R"({"id":1,"channel":"web"})"});
  });
  deploy<Before>(0h);
  for (const int key : {1, 2, 3})
    EXPECT_EQ(read_saga(key).waiting_for, "pause") << key;
  deploy<Order>(2h);
  for (const int key : {1, 2, 3})
    EXPECT_EQ(read_saga(key).state, SagaState::completed) << key;
}

TEST_F(Habits, A_rename_is_found_beside_a_member_that_the_saga_has_never_known) {
  const auto deploy_with = [&]<class Value>(const SagaType<Value>& type, milliseconds advance) {
    app = open();
    app.saga(type, [](SagaRun<>& saga, const Value&) { saga.sleep("pause", 1h); });
    run_jobs(app, {.advance = advance, .throw_failures = false});
  };
  write([](const Transaction& tx) {
    const SagaType<JsonText> by_name("flow");
    start_saga(tx, by_name, 1, {R"([{"id":1,"items":["a"]},{"id":2,"channel":"web"}])"});
    start_saga(tx, by_name, 2, {R"([{"id":2,"channel":"web"}])"});
  });
  deploy_with(SagaType<std::vector<Before>>("flow"), 0h);
  deploy_with(SagaType<std::vector<After<0>>>("flow"), 2h);
  EXPECT_EQ(read_saga(1).stuck_reason, "handler_failed");
  EXPECT_EQ(read_saga(2).state, SagaState::completed);
}

TEST_F(Habits, A_signal_may_have_unknown_members_and_lack_optional_ones) {
  EXPECT_EQ((SagaSignal{"order", R"({"id":7,"more":1})"}).value_as<WithNote>().id, 7);
}

TEST_F(Habits, The_builder_takes_added_or_removed_members_but_not_both) {
  const auto command = [](const WithNote&) { return order; };
  const auto definition =
      saga<WithNote>("built", 1).then(step<WithNote>("ship").send(command).undo(command)).build();
  const auto send = [&](const char* json) {
    return definition.steps.at(0).command(json_codec().decode(json).value(), {}).value();
  };
  EXPECT_NO_THROW(send(R"({"id":1})"));
  EXPECT_NO_THROW(send(R"({"id":1,"note":null,"remark":"a"})"));
  EXPECT_THAT([&] { send(R"({"id":1,"remark":"a"})"); },
              ThrowsMessage<Exception>(HasSubstr("lacks 'note'")));
}

TEST_F(Habits, A_renamed_member_of_a_job_or_a_message_is_logged_once) {
  app.job(JobType<After<0>>("ship"), [&](const After<0>&) { ++runs; });
  app.message([&](const Transaction&, const After<1>&) { ++runs; });
  write([](const Transaction& tx) {
    enqueue_all(tx, JobType<Before>("ship"), {order, order});
    add_all(tx, std::vector{order, order});
  });
  run_jobs(app);
  EXPECT_EQ(runs, 4);
  const auto warning = AllOf(HasSubstr("lacks 'lines'"), Not(HasSubstr("c4n4ry")));
  EXPECT_THAT(log, ElementsAre(warning, warning));
}

TEST_F(Habits, A_job_that_returns_at_a_shutdown_runs_again_without_using_an_attempt) {
  EXPECT_EQ(runs_of_job([&](const std::stop_token& stop) { work_until(stop); }), 2);
  EXPECT_EQ(runs_of_job([&](Attempt& attempt) {
              work_until(attempt.stop_token());
              return order;
            }),
            2);
  EXPECT_EQ(runs_of_job([&](const std::stop_token& stop, const Completion& done) {
              work_until(stop);
              done(std::exception_ptr());
            }),
            2);
  EXPECT_EQ(runs_of_job([&](const Transaction& tx, const std::stop_token& stop) {
              add(tx, order);
              work_until(stop);
            }),
            2);
  EXPECT_THAT(emitted<Before>(app), SizeIs(1));
}

TEST_F(Habits, An_explicit_outcome_counts_at_a_shutdown) {
  EXPECT_EQ(runs_of_job([&](const std::stop_token& stop) {
              work_until(stop);
              return JobOutcome::done();
            }),
            1);
}

TEST_F(Habits, A_step_or_an_undo_that_returns_at_a_shutdown_runs_again) {
  const auto work = [&](const StepAttempt& attempt) {
    EXPECT_EQ(attempt.number, 1);
    work_until(attempt.stop);
  };
  const auto in_undo = [&](SagaRun<>& saga, int) {
    saga.step(
        "work", [](const std::string&) {}, work);
    throw Refused{"no"};
  };
  const auto in_transaction = [&](SagaRun<>& saga, int) {
    saga.transaction("work", [&](const Transaction& tx) {
      add(tx, order);
      work(saga.current_step());
    });
  };
  EXPECT_EQ(runs_of_saga(1, [&](SagaRun<>& saga, int) { saga.step("work", work); }), 2);
  EXPECT_EQ(runs_of_saga(2, in_undo), 2);
  EXPECT_EQ(runs_of_saga(3, in_transaction), 2);
  EXPECT_THAT(emitted<Before>(app), SizeIs(1));
}

TEST_F(Habits, A_step_that_never_asks_for_its_stop_token_is_done_when_it_returns_at_a_shutdown) {
  std::atomic<bool> is_job_running = false;
  std::atomic<bool> is_worker_stopping = false;
  const auto work = [&](const std::string& key) {
    EXPECT_FALSE(key.empty());
    if (++runs > 1) return;
    shutdown.request_stop();
    EXPECT_TRUE(comes_true([&] { return is_worker_stopping.load(); }));
  };
  // The job's handler runs beside the step, and tells it when the worker has set their tokens.
  const auto add_handlers = [&] {
    app.job(chore, [&](const std::stop_token& stop) {
      is_job_running = true;
      EXPECT_TRUE(runs > 1 || comes_true([&] { return stop.stop_requested(); }));
      is_worker_stopping = true;
      return JobOutcome::done();
    });
    app.saga(flow, [&](SagaRun<>& saga, int) {
      EXPECT_TRUE(comes_true([&] { return is_job_running.load(); }));
      saga.step("work", work);
    });
  };
  write([](const Transaction& tx) {
    enqueue(tx, chore);
    start_saga(tx, flow, 1, 0);
  });
  EXPECT_EQ(runs_with_restart(add_handlers), 1);
  EXPECT_EQ(read_saga().state, SagaState::completed);
}

TEST_F(Habits, The_stop_token_of_a_step_is_a_standard_one) {
  ::testing::StaticAssertTypeEq<decltype(StepAttempt::stop), std::stop_token>();
}

TEST_F(Habits, The_longest_duration_saturates_or_is_refused) {
  constexpr auto ever = hours::max();
  EXPECT_EQ(JobOutcome::snooze(ever).delay, JobOutcome::most_delay);
  EXPECT_EQ(JobOutcome::retry_in(std::chrono::seconds::max(), "busy").delay,
            JobOutcome::most_delay);
  EXPECT_EQ(RetryableError("busy", std::optional(ever)).delay(), SaturatedDuration::longest);
  EXPECT_EQ(CallOptions{.timeout = ever}.timeout, SaturatedDuration::longest);
  EXPECT_FALSE(Deadline::after(ever).passed());
  EXPECT_FALSE(Deadline::after(milliseconds::max()).passed());
  EXPECT_TRUE(Deadline::after(hours::min()).passed());
  app.saga(flow, [&](SagaRun<>& saga, int) { return saga.wait("approved", ever); });
  write([&](const Transaction& tx) {
    EXPECT_THROW(add(tx, order, {.delay = ever}), Exception);
    EXPECT_THROW(enqueue(tx, chore, JobOptions{.delay = ever}), Exception);
    const auto job = enqueue(tx, chore, JobOptions{.delay = 1000h});
    EXPECT_THROW(reschedule_job(tx, job.id, ever), Exception);
    start_saga(tx, flow, 1, 0);
  });
  run_jobs(app, {.throw_failures = false});
  EXPECT_EQ(read_saga().stuck_reason, "handler_failed");
}

TEST_F(Habits, An_optional_duration_is_used_like_an_optional) {
  OptionalDuration delay;
  const std::optional<milliseconds> none = delay;
  EXPECT_TRUE(delay == none && none == delay && delay == OptionalDuration() &&
              delay == std::nullopt);
  delay = -1h;
  EXPECT_TRUE(delay != none && delay == -1h && delay < 0s && std::max(*delay, 1ms) == 1ms);
  delay = {};
  EXPECT_FALSE(delay);
}

template <class Left, class Right>
std::array<bool, 7> comparisons_of(const Left& left, const Right& right) {
  return {
      (left < right),  (left <= right),           (left > right), (left >= right), (left == right),
      (left != right), std::is_lt(left <=> right)};
}

TEST(Durations, Options_compare_as_the_standard_types_do) {
  using Seconds = std::optional<std::chrono::seconds>;
  for (const auto first : {Seconds(), Seconds(1s), Seconds(2s)}) {
    for (const auto second : {Seconds(), Seconds(1s), Seconds(2s)}) {
      const OptionalDuration left = first;
      const OptionalDuration right = second;
      const std::optional<milliseconds> plain = second;
      const auto expected = comparisons_of(first, second);
      EXPECT_EQ(comparisons_of(left, right), expected);
      EXPECT_EQ(comparisons_of(left, plain), expected);
      EXPECT_EQ(comparisons_of(left, second), expected);
      EXPECT_EQ(comparisons_of(first, right), expected);
      EXPECT_EQ(comparisons_of(left, 1s), comparisons_of(first, 1s));
      EXPECT_EQ(comparisons_of(std::nullopt, left), comparisons_of(std::nullopt, first));
      EXPECT_TRUE(std::max(left, right) == std::max(first, second));
      EXPECT_TRUE(std::max(left, plain) == std::max(first, second));
      EXPECT_TRUE(std::min(plain, left) == std::min(first, second));
    }
  }
  EXPECT_EQ(std::max(SaturatedDuration(1s), 5ms), 1s);
}

TEST(CollectedStatements, Their_texts_do_not_vary_with_a_number) {
  for (const auto dialect : {SqlDialect::postgres, SqlDialect::mariadb, SqlDialect::sqlite}) {
    std::set<std::vector<std::string>> texts;
    for (const int n : {1, 2}) {
      Statements statements(dialect);
      add(statements, order, {.aggregate = {"order", "a"}, .version = n, .delay = n * 1s});
      enqueue(statements, chore, JobOptions{.delay = n * 1s, .priority = n, .timeout = n * 1s});
      std::vector<std::string> own;
      for (const auto& each : statements)
        own.push_back(each.sql);
      texts.insert(own);
    }
    EXPECT_THAT(texts, SizeIs(1));
  }
}

TEST_F(Habits, The_child_of_a_fork_shares_no_budget_with_its_parent) {
  const auto shared = [] {
    return shared_in_process<pid_t>("server", [] { return std::make_shared<pid_t>(::getpid()); });
  };
  const auto of_parent = shared();
  const pid_t child = ::fork();
  if (child == 0) ::_exit(*shared() == ::getpid() ? 0 : 1);
  int status = -1;
  ::waitpid(child, &status, 0);
  EXPECT_EQ(status, 0);
  EXPECT_EQ(shared(), of_parent);
}

class IgnoredError : public Habits {
 public:
  static void execute(const Transaction& tx, std::string_view sql) {
    static_cast<void>(tx.session().run({sql, sql, {}, {}}).value());
  }
  void SetUp() override {
    write([](const Transaction& tx) {
      execute(tx,
              "CREATE TRIGGER refuse BEFORE INSERT ON outbox_events WHEN new.type <> 'order' BEGIN "
              "SELECT RAISE(ABORT, 'no'); END");
    });
  }
  void expect_veto(const std::function<void(const Transaction&)>& failing) {
    const auto work = [&](const Transaction& tx) {
      execute(tx, "SAVEPOINT released");
      EXPECT_THROW(failing(tx), Exception);
      for (const auto* const sql : {"RELEASE released", "SAVEPOINT later", "ROLLBACK TO later"})
        execute(tx, sql);
      add(tx, order);
    };
    EXPECT_THAT([&] { write(work); }, ThrowsMessage<Exception>(HasSubstr("could not write")));
  }
};

TEST_F(IgnoredError, SQLite_commits_nothing_without_its_event_job_or_saga) {
  NewEvent event;
  event.type = "other";
  expect_veto([&](const Transaction& tx) { add(tx, event); });
  expect_veto([](const Transaction& tx) { enqueue(tx, chore); });
  expect_veto([](const Transaction& tx) { start_saga(tx, flow, 1, 0); });
  EXPECT_THAT(emitted<Before>(app), IsEmpty());
  write([](const Transaction& tx) { add(tx, order); });
  EXPECT_THAT(emitted<Before>(app), SizeIs(1));
}

TEST_F(IgnoredError, A_rollback_to_an_earlier_savepoint_allows_the_commit) {
  write([](const Transaction& tx) {
    add(tx, order);
    for (int round = 0; round < 2; ++round) {
      execute(tx, "SAVEPOINT earlier");
      EXPECT_THROW(enqueue(tx, chore), Exception);
      execute(tx, "ROLLBACK TO earlier");
    }
  });
  EXPECT_THAT(emitted<Before>(app), SizeIs(1));
}

}  // namespace
}  // namespace postrider::testing::habits
