// A relay between a store and real endpoints: what a route does when one of them is gone, dead, or
// refuses one event for ever.

#include <algorithm>
#include <atomic>
#include <thread>

#include <gmock/gmock.h>

#include <postrider/relay.hpp>
#include <postrider/testing/manual_clock.hpp>

#include "connectors/http/http_sender.hpp"
#include "stores/memory/memory_store.hpp"
#include "stores/memory/operator_actions.hpp"
#include "support/patience.hpp"
#include "support/servers/http_endpoint.hpp"

namespace postrider::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::SizeIs;

class HttpRelay : public ::testing::Test {
 protected:
  class Silent final : public Observer {
    void notice(const Notice& /*notice*/) override {}
  };

  HttpRelay() {
    options_.sleep = milliseconds(5);
    options_.probe_least = milliseconds(5);
    options_.probe_most = milliseconds(50);
    options_.settle_patience = milliseconds(50);
    options_.batch = 50;
  }

  void add(const std::vector<std::pair<std::string, std::string>>& aggregates_and_payloads) {
    std::vector<NewEvent> events;
    for (const auto& [aggregate, payload] : aggregates_and_payloads) {
      NewEvent event;
      event.type = "order.placed";
      event.aggregate = Aggregate{"order", aggregate};
      event.payload = payload;
      events.push_back(std::move(event));
    }
    ASSERT_TRUE(make_memory_store(database_)->add(events, Deadline::after(http_patience)));
  }

  static RouteBinding binding(const std::string& name, const HttpEndpoint& endpoint) {
    Route route;
    route.name = name;
    route.destination = endpoint.url();
    route.retry_delays = {milliseconds(1), milliseconds(1)};
    route.timeout = http_patience;
    return {route, make_http_publisher(loopback_options(endpoint.url()))};
  }
  std::unique_ptr<Relay> relay(std::vector<RouteBinding> routes) {
    return std::make_unique<Relay>(make_memory_store(database_), std::move(routes), options_,
                                   *clock_, *random_, observer_);
  }
  std::unique_ptr<Relay> relay(const HttpEndpoint& endpoint) {
    std::vector<RouteBinding> routes;
    routes.push_back(binding("hook", endpoint));
    return relay(std::move(routes));
  }
  std::vector<Delivery> dead_letters() { return dead_letters_in(*database_); }
  static std::vector<std::string> bodies(const std::vector<SeenRequest>& requests) {
    std::vector<std::string> all;
    for (const auto& request : requests)
      all.push_back(request.body);
    return all;
  }

  std::shared_ptr<MemoryDatabase> database_ = make_memory_database(4);
  std::unique_ptr<Random> random_ = seeded_random(3);
  const Clock* clock_ = &system_clock();
  Silent observer_;
  RelayOptions options_;
};

TEST_F(HttpRelay, WT_06_and_F106_a_route_whose_endpoint_is_gone_holds_everything_until_resumed) {
  std::atomic<bool> gone = true;
  HttpEndpoint endpoint(
      [&](const SeenRequest&, std::size_t) { return Reply::of(gone ? 410 : 204); });
  add({{"1", "a"}, {"1", "b"}, {"1", "c"}});
  {
    auto first = relay(endpoint);
    ASSERT_TRUE(first->run_once());
    ASSERT_TRUE(first->run_once());
  }
  gone = false;
  add({{"1", "d"}});
  auto second = relay(endpoint);
  ASSERT_TRUE(second->run_once());
  ASSERT_TRUE(second->run_once());
  EXPECT_THAT(bodies(endpoint.requests()), ElementsAre("a")) << "also after a restart";
  EXPECT_THAT(dead_letters(), IsEmpty()) << "nothing has failed";

  EXPECT_TRUE(is_route_paused(*database_, "hook"));
  resume_route(*database_, "hook");
  EXPECT_TRUE(comes_true([&] {
    (void)second->run_once();
    return endpoint.requests().size() >= 5;
  }));

  EXPECT_THAT(bodies(endpoint.requests()), ElementsAre("a", "a", "b", "c", "d"));
}

