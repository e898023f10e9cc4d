// `job retry`, `job discard`, `job rerun`, and `job cancel` of many jobs.

#include <algorithm>
#include <set>
#include <span>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "cli/api_call.hpp"
#include "cli/bulk_change.hpp"
#include "cli/given.hpp"
#include "features/common/named_ids.hpp"
#include "features/events/successors.hpp"
#include "features/jobs/job_batches.hpp"
#include "features/jobs/job_list.hpp"
#include "features/jobs/job_view.hpp"
#include "features/jobs/owed_jobs.hpp"
#include "features/jobs/route_reruns.hpp"

namespace postrider::cli {
namespace {

// This bounds the memory of one command to about 50 MB.
constexpr std::int64_t max_changed_jobs = 1'000'000;
constexpr std::size_t shown_jobs = 20;

struct BulkAction {
  JobAction action;
  const char* question;  // like `done`, a format string that takes the number of jobs
  const char* done;
  const char* applies_to;
  std::size_t batch_rows;  // of one transaction
};

constexpr BulkAction bulk_retry{JobAction::retry, "retry {}?", "Retried {}.",
                                "Only a job that has failed or waits for a retry can be retried.",
                                500};
constexpr BulkAction bulk_cancel{JobAction::cancel, "cancel {}?", "Cancelled {}.",
                                 "Only a job that waits or runs can be cancelled.", 500};
constexpr BulkAction bulk_discard{JobAction::discard, "discard {}?", "Discarded {}.",
                                  "Only a job that has failed can be discarded.", 500};
constexpr BulkAction bulk_rerun{
    JobAction::rerun, "run {} again?", "Enqueued {} again.",
    "Only a completed, cancelled or discarded job can run again; retry a failed one.", 100};

std::string counted_jobs(std::size_t count) {
  return counted(static_cast<std::int64_t>(count), "job");
}

/// Returns what is wrong with the selection, or an empty string.
std::string selection_fault(const JobSearchOptions& options) {
  bool selects = options.all || !options.all_ids().empty();
  for (const auto& [name, value] : options.filters()) {
    // An unset shell variable would select more than was meant.
    if (*value && (*value)->empty()) return fmt::format("--{} is empty. Give it a value.", name);
    selects = selects || value->has_value();
  }
  return selects ? "" : "no jobs are selected. Specify ids, a filter or --all.";
}

class JobsChange final : public BulkChange {
 public:
  JobsChange(const BulkAction& action, const Call<JobSearchOptions>& call, const Session& session,
             Console& console)
      : action_(action), call_(call), options_(call.flags), session_(session), console_(console) {
    const auto ids = options_.all_ids();
    if (!options_.batches.batch) named_ = std::set(ids.begin(), ids.end()).size();
  }

  CommandResult run() {
    return run_bulk_change(*this,
                           {!options_.yes && named_ == 0, options_.dry_run, options_.json,
                            named_ == 0 && !call_.api_caller.empty()},
                           console_);
  }

 private:
  Result<std::size_t> find() override {
    auto tables = tables_of(session_);
    const auto limit = std::min(options_.limit.value_or(max_changed_jobs), max_changed_jobs);
    matches_ = POSTRIDER_TRY(
        find_jobs(call_, action_.action, static_cast<std::size_t>(limit), tables, console_));
    if (action_.action == JobAction::retry && !options_.batches.batch)
      successors_ = count_successors(failed_jobs(), session_);
    if (action_.action == JobAction::rerun && !matches_.jobs.empty())
      POSTRIDER_TRY(route_reruns_.plan(matches_.jobs));
    return matches_.jobs.size();
  }

  [[nodiscard]] std::vector<RetriedLetter> failed_jobs() const {
    std::vector<RetriedLetter> letters;
    for (const auto& job : matches_.jobs) {
      if (job.status == DeliveryStatus::failed) letters.push_back({job.event_seq, job.row});
    }
    return letters;
  }

  [[nodiscard]] std::string warning() const override { return successors_.warning(); }

  Result<std::string> preview() override {
    const auto first = std::span(matches_.jobs).first(std::min(matches_.jobs.size(), shown_jobs));
    const auto details = POSTRIDER_TRY(details_of(first, session_));
    return jobs_text(details, console_) + counted_jobs(matches_.jobs.size()) + " in total.\n";
  }

  [[nodiscard]] std::string question() const override {
    return fmt::format(fmt::runtime(action_.question), counted_jobs(matches_.jobs.size()));
  }

  Result<std::size_t> change_from(std::size_t first) override {
    const Operator who{operator_name(options_.operator_name), options_.reason,
                       described_filter(options_)};
    if (first == 0 && action_.action == JobAction::rerun) {
      const auto ordered = POSTRIDER_TRY(route_reruns_.rerun_ordered(who));
      add(ordered, 0);
    }
    const auto rest = std::span<const FoundJob>(matches_.jobs).subspan(first);
    const auto batch = rest.first(std::min(rest.size(), action_.batch_rows));
    const auto changes = POSTRIDER_TRY(change_jobs(action_.action, batch, who, session_));
    add(changes, batch.size());
    return batch.size();
  }

  CliResult<void> report(BulkEnd end) override {
    if (end == BulkEnd::no_match) return print("No jobs match.");
    if (end == BulkEnd::dry_run) return print("");
    if (end != BulkEnd::complete) stop(end == BulkEnd::error ? "error" : "timeout");
    return print(fmt::format(fmt::runtime(action_.done), counted_jobs(total_.changed)));
  }

