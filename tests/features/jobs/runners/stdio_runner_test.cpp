// The stdio runner without a worker around it, so that the sanitizers reach its threads in a short
// build. tests/clients/protocol tests the protocol through the program.
#include <filesystem>
#include <future>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include <gmock/gmock.h>

#include "features/jobs/runners/runner_kit.hpp"
#include "runner/stdio/stdio_runner.hpp"
#include "support/patience.hpp"
#include "support/run/run_marks.hpp"
#include "support/servers/loopback.hpp"
#include "unit/recording_desk.hpp"

namespace postrider::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::Pair;
using ::testing::SizeIs;

class StdioRunnerTest : public ::testing::Test {
 protected:
  void SetUp() override {
    StdioOptions options;
    options.command = {POSTRIDER_TEST_PYTHON, "-B", POSTRIDER_REFERENCE_HANDLER};
    options.environment = marks_of_run();
    options.environment["CONFORMANCE_DIR"] = folder_.path();
    auto made = make_stdio_runner(std::move(options), desk_);
    ASSERT_TRUE(made) << made.error().message;
    runner_ = std::move(made).value();
  }

  /// `job` is one of those of the reference handler.
  void start(int number, std::string job, std::string payload = "{}") {
    auto attempt = task(number, std::move(payload));
    attempt.job.job = std::move(job);
    runner_->start(std::move(attempt));
  }

  /// Starts an attempt that ends only when it is cancelled, and waits until the handler has it.
  void start_waiting(int number) {
    start(number, "wait");
    ASSERT_TRUE(comes_true([&] { return std::filesystem::exists(file_of(number)); }));
  }

  [[nodiscard]] std::string file_of(int number) const {
    return folder_.file(task(number).event->id.value().to_string());
  }

  /// Waits for so many reports, and counts them by their result.
  [[nodiscard]] std::map<std::string, int> results_of(int attempts) {
    std::map<std::string, int> results;
    const auto deadline = Deadline::after(report_patience);
    while (attempts > 0 && !deadline.passed()) {
      for (const auto& report : runner_->poll(deadline)) {
        ++results[words_of(report.end)];
        --attempts;
      }
    }
    return results;
  }

  TemporaryFolder folder_{"stdio"};
  RecordingDesk desk_;
  std::unique_ptr<JobRunner> runner_;
};

TEST_F(StdioRunnerTest, Concurrent_attempts_each_get_their_answers_and_their_result) {
  for (int first = 0; first < 400; first += 40) {
    for (int number = first; number < first + 40; number += 4) {
      start(number, "noop");
      start(number + 1, "fail");
      start(number + 2, "throw");
      start(number + 3, "steps");
    }
    ASSERT_THAT(results_of(40),
                ElementsAre(Pair("done", 10), Pair("fail refused", 10), Pair("retry exception", 10),
                            Pair("retry handler_error", 10)));
  }
  runner_->close();
  EXPECT_THAT(desk_.asked, SizeIs(300));  // "steps" sends three updates.
}

TEST_F(StdioRunnerTest, A_payload_that_is_larger_than_the_pipe_arrives_whole) {
  const std::string payload(1U << 20U, 'x');
  start(1, "echo", payload);
  EXPECT_THAT(results_of(1), ElementsAre(Pair("done", 1)));
  EXPECT_EQ(std::filesystem::file_size(file_of(1)), payload.size());
}

TEST_F(StdioRunnerTest, A_request_to_stop_reaches_the_attempt) {
  start_waiting(1);
  runner_->request_stop(dispatch(1));
  EXPECT_THAT(results_of(1), ElementsAre(Pair("cancelled cancelled", 1)));
}

TEST_F(StdioRunnerTest, A_handler_that_crashed_or_was_killed_is_started_again) {
  start(1, "crash");
  EXPECT_NE(words_of(next_report(*runner_).end), "done");
  start_waiting(2);
  runner_->kill(dispatch(2));
  EXPECT_EQ(next_report(*runner_).dispatch_id, dispatch(2));

  start(3, "noop");
  EXPECT_THAT(results_of(1), ElementsAre(Pair("done", 1)));
}

TEST_F(StdioRunnerTest, A_handler_that_does_not_keep_stores_apart_is_refused_for_many_stores) {
  StdioOptions options;
  options.command = {"/bin/sh", "-c",
                     R"(printf '\036{"type":"hello","protocol":1}\n'; read -r end)"};
  options.needs_stores = true;
  const auto made = make_stdio_runner(std::move(options), desk_);
  ASSERT_FALSE(made);
  EXPECT_EQ(made.error().code, ErrorCode::config_invalid);
  EXPECT_THAT(made.error().message, ::testing::HasSubstr("POSTRIDER_STORE_NAME"));
}

TEST_F(StdioRunnerTest, An_update_that_hangs_in_one_store_delays_none_of_another) {
  struct HangingDesk final : AttemptDesk {
    std::promise<void> released;
    Result<AttemptState> touch(AttemptUpdate update) override {
      if (update.dispatch_id == dispatch(1)) released.get_future().wait();
      return AttemptState{};
    }
  } desk;
  StdioOptions options;
  options.command = {"/bin/sh", "-c", R"(
      printf '\036{"type":"hello","protocol":1,"stores":true}\n'
      read -r ready && read -r first && read -r second
      case $ready$second in
        *'"stores":"many_databases"'*'"store":{"name":"s2","schema":"","prefix":"p_"}'*) ;;
        *) exit 1
      esac
      printf '\036{"type":"update","id":%d}\n\036{"type":"result","id":%d,"outcome":"done"}\n' \
        1 1 2 2
      cat > /dev/null)"};
  options.needs_stores = true;
  const auto runner = make_stdio_runner(std::move(options), desk).value();
  for (const int number : {1, 2}) {
    auto attempt = task(number);
    attempt.store =
        std::make_shared<const TaskStore>(TaskStore{number == 1 ? "s1" : "s2", "", "p_"});
    runner->start(std::move(attempt));
  }
  const auto early = runner->poll(Deadline::after(report_patience));
  desk.released.set_value();
  ASSERT_THAT(early, SizeIs(1));
  EXPECT_EQ(early[0].dispatch_id, dispatch(2));
  EXPECT_EQ(words_of(next_report(*runner).end), "done");
}

// Otherwise the worker would fetch another job for the slot that the result frees.
TEST_F(StdioRunnerTest, A_stop_is_passed_on_before_the_result_that_follows_it) {
  std::promise<std::size_t> earlier_reports;
  auto count = earlier_reports.get_future();
  StdioOptions options;
  options.command = {"/bin/sh", "-c", R"(
      printf '\036{"type":"hello","protocol":1}\n'
      read -r ready && read -r run
      printf '\036{"type":"stop"}\n\036{"type":"result","id":1,"outcome":"done"}\n'
      read -r end)"};
  options.request_shutdown = [&] {
    earlier_reports.set_value(runner_->poll(Deadline::after(milliseconds(0))).size());
  };
  runner_ = make_stdio_runner(std::move(options), desk_).value();

  start(1, "noop");

  ASSERT_EQ(count.wait_for(report_patience), std::future_status::ready);
  ASSERT_EQ(count.get(), 0U);
  EXPECT_THAT(results_of(1), ElementsAre(Pair("done", 1)));
}

}  // namespace
}  // namespace postrider::testing
