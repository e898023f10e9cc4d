#pragma once
/// \file
/// When a relay polls for due deliveries, and for which routes.
///
/// A poll returns the oldest rows of its routes, so one route's backlog would hide the rows of the
/// others. A *round* therefore has one poll for each route with a backlog, and one for the rest.

#include <algorithm>
#include <cstddef>
#include <deque>
#include <string>
#include <utility>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/store_values.hpp>

namespace postrider::core {

class DuePlan {
 public:
  using Routes = std::vector<std::string>;

  /// After this time, a poll no longer waits for claims and settles.
  static constexpr milliseconds max_delay{100};
  /// The pause after a poll whose rows were all known, as the next one would bring the same.
  static constexpr milliseconds repeat_delay{25};
  /// A relay without open rows leaves out this many polls. New rows come from its own settles, or
  /// from an operator's command, of which the next lease renewal tells.
  static constexpr int resting_polls = 4;

  explicit DuePlan(std::size_t routes) : routes_(routes) {}

  /// A required round is made even in a single pass, which does not end before it.
  void require(bool is_required = true) noexcept { is_required_ = is_required; }
  [[nodiscard]] bool is_required() const noexcept { return is_required_; }
  /// Tells whether a limit cut the last poll that returned rows of the route.
  [[nodiscard]] bool has_backlog(std::size_t route) const { return routes_[route].has_backlog; }
  void set_backlog(std::size_t route, bool has_one) { routes_[route].has_backlog = has_one; }
  /// Asks for a poll as soon as the route has no row in memory any more.
  void poll_after_rows(std::size_t route, bool wanted = true) { routes_[route].waits = wanted; }
  void on_rows_finished(std::size_t route, Instant now) {
    if (routes_[route].waits) poll_by(now);
  }

  [[nodiscard]] Instant due_at() const noexcept { return due_at_; }
  /// However long a poll takes, other calls have their turn after it.
  [[nodiscard]] bool is_overdue(Instant now) const noexcept {
    return now >= std::max(due_at_, answered_at_) + max_delay;
  }
  /// A claim or a settle that is wanted comes between two rounds, however slow the database is.
  [[nodiscard]] bool yields_to(bool claim, bool settle) const noexcept {
    return (claim && owes_claim_) || (settle && owes_settle_);
  }
  void on_claim() noexcept { owes_claim_ = false; }
  void on_settle() noexcept {
    owes_settle_ = false;
    empty_rounds_ = 0;
  }
  /// Tells whether a limit cut the last poll. Before the first one, a backlog is assumed.
  [[nodiscard]] bool has_more() const noexcept { return has_more_; }
  [[nodiscard]] bool may_rest() const noexcept { return empty_rounds_ == rounds_before_rest; }
  [[nodiscard]] bool is_in_round() const noexcept { return !round_.empty(); }
  /// The routes of the open poll, if it belongs to a round.
  [[nodiscard]] const Routes& polled() const noexcept { return polled_; }

  void restart(Instant now) {
    round_.clear();
    due_at_ = now;
    has_more_ = true;
    empty_rounds_ = 0;
    owes_claim_ = owes_settle_ = false;
  }
  void poll_by(Instant at) noexcept { due_at_ = std::min(due_at_, at); }

  /// `next_at` is when the following round is due, unless something brings it forward.
  void begin_round(Routes together, const Routes& apart, Instant next_at) {
    if (!together.empty()) round_.push_back(std::move(together));
    for (const auto& route : apart)
      round_.push_back({route});
    has_more_ = has_more_ && is_in_round();
    due_at_ = next_at;
  }
  /// Returns the routes of the next poll. Requires: `is_in_round()`.
  [[nodiscard]] const Routes& next_poll() {
    polled_ = std::move(round_.front());
    round_.pop_front();
    return polled_;
  }
  /// `took_rows` tells whether any row of the batch was new to the relay.
  void on_answer(const DueBatch& batch, bool took_rows, Instant now) {
    polled_.clear();
    answered_at_ = now;
    owes_claim_ = owes_settle_ = true;
    has_more_ = batch.more;
    const bool is_empty = batch.deliveries.empty() && !batch.more && !batch.next_in;
    if (!is_empty) empty_rounds_ = 0;
    if (is_empty && !is_in_round() && !may_rest()) ++empty_rounds_;
    if (batch.next_in) poll_by(now + *batch.next_in);
    if (batch.more) due_at_ = took_rows ? now : now + repeat_delay;
  }
  void cancel_round() {
    round_.clear();
    polled_.clear();
  }

 private:
  static constexpr int rounds_before_rest = 3;

  struct OfRoute {
    bool has_backlog = false;
    bool waits = false;
  };

  std::vector<OfRoute> routes_;
  bool is_required_ = false;
  std::deque<Routes> round_;
  Routes polled_;
  Instant due_at_{};
  Instant answered_at_{};
  int empty_rounds_ = 0;
  bool has_more_ = true;
  bool owes_claim_ = false;
  bool owes_settle_ = false;
};

}  // namespace postrider::core
