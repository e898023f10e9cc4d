#include "core/failure/ordered_sender.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace postrider::core {
namespace {

using namespace std::chrono_literals;
using Seqs = std::set<std::int64_t>;

Outcome bad_gateway() {
  auto outcome = Outcome::answered_unknown("http_502", "");
  outcome.connection_lost = true;
  return outcome;
}

const std::vector<Outcome> outcomes_like_an_outage = {
    bad_gateway(), Outcome::unavailable("no_stream", ""), Outcome::lost_connection(""),
    Outcome::unknown("timeout", "")};

Route two_retries() {
  Route route;
  route.window = 16;
  route.retry_delays = {100ms, 100ms};
  return route;
}

// A sender in simulated time. The seqs of its events start at 1.
struct SenderLoop {
  SenderLoop(int events, int aggregates, Route route = two_retries())
      : sender(std::move(route), {100ms, 5000ms}, *random), open(events) {
    for (int seq = 1; seq <= events; ++seq) {
      auto event = std::make_shared<Event>();
      event->seq = Seq(seq);
      event->aggregate = Aggregate{"order", std::to_string(seq % aggregates)};
      event->payload = "{}";
      sender.add(event);
    }
  }

  void poison(const Seqs& bad, const Outcome& outcome) {
    destination = [=](std::int64_t seq) {
      return bad.contains(seq) ? outcome : Outcome::confirmed();
    };
  }

  void run_for(milliseconds duration) {
    for (const auto end = now + duration; now < end && open > 0; now += 50ms) {
      for (const auto& message : sender.take(now)) {
        const auto seq = message.event->seq.value();
        const auto outcome = destination(seq);
        ++sends[seq];
        if (outcome.kind == OutcomeKind::confirmed) arrived.push_back(seq);
        for (const auto& decision : sender.record({message.attempt, outcome}, now)) {
          const auto kind = decision.verdict.kind;
          if (kind == Verdict::Kind::failed)
            failed.insert(static_cast<std::int64_t>(decision.number) + 1);
          if (kind == Verdict::Kind::failed || kind == Verdict::Kind::completed) --open;
        }
      }
    }
  }

  std::unique_ptr<Random> random = seeded_random(1);
  OrderedSender sender;
  int open;
  Instant now = Instant() + 1h;
  std::function<Outcome(std::int64_t)> destination;
  std::map<std::int64_t, int> sends;
  std::vector<std::int64_t> arrived;
  Seqs failed;
};

TEST(OrderedSender, AnEventThatLooksLikeAnOutageFailsAndTheOthersArriveInOrder) {
  const std::vector<std::pair<int, Seqs>> situations = {
      {100, {1}}, {100, {100}}, {100, {99, 100}}, {7, {3, 4, 50}}, {1, {50}}, {1, {50, 51}}};
  for (const auto& outcome : outcomes_like_an_outage) {
    for (const auto& [aggregates, bad] : situations) {
      SCOPED_TRACE(outcome.code + " " + std::to_string(aggregates) + " " +
                   ::testing::PrintToString(bad));
      SenderLoop loop(100, aggregates);
      loop.poison(bad, outcome);
      loop.run_for(2min);
      EXPECT_EQ(loop.failed, bad);
      EXPECT_EQ(loop.open, 0);
      EXPECT_EQ(loop.sender.bytes(), 0U);
      std::map<std::int64_t, std::int64_t> last;
      for (const auto seq : loop.arrived)
        EXPECT_LE(std::exchange(last[seq % aggregates], seq), seq);
      EXPECT_LE(loop.arrived.size(), 110U);
    }
  }
}

TEST(OrderedSender, AnOutageUsesNoAttemptAndRepeatsOneEventAtMost) {
  for (const auto& outcome : {bad_gateway(), Outcome::unavailable("down", ""),
                              Outcome::unknown("timeout", ""), Outcome::throttled(2s, "")}) {
    for (const int aggregates : {3, 50}) {
      SenderLoop loop(100, aggregates);
      loop.poison({}, outcome);
      loop.run_for(100ms);
      loop.destination = [&](std::int64_t) { return outcome; };
      loop.run_for(3min);
      loop.poison({}, outcome);
      loop.run_for(30s);
      EXPECT_EQ(loop.failed, Seqs()) << outcome.code;
      EXPECT_EQ(loop.open, 0);
      EXPECT_LE(loop.arrived.size(), 101U);
    }
  }
}

TEST(OrderedSender, WithOutageCountsEveryFailureUsesAnAttempt) {
  auto route = two_retries();
  route.outage_counts = true;
  SenderLoop loop(2, 2, route);
  loop.poison({1, 2}, Outcome::unavailable("down", ""));
  loop.run_for(1min);
  EXPECT_EQ(loop.failed, (Seqs{1, 2}));
  EXPECT_EQ(loop.sends, (std::map<std::int64_t, int>{{1, 3}, {2, 3}}));
}

TEST(OrderedSender, ARouteThatLimitsDuplicatesGetsNoCopyAsAProbe) {
  auto route = two_retries();
  route.on_unknown = OnUnknown::hold;
  SenderLoop loop(2, 1, route);
  loop.poison({2}, Outcome::unavailable("down", ""));
  loop.run_for(1min);
  EXPECT_EQ(loop.sends[1], 1);
  EXPECT_TRUE(loop.sender.needs_probe(loop.now));
}

TEST(OrderedSender, TheOnlyAddressBeingGoneFailsNoEvent) {
  auto route = two_retries();
  route.one_address = route.outage_counts = true;
  SenderLoop loop(2, 2, route);
  loop.poison({1, 2}, Outcome::gone(""));
  loop.run_for(1min);
  EXPECT_EQ(loop.open, 2);
}

TEST(OrderedSender, SendsNothingFromWhereItWasEnded) {
  SenderLoop loop(10, 2);
  loop.poison({}, {});
  loop.sender.end_before(4);
  loop.run_for(1s);
  EXPECT_EQ(loop.arrived, (std::vector<std::int64_t>{1, 2, 3, 4}));
  EXPECT_TRUE(loop.sender.is_held_up(loop.now));
}

}  // namespace
}  // namespace postrider::core
