#include "core/failure/message_blame.hpp"

#include <gtest/gtest.h>

namespace postrider::core {
namespace {

class MessageBlameTest : public ::testing::Test {
 protected:
  using Kind = MessageBlame::Ruling::Kind;
  using Rank = MessageBlame::Rank;

  MessageBlameTest() {
    const auto refusal = MessageBlame::refusal_for(Outcome::unavailable("no_stream", "None."));
    blamed_.failure_code = refusal.code;
    blamed_.failure_detail = refusal.detail;
  }

  static Event event(std::int64_t seq, const std::string& type = "order.placed") {
    Event made;
    made.seq = Seq(seq);
    made.type = type;
    return made;
  }
  MessageBlame::Ruling fail(std::int64_t seq, const Delivery* row = nullptr,
                            const std::string& code = "no_stream") {
    return blame_.on_unavailable({event(seq), AttemptId(++attempts_), row}, code, false, now_);
  }
  void confirm(std::int64_t seq, const Delivery* row = nullptr) {
    blame_.on_confirmed({event(seq), AttemptId(++attempts_), row}, now_);
  }

  MessageBlame blame_;
  Delivery blamed_;
  std::uint64_t attempts_ = 0;
  Instant now_{};
};

TEST_F(MessageBlameTest, Failures_without_a_confirmation_between_them_are_an_outage) {
  confirm(9);
  for (int probe = 0; probe < 100; ++probe)
    EXPECT_EQ(fail(1).kind, Kind::outage);
}

TEST_F(MessageBlameTest, A_message_that_fails_again_after_another_has_passed_steps_aside) {
  (void)fail(1);
  confirm(2);

  const auto ruling = fail(1);

  EXPECT_EQ(ruling.kind, Kind::postpone);
  EXPECT_FALSE(ruling.pauses_route);
}

TEST_F(MessageBlameTest, A_failure_for_another_reason_is_no_evidence) {
  (void)fail(1);
  confirm(2);

  EXPECT_EQ(fail(1, nullptr, "connection_lost").kind, Kind::outage);
  EXPECT_EQ(fail(3, &blamed_, "connection_lost").kind, Kind::outage);
}

TEST_F(MessageBlameTest, A_blamed_message_uses_attempts_only_while_no_other_fails) {
  EXPECT_EQ(fail(1, &blamed_).kind, Kind::use_attempt);
  EXPECT_EQ(fail(1, &blamed_).kind, Kind::use_attempt);

  (void)fail(2);

  EXPECT_EQ(fail(1, &blamed_).kind, Kind::outage);
}

TEST_F(MessageBlameTest, A_destination_that_flaps_uses_no_attempts) {
  confirm(2, &blamed_);
  EXPECT_EQ(fail(1, &blamed_).kind, Kind::postpone);

  now_ += MessageBlame::flapping_period;

  EXPECT_EQ(fail(1, &blamed_).kind, Kind::use_attempt);
}

TEST_F(MessageBlameTest, The_best_probe_is_of_a_type_that_has_not_failed) {
  (void)fail(1);

  EXPECT_EQ(blame_.rank(event(1), nullptr), Rank::tried);
  EXPECT_EQ(blame_.rank(event(2), &blamed_), Rank::tried);
  EXPECT_EQ(blame_.rank(event(2), nullptr), Rank::untried);
  EXPECT_EQ(blame_.rank(event(2, "refund.created"), nullptr), Rank::untried_type);
}

TEST_F(MessageBlameTest, The_backoff_is_skipped_only_while_the_failures_say_little) {
  (void)fail(1);
  EXPECT_TRUE(blame_.deserves_early_probe(Rank::untried));
  EXPECT_FALSE(blame_.deserves_early_probe(Rank::tried));

  (void)fail(2);
  EXPECT_FALSE(blame_.deserves_early_probe(Rank::untried));

  int early_probes = 0;
  for (; early_probes < 10 && blame_.deserves_early_probe(Rank::untried_type); ++early_probes)
    blame_.on_early_probe();
  EXPECT_EQ(early_probes, 3);
}

}  // namespace
}  // namespace postrider::core