TEST_F(HttpRelay, WT_14_and_F109_a_dead_endpoint_with_a_backlog_does_not_hold_up_another) {
  HttpEndpoint dead([](const SeenRequest&, std::size_t) { return Reply::holding(); });
  // An answer after settle_patience gives the good route stored deliveries too.
  HttpEndpoint good([](const SeenRequest&, std::size_t before) {
    if (before % 40 == 39) std::this_thread::sleep_for(milliseconds(120));
    return Reply::of(204);
  });
  std::vector<std::pair<std::string, std::string>> events;
  for (int i = 0; i < 600; ++i)
    events.emplace_back(std::to_string(i % 100), std::to_string(i));
  add(events);
  std::vector<RouteBinding> routes;
  routes.push_back(binding("dead", dead));
  routes.push_back(binding("good", good));
  auto running = relay(std::move(routes));
  std::thread thread([&] { EXPECT_TRUE(running->run()); });

  EXPECT_THAT(good.await_requests(events.size()), SizeIs(events.size()));
  EXPECT_LE(dead.requests().size(), HttpOptions().connections) << "none of which was answered";

  running->request_stop();
  dead.release();
  thread.join();
}

TEST_F(HttpRelay, A_quick_endpoint_that_falls_silent_costs_no_attempt_of_what_was_sent_ahead) {
  constexpr std::size_t events = 3000;
  const auto connections = HttpOptions().connections;
  HttpEndpoint endpoint([&](const SeenRequest&, std::size_t before) {
    return before >= 2000 && before < 2000 + connections ? Reply::holding() : Reply::of(204);
  });
  std::vector<std::pair<std::string, std::string>> backlog;
  for (std::size_t i = 0; i < events; ++i)
    backlog.emplace_back(std::to_string(i % 500), std::to_string(i));
  add(backlog);
  options_.batch = 1000;
  std::vector<RouteBinding> routes;
  routes.push_back(binding("hook", endpoint));
  routes.back().route.timeout = seconds(2);

  const auto drained = relay(std::move(routes))->drain(std::nullopt);

  ASSERT_TRUE(drained);
  EXPECT_THAT(dead_letters(), IsEmpty());
  EXPECT_LE(drained->total.retried, connections);
  std::vector<std::size_t> next_of_aggregate(500);
  for (const auto& body : bodies(endpoint.requests())) {
    const auto number = std::stoul(body);
    auto& next = next_of_aggregate[number % 500];
    EXPECT_LE(number / 500, next) << number << " has passed its predecessor";
    next = std::max(next, number / 500 + 1);
  }
  EXPECT_THAT(next_of_aggregate, ::testing::Each(events / 500));
}

TEST_F(HttpRelay, F109_one_black_hole_among_100_endpoints_holds_up_none_of_the_99) {
  HttpEndpoint dead([](const SeenRequest&, std::size_t) { return Reply::holding(); });
  HttpEndpoint good;
  add({{"1", "a"}, {"1", "b"}, {"1", "c"}});
  std::vector<RouteBinding> routes;
  routes.push_back(binding("dead", dead));
  routes.back().route.timeout = std::chrono::hours(1);
  for (int i = 0; i < 99; ++i)
    routes.push_back(binding("good-" + std::to_string(i), good));
  auto running = relay(std::move(routes));
  std::thread thread([&] { EXPECT_TRUE(running->run()); });

  EXPECT_GE(good.await_requests(3 * 99).size(), 3U * 99);
  EXPECT_THAT(bodies(dead.await_requests(1)), ElementsAre("a"));

  running->request_stop();
  dead.release();
  thread.join();
}

