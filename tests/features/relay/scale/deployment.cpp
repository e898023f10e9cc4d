#include "features/relay/scale/deployment.hpp"

#include <csignal>
#include <utility>

#include "features/relay/file_lines.hpp"
#include "support/patience.hpp"
#include "support/servers/database_supervisor.hpp"

namespace postrider::testing {

std::unique_ptr<PostgresServer> start_logical_server(std::string setting) {
  return std::make_unique<PostgresServer>(
      std::vector<std::string>{"wal_level=logical", "synchronous_standby_names=nobody",
                               "synchronous_commit=local", "autovacuum=off", std::move(setting)},
      Environment{{"LD_PRELOAD", without_flushes}});
}

PostgresServer& logical_server() {
  static const auto server = start_logical_server();
  return *server;
}

Deployment::Deployment(Postgres& server)
    : database_({}, &server), session_(database_.open_session()) {
  shop_.write("events.jsonl", "");
  shop_.variables["POSTRIDER_ADMIN_LISTEN"] = "off";
  set_routes("[[routes]]\nname = 'all'\nto = 'file:events.jsonl'\ntimeout = '10m'\n");
  connect_through(server.port());
  set("LEASE_TIME", "10m");
  set("LEASE_RENEWAL", "100ms");
  set("STORE_TIMEOUT", "1m");
  set("SLEEP", "50ms");
}

// A database whose slot is still being read cannot be dropped.
Deployment::~Deployment() {
  if (database_.server().running()) database_.end_sessions();
}

void Deployment::set(const std::string& key, const std::string& value) {
  shop_.variables["POSTRIDER_RELAY_" + key] = value;
}

void Deployment::connect_through(int port) {
  shop_.variables["POSTRIDER_STORE"] =
      "postgresql://postgres@127.0.0.1:" + std::to_string(port) + "/" + database_.name();
}

void Deployment::set_routes(const std::string& routes) {
  shop_.write("postrider.toml", routes);
}

std::string Deployment::run(const std::vector<std::string>& words) {
  const auto finished = shop_.run(words);
  EXPECT_EQ(finished.code, 0) << finished.out << finished.err;
  return finished.out;
}

std::unique_ptr<Running> Deployment::start_relay(const std::string& text) {
  auto relay = shop_.start({"relay", "--loop"});
  EXPECT_TRUE(relay->says(text)) << "no " << text << " in\n" << relay->err();
  return relay;
}

void Deployment::write(int events, int aggregates) {
  sql(insert_events(events, aggregates));
}

bool Deployment::will_be(const std::string& condition) {
  return comes_true([&] { return sql("SELECT " + condition) == "t"; });
}

bool Deployment::keeps_changing(const std::string& expression) {
  const auto changes = [&] {
    return will_be("(SELECT " + expression + ")::text <> '" + sql("SELECT " + expression) + "'");
  };
  for (int time = 0; time < 3; ++time) {
    if (!changes()) return false;
  }
  return true;
}

std::vector<Arrived> Deployment::arrived() const {
  return lines_of(shop_);
}

bool Deployment::all_settle() {
  return will_be(
      "NOT EXISTS (SELECT FROM outbox_unrouted) AND "
      "NOT EXISTS (SELECT FROM outbox_deliveries WHERE finished_at IS NULL)");
}

void Deployment::expect_delivered(std::size_t most_repeats) {
  ASSERT_TRUE(all_settle());
  DrainRun written;
  written.events = std::stoi(sql("SELECT count(*) FROM outbox_events"));
  const auto lines = arrived();
  expect_sound(written, lines);
  EXPECT_LE(repeats_among(lines), most_repeats);
}

std::string insert_events(int events, int aggregates) {
  return "INSERT INTO outbox_events (aggregate_type, aggregate_id, type, payload) "
         "SELECT 'order', n % " +
         std::to_string(aggregates) + ", 'order.changed', n FROM generate_series(1, " +
         std::to_string(events) + ") AS n";
}

void stop_relay(Running& relay) {
  relay.signal(SIGTERM);
  const auto finished = relay.finish();
  EXPECT_EQ(finished.code, 0) << finished.err;
}

void kill_relay(Running& relay) {
  relay.signal(SIGKILL);
  const auto finished = relay.finish();
  EXPECT_EQ(finished.code, 128 + SIGKILL) << finished.err;
}

}  // namespace postrider::testing
