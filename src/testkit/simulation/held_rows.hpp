#pragma once
/// \file
/// A model of the row locks of held fetches, on the store in memory, which has none.

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include <postrider/job_store.hpp>

#include "store/memory/memory_database.hpp"

namespace postrider::simulation {

class HeldRows {
 public:
  /// Names one transaction.
  using Id = std::uint64_t;

  /// Ownership: everything is borrowed.
  HeldRows(testing::Tables& tables, JobStore& store, const Clock& clock)
      : tables_(tables), store_(store), clock_(clock) {}

  /// `JobStore::take`, which skips locked rows.
  [[nodiscard]] TaskBatch take(const TakeRequest& request);
  /// `JobStore::hold`.
  [[nodiscard]] std::optional<TaskBatch> hold(Id id, const TakeRequest& request,
                                              milliseconds timeout);
  /// Dispatches the jobs of a hold and returns their tasks, or nothing if it has been rolled back.
  [[nodiscard]] std::optional<std::vector<Task>> commit(Id id);
  void roll_back(Id id) { holds_.erase(id); }
  void roll_back_all() { holds_.clear(); }
  [[nodiscard]] bool is_locked(const DeliveryId& job);

 private:
  struct Row {
    Delivery delivery;
    testing::JobColumns job;
  };
  struct Hold {
    std::vector<Task> tasks;
    std::vector<Row> dispatched;
    Instant ends_at;
  };

  [[nodiscard]] Row read(const DeliveryId& job) const;
  void write(Row row);
  void end_idle_holds();
  void postpone_locked_rows(milliseconds by);

  testing::Tables& tables_;
  JobStore& store_;
  const Clock& clock_;
  std::map<Id, Hold> holds_;
};

}  // namespace postrider::simulation
