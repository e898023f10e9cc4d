// The README's example at its defaults: two subscribers each insert a row in their transaction.
//   bench-example URL                 creates the tables
//   bench-example URL EXPECTED_JOBS   prints "all" at that job, and at SIGTERM when the first began
// It uses only what version 0.6.0 has, so that it can be built against that library too.

#include <libpq-fe.h>
#include <sqlite3.h>

#include <atomic>
#include <chrono>
#include <csignal>
#include <cstdint>
#include <iostream>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

#include <postrider/app.hpp>

namespace {

struct OrderPaid {
  std::int64_t n = 0;
};
POSTRIDER_EVENT(OrderPaid, "order.paid", n)

void insert_effect(PGconn* db, std::int64_t number) {
  const auto text = std::to_string(number);
  const auto* const value = text.c_str();
  auto* const result =
      PQexecParams(db, "INSERT INTO effects VALUES ($1)", 1, nullptr, &value, nullptr, nullptr, 0);
  const bool is_inserted = PQresultStatus(result) == PGRES_COMMAND_OK;
  PQclear(result);
  if (!is_inserted) throw std::runtime_error(PQerrorMessage(db));
}

void insert_effect(sqlite3* db, std::int64_t number) {
  const auto insert = "INSERT INTO effects VALUES (" + std::to_string(number) + ")";
  if (sqlite3_exec(db, insert.c_str(), nullptr, nullptr, nullptr) != SQLITE_OK)
    throw std::runtime_error(sqlite3_errmsg(db));
}

template <class Connection>
void work(postrider::App& app, std::int64_t expected) {
  sigset_t stop{};
  sigaddset(&stop, SIGTERM);
  std::atomic<std::int64_t> jobs = 0;
  std::atomic<std::chrono::steady_clock::time_point> first_at;
  for (const auto* const name : {"invoice", "ship"}) {
    app.on<OrderPaid>(name, [&](Connection* db, const OrderPaid& order) {
      const auto number = ++jobs;
      if (number == 1) first_at = std::chrono::steady_clock::now();
      insert_effect(db, order.n);
      if (number == expected) std::cout << "all\n" << std::flush;
    });
  }
  const std::jthread background([&](const std::stop_token& token) { app.run(token); });
  int signal = 0;
  sigwait(&stop, &signal);
  const auto first = std::chrono::floor<std::chrono::microseconds>(first_at.load());
  std::cout << "[[0," << first.time_since_epoch().count() << "]]\n" << std::flush;
}

}  // namespace

int main(int argc, char** argv) {
  const std::vector<std::string> words(argv, argv + argc);
  sigset_t stop{};
  sigaddset(&stop, SIGTERM);
  pthread_sigmask(SIG_BLOCK, &stop, nullptr);
  postrider::App app({.store = words.at(1)}, "shop");
  if (words.size() == 2) {
    app.migrate();
  } else if (words[1].starts_with("sqlite:")) {
    work<sqlite3>(app, std::stoll(words[2]));
  } else {
    work<PGconn>(app, std::stoll(words[2]));
  }
}
