// The steps whose action and undo are functions of the user: `transaction` and `step`.

#include <algorithm>
#include <future>
#include <stop_token>
#include <utility>

#include <fmt/format.h>

#include "base/derived_id.hpp"
#include "saga/code_journal.hpp"
#include "saga/turn_step.hpp"

namespace postrider {
namespace saga_turns {
namespace {

constexpr std::int64_t free_connection_losses = 4;
/// The timeout of a turn's job leaves a step this much time, with a minute to spare.
constexpr std::chrono::minutes time_without_extension{8};
/// It ends before the job's timeout, which would interrupt the step without using an attempt.
constexpr std::chrono::minutes default_step_timeout{9};

/// Each language writes a time in its own way.
bool is_same_time(const Json& one, const Json& other) {
  if (!one.is_string() || !other.is_string()) return false;
  const auto first = timestamp_from({one.get<std::string>()});
  const auto second = timestamp_from({other.get<std::string>()});
  return first && second && *first == *second;
}

/// Gives `stored` the fields that only `given` has, and returns whether both are the same input.
/// A deployment may add fields to an object or remove some, but not both.
bool merge_input(Json& stored, const Json& given) {
  if (stored.is_array() && given.is_array())
    return std::equal(stored.begin(), stored.end(), given.begin(), given.end(), merge_input);
  if (!stored.is_object() || !given.is_object())
    return stored == given || is_same_time(stored, given);
  const auto fields = std::max(stored.size(), given.size());
  for (const auto& each : given.items()) {
    const auto [kept, is_new] = stored.emplace(each.key(), each.value());
    if (!is_new && !merge_input(*kept, each.value())) return false;
  }
  return stored.size() == fields;
}

struct Failure {
  ErrorText error;
  std::string code = clean_code(error.type);
  bool is_final = false;
  bool is_deliberate = false;
  std::optional<milliseconds> delay = {};
};

class UserStep : public Step {
 public:
  UserStep(Turn& turn, const std::string& name, const UserCode& code, const StepOptions& options)
      : Step(turn, name, code.is_transaction ? "transaction" : "step", code.undo != nullptr,
             options.retry_delays, options.undo_retry_delays),
        code_(code),
        timeout_(options.timeout) {
    if (code.input) client::check_saga_value("the step's input", code.input->value()).value();
    if (timeout_ && code.is_transaction)
      client::refuse("a transaction has no timeout. Use the database's statement timeout.");
    if (timeout_ && (timeout_->count() < 1 || *timeout_ > std::chrono::hours(24)))
      client::refuse("the step's timeout is out of range. Give 1 ms to a day.");
  }

  void check_input(const std::string* stored) final {
    if (!code_.input) return;
    const auto& given = stored_input_.emplace(code_.input->value());
    if (stored == nullptr && !ledger_.has_room_for_input(given)) {
      throw stuck("limit_exceeded", name_,
                  "The inputs of a saga's steps can have 16 MiB. Pass ids instead.");
    }
    if (stored != nullptr && *stored == given) return;
    auto loop = name_ + " ";
    std::erase_if(loop, [](char c) { return c >= '0' && c <= '9'; });
    refuse_displaced(stored == nullptr ? std::nullopt : std::optional(loop + *stored),
                     loop + given);
    if (stored == nullptr) return;
    const auto before = Json::parse(*stored);
    auto merged = before;
    if (merge_input(merged, Json::parse(given))) {
      stored_input_ = merged == before ? *stored : merged.dump();
      return;
    }
    const auto renamed = code_.rename_input(*stored);
    if (!renamed || *renamed != given) throw other_input();
    stored_input_ = *stored;  // Older workers can still read it.
  }

 protected:
  /// Runs the user's code, and stores its success.
  virtual void attempt(Entry entry) = 0;
  /// Is called if the turn is interrupted after the user's code has begun. Returns whether it has
  /// stored an outcome, with which the turn goes on.
  virtual bool after_interruption(Entry entry, const Stop& stop) = 0;

  std::string call_user(const std::string& result, void* handle = nullptr,
                        const Transaction* tx = nullptr) {
    has_run_ = true;
    const auto input = stored_input_.value_or(code_.input ? code_.input->value() : "null");
    const Arguments arguments{
        handle, tx,    turn_.replay().attempt->key, std::bind_front(&Turn::take_attempt, &turn_),
        input,  result};
    auto returned = result;
    ledger_.around_step(name_, [&] {
      if (is_undo_) return code_.undo(arguments);
      returned = checked_result(name_, code_.action(arguments));
    });
    return returned;
  }

