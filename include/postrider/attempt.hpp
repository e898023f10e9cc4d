#pragma once
/// \file
/// What a handler can ask and say while it runs: `Attempt`.
///
/// Every question and every write is one conditional update of the job's row that names the
/// dispatch: when another attempt has taken this one's place, nothing is written and the answer
/// says so. The handler should stop then; its result would change nothing.

#include <atomic>
#include <cstddef>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/ids.hpp>
#include <postrider/job.hpp>
#include <postrider/result.hpp>

namespace postrider {
namespace app_parts {
class HandlerConnections;
}

/// What an attempt says or asks while it runs. Applied only while it is current.
struct AttemptUpdate {
  static constexpr std::size_t most_note_bytes = 200;
  static constexpr std::size_t most_checkpoint_bytes = 64U << 10U;

  DeliveryId delivery_id;
  DispatchId dispatch_id;
  std::optional<milliseconds> extend;  ///< the deadline becomes now + this, up to the route's limit
  std::optional<int> percent;          ///< 0 to 100
  std::optional<std::string> note;
  std::optional<std::string> checkpoint;
  std::optional<Timestamp> now;
  bool skip_locked = false;  ///< see `RecordRequest::skip_locked`
};

struct AttemptState {
  bool current = false;  ///< false: stop, a result would change nothing
  bool cancel_requested = false;
  milliseconds until_timeout{0};  ///< while current
  /// Nothing was written, because another transaction has locked the job's row. The other fields
  /// are what they would be after the write.
  bool locked = false;
};

/// An attempt has begun, or waits for something that it needs before it can begin.
struct StartReport {
  DispatchId dispatch_id;
  bool started = true;
};

/// The seam between attempts that run and their rows. A worker makes one and hands it to whatever
/// runs its jobs.
///
/// Thread safety: any thread.
class AttemptDesk {
 public:
  virtual ~AttemptDesk() = default;

  /// Blocking: on the database, and on attempts that ask at the same time.
  /// Errors: of the database, and `timeout`. It is not known then whether the attempt is current.
  [[nodiscard]] virtual Result<AttemptState> touch(AttemptUpdate update) = 0;

  /// See `JobRunnerTraits::reports_starts`. An attempt that ends at once needs no report.
  ///
  /// Blocking: never.
  virtual void note_starts(const std::vector<StartReport>& /*reports*/) {}
};

/// A failure of this attempt would be final, as no retry delay is left.
struct LastAttempt {
  bool value = false;
  explicit operator bool() const noexcept { return value; }
};

/// One attempt of a job, as its handler sees it. Exists while the handler runs.
///
/// If an `App` gives the handler a transaction, no checkpoint is saved, because a retry finds none
/// of the work. On SQLite that transaction has the only write lock, so no progress is saved either,
/// and `extend` fails as `unsupported`.
///
/// Thread safety: any thread.
class Attempt {
 public:
  /// Ownership: borrows `task` and `desk`, which must outlive it.
  Attempt(const Task& task, AttemptDesk& desk, std::stop_token stop);
  Attempt(const Attempt&) = delete;
  Attempt& operator=(const Attempt&) = delete;

  /// Returns the job's id, which is the same in every attempt, also after an operator's retry.
  [[nodiscard]] const DeliveryId& delivery_id() const noexcept { return task_.job.id(); }
  [[nodiscard]] const EventId& event_id() const noexcept { return task_.job.event_id; }
  [[nodiscard]] const DispatchId& dispatch_id() const noexcept { return task_.dispatch_id; }
  [[nodiscard]] const std::string& job() const noexcept { return task_.job.job; }
  [[nodiscard]] const std::string& queue() const noexcept { return task_.job.queue; }
  /// Returns the name of the job's store if the configuration has `[stores]`, or an empty string.
  [[nodiscard]] std::string_view store() const noexcept {
    return task_.store ? std::string_view(task_.store->name) : std::string_view();
  }
  /// 1 for the first one.
  [[nodiscard]] int number() const noexcept { return task_.job.attempts + 1; }
  [[nodiscard]] LastAttempt last_attempt() const noexcept { return {task_.job.last_attempt()}; }
  /// What an attempt before this one has given to `checkpoint` last; empty when there is nothing.
  [[nodiscard]] const std::string& last_checkpoint() const noexcept { return task_.checkpoint; }

  /// Asks to stop: a person has cancelled the job, its deadline has passed, or the worker ends.
  /// Whoever stops half-way returns `JobOutcome::cancelled()`: the worker knows why it has asked,
  /// and cancels the job, tries it again, or gives it back without using an attempt.
  [[nodiscard]] const std::stop_token& stop_token() const noexcept {
    can_know_of_stop_ = true;
    return stop_;
  }
  [[nodiscard]] bool stop_requested() const noexcept {
    const bool is_requested = stop_.stop_requested();
    if (is_requested) can_know_of_stop_ = true;
    return is_requested;
  }
  /// Whether a stop is requested, and the handler has taken the token or has seen the request. If
  /// it then ends without a `JobOutcome`, that counts as `cancelled()`.
  [[nodiscard]] bool may_have_stopped_early() const noexcept {
    return can_know_of_stop_ && stop_.stop_requested();
  }

  /// False: another attempt has taken its place, or the job has ended. Ask between two portions.
  [[nodiscard]] Result<bool> is_current();

  /// Moves the deadline to so long from now, at most to the route's `timeout_limit` after the
  /// dispatch; the answer holds what is left.
  ///
  /// Errors: also `invalid_argument` for a duration that is not positive.
  [[nodiscard]] Result<AttemptState> extend(SaturatedDuration duration);

  /// For people. The note is cut at `AttemptUpdate::most_note_bytes`; it holds no secrets.
  ///
  /// Errors: also `invalid_argument` for a percentage outside 0 to 100, and for a note that is not
  /// UTF-8 or holds a control character.
  Result<AttemptState> progress(int percent, std::string_view note = {});

  /// Bytes that the next attempt finds in `last_checkpoint`.
  ///
  /// Errors: also `limit_exceeded` above `AttemptUpdate::most_checkpoint_bytes`.
  Result<AttemptState> checkpoint(std::string_view cursor);

 private:
  friend class app_parts::HandlerConnections;
  friend class Handlers;

  [[nodiscard]] AttemptUpdate update() const;
  [[nodiscard]] Result<AttemptState> touch(AttemptUpdate asked);

  const Task& task_;
  AttemptDesk& desk_;
  const std::stop_token stop_;
  bool in_transaction_ = false;
  bool locks_database_ = false;
  mutable std::atomic<bool> can_know_of_stop_ = false;
};

}  // namespace postrider
