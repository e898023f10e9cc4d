#include "core/relay/byte_budget.hpp"

#include <gtest/gtest.h>

namespace postrider::core {
namespace {

ByteBudget budget_of(std::size_t bytes, std::size_t routes) {
  return {bytes, std::vector<Route>(routes)};
}

TEST(ByteBudget, Headers_count_towards_the_size_of_an_event) {
  Event event;
  event.payload = std::string(100, 'x');
  EXPECT_EQ(ByteBudget::size_of(event), 100U);

  event.headers = {{"note", std::string(1000, 'x')}};

  EXPECT_GT(ByteBudget::size_of(event), 1104U);
}

TEST(ByteBudget, Events_in_memory_and_the_next_claim_fit_into_the_limit_together) {
  auto budget = budget_of(1000, 1);
  budget.add_event(500);
  EXPECT_TRUE(budget.has_room_for_events());
  EXPECT_EQ(budget.claim_bytes(true), 500U);

  budget.add_event(1);
  EXPECT_FALSE(budget.has_room_for_events());

  budget.remove_event(500);
  EXPECT_EQ(budget.claim_bytes(false), 999U);
}

TEST(ByteBudget, A_route_that_holds_the_pool_leaves_the_others_their_reserve) {
  auto budget = budget_of(1000, 10);
  EXPECT_TRUE(budget.may_send(0, 500));
  budget.add_in_flight(0, 500);
  budget.add_row(0, 500);
  budget.add_in_flight(1, 50);

  EXPECT_FALSE(budget.may_send(0, 1));
  EXPECT_TRUE(budget.may_send(1, 50));
  EXPECT_FALSE(budget.may_send(1, 51));
  EXPECT_FALSE(budget.has_room_for_rows(0));
  EXPECT_EQ(budget.due_bytes(), 50U);
}

TEST(ByteBudget, One_message_may_be_sent_whatever_its_size) {
  EXPECT_TRUE(budget_of(1000, 2).may_send(0, 1'000'000));
}

TEST(ByteBudget, Messages_in_flight_still_count_after_everything_else_is_forgotten) {
  auto budget = budget_of(1000, 1);
  budget.add_event(1000);
  budget.add_in_flight(0, 1000);

  budget.clear();

  EXPECT_TRUE(budget.has_room_for_events());
  EXPECT_FALSE(budget.may_send(0, 1));
}

TEST(ByteBudget, Fewer_rows_are_asked_for_while_events_are_large) {
  auto budget = budget_of(64 << 20, 1);
  for (int i = 0; i < 64; ++i)
    budget.add_event(1 << 20);
  EXPECT_EQ(budget.row_limit(1000), 64U);

  for (int i = 0; i < 64; ++i)
    budget.add_event(300);

  EXPECT_EQ(budget.row_limit(1000), 1000U);
}

}  // namespace
}  // namespace postrider::core
