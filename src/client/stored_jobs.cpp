// Reads, cancels and reschedules jobs in an application's transaction.

#include <algorithm>
#include <charconv>
#include <limits>

#include <fmt/format.h>

#include "client/call.hpp"
#include "store/sql/jobs/job_rows.hpp"
#include "values/name_check.hpp"

namespace postrider {
namespace client {
namespace {

constexpr int max_listed_jobs = 1000;

/// Reads the columns `{job_info}`, of which the first three are for `read_jobs`.
JobInfo job_in(const store::Query& row) {
  JobInfo job;
  int column = 3;
  job.id = store::id_in<JobId>(row, column++).value_or(JobId());
  job.name = row.text(column++);
  job.queue = row.text(column++);
  job.status = parse_delivery_status(row.text(column++)).value_or(job.status);
  job.attempts = static_cast<int>(row.integer(column++));
  job.priority = static_cast<int>(row.integer(column++));
  job.error_code = row.text(column++);
  job.error_detail = row.text(column++);
  job.created_at = row.time(column++).value_or(Timestamp());
  job.run_at = row.time(column++).value_or(Timestamp());
  job.started_at = row.time(column++);
  job.finished_at = row.time(column++);
  job.payload = row.text(column++);
  job.result = row.optional_text(column++);
  if (const auto percent = row.optional_integer(column++)) job.percent = static_cast<int>(*percent);
  job.note = row.text(column);
  return job;
}

/// Finds none without the table or the privilege. PostgreSQL is asked first, because an error would
/// end its transaction.
void read_errors(store::Session& session, std::span<const Uuid> ids, std::vector<JobInfo>& jobs) {
  if (session.dialect() == store::Dialect::postgres) {
    auto readable = statement(session, "job_errors_readable");
    if (!store::first_integer(readable).value()) return;
  }
  auto rows = statement(session, "job_errors");
  rows.bind_ids(":ids", ids);
  while (rows.next()) {
    const auto job =
        std::ranges::find(jobs, store::id_in<JobId>(rows, 0).value_or(JobId()), &JobInfo::id);
    if (job == jobs.end()) continue;
    job->errors.push_back({static_cast<int>(rows.integer(1)),
                           rows.time(2).value_or(Timestamp()),
                           rows.text(3),
                           rows.text(4),
                           {rows.text(5), rows.text(6), rows.text(7)}});
  }
  const auto read = rows.result();
  if (!read && read.error().code != ErrorCode::schema_mismatch &&
      read.error().code != ErrorCode::permission_denied)
    throw Exception(read.error());
  for (auto& job : jobs)
    std::ranges::sort(job.errors, {},
                      [](const auto& each) { return std::pair(each.failed_at, each.attempt); });
}

JobList read_jobs(store::Session& session, store::Query& rows, int limit) {
  JobList page;
  std::vector<Uuid> with_errors;
  std::string cursor;
  while (rows.next()) {
    if (std::ssize(page.jobs) == limit) {
      page.next = cursor;
      continue;
    }
    cursor = fmt::format("{}:{}", rows.integer(0), rows.text(1));
    page.jobs.push_back(job_in(rows));
    if (rows.integer(2) > 0) with_errors.push_back(page.jobs.back().id.value());
  }
  rows.result().value();
  if (!with_errors.empty()) read_errors(session, with_errors, page.jobs);
  return page;
}

std::optional<JobInfo> read_job(store::Session& session, const JobId& id) {
  auto page = read_jobs(session, statement(session, "job_read").bind_id(":id", id.value()), 1);
  if (page.jobs.empty()) return std::nullopt;
  return std::move(page.jobs.front());
}

void bind_cursor(store::Query& rows, const std::optional<std::string>& after) {
  auto seq = std::numeric_limits<std::int64_t>::max();
  if (after) {
    const auto read = std::from_chars(after->data(), after->data() + after->size(), seq);
    if (read.ec != std::errc() || *read.ptr != ':')
      refuse("after is not a cursor. Give the `next` of the previous page.");
    rows.bind(":route", std::string_view(read.ptr + 1));
  }
  rows.bind(":seq", seq);
}

/// The row that stands for a job now.
struct LockedJob {
  Uuid row;
  std::optional<DeliveryStatus> status;
  Timestamp now;
};

LockedJob lock_job(store::Session& session, const JobId& id) {
  LockedJob job{store::jobs::latest_row(session, id)->value(), {}, {}};
  auto row = statement(session, "job_lock");
  if (row.bind_id(":id", job.row).next()) {
    job.status = parse_delivery_status(row.text(0));
    job.now = row.time(1).value_or(Timestamp());
  }
  row.result().value();
  return job;
}

bool move_job(const Transaction& tx, const JobId& id, const DueTime& due) {
  auto& session = session_of(tx);
  const auto job = lock_job(session, id);
  if (job.status != DeliveryStatus::pending) return false;
  auto row = session.named("jobs_reschedule");
  row.bind_id(":id", job.row).bind(":available_at", due.at.value_or(job.now + due.in));
  row.run().value();
  return true;
}

std::string state_of(const JobInfo& job) {
  return fmt::format("the job {} {} is {}{}", job.name, job.id.value().to_string(),
                     to_string(job.status),
                     job.error_code.empty() ? "" : " with the code " + job.error_code);
}

}  // namespace
}  // namespace client

const std::string& JobInfo::required_result() const {
  if (result) return *result;
  throw Exception({ErrorCode::not_found, Disposition::reject,
                   client::state_of(*this) + ", and has no result. Check its status first.", "job",
                   ""});
}

std::optional<JobInfo> get_job(const Transaction& tx, const JobId& id) {
  return client::read_job(client::reading_of(tx).session, id);
}

JobList list_jobs(const Transaction& tx, const JobQuery& query) {
  if (query.limit < 1 || query.limit > client::max_listed_jobs)
    client::refuse(fmt::format("limit is {}. Give 1 to {}.", query.limit, client::max_listed_jobs));
  for (const auto* text : {&query.queue, &query.name, &query.key, &query.after}) {
    if (*text) check_name("a filter of list_jobs", **text, JobPolicy::most_key_bytes).value();
  }
  auto& session = client::reading_of(tx).session;
  auto rows = client::statement(session, "job_list");
  client::bind_cursor(rows, query.after);
  rows.bind_if(":queue", query.queue).bind_if(":job", query.name).bind_if(":key", query.key);
  if (query.status) rows.bind(":status", to_string(*query.status));
  return client::read_jobs(session, rows.bind(":limit", query.limit + 1), query.limit);
}

JobInfo wait_for_job(const Transaction& connection, const JobId& id, SaturatedDuration timeout) {
  std::optional<JobInfo> job;
  const auto has_finished = [&](store::Session& session) {
    job = client::read_job(session, id);
    if (job) return job->is_finished();
    throw Exception({ErrorCode::not_found, Disposition::reject,
                     fmt::format("there is no job {}. Check that its transaction has committed, "
                                 "and that it was not purged.",
                                 id.value().to_string()),
                     "job", ""});
  };
  if (client::poll("wait_for_job", connection, timeout, has_finished)) return *std::move(job);
  throw Exception({ErrorCode::timeout, Disposition::retry,
                   fmt::format("{} after {} ms. Check that a worker serves the queue {}.",
                               client::state_of(*job), timeout.count(), job->queue),
                   "job", ""});
}

bool cancel_job(const Transaction& tx, const JobId& id) {
  auto& session = client::session_of(tx);
  const auto job = client::lock_job(session, id);
  if (job.status != DeliveryStatus::pending && job.status != DeliveryStatus::dispatched)
    return false;
  session.named("jobs_cancel").bind_id(":id", job.row).bind(":now", job.now).run().value();
  return true;
}

bool reschedule_job(const Transaction& tx, const JobId& id, SaturatedDuration delay) {
  return client::move_job(tx, id, *client::due_of(delay, std::nullopt));
}

bool reschedule_job(const Transaction& tx, const JobId& id,
                    std::chrono::system_clock::time_point at) {
  return client::move_job(tx, id, *client::due_of(std::nullopt, at));
}

}  // namespace postrider
