#pragma once
/// \file
/// Where the jobs without rows are kept: in a SQL database, or in the simulator's memory.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include <postrider/result.hpp>

#include "values/reservations.hpp"

namespace postrider {

/// A subscriber's lock guards its new reservations and pending rows. A reservation's lock guards
/// the jobs in it. Take them in that order.
class BacklogTransaction {
 public:
  struct ReadEvent {
    std::shared_ptr<const Event> event;
    std::string malformed;  ///< as in `Task`
  };
  using Events = std::map<std::int64_t, ReadEvent>;

  virtual ~BacklogTransaction() = default;

  /// Locks the subscribers, and reads up to `window` jobs of each. It leaves out those that another
  /// transaction has locked, that are paused, or that `worker` may not reserve from.
  virtual Result<std::vector<BacklogFront>> lock_fronts(const std::vector<std::string>& routes,
                                                        const WorkerId& worker,
                                                        std::size_t window) = 0;
  /// Waits for the locks of all subscribers, and reads their reservations but no jobs.
  virtual Result<std::vector<BacklogFront>> lock_subscribers() = 0;
  /// Returns those that still exist, as they are now. Requires: `keys` are sorted by their keys.
  virtual Result<std::vector<Reservation>> lock_reservations(std::span<const Reservation> keys) = 0;
  /// Returns the subscriber with a job for each of `seqs`, which ascend. One that it is not owed is
  /// obsolete.
  virtual Result<std::optional<BacklogFront>> read_jobs(const std::string& route,
                                                        const std::vector<std::int64_t>& seqs) = 0;
  virtual Result<void> write(const BacklogChanges& changes) = 0;
  /// This is the transaction's last call.
  virtual Result<Events> read_events(const std::vector<std::int64_t>& seqs) = 0;
};

class BacklogStore {
 public:
  using Work = std::function<Result<void>(BacklogTransaction&)>;

  virtual ~BacklogStore() = default;

  /// It leaves out the routes that have no row in `outbox_subscribers`.
  virtual Result<std::vector<BacklogPeek>> peek(const std::vector<std::string>& routes,
                                                Deadline deadline) = 0;
  /// `work` may be called again after a deadlock.
  virtual Result<void> transact(Deadline deadline, const Work& work) = 0;
};

/// Gives the reserved jobs the rows of running jobs. This is always safe, because their workers
/// then record their results as for any other job. `wanted` may choose some jobs of a reservation.
///
/// Errors: `already_exists` while another job of one of their keys is dispatched.
[[nodiscard]] Result<void> give_rows(
    BacklogTransaction& transaction, std::vector<Reservation> keys,
    const std::function<bool(const Reservation&, std::int64_t seq)>& wanted = nullptr);

/// Sorts reservations by their keys, and leaves each once.
void sort_by_keys(std::vector<Reservation>& reservations);

}  // namespace postrider
