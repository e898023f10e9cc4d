#include "simulator/setup.hpp"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

namespace postrider::simulation {
namespace {

using namespace std::chrono_literals;

RelayOptions draw_options(Choices& choices) {
  RelayOptions options;
  options.batch = choices.one_of({100U, 7U, 3U, 1U});
  options.settle_patience = choices.one_of({1000ms, 50ms});
  options.sleep = 200ms;
  options.lease_time = 3s;
  options.probe_most = 2s;
  options.retention = {1s, 0s, 0s, 0s};
  return options;
}

Route draw_route(std::string name, Choices& choices) {
  Route route;
  route.name = std::move(name);
  route.destination = "simulated:";
  route.timeout = 1s;
  route.order = choices.one_of({Order::aggregate, Order::aggregate, Order::global, Order::none});
  route.on_failed =
      choices.one_of({OnFailed::halt, OnFailed::halt, OnFailed::skip, OnFailed::stop});
  route.record = choices.chance(20) ? Record::all : Record::open;
  route.window = choices.one_of({100U, 4U, 1U});
  if (route.window == 4) route.send_ahead = 4;
  route.retry_delays.assign(choices.one_of({3U, 1U, 0U}), 300ms);
  return route;
}

// Both are drawn even where one is used, so that shrinking the count changes nothing else.
std::vector<Route> draw_routes(Choices& choices) {
  std::vector routes{draw_route("a", choices), draw_route("b", choices)};
  routes.resize(choices.one_of({1U, 2U, 2U}));
  if (choices.chance(25)) {
    JobPolicy policy;
    policy.job = "work";
    policy.queue = "work";
    routes.push_back(job_route("jobs", {"*"}, policy, Order::none));
  }
  return routes;
}

Setup with_owed_events(Setup setup, Choices& choices) {
  setup.owes = true;
  if (choices.chance(70)) setup.relays = 3;
  // A route without order completes an event while its predecessor is still undecided.
  if (choices.chance(25) && setup.routes.size() > 1 && !setup.has_busy_aggregate)
    setup.routes.front().order = Order::none;
  setup.splits_partitions = choices.chance(50) && setup.partitions > 1 && setup.relays > 1 &&
                            std::ranges::count(setup.routes, Order::global, &Route::order) == 0;
  if (!choices.chance(60)) return setup;
  setup.has_new_type = false;  // Stored routes are the same for all.
  auto lacked_by_all = ~std::size_t{0};
  for (std::size_t relay = 0; relay < setup.relays; ++relay)
    lacked_by_all &=
        setup.lacked_routes.emplace_back(choices.below(std::size_t{1} << setup.routes.size()));
  setup.lacked_routes.back() &= ~lacked_by_all;
  return setup;
}

}  // namespace

Setup draw_setup(Choices& choices) {
  Setup setup;
  setup.relays = choices.one_of({1U, 2U, 3U});
  setup.partitions = choices.one_of({1, 4});
  setup.continuous = !choices.chance(30);
  setup.options = draw_options(choices);
  setup.routes = draw_routes(choices);
  setup.aggregates = choices.one_of({1U, 2U, 5U});
  setup.has_new_type = choices.chance(25);
  setup.has_poison = choices.chance(15);
  // Global order is the order of reading, which the checker knows only where it is that of `seq`.
  setup.has_late_commits =
      choices.chance(70) && std::ranges::count(setup.routes, Order::global, &Route::order) == 0;
  setup.delayed_percent = choices.one_of({0U, 10U});
  setup.store_fault_percent = choices.one_of({0U, 5U, 25U});
  setup.message_fault_percent = choices.one_of({0U, 10U, 40U});
  setup.has_long_outage = choices.chance(50) && setup.routes.size() > 1;
  setup.has_unwelcome_event = choices.chance(25) && !setup.has_poison;
  setup.has_large_events = choices.chance(25);
  if (setup.has_large_events) setup.options.batch_bytes = 1024;
  // Under any other order, a route sends its events in the order of `seq`.
  const auto has_lanes = [](const Route& route) {
    return route.job || route.order == Order::aggregate;
  };
  setup.has_busy_aggregate =
      choices.chance(25) && setup.continuous && std::ranges::all_of(setup.routes, has_lanes);
  setup.options.adaptive_polling = choices.chance(15);
  setup.options.cheap_polls = setup.options.adaptive_polling;
  if (choices.chance(50)) {
    for (auto& route : setup.routes)
      route.pipeline = !route.job;
  }
  return setup;
}

Setup draw_setup_with_owed_events(Choices& choices) {
  return with_owed_events(draw_setup(choices), choices);
}

Setup draw_setup_with_filters(Choices& choices) {
  auto setup = draw_setup(choices);
  setup.has_filters = true;
  setup.has_new_type = false;
  JobPolicy policy;
  policy.job = "step";
  policy.queue = "work";
  policy.serial_key = "{aggregate_id}";
  // Both job routes share their serial keys.
  if (setup.routes.back().job) setup.routes.back().job->serial_key = policy.serial_key;
  setup.routes.push_back(job_route("steps", {}, policy));
  constexpr auto all_types = (std::size_t{1} << filtered_types.size()) - 1;
  auto untaken = all_types;
  for (auto& route : setup.routes) {
    auto taken = all_types - choices.below(all_types);  // a bit for each type
    if (&route == &setup.routes.back()) taken |= untaken;
    untaken &= ~taken;
    route.events.clear();
    for (std::size_t type = 0; type < filtered_types.size(); ++type) {
      if (((taken >> type) & 1U) != 0) route.events.emplace_back(filtered_types.at(type));
    }
  }
  return choices.chance(70) ? with_owed_events(setup, choices) : setup;
}

}  // namespace postrider::simulation