  void add(const JobChanges& changes, std::size_t tried) {
    tried_ += tried;
    total_.changed += changes.changed;
    total_.key_taken += changes.key_taken;
    total_.erased += changes.erased;
    if (named_ > 0) new_ids_.append_range(changes.new_ids);
    total_.successors.insert_range(changes.successors);
    follow_replaced_cursor();
  }

  void stop(std::string_view why) {
    matches_.cut = why;
    if (named_ > 0) return;
    matches_.next = tried_ == 0 ? options_.after : matches_.cursor_after(matches_.jobs[tried_ - 1]);
    follow_replaced_cursor();
  }

  // A cursor must name a row that still exists.
  void follow_replaced_cursor() {
    const auto row = matches_.next.substr(0, matches_.next.find('~'));
    if (const auto found = total_.successors.find(row); found != total_.successors.end())
      matches_.next.replace(0, row.size(), found->second);
  }

  [[nodiscard]] std::string why_skipped() const {
    std::vector<std::string> sentences;
    const auto explain = [&](std::size_t count, std::string_view why) {
      if (count > 0) sentences.push_back(fmt::format("Skipped {}{}", counted_jobs(count), why));
    };
    explain(named_ - std::min(named_, matches_.jobs.size() + matches_.of_sagas),
            fmt::format(", unknown or not selected. {}", action_.applies_to));
    explain(matches_.of_sagas, " of unfinished sagas. Use `postrider saga cancel` for those.");
    explain(total_.key_taken, ", because an open job has the same unique key.");
    explain(total_.erased, " whose payload was erased.");
    explain(tried_ - std::min(tried_, total_.changed + total_.key_taken + total_.erased),
            " that changed in the meantime, or had been asked to stop before.");
    return fmt::format("{}", fmt::join(sentences, " "));
  }

  [[nodiscard]] BatchList batch_list() const {
    BatchList list(action_.batch_rows);
    for (const auto& job : matches_.jobs)
      list.add(job.row.value().to_string());
    return list;
  }

  CliResult<void> print(const std::string& summary) {
    const auto skipped = why_skipped();
    if (named_ > 0 && matches_.jobs.empty() && call_.api_caller.empty())
      return Failure(ExitCode::data, skipped);
    if (options_.json) {
      nlohmann::ordered_json json{{"matched", matches_.jobs.size()}, {"changed", total_.changed}};
      if (!skipped.empty()) json["detail"] = skipped;
      if (action_.action == JobAction::rerun && named_ > 0) json["new_ids"] = new_ids_;
      if (options_.batches.lists) json["batches"] = batch_list().batches();
      successors_.add_to(json);
      add_search_json(matches_, json);
      console_.print(printed(json));
      return {};
    }
    for (const auto& line : {summary, skipped}) {
      if (!line.empty()) console_.print(line + "\n");
    }
    for (const auto& id : new_ids_)
      console_.print(fmt::format("The new job is {}.\n", id));
    if (!matches_.next.empty()) {
      console_.print(fmt::format("More jobs may match. To continue, add --after {}.\n",
                                 harmless(matches_.next)));
    }
    return {};
  }

  const BulkAction& action_;
  const Call<JobSearchOptions>& call_;
  const JobSearchOptions& options_;
  const Session& session_;
  Console& console_;
  std::size_t named_ = 0;  // different ids on the command line
  JobMatches matches_;
  Successors successors_;
  RouteReruns route_reruns_{session_};
  std::size_t tried_ = 0;
  JobChanges total_;
  std::vector<std::string> new_ids_;
};

Result<void> check_jobs_exist(const Session& session, std::vector<std::string> given) {
  std::vector<DeliveryId> ids;
  ids.reserve(given.size());
  for (const auto& each : given)
    ids.emplace_back(POSTRIDER_TRY(id_of(each, "a job")));
  auto tables = tables_of(session);
  std::set<Uuid> owed;
  for (const auto& job : POSTRIDER_TRY(find_owed_jobs(tables, ids)))
    owed.insert(job.first_id.value());
  std::erase_if(given, [&](const auto& each) { return owed.contains(*id_of(each, "a job")); });
  return check_ids_exist(session, given, "job list");
}

CommandResult run_bulk(const BulkAction& action, const Call<JobSearchOptions>& options,
                       Console& console) {
  if (const auto fault = selection_fault(options.flags); !fault.empty())
    return Failure(ExitCode::usage, fault);
  // A count alone tells whether a payload or an error contains a text.
  if (!options.api_caller.empty() && !options.flags.batches.batch &&
      (options.flags.payload_contains || options.flags.error_contains || options.flags.cause)) {
    POSTRIDER_TRY(record_api_call("job_search", described_filter(options.flags), options, console));
  }
  const auto session = POSTRIDER_TRY(open_session(options, console));
  // The API reports how many of its ids it has skipped, as a page may show rows that are gone.
  if (options.api_caller.empty()) POSTRIDER_TRY(check_jobs_exist(session, options.flags.all_ids()));
  return JobsChange(action, options, session, console).run();
}

}  // namespace

CommandResult run_job_retry(const Call<JobSearchOptions>& options, Console& console) {
  return run_bulk(bulk_retry, options, console);
}

CommandResult run_job_discard(const Call<JobSearchOptions>& options, Console& console) {
  return run_bulk(bulk_discard, options, console);
}

CommandResult run_job_rerun(const Call<JobSearchOptions>& options, Console& console) {
  return run_bulk(bulk_rerun, options, console);
}

CommandResult run_jobs_cancel(const Call<JobSearchOptions>& options, Console& console) {
  return run_bulk(bulk_cancel, options, console);
}

}  // namespace postrider::cli
