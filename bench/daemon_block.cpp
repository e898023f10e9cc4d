// The program as it is deployed, with default settings and a file as destination: how soon it
// delivers after its own start, and after the end of another relay.
#include <csignal>
#include <filesystem>
#include <stdexcept>
#include <thread>

#include "bench/rounds.hpp"
#include "servers/child_process.hpp"

namespace postrider::bench {
namespace {

constexpr const char* write_one_event =
    "INSERT INTO outbox_events (type, payload) VALUES ('account.changed', '{}')";

class Program {
 public:
  Program(const std::string& programs, const std::string& store, std::vector<std::string> words) {
    const auto configuration = folder_.write(
        "postrider.toml", "store = '" + store + "'\nadmin.listen = 'off'\n" +
                              "[[routes]]\nname = 'all'\nto = 'file:" + events_ + "'\n");
    words.insert(words.begin(), programs + "/../bin/postrider");
    words.insert(words.end(), {"--config", configuration});
    process_.emplace(words, testing::Environment{}, folder_.file("log"));
  }

  double ms_until_delivery() const {
    return ms_until([this] { return std::filesystem::file_size(events_) > 0; });
  }
  double ms_until_success() {
    const auto took = ms_until([this] { return !process_->running(); });
    if (process_->wait({}) != 0) throw std::runtime_error("postrider has failed");
    return took;
  }
  void signal(int number) { process_->signal(number); }

 private:
  const testing::TemporaryFolder folder_{"bench-program"};
  const std::string events_ = folder_.write("events.jsonl", "");
  std::optional<testing::ChildProcess> process_;
};

}  // namespace

std::string Run::url_of(const std::string& database) const {
  return "postgresql://postgres@127.0.0.1:" + std::to_string(postgres_.port()) + "/" + database;
}

void Run::measure_takeover(const std::string& name, int signal) {
  Figure takeover{name, "ms", {}};
  for (int round = 0; round < sizes_.pairs; ++round) {
    const auto database = postgres_.create_database();
    migrate(database);
    testing::PostgresSession session(postgres_.conninfo(database));
    session.run(write_one_event);
    Program owner(programs_, url_of(database), {"relay", "--loop"});
    owner.ms_until_delivery();
    const Program standby(programs_, url_of(database), {"relay", "--loop"});
    // Just after a renewal is the worst moment to fall silent.
    const auto lease_end = [&] {
      return session.run("SELECT max(leased_until) FROM outbox_partitions");
    };
    (void)ms_until([&, before = lease_end()] { return lease_end() != before; });
    std::this_thread::sleep_for(std::chrono::milliseconds(100));  // The standby has just looked.
    owner.signal(signal);
    session.run(write_one_event);
    takeover.pairs.push_back({0, standby.ms_until_delivery()});
    drop(database);
  }
  report(takeover);
}

void Run::measure_start(const std::string& database, const std::string& state) {
  Figure start{"start_" + state, "ms", {}};
  for (int round = 0; round < sizes_.pairs; ++round) {
    testing::PostgresSession(postgres_.conninfo(database)).run(write_one_event);
    Program relay(programs_, url_of(database), {"relay", "--loop"});
    start.pairs.push_back({0, relay.ms_until_delivery()});
    relay.signal(SIGTERM);
    relay.ms_until_success();
  }
  report(start);
  Program status(programs_, url_of(database), {"status"});
  report({"status_" + state, "ms", {{0, status.ms_until_success()}}});
}

/// Once, and without a copy: ten million events take 7 GB.
void Run::measure_backlog() {
  const auto database = postgres_.create_database();
  fill(database, sizes_.backlog);
  testing::PostgresSession session(postgres_.conninfo(database));
  session.run("CHECKPOINT");
  measure_start(database, "backlog");
  session.run(write_one_event);  // A short backlog is gone by now.
  const auto left = session.run("SELECT count(*) FROM outbox_events WHERE routed_at IS NULL");
  const auto small = drain(sizes_.small, {"bench-drain"});
  const auto all = drain_in(database, std::stoll(left), {"bench-drain"});
  report({"backlog", "events/s", {{small.rate, all.rate}}});
  report({"backlog_idle_ms", "ms", {{small.idle_look_ms, all.idle_look_ms}}});
  session.run("CHECKPOINT");
  measure_start(database, "history");
  drop(database);
}

}  // namespace postrider::bench
