#include "store/common/pool/server_budget.hpp"

#include <array>

#include <gtest/gtest.h>

namespace postrider::store {
namespace {

using std::chrono::seconds;

struct CountedPool : ServerBudget::Pool {
  [[nodiscard]] ServerBudget::Usage usage(Instant /*now*/) const override {
    return {open, 0, offer.is_lent ? open : 0, open > 0 ? std::optional(offer) : std::nullopt};
  }
  void give_way(Instant /*now*/) override { open -= offer.is_lent ? 0 : 1; }

  std::size_t open = 0;
  ServerBudget::Offer offer;
  Condition woken;
  ServerBudget::Request request{this, Instant(seconds(12)), &woken};
};

/// Of its five connections, one is for checks.
class ServerBudgetTest : public testing::Test {
 protected:
  using Counts = std::array<std::size_t, 6>;

  void hold(const Counts& counts) {
    for (std::size_t i = 0; i < counts.size(); ++i) {
      pools_.at(i).open = counts.at(i);
      budget_.add(pools_.at(i));
    }
  }
  [[nodiscard]] Counts held() const {
    Counts counts{};
    for (std::size_t i = 0; i < counts.size(); ++i)
      counts.at(i) = pools_.at(i).open;
    return counts;
  }
  bool opens(std::size_t number, int second = 10) {
    auto& pool = pools_.at(number);
    if (!budget_.admit(pool.request, Instant(seconds(second)))) return false;
    budget_.withdraw(pool.request);
    ++pool.open;
    return true;
  }
  void learn(LimitOf limit_of, std::int64_t used) {
    ServerFacts server;
    server.connections = used;
    server.max_connections = 100;
    server.limit_of = limit_of;
    budget_.on_connected(server, Instant(seconds(10)));
  }

  std::array<CountedPool, 6> pools_;
  ServerBudget budget_{{.max_connections = 5, .scope = PoolScope::server}};
};

TEST_F(ServerBudgetTest, A_listener_is_spared_only_while_every_pool_has_enough_for_its_work) {
  budget_.add(pools_[0]);
  pools_[0].open = 1;
  EXPECT_TRUE(budget_.can_spare_listeners({}));
  pools_[0].offer.is_lent = true;
  EXPECT_FALSE(budget_.can_spare_listeners({}));
  pools_[0].offer.is_lent = false;
  budget_.add(pools_[1]);
  EXPECT_FALSE(budget_.can_spare_listeners({}));
}

TEST_F(ServerBudgetTest, The_largest_pool_gives_way_until_the_shares_are_equal) {
  hold({4});
  EXPECT_TRUE(opens(1) && opens(1));
  EXPECT_FALSE(opens(1, 99));
  EXPECT_EQ(held(), (Counts{2, 2}));
  EXPECT_FALSE(budget_.take_first_turn());
}

TEST_F(ServerBudgetTest, Idle_pools_lose_their_last_connection_to_those_that_waited_longest) {
  hold({1, 1, 1, 1});
  pools_[0].offer.is_lent = pools_[1].offer.is_busy = true;
  EXPECT_FALSE(opens(4));
  EXPECT_FALSE(opens(5, 12));
  EXPECT_TRUE(opens(4, 12) && opens(5, 12));
  EXPECT_EQ(held(), (Counts{1, 1, 0, 0, 1, 1}));
  EXPECT_TRUE(budget_.take_first_turn());
  EXPECT_FALSE(budget_.take_first_turn());
}

TEST_F(ServerBudgetTest, Stuck_pools_get_a_second_connection_only_while_they_are_few) {
  hold({1, 1, 1, 1});
  pools_[0].offer.is_lent = pools_[1].offer.is_lent = true;
  EXPECT_TRUE(opens(0, 12));
  EXPECT_FALSE(opens(0, 12) || opens(1, 12));
}

TEST_F(ServerBudgetTest, Only_a_limit_that_all_pools_have_lowers_the_budget) {
  hold({4});
  pools_[1].user = "tenant";
  learn(LimitOf::database, 100);
  learn(LimitOf::user, 100);
  EXPECT_EQ(held(), Counts{4});
  learn(LimitOf::server, 100);
  EXPECT_EQ(held(), Counts{2});
  EXPECT_FALSE(opens(0));
  learn(LimitOf::server, 50);
  EXPECT_TRUE(opens(0));
}

TEST(ServerOfUrl, Logins_databases_and_default_ports_do_not_count) {
  EXPECT_EQ(server_of_url("postgresql://a:p?w@db:5432/one?sslmode=require"), "db");
  EXPECT_EQ(server_of_url("mysql://db:3307"), "db:3307");
  EXPECT_EQ(server_of_url("postgresql:///one?port=1&host=/run"),
            server_of_url("host=/run dbname=two port=1"));
  EXPECT_EQ(user_of_url("postgresql://a:p?w@db/one"), "a");
  EXPECT_EQ(user_of_url("postgresql://db:1/one"), "");
}

}  // namespace
}  // namespace postrider::store
