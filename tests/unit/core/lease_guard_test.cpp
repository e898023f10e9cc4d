#include "core/relay/lease_guard.hpp"

#include <chrono>

#include <gmock/gmock.h>

namespace postrider::core {
namespace {

using namespace std::chrono_literals;

// By default, leases last 5 s and are renewed every second, and a call times out after 10 s.
class LeaseGuardTest : public ::testing::Test {
 protected:
  LeaseGuardTest() { lease(); }

  void lease(bool holds_partitions = true) {
    guard_.on_call(StoreCall::lease, now_);
    guard_.on_leased(holds_partitions);
  }
  void time_out(StoreCall call) {
    guard_.on_call(call, now_);
    now_ += 10s;
    guard_.on_failure(now_);
  }

  const Instant start_ = Instant() + 1h;
  Instant now_ = start_;
  LeaseGuard guard_{RelayOptions()};
};

TEST_F(LeaseGuardTest, Quick_calls_need_no_second_connection) {
  EXPECT_EQ(guard_.renew_at(), std::nullopt);
  guard_.on_call(StoreCall::claim, start_ + 900ms);
  EXPECT_EQ(guard_.renew_at(), start_ + 2s);
  guard_.on_answer();
  EXPECT_EQ(guard_.renew_at(), std::nullopt);
}

TEST_F(LeaseGuardTest, A_slow_call_is_named_once_and_guarded_at_every_renewal) {
  guard_.on_call(StoreCall::due, start_);

  const auto notice = guard_.on_renewing(start_ + 2s).value_or(Notice());

  EXPECT_EQ(notice.kind, NoticeKind::store_slow);
  EXPECT_THAT(notice.detail, ::testing::StartsWith("reading due deliveries has taken 2000 ms"));
  EXPECT_EQ(guard_.renew_at(), start_ + 3s);
  EXPECT_FALSE(guard_.on_renewing(start_ + 3s));
}

TEST_F(LeaseGuardTest, It_renews_before_a_short_timeout_closes_the_session) {
  RelayOptions options;
  options.store_timeout = 400ms;
  guard_ = LeaseGuard(options);
  lease();
  guard_.on_call(StoreCall::claim, start_);

  EXPECT_EQ(guard_.renew_at(), start_ + 200ms);
}

TEST_F(LeaseGuardTest, It_renews_during_the_backoff_after_a_failure) {
  time_out(StoreCall::due);

  EXPECT_TRUE(guard_.renew_at());
  EXPECT_FALSE(guard_.should_hand_over());
}

TEST_F(LeaseGuardTest, A_standby_has_nothing_to_guard) {
  lease(false);
  guard_.on_call(StoreCall::lease, start_);

  EXPECT_EQ(guard_.renew_at(), std::nullopt);
}

TEST_F(LeaseGuardTest, A_call_that_keeps_failing_ends_in_a_hand_over_although_others_work) {
  for (int pass = 0; pass < 3; ++pass) {
    EXPECT_FALSE(guard_.should_hand_over());
    lease();
    guard_.on_call(StoreCall::held, now_);
    guard_.on_answer();
    time_out(StoreCall::due);
  }

  EXPECT_TRUE(guard_.should_hand_over());
  guard_.on_handed_over();
  EXPECT_EQ(guard_.renew_at(), std::nullopt);
}

TEST_F(LeaseGuardTest, One_success_of_the_failing_call_starts_the_count_again) {
  time_out(StoreCall::due);
  time_out(StoreCall::due);
  guard_.on_call(StoreCall::due, now_);
  guard_.on_answer();
  time_out(StoreCall::due);

  EXPECT_FALSE(guard_.should_hand_over());
}

TEST_F(LeaseGuardTest, Two_failures_that_are_far_apart_do_not_add_up) {
  time_out(StoreCall::held);
  now_ += 1min;
  time_out(StoreCall::due);

  EXPECT_FALSE(guard_.should_hand_over());
}

TEST_F(LeaseGuardTest, The_leases_of_a_call_that_never_returns_are_left_to_expire) {
  guard_.on_call(StoreCall::settle, start_);
  for (auto at = guard_.renew_at(); at && now_ < start_ + 1h; at = guard_.renew_at()) {
    now_ = *at;
    (void)guard_.on_renewing(now_);
  }

  EXPECT_EQ(now_, start_ + 59s);
}

}  // namespace
}  // namespace postrider::core
