#include "engine/publisher_lane.hpp"

#include <algorithm>
#include <chrono>
#include <exception>
#include <iterator>
#include <thread>
#include <utility>

#include "base/shortage.hpp"

namespace postrider::engine {
namespace {

// While nothing is in flight the publisher is polled so often, for its heartbeats.
constexpr milliseconds idle_turn{500};
constexpr milliseconds busy_turn{500};
constexpr milliseconds close_patience{1000};
// A broker answers a wide window in many small pieces, and waking for each costs it and us more
// than the messages in it. With more under way than any publisher drives by its polls alone (the
// connections of HTTP), the lane lets answers gather.
constexpr std::size_t wide_window = 256;
constexpr std::chrono::microseconds gathering_time{500};
// While what was sent ahead keeps a publisher busy, the coordinator is woken only so often.
constexpr milliseconds report_interval{2};

// The one place where something thrown by foreign code becomes an error. Its text may hold
// anything, so only a standard exception's type of failure is told, not what it says.
template <class Function>
std::optional<Error> caught(Function&& function) {
  try {
    function();
    return std::nullopt;
  } catch (const std::exception& thrown) {
    if (const auto shortage = describe_shortage(thrown); !shortage.empty())
      return Error{ErrorCode::busy, Disposition::stop, std::string(shortage), "system", ""};
    return Error{ErrorCode::internal, Disposition::stop,
                 "a publisher threw an exception. Change it to report failures as outcomes.",
                 "engine", ""};
  } catch (...) {
    return Error{ErrorCode::internal, Disposition::stop,
                 "a publisher threw something that is not a std::exception. Change it to report "
                 "failures as outcomes.",
                 "engine", ""};
  }
}

}  // namespace

PublisherLane::PublisherLane(std::size_t route, std::unique_ptr<Publisher> publisher,
                             std::size_t window, milliseconds patience, LaneReports& reports,
                             std::function<void()> reported)
    : route_(route),
      publisher_(std::move(publisher)),
      publisher_window_(publisher_->traits().window),
      patience_(patience),
      reports_(reports),
      reported_(std::move(reported)),
      inbox_(window) {
  strand_.wake_after(idle_turn);
}

PublisherLane::~PublisherLane() {
  stop();
}

void PublisherLane::send(std::vector<Message> messages) {
  inbox_.push(std::move(messages));
  publisher_->wake();
  strand_.wake();
}

void PublisherLane::stop() {
  stopping_ = true;
  publisher_->wake();
  strand_.wake();
  strand_.join();
}

// After a failure the lane sends nothing any more and says so to whoever goes on using it.
std::optional<milliseconds> PublisherLane::run() {
  while (!stopping_) {
    if (failure_) {
      if (!inbox_.pop_all(milliseconds(0)).empty()) fail(*failure_);
      return service::Strand::until_woken;
    }
    failure_ = caught([this] { turn(); });
    if (failure_) fail(*failure_);
    if (in_flight_ == 0) return idle_turn;
  }
  (void)caught([this] { (void)publisher_->close(Deadline::after(close_patience)); });
  return std::nullopt;
}

void PublisherLane::turn() {
  const auto messages = inbox_.pop_all(milliseconds(0));
  if (!messages.empty()) {
    submit(messages);
  } else if (std::min(in_flight_, publisher_window_) > wide_window) {
    std::this_thread::sleep_for(gathering_time);
  }
  auto outcomes = poll(Deadline::after(in_flight_ == 0 ? milliseconds(0) : busy_turn));
  const auto report_by = Deadline::after(report_interval);
  while (!outcomes.empty() && in_flight_ > 2 * publisher_window_ && !report_by.passed())
    std::ranges::move(poll(report_by), std::back_inserter(outcomes));
  report(std::move(outcomes));
}

std::vector<MessageOutcome> PublisherLane::poll(Deadline deadline) {
  auto outcomes = publisher_->poll(deadline);
  in_flight_ -= outcomes.size();
  return outcomes;
}

void PublisherLane::submit(const std::vector<Message>& messages) {
  const auto submitted = publisher_->submit(messages, Deadline::after(patience_));
  if (submitted) {
    in_flight_ += messages.size();
    return;
  }
  std::vector<MessageOutcome> outcomes;
  outcomes.reserve(messages.size());
  for (const auto& message : messages) {
    outcomes.push_back({message.attempt, outcome_of(submitted.error())});
  }
  report(std::move(outcomes));
}

void PublisherLane::report(std::vector<MessageOutcome> outcomes) {
  if (outcomes.empty()) return;
  std::vector<LaneReport> reports;
  reports.push_back({route_, std::move(outcomes), std::nullopt});
  reports_.push(std::move(reports));
  if (reported_) reported_();
}

void PublisherLane::fail(Error error) {
  std::vector<LaneReport> reports;
  reports.push_back({route_, {}, std::move(error)});
  reports_.push(std::move(reports));
  if (reported_) reported_();
}

}  // namespace postrider::engine
