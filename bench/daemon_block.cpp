// The program as it is deployed, with default settings and a file as destination: how soon it
// delivers after its own start, and after the end of another relay.
#include <algorithm>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <stdexcept>
#include <thread>

#include "bench/quantile.hpp"
#include "bench/rounds.hpp"
#include "support/servers/child_process.hpp"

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
  [[nodiscard]] const std::string& events_file() const { return events_; }
  void signal(int number) { process_->signal(number); }

 private:
  const testing::TemporaryFolder folder_{"bench-program"};
  const std::string events_ = folder_.write("events.jsonl", "");
  std::optional<testing::ChildProcess> process_;
};

/// Commits events one at a time for `duration`, and returns the median time from before the commit
/// until the event is in `file`, in ms.
double median_live_latency(testing::PostgresSession& session, const std::string& file,
                           milliseconds duration) {
  std::ifstream lines(file, std::ios::ate);
  std::vector<double> times;
  const auto end = Deadline::after(duration);
  do {
    const auto begun = std::chrono::steady_clock::now();
    session.run("INSERT INTO outbox_events (type, payload) VALUES ('live.event', '{}')");
    const auto deadline = Deadline::after(std::chrono::minutes(1));
    for (std::string line; line.find("live.event") == std::string::npos;) {
      if (deadline.passed()) throw std::runtime_error("a live event has not arrived");
      if (line.ends_with('\n')) line.clear();
      std::string part;
      std::getline(lines, part);
      line += lines.eof() ? part : part + '\n';
      if (lines.eof() && part.empty()) std::this_thread::sleep_for(std::chrono::microseconds(100));
      lines.clear();
    }
    const std::chrono::duration<double, std::milli> took = std::chrono::steady_clock::now() - begun;
    times.push_back(took.count());
    // The gaps vary, so that the commits do not fall into step with the batches of a replay.
    std::this_thread::sleep_for(milliseconds(5 + times.size() * 7 % 13));
  } while (!end.passed());
  return quantile(times, 0.5);
}

}  // namespace

std::string Run::url_of(const std::string& database) const {
  return "postgresql://postgres@127.0.0.1:" + std::to_string(postgres_.port()) + "/" + database;
}

double Run::ms_until_takeover(int signal, milliseconds after_renewal) {
  const auto database = postgres_.create_database();
  migrate(database);
  testing::PostgresSession session(postgres_.conninfo(database));
  session.run(write_one_event);
  Program owner(programs_, url_of(database), {"relay", "--loop"});
  owner.ms_until_delivery();
  const Program standby(programs_, url_of(database), {"relay", "--loop"});
  const auto lease_end = [&] {
    return session.run("SELECT max(leased_until) FROM outbox_partitions");
  };
  (void)ms_until([&, before = lease_end()] { return lease_end() != before; });
  std::this_thread::sleep_for(after_renewal);
  owner.signal(signal);
  session.run(write_one_event);
  const auto took = standby.ms_until_delivery();
  drop(database);
  return took;
}

void Run::measure_takeovers() {
  Figure killed{"takeover_killed", "ms", {}};
  Figure silent{"takeover_silent", "ms", {}};
  for (int round = 0; round < sizes_.pairs; ++round) {
    // A standby polls once a second, so the time depends on where in that second the owner dies.
    double slowest = 0;
    for (int kill = 1; kill <= sizes_.kills; ++kill) {
      const milliseconds moment(1000 * kill / sizes_.kills);
      slowest = std::max(slowest, ms_until_takeover(SIGKILL, moment));
    }
    killed.pairs.push_back({0, slowest});
    // Just after a renewal is the worst moment to fall silent.
    silent.pairs.push_back({0, ms_until_takeover(SIGSTOP, milliseconds(100))});
  }
  report(killed);
  report(silent);
}

void Run::measure_start(const std::string& database) {
  Figure start{"large_table_start", "ms", {}};
  for (int round = 0; round < sizes_.pairs; ++round) {
    testing::PostgresSession(postgres_.conninfo(database)).run(write_one_event);
    Program relay(programs_, url_of(database), {"relay", "--loop"});
    start.pairs.push_back({0, relay.ms_until_delivery()});
    relay.signal(SIGTERM);
    relay.ms_until_success();
  }
  report(start);
  Program status(programs_, url_of(database), {"status"});
  report({"large_table_status", "ms", {{0, status.ms_until_success()}}});
}

/// The latency of live events without a replay (the limit) and during one to the same route, at the
/// default rate and at ten times that.
void Run::measure_replay() {
  const auto database = copy_of_backlog();
  testing::PostgresSession session(postgres_.conninfo(database));
  const auto await_none = [&](const std::string& rows) {
    (void)ms_until([&] {
      std::this_thread::sleep_for(milliseconds(50));
      return session.rows("SELECT 1 FROM " + rows + " LIMIT 1").empty();
    });
  };
  const Program relay(programs_, url_of(database), {"relay", "--loop"});
  await_none("outbox_unrouted WHERE seq = " + std::to_string(sizes_.small));
  session.run("VACUUM ANALYZE outbox_events");
  const auto latency = [&] {
    return median_live_latency(session, relay.events_file(), milliseconds(sizes_.sample_ms));
  };
  const auto latency_during_replay = [&](const std::string& rate) {
    Program(programs_, url_of(database),
            {"replay", "--route", "all", "--type", "account.changed", "--rate", rate, "--yes"})
        .ms_until_success();
    await_none("outbox_replays WHERE state = 'running' AND sent = 0");
    const auto during = latency();
    session.run("UPDATE outbox_replays SET state = 'cancelled' WHERE state = 'running'");
    await_none("outbox_replays WHERE leased_until > clock_timestamp()");
    return during;
  };
  Figure normal{"replay_latency", "ms", {}};
  Figure fast{"replay_latency_10000", "ms", {}};
  for (int round = 0; round < sizes_.pairs; ++round) {
    const auto calm = latency();
    normal.pairs.push_back({calm, latency_during_replay("1000")});
    fast.pairs.push_back({calm, latency_during_replay("10000")});
  }
  report(normal);
  report(fast);
  drop(database);
}

}  // namespace postrider::bench
