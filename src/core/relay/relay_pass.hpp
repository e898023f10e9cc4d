#pragma once
/// \file
/// One pass of a relay: its mode and time, what it asks of the engine, and what it reports.
///
/// Invariant: at most one store call is open, and actions leave in the order in which they were
/// asked for.

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "base/assert.hpp"
#include "core/relay/relay_steps.hpp"

namespace postrider::core {

/// A route lease has a number above all partitions.
[[nodiscard]] inline bool is_route_lease(Partition number) {
  return number.value() >= RouteLeaseRequest::first_number;
}

/// Collects the earliest of the times at which the parts have something to do.
class WakeTime {
 public:
  void consider(std::optional<Instant> at) {
    if (at && (!at_ || *at < *at_)) at_ = at;
  }
  [[nodiscard]] std::optional<Instant> earliest() const { return at_; }

 private:
  std::optional<Instant> at_;
};

class RelayPass {
 public:
  RelayPass(RelayOptions options, IdGenerator& ids) : options_(std::move(options)), ids_(ids) {}

  [[nodiscard]] const RelayOptions& options() const { return options_; }
  [[nodiscard]] Instant now() const { return now_; }
  [[nodiscard]] Uuid new_id() { return ids_.next(); }

  void begin_step(Instant now) { now_ = now; }
  [[nodiscard]] std::vector<Action> end_step() { return std::exchange(actions_, {}); }

  void begin(bool continuous) {
    POSTRIDER_ASSERT(!active_);
    active_ = true;
    continuous_ = continuous;
    stopping_ = false;
    error_.reset();
    report_ = {};
  }
  void stop() { stopping_ = true; }
  void fail(Error error) { error_ = std::move(error); }
  void end() {
    active_ = false;
    ask(action::Done{std::exchange(report_, {}), std::exchange(error_, {})});
  }
  [[nodiscard]] bool is_active() const { return active_; }
  /// A loop reads ahead, and goes on until it is stopped.
  [[nodiscard]] bool is_loop() const { return continuous_; }
  [[nodiscard]] bool is_stopping() const { return stopping_; }
  [[nodiscard]] bool has_failed() const { return error_.has_value(); }
  [[nodiscard]] bool goes_on() const { return !stopping_ && !error_; }

  void ask(Action action) { actions_.push_back(std::move(action)); }
  void call_store(StoreCall call, Action action) {
    POSTRIDER_ASSERT(call_ == StoreCall::none);
    call_ = call;
    ask(std::move(action));
  }
  [[nodiscard]] StoreCall open_call() const { return call_; }
  void end_call(StoreCall answered) {
    POSTRIDER_ASSERT(call_ == answered);
    call_ = StoreCall::none;
  }

  void notify(std::optional<Notice> notice) {
    if (!notice) return;
    if (notice->partition && is_route_lease(*notice->partition)) notice->partition.reset();
    ask(action::Notify{*std::move(notice)});
  }
  [[nodiscard]] PassReport& report() { return report_; }
  void report_next_due(milliseconds wait) {
    report_.next_due_in = std::min(wait, report_.next_due_in.value_or(wait));
  }

 private:
  const RelayOptions options_;
  IdGenerator& ids_;
  Instant now_{};
  bool active_ = false;
  bool continuous_ = false;
  bool stopping_ = false;
  std::optional<Error> error_;
  StoreCall call_ = StoreCall::none;
  PassReport report_;
  std::vector<Action> actions_;
};

}  // namespace postrider::core
