// Starts, wakes, reloads and stops every service at random moments. Under ThreadSanitizer it finds
// races. In any build it finds a stop that hangs, a service that is kept, and work that is lost.
#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <fstream>
#include <iterator>
#include <memory>
#include <random>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "features/relay/hosted_relay.hpp"
#include "features/relay/relay_backlog.hpp"
#include "features/status/stored_failures.hpp"
#include "observe/service_failures.hpp"
#include "observe/systemd.hpp"
#include "runtime/adoption/adopted_rows.hpp"
#include "runtime/excerpts/excerpt_recorder.hpp"
#include "runtime/housekeeping/housekeeping.hpp"
#include "runtime/monitoring/backlog_watch.hpp"
#include "runtime/monitoring/failure_recorder.hpp"
#include "runtime/monitoring/pooler_warning.hpp"
#include "runtime/monitoring/telemetry.hpp"
#include "runtime/replay/replay_service.hpp"
#include "runtime/routes/removed_routes.hpp"
#include "runtime/routes/route_recorder.hpp"
#include "store/sql/connection.hpp"
#include "support/program.hpp"
#include "support/servers/loopback.hpp"

namespace postrider::testing {
namespace {

using namespace std::chrono_literals;

constexpr int stress_rounds = 25;
constexpr int rows_per_round = 20;

/// Lets a round of some milliseconds reach the steps that come after seconds.
class HurriedClock final : public Clock {
 public:
  [[nodiscard]] Timestamp wall() const override { return system_clock().wall(); }
  [[nodiscard]] Instant steady() const override {
    return began_ + (system_clock().steady() - began_) * 200;
  }
  [[nodiscard]] std::optional<Timestamp> database_override() const override { return {}; }

 private:
  const Instant began_ = system_clock().steady();
};

class ServicesStress : public ::testing::Test {
 public:
  void SetUp() override {
    database.config = folder.write("postrider.toml", "store = \"sqlite:" + folder.file("app.db") +
                                                         R"("
      admin.listen = "127.0.0.1:0"
      alerts.backlog_warning = 1
      log.level = "error"
      metrics.sample_interval = "100ms"
      relay.sleep = "10ms"
      relay.store_timeout = "2m"
      [[schedules]]
      name = "tick"
      cron = "* * * * *"
      type = "tick"
      [[routes]]
      name = "all"
      to = "file:)" + folder.file("events.jsonl") + "\"\n");
    ASSERT_EQ(console.report(session.open(cli::Needs::store_and_routes, console)),
              cli::ExitCode::ok)
        << said.complaints;
    ASSERT_TRUE(session.backend().migrator()->up(std::nullopt, session.deadline()));
    sql("CREATE TABLE app_outbox (id integer PRIMARY KEY, event_type text, payload text,"
        " published_at datetime)");
    command({"migrate", "--adopt", "app_outbox", "--yes"});
    add_adopted_rows();
    command({"relay", "--drain"});
    std::ofstream(folder.file("events.jsonl"), std::ios::trunc).close();
    command({"replay", "--route", "all", "--since", "1h", "--yes"});
    session.failures().report(
        "stress", {ErrorCode::internal, Disposition::retry, "It fails on purpose.", "test", ""});
  }

  void TearDown() override { session.failures().clear("stress"); }

  void command(std::vector<std::string> words) {
    words.insert(words.end(), {"--config", folder.file("postrider.toml")});
    const auto result = shop.run(words);
    EXPECT_EQ(result.code, 0) << result.err;
  }

  void sql(const std::string& text) {
    const auto done = session.backend().database()->transact(
        session.deadline(), [&](const SagaTransaction& open) -> Result<void> {
          const auto answer = open.session().run({"stress_write", text, {}, {}});
          return answer ? Result<void>() : answer.error();
        });
    EXPECT_TRUE(done) << done.error().message;
  }

