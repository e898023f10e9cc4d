// `saga repair`: one repair for all sagas that match a filter. It finds, counts, asks and changes.

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/percent_encoding.hpp"
#include "base/text.hpp"
#include "cli/bulk_change.hpp"
#include "cli/given.hpp"
#include "cli/json_text.hpp"
#include "cli/session.hpp"
#include "cli/table.hpp"
#include "config/typed_text.hpp"
#include "features/common/time_window.hpp"
#include "features/sagas/saga.hpp"
#include "saga/code_journal.hpp"
#include "tables/tables.hpp"

namespace postrider::cli {
namespace {

// This bounds the memory of one command to about 20 MB.
constexpr std::size_t max_repaired_sagas = 100'000;
// A row has the saga's input, of up to 1 MiB.
constexpr std::int64_t repair_page_rows = 100;
constexpr std::size_t sagas_per_batch = 50;

/// Returns what is wrong with the flags, or an empty string.
std::string repair_fault(const Call<SagaOptions>& call) {
  const auto& options = call.flags;
  if (options.saga.empty()) return "--saga is empty. Give it a saga's name.";
  if (!options.stuck && options.stuck_reason.empty() && options.state.empty())
    return "no sagas are selected. Specify --stuck, --stuck-reason or --state.";
  if (options.action == "answer" && options.answer.empty())
    return "the outcome is missing. Specify --outcome ok or --outcome refused.";
  if ((options.action == "answer" || options.action == "signal") && options.step.empty())
    return "the step is missing. Specify --step.";
  if (options.action == "abandon" && !call.api_caller.empty())
    return "the API abandons only one saga at a time. Use the command line.";
  return {};
}

/// The step at which the saga is stuck or waits.
std::string current_step_of(const core::CodeSaga& saga) {
  return saga.stuck_step.empty() && saga.wait ? saga.wait->step : saga.stuck_step;
}

/// `name` is that of a signal, or of the step that waits for it.
bool waits_for_signal(const core::CodeSaga& saga, const std::string& name) {
  if (!saga.wait || saga.wait->signals.empty()) return false;
  return saga.wait->step == name || std::ranges::count(saga.wait->signals, name) > 0;
}

/// Changes only the sagas that it has counted, and each only if it is still as it was then.
class SagasRepair final : public BulkChange {
 public:
  SagasRepair(const Call<SagaOptions>& call, const Session& session, Console& console)
      : options_(call.flags),
        session_(session),
        console_(console),
        store_(session.backend().database()) {
    if (!call.api_caller.empty()) deadline_ = Deadline::after(api_change_timeout);
  }

  Result<std::size_t> find() override {
    if (options_.batches.batch) return restore_batch();
    auto tables = tables_of(session_);
    const auto window = POSTRIDER_TRY(time_window_of(options_.since, options_.until, tables));
    SagaFilter filter{options_.saga,
                      "",
                      parse_saga_state(options_.state),
                      options_.stuck || !options_.stuck_reason.empty(),
                      repair_page_rows,
                      window.since,
                      window.until,
                      ""};
    for (bool has_more = true; has_more && !stops();) {
      const auto page = POSTRIDER_TRY(transact(
          *store_, session_.deadline(), [&](Tables& open) { return read_page(open, filter); }));
      for (const auto& each : page) {
        if (each.is_selected) found_.push_back(each);
        filter.after = each.id;
      }
      has_more = std::ssize(page) == repair_page_rows;
      is_cut_ = has_more && found_.size() >= max_repaired_sagas;
    }
    return found_.size();
  }

  [[nodiscard]] std::string question() const override {
    return fmt::format("{} {}?", options_.action, matched());
  }

  /// Each saga has a transaction of its own, so one that refuses holds up no other.
  Result<std::size_t> change_from(std::size_t first) override {
    const auto done = transact(*store_, session_.deadline(),
                               [&](Tables& open) { return repair(open, found_[first]); });
    if (!done && done.error().code != ErrorCode::invalid_argument &&
        done.error().code != ErrorCode::not_found)
      return done.error();
    ++(done ? changed_ : refusals_[done.error().message]);
    if (done && options_.batches.lists) batch_list_.add(found_[first].key());
    return std::size_t{1};
  }

