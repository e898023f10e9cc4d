#include <algorithm>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cli/given.hpp"
#include "cli/given_event.hpp"
#include "cli/json_text.hpp"
#include "cli/session.hpp"
#include "cli/table.hpp"
#include "features/common/time_window.hpp"
#include "features/events/incident_view.hpp"
#include "features/events/inspection.hpp"
#include "features/jobs/commands.hpp"
#include "features/jobs/job_view.hpp"

namespace postrider::cli {
namespace {

/// How many pages of a search without a find are read before the person is asked to go on.
constexpr int most_empty_pages = 10;

Result<JobFilter> job_filter_of(const JobOptions& options) {
  JobFilter filter;
  filter.queue = if_given(options.queue);
  filter.job = if_given(options.name);
  if (!options.status.empty()) filter.status = parse_delivery_status(options.status);
  filter.limit = static_cast<std::size_t>(options.limit);
  if (options.after.empty()) return filter;
  const auto id = POSTRIDER_TRY(id_of(options.after, "a job"));
  filter.after = DeliveryId(id);
  return filter;
}

/// The next page that holds anything.
Result<JobPage> find_jobs(JobFilter filter, const JobOptions& options, const Session& session) {
  const auto operations = session.backend().job_operations();
  auto tables = tables_of(session);
  const auto window = POSTRIDER_TRY(time_window_of(options.since, options.until, tables));
  if (!window.is_open()) {
    return page_in_window(window, &JobPage::jobs, filter, [&](const JobFilter& next) {
      return operations->jobs(next, session.deadline());
    });
  }
  auto page = operations->jobs(filter, session.deadline());
  for (int i = 1; i < most_empty_pages && page && page->jobs.empty() && page->next; ++i) {
    filter.after = page->next;
    page = operations->jobs(filter, session.deadline());
  }
  return page;
}

std::string job_page_json(const JobPage& page) {
  nlohmann::ordered_json json;
  json["jobs"] = rows_json(page.jobs, job_fields);
  json["next"] = page.next ? nlohmann::ordered_json(page.next->value().to_string())
                           : nlohmann::ordered_json(nullptr);
  return printed(json);
}

/// What one change of a job is called, and says when it was made.
struct JobChange {
  std::string command;
  std::string done;
  std::string not_possible;  // "cannot be cancelled any more"
};

ExitCode tell(const JobChange& change, const JobAnswer& answer, const JobOptions& options,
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
      console.complain(change.command,
                       fmt::format("the job is {} and {}. See `postrider job show {}` for details.",
                                   status, change.not_possible, options.id));
      return ExitCode::data;
    case JobAnswer::Kind::unknown:
      console.complain(change.command,
                       "there is no such job. Use an id that `postrider job list` shows.");
      return ExitCode::data;
  }
  return ExitCode::software;
}

/// `apply` makes the change of one job.
template <class Apply>
ExitCode run_job_change(const JobChange& change, const Call<JobOptions>& options, Console& console,
                        Apply apply) {
  const auto& job = options.flags;
  const auto id = id_of(job.id, "a job");
  if (!id) return console.fail(change.command, id.error());
  Session session(options.database);
  if (const auto failed = session.open(Needs::store, console)) return *failed;
  const Operator who{operator_name(job.operator_name), job.reason};
  const Result<JobAnswer> answer =
      apply(*session.backend().job_operations(), DeliveryId(*id), who, session.deadline());
  if (!answer) return console.fail(change.command, answer.error());
  return tell(change, *answer, job, console);
}

}  // namespace

ExitCode run_job_list(const Call<JobOptions>& options, Console& console) {
  const auto filter = job_filter_of(options.flags);
  if (!filter) return console.fail("job list", filter.error());
  Session session(options.database);
  if (const auto failed = session.open(Needs::store, console)) return *failed;
  const auto page = find_jobs(*filter, options.flags, session);
  if (!page) return console.fail("job list", page.error());
  if (options.flags.json) {
    console.print(job_page_json(*page));
    return ExitCode::ok;
  }
  if (!page->jobs.empty()) console.print(jobs_text(page->jobs, console));
  if (page->jobs.empty() && !page->next) console.print("No jobs match.\n");
  if (page->next) {
    console.note(
        fmt::format("For the next page, use --after {}.\n", page->next->value().to_string()));
  }
  return ExitCode::ok;
}

ExitCode run_job_show(const Call<JobOptions>& options, Console& console) {
  const auto id = id_of(options.flags.id, "a job");
  if (!id) return console.fail("job show", id.error());
  Session session(options.database);
  if (const auto failed = session.open(Needs::store, console)) return *failed;
  const auto job = session.backend().job_operations()->job(DeliveryId(*id), session.deadline());
  if (!job) return console.fail("job show", job.error());
  if (!*job) {
    console.complain("job show",
                     "there is no such job. Use an id that `postrider job list` shows.");
    return ExitCode::data;
  }
  ListedDelivery listed;
  listed.delivery = (*job)->delivery;
  DeliveryFilter row;
  row.id = listed.delivery.id;
  const auto page =
      session.backend().operations()->deliveries(row, std::nullopt, session.deadline());
  if (!page) return console.fail("job show", page.error());
  listed.current = page->deliveries.empty() || page->deliveries.front().current;
  const auto reasons = Inspection(session).reasons_of(listed);
  if (!reasons) return console.fail("job show", reasons.error());
  auto json = shown_job_json(**job);
  json["reasons"] = reasons_json(*reasons);
  console.print(options.flags.json ? printed(json)
                                   : job_text(**job, console) + reasons_text(*reasons));
  return ExitCode::ok;
}

ExitCode run_job_cancel(const Call<JobOptions>& options, Console& console) {
  return run_job_change(
      {"job cancel", "was cancelled.", "can no longer be cancelled"}, options, console,
      [](JobOperations& operations, const DeliveryId& id, const Operator& who, Deadline deadline) {
        return operations.cancel(id, who, std::nullopt, deadline);
      });
}

ExitCode run_job_reschedule(const Call<JobOptions>& options, Console& console) {
  const auto due = due_of(options.flags.event.available_at, options.flags.event.delay);
  if (!due) return console.fail("job reschedule", due.error());
  return run_job_change(
      {"job reschedule", "was rescheduled.", "only a waiting job can be rescheduled"}, options,
      console,
      [&](JobOperations& operations, const DeliveryId& id, const Operator& who, Deadline deadline) {
        return operations.reschedule(id, *due, who, std::nullopt, deadline);
      });
}

}  // namespace postrider::cli
