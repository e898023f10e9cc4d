// Objects that share a pool, on real servers.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <future>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include <postrider/connection_pool.hpp>

#include "base/urgent_scope.hpp"
#include "store/sql/connection.hpp"
#include "store/sql/databases.hpp"
#include "stores/mariadb_database.hpp"
#include "stores/postgres_database.hpp"
#include "support/servers/chaos_proxy.hpp"

namespace postrider::testing {
namespace {

using namespace std::chrono_literals;
using ::testing::HasSubstr;

constexpr std::string_view own_pid = "SELECT pg_backend_pid()::text";

Deadline in_a_minute() {
  return Deadline::after(1min);
}

/// Runs `sql` in a transaction, and `meanwhile` while that is open. Returns the first value.
/// Requires: `sql` is in static storage, because a store may recognise it by its address.
Result<std::string> ask(Database& store, std::string_view sql, milliseconds timeout = 1min,
                        const std::function<void()>& meanwhile = {}) {
  std::string value;
  const auto done =
      store.transact(Deadline::after(timeout), [&](const SagaTransaction& open) -> Result<void> {
        const auto answer = open.session().run({"asked", sql, {}, {SqlType::text}});
        if (!answer) return answer.error();
        if (!answer->rows.empty()) value = std::get<std::string>(answer->rows[0][0]);
        if (meanwhile) meanwhile();
        return {};
      });
  if (!done) return done.error();
  return value;
}

/// Requires: the login has a limit of five connections. Three are taken outside the pool.
template <class Options, class MakeStore>
void expect_the_last_connection_to_be_spared(Options options, MakeStore make_store) {
  constexpr std::string_view sql = "SELECT 'a'";
  options.pool = nullptr;
  std::vector<std::unique_ptr<Database>> others;
  while (others.size() < 3)
    ASSERT_TRUE(ask(*others.emplace_back(make_store(options)), sql).ok());
  std::vector<Error> warnings;
  // A caller that has waited for a second takes it anyway, as may happen on a busy machine.
  for (int round = 0; round < 5 && warnings.empty(); ++round) {
    options.pool = make_connection_pool();
    std::future<Result<std::string>> second;
    static_cast<void>(ask(*make_store(options), sql, 1min, [&] {
      second = std::async(std::launch::async, [&] { return ask(*make_store(options), sql); });
      while (warnings.empty() && second.wait_for(10ms) == std::future_status::timeout)
        warnings = maintain(*options.pool).warnings;
    }));
  }
  ASSERT_FALSE(warnings.empty());
  EXPECT_THAT(warnings[0].message, HasSubstr("few connections left"));
}

class PostgresPool : public ::testing::Test {
 protected:
  void SetUp() override {
    if (lacks_postgres()) GTEST_SKIP();
    database_ = std::make_unique<PostgresDatabase>();
    options_ = database_->options();
    options_.pool = make_connection_pool({.max_connections = 3, .idle_timeout = 50ms});
  }

  Result<std::string> pid(milliseconds timeout = 1min,
                          const std::function<void()>& meanwhile = {}) const {
    return ask(*make_postgres_database(options_), own_pid, timeout, meanwhile);
  }

  void log_in_with_a_limit_of(int connections) {
    const auto role = database_->name() + "_limited";
    database_->open_session()->run("CREATE ROLE " + role + " LOGIN CONNECTION LIMIT " +
                                   std::to_string(connections));
    options_.conninfo = database_->server().tcp_conninfo(database_->name(), role);
  }

