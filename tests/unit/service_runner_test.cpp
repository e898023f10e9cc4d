#include <atomic>
#include <chrono>
#include <latch>
#include <memory>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <pthread.h>

#include "service/runner.hpp"

namespace postrider::service {
namespace {

using namespace std::chrono_literals;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

/// Counts its readings, so that a test can tell when the runner has looked at the time.
class SteppedClock final : public Clock {
 public:
  [[nodiscard]] Timestamp wall() const override { return {}; }
  [[nodiscard]] Instant steady() const override {
    const Instant now(milliseconds(elapsed_ms.load()));
    ++readings;
    return now;
  }
  [[nodiscard]] std::optional<Timestamp> database_override() const override { return {}; }

  std::atomic<std::int64_t> elapsed_ms = 0;
  mutable std::atomic<int> readings = 0;
};

template <class Condition>
bool becomes_true(Condition condition) {
  const auto deadline = Deadline::after(60s);
  while (!condition() && !deadline.passed())
    std::this_thread::sleep_for(1ms);
  return condition();
}

class Scripted final : public Service {
 public:
  explicit Scripted(StepFunction script) : Service("scripted"), script_(std::move(script)) {}

  Result<Next> step(const Context& context) override {
    ++steps;
    return script_(context);
  }
  void finish(const Context& /*context*/) override { ++finishes; }
  [[nodiscard]] Backoff backoff(const Error& /*error*/) const override { return pauses; }

  Backoff pauses{1ms, 1ms};
  std::atomic<int> steps = 0;
  std::atomic<int> finishes = 0;

