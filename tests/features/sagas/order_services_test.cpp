// The order example as four processes. Each run places one order and kills one of them once, just
// before or just after one of its commits; runs go on until that process has no commit left.

#include <csignal>
#include <iostream>
#include <thread>

#include <gmock/gmock.h>

#include "common/database.hpp"
#include "common/http.hpp"
#include "features/sagas/commit_killer.hpp"
#include "stores/postgres_database.hpp"
#include "support/program.hpp"
#include "support/servers/loopback.hpp"
#include "support/servers/rabbitmq_server.hpp"
#include "support/servers/rabbitmq_session.hpp"

namespace postrider::testing {
namespace {

using namespace std::chrono_literals;
using Column = std::vector<std::string>;

const std::vector<std::string> roles = {"orders", "stock", "payment", "shipping"};

struct Story {
  int cents = 0;
  Column history;
  Column effects;
  /// The transactions of each service's handlers. Its relay commits at least once more.
  std::map<std::string, int> transactions;
};

const Story paid{2500,
                 {"version 1", "stock.reserve", "ok", "payment.charge", "ok", "shipping.ship", "ok",
                  "running -> completed"},
                 {"stock -2", "payment 2500", "shipping 1"},
                 {{"orders", 4}, {"stock", 1}, {"payment", 1}, {"shipping", 1}}};
const Story declined{
    999'900,
    {"version 1", "stock.reserve", "ok", "payment.charge", "refused (card_declined)",
     "running -> compensating", "stock.release", "ok", "compensating -> compensated"},
    {"stock -2", "stock 2"},
    {{"orders", 4}, {"stock", 2}, {"payment", 1}}};

struct ServiceProcess {
  std::vector<std::string> flags;
  std::function<Column(const std::string& sql)> sql;
  int port = free_port();
  std::atomic<int>* countdown = nullptr;
  std::unique_ptr<Running> process;
};

class OrderServices : public ::testing::Test {
 protected:
  void TearDown() override {
    for (const auto& [role, service] : services_) {
      if (HasFailure() && service.process) std::cout << role << ":\n" << service.process->err();
    }
    services_.clear();
    for (const auto& queue : queues_)
      RabbitmqSession(shared_rabbitmq().ports().amqp).delete_queue(queue);
  }

  void add_on_sqlite(const std::string& role) {
    const std::string path = folder_.path(role + ".db");
    examples::create_postrider_tables(path);
    const auto database = std::make_shared<examples::Database>(path);
    database->script("PRAGMA busy_timeout = 60000");
    services_[role].flags = {"--sqlite", path};
    services_[role].sql = [database](const std::string& sql) {
      Column column;
      for (const auto& row : database->run(sql))
        column.push_back(row[0]);
      return column;
    };
  }

  void add_on_postgres_and_rabbitmq(const std::string& role) {
    const int port = shared_rabbitmq().ports().amqp;
    RabbitmqSession(port).declare_queue(queues_.emplace_back("order-saga." + role));
    const auto& database = *databases_.emplace_back(std::make_unique<PostgresDatabase>());
    const std::shared_ptr<PostgresSession> session = database.open_session();
    services_[role].flags = {"--postgres", database.conninfo(), "--broker",
                             "amqp://127.0.0.1:" + std::to_string(port)};
    services_[role].sql = [session](const std::string& sql) { return session->rows(sql); };
  }

  void crash_at_every_commit() {
    for (const auto& role : roles)
      start(role);
    int points = 0;
    for (const auto& story : {paid, declined}) {
      for (const auto& [victim, transactions] : story.transactions) {
        int point = 0;
        while (!HasFailure() && dies_in_run(story, victim, point + 1))
          ++point;
        std::cout << story.history.back() << ", " << victim << ": " << point << " crash points\n";
        ASSERT_GT(point, 2 * transactions);
        points += point;
      }
    }
    std::cout << points << " crash points\n";
    stop_all();
    EXPECT_EQ(take_effects(), Column()) << "of a late duplicate";
  }

 private:
  void start(const std::string& role) {
    auto& service = services_.at(role);
    const std::string countdown = folder_.path(role + ".countdown");
    if (service.countdown == nullptr) service.countdown = &map_countdown(countdown.c_str());
    *service.countdown = -1;
    folder_.variables[countdown_variable] = countdown;
    folder_.variables["LD_PRELOAD"] = POSTRIDER_COMMIT_KILLER " libeatmydata.so";
    folder_.variables["ASAN_OPTIONS"] = "verify_asan_link_order=0";
    folder_.variables["ORDER_SECRET"] = "whsec_" + std::string(32, 'A');
    auto words = service.flags;
    words.insert(words.begin(), {POSTRIDER_ORDER_SERVICE, "--role", role});
    for (const auto& [name, each] : services_)
      words.insert(words.end(), {"--" + name, std::to_string(each.port)});
    service.process = folder_.start_program(words);
    EXPECT_TRUE(service.process->prints("listening"));
  }

