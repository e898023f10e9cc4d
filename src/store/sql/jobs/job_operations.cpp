#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include <postrider/job_operations.hpp>

#include "store/common/hooks_codec.hpp"
#include "store/common/strings_codec.hpp"
#include "store/sql/audit.hpp"
#include "store/sql/jobs/job_rows.hpp"
#include "store/sql/jobs/job_writer.hpp"
#include "store/sql/outbox/counts.hpp"
#include "store/sql/rows.hpp"

namespace postrider::store::jobs {
namespace {

/// How often an enqueue is tried whose unique key is taken and free again by turns.
constexpr int max_enqueue_tries = 10;

/// Lists of jobs go from the greatest id to the least.
Uuid list_start(const JobFilter& filter) {
  std::array<std::uint8_t, 16> greatest{};
  greatest.fill(0xff);
  return filter.after ? filter.after->value() : Uuid(greatest);
}

int number(const Query& row, int column) {
  return static_cast<int>(row.integer(column));
}

/// The columns of jobs_list and jobs_show.
JobDetail read_job_detail(const Query& row) {
  JobDetail job;
  job.delivery = read_delivery_columns(row).delivery;
  int column = delivery_columns;
  job.job = row.text(column++);
  job.queue = row.text(column++);
  job.transport = parse_job_transport(row.text(column++)).value_or(job.transport);
  job.priority = number(row, column++);
  job.serial_key = row.optional_text(column++);
  job.serial_limit = number(row, column++);
  job.unique_key = row.optional_text(column++);
  job.on_worker_death = parse_on_worker_death(row.text(column++)).value_or(job.on_worker_death);
  job.max_deaths = number(row, column++);
  job.timeout_limit = milliseconds(row.integer(column++));
  job.deaths = number(row, column++);
  job.snoozes = number(row, column++);
  job.interruptions = number(row, column++);
  job.worker = id_in<WorkerId>(row, column++);
  job.worker_name = row.text(column++);
  job.worker_host = row.text(column++);
  job.cancel_requested_at = row.time(column++);
  if (!row.is_null(column)) job.percent = number(row, column);
  ++column;
  job.note = row.text(column++);
  job.checkpoint_bytes = row.optional_integer(column++).value_or(0);
  job.event_type = row.text(column++);
  job.aggregate = aggregate_in(row, column);
  column += 2;
  job.created_at = row.time(column++).value_or(Timestamp());
  job.first_id = id_in<DeliveryId>(row, column++).value_or(job.delivery.id);
  job.fairness_key = row.optional_text(column++);
  job.expires_at = row.time(column++);
  if (!row.is_null(column)) {
    if (auto hooks = decode_hooks(row.text(column))) job.hooks = std::move(hooks).value();
  }
  return job;
}

JobFailure read_failure(const Query& row) {
  JobFailure failure;
  failure.dispatch_id = id_in<DispatchId>(row, 0).value_or(DispatchId());
  failure.attempt = number(row, 1);
  failure.failed_at = row.time(2).value_or(Timestamp());
  failure.code = row.text(3);
  failure.detail = row.text(4);
  failure.worker = id_in<WorkerId>(row, 5);
  failure.generation = number(row, 6);
  return failure;
}

ListedWorker read_listed_worker(const Query& row, Timestamp now) {
  ListedWorker worker;
  worker.info.id = id_in<WorkerId>(row, 0).value_or(WorkerId());
  worker.info.name = row.text(1);
  worker.info.host = row.text(2);
  worker.info.pid = row.integer(3);
  worker.info.version = row.text(4);
  if (auto queues = decode_strings(row.text(5))) worker.info.queues = std::move(queues).value();
  worker.info.state = parse_worker_state(row.text(6)).value_or(WorkerState::dead);
  worker.started_at = row.time(7).value_or(Timestamp());
  worker.last_seen_age = age_in(row, 8, now).value_or(milliseconds::zero());
  worker.running = row.integer(9);
  return worker;
}

Timestamp due_at(const DueTime& due, Timestamp now) {
  return due.at.value_or(now + due.in);
}

Result<JobPage> show_jobs(Connection& connection, const std::vector<DeliveryId>& ids) {
  std::vector<Uuid> wanted(ids.size());
  std::ranges::transform(ids, wanted.begin(), [](const DeliveryId& id) { return id.value(); });
  auto rows = connection.named("jobs_show");
  auto found = rows.bind_ids(":ids", wanted).all(read_job_detail);
  if (!found) return found.error();
  return JobPage{std::move(found).value(), std::nullopt};
}

Result<std::optional<DeliveryId>> list_bound(Connection& connection, const JobFilter& filter) {
  auto row = connection.named("jobs_bound");
  row.bind_id(":after", list_start(filter));
  row.bind(":examine", static_cast<std::int64_t>(filter.examine) - 1);
  std::optional<DeliveryId> bound;
  if (row.next()) bound = id_in<DeliveryId>(row, 0);
  if (auto read = row.result(); !read) return read.error();
  return bound;
}

Result<JobPage> list_jobs(Connection& connection, const JobFilter& filter,
                          const std::optional<DeliveryId>& last) {
  auto rows = connection.named("jobs_list");
  rows.bind_id(":after", list_start(filter)).bind_id(":last", last ? last->value() : Uuid());
  rows.bind_if(":queue", filter.queue).bind_if(":job", filter.job);
  if (filter.status) rows.bind(":status", to_string(*filter.status));
  rows.bind(":limit", static_cast<std::int64_t>(filter.limit) + 1);
  JobPage page;
  page.next = last;
  while (rows.next()) {
    if (page.jobs.size() == filter.limit) {
      page.next = page.jobs.back().delivery.id;
      break;
    }
    page.jobs.push_back(read_job_detail(rows));
  }
  if (auto read = rows.result(); !read) return read.error();
  return page;
}

Result<std::optional<DeliveryStatus>> status_of_job(Connection& connection, const DeliveryId& id) {
  auto row = connection.named("jobs_show_status");
  row.bind_id(":id", id.value());
  std::optional<DeliveryStatus> status;
  while (row.next())
    status = parse_delivery_status(row.text(0));
  if (auto read = row.result(); !read) return read.error();
  return status;
}

template <class Bind>
Result<JobAnswer> change_job(Connection& connection, const DeliveryId& id,
                             std::optional<Timestamp> now, Deadline deadline, const AuditLine& line,
                             std::string_view statement, Bind bind) {
  return connection.write_at(now, deadline, [&](Timestamp at) -> Result<JobAnswer> {
    const auto latest = latest_row(connection, id);
    if (!latest) return latest.error();
    auto row = connection.named(statement);
    bind(row.bind_id(":id", latest->value()), at);
    if (auto done = row.run(); !done) return done.error();
    const bool changed = connection.changes() > 0;
    const auto status = status_of_job(connection, *latest);
    if (!status) return status.error();
    if (!*status) return JobAnswer{};
    if (!changed) return JobAnswer{JobAnswer::Kind::refused, *status};
    if (auto done = write_audit(connection, line, at); !done) return done.error();
    return JobAnswer{JobAnswer::Kind::changed, *status};
  });
}

template <class Bind>
Result<bool> change_queue(Connection& connection, std::optional<Timestamp> now, Deadline deadline,
                          const AuditLine& line, std::string_view statement, Bind bind) {
  if (auto checked = check_queue_name(line.object); !checked) return checked.error();
  return change_with_audit(connection, line, now, deadline, [&](Timestamp at) -> Result<bool> {
    const auto known = connection.named("queues_insert").bind(":queue", line.object).run();
    if (!known) return known.error();
    auto row = connection.named(statement);
    bind(row.bind(":queue", line.object), at);
    return connection.changed_by(row);
  });
}

}  // namespace
}  // namespace postrider::store::jobs

