// Threads and processes that work on one instance at the same moment.

#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdlib>
#include <future>
#include <iostream>
#include <latch>
#include <set>

#include "core/sagas/saga_decisions.hpp"
#include "features/sagas/booking.hpp"
#include "saga/saga_tables.hpp"

namespace postrider::testing {
namespace {

using ::testing::AnyOf;
using ::testing::SizeIs;

/// Every assertion holds in each interleaving.
class SagaRaces : public SagaSuite {
 protected:
  static constexpr int rounds = 25;

  /// Shares the messages among connections of both kinds that begin at the same moment.
  void race(const std::vector<Event>& messages) {
    const auto lanes = std::min<std::size_t>(messages.size(), 4);
    while (rivals_.size() < lanes)
      rivals_.push_back(rivals_.size() % 2 == 0 ? database_.own_connection() : database_.connect());
    std::latch ready(static_cast<std::ptrdiff_t>(lanes));
    std::vector<std::future<void>> running;
    for (std::size_t lane = 0; lane < lanes; ++lane) {
      running.push_back(std::async(std::launch::async, [&, lane] {
        ready.arrive_and_wait();
        for (auto i = lane; i < messages.size(); i += lanes)
          take(*rivals_[lane], messages[i]);
      }));
    }
    for (auto& each : running)
      each.get();
  }

  /// Runs `work` in several new processes at once. An exception in one fails the test.
  void in_processes(std::size_t count, const std::function<void(std::size_t)>& work) {
    const auto live_and_exit = [&](std::size_t number) noexcept {
      ::alarm(180);  // it may wait for a sibling that has failed
      work(number);
      std::_Exit(0);
    };
    connection_.reset();  // no connection may cross a fork
    std::vector<pid_t> children;
    for (std::size_t number = 0; number < count; ++number) {
      if (children.emplace_back(::fork()) == 0) live_and_exit(number);
    }
    for (const pid_t child : children) {
      int status = -1;
      ::waitpid(child, &status, 0);
      EXPECT_EQ(status, 0);
    }
    connection_ = database_.connect();
  }

 private:
  void take(SagaConnection& store, const Event& message) {
    if (message.headers.contains(saga_header::step)) {
      must(within(store, [&](Tx tx) { return participate(tx, message, success); }));
    } else {
      must(within(store, [&](Tx tx) { return sagas_.handle(tx, message); }));
    }
  }