  CliResult<void> report(BulkEnd end) override {
    console_.print(summary(is_cut_ || end == BulkEnd::timeout || end == BulkEnd::error));
    return {};
  }

 private:
  [[nodiscard]] std::string matched() const { return counted(std::ssize(found_), "saga"); }

  [[nodiscard]] std::string summary(bool is_cut) const {
    auto text = fmt::format("{} {} of {}.", options_.dry_run ? "Would change" : "Changed", changed_,
                            matched());
    std::string detail;
    for (const auto& [message, count] : refusals_)
      detail += fmt::format("\nLeft {} alone: {}", count, harmless(message));
    text += detail;
    if (is_cut) text += "\nMore sagas may match. Run the command again, or narrow its filter.";
    if (options_.format != "json") return text + "\n";
    nlohmann::ordered_json json{{"matched", found_.size()},
                                {"changed", changed_},
                                {"dry_run", options_.dry_run},
                                {"more", is_cut},
                                {"message", text}};
    if (!detail.empty()) json["detail"] = detail.substr(1);
    if (options_.batches.lists) json["batches"] = batch_list_.batches();
    return printed(json);
  }

  struct Found {
    std::string id;
    SagaState state;
    std::string stuck_reason;
    std::int64_t row_version;
    std::string step;  ///< where a saga as code was, if the step matters
    bool is_selected;

    [[nodiscard]] std::string key() const {
      return fmt::format("{}:{}:{}:{}:{}", uri_encoded(id), to_string(state),
                         uri_encoded(stuck_reason), row_version, uri_encoded(step));
    }

    /// These two reasons are not stored, and hold until the saga is written to.
    [[nodiscard]] bool still_fits(const SagaInstance& now) const {
      if (stuck_reason == "timer_overdue" || stuck_reason == "keeps_crashing")
        return now.row_version == row_version;
      return now.state == state && now.stuck_reason == stuck_reason;
    }
  };

  Result<std::size_t> restore_batch() {
    for (const auto& key : options_.batches.keys()) {
      auto parts = split(key, ':');
      parts.resize(5);
      for (auto& part : parts)
        part = percent_decoded(part).value_or("");
      const auto state = parse_saga_state(parts[1]);
      const auto version = config::parse_integer(parts[3]);
      if (!state || !version)
        return bad_input("--batch needs a value that a dry run with --list-batches has printed.");
      found_.push_back({parts[0], *state, parts[2], *version, parts[4], true});
    }
    return found_.size();
  }

  bool stops() { return is_cut_ = is_cut_ || (deadline_ && deadline_->passed()); }

  static Error left_alone(std::string message) {
    return {ErrorCode::invalid_argument, Disposition::reject, std::move(message), "saga", ""};
  }

  [[nodiscard]] bool has_wanted_reason(const std::string& reason) const {
    return options_.stuck_reason.empty() || reason == options_.stuck_reason;
  }

  Result<std::vector<Found>> read_page(Tables& open, const SagaFilter& filter) const {
    const SagaTransaction transaction(open.session());
    saga_sql::SagaTables tables(transaction, system_clock());
    auto instances = POSTRIDER_TRY(SagaOperations().list(transaction, filter));
    std::vector<Found> page;
    page.reserve(instances.size());
    for (const auto& each : instances) {
      page.push_back({each.id, each.state, each.stuck_reason, each.row_version, "",
                      has_wanted_reason(each.stuck_reason)});
    }
    if (!step_matters()) return page;
    std::erase_if(instances, [&](const SagaInstance& each) {
      return !has_wanted_reason(each.stuck_reason) || !saga_sql::is_code(each);
    });
    const auto sagas =
        POSTRIDER_TRY(saga_sql::CodeJournal(tables).read_progress(std::move(instances)));
    for (const auto& saga : sagas) {
      auto& found = *std::ranges::find(page, saga.instance.id, &Found::id);
      found.step = current_step_of(saga);
      found.is_selected = options_.step.empty() || is_at(saga, options_.step);
    }
    return page;
  }

