#pragma once
/// \file
/// What a turn of a C++ function knows of its saga, and its writes behind the fence. A *turn* is
/// one job that runs the function; docs/internals/saga-journal.md defines it for all clients.
///
/// A turn runs inside the user's function, so it ends by throwing a `Stop`.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json.hpp>

#include <postrider/saga/function.hpp>

#include "client/saga_sending.hpp"
#include "core/sagas/code_saga.hpp"

namespace postrider::saga_turns {

using Json = nlohmann::json;
using client::JournalRow;

inline constexpr int deadline_timer = -1;

struct Stop {
  enum class Kind : std::uint8_t {
    suspended,    ///< The saga waits, and has stored what for.
    turn_back,    ///< It is cancelled or compensating, so it starts no new work.
    undone,       ///< The function has run only to reach a step, which is undone now.
    interrupted,  ///< The job ends with `outcome`, and runs again.
    stuck,
  };

  Kind kind;
  JobOutcome outcome = {};
  std::string reason = {};  ///< This, `step` and `note` are stored, so they never quote a value.
  std::string step = {};
  std::string note = {};
  ErrorText cause = {};
};

[[nodiscard]] Stop postponed(std::string_view code, milliseconds delay, ErrorText cause = {});
[[nodiscard]] Stop stuck(std::string reason, std::string step, std::string note,
                         ErrorText cause = {});
/// Requires: an exception is being handled.
[[nodiscard]] ErrorText current_error();
/// Makes a reason fit a column and a header.
[[nodiscard]] std::string clean_code(std::string_view code);
[[nodiscard]] bool is_final_state(std::string_view state);
/// Returns null if `object` lacks the field, or is no object.
[[nodiscard]] const Json& field(const Json& object, const char* name);

struct Entry : core::CodeStep {
  std::string result = "null";
};

struct HistoryLine {
  std::string what;
  std::string step = {};
  std::string note = {};
};

/// What one write stores besides the state.
struct Change {
  std::vector<HistoryLine> history = {};
  Json wait = {};  ///< what the saga waits for from now on
  std::optional<milliseconds> timer = {};
  std::vector<JournalRow> rows = {};
  std::string stuck_reason = {};
  Json stuck = {};
  bool keeps_timer = false;
};

struct Instance {
  std::string key;
  std::optional<std::string> parent_id;
  std::string state;
  std::string failure_code;
  std::string stuck_reason;
  std::int64_t version = 0;
  std::int64_t row_version = 0;
  Json progress;
};

/// A cancellation stops only new work.
enum class Work : bool { old, fresh };

/// Ownership: borrows the host, the saga and the attempt.
class Ledger {
 public:
  using Body = std::function<void()>;

  Ledger(const app_parts::SagaHost& host, const UntypedSaga& saga, Attempt& attempt, std::string id)
      : host_(host), saga_(saga), attempt_(attempt), id_(std::move(id)) {}

  /// Returns false if there is nothing to run.
  bool load();

  [[nodiscard]] const std::string& id() const { return id_; }
  [[nodiscard]] const UntypedSaga& saga() const { return saga_; }
  [[nodiscard]] Attempt& attempt() const { return attempt_; }
  [[nodiscard]] const std::string& input() const { return input_; }
  [[nodiscard]] const Instance& instance() const { return instance_; }
  [[nodiscard]] const Json& progress(const char* name) const {
    return field(instance_.progress, name);
  }
  [[nodiscard]] client::SagaAddress address() const;
  [[nodiscard]] bool is_past_pivot() const { return progress("pivot") == true; }
  [[nodiscard]] bool has_turned_back() const { return progress("turned_back") == true; }
  [[nodiscard]] bool is_waiting() const { return progress("wait").is_object(); }
  /// Whether no worker has written to the saga yet.
  [[nodiscard]] bool is_untouched() const;
  [[nodiscard]] bool has_all_entries() const;
  [[nodiscard]] bool keeps_errors() const { return host_.keeps_errors; }
  void around_step(std::string_view step, const std::function<void()>& code) const {
    host_.around_step(step, code);
  }
  /// Returns the step's name in ids and keys, which has the store's identity.
  [[nodiscard]] std::string qualify(const std::string& step) const;
  /// Returns the headers by which a participant knows the step.
  [[nodiscard]] Headers step_headers(const std::string& step) const;