  void add_adopted_rows() {
    std::string rows = "('order.placed', '{}')";
    for (int row = 1; row < rows_per_round; ++row)
      rows += ", ('order.placed', '{}')";
    sql("INSERT INTO app_outbox (event_type, payload) VALUES " + rows);
  }

  /// Lets a relay finish what the interrupted services have left, and checks that nothing is lost.
  void expect_all_work_done() {
    cli::HostedRelay relay;
    ASSERT_EQ(console.report(relay.open(database, hosting(), console)), cli::ExitCode::ok)
        << said.complaints;
    EXPECT_EQ(count("outbox_service_failures"), 0);
    ASSERT_TRUE(relay.start());
    const auto rows = count("app_outbox");
    const auto is_done = [&] {
      return count("outbox_service_failures") == 1 && delivered() == rows &&
             count("outbox_replays WHERE state <> 'completed'") == 0;
    };
    const auto give_up_at = std::chrono::steady_clock::now() + 1min;
    while (!is_done() && std::chrono::steady_clock::now() < give_up_at)
      std::this_thread::sleep_for(20ms);
    EXPECT_TRUE(is_done()) << delivered() << " of " << rows << " events were delivered";
    EXPECT_EQ(relay.stop(cli::ExitCode::ok), cli::ExitCode::ok) << said.complaints;
    EXPECT_EQ(count("app_outbox WHERE published_at IS NULL"), 0);
    EXPECT_EQ(count("outbox_events WHERE type = 'order.placed'"), rows);
  }

  /// Returns the number of distinct adopted rows in the file. The first ones come by the replay.
  std::int64_t delivered() {
    std::set<std::string> ids;
    std::ifstream file(folder.file("events.jsonl"));
    for (std::string line; std::getline(file, line);) {
      const auto event = nlohmann::json::parse(line, nullptr, false);
      if (event.is_object() && event.at("type") == "order.placed")
        ids.insert(event.at("id").get<std::string>());
    }
    return std::ssize(ids);
  }

  static cli::HandlerOptions hosting() {
    cli::HandlerOptions flags;
    flags.relay = true;
    return flags;
  }

  /// Half of the stops come within a millisecond of the start.
  void pause() {
    const int longest = std::bernoulli_distribution()(random) ? 1000 : 80'000;
    std::this_thread::sleep_for(
        std::chrono::microseconds(std::uniform_int_distribution(0, longest)(random)));
  }

  std::int64_t count(const std::string& rows) {
    const auto text = "SELECT count(*) FROM " + rows;
    const auto answer = session.backend().database()->select(
        {"stress_count", text, {}, {SqlType::integer}}, session.deadline());
    return std::get<std::int64_t>(answer.value().rows.at(0).at(0));
  }

