// The C++ code of the README and the guides, on libpqxx.
#include <atomic>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include <gtest/gtest.h>
#include <libpq-fe.h>

#include <postrider/app/pqxx.hpp>
#include <postrider/testing/app.hpp>

#include "stores/postgres_database.hpp"
#include "support/patience.hpp"
#include "support/servers/loopback.hpp"

/// Stands for the connection class of a service.
class ShopDb {
 public:
  explicit ShopDb(const std::string& conninfo) : raw_(PQconnectdb(conninfo.c_str()), PQfinish) {}
  [[nodiscard]] PGconn* raw() const { return raw_.get(); }

 private:
  std::shared_ptr<PGconn> raw_;
};

// [driver]
class ShopConnection final : public postrider::AppConnection {
 public:
  ShopConnection(const std::string& address, const postrider::SchemaNames& names)
      : db_(address), options_{names} {}

  void transact(const Work& work) override {  // An exception must roll back.
    auto open = postrider::PostgresTransaction::begin(db_.raw()).value();
    if (work(&db_, {db_.raw(), options_})) open.commit().value();
  }
  [[nodiscard]] int socket() const override { return PQsocket(db_.raw()); }
  [[nodiscard]] PGconn* libpq_connection() const override { return db_.raw(); }

  static std::unique_ptr<AppConnection> connect(const std::string& address,
                                                const postrider::SchemaNames& names) {
    return std::make_unique<ShopConnection>(address, names);
  }

 private:
  ShopDb db_;
  postrider::OutboxOptions options_;
};

template <>
struct postrider::AppDriver<ShopDb&> {
  static constexpr AppConnector connector{SqlDialect::postgres, ShopConnection::connect};
  static ShopDb& handle(void* open, const Transaction& /*tx*/) {
    return *static_cast<ShopDb*>(open);
  }
};
// [driver]

namespace guide {
namespace {

using namespace std::chrono_literals;

// [event-type]
struct OrderPlaced {
  std::int64_t id;
};
POSTRIDER_EVENT(OrderPlaced, "order.placed", id)
// [event-type]

// [job-type]
struct Mail {
  std::string to;
};
POSTRIDER_STRUCT(Mail, to)
inline const postrider::JobType<Mail> send_mail{"mail:send", {.queue = "mail"}};
// [job-type]

// [retries]
inline const postrider::JobType<> build_report{
    "report:build",
    {.max_attempts = 10, .backoff = postrider::RetryBackoff{.initial = 5s}, .timeout = 2min}};
// [retries]

void place_order(pqxx::connection& db) {
  // [place-order]
  pqxx::work tx(db);
  tx.exec("INSERT INTO orders VALUES (17)");
  postrider::add(tx, OrderPlaced{17}, {.aggregate = {"order", "17"}});
  postrider::enqueue(tx, send_mail, {"ada@example.org"});
  tx.commit();  // The order, its event and its job are stored together, or not at all.
  // [place-order]
}

struct Mailer {
  void send(const std::string& to) { sent += to == "ada@example.org" ? 1 : 0; }
  std::atomic<int> sent = 0;
};

void serve(const std::string& config_file, Mailer& mailer, const std::stop_token& stop) {
  // [app]
  postrider::App app(postrider::load_config(config_file), "shop");
  app.on<OrderPlaced>("invoice", [](pqxx::work& tx, const OrderPlaced& order) {
    tx.exec_params("INSERT INTO invoices VALUES ($1)", order.id);  // It takes effect once.
  });
  app.job(send_mail, [&](const Mail& mail) { mailer.send(mail.to); });
  // [app]
  // [schedule]
  app.schedule(send_mail, {"0 8 * * MON", "Europe/Berlin"}, {"team@example.org"});
  // [schedule]
  // [app]
  app.run(stop);
  // [app]
}

class AppGuide : public ::testing::Test {
 public:
  void SetUp() override {
    POSTRIDER_NEEDS_POSTGRES();
    database.emplace();
    url = "postgresql://postgres@127.0.0.1:" + std::to_string(database->server().port()) + "/" +
          database->name();
    sql = database->open_session();
    sql->run("CREATE TABLE orders (id bigint); CREATE TABLE invoices (id bigint)");
  }

