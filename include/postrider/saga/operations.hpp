#pragma once
/// \file
/// Inspecting and repairing sagas. Graphs are stored with their instances, so none of this needs
/// the application's code.

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <postrider/saga/definition.hpp>
#include <postrider/saga/instance.hpp>
#include <postrider/saga/store.hpp>

namespace postrider {

/// A timer that is overdue by this much makes its instance stuck: nothing is delivering timers.
inline constexpr std::chrono::seconds saga_timer_grace{60};

struct SagaFilter {
  std::string saga = {};  ///< empty: any
  std::string key = {};   ///< empty: any
  std::optional<SagaState> state = {};
  bool stuck = false;
  std::int64_t limit = 100;
  /// Inclusive bounds on the time at which an instance started.
  std::optional<Timestamp> since = {};
  std::optional<Timestamp> until = {};
  std::string after = {};  ///< the id of the last instance of the previous page
};

struct SagaDetail {
  /// A retriable step can add to the history without end.
  static constexpr std::int64_t most_history = 1000;

  SagaGraph graph;
  SagaInstance instance;
  std::vector<SagaHistoryEntry> history;  ///< the latest entries, oldest first
};

struct SagaVersion {
  SagaGraph graph;
  std::int64_t live = 0;  ///< at zero its code can be removed
  std::int64_t finished = 0;
};

struct SagaLock {
  static constexpr std::size_t most_per_saga = 100;  ///< they are listed in the instance's row

  std::string resource;
  std::string saga_id;
  Timestamp since;
};

enum class DryRun : bool { no, yes };

/// Each call joins the given transaction. Errors: those of the database, `not_found` for an id.
/// Thread safety: any thread, each with a connection of its own.
class SagaOperations {
 public:
  /// Ownership: borrows `clock`, which must outlive it.
  explicit SagaOperations(const Clock& clock = system_clock()) : clock_(&clock) {}

  /// Newest first.
  Result<std::vector<SagaInstance>> list(const SagaTransaction& transaction,
                                         const SagaFilter& filter) const;
  Result<SagaDetail> show(const SagaTransaction& transaction, const std::string& id) const;
  /// Every definition that has started an instance, by name and version.
  Result<std::vector<SagaVersion>> versions(const SagaTransaction& transaction) const;

  /// Changes the instance, and sets a timer that makes its orchestrator send what follows. Returns
  /// the instance as it is afterwards, with the new history entries only.
  ///
  /// Errors: `invalid_argument` when the state does not allow it, with the native code "too_late"
  ///   when the saga can no longer turn back. Nothing was written then.
  Result<SagaDetail> intervene(const SagaTransaction& transaction, const std::string& id,
                               const SagaIntervention& intervention,
                               DryRun dry_run = DryRun::no) const;

  /// Writes a participant's reply to the outbox, from where it reaches the orchestrator: for a
  /// participant that has no outbox or broker of its own. Errors: also those of `check`.
  Result<void> submit_reply(const SagaTransaction& transaction, const std::string& id,
                            const Uuid& command_id, const SagaReply& reply) const;

  /// Returns what `intervene` does. The instance keeps its key and its timers.
  /// Errors: `invalid_argument` unless it only waits for signals, and the new version has all the
  ///   steps that have begun, in the same places.
  Result<SagaDetail> migrate(const SagaTransaction& transaction, const std::string& id,
                             const SagaMigration& migration, DryRun dry_run = DryRun::no) const;

  /// A semantic lock: reserves `resource` for the saga until that finishes, in whatever way.
  /// Idempotent. Errors: `busy` while another saga holds it.
  Result<void> lock(const SagaTransaction& transaction, const std::string& id,
                    const std::string& resource) const;
  /// Oldest first.
  Result<std::vector<SagaLock>> locks(const SagaTransaction& transaction, std::int64_t limit) const;

  /// Deletes up to `limit` instances that finished at least `age` ago, with their keys and
  /// history, and returns their number. A child stays as long as its parent.
  Result<std::int64_t> purge(const SagaTransaction& transaction, SaturatedDuration age,
                             std::int64_t limit) const;

 private:
  const Clock* clock_;
};

}  // namespace postrider
