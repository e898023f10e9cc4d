// The types and the guide of sagas that are C++ functions. The folder `code` tests their journal.

#include <future>
#include <map>
#include <set>
#include <string>
#include <vector>

#include <gmock/gmock.h>

#include <postrider/app/pqxx.hpp>
#include <postrider/saga/function.hpp>
#include <postrider/saga/operations.hpp>
#include <postrider/testing/app.hpp>

#include "stores/postgres_database.hpp"
#include "support/servers/loopback.hpp"

namespace saga_guide {
namespace {

using namespace std::chrono_literals;
using postrider::SagaRun;
using postrider::SagaState;
using postrider::Transaction;
using postrider::testing::run_jobs;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::ThrowsMessage;

struct Bank {
  std::string charge(const std::string& key, int cents) {
    charges[key] = cents;
    return "receipt";
  }
  void refund(const std::string& key) { charges.erase(key); }
  std::map<std::string, int> charges;
};

// [saga]
struct Order {
  std::int64_t id;
  int cents;
};
POSTRIDER_STRUCT(Order, id, cents)
inline const postrider::SagaType<Order, std::string> place_order{"place_order"};

void reserve(pqxx::work& tx, const Order&) {  // The change and the step commit together.
  if (tx.exec("UPDATE stock SET on_hand = on_hand - 1 WHERE on_hand > 0").affected_rows() == 0)
    throw postrider::Refused{"out_of_stock"};
}

void put_back(pqxx::work& tx, const Order&) {
  tx.exec("UPDATE stock SET on_hand = on_hand + 1");
}

void add_sagas(postrider::App& app, Bank& bank) {
  app.saga(place_order, [&](postrider::SagaRun<pqxx::work>& saga, const Order& order) {
    const auto charge = [&](const std::string& key, int cents) { return bank.charge(key, cents); };
    const auto refund = [&](const std::string& key, int, const auto& /*receipt*/) {
      bank.refund(key);
    };

    saga.transaction("stock", order, reserve, put_back);
    auto receipt = saga.step("charge", order.cents, charge, refund, {.retry_delays = {1s, 10min}});
    if (!saga.wait<bool>("approved", 48h))
      throw postrider::Refused{"not_approved"};  // This undoes the steps above, the last one first.
    saga.pivot();                                // From here on, nothing is undone.
    saga.sleep("cooling_off", 72h);
    return receipt;
  });
}
// [saga]

void place(pqxx::work& tx, const Order& order) {
  // [start]
  tx.exec_params("INSERT INTO orders VALUES ($1)", order.id);
  postrider::start_saga(tx, place_order, order.id, order);  // It commits together with the order.
  // [start]
}

struct Book {
  int parcels;
};
POSTRIDER_EVENT(Book, "courier.book", parcels)
struct Unbook {
  int parcels;
};
POSTRIDER_EVENT(Unbook, "courier.cancel", parcels)
struct Booked {
  std::string van;
};
POSTRIDER_STRUCT(Booked, van)

const postrider::SagaType<int> flow{"flow"};

postrider::SagaInfo read(postrider::App& app, const postrider::UntypedSaga& type = flow,
                         int key = 1) {
  return app.transact([&](const Transaction& tx) { return get_saga(tx, type, key).value(); });
}

class SagaGuide : public ::testing::Test {
 public:
  void SetUp() override {
    POSTRIDER_NEEDS_POSTGRES();
    database.emplace();
    sql = database->open_session();
    sql->run("CREATE TABLE orders (id bigint); CREATE TABLE stock AS SELECT 2 AS on_hand");
  }

  postrider::App make_app() {
    const auto port = std::to_string(database->server().port());
    postrider::App app(
        {.store = "postgresql://postgres@127.0.0.1:" + port + "/" + database->name()});
    add_sagas(app, bank);
    return app;
  }

