#pragma once
/// \file
/// When a worker may fetch jobs, record results, and start the jobs of tickets.
///
/// Invariant: at most one call of each kind is open, and each kind has its own backoff. Where the
/// store's calls cannot overlap, fetches and records take turns. Starts have their own connection.
/// The store fails while any kind of call does, and each change of that is logged once.

#include <algorithm>
#include <array>
#include <cstdint>

#include "core/failure/backoff.hpp"
#include "core/worker/current_step.hpp"

namespace postrider::core {

class JobStoreCalls {
 public:
  enum Kind : std::uint8_t { fetch, record, start };

  /// Ownership: `step` and `random` are borrowed.
  JobStoreCalls(CurrentStep& step, bool overlap, Random& random);

  void begin() { calls_[fetch].at = calls_[record].at = step_.now(); }
  void open(Kind kind, const WorkerId& caller);
  void on_success(Kind kind);
  /// The backoff ends at `last_try` at the latest.
  void on_failure(Kind kind, const Error& error, Instant last_try);
  void retry_by(Kind kind, Instant at) { calls_[kind].at = std::min(calls_[kind].at, at); }

  [[nodiscard]] bool is_open(Kind kind) const { return calls_[kind].open; }
  /// The id that the worker had when it made the latest call.
  [[nodiscard]] const WorkerId& caller(Kind kind) const { return calls_[kind].caller; }
  [[nodiscard]] bool failing(Kind kind) const { return calls_[kind].backoff.failing(); }
  [[nodiscard]] bool store_fails() const {
    return failing(fetch) || failing(record) || failing(start);
  }
  /// Whether an open call is in the way of a fetch or a record.
  [[nodiscard]] bool is_busy(Kind kind) const {
    return overlap_ ? is_open(kind) : is_open(fetch) || is_open(record);
  }
  /// A call `gathers` while attempts run that may soon belong to it.
  [[nodiscard]] Instant ready_at(Kind kind, bool gathers = false) const {
    const auto& call = calls_[kind];
    return overlap_ && gathers ? std::max(call.at, call.gathers_until) : call.at;
  }
  /// Whose turn it is if both want the connection, or the last slot.
  [[nodiscard]] bool fetch_precedes_record() const { return fetch_precedes_record_; }
  [[nodiscard]] bool start_precedes_fetch() const { return start_precedes_fetch_; }

 private:
  // Where calls overlap: so long after a call the next one of its kind waits for company, as the
  // database pays for each. Where they take turns, each gathers during the other.
  static constexpr milliseconds gather_time{1};
  static constexpr milliseconds min_backoff{100};
  static constexpr milliseconds max_backoff{10'000};

  struct Call {
    explicit Call(Random& random) : backoff(min_backoff, max_backoff, random) {}
    Backoff backoff;
    Instant at{};  // not before
    Instant gathers_until{};
    WorkerId caller;
    bool open = false;
  };

  CurrentStep& step_;
  const bool overlap_;
  std::array<Call, 3> calls_;
  bool fetch_precedes_record_ = false;
  bool start_precedes_fetch_ = false;
};

}  // namespace postrider::core
