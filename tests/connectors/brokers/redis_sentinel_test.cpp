#include <algorithm>
#include <array>
#include <optional>

#include "connectors/brokers/broker_faults.hpp"
#include "connectors/brokers/redis_harness.hpp"
#include "connectors/redis/redis_replication.hpp"

namespace postrider::testing {
namespace {

using ::testing::HasSubstr;
using ::testing::SizeIs;

class RedisSentinel : public BrokerTest<RedisHarness> {
 protected:
  static RedisServer::Sentinel monitoring(int port, const std::string& more = "") {
    return {"sentinel monitor shop 127.0.0.1 " + std::to_string(port) + " 1\n" + more};
  }
  OwningSender sender(const std::string& servers_and_path,
                      const std::string& scheme = "redis+sentinel") {
    broker_->options.url = scheme + "://relay:s3cret@" + servers_and_path;
    return OwningSender(make_redis_publisher(broker_->options));
  }
  std::string detail(const std::string& servers_and_path, const std::string& scheme) {
    return sender(servers_and_path, scheme).try_send({sendable()}).at(0).detail;
  }
};

TEST_F(RedisSentinel, The_publisher_follows_a_failover_past_a_Sentinel_that_is_down) {
  const auto primary_port = std::to_string(broker_->server.port());
  const RedisServer replica(RedisHarness::user() + "replicaof 127.0.0.1 " + primary_port);
  ASSERT_TRUE(comes_true([&] { return replica.call({"ROLE"}).at(3) == "connected"; }));
  const RedisServer sentinel(monitoring(broker_->server.port(),
                                        "sentinel down-after-milliseconds shop 1000\n"
                                        "sentinel failover-timeout shop 2000\n"));
  auto relay =
      sender("127.0.0.1:" + std::to_string(free_port()) + "," + sentinel.address() + "/shop/0");
  ASSERT_EQ(relay.result(), "confirmed");
  ASSERT_TRUE(comes_true([&] {
    return replica.entries("events").size() == 1 &&
           !sentinel.call({"SENTINEL", "REPLICAS", "shop"}).empty();
  }));

  broker_->server.kill();

  EXPECT_TRUE(comes_true([&] { return relay.result() == "confirmed"; }));
  EXPECT_THAT(replica.entries("events"), SizeIs(2));
}

/// A primary with two replicas. The tests promote one without telling anybody.
class RedisPromotion : public RedisSentinel {
 protected:
  void SetUp() override {
    RedisSentinel::SetUp();
    if (IsSkipped() || HasFatalFailure()) return;
    for (auto& replica : replicas_) {
      replica.emplace(RedisHarness::user() + "replicaof 127.0.0.1 " +
                      std::to_string(broker_->server.port()));
      ASSERT_TRUE(comes_true([&] { return replica->call({"ROLE"}).at(3) == "connected"; }));
    }
    sentinel_.emplace(monitoring(broker_->server.port()));
    ASSERT_TRUE(comes_true([&] {
      return std::ranges::count(sentinel_->call({"SENTINEL", "REPLICAS", "shop"}), "runid") == 2;
    }));
  }
  OwningSender through_sentinel() { return sender(sentinel_->address() + "/shop"); }
  std::string check(const std::string& url) {
    broker_->options.url = url;
    return make_redis_publisher(broker_->options)->check_destination(nullptr, soon()).value();
  }