  void record_failure(Entry entry, const Failure& failure) {
    auto change = count_error(entry, failure.code);
    ledger_.keep_error(change, name_, failure.error);
    if (!failure.is_deliberate) {
      ledger_.log_failure(Severity::warning, "saga_step_failed", name_, failure.code,
                          fmt::format("Attempt {} of the {} has failed.", entry.attempts,
                                      is_undo_ ? "undo" : "action"),
                          failure.error);
    }
    const auto delay = delay_after(entry.attempts);
    const bool is_final = failure.is_final && (is_undo_ || !ledger_.is_past_pivot());
    if (delay && !is_final) {
      change.wait["for"] = "retry";
      change.timer = std::clamp(failure.delay.value_or(*delay),
                                is_undo_overdue(entry) ? *delay : milliseconds(), max_delay);
      return ledger_.record(Work::old, [&] { save(entry, change); });
    }
    const Json cause{{"type", failure.error.type},
                     {"message", ledger_.keeps_errors() ? failure.error.message : ""}};
    if (!is_undo_) change.rows.push_back({"local/failure/" + name_, cause.dump()});
    ledger_.record(Work::old,
                   [&] { give_up(entry, is_final ? failure.code : "retries_exhausted", change); });
  }

  const UserCode& code_;
  const std::optional<milliseconds> timeout_;
  /// What an outside action has returned. If that was too late, its undo still needs it.
  std::string result_ = "null";

 private:
  void perform(Entry entry) final {
    if (is_waiting()) {
      ledger_.fenced(work(), [&] {
        if (!ledger_.is_due()) keep_waiting(entry);
      });
      if (!ledger_.is_due()) return;
    }
    turn_.begin_attempt({name_, derived_id(ledger_.id(), ledger_.qualify(name_), "action"),
                         entry.attempts + 1, is_undo_ ? entry.undo == "started" : !is_new(),
                         ledger_.attempt().stop_token()});
    has_run_ = false;
    try {
      attempt_and_record(entry);
    } catch (const Stop& stop) {
      const bool is_cut_off = stop.kind == Stop::Kind::interrupted && has_run_;
      if (!is_cut_off || !after_interruption(as_begun(entry), stop)) throw;
    }
  }

  void attempt_and_record(const Entry& entry) {
    std::optional<Failure> failure;
    std::string refusal;
    try {
      return attempt(entry);
    } catch (const Stop&) {
      throw;
    } catch (const StepFailed& failed) {
      failure = Failure{current_error(), clean_code(failed.code), true, true};
    } catch (const Refused& refused) {
      refusal = clean_code(refused.code);
    } catch (const RetryableError& error) {
      failure = Failure{current_error(), clean_code(error.code()), false, true, error.delay()};
    } catch (const Exception& error) {
      if (error.error().native_code == "partly_committed") stop_as_unfinished(as_begun(entry));
      failure = Failure{current_error()};
    } catch (...) {
      failure = Failure{current_error()};
    }
    // The user's code may have caught a stop, and thrown something else.
    if (const auto& stopped = turn_.replay().stopped) throw Stop(*stopped);
    if (!failure) return ledger_.record(Work::old, [&] { refuse(as_begun(entry), refusal); });
    if (ledger_.attempt().stop_requested())
      throw Stop{Stop::Kind::interrupted, JobOutcome::cancelled()};
    record_failure(as_begun(entry), *failure);
  }

  /// Requires: the host's report of the later writes is being handled.
  [[noreturn]] void stop_as_unfinished(Entry entry) {
    (is_undo_ ? entry.undo : entry.status) = "unfinished";
    ledger_.record(Work::old, [&] { save(entry); });
    throw stuck("partly_committed", name_,
                "The step has gone on after the end of its transaction. Check its work, and then "
                "retry or skip the step.",
                current_error());
  }

  /// Adds what the start of the attempt has stored, or would have without its rollback.
  [[nodiscard]] Entry as_begun(Entry entry) const {
    if (is_undo_) {
      entry.undo = "started";
    } else if (!is_new()) {
      entry = ledger_.entries().at(name_);
      if (result_ != "null") entry.result = result_;
    }
    return entry;
  }