  TemporaryFolder folder{"services"};
  Workshop shop;
  cli::Transcript said;
  cli::Console console{said};
  cli::DatabaseOptions database;
  cli::Session session{database};
  std::mt19937 random{std::random_device()()};
};

TEST_F(ServicesStress, EveryServiceSurvivesWakeUpsReloadsAndStopsAtAnyMoment) {
  const HurriedClock clock;
  const auto& backend = session.backend();
  observe::Log log({.level = Severity::error, .path = folder.file("log")}, clock);
  observe::Health health(1h, clock);
  runtime::Telemetry telemetry(session.settings(), log, session.failures());
  const auto failed = [](const std::string& name, const Error& error) {
    ADD_FAILURE() << name << ": " << error.message;
  };
  service::Runner runner(clock, {failed});
  std::atomic<std::int64_t> items = 0;

  for (int round = 0; round < stress_rounds; ++round) {
    add_adopted_rows();
    const auto sampler = std::make_shared<observe::Sampler>(
        backend.operations(), backend.job_operations(),
        observe::SamplerOptions{100ms, 2min, &health, backend.database()}, clock);
    const auto exporter = std::make_shared<observe::Exporter>(
        registry::find_destination("file:" + folder.file("exported"), {}).value().publisher(),
        observe::ExporterOptions{"stress", "[", "]", 1000, 5ms}, log);
    const auto excerpts = std::make_shared<runtime::ExcerptRecorder>(session, log);
    const auto routes = std::make_shared<inspect::RouteRecorder>(
        inspect::RouteRecorderOptions{"stress", {}, backend.database}, telemetry, clock);
    auto all = housekeeping::services(session, core::ProcessKind::worker, log, telemetry);
    all.insert(
        all.end(),
        {sampler, exporter, excerpts, routes, std::make_shared<observe::SystemdNotifier>(health),
         runtime::backlog_watch_service(session.settings(), *sampler, telemetry),
         runtime::adopted_rows_service(session, log), runtime::failure_recorder(session, "stress"),
         runtime::replay_service(session, log), runtime::removed_routes_service(session, log, 2min),
         runtime::pooler_warning_service(session, log)});
    std::erase(all, nullptr);
    std::ranges::shuffle(all, random);

    // It wakes before the start, during the stop and after it.
    std::jthread waker([&](const std::stop_token& stop) {
      for (; !stop.stop_requested(); std::this_thread::sleep_for(1ms)) {
        for (const auto& each : all)
          each->wake();
      }
    });
    std::jthread feeder([&](const std::stop_token& stop) {
      for (int fed = 0; fed < 100 && !stop.stop_requested(); ++fed) {
        const auto item = ++items;
        exporter->add(std::to_string(-item));
        excerpts->add({Seq(item), EventId(), "all", "code", "text"});
        Notice notice;
        notice.kind = item % 2 == 0 ? NoticeKind::route_paused : NoticeKind::route_resumed;
        notice.route = "all";
        routes->notice(notice);
        sampler->invalidate();
        std::this_thread::sleep_for(1ms);
      }
    });
    ASSERT_TRUE(runner.start(all));
    pause();
    feeder = {};
    std::jthread second_stop([&] { runner.stop(); });
    runner.stop();
    EXPECT_EQ(runner.size(), 0U);
    second_stop = {};
    waker = {};
    EXPECT_EQ(sampler.use_count(), 2);
  }

  EXPECT_EQ(count("outbox_excerpts"), items);
  EXPECT_EQ(count("outbox_housekeeping WHERE process <> 'upgrade'"), 1);
  std::ifstream file(folder.file("exported"));
  const std::string exported(std::istreambuf_iterator<char>(file), {});
  for (std::int64_t item = 1; item <= items; ++item)
    ASSERT_THAT(exported, ::testing::ContainsRegex("[[,]-" + std::to_string(item) + "[],]"));
  expect_all_work_done();
}

// This is the daemon's own list of services, so a new one is covered without a change here.
TEST_F(ServicesStress, ARelayWithAllItsServicesSurvivesReloadsAndStopsAtAnyMoment) {
  for (int round = 0; round < stress_rounds; ++round) {
    add_adopted_rows();
    cli::HostedRelay relay;
    ASSERT_EQ(console.report(relay.open(database, hosting(), console)), cli::ExitCode::ok)
        << said.complaints;
    std::jthread reloader([&](const std::stop_token& stop) {
      for (int reload = 0; reload < round % 4 && !stop.stop_requested(); ++reload) {
        relay.reload();
        std::this_thread::sleep_for(milliseconds(round));
      }
    });
    ASSERT_TRUE(relay.start());
    pause();
    EXPECT_EQ(relay.stop(cli::ExitCode::ok), cli::ExitCode::ok) << said.complaints;
    EXPECT_EQ(count("outbox_partitions WHERE owner IS NOT NULL"), 0);
  }
  EXPECT_EQ(count("outbox_housekeeping WHERE process = 'relay'"), 1);
  expect_all_work_done();
}

}  // namespace
}  // namespace postrider::testing
