#include "core/failure/culprit_search.hpp"

#include <map>

#include <gtest/gtest.h>

#include "unit/core/script.hpp"

namespace postrider::core {
namespace {

TEST(CulpritSearch, Without_a_hint_it_starts_when_the_same_messages_are_lost_three_times) {
  CulpritSearch search;
  search.on_loss({10, false, false});
  search.on_loss({10, false, true});
  search.on_loss({10, false, false});
  search.on_loss({10, false, true});
  EXPECT_FALSE(search.active());

  search.on_loss({10, false, true});

  EXPECT_TRUE(search.active());
}

TEST(CulpritSearch, It_ends_when_every_suspect_has_passed) {
  CulpritSearch search;
  search.on_loss({2, true, false});
  search.on_sent(true);
  EXPECT_FALSE(search.may_send(false, 1));
  search.on_outcome(Outcome::confirmed());
  search.on_outcome(Outcome::unavailable("down", ""));
  EXPECT_TRUE(search.active());

  search.on_outcome(Outcome::confirmed());

  EXPECT_FALSE(search.active());
}

/// Plays a broker that closes its channel at event 8 of 10, and counts how often each was sent.
std::map<std::int64_t, int> sends_around_a_culprit(bool hint) {
  Script script;
  script.begin(true);
  script.read({1, 2, 3, 4, 5, 6, 7, 8, 9, 10});
  std::map<std::int64_t, int> sends;
  for (int turn = 0; turn < 100; ++turn) {
    if (!script.wants<action::Submit>()) {
      script.clock_.advance(milliseconds(50));
      script.give(input::Tick{});
      continue;
    }
    const auto submit = script.take<action::Submit>();
    auto answer = Outcome::confirmed();
    for (const auto& message : submit.messages) {
      ++sends[message.event->seq.value()];
      if (message.event->seq != Seq(8)) continue;
      answer = submit.messages.size() == 1 ? Outcome::rejected("too_large", "")
                                           : Outcome::lost_connection("");
      answer.caused_by_a_message = hint && answer.connection_lost;
    }
    auto outcomes = Script::confirmed(submit);
    for (auto& each : outcomes.outcomes)
      each.outcome = answer;
    script.give(std::move(outcomes));
  }
  return sends;
}

TEST(CulpritSearch, After_a_channel_error_no_message_is_resent_more_than_once) {
  const auto sends = sends_around_a_culprit(true);

  ASSERT_EQ(sends.size(), 10U);
  for (const auto& [seq, count] : sends)
    EXPECT_EQ(count, 2) << seq;
}

TEST(CulpritSearch, A_connection_that_keeps_breaking_costs_a_bounded_number_of_copies) {
  const auto sends = sends_around_a_culprit(false);

  EXPECT_EQ(sends.at(8), static_cast<int>(CulpritSearch::suspicious_losses) + 1);
}

}  // namespace
}  // namespace postrider::core