  std::vector<std::unique_ptr<SagaConnection>> rivals_;
};

TEST_F(SagaRaces, ST02_a_timer_that_is_cancelled_as_it_fires_1000_times_never_has_both_effects) {
  constexpr std::size_t bookings = 1000;
  const auto definition = booking();
  deploy({definition});
  must(within(*database_.own_connection(), [&](Tx tx) {
    for (std::size_t i = 0; i < bookings; ++i)
      must(sagas_.start(tx, definition, Cart{std::to_string(i)}));
    return Result<void>();
  }));
  const auto timers = events("saga.booking.timer");
  for (std::size_t i = 0; i < bookings; ++i) {
    std::vector rivals{timers.at(i), event(Paid{std::to_string(i), price})};
    std::swap(rivals[0], rivals[i % 2]);
    race(rivals);
  }
  std::set<std::string> decided;
  for (const auto* effect : {"tickets.issue", "seats.release"}) {
    for (const auto& each : events(effect))
      EXPECT_TRUE(decided.insert(each.headers.at(saga_header::id)).second);
  }
  EXPECT_THAT(decided, SizeIs(bookings));
  EXPECT_GE(sagas_.count(SagaResult::stale_timer), std::ssize(events("tickets.issue")));
  std::cout << "the cancellation won " << events("tickets.issue").size() << " times\n";
}

TEST_F(SagaRaces, ST10_a_reply_and_its_timeout_take_effect_in_exactly_one_order) {
  for (int round = 0; round < rounds; ++round) {
    start(cart_saga().then(undoable("a").retry({})).build(), std::to_string(round));
    race({reply_to("a"), events("saga.cart.timer").back()});
    EXPECT_THAT(std::string(state()) + ": " + sent(),
                AnyOf("completed: do a", "compensating: do a, undo a"));
  }
}

TEST_F(SagaRaces, ST07_an_overdue_timer_that_three_connections_deliver_fires_once) {
  start(four_steps());
  reply("a", doubt);
  clock_.advance(1h);
  race(std::vector(3, events("saga.cart.timer").back()));
  EXPECT_EQ(sent(), "do a, do a");
  EXPECT_EQ(sagas_.count(SagaResult::stale_timer), 2);
}

TEST_F(SagaRaces, ST07_a_timer_that_is_overdue_when_three_processes_start_fires_once) {
  start(booking());
  relay_pass();
  clock_.advance(1h);
  in_processes(3, [&](std::size_t /*number*/) {
    // A relay that is kept from a partition tries again, as its loop would.
    while (!relay_pass().foreign.empty()) {
    }
  });
  relay_pass();  // A due timer passes through the outbox once more.
  EXPECT_THAT(events("seats.release"), SizeIs(1));
  EXPECT_EQ(std::ranges::count(show().history, "timer", &SagaHistoryEntry::what), 1);
}

// `Sagas` locks the row as it reads it. These two do not, so only the version stands between them.
TEST_F(SagaRaces, ST08_of_two_concurrent_updates_one_loses_and_is_retried_and_the_sum_is_right) {
  const auto definition = cart_saga().parallel(undoable("a"), undoable("b")).build();
  start(definition);
  const auto read = show().instance;
  std::latch ready(2);
  const auto loses = [&](const Event& message) {
    ready.arrive_and_wait();
    const auto input = core::reply_input(message.headers, message.payload);
    auto change = must(core::deliver({&definition}, read, input, clock_.wall()));
    const auto connection = database_.connect();
    const auto saved = connection->transact(
        Deadline::after(60s), [&](Tx tx) { return saga_sql::SagaTables(tx, clock_).save(change); });
    if (saved) return false;
    EXPECT_EQ(saved.error().code, ErrorCode::conflict);
    must(within(*connection, [&](Tx tx) { return sagas_.handle(tx, message); }));
    return true;
  };
  auto other = std::async(std::launch::async, loses, reply_to("a"));
  const bool lost = loses(reply_to("b"));
  EXPECT_NE(lost, other.get());
  EXPECT_EQ(show().instance.saga_data, R"({"id":"1","sum":2})");
}

TEST_F(SagaRaces, ST09_a_hundred_concurrent_increments_end_at_a_hundred) {
  auto counter = cart_saga().parallel(undoable("0"), undoable("1").timeout({})).build();
  counter.steps.resize(100, counter.steps[1]);
  counter.graph.steps.resize(100, counter.graph.steps[1]);
  for (std::size_t i = 0; i < 100; ++i)
    counter.graph.steps[i].name = std::to_string(i);
  start(counter);
  std::vector<Event> replies;
  for (const auto& each : counter.graph.steps)
    replies.push_back(reply_to(each.name));
  race(replies);
  EXPECT_EQ(events("saga.cart.completed").at(0).payload, R"({"id":"1","sum":100})");
}

TEST_F(SagaRaces, ST11_messages_that_change_nothing_do_not_write_the_row) {
  start(four_steps());
  succeed("a");
  race(std::vector(10, reply_to("a")));
  EXPECT_EQ(sagas_.count(SagaResult::duplicate), 10);
  EXPECT_EQ(show().instance.row_version, 2);
}

TEST_F(SagaRaces, ST12_two_processes_that_start_one_key_500_times_make_one_instance_each_time) {
  constexpr std::size_t keys = 500;
  deploy({cart_saga().then(undoable("a").timeout({})).build()});
  std::vector<Event> starts;
  for (std::size_t i = 0; i < 2 * keys; ++i)
    starts.push_back(event(Cart{std::to_string(i / 2)}));
  std::array<int, 2> line{};
  ASSERT_EQ(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, line.data()), 0);
  in_processes(2, [&](std::size_t self) {
    const auto connection = database_.own_connection();
    for (auto i = self; i < starts.size(); i += 2) {
      char ready = 0;  // the two meet before each key
      if (::write(line[self], &ready, 1) != 1 || ::read(line[self], &ready, 1) != 1) std::abort();
      must(within(*connection, [&](Tx tx) { return sagas_.handle(tx, starts[i]); }));
    }
  });
  std::ranges::for_each(line, ::close);
  EXPECT_THAT(list({.limit = 2 * keys}), SizeIs(keys));
  EXPECT_THAT(events("do"), SizeIs(keys));
}

TEST_F(SagaRaces, ST22_an_action_that_races_its_undo_never_stays_in_effect) {
  for (int round = 0; round < rounds; ++round) {
    start(cart_saga().then(undoable("a").retry({})).build(), std::to_string(round));
    const auto reserve = command("a");
    reply("a", doubt);
    race({reserve, command("a"), reserve});
    EXPECT_THAT(effects(), AnyOf("", "do a, undo a"));
    sql({"clear", "DELETE FROM effects", {}, {}});
  }
}

}  // namespace
}  // namespace postrider::testing