  std::optional<postrider::testing::PostgresDatabase> database;
  std::unique_ptr<postrider::testing::PostgresSession> sql;
  Bank bank;
};

TEST_F(SagaGuide, An_order_is_undone_without_approval) {
  auto app = make_app();
  // [test]
  app.transact([](pqxx::work& tx) { postrider::start_saga(tx, place_order, 17, {17, 2500}); });
  postrider::testing::run_jobs(app, {.advance = 49h});
  const auto saga = app.transact([](pqxx::work& tx) { return get_saga(tx, place_order, 17); });
  EXPECT_EQ(saga->failure_code, "not_approved");
  EXPECT_TRUE(bank.charges.empty());
  // [test]
  EXPECT_EQ(sql->run("SELECT on_hand FROM stock"), "2");
  EXPECT_THROW(static_cast<void>(saga->result_as<std::string>()), postrider::Exception);
}

TEST_F(SagaGuide, A_signal_that_says_no_is_not_taken_for_an_approval) {
  auto app = make_app();
  for (const int id : {1, 2, 3}) {
    app.transact([id](pqxx::work& tx) { place(tx, {id, 100}); });
    run_jobs(app);
  }
  EXPECT_EQ(read(app, place_order, 1).waiting_for, "approved");
  EXPECT_EQ(read(app, place_order, 3).failure_code, "out_of_stock");
  app.transact([](pqxx::work& tx) {
    signal_saga(tx, place_order, 1, "approved");
    signal_saga(tx, place_order, "2", "approved", false);
  });
  run_jobs(app, {.advance = 73h});
  EXPECT_EQ(read(app, place_order, 1).result_as<std::string>(), "receipt");
  EXPECT_EQ(read(app, place_order, 2).failure_code, "not_approved");
  EXPECT_EQ(bank.charges.size(), 1U);
}

class SagaFunction : public ::testing::Test {
 public:
  SagaFunction() { app.migrate(); }

  void start(const postrider::testing::RunJobsOptions& options = {}) {
    app.transact([](sqlite3* db) { start_saga(db, flow, 1, 3); });
    run_jobs(app, options);
  }