 private:
  StepFunction script_;
};

std::shared_ptr<Scripted> always(const Result<Next>& result) {
  return std::make_shared<Scripted>([result](const Context&) { return result; });
}

Error failure(ErrorCode code) {
  return {code, Disposition::retry, "failed", "test", ""};
}

TEST(ServiceBackoff, DoublesUpToItsLimit) {
  const Backoff backoff{100ms, 500ms};
  EXPECT_EQ(backoff.after(1), 100ms);
  EXPECT_EQ(backoff.after(3), 400ms);
  EXPECT_EQ(backoff.after(4), 500ms);
  EXPECT_EQ(backoff.after(4'000'000'000), 500ms);
}

TEST(ServiceRunner, StepsAtTheStartAndAtEachWakeUpAndFinishesOnce) {
  const auto service = always(Next::when_woken());
  Runner runner(system_clock());
  ASSERT_TRUE(runner.start(service));
  ASSERT_TRUE(becomes_true([&] { return service->steps == 1; }));
  service->wake();
  ASSERT_TRUE(becomes_true([&] { return service->steps == 2; }));
  runner.stop();
  runner.stop();
  service->wake();
  EXPECT_EQ(service->steps, 2);
  EXPECT_EQ(service->finishes, 1);
}

TEST(ServiceRunner, TheFirstStepRunsEvenIfTheStopComesAtOnce) {
  const auto service = always(Next::when_woken());
  Runner runner(system_clock());
  ASSERT_TRUE(runner.start(service));
  runner.request_stop();
  ASSERT_TRUE(becomes_true([&] { return runner.size() == 0; }));
  EXPECT_EQ(service->steps, 1);
  EXPECT_EQ(service->finishes, 1);
}

TEST(ServiceRunner, AWakeUpDuringAStepLeadsToAnother) {
  std::shared_ptr<Scripted> service;
  service = std::make_shared<Scripted>([&](const Context&) {
    if (service->steps == 1) service->wake();
    return Next::when_woken();
  });
  Runner runner(system_clock());
  ASSERT_TRUE(runner.start(service));
  EXPECT_TRUE(becomes_true([&] { return service->steps == 2; }));
}

TEST(ServiceRunner, TheInjectedClockDecidesWhenAStepIsDue) {
  SteppedClock clock;
  const auto service = std::make_shared<Scripted>(
      [](const Context& context) { return Next::at(context.now() + 1ms); });
  Runner runner(clock);
  ASSERT_TRUE(runner.start(service));
  ASSERT_TRUE(becomes_true([&] { return clock.readings > 10; }));
  EXPECT_EQ(service->steps, 1);
  clock.elapsed_ms = 1;
  EXPECT_TRUE(becomes_true([&] { return service->steps == 2; }));
}

TEST(ServiceRunner, AWakeUpDoesNotShortenTheGrowingBackoff) {
  SteppedClock clock;
  const auto service = always(failure(ErrorCode::unavailable));
  service->pauses = {10ms, 1s};
  Runner runner(clock);
  ASSERT_TRUE(runner.start(service));
  const auto steps_at = [&](std::int64_t elapsed_ms) {
    clock.elapsed_ms = elapsed_ms;
    const int enough = clock.readings + 5;
    EXPECT_TRUE(becomes_true([&] {
      service->wake();
      return clock.readings > enough;
    }));
    return service->steps.load();
  };
  EXPECT_EQ(steps_at(0), 1);
  EXPECT_EQ(steps_at(9), 1);
  EXPECT_EQ(steps_at(10), 2);
  EXPECT_EQ(steps_at(29), 2);
  EXPECT_EQ(steps_at(30), 3);
}

TEST(ServiceRunner, ReportsEachKindOfFailureOnceAndThenTheRecovery) {
  std::vector<std::string> reports;
  int step = 0;
  const auto service = std::make_shared<Scripted>([&](const Context&) -> Result<Next> {
    if (++step <= 2) return failure(ErrorCode::unavailable);
    if (step == 3) throw std::runtime_error("c4n4ry");
    return Next::done();
  });
  Runner runner(system_clock(),
                {[&](const std::string&, const Error& error) {
                   reports.emplace_back(to_string(error.code));
                   EXPECT_THAT(error.message, ::testing::Not(HasSubstr("c4n4ry")));
                 },
                 [&](const std::string& name) { reports.push_back(name + " recovered"); }});
  ASSERT_TRUE(runner.start(service));
  ASSERT_TRUE(becomes_true([&] { return runner.size() == 0; }));
  EXPECT_THAT(reports, ElementsAre("unavailable", "internal", "scripted recovered"));
}

TEST(ServiceRunner, AServiceThatIsDoneIsFinishedAndReleased) {
  const auto service = always(Next::done());
  Runner runner(system_clock());
  ASSERT_TRUE(runner.start(
      {service, nullptr, make_service("idle", [](const Context&) { return Next::when_woken(); })}));
  ASSERT_TRUE(becomes_true([&] { return !runner.is_running("scripted"); }));
  EXPECT_TRUE(runner.is_running("idle"));
  EXPECT_EQ(service->finishes, 1);
  EXPECT_EQ(service.use_count(), 1);
}

TEST(ServiceRunner, AStopReachesAllServicesBeforeItWaitsForOne) {
  std::latch stepping(3);
  std::latch stopping(2);
  const auto step = [&](const Context& context) {
    stepping.count_down();
    EXPECT_TRUE(becomes_true([&] { return context.stop.stop_requested(); }));
    stopping.count_down();
    EXPECT_TRUE(becomes_true([&] { return stopping.try_wait(); }));
    return Next::at_once();
  };
  Runner runner(system_clock());
  ASSERT_TRUE(runner.start(Services{make_service("one", step), make_service("two", step)}));
  stepping.arrive_and_wait();
  runner.stop();
  EXPECT_EQ(runner.size(), 0U);
}

TEST(ServiceRunner, AThreadThatCannotBeStartedIsAnError) {
  pthread_attr_t usual;
  pthread_attr_t impossible;
  ASSERT_EQ(::pthread_getattr_default_np(&usual), 0);
  ::pthread_attr_init(&impossible);
  ::pthread_attr_setstacksize(&impossible, std::size_t{1} << 60U);
  ASSERT_EQ(::pthread_setattr_default_np(&impossible), 0);
  const auto service = always(Next::done());
  Runner runner(system_clock());
  const auto started = runner.start(service);
  ::pthread_setattr_default_np(&usual);
  ::pthread_attr_destroy(&impossible);
  ::pthread_attr_destroy(&usual);

  ASSERT_FALSE(started);
  EXPECT_THAT(started.error().message, HasSubstr("cannot start a thread for the service scripted"));
  EXPECT_EQ(service->steps + service->finishes, 0);
  EXPECT_TRUE(runner.start(service));
}

}  // namespace
}  // namespace postrider::service
