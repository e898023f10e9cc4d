#include "features/jobs/job_view.hpp"

#include <algorithm>
#include <array>
#include <map>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/worker_version.hpp"
#include "config/duration.hpp"

namespace postrider::cli {
namespace {

using Json = nlohmann::ordered_json;

// The columns of a queue's job, in the order of a job's life.
struct JobCount {
  const char* name;
  std::int64_t JobCounts::*member;
  Style alarm;  // when it is not zero
};
constexpr std::array job_counts{
    JobCount{"due", &JobCounts::due, Style::plain},
    JobCount{"delayed", &JobCounts::delayed, Style::plain},
    JobCount{"dispatched", &JobCounts::dispatched, Style::plain},
    JobCount{"overdue", &JobCounts::overdue, Style::yellow},
    JobCount{"completed", &JobCounts::completed, Style::plain},
    JobCount{"failed", &JobCounts::failed, Style::red},
    JobCount{"discarded", &JobCounts::discarded, Style::plain},
    JobCount{"cancelled", &JobCounts::cancelled, Style::plain},
    JobCount{"retries", &JobCounts::retries, Style::plain},
    JobCount{"deaths", &JobCounts::deaths, Style::yellow},
    JobCount{"snoozes", &JobCounts::snoozes, Style::plain},
    JobCount{"interruptions", &JobCounts::interruptions, Style::plain},
};

std::optional<milliseconds> later(std::optional<milliseconds> a, std::optional<milliseconds> b) {
  if (!a || !b) return a ? a : b;
  return std::max(*a, *b);
}

Fields with_counts(Fields fields, const JobCounts& row) {
  for (const auto& [name, member, alarm] : job_counts)
    fields.add(name, row.*member).styled(row.*member == 0 ? Style::plain : alarm);
  fields.add("oldest_due_age_ms", row.oldest_due_age).shown_as(age_text(row.oldest_due_age));
  fields.add("oldest_dispatched_age_ms", row.oldest_dispatched_age)
      .shown_as(age_text(row.oldest_dispatched_age));
  return fields;
}

Fields count_fields(const JobCounts& row) {
  return with_counts(Fields().add("queue", row.queue).add("job", row.job), row);
}

// One queue with the sums of its jobs.
struct QueueRow {
  QueueState state;
  JobCounts counts;
};

std::vector<QueueRow> queue_rows(const JobStatus& status) {
  std::map<std::string, QueueRow> rows;
  for (const auto& state : status.queues)
    rows[state.queue].state = state;
  for (const auto& job : status.jobs) {
    auto& counts = rows[job.queue].counts;
    for (const auto& count : job_counts)
      counts.*count.member += job.*count.member;
    counts.oldest_due_age = later(counts.oldest_due_age, job.oldest_due_age);
    counts.oldest_dispatched_age = later(counts.oldest_dispatched_age, job.oldest_dispatched_age);
  }
  std::vector<QueueRow> sorted;
  for (auto& [name, row] : rows) {
    row.state.queue = name;
    sorted.push_back(std::move(row));
  }
  return sorted;
}

Fields state_fields(const QueueState& state) {
  const bool paused = state.paused_at.has_value();
  const auto rate = state.rate_limit.value_or(RateLimit());
  Fields fields;
  fields.add("queue", state.queue);
  fields.add("paused", paused)
      .shown_as(paused ? "paused" : "active")
      .styled(paused ? Style::yellow : Style::green);
  fields.add("paused_at", state.paused_at);
  fields.add("paused_by", state.paused_by).null_if(!paused);
  fields.add("reason", state.reason);
  fields.add("rate_limit", rate.limit).null_if(!state.rate_limit);
  fields.add("rate_period_ms", rate.period).null_if(!state.rate_limit);
  fields.add_column("rate", state.rate_limit ? rate_text(rate) : "");
  return fields;
}

Fields queue_fields(const QueueRow& row) {
  return with_counts(state_fields(row.state), row.counts);
}

Fields worker_fields(const ListedWorker& worker) {
  const auto& info = worker.info;
  const auto [version, stuck, waits_for_lock] = WorkerVersion::parse(info.version);
  Fields fields;
  fields.add("id", info.id);
  fields.add("name", info.name);
  fields.add("state", info.state)
      .styled(info.state == WorkerState::dead ? Style::red : Style::plain);
  fields.add("queues", info.queues).shown_as(fmt::format("{}", fmt::join(info.queues, ", ")));
  fields.add("running", worker.running);
  fields.add("last_seen_age_ms", worker.last_seen_age);
  fields.add("started_at", worker.started_at);
  fields.add("host", info.host);
  fields.add("pid", info.pid);
  fields.add("version", version);
  fields.add("stuck", stuck).styled(stuck > 0 ? Style::red : Style::plain);
  return fields;
}

}  // namespace

std::string rate_text(const RateLimit& rate_limit) {
  return fmt::format("{}/{}", rate_limit.limit, config::duration_text(rate_limit.period));
}

std::string job_status_text(const JobStatus& status, const Console& console) {
  std::string text;
  if (!status.jobs.empty()) {
    text = rows_table(
        status.jobs, count_fields,
        {"queue", "job", "due", "delayed", "dispatched", "overdue", "completed", "failed",
         "discarded", "cancelled", "retries", "deaths", "snoozes", "interruptions",
         "oldest_due_age_ms AS oldest due", "oldest_dispatched_age_ms AS oldest dispatched"},
        console);
  }
  for (const auto& queue : status.queues) {
    if (queue.paused_at) {
      text += fmt::format("queue {} is paused. See `postrider queue resume`.\n", queue.queue);
    }
    if (queue.rate_limit) {
      text += fmt::format("queue {} is limited to {}\n", queue.queue, rate_text(*queue.rate_limit));
    }
  }
  return text;
}

Json job_status_json(const JobStatus& status) {
  return {{"jobs", rows_json(status.jobs, count_fields)},
          {"queues", rows_json(status.queues, state_fields)}};
}

std::string queues_text(const JobStatus& status, const Console& console) {
  const auto rows = queue_rows(status);
  if (rows.empty()) return "";
  return rows_table(rows, queue_fields,
                    {"queue", "paused AS state", "rate", "due", "delayed", "dispatched", "failed",
                     "oldest_due_age_ms AS oldest due", "reason"},
                    console);
}

Json queues_json(const JobStatus& status) {
  return rows_json(queue_rows(status), queue_fields);
}

std::vector<std::string> queue_names(const JobStatus& status) {
  std::vector<std::string> names;
  for (const auto& row : queue_rows(status))
    names.push_back(row.state.queue);
  return names;
}

std::string workers_text(const std::vector<ListedWorker>& workers, const Console& console) {
  return rows_table(workers, worker_fields,
                    {"id", "name", "state", "queues", "running", "stuck",
                     "last_seen_age_ms AS last seen", "started_at", "host", "pid", "version"},
                    console);
}

Json workers_json(const std::vector<ListedWorker>& workers) {
  return rows_json(workers, worker_fields);
}

}  // namespace postrider::cli
