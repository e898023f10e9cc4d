// What lies between the core and a publisher: how far it is sent ahead, and when it is heard.
#include "engine/publisher_lane.hpp"

#include <algorithm>
#include <deque>
#include <memory>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include <postrider/relay.hpp>
#include <postrider/testing/manual_clock.hpp>

#include "stores/memory/memory_store.hpp"

namespace postrider::engine {
namespace {

constexpr milliseconds patience{10'000};

/// Confirms the first `answers` messages at the next poll, and is silent from then on.
class TiringPublisher final : public Publisher {
 public:
  TiringPublisher(PublisherTraits traits, std::size_t answers, std::size_t& most_in_flight)
      : traits_(traits), answers_(answers), most_in_flight_(most_in_flight) {}

  PublisherTraits traits() const override { return traits_; }
  Result<void> submit(std::span<const Message> messages, Deadline) override {
    for (const auto& message : messages)
      in_flight_.push_back(message.attempt);
    most_in_flight_ = std::max(most_in_flight_, in_flight_.size());
    return {};
  }
  std::vector<MessageOutcome> poll(Deadline) override {
    std::vector<MessageOutcome> outcomes;
    for (; answers_ > 0 && !in_flight_.empty(); --answers_, in_flight_.pop_front())
      outcomes.push_back({in_flight_.front(), Outcome::confirmed()});
    if (outcomes.empty()) std::this_thread::yield();
    return outcomes;
  }
  void wake() noexcept override {}
  std::vector<MessageOutcome> close(Deadline) override { return {}; }

 private:
  const PublisherTraits traits_;
  std::size_t answers_;
  std::size_t& most_in_flight_;
  std::deque<AttemptId> in_flight_;
};

class SilentObserver final : public Observer {
 public:
  void notice(const Notice&) override {}
};

/// The most that a publisher had in flight in a pass. Time stands still, so it is a quick one.
std::size_t most_in_flight_with(PublisherTraits traits, std::size_t window_of_route) {
  std::vector<NewEvent> events(100);
  for (std::size_t i = 0; i < events.size(); ++i) {
    events[i].type = "order.placed";
    events[i].aggregate = Aggregate{"order", std::to_string(i)};
  }
  auto store = testing::make_memory_store(testing::make_memory_database(1));
  EXPECT_TRUE(store->add(events, Deadline::after(patience)));
  Route route;
  route.name = "all";
  route.destination = "test:";
  route.window = window_of_route;
  std::size_t most = 0;
  std::vector<RouteBinding> routes;
  routes.push_back({route, std::make_unique<TiringPublisher>(traits, events.size(), most)});
  const testing::ManualClock clock;
  const auto random = seeded_random(3);
  SilentObserver observer;

  const auto pass =
      Relay(std::move(store), std::move(routes), {}, clock, *random, observer).run_once();

  EXPECT_EQ(pass.value().sent.size(), events.size());
  return most;
}

TEST(PublisherLane, A_publisher_is_sent_ahead_as_far_as_it_and_its_route_allow) {
  EXPECT_EQ(most_in_flight_with({.name = "test", .window = 2}, 100), 2U);
  EXPECT_EQ(most_in_flight_with({.name = "test", .window = 2, .send_ahead = 5}, 100), 7U);
  EXPECT_EQ(most_in_flight_with({.name = "test", .window = 2, .send_ahead = 5}, 4), 4U);
}

TEST(PublisherLane, An_outcome_is_told_although_those_that_it_would_be_gathered_with_never_come) {
  constexpr std::size_t messages = 10;
  const PublisherTraits traits{.name = "test", .window = 1, .send_ahead = messages};
  std::size_t most = 0;
  LaneReports reports(messages);
  PublisherLane lane(0, std::make_unique<TiringPublisher>(traits, 1, most), messages, patience,
                     reports);

  lane.send(std::vector<Message>(messages));

  const auto told = reports.pop_all(patience);
  ASSERT_EQ(told.size(), 1U);
  EXPECT_EQ(told.front().outcomes.size(), 1U);
}

}  // namespace
}  // namespace postrider::engine
