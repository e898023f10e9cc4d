#pragma once
/// \file
/// The schedules in a database: `ScheduleStore`.
///
/// Rows of `outbox_schedules`, one per schedule ever seen, and of `outbox_schedule_slots`, one per
/// run, unique by schedule and slot; the latest `kept_slots` of each schedule are kept.
///
/// One call is one transaction, and the rules of `Store` hold: calls block, each with a deadline;
/// `now` is the time to judge by, empty means the database's own clock; nothing stays locked.
/// Changes by people are written to `postrider_audit`; one that changes nothing leaves no line.
///
/// Ownership: as of `Store`. Thread safety: one thread at a time per object.

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include <postrider/clock.hpp>
#include <postrider/operations.hpp>
#include <postrider/result.hpp>
#include <postrider/schedule_store_values.hpp>

namespace postrider {

class ScheduleStore {
 public:
  /// More than a schedule can run at once, by far.
  static constexpr std::size_t kept_slots = 1000;

  /// Use a factory of postrider/store/, such as `make_sqlite_schedule_store`.
  explicit ScheduleStore(std::shared_ptr<store::Connection> connection)
      : connection_(std::move(connection)) {}

  /// As of `Store`.
  Result<void> check_schema(Deadline deadline);

  /// Makes the database know these definitions; others stay as they are. A new one is decided until
  /// now, and so is one whose expression or zone has changed: no slot of the past is ever run.
  /// Idempotent.
  Result<void> register_all(const RegisterRequest& request, Deadline deadline);

  /// Cost: reads all rows of schedules once, and none of slots.
  Result<ScheduleStates> states(std::optional<Timestamp> now, Deadline deadline);

  /// Writes the slots with their events, or nothing. Of callers that decided from the same state
  /// exactly one writes; the others wait for it, and are told.
  ///
  /// Errors: also what the insert of an event may be answered with.
  Result<FireAnswer> fire(const FireRequest& request, Deadline deadline);

  /// Runs it once, now, beside its slots, and even while it is paused. Registers it when it is not
  /// known yet. Requires: `schedule` has no faults.
  Result<EventId> run(const Schedule& schedule, const Operator& who, std::optional<Timestamp> now,
                      Deadline deadline);

  /// Lets it wait; the answer tells whether that changed anything, as with the other two.
  Result<bool> pause(const std::string& name, const Operator& who, std::optional<Timestamp> now,
                     Deadline deadline);
  /// Lets it go on with the first slot after now: what passed meanwhile is not run.
  Result<bool> resume(const std::string& name, const Operator& who, std::optional<Timestamp> now,
                      Deadline deadline);
  /// Deletes what is known of it. Events that it has made stay.
  Result<bool> forget(const std::string& name, const Operator& who, std::optional<Timestamp> now,
                      Deadline deadline);

 private:
  std::shared_ptr<store::Connection> connection_;
  std::unique_ptr<Random> random_ = system_random();
  IdGenerator ids_{system_clock(), *random_};
};

}  // namespace postrider