  [[nodiscard]] const std::map<std::string, Entry>& entries() const { return entries_; }
  /// These two return null for what is not stored. `kind` is input, refusal or failure.
  [[nodiscard]] const Entry* entry(const std::string& step) const;
  [[nodiscard]] const std::string* value(std::string_view kind, const std::string& step) const;
  [[nodiscard]] bool has_room_for_input(const std::string& json) const;
  /// Stops the saga if the journal cannot hold the result.
  void check_room_for_result(const std::string& step, const std::string& json) const;

  /// Runs a transaction. An error of the database interrupts the turn.
  void unfenced(const Body& body);
  /// The same behind the fence. If it rolls back, so does what the ledger remembers.
  void fenced(Work work, const Body& body);
  /// The same for a body that ends with `run_user_code` and one `save`.
  void guarded(Work work, const Body& body);
  /// The same for a body that only saves, once. The write checks the fence, and may commit.
  void record(Work work, const Body& body);

  // These need a transaction.

  [[nodiscard]] const Transaction& transaction() const { return *tx_; }
  [[nodiscard]] store::Session& session() const;
  /// Returns a statement in which the saga's id is bound.
  [[nodiscard]] store::AnyQuery statement(std::string_view name) const;
  [[nodiscard]] std::optional<JournalRow> read_row(const std::string& step) const;
  void emit(std::string type, std::string payload, Headers headers) const;
  void fire_timer(const Json& timer) const;

  // These need the fence.

  [[nodiscard]] bool is_cancelled() const { return is_cancelled_; }
  /// Whether the timer of the current wait had passed at the fence.
  [[nodiscard]] bool is_due() const { return is_due_ && progress("wait").contains("timer"); }
  /// What `code` throws, and an error of the commit, leave the transaction as they are.
  void run_user_code(const std::function<void(void* handle)>& code);
  void set_progress(const char* name, Json value) { instance_.progress[name] = std::move(value); }
  /// Ends the current wait. `entry` can be null.
  void save(const Entry* entry, Change change = {});
  /// Writes only if the saga was stuck, and has now got as far as it was.
  void keep_waiting(const std::string& stuck_reason);
  /// An empty code stands for a cancellation.
  void turn_back(const std::string& code);
  void finish(const std::string& state, const std::optional<std::string>& result = {});

  /// These two have a transaction of their own.
  void report(const Stop& stop);
  void report_late_undo(const std::string& step, const ErrorText& error);

  /// Adds the row that keeps an error for operators.
  void keep_error(Change& change, const std::string& step, const ErrorText& error) const;
  /// Logs only the type of the error. `run_jobs` throws its message.
  void log_failure(Severity severity, std::string_view kind, const std::string& step,
                   const std::string& code, const std::string& detail, const ErrorText& error);
  /// The outcome of a job that was not interrupted.
  [[nodiscard]] const JobOutcome& outcome() const { return outcome_; }

 private:
  bool read_instance();
  void remember(const JournalRow& row);
  void commit(const Body& body);
  void pass_fence(Work work, store::Query& fence);
  [[noreturn]] void rethrow_failure(bool is_lost) const;
  [[nodiscard]] std::string live_state(const std::string& stuck_reason) const;
  void write(const std::string& state, Change change);
  [[nodiscard]] bool send(const Change& change, store::Then then);
  [[nodiscard]] bool send_on_postgres(store::Query& update, store::Then then);
  void announce(std::string_view what, const std::string& code,
                const std::optional<std::string>& result = {}) const;
  /// Locks a saga, and enqueues a turn if its progress asks for one.
  void wake(const std::string& id,
            const std::function<bool(const Json& progress)>& is_wanted) const;

  const app_parts::SagaHost& host_;
  const UntypedSaga& saga_;
  Attempt& attempt_;
  const std::string id_;
  JobOutcome outcome_;

  Instance instance_;
  Instance as_loaded_;
  std::string input_;
  std::string store_;
  bool has_plain_steps_ = false;
  std::map<std::string, Entry> entries_;
  std::map<std::string, std::string> values_;  ///< by the names of their rows
  std::size_t input_bytes_ = 0;
  std::size_t result_bytes_ = 0;

  // The open transaction.
  void* handle_ = nullptr;
  const Transaction* tx_ = nullptr;
  std::vector<JournalRow> written_;
  bool is_cancelled_ = false;
  bool is_due_ = false;
  bool write_checks_cancellation_ = false;
  bool ends_with_write_ = false;
  bool has_user_code_ = false;
  bool blames_user_ = false;
};

}  // namespace postrider::saga_turns
