// bench-writer --conninfo C --pairs K --milliseconds M
//
// Business transactions on 8 connections at once: an account changes, the change is entered in a
// journal, and an event tells of it. Every hand-written statement is prepared, and BEGIN and COMMIT
// are statements of their own. The ways to write the event take turns in short slices, M ms each
// per pair. Prints transactions per second: {"writer": [[limit, product], …], …}.
#include <libpq-fe.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <exception>
#include <future>
#include <iostream>
#include <map>
#include <memory>
#include <numeric>
#include <random>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

#include <nlohmann/json.hpp>

#include <postrider/libpq.hpp>

#include "bench/arguments.hpp"

namespace postrider::bench {
namespace {

constexpr std::uint32_t accounts = 100'000;
constexpr std::size_t payload_bytes = 300;
constexpr int connections = 8;
constexpr milliseconds slice{50};

enum class By : std::uint8_t { nobody, sql, library, preparing_library };

struct Way {
  std::string name;
  std::string limit;  ///< the way that it is compared with, if any
  By by = By::sql;
  std::string table = "outbox_events";
  bool ordered = true;
};

const std::array<Way, 8> ways{{
    {"no_event", "", By::nobody},
    {"writer_bare", "no_event", By::sql, "bench_events"},
    {"writer", "writer_bare"},
    {"writer_unordered", "writer_bare", By::sql, "outbox_events", false},
    {"writer_direct", "writer_bare", By::sql, "direct_outbox_events"},
    {"writer_wakeup", "writer", By::sql, "notifying_outbox_events"},
    {"writer_library", "writer_bare", By::library},
    {"writer_library_prepared", "writer_bare", By::preparing_library},
}};

class Writer {
 public:
  Writer(const std::string& conninfo, const Way& way)
      : connection_(PQconnectdb(conninfo.c_str()), &PQfinish), by_(way.by) {
    if (PQstatus(connection_.get()) != CONNECTION_OK) {
      throw std::runtime_error(PQerrorMessage(connection_.get()));
    }
    if (!way.ordered) check(PQexec(connection_.get(), "SET postrider.ordering = off"));
    prepare("begin", "BEGIN");
    prepare("account", "UPDATE bench_accounts SET balance = balance + 1 WHERE id = $1::bigint");
    prepare("journal", "INSERT INTO bench_journal (account, amount) VALUES ($1::bigint, 1)");
    prepare("event", "INSERT INTO " + way.table +
                         " (aggregate_type, aggregate_id, type, payload) "
                         "VALUES ('account', $1::text, 'account.changed', $2::text)");
    prepare("commit", "COMMIT");
  }

  void transact() {
    const auto account = std::to_string(1 + chance_() % accounts);
    run("begin", {});
    run("account", {account.c_str()});
    run("journal", {account.c_str()});
    if (by_ == By::sql) run("event", {account.c_str(), payload_.c_str()});
    if (by_ == By::library || by_ == By::preparing_library) add(account);
    run("commit", {});
  }

 private:
  void add(const std::string& account) {
    NewEvent event;
    event.aggregate = Aggregate{"account", account};
    event.type = "account.changed";
    event.payload = payload_;
    const auto added =
        by_ == By::library ? outbox_.add(connection_.get(), event) : outbox_.add(*driver_, event);
    if (!added) throw std::runtime_error(describe(added.error()));
  }
  void prepare(const char* name, const std::string& sql) {
    check(PQprepare(connection_.get(), name, sql.c_str(), 0, nullptr));
  }
  void run(const char* name, const std::vector<const char*>& values) {
    check(PQexecPrepared(connection_.get(), name, static_cast<int>(values.size()), values.data(),
                         nullptr, nullptr, 0));
  }
  static void check(PGresult* result) {
    const std::unique_ptr<PGresult, decltype(&PQclear)> owned(result, &PQclear);
    if (PQresultStatus(result) != PGRES_COMMAND_OK) {
      throw std::runtime_error(PQresultErrorMessage(result));
    }
  }

  std::unique_ptr<PGconn, decltype(&PQfinish)> connection_;
  By by_;
  PostgresOutbox outbox_;
  std::unique_ptr<SqlDriver> driver_ = make_preparing_driver(connection_.get());
  std::minstd_rand chance_{std::random_device()()};
  std::string payload_ = "{\"text\":\"" + std::string(payload_bytes - 11, 'x') + "\"}";
};

/// Threads that write without a pause, each with a connection for every way.
class Load {
 public:
  explicit Load(const std::string& conninfo) {
    for (auto& writers : writers_) {
      for (const auto& way : ways)
        writers.emplace_back(conninfo, way);
    }
    for (auto& writers : writers_)
      threads_.push_back(std::async(std::launch::async, &Load::write, this, std::ref(writers)));
  }
  ~Load() { over_ = true; }

  /// By way. The order is shuffled, so that none always follows the same other one.
  std::map<std::string, double> rates(milliseconds each) {
    std::array<std::size_t, ways.size()> order{};
    std::iota(order.begin(), order.end(), 0);
    std::array<std::chrono::duration<double>, ways.size()> times{};
    for (auto done = milliseconds(0); done < each; done += slice) {
      std::ranges::shuffle(order, chance_);
      for (const auto way : order) {
        const auto begun = std::chrono::steady_clock::now();
        way_ = way;
        std::this_thread::sleep_for(slice);
        times[way] += std::chrono::steady_clock::now() - begun;
      }
    }
    std::map<std::string, double> by_name;
    for (const auto way : order)
      by_name[ways[way].name] = commits_[way].exchange(0) / times[way].count();
    return by_name;
  }

  /// Throws what a thread has thrown.
  void finish() {
    over_ = true;
    for (auto& thread : threads_)
      thread.get();
  }

 private:
  void write(std::vector<Writer>& writers) {
    while (!over_) {
      const std::size_t way = way_;
      writers[way].transact();
      ++commits_[way];
    }
  }

  std::array<std::vector<Writer>, connections> writers_;
  std::array<std::atomic<int>, ways.size()> commits_{};
  std::atomic<std::size_t> way_ = 0;
  std::atomic<bool> over_ = false;
  std::minstd_rand chance_;
  std::vector<std::future<void>> threads_;
};

nlohmann::json compare_ways(const Arguments& arguments) {
  const milliseconds each(arguments.number("milliseconds", 3000));
  Load load(arguments.text("conninfo"));
  (void)load.rates(each / 10);  // plans and caches
  nlohmann::json pairs;
  for (auto left = arguments.number("pairs", 1); left > 0; --left) {
    const auto rates = load.rates(each);
    for (const auto& way : ways) {
      if (!way.limit.empty()) pairs[way.name].push_back({rates.at(way.limit), rates.at(way.name)});
    }
  }
  load.finish();
  return pairs;
}

}  // namespace
}  // namespace postrider::bench

int main(int count, char** words) {
  using namespace postrider::bench;
  try {
    std::cout << compare_ways(Arguments(count, words)) << "\n";
    return 0;
  } catch (const std::exception& failure) {
    std::cout << failure.what() << "\n";
    return 1;
  }
}
