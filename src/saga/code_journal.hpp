#pragma once
/// \file
/// The rows of sagas that are written as code, within one transaction. The clients write the same
/// rows, so this follows docs/internals/saga-journal.md and keeps fields that it does not know.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <postrider/saga/operations.hpp>

#include "core/sagas/code_saga.hpp"
#include "saga/saga_tables.hpp"

namespace postrider::saga_sql {

[[nodiscard]] inline bool is_code(const SagaInstance& instance) {
  return instance.fingerprint == core::code_fingerprint;
}

/// `row` is the name of the step's row, and `json` its entry.
[[nodiscard]] core::CodeStep decode_step(const std::string& row, const std::string& json,
                                         Timestamp began_at = {});
/// Keeps the fields of the `stored` entry that it does not know.
[[nodiscard]] std::string encode_step(const core::CodeStep& step, const std::string& stored = "{}");
[[nodiscard]] std::string row_state_of(const core::CodeStep& step);

/// Reads a row `local/children/`, which is empty after an erasure.
[[nodiscard]] std::vector<std::string> decode_child_ids(const std::string& json);

/// Gives an instance the timer and the parent that its progress leaves to the row's columns.
void complete_code_instance(SagaInstance& instance, const std::string& progress,
                            const SqlValue& next_timer_at, const SqlValue& parent_id);

/// `SagaOperations::intervene` for an operator. It audits the change, which an application's role
/// may not do, and takes a value for a saga that is written as code.
/// Errors: also `invalid_argument` for a value that is not JSON of at most 1 MiB.
Result<SagaDetail> intervene(SagaTables& tables, const std::string& id,
                             const core::CodeIntervention& intervention, DryRun dry_run);

/// Errors: `invalid_argument` unless `value` is JSON that the journal can hold.
Result<void> check_journal_value(const std::string& value);

enum class Erasure : std::uint8_t { done, done_before, not_finished };

/// Ownership: borrows the tables.
class CodeJournal {
 public:
  explicit CodeJournal(SagaTables& tables) : tables_(tables) {}

  Result<core::CodeSaga> read(SagaInstance instance);
  /// The same without the steps, in one round trip. It leaves out those that have been deleted.
  Result<std::vector<core::CodeSaga>> read_progress(std::vector<SagaInstance> instances);

  /// Returns the states of the step's children, in the order of their inputs.
  Result<std::vector<SagaState>> read_child_states(const core::CodeSaga& saga,
                                                   const core::CodeStep& step);

  /// Requires: the instance is locked.
  Result<void> save(const core::CodeSaga& saga, const core::CodeRepair& repair);

  Result<SagaResult> store_reply(const SagaInstance& instance, const std::string& command_id,
                                 const SagaReply& reply);

  /// Applies a deadline that has passed. Returns false if that has to be repeated later.
  Result<bool> pass_deadline(const std::string& id);

  /// Removes the input, the results, and the values of signals and replies. A child counts as
  /// finished only when its parent has finished too.
  Result<Erasure> erase(const std::string& id, bool dry_run);

  /// Deletes what was sent before that time to sagas that never started. It looks at about `rows`
  /// rows behind the saga `after`, and returns where to go on, or nothing at the table's end.
  Result<std::optional<std::string>> delete_orphans(Timestamp before, const std::string& after,
                                                    std::int64_t rows);

 private:
  Result<std::string> progress_of(const std::string& id);
  Result<void> write_instance(const core::CodeRepair& repair, bool adds_entry = false);
  /// Returns whether the marker is new.
  Result<bool> write_rerun_marker(const std::string& id);
  Result<void> rerun_children(const core::CodeSaga& saga, const core::CodeRepair& repair);
  /// Starts a saga with the version, the queue and the input of another, and returns its id.
  Result<std::string> start_again(const std::string& id, const std::string& key, Timestamp now);
  Result<void> write_step(const std::string& id, const core::CodeStep& step,
                          const std::optional<std::string>& result);
  Result<void> write_message(const std::string& id, const core::CodeMessage& message,
                             const std::optional<std::string>& value);
  Result<void> announce(const core::CodeSaga& saga, std::string_view what, const std::string& code);
  Result<bool> report_overdue(const core::CodeSaga& saga);
  Result<void> report_abandoned(const core::CodeSaga& before, const SagaInstance& instance);
  Result<void> enqueue_turn(const SagaInstance& instance);
  [[nodiscard]] std::string new_id() const;

  SagaTables& tables_;
};

}  // namespace postrider::saga_sql
