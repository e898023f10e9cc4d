// However long each kind of call to the store takes, none of them keeps the others from their turn.
#include "unit/core/script.hpp"

namespace postrider::core {
namespace {

using namespace std::chrono_literals;

struct CallTimes {
  milliseconds lease;
  milliseconds due;
  milliseconds claim;
  milliseconds settle;
};

// A loop whose store always has one more event, and whose destination confirms at once.
class SlowStore : public Script {
 public:
  SlowStore(CallTimes times, milliseconds sleep, bool has_neighbour)
      : Script({route_named("all")}, options(sleep)), times_(times), has_neighbour_(has_neighbour) {
    give(input::Begin{true});
  }

  void run_for(milliseconds time) {
    for (const auto end = clock_.steady() + time; clock_.steady() < end;) {
      if (pending_.empty()) {
        const auto now = clock_.steady();
        clock_.advance(
            std::chrono::ceil<milliseconds>(std::max(core_.wake_at().value(), now) - now));
        give(input::Tick{});
      }
      auto asked = std::exchange(pending_, {});
      for (const auto& action : asked) {
        if (const auto* submit = std::get_if<action::Submit>(&action)) give(confirmed(*submit));
      }
      for (const auto& action : asked)
        answer(action);
    }
  }

  std::size_t settled = 0;
  std::size_t polls = 0;
  milliseconds longest_without_lease{0};

 private:
  static RelayOptions options(milliseconds sleep) {
    RelayOptions options;
    options.sleep = sleep;
    options.retention = {0ms, 0ms, 0ms, 0ms};
    return options;
  }

  void answer(const Action& action) {
    if (std::holds_alternative<action::Lease>(action)) {
      renew();
    } else if (std::holds_alternative<action::TakeHeld>(action)) {
      give(input::TookHeld{});
    } else if (std::holds_alternative<action::TakeDue>(action)) {
      ++polls;
      clock_.advance(times_.due);
      give(input::TookDue{});
    } else if (std::holds_alternative<action::Claim>(action)) {
      clock_.advance(times_.claim);
      give(claimed({++last_seq_}));
    } else if (const auto* settle = std::get_if<action::Settle>(&action)) {
      settled += settle->request.routed.size();
      clock_.advance(times_.settle);
      give(input::Settled{});
    }
  }

  void renew() {
    auto answer = leased();
    if (has_neighbour_) answer.grant.foreign.push_back({Partition(1), "neighbour", 5s});
    clock_.advance(times_.lease);
    const auto gap = clock_.steady() - std::exchange(renewed_at_, answer.asked_at);
    longest_without_lease = std::max(longest_without_lease, std::chrono::ceil<milliseconds>(gap));
    give(std::move(answer));
  }

  CallTimes times_;
  bool has_neighbour_;
  std::int64_t last_seq_ = 0;
  Instant renewed_at_ = clock_.steady();
};

void expect_every_call_to_have_its_turn(const CallTimes& times) {
  SCOPED_TRACE(::testing::Message()
               << "lease " << times.lease.count() << " ms, poll " << times.due.count()
               << " ms, claim " << times.claim.count() << " ms, settle " << times.settle.count());
  for (const auto sleep : {20ms, 1000ms}) {
    for (const bool has_neighbour : {false, true}) {
      SlowStore relay(times, sleep, has_neighbour);
      relay.run_for(15s);
      const auto settled = relay.settled;
      const auto polls = relay.polls;
      relay.run_for(15s);

      EXPECT_GT(relay.settled, settled) << sleep.count() << " ms, neighbour " << has_neighbour;
      EXPECT_GT(relay.polls, polls) << sleep.count() << " ms, neighbour " << has_neighbour;
      EXPECT_LT(relay.longest_without_lease, RelayOptions().lease_time);
    }
  }
}

TEST(RelayCoreSlowStore, Events_and_due_deliveries_move_whichever_calls_are_slow) {
  const auto times = {5ms, 150ms, 1100ms};
  for (const auto lease : times) {
    for (const auto due : times) {
      for (const auto claim : times) {
        for (const auto settle : times)
          expect_every_call_to_have_its_turn({lease, due, claim, settle});
      }
    }
  }
}

}  // namespace
}  // namespace postrider::core
