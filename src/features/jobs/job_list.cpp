#include "features/jobs/job_list.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/utf8.hpp"
#include "cli/api_call.hpp"
#include "features/common/paging.hpp"
#include "features/jobs/job_view.hpp"
#include "features/jobs/owed_jobs.hpp"

namespace postrider::cli {
namespace {

constexpr std::int64_t default_job_page = 100;
constexpr std::size_t max_listed_causes = 100;
constexpr std::size_t preview_bytes = 200;
constexpr std::size_t preview_cell_bytes = 60;

void add_preview(Fields& fields, const char* name, const std::string& text) {
  fields.add_or_null(name, clean_text(utf8_prefix(text, preview_bytes), preview_bytes))
      .shown_as(clean_text(utf8_prefix(text, preview_cell_bytes), preview_cell_bytes));
}

Result<void> add_previews(Fields& fields, const JobDetail& job, Tables& tables) {
  const auto payload = POSTRIDER_TRY(
      tables.first<std::string>("event_start", {{":seq", job.delivery.event_seq.value()}}));
  add_preview(fields, "payload_preview", payload.value_or(""));
  std::optional<std::string> stored;
  if (job.delivery.attempts > 0) {
    stored = POSTRIDER_TRY(tables.first<std::string>(
        "job_latest_error_message", {{":id", job.delivery.id.value().to_string()}}));
  }
  const auto message = stored.value_or("");
  add_preview(fields, "error_message", message.substr(0, message.find('\n')));
  return {};
}

void print_causes(const std::vector<Fields>& rows, std::size_t unlisted, const JobMatches& matches,
                  Console& console) {
  if (!rows.empty()) {
    console.print(Fields::table(rows,
                                {"cause", "jobs", "job", "failure_code AS code",
                                 "failure_detail AS detail", "error_message AS error"},
                                console));
    if (unlisted > 0) console.note(fmt::format("Rarer causes that are not shown: {}.\n", unlisted));
    console.note(
        "To retry a group, run `postrider job retry --cause CAUSE` with the same filters.\n");
  } else if (matches.next.empty()) {
    console.print("No failed jobs match.\n");
  }
  if (matches.next.empty()) return;
  console.note(
      fmt::format("The count stopped after {}. ", counted(std::ssize(matches.jobs), "failed job")));
  note_next_page(matches.next, console);
}

CommandResult list_causes(const Call<JobSearchOptions>& call, const Session& session,
                          Console& console) {
  auto tables = tables_of(session);
  const auto limit = call.flags.limit ? static_cast<std::size_t>(*call.flags.limit) : most_listed;
  const auto matches = POSTRIDER_TRY(find_jobs(call, JobAction::list, limit, tables, console));
  auto rows = matches.causes.rows(may_read_messages(call));
  const auto all = rows.size();
  rows.resize(std::min(all, max_listed_causes));
  if (call.flags.json) {
    nlohmann::ordered_json json{{"matched", matches.jobs.size()}};
    auto& causes = json["causes"] = nlohmann::ordered_json::array();
    for (const auto& row : rows)
      causes.push_back(row.json());
    add_search_json(matches, json);
    console.print(printed(json));
  } else {
    print_causes(rows, all - rows.size(), matches, console);
  }
  return ExitCode::ok;
}

}  // namespace

void JobListing::add_to(nlohmann::ordered_json& json) const {
  auto& jobs = json["jobs"] = nlohmann::ordered_json::array();
  for (const auto& row : rows)
    jobs.push_back(row.json());
  add_search_json(matches, json);
}

void JobListing::print(Console& console) const {
  if (!rows.empty() && has_previews) {
    console.print(Fields::table(rows,
                                {"id", "queue", "job", "key", "status", "attempts",
                                 "payload_preview AS payload", "error_message AS error"},
                                console));
  } else if (!rows.empty()) {
    console.print(jobs_table(rows, console));
  } else if (matches.next.empty()) {
    console.print("No jobs match.\n");
  }
  if (matches.cut == "timeout")
    console.note(fmt::format("The search stopped after {}% of the jobs. ", matches.percent));
  note_next_page(matches.next, console);
}

Result<std::vector<JobDetail>> details_of(std::span<const FoundJob> jobs, const Session& session) {
  std::vector<JobDetail> details;
  if (jobs.empty()) return details;
  JobFilter filter;
  for (const auto& job : jobs)
    filter.rows.push_back(job.row);
  auto tables = tables_of(session);
  auto owed = POSTRIDER_TRY(find_owed_jobs(tables, filter.rows));
  auto page = POSTRIDER_TRY(session.backend().job_operations()->jobs(filter, session.deadline()));
  std::map<DeliveryId, JobDetail*> by_row;
  for (auto* const found : {&owed, &page.jobs}) {
    for (auto& detail : *found)
      by_row[detail.delivery.id] = &detail;
  }
  for (const auto& job : jobs) {
    if (auto* const detail = by_row[job.row]) details.push_back(std::move(*detail));
  }
  return details;
}

Result<JobListing> list_jobs(const Call<JobSearchOptions>& call, const Session& session,
                             Console& console) {
  const auto& options = call.flags;
  auto tables = tables_of(session);
  const auto limit = static_cast<std::size_t>(options.limit.value_or(default_job_page));
  JobListing listing;
  listing.matches = POSTRIDER_TRY(find_jobs(call, JobAction::list, limit, tables, console));
  listing.has_previews = options.preview || options.payload_contains || options.error_contains;
  const auto details = POSTRIDER_TRY(details_of(listing.matches.jobs, session));
  for (const auto& job : details) {
    auto& fields = listing.rows.emplace_back(job_fields(job));
    if (listing.has_previews) POSTRIDER_TRY(add_previews(fields, job, tables));
  }
  return listing;
}

CommandResult run_job_list(const Call<JobSearchOptions>& options, Console& console) {
  const auto session = POSTRIDER_TRY(open_session(options, console));
  if (options.flags.by_cause) return list_causes(options, session, console);
  const auto listing = POSTRIDER_TRY(list_jobs(options, session, console));
  if (options.flags.json) {
    nlohmann::ordered_json json;
    listing.add_to(json);
    console.print(printed(json));
  } else {
    listing.print(console);
  }
  return ExitCode::ok;
}

CommandResult run_job_search_for_api(const Call<JobSearchOptions>& options, Console& console) {
  POSTRIDER_TRY(record_api_call("job_search", described_filter(options.flags), options, console));
  auto with_previews = options;
  with_previews.flags.preview = true;
  return run_job_list(with_previews, console);
}

}  // namespace postrider::cli