  /// A filter reaches only the step at which a saga was counted, and replaces no stored result.
  Result<void> check_step(const core::CodeSaga& saga, const Found& found,
                          const std::string& step) const {
    if (step_matters() && (current_step_of(saga) != found.step || !is_at(saga, step)))
      return left_alone("the saga has gone on to another step meanwhile.");
    const auto stored = std::ranges::find(saga.steps, step, &core::CodeStep::name);
    if (options_.action == "answer" && options_.value.has_value() && stored != saga.steps.end() &&
        stored->status == "ok")
      return left_alone("the step has a result. Replace it with `saga answer` and the saga's id.");
    return {};
  }

  /// If a repair ended the wait too, the signal would be left over for the saga's next wait.
  static Result<void> check_no_signal_waits(Tables& open, const core::CodeSaga& saga) {
    if (!saga.wait || saga.wait->signals.empty()) return {};
    const auto names =
        POSTRIDER_TRY(open.values<std::string>("saga_open_signals", {{":id", saga.instance.id}}));
    if (std::ranges::find_first_of(names, saga.wait->signals) == names.end()) return {};
    return left_alone("the saga already has its signal, and waits only for a worker.");
  }

  Result<void> repair(Tables& open, const Found& found) const {
    const SagaTransaction transaction(open.session());
    saga_sql::SagaTables tables(transaction, system_clock());
    const auto instance = POSTRIDER_TRY(tables.lock(found.id));
    if (!found.still_fits(instance)) return left_alone("the saga's state has changed meanwhile.");
    auto intervention = intervention_of(options_.action, options_);
    if (saga_sql::is_code(instance)) {
      const auto saga = POSTRIDER_TRY(saga_sql::CodeJournal(tables).read(instance));
      if (intervention.step.empty()) intervention.step = current_step_of(saga);
      POSTRIDER_TRY(check_step(saga, found, intervention.step));
      if (takes_step()) POSTRIDER_TRY(check_no_signal_waits(open, saga));
    } else if (!options_.step.empty() && !takes_step()) {
      return left_alone("only sagas that are written as code can be selected by their step.");
    }
    const auto detail = POSTRIDER_TRY(
        saga_sql::intervene(tables, found.id, intervention, DryRun{options_.dry_run}));
    if (detail.history.empty()) return left_alone("there was nothing to do.");
    return {};
  }

  [[nodiscard]] bool takes_step() const {
    const auto& action = options_.action;
    return action == "answer" || action == "signal" || action.ends_with("-step");
  }

  [[nodiscard]] bool step_matters() const { return takes_step() || !options_.step.empty(); }

  [[nodiscard]] bool is_at(const core::CodeSaga& saga, const std::string& step) const {
    return options_.action == "signal" ? waits_for_signal(saga, step)
                                       : step == current_step_of(saga);
  }

  const SagaOptions& options_;
  const Session& session_;
  Console& console_;
  std::unique_ptr<Database> store_;
  std::optional<Deadline> deadline_;
  std::vector<Found> found_;
  BatchList batch_list_{sagas_per_batch};  // of those that a dry run would change
  std::int64_t changed_ = 0;
  std::map<std::string, std::int64_t> refusals_;
  bool is_cut_ = false;
};

}  // namespace

CommandResult run_saga_repair(const Call<SagaOptions>& options, Console& console) {
  const auto& flags = options.flags;
  if (const auto fault = repair_fault(options); !fault.empty())
    return Failure(ExitCode::usage, fault);
  POSTRIDER_TRY(saga_sql::check_journal_value(flags.value.value_or("null")));
  const auto session = POSTRIDER_TRY(open_session(options, console));
  SagasRepair repair(options, session, console);
  // A dry run also goes through every saga, to say which of them would refuse.
  return run_bulk_change(repair,
                         {.asks = !flags.yes && !flags.dry_run,
                          .stops_early = !options.api_caller.empty() && !flags.batches.batch},
                         console);
}

}  // namespace postrider::cli