  postrider::testing::TemporaryFolder folder{"saga"};
  postrider::App app{{.store = "sqlite:" + std::string(folder.write("app.db", ""))}};
  std::vector<std::string> seen;
};

TEST_F(SagaFunction, An_undo_finds_the_variables_as_its_action_had_them) {
  app.saga(flow, [&](SagaRun<sqlite3*>& saga, int count) {
    for (int number = 0; number < count; ++number) {
      const auto name = "a name that is long enough for the heap " + std::to_string(number);
      saga.transaction(
          name, [&](sqlite3*) { return 10 * number; },
          [&](sqlite3*, int result) { seen.push_back(name.back() + std::to_string(result)); });
    }
    throw postrider::Refused{"no"};
  });
  start();
  EXPECT_THAT(seen, ElementsAre("220", "110", "00"));
}

TEST_F(SagaFunction, Catching_everything_neither_ends_a_wait_nor_skips_an_undo) {
  app.saga(flow, [&](SagaRun<>& saga, int) {
    const auto note = [&](const auto&, const std::string& text) { seen.push_back(text); };
    try {
      saga.step("a", "a", note, note);
      saga.transaction("b", "b", note, note);
      return saga.wait<std::string>("go");
    } catch (...) {
      return std::string("swallowed");
    }
  });
  start();
  EXPECT_EQ(read(app).state, SagaState::waiting);
  app.transact([](sqlite3* db) { cancel_saga(db, flow, 1); });
  run_jobs(app);
  EXPECT_EQ(read(app).state, SagaState::cancelled);
  EXPECT_THAT(seen, ElementsAre("a", "b", "b", "a"));
}

TEST_F(SagaFunction, Commands_replies_and_children_have_their_types) {
  const postrider::SagaType<int, std::string> label{"label"};
  app.saga(label, [](auto& saga, int parcel) {
    return saga.step("print", [=](const auto&) { return std::to_string(parcel); });
  });
  app.command([](sqlite3*, const Book&) -> postrider::StepAnswer<Booked> { return Booked{"red"}; });
  app.undo([&](sqlite3*, const Unbook& undo) { seen.push_back(std::to_string(undo.parcels)); });
  app.saga(flow, [&](SagaRun<>& saga, int parcels) {
    // [typed-call]
    const auto booked =
        saga.call<Booked>("courier", Book{parcels}, {.undo = "courier.cancel", .timeout = 1h});
    // [typed-call]
    const auto labels = saga.map("labels", label, {7, 8});
    const auto last = saga.child("last", label, saga.wait<int>("number", 1min).value_or(9));
    throw postrider::Refused{booked.van + labels.at(0) + labels.at(1) + last};
  });
  start({.advance = 2min});
  EXPECT_EQ(read(app).state, SagaState::compensated);
  EXPECT_EQ(read(app).failure_code, "red789");
  EXPECT_THAT(seen, ElementsAre("3"));
}

TEST_F(SagaFunction, A_participant_can_refuse_by_throwing_and_answer_an_action_with_its_undo) {
  app.command([](sqlite3*, const Book&) { throw postrider::Refused{"no_van"}; });
  app.undo([&](sqlite3*, const Unbook&) { seen.emplace_back("unbooked"); });
  app.saga(flow, [](SagaRun<>& saga, int parcels) {
    saga.call("old", Unbook{parcels});
    saga.call("new", Book{parcels});
  });
  start();
  EXPECT_EQ(read(app).failure_code, "no_van");
  EXPECT_THAT(seen, ElementsAre("unbooked"));
}

TEST_F(SagaFunction, A_transaction_inside_a_transaction_fails_at_once_on_SQLite) {
  app.saga(flow, [&](SagaRun<>& saga, int) {
    saga.transaction("outer", [&](const auto&) { app.transact([](sqlite3*) {}); });
  });
  EXPECT_THAT([&] { start(); }, ThrowsMessage<std::exception>(HasSubstr("inside another")));
}

TEST_F(SagaFunction, A_step_can_choose_its_retry_delay_or_fail_through_a_result) {
  app.saga(flow, [&](SagaRun<>& saga, int) {
    return saga.step("a",
                     [&](const postrider::StepAttempt& step) -> postrider::Result<std::int64_t> {
                       seen.push_back(step.key);
                       if (step.number == 1) throw postrider::RetryableError("busy", 1h);
                       if (step.number == 2) return postrider::Error();
                       return step.number;
                     });
  });
  start({.advance = 30min});
  EXPECT_EQ(seen.size(), 1U);
  run_jobs(app, {.advance = 1h, .throw_failures = false});
  EXPECT_EQ(read(app).result, "3");
  EXPECT_THAT(seen, ::testing::Each(seen.front()));
}

TEST_F(SagaFunction, An_undo_gets_a_result_that_has_come_after_the_timeout) {
  const auto charge = [](const postrider::StepAttempt& step) {
    std::promise<void> late;
    const std::stop_callback notify(step.stop, [&] { late.set_value(); });
    late.get_future().wait();
    return "receipt";
  };
  const auto refund = [&](const std::string&, const std::optional<std::string>& receipt) {
    seen.push_back(receipt.value_or("none"));
  };
  app.saga(flow, [&](SagaRun<>& saga, int) {
    saga.step("charge", charge, refund, {.retry_delays = {}, .timeout = 1ms});
  });
  start({.advance = 1h});  // The undo has the same timeout, so a busy machine may repeat it.
  EXPECT_EQ(read(app).failure_code, "retries_exhausted");
  EXPECT_THAT(std::set(seen.begin(), seen.end()), ElementsAre("receipt"));
}

TEST_F(SagaFunction, Run_jobs_passes_a_deadline) {
  app.saga(postrider::SagaType<int>("flow", {.deadline = 1h}),
           [](SagaRun<>& saga, int) { saga.wait("never"); });
  start({.advance = 2h});
  EXPECT_EQ(read(app).failure_code, "deadline");
}

TEST_F(SagaFunction, Run_jobs_throws_the_message_of_a_bug) {
  app.saga(flow, [](SagaRun<>&, int) { throw std::logic_error("c4n4ry"); });
  EXPECT_THAT([&] { start(); },
              ::testing::ThrowsMessage<postrider::Exception>(::testing::HasSubstr("c4n4ry")));
  EXPECT_EQ(read(app).stuck_reason, "handler_failed");
}

TEST_F(SagaFunction, A_step_on_another_thread_stops_the_saga) {
  app.saga(flow, [](SagaRun<>& saga, int) {
    std::async(std::launch::async, [&] { saga.pivot(); }).wait();
  });
  start({.throw_failures = false});
  EXPECT_EQ(read(app).stuck_reason, "handler_failed");
}

}  // namespace
}  // namespace saga_guide