namespace postrider {

Result<JobStatus> JobOperations::status(std::optional<Timestamp> now, Deadline deadline) {
  return store::count_job_status(*reader_, {now, std::nullopt}, deadline);
}

Result<JobStatus> JobOperations::bounded_status(std::int64_t exact_rows, Deadline deadline) {
  return store::count_job_status(*reader_, {std::nullopt, exact_rows}, deadline);
}

Result<JobPage> JobOperations::jobs(const JobFilter& filter, Deadline deadline) {
  if (auto checked = check(filter); !checked) return checked.error();
  return reader_->read(deadline, [&]() -> Result<JobPage> {
    if (!filter.rows.empty()) return store::jobs::show_jobs(*reader_, filter.rows);
    const auto last = store::jobs::list_bound(*reader_, filter);
    if (!last) return last.error();
    return store::jobs::list_jobs(*reader_, filter, *last);
  });
}

Result<std::optional<JobDetail>> JobOperations::job(const DeliveryId& id, Deadline deadline) {
  return reader_->read(deadline, [&]() -> Result<std::optional<JobDetail>> {
    const auto latest = store::jobs::latest_row(*reader_, id);
    auto page = latest ? store::jobs::show_jobs(*reader_, {*latest}) : latest.error();
    if (!page) return page.error();
    std::optional<JobDetail> found;
    if (page->jobs.empty()) return found;
    found = std::move(page->jobs.front());
    auto failures = reader_->named("jobs_failures");
    failures.bind_id(":id", id.value());
    while (failures.next())
      found->failures.push_back(store::jobs::read_failure(failures));
    if (auto read = failures.result(); !read) return read.error();
    return found;
  });
}

Result<std::vector<ListedWorker>> JobOperations::workers(bool ended, std::optional<Timestamp> now,
                                                         Deadline deadline) {
  return reader_->read_at(now, deadline, [&](Timestamp at) -> Result<std::vector<ListedWorker>> {
    auto rows = reader_->named("workers_list");
    rows.bind(":ended", std::int64_t{ended});
    rows.bind(":limit", static_cast<std::int64_t>(most_workers));
    return rows.all(
        [&](const store::Query& row) { return store::jobs::read_listed_worker(row, at); });
  });
}

Result<EnqueueAnswer> JobOperations::enqueue(const EnqueueRequest& request, const Operator& who,
                                             std::optional<Timestamp> now, Deadline deadline) {
  if (auto checked = check(request); !checked) return checked.error();
  auto event = request.event;
  const auto insert = [&](Timestamp at) -> Result<EnqueueAnswer> {
    const store::JobOverrides overrides{.now = at, .id = ids_.next()};
    event.id = request.event.id ? *request.event.id : EventId(ids_.next());
    auto made = store::jobs::write_jobs(*writer_, request, {&event, 1}, overrides);
    if (!made || !made->inserted) return made;
    const store::AuditLine line{who, "job_enqueue", made->delivery_id.value().to_string(),
                                request.policy.queue + " " + request.policy.job};
    if (auto done = store::write_audit(*writer_, line, at); !done) return done.error();
    return made;
  };
  for (int tries = 1;; ++tries) {
    auto answer = writer_->write_at(now, deadline, insert);
    // Another writer has taken the unique key since it was looked up. The next try finds its job.
    const bool outrun = !answer && answer.error().code == ErrorCode::already_exists;
    if (!outrun || tries == store::jobs::max_enqueue_tries) return answer;
  }
}

Result<JobAnswer> JobOperations::cancel(const DeliveryId& id, const Operator& who,
                                        std::optional<Timestamp> now, Deadline deadline) {
  auto answer = store::jobs::change_job(
      *writer_, id, now, deadline, {who, "job_cancel", id.value().to_string()}, "jobs_cancel",
      [](store::Query& row, Timestamp at) { row.bind(":now", at); });
  // Still dispatched: its worker is asked now, or was before.
  if (answer && answer->status == DeliveryStatus::dispatched) {
    answer->kind = JobAnswer::Kind::requested;
  }
  return answer;
}

Result<JobAnswer> JobOperations::reschedule(const DeliveryId& id, const DueTime& due,
                                            const Operator& who, std::optional<Timestamp> now,
                                            Deadline deadline) {
  if (auto checked = check(due); !checked) return checked.error();
  return store::jobs::change_job(*writer_, id, now, deadline,
                                 {who, "job_reschedule", id.value().to_string()}, "jobs_reschedule",
                                 [&](store::Query& row, Timestamp at) {
                                   row.bind(":available_at", store::jobs::due_at(due, at));
                                 });
}

Result<bool> JobOperations::queue_pause(const std::string& queue, const Operator& who,
                                        std::optional<Timestamp> now, Deadline deadline) {
  return store::jobs::change_queue(*writer_, now, deadline, {who, "queue_pause", queue},
                                   "queues_pause", [&](store::Query& row, Timestamp at) {
                                     row.bind(":now", at);
                                     row.bind(":paused_by", who.name).bind(":reason", who.reason);
                                   });
}

Result<bool> JobOperations::queue_resume(const std::string& queue, const Operator& who,
                                         std::optional<Timestamp> now, Deadline deadline) {
  return store::jobs::change_queue(*writer_, now, deadline, {who, "queue_resume", queue},
                                   "queues_resume", [](store::Query&, Timestamp) {});
}

Result<bool> JobOperations::queue_limit(const std::string& queue,
                                        const std::optional<RateLimit>& rate_limit,
                                        const Operator& who, std::optional<Timestamp> now,
                                        Deadline deadline) {
  if (!rate_limit) {
    return store::jobs::change_queue(*writer_, now, deadline, {who, "queue_limit", queue, "none"},
                                     "queues_unlimit", [](store::Query&, Timestamp) {});
  }
  if (auto checked = check(*rate_limit); !checked) return checked.error();
  const auto detail = fmt::format("{} in {} ms", rate_limit->limit, rate_limit->period.count());
  return store::jobs::change_queue(*writer_, now, deadline, {who, "queue_limit", queue, detail},
                                   "queues_limit", [&](store::Query& row, Timestamp at) {
                                     row.bind(":now", at);
                                     row.bind(":rate_limit", std::int64_t{rate_limit->limit});
                                     row.bind(":rate_period_ms",
                                              std::int64_t{rate_limit->period.count()});
                                   });
}

}  // namespace postrider
