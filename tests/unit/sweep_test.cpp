#include "store/common/finders/sweep.hpp"

#include <gtest/gtest.h>

#include <set>

namespace postrider::store {
namespace {

/// A table with the rows 1 to `highest`, of which those in `unrouted` were passed over.
class FakeTable final : public SweptTable {
 public:
  [[nodiscard]] std::int64_t session() const override { return session_number; }
  Result<Numbering> numbering() override {
    if (failure) return Error{*failure, Disposition::retry, "it failed.", "fake", ""};
    return numbers;
  }
  Result<SweptRows> examine(const SweepSlice& slice) override {
    SweptRows rows;
    for (auto seq = slice.up_to; seq > slice.above && rows.examined < slice.limit; --seq) {
      ++rows.examined;
      rows.lowest_examined = seq;
      if (!unrouted.contains(seq)) continue;
      ++rows.found;
      rows.lowest_found = seq;
    }
    examined += rows.examined;
    return rows;
  }
  [[nodiscard]] ReadMark mark_at(std::int64_t seq) const override {
    return ReadMark(std::to_string(seq));
  }

  Numbering numbers{20'000, 20'000, 20'000};
  std::set<std::int64_t> unrouted;
  std::int64_t session_number = 1;
  std::int64_t examined = 0;
  std::optional<ErrorCode> failure;
};

class SweepTest : public ::testing::Test {
 protected:
  /// The mark of the batch is the mark from which it was read.
  Result<ClaimedBatch> claim_after(milliseconds wait, std::size_t events = 0) {
    now_ += wait;
    const ReadMark mark("position");
    const ClaimRequest request{{mark}, {Partition(0)}, 1, 1, now_, {mark}};
    return sweep_.claim(request, table_, [&](const ClaimRequest& asked) -> Result<ClaimedBatch> {
      return ClaimedBatch{std::vector<ClaimedEvent>(events), asked.after.front(), false, {}};
    });
  }
  std::string read_from(milliseconds wait, std::size_t events = 0) {
    return claim_after(wait, events).value().mark.text();
  }

  static constexpr milliseconds at_once{0};
  FakeTable table_;
  Sweep sweep_;
  Timestamp now_;
};

TEST_F(SweepTest, The_first_claim_reads_again_from_the_oldest_of_many_passed_over_events) {
  for (std::int64_t seq = 7001; seq <= 20'000; ++seq)
    table_.unrouted.insert(seq);

  const auto batch = claim_after(at_once).value();

  EXPECT_EQ(batch.mark.text(), "7000");
  ASSERT_TRUE(batch.correction.has_value());
  EXPECT_EQ(batch.correction->from, batch.mark);
  EXPECT_EQ(batch.correction->passed_over, 13'000);
}

TEST_F(SweepTest, A_position_that_the_numbering_has_not_reached_is_dropped) {
  table_.numbers = {20'000, 5, 5};
  EXPECT_EQ(read_from(at_once), "");
}

TEST_F(SweepTest, Imported_rows_above_the_counter_keep_their_position) {
  table_.numbers.drawn = 5;
  EXPECT_EQ(read_from(at_once), "position");
  table_.unrouted = {5};
  EXPECT_EQ(read_from(Sweep::interval), "4");
}

TEST_F(SweepTest, The_history_is_searched_one_bounded_slice_at_a_time) {
  table_.unrouted = {3};
  for (int slice = 0; slice < 3; ++slice) {
    table_.examined = 0;
    EXPECT_EQ(read_from(Sweep::interval), "position");
    EXPECT_EQ(read_from(at_once), "position");
    EXPECT_EQ(table_.examined, Sweep::tail_numbers + Sweep::slice_rows);
  }
  EXPECT_EQ(read_from(Sweep::interval), "2");
}

TEST_F(SweepTest, The_history_waits_for_a_claim_without_events_but_not_for_ever) {
  const auto examined_after = [&](milliseconds wait, std::size_t events) {
    table_.examined = 0;
    EXPECT_EQ(read_from(wait, events), "position");
    return table_.examined;
  };
  constexpr auto both = Sweep::tail_numbers + Sweep::slice_rows;
  EXPECT_EQ(examined_after(at_once, 1), both);
  EXPECT_EQ(examined_after(Sweep::interval, 1), Sweep::tail_numbers);
  EXPECT_EQ(examined_after(at_once, 0), both);
  EXPECT_EQ(examined_after(Sweep::busy_interval, 1), both);
}

TEST_F(SweepTest, The_tail_is_checked_at_once_after_a_reconnect) {
  EXPECT_EQ(read_from(at_once), "position");
  table_.unrouted = {20'000};
  EXPECT_EQ(read_from(at_once), "position");
  ++table_.session_number;
  EXPECT_EQ(read_from(at_once), "19999");
}

TEST_F(SweepTest, The_tail_is_checked_when_events_follow_an_idle_poll) {
  EXPECT_EQ(read_from(at_once), "position");
  table_.unrouted = {20'000};
  EXPECT_EQ(read_from(Sweep::idle_interval, 1), "19999");
}

TEST_F(SweepTest, A_timeout_does_not_fail_the_claim_and_any_other_error_does) {
  table_.failure = ErrorCode::timeout;
  EXPECT_TRUE(claim_after(at_once).ok());
  table_.failure = ErrorCode::permission_denied;
  EXPECT_FALSE(claim_after(Sweep::interval).ok());
}

}  // namespace
}  // namespace postrider::store