  void stop_all() {
    for (const auto& [role, service] : services_) {
      // An answer also proves that it has begun to handle signals.
      EXPECT_EQ(post(role, "/messages", "{}"), 401) << "the request is not signed";
      service.process->signal(SIGTERM);
      EXPECT_EQ(service.process->finish().code, 0) << role;
    }
  }

  bool dies_in_run(const Story& story, const std::string& victim, int point) {
    SCOPED_TRACE(victim + " at crash point " + std::to_string(point));
    auto& service = services_.at(victim);
    ++order_;
    placed_ = false;
    *service.countdown = point;
    wait_until([&] { return *service.countdown == 0 || order_is_through(story); });
    // A commit is visible a moment before the point behind it is reached.
    const auto grace = Deadline::after(point % 2 == 0 ? 2s : 0s);
    wait_until([&] { return *service.countdown != 1 || grace.passed(); });
    const bool died = service.countdown->exchange(-1) == 0;
    if (died) {
      EXPECT_EQ(service.process->finish().code, 128 + SIGKILL);
      start(victim);
      wait_until([&] { return order_is_through(story); });
    }
    EXPECT_EQ(history(), story.history);
    EXPECT_EQ(take_effects(), story.effects);
    return died;
  }

  static void wait_until(const std::function<bool()>& condition) {
    for (const auto deadline = Deadline::after(60s); !condition();
         std::this_thread::sleep_for(10ms))
      ASSERT_FALSE(deadline.passed());
  }

  /// Posts the order until it is accepted, as a client would.
  bool order_is_through(const Story& story) {
    placed_ = placed_ || post("orders", "/orders",
                              R"({"order":")" + std::to_string(order_) + R"(","items":2,"cents":)" +
                                  std::to_string(story.cents) + "}") == 202;
    const auto has_none = [&](const std::string& role, const std::string& rows) {
      return services_.at(role).sql("SELECT 1 FROM " + rows).empty();
    };
    return placed_ && has_none("orders", "saga_instances WHERE finished_at IS NULL") &&
           std::ranges::all_of(roles, [&](const std::string& role) {
             return has_none(role, "inbox_messages") &&
                    has_none(role, "outbox_events WHERE routed_at IS NULL") &&
                    has_none(role,
                             "outbox_deliveries JOIN outbox_events ON seq = event_seq "
                             "WHERE status <> 'completed' AND type NOT LIKE '%.timer'");
           });
  }

  int post(const std::string& role, const std::string& target, const std::string& body) {
    const auto answer = examples::send_http(services_.at(role).port, {"POST", target, {}, body},
                                            Deadline::after(60s));
    return answer ? answer->status : 0;
  }

  /// Without repeats of a reply that come after the saga has turned back.
  Column history() {
    return services_.at("orders").sql(
        "SELECT note FROM saga_history JOIN saga_instances ON id = instance_id "
        "WHERE what <> 'late_reply' AND saga_key = '" +
        std::to_string(order_) + "' ORDER BY seq");
  }

  /// What the participants have done since the last call.
  Column take_effects() {
    Column effects;
    for (const auto& [role, statement] :
         {std::pair("stock", "DELETE FROM movements RETURNING items"),
          std::pair("payment", "DELETE FROM charges RETURNING cents"),
          std::pair("shipping", "DELETE FROM parcels RETURNING 1")}) {
      auto values = services_.at(role).sql(statement);
      std::ranges::sort(values);
      for (const auto& value : values)
        effects.push_back(role + (" " + value));
    }
    return effects;
  }

  Workshop folder_;
  std::vector<std::unique_ptr<PostgresDatabase>> databases_;
  std::vector<std::string> queues_;
  std::map<std::string, ServiceProcess> services_;
  int order_ = 0;
  bool placed_ = false;
};

TEST_F(OrderServices, F141_ST32_on_sqlite_without_a_broker_any_kill_leaves_each_effect_once) {
  for (const auto& role : roles)
    add_on_sqlite(role);
  crash_at_every_commit();
}

TEST_F(OrderServices, F141_ST32_on_postgres_and_rabbitmq_any_kill_leaves_each_effect_once) {
  if (lacks_postgres() || lacks(why_no_rabbitmq())) return;
  for (const auto& role : roles)
    add_on_postgres_and_rabbitmq(role);
  crash_at_every_commit();
}

}  // namespace
}  // namespace postrider::testing
