// bench-trickle --conninfo C --source bare|adaptive|notify|wal --events N --rate R --idle-ms M
//
// Commits N events one by one, R a second, while a relay, or a bare LISTEN and SELECT, reads them;
// then writes nothing for M ms. Prints "all", "first" and "last" (tenth), each with the latency
// from a commit's answer to the publisher and the processor time of reader and backends; and
// "idle_percent" of one core.
#include <poll.h>

#include <atomic>
#include <ctime>
#include <iostream>
#include <stop_token>
#include <thread>

#include <nlohmann/json.hpp>

#include <postrider/relay.hpp>
#include <postrider/store/postgres_scaling.hpp>
#include <postrider/testing/memory_publisher.hpp>

#include "bench/arguments.hpp"
#include "bench/bare_libpq.hpp"
#include "bench/quantile.hpp"
#include "bench/trouble_log.hpp"

namespace postrider::bench {
namespace {

using Seconds = std::chrono::duration<double>;

/// Long enough for a relay to connect, and for adaptive polling to back off.
constexpr milliseconds settling_time{400};
constexpr std::chrono::seconds patience{60};

/// When each event reached the reader. Its number is the id of its aggregate.
class Arrivals {
 public:
  explicit Arrivals(std::size_t events) : times_(events) {}

  void note(const std::string& number) {
    times_.at(std::stoul(number)) = system_clock().steady();
    ++count_;
  }
  const std::vector<Instant>& await_all() const {
    for (const auto deadline = Deadline::after(patience); count_ < times_.size();) {
      if (deadline.passed()) throw std::runtime_error("not all events have arrived");
      std::this_thread::sleep_for(milliseconds(1));
    }
    return times_;
  }

 private:
  std::vector<Instant> times_;
  std::atomic<std::size_t> count_ = 0;
};

class NotingPublisher final : public Publisher {
 public:
  explicit NotingPublisher(Arrivals& arrivals) : arrivals_(arrivals) {}

  PublisherTraits traits() const override { return inner_->traits(); }
  Result<void> submit(std::span<const Message> messages, Deadline deadline) override {
    for (const auto& message : messages)
      arrivals_.note(message.event->aggregate->id);
    journal_->clear();
    return inner_->submit(messages, deadline);
  }
  std::vector<MessageOutcome> poll(Deadline deadline) override { return inner_->poll(deadline); }
  void wake() noexcept override { inner_->wake(); }
  std::vector<MessageOutcome> close(Deadline deadline) override { return inner_->close(deadline); }

 private:
  Arrivals& arrivals_;
  const std::shared_ptr<testing::Journal> journal_ = std::make_shared<testing::Journal>();
  const std::unique_ptr<Publisher> inner_ = testing::make_memory_publisher(journal_);
};

void read_by_relay(const std::string& conninfo, EventSource source, Arrivals& arrivals,
                   const std::stop_token& stop) {
  auto [store, waker] = make_postgres_relay_store({conninfo, {}, 64}, {source});
  std::vector<RouteBinding> routes(1);
  routes[0].route.name = "all";
  routes[0].route.destination = "memory:";
  routes[0].publisher = std::make_unique<NotingPublisher>(arrivals);
  RelayOptions options;
  options.adaptive_polling = source != EventSource::wal;
  const auto random = system_random();
  TroubleLog observer;
  Relay relay(std::move(store), std::move(routes), options, system_clock(), *random, observer,
              nullptr, nullptr, {}, {waker});
  const std::stop_callback on_stop(stop, [&relay] { relay.request_stop(); });
  if (const auto ended = relay.run(); !ended) throw std::runtime_error(describe(ended.error()));
}

/// A bare cursor is enough, as there is one writer. Nothing is marked.
void read_bare(const std::string& conninfo, Arrivals& arrivals, const std::stop_token& stop) {
  const auto connection = open_session(conninfo);
  expect(PQexec(connection.get(),
                "DO $$ BEGIN EXECUTE 'LISTEN postrider_events_' || 'outbox_events'::regclass::oid; "
                "END $$"),
         PGRES_COMMAND_OK);
  prepare(connection, "read",
          "SELECT seq, aggregate_id, id, aggregate_type, type, payload, content_type, headers, "
          "created_at FROM outbox_events WHERE seq > $1::bigint ORDER BY seq");
  std::string position(8, '\0');
  while (!stop.stop_requested()) {
    pollfd socket{PQsocket(connection.get()), POLLIN, 0};
    ::poll(&socket, 1, 100);
    PQconsumeInput(connection.get());
    while (auto* notification = PQnotifies(connection.get())) {
      PQfreemem(notification);
      const auto rows = execute(connection, "read", {position}, PGRES_TUPLES_OK);
      for (int row = 0; row < PQntuples(rows.get()); ++row) {
        position.assign(PQgetvalue(rows.get(), row, 0), 8);
        arrivals.note(PQgetvalue(rows.get(), row, 1));
      }
    }
  }
}

double seconds_on(clockid_t clock) {
  timespec time{};
  clock_gettime(clock, &time);
  return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_nsec) / 1e9;
}

class Trickle {
 public:
  explicit Trickle(const std::string& conninfo) : connection_(open_session(conninfo)) {
    prepare(connection_, "write",
            "INSERT INTO outbox_events (aggregate_type, aggregate_id, type, payload) "
            "VALUES ('account', $1::text, 'account.changed', repeat('x', 300))");
    prepare(connection_, "backends",
            "SELECT pid::text FROM pg_stat_activity WHERE datname = current_database() "
            "AND pid <> pg_backend_pid() AND backend_type IN ('client backend', 'walsender')");
  }

