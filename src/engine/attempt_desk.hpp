#pragma once
/// \file
/// The desk of attempts that run in this process: their questions, on a connection of its own.
///
/// It never waits for a locked row, because all attempts share that connection, and the lock may be
/// the handler's own. It keeps such an update, and writes it with the attempt's next one, after a
/// heartbeat, or before the attempt's result.

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include <postrider/attempt.hpp>
#include <postrider/clock.hpp>
#include <postrider/job_store.hpp>

#include "base/mutex.hpp"
#include "core/worker/worker_steps.hpp"

namespace postrider::engine {

/// Thread safety: any thread.
class StoreDesk final : public AttemptDesk {
 public:
  /// `extended` wakes the coordinator. Ownership: borrows the clock.
  StoreDesk(std::unique_ptr<JobStore> store, milliseconds patience, const Clock& clock,
            std::function<void()> extended);

  [[nodiscard]] Result<AttemptState> touch(AttemptUpdate update) override;
  void note_starts(const std::vector<StartReport>& reports) override;

  /// Tries to write the updates that are kept. Returns whether any is left.
  [[nodiscard]] bool write_deferred(Deadline deadline);
  /// Records results in `store`. One whose attempt has an update that still cannot be written is
  /// answered as `locked`, so that the next attempt finds the last checkpoint.
  [[nodiscard]] Result<std::vector<RecordAnswer>> record(JobStore& store,
                                                         const RecordRequest& request,
                                                         Deadline deadline);

  /// Deadlines that were moved since the last call, the latest of each attempt.
  [[nodiscard]] std::vector<core::worker_input::Extended> take_extensions();
  /// Starts and waits that were reported since the last call, in order.
  [[nodiscard]] std::vector<StartReport> take_starts();

 private:
  struct Deferred {
    AttemptUpdate update;
    Instant extends_from;
  };

  /// Writes `update` together with what is kept of its attempt.
  [[nodiscard]] Result<AttemptState> ask(AttemptUpdate update, Deadline deadline);
  void add_deferred(AttemptUpdate& update, Instant now);
  /// Returns an update that changes nothing for each attempt of which something is kept.
  [[nodiscard]] std::map<DispatchId, AttemptUpdate> deferred_attempts();

  const std::unique_ptr<JobStore> store_;
  const milliseconds patience_;
  const Clock& clock_;
  const std::function<void()> extended_;
  Mutex connection_;  // held while the database works: attempts queue up for the one connection
  Mutex mutex_;
  std::map<DispatchId, core::worker_input::Extended> extensions_ POSTRIDER_GUARDED_BY(mutex_);
  std::vector<StartReport> starts_ POSTRIDER_GUARDED_BY(mutex_);
  std::map<DispatchId, Deferred> deferred_ POSTRIDER_GUARDED_BY(mutex_);
};

}  // namespace postrider::engine
