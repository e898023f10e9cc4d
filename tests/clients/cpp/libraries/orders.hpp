#pragma once
/// \file
/// What each program of cpp_libraries_test.py writes: order 1, which it rolls back, and order 2.

#include <chrono>
#include <stdexcept>
#include <vector>

#include <postrider/client.hpp>

struct Order {
  int id = 0;
};
POSTRIDER_EVENT(Order, "order.placed", id)

inline const postrider::JobType<Order> ship{"ship", {.queue = "shipping"}};
inline const postrider::JobType<> report{"report"};

/// The arguments are the dialect, the schema, the prefix, the database and its port.
inline postrider::OutboxOptions options_in(char** argv) {
  return {.names = {.schema = argv[2], .prefix = argv[3]}};
}

inline void place(const postrider::Transaction& tx, int id) {
  using namespace std::chrono_literals;
  postrider::add(tx, Order{id}, {.aggregate = {"order", "1"}});
  postrider::add_all(tx, std::vector<Order>{{id}});
  postrider::enqueue(tx, ship, {id}, {.delay = 1h, .retry_delays = {1s, 1min}});
  postrider::enqueue_all(tx, ship, {{id}, {id}}, {.hooks = {.failed_event = "ship.failed"}});
  const auto job = postrider::enqueue(tx, report, {.at = std::chrono::system_clock::now() + 1h});
  if (postrider::get_job(tx, job.id).value().run_at < std::chrono::system_clock::now())
    throw std::runtime_error("the job's time was not read");
}
