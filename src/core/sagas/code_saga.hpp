#pragma once
/// \file
/// A saga that is written as code, and what an operator's repair does to it. The clients run such
/// sagas; docs/internals/saga-journal.md defines every field.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/saga/instance.hpp>

#include "core/sagas/saga_machine.hpp"

namespace postrider::core {

/// What such a saga has in place of the fingerprint of a definition.
inline constexpr std::string_view code_fingerprint = "code";

inline constexpr std::string_view step_row_prefix = "local/step/";

/// The row of the journal that holds the store's identity. Only older clients take it for a step.
inline constexpr std::string_view store_marker_row = "local/step/@patch/postrider-0.4.0";
/// The same for a saga whose commands have the step's plain name, and the identity beside it.
inline constexpr std::string_view plain_store_marker_row = "local/step/@patch/postrider-0.5.0";

[[nodiscard]] constexpr bool is_store_marker(std::string_view row) {
  return row == store_marker_row || row == plain_store_marker_row;
}

/// The ids of a step's children, once some have been run again.
inline constexpr std::string_view children_row_prefix = "local/children/";
/// It is written with the first such row, and keeps the clients away that would not read it.
inline constexpr std::string_view rerun_marker_row = "local/step/@patch/postrider-0.7.0";

struct CodeStep {
  std::string name;
  std::int64_t position = 0;
  std::string kind;
  std::string status;
  std::string code;
  std::string undo;
  std::int64_t attempts = 0;  ///< the failed ones
  std::int64_t round = 0;
  bool skipped = false;
  Timestamp began_at;
  std::string child_saga = {};
  std::int64_t children = 0;
  bool repeated = false;  ///< its action was started more than once
  std::int64_t lost = 0;  ///< how often its transaction has lost the connection
};

struct CodeWait {
  std::string step;
  std::string what;  ///< sleep, signal, reply, retry or children
  bool undo = false;
  std::vector<std::string> signals;
};

struct CodeSaga {
  SagaInstance instance;
  std::string queue;
  bool past_pivot = false;
  bool erased = false;
  bool announces = false;  ///< it writes an event when it ends
  std::optional<CodeWait> wait;
  std::string stuck_step;
  std::vector<CodeStep> steps;  ///< by position
  std::string store = {};       ///< the identity in its keys, if any
  /// The rows `local/children/`, by the names of their steps.
  std::map<std::string, std::vector<std::string>> rerun_children = {};
  /// The children of the step that an operator retries after the pivot. Otherwise it is empty.
  std::vector<SagaState> child_states = {};
};

/// Returns the key of a child that is started in this round of its step.
[[nodiscard]] std::string child_key(const std::string& parent_id, const std::string& step,
                                    std::size_t index, std::int64_t round = 0);

/// Returns the ids of up to `limit` children of the step. Each is the latest run of its input.
[[nodiscard]] std::vector<std::string> children_of(const CodeSaga& saga, const CodeStep& step,
                                                   std::int64_t limit);

/// A row that tells the saga's next turn something.
struct CodeMessage {
  enum class Kind : std::uint8_t { cancel, undo, signal };

  Kind kind;
  std::string code = {};  ///< the name of a signal, or the cause of a cancellation
};

/// What a repair has to store. Without history, there was nothing to do.
struct CodeRepair {
  SagaChange change;
  std::optional<CodeStep> step = {};
  std::optional<CodeMessage> message = {};
  bool ends_wait = false;
  /// JSON: the value of the signal, or the result of the step.
  std::optional<std::string> value = {};
  /// The indexes of the children of `step` that new sagas replace.
  std::vector<std::size_t> reruns = {};
};

enum class DeadlineEffect : std::uint8_t {
  none,
  turn_back,
  alert,
  alert_later,  ///< a step may be running, and a write to the instance would discard its result
};

/// Decides what happens to a saga whose deadline has passed.
[[nodiscard]] DeadlineEffect effect_of_deadline(const CodeSaga& saga);

/// An intervention that gives a signal its value, or a step its result.
struct CodeIntervention : SagaIntervention {
  std::optional<std::string> value = {};  ///< JSON
};

/// Errors: `invalid_argument` when the saga's state does not allow it, with the native code
///   "too_late" when the saga can no longer turn back.
Result<CodeRepair> repair(const CodeSaga& saga, const CodeIntervention& intervention,
                          Timestamp now);

Result<CodeRepair> repair(const CodeSaga& saga, const SagaMigration& migration, Timestamp now);

}  // namespace postrider::core