  std::array<std::optional<RedisServer>, 2> replicas_;
  std::optional<RedisServer> sentinel_;
};

TEST_F(RedisPromotion, The_old_primary_confirms_nothing_although_it_still_has_a_replica) {
  auto relay = through_sentinel();
  ASSERT_THAT(relay.results(sendables(50)), ::testing::Each("confirmed"));

  replicas_[0]->call({"REPLICAOF", "NO", "ONE"});

  EXPECT_EQ(relay.result(), "unknown failover");
  EXPECT_EQ(relay.result(), "unavailable primary_not_writable");
  EXPECT_EQ(through_sentinel().result(), "unavailable primary_not_writable");
  EXPECT_THAT(replicas_[0]->entries("events"), SizeIs(50));
}

TEST_F(RedisPromotion, A_replaced_primary_that_restarts_confirms_nothing) {
  broker_->server.kill();
  replicas_[0]->call({"REPLICAOF", "NO", "ONE"});
  broker_->server.restart();

  EXPECT_EQ(through_sentinel().result(), "unavailable primary_not_writable");

  replicas_[0]->call({"REPLICAOF", "127.0.0.1", std::to_string(broker_->server.port())});

  EXPECT_TRUE(comes_true([&] { return through_sentinel().result() == "confirmed"; }));
}

TEST_F(RedisPromotion, A_replica_that_dies_does_not_stop_the_route) {
  auto relay = through_sentinel();
  ASSERT_EQ(relay.result(), "confirmed");

  replicas_[0]->kill();

  EXPECT_EQ(relay.result(), "unknown failover");
  EXPECT_EQ(relay.result(), "confirmed");
}

TEST_F(RedisPromotion, The_check_warns_where_a_failover_can_lose_events) {
  const auto url = "redis+sentinel://relay:s3cret@" + sentinel_->address() + "/shop";
  EXPECT_THAT(check(url), ::testing::Not(HasSubstr("Warning")));
  EXPECT_THAT(check(broker_->server.url()), HasSubstr("Set replicas = 2"));

  broker_->server.call({"ACL", "SETUSER", "relay", "-wait"});

  EXPECT_THAT(check(url), HasSubstr("Warning: A failover can lose"));
  EXPECT_EQ(through_sentinel().result(), "confirmed");
}

TEST(RedisReplication, A_replica_that_came_and_went_or_that_lags_counts_as_lost) {
  const auto state = [](int syncs, const std::string& replicas) {
    return redis::parse_replication("#\r\nsync_full:" + std::to_string(syncs) +
                                    "\r\nrole:master\r\n" + replicas);
  };
  const std::string online = "slave0:ip=::1,port=1,state=online,offset=7,lag=0\r\n";
  const std::string lagging = "slave0:ip=::1,port=1,state=online,offset=7,lag=9\r\n";

  EXPECT_FALSE(state(1, online).has_lost_since(state(0, "")));
  EXPECT_TRUE(state(1, "").has_lost_since(state(0, "")));
  EXPECT_TRUE(state(1, lagging).has_lost_since(state(1, online)));
}

TEST_F(RedisSentinel, A_Sentinel_gets_its_own_login_or_else_that_of_the_URL) {
  const int port = broker_->server.port();
  const RedisServer same(monitoring(port, "user default off\nuser relay on +@all >s3cret\n"));
  const RedisServer other(monitoring(port, "requirepass watcher\n"));

  EXPECT_EQ(sender(same.address() + "/shop").result(), "confirmed");
  EXPECT_EQ(sender(other.address() + "/shop").result(), "unavailable auth_failed");
  broker_->options.sentinel_password = "watcher";
  EXPECT_EQ(sender(other.address() + "/shop").result(), "confirmed");
}

TEST_F(RedisSentinel, Sentinel_and_primary_are_both_reached_over_TLS) {
  broker_ = std::make_unique<RedisHarness>("both pass", true);
  const auto& tls = *broker_->tls;
  const int port = free_port();
  const RedisServer sentinel(monitoring(tls.port, tls.settings(port) + "tls-replication yes\n"));

  EXPECT_EQ(sender("localhost:" + std::to_string(port) + "/shop", "rediss+sentinel").result(),
            "confirmed");
}

TEST_F(RedisSentinel, A_wrong_name_or_kind_of_server_is_explained) {
  const RedisServer sentinel(monitoring(broker_->server.port(), "user relay on +@all >s3cret\n"));

  EXPECT_THAT(detail(sentinel.address() + "/typo", "redis+sentinel"), HasSubstr("no primary of"));
  EXPECT_THAT(detail(sentinel.address(), "redis"), HasSubstr("write redis+sentinel://"));
  EXPECT_THAT(detail(broker_->server.address() + "/shop", "redis+sentinel"),
              HasSubstr("not a Sentinel"));
}

}  // namespace
}  // namespace postrider::testing
