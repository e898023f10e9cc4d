#include "store/common/event_pool.hpp"

#include <memory>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

namespace postrider::store {
namespace {

std::shared_ptr<const Event> with_payload(const std::string& payload) {
  EventView view;
  view.payload = payload;
  return make_event(std::move(view));
}

TEST(EventPool, A_reused_event_has_nothing_of_the_earlier_one) {
  const std::string payload(300, 'x');
  const Timestamp time(milliseconds(5));
  auto earlier = make_event({Seq(1), EventId(), true, "order", "7", 3, "order.placed", payload,
                             "application/json", Headers{{"tenant", "a"}}, time, time});
  EXPECT_EQ(earlier->aggregate, (Aggregate{"order", "7"}));
  EXPECT_EQ(earlier->payload, payload);
  const void* const place = earlier->payload.data();
  earlier.reset();

  const auto event = with_payload("1");

  EXPECT_EQ(event->payload.data(), place);
  EXPECT_EQ(event->payload, "1");
  EXPECT_EQ(event->seq, Seq());
  EXPECT_EQ(event->type + event->content_type, "");
  EXPECT_FALSE(event->aggregate || event->aggregate_version || event->available_at);
  EXPECT_TRUE(event->headers.empty());
  EXPECT_EQ(event->created_at, Timestamp());
}

TEST(EventPool, An_event_is_not_reused_while_somebody_refers_to_it) {
  const auto kept = with_payload("kept");
  const std::weak_ptr<const Event> watcher = with_payload("gone");

  const auto next = with_payload("next");

  EXPECT_EQ(kept->payload, "kept");
  EXPECT_TRUE(watcher.expired());
}

TEST(EventPool, The_memory_that_is_kept_has_a_bound) {
  std::vector<std::shared_ptr<const Event>> events(2 * max_event_pool_bytes / 1000);
  for (auto& event : events)
    event = with_payload(std::string(1000, 'x'));
  ASSERT_EQ(event_pool_bytes(), 0U);

  with_payload(std::string(max_pooled_event_bytes + 1, 'x'));
  EXPECT_EQ(event_pool_bytes(), 0U);

  std::thread([&] { events.clear(); }).join();
  EXPECT_LE(event_pool_bytes(), max_event_pool_bytes);
  EXPECT_GT(event_pool_bytes(), max_event_pool_bytes / 2);
}

}  // namespace
}  // namespace postrider::store
