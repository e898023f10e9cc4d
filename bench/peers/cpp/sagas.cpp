// Sagas of three transactions: bench-app-sagas URL COUNT STARTERS. It prints the seconds they took.

#include <chrono>
#include <iostream>
#include <string>
#include <thread>
#include <vector>

#include <postrider/app.hpp>

#include "bench/bare_libpq.hpp"

namespace postrider::bench {
namespace {

void write_effect(PGconn* connection, int number) {
  const auto text = std::to_string(number);
  const auto* const value = text.c_str();
  expect(PQexecParams(connection, "INSERT INTO effects VALUES ($1)", 1, nullptr, &value, nullptr,
                      nullptr, 0),
         PGRES_COMMAND_OK);
}

void await_finished(const Connection& connection, int count) {
  const auto* const finished = "SELECT count(*) FROM saga_instances WHERE finished_at IS NOT NULL";
  while (true) {
    const auto rows = expect(PQexec(connection.get(), finished), PGRES_TUPLES_OK);
    if (std::stoi(PQgetvalue(rows.get(), 0, 0)) == count) return;
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  }
}

std::chrono::duration<double> time_sagas(const std::string& url, int count, int starters) {
  const SagaType<int> three("three");
  App app({.store = url});
  app.saga(three, [](SagaRun<PGconn*>& saga, int number) {
    for (const auto* const step : {"a", "b", "c"})
      saga.transaction(step, [&](PGconn* connection) { write_effect(connection, number); });
  });
  const std::jthread background([&](const std::stop_token& token) { app.run(token); });
  const auto start = [&](int first, int last) {
    const Connection connection(PQconnectdb(url.c_str()), &PQfinish);
    for (int number = first; number <= last; number += starters) {
      expect(PQexec(connection.get(), "BEGIN"), PGRES_COMMAND_OK);
      start_saga(connection.get(), three, number, number);
      expect(PQexec(connection.get(), "COMMIT"), PGRES_COMMAND_OK);
    }
  };
  const Connection watcher(PQconnectdb(url.c_str()), &PQfinish);
  start(0, 0);
  await_finished(watcher, 1);

  const auto began = std::chrono::steady_clock::now();
  std::vector<std::jthread> threads(static_cast<std::size_t>(starters));
  for (int first = 0; auto& thread : threads)
    thread = std::jthread(start, ++first, count);
  threads.clear();
  await_finished(watcher, count + 1);
  return std::chrono::steady_clock::now() - began;
}

}  // namespace
}  // namespace postrider::bench

int main(int argc, char** argv) {
  const std::vector<std::string> words(argv, argv + argc);
  const auto time =
      postrider::bench::time_sagas(words.at(1), std::stoi(words.at(2)), std::stoi(words.at(3)));
  std::cout << time.count() << '\n';
}
