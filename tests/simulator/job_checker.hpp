#pragma once
/// \file
/// The guarantees of jobs as checks. The checker sees the tables and what handlers do, and nothing
/// of a worker's or a keeper's memory.

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/job.hpp>

#include "simulator/history.hpp"
#include "stores/memory/memory_database.hpp"

namespace postrider::simulation {

class JobChecker {
 public:
  /// Ownership: everything is borrowed.
  JobChecker(const testing::Tables& tables, History& history)
      : tables_(tables), history_(history) {}

  /// Jobs that are `serial` share one key. Requires: the row is never deleted.
  void on_enqueued(const DeliveryId& id, bool serial);
  /// An operator has retried a dead letter, and this is its new row.
  void on_retried(const DeliveryId& id);
  /// Compares the rows with what they held before. `now` is the database's time.
  void on_commit(Timestamp now);
  void on_fetched(const Task& task, Timestamp now);
  void on_started(const Task& task);
  /// The handler has been called.
  void on_begun(const Task& task);
  /// The handler has snoozed, or was not reached after all.
  void on_postponed(const Task& task) { job_of(task.job.event_seq).has_begun = false; }
  /// The handler has reported, or has died without its worker's doing.
  void on_ended(const DispatchId& dispatch, const AttemptEnd& end) { attempts_[dispatch] = end; }
  /// The attempt's process has crashed while it ran another one, too.
  void on_shared_crash(const DispatchId& dispatch) { shared_crashes_.insert(dispatch); }

  /// The event of the first job that has not ended.
  [[nodiscard]] std::optional<Seq> unfinished() const;

 private:
  struct SeenJob {
    const Delivery* row = nullptr;
    const testing::JobColumns* columns = nullptr;
    bool serial = false;
    DeliveryId first_id;
    DeliveryStatus status = DeliveryStatus::pending;
    std::optional<DispatchId> dispatch = {};
    std::optional<WorkerId> worker = {};
    int failures = 0;
    int deaths = 0;
    int releases = 0;  // by a handler that has lost the database
    Timestamp due_at = {};
    Timestamp retry_at = {};  // while it waits after a failure
    bool expired = false;     // It stays so if the clock jumps back.
    std::string code = {};    // with which it was dispatched
    bool has_begun = false;
  };

  [[nodiscard]] SeenJob& job_of(Seq event);
  void see_change(SeenJob& job, Timestamp now);
  void check_dispatch(SeenJob& job, Timestamp now);
  void check_serial_key(const SeenJob& job);
  void check_end(SeenJob& job, Timestamp now);
  void check_release(SeenJob& job, Timestamp now);
  void check_death(SeenJob& job, bool handler_died);
  void violate(std::string_view guarantee, const SeenJob& job, std::string_view what);

  const testing::Tables& tables_;
  History& history_;
  std::vector<SeenJob> jobs_;
  std::vector<SeenJob> retried_;  // the rows that an operator's retry has replaced
  std::map<DispatchId, std::optional<AttemptEnd>> attempts_;  // that were started
  std::set<DispatchId> fetched_in_time_;
  std::set<DispatchId> shared_crashes_;
  std::size_t hook_events_ = 0;
};

}  // namespace postrider::simulation
