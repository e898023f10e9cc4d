#pragma once
/// \file
/// A `JobStore` that also fetches the jobs without rows. The worker's core sees no difference.
///
/// A fetch reserves such a job, and a plain success writes its finished row. Any other call about
/// the job first gives it the row of a running job, and then goes to the store of rows.

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include <postrider/job_store.hpp>

#include "base/mutex.hpp"
#include "values/backlog_store.hpp"

namespace postrider::engine {

/// What all stores of one worker share. The database may have given one of its jobs a row since.
/// Thread safety: any thread.
class ReservedJobs {
 public:
  struct Entry {
    FirstJobRow row;
    std::shared_ptr<const Reservation> reservation;
    Instant since;
  };

  /// Sets the stored names of the worker's subscribers. Without any, the store changes nothing.
  void set_routes(std::vector<std::string> routes);
  [[nodiscard]] std::vector<std::string> routes() const;

  void add(std::vector<Entry> entries);
  /// Returns those of the dispatches that are reserved.
  [[nodiscard]] std::vector<Entry> find(const std::vector<DispatchId>& dispatches) const;
  [[nodiscard]] std::vector<Entry> reserved_before(Instant time) const;
  void erase(const std::vector<Entry>& entries);

 private:
  mutable Mutex mutex_;
  std::vector<std::string> routes_ POSTRIDER_GUARDED_BY(mutex_);
  std::unordered_map<DispatchId, Entry> entries_ POSTRIDER_GUARDED_BY(mutex_);
};

/// `open` is called when the backlogs are first needed.
/// Ownership: borrows `reserved` and `clock`.
[[nodiscard]] std::unique_ptr<JobStore> with_reservations(
    std::unique_ptr<JobStore> rows, std::function<std::unique_ptr<BacklogStore>(JobStore&)> open,
    ReservedJobs& reserved, const Clock& clock);

}  // namespace postrider::engine
