#include "support/drain_run.hpp"

#include <csignal>
#include <set>
#include <utility>

#include <gtest/gtest.h>

#include "checker/checker.hpp"
#include "support/patience.hpp"

namespace postrider::testing {
namespace {

/// Waits for the progress of all events as long as there is any: the speed is the machine's.
[[nodiscard]] bool makes_all_progress(const DrainRun& run) {
  const auto all = static_cast<std::size_t>(run.events) * run.progress_per_event;
  for (auto made = run.progress(); made < all; made = run.progress())
    if (!comes_true([&] { return run.progress() > made; })) return false;
  return true;
}

}  // namespace

const std::string_view relay_settings = R"(
[relay]
batch = 4
lease_time = "300ms"
lease_renewal = "100ms"
sleep = "10ms"
probe_max = "1s"
)";

void write_events(const DrainRun& run, int from, int to) {
  std::vector<NewEvent> added;
  for (int i = from; i < to; ++i) {
    NewEvent event;
    event.type = "order.changed";
    event.aggregate = Aggregate{"order", std::to_string(i % run.aggregates)};
    event.payload = "{\"number\":" + std::to_string(i) + "}";
    added.push_back(std::move(event));
  }
  const auto ids = run.open_store()->add(added, Deadline::after(process_patience));
  ASSERT_TRUE(ids) << describe(ids.error());
}

void drain_disturbed(const DrainRun& run, const Disturbance& disturbance) {
  const auto random = seeded_random(20261129);
  const int portion = run.events / run.portions;
  const auto all = static_cast<std::size_t>(portion) * run.progress_per_event;
  int amid = 0;  // strikes with work left
  for (int number = 0; number < run.portions; ++number) {
    const auto before = run.progress();
    const auto aim = 1 + random->next() % (static_cast<std::uint64_t>(portion) * 3 / 4);
    write_events(run, portion * number, portion * (number + 1));
    disturbance.begin(number);
    std::size_t reached = 0;
    EXPECT_TRUE(catches_moment([&] {
      reached = run.progress();
      return reached >= before + aim * run.progress_per_event;
    })) << "the relay does not go on";
    if (reached < before + all) ++amid;
    disturbance.strike(number);
    if (::testing::Test::HasFailure()) return;  // What comes would only wait for what never will.
  }
  EXPECT_GE(amid, run.portions / 4) << "too few strikes met a relay at work";
}

bool all_arrive(const DrainRun& run) {
  if (!makes_all_progress(run)) return false;
  std::set<std::string> ids;
  return comes_true([&] {
    for (const auto& one : run.arrived())
      ids.insert(one.id);
    return ids.size() == static_cast<std::size_t>(run.events);
  });
}

std::size_t repeats_among(const std::vector<Arrived>& arrived) {
  std::set<std::string> ids;
  for (const auto& one : arrived)
    ids.insert(one.id);
  return arrived.size() - ids.size();
}

void expect_ordered(const std::vector<Arrived>& arrived) {
  checker::Checker history([](const checker::Rule& rule, const std::string& what) {
    ADD_FAILURE() << rule.guarantee << " " << rule.code << ": " << what;
  });
  std::set<std::string> ids;
  for (const auto& one : arrived) {
    if (!ids.insert(one.id).second) continue;
    history.see(checker::Written{one.seq, {{"all", one.aggregate}}, one.id + one.bytes});
  }
  for (const auto& one : arrived)
    history.see(checker::Arrived{one.seq, "all", one.id + one.bytes});
}

void expect_sound(const DrainRun& run, const std::vector<Arrived>& arrived) {
  expect_ordered(arrived);
  EXPECT_EQ(arrived.size() - repeats_among(arrived), static_cast<std::size_t>(run.events));
}

void expect_survival(Workshop& shop, const DrainRun& run) {
  std::unique_ptr<Running> relay;
  drain_disturbed(run, {[&](int) {
                          relay = shop.start({"relay", "--loop"});
                        },
                        [&](int) {
                          relay->signal(SIGKILL);
                          EXPECT_EQ(relay->finish().code, 128 + SIGKILL);
                        }});
  relay = shop.start({"relay", "--drain"});
  EXPECT_TRUE(makes_all_progress(run)) << relay->err();
  const auto drain = relay->finish();
  EXPECT_EQ(drain.code, 0) << drain.err;
  const auto dead = shop.run({"dead", "list", "--format", "json"});
  EXPECT_EQ(dead.out.find("event_id"), std::string::npos) << dead.out;
  const auto verified = shop.run({"verify"});
  EXPECT_EQ(verified.code, 0) << verified.out << verified.err;
  expect_sound(run, run.arrived());
}

}  // namespace postrider::testing
