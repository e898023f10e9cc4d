#include "engine/runner_lane.hpp"

namespace postrider::engine {
namespace {

// Nothing has to happen before this; a report and a `stop` end the wait.
constexpr milliseconds longest_poll{60'000};

}  // namespace

RunnerLane::RunnerLane(JobRunner& runner, RunnerReports& reports, service::Threading threading)
    : runner_(runner),
      reports_(reports),
      always_polls_(threading == service::Threading::dedicated),
      strand_([this] { return run(); }, threading) {
  strand_.wake();
}

RunnerLane::~RunnerLane() {
  stop();
}

void RunnerLane::stop() {
  stopping_ = true;
  runner_.wake();
  strand_.stop();
}

void RunnerLane::expect_report() {
  if (expected_++ == 0) strand_.wake();
}

milliseconds RunnerLane::run() {
  while (!stopping_ && (always_polls_ || expected_ > 0)) {
    auto reports = runner_.poll(Deadline::after(longest_poll));
    expected_ -= reports.size();
    reports_.push(std::move(reports));
  }
  return service::Strand::until_woken;
}

}  // namespace postrider::engine
