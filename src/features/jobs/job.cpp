// The commands for one job: `job show`, `job errors`, `job cancel` and `job reschedule`.

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cli/given.hpp"
#include "cli/given_event.hpp"
#include "cli/json_text.hpp"
#include "cli/session.hpp"
#include "cli/table.hpp"
#include "features/common/error_view.hpp"
#include "features/common/halted_keys.hpp"
#include "features/common/saga_work.hpp"
#include "features/events/incident_view.hpp"
#include "features/events/inspection.hpp"
#include "features/jobs/commands.hpp"
#include "features/jobs/job_batches.hpp"
#include "features/jobs/job_search.hpp"
#include "features/jobs/job_view.hpp"
#include "features/jobs/owed_jobs.hpp"

namespace postrider::cli {
namespace {

constexpr const char* no_such_job =
    "there is no such job. Use an id that `postrider job list` shows.";

/// Errors: `not_found`, and those of the database.
Result<JobDetail> read_job(const std::string& given, const Session& session) {
  const auto id = POSTRIDER_TRY(id_of(given, "a job"));
  const auto operations = session.backend().job_operations();
  auto tables = tables_of(session);
  auto owed = POSTRIDER_TRY(find_owed_job(tables, DeliveryId(id)));
  auto job = POSTRIDER_TRY(operations->job(DeliveryId(id), session.deadline()));
  if (!job && owed) return *std::move(owed);
  // Only the first id brings the failures of all generations.
  if (job && job->first_id.value() != id)
    job = POSTRIDER_TRY(operations->job(job->first_id, session.deadline()));
  if (job) return *std::move(job);
  return Error{ErrorCode::not_found, Disposition::reject, no_such_job, "cli", ""};
}

/// Returns the failures that have a stored text, oldest first.
Result<std::vector<ShownError>> errors_of(const JobDetail& job, const Session& session) {
  std::vector<ShownError> errors;
  if (job.failures.empty()) return errors;
  auto tables = tables_of(session);
  const auto rows = POSTRIDER_TRY(tables.select<std::string, std::string, std::string, std::string>(
      "job_errors", {{":seq", job.delivery.event_seq.value()}, {":route", job.delivery.route}}));
  for (const auto& failure : job.failures) {
    for (const auto& [dispatch, type, message, stack] : rows) {
      if (dispatch != failure.dispatch_id.value().to_string()) continue;
      const auto round =
          failure.generation > 1 ? fmt::format(" of generation {}", failure.generation) : "";
      errors.push_back({fmt::format("Attempt {}{} failed at {} ({}):", failure.attempt, round,
                                    text_if(failure.failed_at), failure.code),
                        failure_fields(failure),
                        {type, message, stack}});
    }
  }
  return errors;
}

/// A dead letter that holds up its key is discarded, because nothing else ends a failed job.
Result<JobAnswer> cancel_one_job(const Session& session, const DeliveryId& id,
                                 const Operator& who) {
  const auto operations = session.backend().job_operations();
  auto tables = tables_of(session);
  if (const auto owed = POSTRIDER_TRY(find_owed_job(tables, id))) {
    const FoundJob found{owed->delivery.event_seq, id};
    const auto changes = POSTRIDER_TRY(change_jobs(JobAction::cancel, {&found, 1}, who, session));
    const auto ended = POSTRIDER_TRY(operations->job(id, session.deadline()));
    if (changes.changed > 0 && ended && ended->delivery.status == DeliveryStatus::cancelled)
      return JobAnswer{JobAnswer::Kind::changed, DeliveryStatus::cancelled};
  }
  const auto job = POSTRIDER_TRY(operations->job(id, session.deadline()));
  if (job && !job->delivery.finished_at)
    POSTRIDER_TRY(check_no_saga_needs(tables, job->job, job->delivery.event_seq));
  if (job && holds_up_its_key(*job)) {
    DeadFilter letter;
    letter.ids = {job->delivery.id};
    const auto discarded = POSTRIDER_TRY(session.backend().operations()->dead_discard(
        letter, who, std::nullopt, session.deadline()));
    if (!discarded.empty()) return JobAnswer{JobAnswer::Kind::changed, DeliveryStatus::discarded};
  }
  return operations->cancel(id, who, std::nullopt, session.deadline());
}

/// What one change of a job is called, and says when it was made.
struct JobChange {
  std::string done;
  std::string not_possible;  // "cannot be cancelled any more"
};

template <class Options>
CommandResult tell(const JobChange& change, const JobAnswer& answer, const Options& options,
                   Console& console) {
  const auto status = answer.status ? to_string(*answer.status) : "unknown";
  switch (answer.kind) {
    case JobAnswer::Kind::changed:
    case JobAnswer::Kind::requested: {
      const bool asked = answer.kind == JobAnswer::Kind::requested;
      const std::string text =
          asked ? "is running. Its worker will be asked to stop it at the next heartbeat."
                : change.done;
      console.print(options.json ? printed({{"id", options.id},
                                            {"answer", to_string(answer.kind)},
                                            {"status", status}})
                                 : fmt::format("Job {} {}\n", options.id, text));
      return ExitCode::ok;
    }
    case JobAnswer::Kind::refused:
      return Failure(ExitCode::data,
                     fmt::format("the job is {} and {}. See `postrider job show {}` for details.",
                                 status, change.not_possible, options.id));
    case JobAnswer::Kind::unknown:
      return Failure(ExitCode::data, no_such_job);
  }
  return ExitCode::software;
}

/// `apply` makes the change of one job.
template <class Options, class Apply>
CommandResult run_job_change(const JobChange& change, const Call<Options>& options,
                             Console& console, Apply apply) {
  const auto& job = options.flags;
  const auto id = POSTRIDER_TRY(id_of(job.id, "a job"));
  const auto session = POSTRIDER_TRY(open_session(options, console));
  const Operator who{operator_name(job.operator_name), job.reason};
  const auto answer = POSTRIDER_TRY(apply(session, DeliveryId(id), who));
  return tell(change, answer, job, console);
}

}  // namespace

CommandResult run_job_show(const Call<JobOptions>& options, Console& console) {
  POSTRIDER_TRY(id_of(options.flags.id, "a job"));
  const auto session = POSTRIDER_TRY(open_session(options, console));
  const auto job = POSTRIDER_TRY(read_job(options.flags.id, session));
  ListedDelivery listed;
  listed.delivery = job.delivery;
  listed.current = true;
  const auto reasons = POSTRIDER_TRY(Inspection(session).reasons_of(listed));
  // The API always asks for JSON, which a viewer may read, so that has no error text.
  if (options.flags.json) {
    auto json = shown_job_json(job);
    json["reasons"] = reasons_json(reasons);
    console.print(printed(json));
    return ExitCode::ok;
  }
  const auto errors = POSTRIDER_TRY(errors_of(job, session));
  console.print(job_text(job, console) +
                (errors.empty() ? "" : "\n" + error_text(errors.back(), console)) +
                reasons_text(reasons));
  return ExitCode::ok;
}

CommandResult run_job_errors(const Call<JobOptions>& options, Console& console) {
  const auto session = POSTRIDER_TRY(open_session(options, console));
  const auto job = POSTRIDER_TRY(read_job(options.flags.id, session));
  const auto id = job.first_id.value().to_string();
  POSTRIDER_TRY(audit_error_view(id, options, console));
  const auto errors = POSTRIDER_TRY(errors_of(job, session));
  print_errors(id, errors, options.flags.json, console);
  return ExitCode::ok;
}

CommandResult run_job_cancel(const Call<JobSearchOptions>& options, Console& console) {
  const auto& chosen = options.flags;
  const bool is_one = !chosen.id.empty() && chosen.ids.empty() && !chosen.dry_run &&
                      !chosen.batches.batch && described_filter(chosen).empty();
  if (!is_one) return run_jobs_cancel(options, console);
  return run_job_change({"was cancelled.", "can no longer be cancelled"}, options, console,
                        cancel_one_job);
}

CommandResult run_job_reschedule(const Call<JobOptions>& options, Console& console) {
  const auto due =
      POSTRIDER_TRY(due_of(options.flags.event.available_at, options.flags.event.delay));
  return run_job_change(
      {"was rescheduled.", "only a waiting job can be rescheduled"}, options, console,
      [&](const Session& session, const DeliveryId& id, const Operator& who) -> Result<JobAnswer> {
        POSTRIDER_TRY(
            transact(session, [&](Tables& tables) { return give_row_in_order(tables, id); }));
        return session.backend().job_operations()->reschedule(id, due, who, std::nullopt,
                                                              session.deadline());
      });
}

}  // namespace postrider::cli