TEST_F(HttpRelay, WT_16_a_pause_that_one_relay_was_asked_for_binds_the_other) {
  ManualClock clock;
  clock_ = &clock;
  HttpEndpoint endpoint({Reply::of(429, "Retry-After", "120"), Reply::of(204)});
  add({{"1", "a"}, {"1", "b"}});
  const auto first = relay(endpoint);
  const auto second = relay(endpoint);
  ASSERT_TRUE(first->run_once());

  clock.advance(std::chrono::seconds(119));
  EXPECT_THAT(second->run_once()->foreign, IsEmpty()) << "it has taken over";
  ASSERT_TRUE(first->run_once());
  EXPECT_THAT(endpoint.requests(), SizeIs(1));

  clock.advance(std::chrono::seconds(1));
  ASSERT_TRUE(second->run_once());
  EXPECT_THAT(bodies(endpoint.requests()), ElementsAre("a", "a", "b"));
}

TEST_F(HttpRelay, Resuming_a_route_ends_the_pause_of_a_running_relay) {
  HttpEndpoint endpoint({Reply::of(429, "Retry-After", "86400"), Reply::of(204)});
  add({{"1", "a"}});
  const auto running = relay(endpoint);
  ASSERT_TRUE(running->run_once());

  resume_route(*database_, "hook");
  ASSERT_TRUE(running->run_once());

  EXPECT_THAT(bodies(endpoint.requests()), ElementsAre("a", "a"));
}

TEST_F(HttpRelay, F121_an_event_that_is_never_taken_becomes_a_dead_letter_and_others_flow) {
  HttpEndpoint endpoint([](const SeenRequest& request, std::size_t) {
    if (request.body == "bad") return Reply::of(422);
    return Reply::of(request.body == "broken" ? 500 : 204);
  });
  add({{"1", "bad"}, {"1", "behind"}, {"2", "broken"}, {"3", "good"}});
  auto running = relay(endpoint);

  EXPECT_TRUE(comes_true([&] {
    (void)running->run_once();
    return dead_letters().size() >= 2;
  }));

  const auto dead = dead_letters();
  ASSERT_THAT(dead, SizeIs(2));
  EXPECT_EQ(dead[0].failure_code, "http_422");
  EXPECT_FALSE(dead[0].ambiguous);
  EXPECT_EQ(dead[1].failure_code, "http_500");
  EXPECT_TRUE(dead[1].ambiguous) << "who fails in the middle may have done the work";
  const auto seen = bodies(endpoint.requests());
  EXPECT_EQ(std::count(seen.begin(), seen.end(), "bad"), 1);
  EXPECT_EQ(std::count(seen.begin(), seen.end(), "broken"), 3) << "one attempt and two retries";
  EXPECT_EQ(std::count(seen.begin(), seen.end(), "good"), 1);
  EXPECT_EQ(std::count(seen.begin(), seen.end(), "behind"), 0) << "its aggregate is halted";
}

TEST_F(HttpRelay, An_outage_behind_a_gateway_uses_no_attempt) {
  for (const int status : {502, 503, 504}) {
    constexpr std::size_t failed_requests = 8;  // more than the route's three attempts
    HttpEndpoint endpoint([=](const SeenRequest&, std::size_t before) {
      return Reply::of(before < failed_requests ? status : 204);
    });
    add({{std::to_string(status), "alone"}});
    auto running = relay(endpoint);

    EXPECT_TRUE(comes_true([&] {
      (void)running->run_once();
      return endpoint.requests().size() > failed_requests || !dead_letters().empty();
    }));

    EXPECT_THAT(dead_letters(), IsEmpty()) << status;
  }
}

TEST_F(HttpRelay, A_route_that_forbids_duplicates_does_not_repeat_after_a_gateway_timeout) {
  HttpEndpoint endpoint({Reply::of(504), Reply::of(204)});
  add({{"1", "once"}});
  std::vector<RouteBinding> routes;
  routes.push_back(binding("hook", endpoint));
  routes[0].route.on_unknown = OnUnknown::hold;

  EXPECT_TRUE(relay(std::move(routes))->run_once());

  ASSERT_THAT(dead_letters(), SizeIs(1));
  EXPECT_TRUE(dead_letters()[0].ambiguous);
  EXPECT_THAT(endpoint.requests(), SizeIs(1));
}

}  // namespace
}  // namespace postrider::testing