  std::optional<postrider::testing::PostgresDatabase> database;
  std::unique_ptr<postrider::testing::PostgresSession> sql;
  std::string url;
  Mailer mailer;
};

TEST_F(AppGuide, An_order_gets_its_mail_and_its_invoice) {
  const postrider::testing::TemporaryFolder folder("guide");
  const auto file = folder.write("postrider.toml", "store = '" + url + "'\nlog.level = 'error'");
  pqxx::connection db(url);
  place_order(db);
  const std::jthread running([&](const std::stop_token& stop) { serve(file, mailer, stop); });
  EXPECT_TRUE(postrider::testing::comes_true(
      [&] { return mailer.sent == 1 && sql->run("SELECT sum(id) FROM invoices") == "17"; }));
  EXPECT_EQ(sql->run("SELECT time_zone FROM outbox_job_schedules"), "Europe/Berlin");
}

TEST_F(AppGuide, A_message_handler_writes_an_invoice) {
  postrider::App app({.store = url}, "shop");
  // [message]
  app.message([](pqxx::work& tx, const OrderPlaced& order) {  // It takes effect once.
    tx.exec_params("INSERT INTO invoices VALUES ($1)", order.id);
  });
  // [message]
  app.transact([](pqxx::work& tx) { postrider::add(tx, OrderPlaced{17}); });
  postrider::testing::run_jobs(app);
  EXPECT_EQ(sql->run("SELECT sum(id) FROM invoices"), "17");
}

TEST_F(AppGuide, An_event_starts_each_of_its_subscribers) {
  postrider::App app({.store = url}, "shop");
  std::int64_t invoiced = 0;
  int indexed = 0;
  const auto write_invoice = [&](const OrderPlaced& order) { invoiced += order.id; };
  const auto update_index = [&](const postrider::Event&) { ++indexed; };
  // [subscribers]
  app.on<OrderPlaced>("invoice", write_invoice);

  const postrider::JobType<> reindex{"reindex", {.queue = "search"}};
  app.on(reindex, update_index, {.events = {"order.*"}, .ordered = false});
  // [subscribers]
  app.transact([](pqxx::work& tx) { postrider::add(tx, OrderPlaced{17}); });
  postrider::testing::run_jobs(app);
  EXPECT_EQ(invoiced, 17);
  EXPECT_EQ(indexed, 1);
}

TEST_F(AppGuide, A_subscriber_on_its_own_connection_takes_effect_once) {
  postrider::App app({.store = url}, "shop");
  const auto borrow_connection = [&] { return std::make_unique<pqxx::connection>(url); };
  // [own-pool]
  app.on<OrderPlaced>("invoice", [&](const OrderPlaced& order, const postrider::Event& event) {
    const auto db = borrow_connection();
    pqxx::work tx(*db);
    if (!postrider::claim(tx, "invoice", event)) return;  // An earlier attempt has committed.
    tx.exec_params("INSERT INTO invoices VALUES ($1)", order.id);
    tx.commit();
    // [own-pool]
    throw postrider::RetryableError("result_lost");
    // [own-pool]
  });
  // [own-pool]
  app.transact([](pqxx::work& tx) { postrider::add(tx, OrderPlaced{17}); });
  EXPECT_EQ(postrider::testing::run_jobs(app, {.advance = 1h}).size(), 2U);
  EXPECT_EQ(sql->run("SELECT sum(id) FROM invoices"), "17");
}

TEST_F(AppGuide, A_handler_uses_a_statement_that_its_connection_has_prepared) {
  postrider::App app({.store = url}, "shop");
  // [on-connect]
  app.on_connect(
      [](pqxx::work& tx) { tx.conn().prepare("invoice", "INSERT INTO invoices VALUES ($1)"); });
  // [on-connect]
  app.on<OrderPlaced>("invoice", [](pqxx::work& tx, const OrderPlaced& order) {
    tx.exec_prepared("invoice", order.id);
  });
  app.transact([](PGconn* db) { postrider::add_all(db, std::vector<OrderPlaced>{{17}, {3}}); });
  postrider::testing::run_jobs(app);
  EXPECT_EQ(sql->run("SELECT sum(id) FROM invoices"), "20");
}

TEST_F(AppGuide, Every_handle_on_a_lent_connection_writes_to_the_tables_of_its_app) {
  postrider::App app({.store = url, .settings = {{"schema", "shop"}}}, "shop");
  const auto in_part = [](pqxx::work& tx) {
    pqxx::subtransaction part(tx, "part");
    postrider::add(part, OrderPlaced{1});
    part.commit();
  };
  const auto on_own_class = [](ShopDb& db) { postrider::add(db.raw(), OrderPlaced{2}); };
  const postrider::JobType<> archive{"archive"};
  app.job(build_report, in_part).job(archive, on_own_class).migrate();
  app.transact(in_part);
  app.transact(on_own_class);
  app.transact([&](pqxx::work& tx) {
    postrider::enqueue(tx, build_report);
    postrider::enqueue(tx, archive);
  });
  postrider::testing::run_jobs(app);
  EXPECT_EQ(sql->run("SELECT count(*) FROM shop.outbox_events WHERE type = 'order.placed'"), "4");
  EXPECT_EQ(sql->run("SELECT count(*) FROM public.outbox_events"), "0");
}

TEST_F(AppGuide, A_transaction_may_set_its_isolation_but_not_roll_back) {
  postrider::App app({.store = url});
  const auto run = [&](const char* text) { app.transact([&](pqxx::work& tx) { tx.exec(text); }); };
  EXPECT_THROW(run("ROLLBACK"), postrider::Exception);
  EXPECT_NO_THROW(run("SET TRANSACTION ISOLATION LEVEL SERIALIZABLE"));
  EXPECT_THROW(run("ROLLBACK; BEGIN"), postrider::Exception);
}

TEST_F(AppGuide, Only_the_loss_of_the_lent_connection_is_an_outage) {
  postrider::App app({.store = url});
  const auto other = "host=127.0.0.1 port=" + std::to_string(postrider::testing::free_port());
  app.job(build_report, [&](pqxx::work& /*tx*/) { const pqxx::connection unreachable(other); });
  app.transact([](pqxx::work& tx) { postrider::enqueue(tx, build_report); });
  EXPECT_THROW(postrider::testing::run_jobs(app), std::exception);
  EXPECT_EQ(sql->run("SELECT status || attempts FROM outbox_deliveries"), "pending1");
  EXPECT_THROW(app.transact([&](pqxx::work& /*tx*/) { const pqxx::connection unreachable(other); }),
               pqxx::broken_connection);
  const auto lose_own = [&](pqxx::work& tx) {
    sql->run("SELECT pg_terminate_backend(" + std::to_string(tx.conn().backendpid()) + ", 10000)");
    tx.exec("SELECT 1");
  };
  EXPECT_THROW(app.transact(lose_own), postrider::Exception);
}

TEST_F(AppGuide, A_stop_cancels_the_query_of_a_handler) {
  postrider::App app({.store = url, .settings = {{"worker.grace", "1ms"}, {"log.level", "error"}}});
  std::stop_source stop;
  app.job(build_report, [&](pqxx::work& tx) {
    stop.request_stop();
    tx.exec("SELECT pg_sleep(3600)");
  });
  app.transact([](pqxx::work& tx) { postrider::enqueue(tx, build_report); });
  app.run(stop.get_token());
  EXPECT_EQ(sql->run("SELECT status || attempts FROM outbox_deliveries"), "pending0");
}

TEST_F(AppGuide, A_long_job_resumes_at_its_checkpoint) {
  postrider::App app({.store = url});
  std::string pages;
  const auto render = [&](int page) {
    pages += std::to_string(page);
    if (pages == "012") throw postrider::RetryableError("printer_busy");
  };
  // [long-job]
  app.job(build_report, [&](postrider::Attempt& attempt) {
    const auto& saved = attempt.last_checkpoint();
    for (int page = saved.empty() ? 0 : std::stoi(saved); page < 4; ++page) {
      if (attempt.stop_requested() || !attempt.extend(2min).value().current)
        return postrider::JobOutcome::cancelled();
      render(page);
      if (!attempt.checkpoint(std::to_string(page + 1))) throw postrider::RetryableError("unsaved");
    }
    return postrider::JobOutcome::done();
  });
  // [long-job]
  app.transact([](pqxx::work& tx) { postrider::enqueue(tx, build_report); });
  postrider::testing::run_jobs(app, {.advance = 1h});
  EXPECT_EQ(pages, "01223");
}

TEST_F(AppGuide, A_handler_is_tested_in_three_lines) {
  postrider::App app({.store = url});
  app.message([](pqxx::work& tx, const OrderPlaced&) {
    // [enqueue]
    postrider::enqueue(tx, send_mail, {"ada@example.org"}, {.delay = 1h});
    // [enqueue]
  });
  // [test]
  app.transact([](pqxx::work& tx) { postrider::add(tx, OrderPlaced{17}); });
  postrider::testing::run_jobs(app);
  EXPECT_EQ(postrider::testing::enqueued(app, send_mail).at(0).to, "ada@example.org");
  // [test]

  pqxx::connection db(url);
  pqxx::work tx(db);
  // [unique]
  const auto first = postrider::enqueue(tx, build_report, {.unique_key = "sales"});
  const auto second = postrider::enqueue(tx, build_report, {.unique_key = "sales"});  // skipped
  // [unique]
  // [cancel]
  const bool was_open = postrider::cancel_job(tx, first.id);
  // [cancel]
  EXPECT_TRUE(second.skipped && was_open);
  EXPECT_EQ(postrider::testing::emitted<OrderPlaced>(tx).at(0).id, 17);
}

}  // namespace
}  // namespace guide