  bool has_run_ = false;
};

class TransactionStep final : public UserStep {
 public:
  using UserStep::UserStep;

 private:
  void attempt(Entry entry) override {
    ledger_.guarded(work(), [&] {
      // Only PostgreSQL can refuse a commit of the user's. Elsewhere, that would store this mark.
      if (ledger_.session().dialect() != store::Dialect::postgres) {
        auto marked = entry;
        (is_undo_ ? marked.undo : marked.status) = "unfinished";
        save(marked);
      }
      std::string result;
      ledger_.run_user_code(
          [&](void* handle) { result = call_user(entry.result, handle, &ledger_.transaction()); });
      turn_.check_attempt_finished();
      succeed(entry, result);
    });
  }

  // A step that always breaks its connection must end. In an outage, this count fails too.
  bool after_interruption(Entry entry, const Stop& stop) override {
    if (stop.outcome.code != job_code::database_failed) return false;
    if (++entry.lost > free_connection_losses) {
      record_failure(entry, {stop.cause});
      return true;
    }
    Change change{.history = {{is_undo_ ? "undo_error" : "error", name_,
                               fmt::format("connection lost ({}), no attempt used", entry.lost)}}};
    ledger_.keep_error(change, name_, stop.cause);
    ledger_.record(Work::old, [&] { save(entry, change); });
    return false;
  }
};

class OutsideStep final : public UserStep {
 public:
  using UserStep::UserStep;

 private:
  void attempt(Entry entry) override {
    if (timeout_ && *timeout_ > time_without_extension &&
        !ledger_.attempt().extend(*timeout_ + std::chrono::minutes(1)))
      throw postponed(job_code::database_failed, std::chrono::seconds(1));
    const auto change = begin(entry);
    ledger_.record(work(), [&] { save(entry, change); });
    const auto call = [&] {
      auto result = call_user(entry.result);
      if (!is_undo_) ledger_.check_room_for_result(name_, result);
      result_ = std::move(result);
    };
    call_in_time(std::packaged_task<void()>(call));
    turn_.check_attempt_finished();
    ledger_.record(Work::old, [&] { succeed(entry, result_); });
  }

  // A thread cannot be stopped, so the code is asked to stop, and its attempt ends when it does.
  void call_in_time(std::packaged_task<void()> call) {
    std::stop_source source;
    turn_.replay().attempt->stop = source.get_token();
    const std::stop_callback forward(ledger_.attempt().stop_token(),
                                     [&] { source.request_stop(); });
    auto outcome = call.get_future();
    auto is_late = std::async(std::launch::async, [&] {
      return outcome.wait_for(timeout_.value_or(default_step_timeout)) ==
                 std::future_status::timeout &&
             source.request_stop();
    });
    call();
    // Without a timeout of its own, code that knows nothing of the stop has simply been slow.
    if (is_late.get() && (timeout_ || turn_.is_attempt_taken())) throw RetryableError("timeout");
    outcome.get();
  }

  // If this worker was frozen, the action may have taken effect after another has run its undo.
  bool after_interruption(Entry /*entry*/, const Stop& /*stop*/) override {
    if (is_undo_ || undo_state().empty()) return false;
    std::optional<JournalRow> row;
    ledger_.unfenced([&] { row = ledger_.read_row(std::string(core::step_row_prefix) + name_); });
    if (!row) return false;
    const auto stored = saga_sql::decode_step(row->step, row->code);
    if (stored.status != "refused" && (stored.undo.empty() || stored.undo == "due")) return false;
    is_undo_ = true;
    auto& current = *turn_.replay().attempt;
    current = {name_, current.key, 1, true, {}};
    try {
      call_user(result_);
    } catch (...) {
      ledger_.report_late_undo(name_, current_error());
    }
    return false;
  }
};

}  // namespace
}  // namespace saga_turns

std::string SagaSteps::run_code(const std::string& name, const saga_turns::UserCode& code,
                                const StepOptions& options) {
  if (code.is_transaction)
    return turn_.reach(saga_turns::TransactionStep(turn_, name, code, options)).result;
  return turn_.reach(saga_turns::OutsideStep(turn_, name, code, options)).result;
}

const StepAttempt& SagaSteps::current_step() const {
  return turn_.take_attempt();
}

}  // namespace postrider