  void write(std::size_t events_per_tenth, std::int64_t rate) {
    auto due = system_clock().steady();
    cpu_seconds_ = {readers_cpu_seconds()};
    while (committed_.size() < 10 * events_per_tenth) {
      std::this_thread::sleep_until(due += std::chrono::nanoseconds(1'000'000'000 / rate));
      execute(connection_, "write", {std::to_string(committed_.size())}, PGRES_COMMAND_OK);
      committed_.push_back(system_clock().steady());
      if (committed_.size() % events_per_tenth == 0) cpu_seconds_.push_back(readers_cpu_seconds());
    }
  }

  [[nodiscard]] nlohmann::json of_tenths(std::size_t from, std::size_t to,
                                         const std::vector<Instant>& arrived) const {
    const auto begin = committed_.size() / 10 * from;
    const auto end = committed_.size() / 10 * to;
    std::vector<double> latencies;
    for (auto i = begin; i < end; ++i)
      latencies.push_back(Seconds(arrived[i] - committed_[i]).count() * 1000);
    const auto events = static_cast<double>(end - begin);
    return {{"median_ms", quantile(latencies, 0.5)},
            {"p99_ms", quantile(latencies, 0.99)},
            {"rate", (events - 1) / Seconds(committed_[end - 1] - committed_[begin]).count()},
            {"cpu_us", (cpu_seconds_[to] - cpu_seconds_[from]) * 1e6 / events}};
  }

  [[nodiscard]] double idle_percent(milliseconds time) const {
    std::this_thread::sleep_for(settling_time);
    const auto before = readers_cpu_seconds();
    std::this_thread::sleep_for(time);
    return (readers_cpu_seconds() - before) * 100 / Seconds(time).count();
  }

 private:
  /// Of all threads but this one, and of all backends but its own.
  [[nodiscard]] double readers_cpu_seconds() const {
    auto seconds = seconds_on(CLOCK_PROCESS_CPUTIME_ID) - seconds_on(CLOCK_THREAD_CPUTIME_ID);
    const auto backends = execute(connection_, "backends", {}, PGRES_TUPLES_OK);
    for (int row = 0; row < PQntuples(backends.get()); ++row) {
      clockid_t clock{};
      if (clock_getcpuclockid(std::stoi(PQgetvalue(backends.get(), row, 0)), &clock) == 0)
        seconds += seconds_on(clock);
    }
    return seconds;
  }

  const Connection connection_;
  std::vector<Instant> committed_;
  std::vector<double> cpu_seconds_;  // at the start, and after each tenth
};

nlohmann::json run(const Arguments& arguments) {
  const auto conninfo = arguments.text("conninfo");
  const auto tenth = static_cast<std::size_t>(arguments.number("events", 20)) / 10;
  Arrivals arrivals(10 * tenth);
  // What the reader throws ends the program with its text.
  const std::jthread reader([&](const std::stop_token& stop) {
    if (arguments.text("source") == "bare") return read_bare(conninfo, arrivals, stop);
    read_by_relay(conninfo, parse_event_source(arguments.text("source")).value(), arrivals, stop);
  });
  Trickle trickle(conninfo);
  std::this_thread::sleep_for(settling_time);
  trickle.write(tenth, arguments.number("rate", 100));
  const auto& arrived = arrivals.await_all();
  // The very first tenth is the warm-up.
  nlohmann::json result = {{"all", trickle.of_tenths(1, 10, arrived)},
                           {"first", trickle.of_tenths(1, 2, arrived)},
                           {"last", trickle.of_tenths(9, 10, arrived)}};
  if (const auto idle = arguments.number("idle-ms", 0); idle > 0)
    result["idle_percent"] = trickle.idle_percent(milliseconds(idle));
  return result;
}

}  // namespace
}  // namespace postrider::bench

int main(int count, char** words) {
  try {
    std::cout << postrider::bench::run(postrider::bench::Arguments(count, words)) << "\n";
    return 0;
  } catch (const std::exception& failure) {
    std::cout << failure.what() << "\n";
    return 1;
  }
}