  std::unique_ptr<PostgresDatabase> database_;
  PostgresOptions options_;
};

TEST_F(PostgresPool, Objects_of_two_schemas_share_a_connection_and_use_their_own_tables) {
  const auto admin = database_->open_session();
  admin->run(
      "CREATE SCHEMA a; CREATE TABLE a.t AS SELECT 'a'::text AS name;"
      "CREATE SCHEMA b; CREATE TABLE b.t AS SELECT 'b'::text AS name");
  std::set<std::string> pids;
  for (const auto* schema : {"a", "b", "a"}) {
    options_.names.schema = schema;
    EXPECT_EQ(ask(*make_postgres_database(options_), "SELECT name FROM {schema}t").value(), schema);
    pids.insert(pid().value());
  }
  EXPECT_EQ(pids.size(), 1U);
}

TEST_F(PostgresPool, A_connection_that_many_stores_have_left_is_closed_with_their_plans) {
  options_.pool = make_connection_pool({.serves_many_stores = true});
  const auto pid_of = [&](int store, const std::function<void()>& meanwhile = {}) {
    options_.names.prefix = "t" + std::to_string(store) + "_";
    return pid(1min, meanwhile).value();
  };
  const auto home = pid_of(0);
  for (int store = 1; store < 20; ++store)
    ASSERT_EQ(pid_of(store), home);
  const auto displace = [&](int stores) {
    pid_of(0, [&] {
      for (int store = 1; store <= stores; ++store)
        EXPECT_NE(pid_of(store), home);
    });
    pid_of(0);
  };

  displace(4);
  EXPECT_EQ(pid_of(19), home);
  displace(12);
  EXPECT_NE(pid_of(19), home);
}

TEST_F(PostgresPool, Each_borrower_has_its_own_planner_settings) {
  database_->open_session()->run(
      "ALTER TABLE outbox_events ADD CHECK (current_setting('enable_seqscan') = 'off')");
  NewEvent event;
  event.type = "order.paid";
  for (int round = 0; round < 2; ++round) {
    EXPECT_EQ(ask(*make_postgres_database(options_), "SHOW enable_seqscan").value(), "on");
    EXPECT_TRUE(make_postgres_store(options_)->add({&event, 1}, in_a_minute()).ok());
  }
}

TEST_F(PostgresPool, Slow_calls_leave_a_connection_to_urgent_ones_and_idle_ones_are_closed) {
  const auto at_the_limit = [&] {
    const auto ordinary = pid(200ms);
    ASSERT_FALSE(ordinary.ok());
    EXPECT_THAT(ordinary.error().message, HasSubstr("pool.max_connections"));
    const UrgentScope urgent;
    EXPECT_TRUE(pid(1min, [&] { EXPECT_FALSE(pid(200ms).ok()); }).ok());
  };
  EXPECT_TRUE(pid(1min, [&] { EXPECT_TRUE(pid(1min, at_the_limit).ok()); }).ok());

  const auto admin = database_->open_session();
  const auto count = [&] {
    return admin->run(
        "SELECT count(*) FROM pg_stat_activity, pg_sleep(0.02) WHERE datname = current_database() "
        "AND application_name = 'postrider'");
  };
  for (const auto end = in_a_minute(); count() != "1" && !end.passed();)
    static_cast<void>(maintain(*options_.pool));
  EXPECT_EQ(count(), "1");
}

TEST_F(PostgresPool, At_a_full_server_a_call_waits_for_the_connection_that_there_is) {
  log_in_with_a_limit_of(1);
  std::future<Result<std::string>> second;
  std::vector<Error> warnings;
  const auto first = pid(1min, [&] {
    second = std::async(std::launch::async, [&] { return pid(); });
    while (warnings.empty() && second.wait_for(10ms) == std::future_status::timeout)
      warnings = maintain(*options_.pool).warnings;
  });
  EXPECT_EQ(second.get().value(), first.value());
  ASSERT_EQ(warnings.size(), 1U);
  EXPECT_THAT(warnings[0].message, HasSubstr("too many connections"));
}

TEST_F(PostgresPool, At_a_full_server_a_listener_gives_up_its_connection) {
  log_in_with_a_limit_of(1);
  const auto jobs = make_postgres_job_store(options_);
  ASSERT_TRUE(jobs->await_work({"mail"}, in_a_minute()).ok());
  EXPECT_TRUE(pid().ok());
}

TEST_F(PostgresPool, The_last_connection_of_a_role_is_spared) {
  log_in_with_a_limit_of(5);
  expect_the_last_connection_to_be_spared(options_, make_postgres_database);
}

TEST_F(PostgresPool, The_last_good_host_is_tried_first) {
  ChaosProxy first(database_->server().port());
  first.tell("leave");
  options_.conninfo = "postgresql://postgres@127.0.0.1:" + std::to_string(first.port()) +
                      ",127.0.0.1:" + std::to_string(database_->server().port()) + "/" +
                      database_->name();
  ASSERT_TRUE(pid().ok());
  first.tell("return");
  database_->end_sessions();
  static_cast<void>(pid());  // It may still get the connection that is ending.
  EXPECT_TRUE(pid().ok());
  EXPECT_EQ(first.tell("connections"), "0");
}

TEST(MariadbPool, The_last_connection_of_a_user_is_spared) {
  POSTRIDER_NEEDS_MARIADB();
  const MariadbDatabase database;
  auto options = database.options();
  const auto admin = database.open_session();
  const auto& name = database.name();
  const auto user = name + "@'127.0.0.1'";
  admin->run("CREATE USER " + user + " WITH MAX_USER_CONNECTIONS 5");
  admin->run("GRANT SELECT ON " + name + ".* TO " + user);
  options.url = "mariadb://" + name + options.url.substr(options.url.find('@'));
  expect_the_last_connection_to_be_spared(options, make_mariadb_database);
  admin->run("DROP USER " + user);
}

TEST(MariadbPool, A_borrower_leaves_neither_settings_nor_table_locks_to_the_next) {
  POSTRIDER_NEEDS_MARIADB();
  const MariadbDatabase database;
  auto options = database.options();
  options.pool = make_connection_pool();
  const auto first = make_mariadb_database(options);
  const auto second = make_mariadb_database(options);
  constexpr std::string_view state =
      "SELECT concat_ws(' ', connection_id(), @@lock_wait_timeout, @@innodb_lock_wait_timeout, "
      "@@sort_buffer_size, @postrider_ordering)";
  const auto before = ask(*second, state).value();
  ASSERT_TRUE(ask(*first,
                  "SET SESSION lock_wait_timeout = 1, innodb_lock_wait_timeout = 1, "
                  "sort_buffer_size = 65536, @postrider_ordering = 'off'")
                  .ok());
  EXPECT_NE(ask(*first, state).value(), before);
  EXPECT_EQ(ask(*second, state).value(), before);

  const auto failed =
      first->transact(in_a_minute(), [](const SagaTransaction& open) -> Result<void> {
        EXPECT_TRUE(open.session().run({"lock", "LOCK TABLES outbox_events WRITE", {}, {}}).ok());
        return open.session().run({"fail", "SELECT missing", {}, {}}).error();
      });
  EXPECT_FALSE(failed.ok());
  EXPECT_TRUE(
      ask(*make_mariadb_database(database.options()), "SELECT type FROM outbox_events").ok());
}

}  // namespace
}  // namespace postrider::testing
