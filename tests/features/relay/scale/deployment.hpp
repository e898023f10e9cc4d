#pragma once
/// \file
/// Relay processes between a PostgreSQL database and one file.

#include <memory>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "stores/postgres_database.hpp"
#include "support/drain_run.hpp"

namespace postrider::testing {

/// A server for WAL mode, with more settings. A transaction that sets `synchronous_commit = on`
/// waits there for a standby that never comes.
[[nodiscard]] std::unique_ptr<PostgresServer> start_logical_server(std::string setting = "jit=off");
/// The one that the tests share.
[[nodiscard]] PostgresServer& logical_server();

class Deployment {
 public:
  /// Leases are long and renewed often, so that none runs out on a busy machine.
  explicit Deployment(Postgres& server = logical_server());
  ~Deployment();
  Deployment(const Deployment&) = delete;
  Deployment& operator=(const Deployment&) = delete;

  /// For processes that start from now on. `key` is one of [relay], in capitals.
  void set(const std::string& key, const std::string& value);
  void connect_through(int port);
  void set_routes(const std::string& routes);

  /// Runs a command that has to succeed, and returns its output.
  std::string run(const std::vector<std::string>& words);
  /// Starts a loop and waits until its log holds `text`.
  [[nodiscard]] std::unique_ptr<Running> start_relay(const std::string& text);

  /// In one transaction, over `aggregates` aggregates.
  void write(int events, int aggregates = 5);
  std::string sql(const std::string& statement) { return session_->run(statement); }
  void reconnect() { session_ = database_.open_session(); }
  /// Waits until `SELECT condition` is true.
  [[nodiscard]] bool will_be(const std::string& condition);
  /// Waits until the value of `SELECT expression` has changed three times.
  [[nodiscard]] bool keeps_changing(const std::string& expression);

  [[nodiscard]] std::vector<Arrived> arrived() const;
  [[nodiscard]] bool all_settle();
  /// Waits for that, and expects every event of the table in the file, in order.
  void expect_delivered(std::size_t most_repeats = 0);

  [[nodiscard]] Workshop& shop() { return shop_; }
  [[nodiscard]] const PostgresDatabase& database() const { return database_; }

 private:
  PostgresDatabase database_;
  std::unique_ptr<PostgresSession> session_;
  Workshop shop_;
};

/// The statement of `Deployment::write`.
[[nodiscard]] std::string insert_events(int events, int aggregates = 5);

/// By SIGTERM; expects a clean end.
void stop_relay(Running& relay);
void kill_relay(Running& relay);

}  // namespace postrider::testing
