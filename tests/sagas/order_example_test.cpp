// The order example: on the bench, as a transcript, and killed at every commit.

#include <sqlite3.h>
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <csignal>
#include <cstdlib>
#include <iostream>

#include <gtest/gtest.h>

#include <postrider/saga/bench.hpp>
#include <postrider/saga/diagram.hpp>

#include "cli/program.hpp"
#include "golden/golden.hpp"
#include "order_saga/services.hpp"

namespace postrider::testing {
namespace {

using namespace std::chrono_literals;
using examples::place_order;
using examples::Purchase;

TEST(OrderSaga, a_declined_card_releases_the_stock) {
  // [bench]
  SagaBench bench(place_order(), Purchase{"order-1", 2, 2500});
  bench.succeed("stock").refuse("payment", "card_declined");
  EXPECT_EQ(bench.commands().back().type, "stock.release");
  EXPECT_EQ(bench.advance(24h).instance().state, SagaState::undo_failed);
  EXPECT_EQ(bench.succeed("stock").instance().state, SagaState::compensated);
  // [bench]
}

// If this changes although the example has not, an upgrade would park every running saga.
TEST(OrderSaga, ST36_its_fingerprint_is_pinned) {
  auto graph = place_order().graph;
  expect_golden("saga_fingerprint.txt", fingerprint(graph) + "\n" + to_json(graph) + "\n");
  graph.steps[0].timeout += 1s;
  EXPECT_NE(fingerprint(graph), fingerprint(place_order().graph));
}

TEST(OrderSaga, ST43_diagrams_escape_the_names_of_messages) {
  auto graph = place_order().graph;
  graph.steps[0].command = graph.steps[0].undo = R"(Fault<"заказ">::v1; #1 %%{\})";
  const SagaHistoryEntry sent{1, {}, "sent", "stock", graph.steps[0].command};
  expect_golden("saga_escaped.txt", to_mermaid(graph) + "\n" + trace_to_mermaid(graph, {&sent, 1}) +
                                        "\n" + to_dot(graph));
}

TEST(OrderSaga, each_story_ends_as_its_transcript_says) {
  Workshop folder;
  const auto finished = folder.run_program({POSTRIDER_ORDER_SAGA, folder.path("")});
  EXPECT_EQ(finished.code, 0) << finished.err;
  expect_golden("example_order_saga.txt", finished.out);
}

std::atomic<int> commits_left;

int count_commit(void* /*unused*/) {
  if (--commits_left == 0) std::raise(SIGKILL);
  return 0;
}

int watch_commits(sqlite3* database, char** /*error*/, const sqlite3_api_routines* /*api*/) {
  sqlite3_commit_hook(database, count_commit, nullptr);
  return SQLITE_OK;
}

/// Runs the services in a process that is killed as it begins that commit, on whichever
/// connection: of the orchestrator, a participant or a relay. False when there were fewer commits.
bool dies_at_commit(const std::string& folder, int commit) noexcept {
  const pid_t child = ::fork();
  if (child == 0) {
    sqlite3_auto_extension(reinterpret_cast<void (*)()>(watch_commits));
    examples::Services services(folder);
    commits_left = commit;
    services.run_for(0min);
    std::_Exit(0);
  }
  int status = -1;
  ::waitpid(child, &status, 0);
  const bool killed = WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL;
  EXPECT_TRUE(killed || status == 0) << status;
  return killed;
}

TEST(OrderSaga, F141_a_kill_at_any_commit_leaves_every_effect_exactly_once) {
  const Workshop placed;
  const auto paid = examples::Services(placed.path("")).place({"order-1", 2, 2500});
  const auto declined = examples::Services(placed.path("")).place({"order-2", 3, 999'900});
  int points = 0;
  for (;; ++points) {
    const Workshop folder;
    std::filesystem::copy(placed.path(""), folder.path(""));
    if (!dies_at_commit(folder.path(""), points + 1)) break;
    examples::Services services(folder.path(""));
    services.run_for(1min);  // outlasts the leases of the dead relays
    ASSERT_EQ(services.show(paid).instance.state, SagaState::completed) << points;
    ASSERT_EQ(services.show(declined).instance.state, SagaState::compensated) << points;
    ASSERT_EQ(services.books(), "98 in stock, 2500 cents charged, 1 shipped") << points;
  }
  std::cout << points << " crash points\n";
  EXPECT_GT(points, 12) << "six commands and six replies commit";
}

}  // namespace
}  // namespace postrider::testing
