#include "store/sql/jobs/job_taking.hpp"

#include <algorithm>
#include <utility>

#include "store/sql/jobs/job_rows.hpp"
#include "values/task_bytes.hpp"

namespace postrider::store::jobs {
namespace {

/// Rows of a broker's route that are passed over because their queue is paused or has no tokens
/// left. A route has one queue unless its configuration was changed, and then a walk over all rows
/// of the other one would cost more than it finds.
constexpr std::size_t most_passed_over = 1000;
/// The same if the route's last due row is of that queue too.
constexpr std::size_t passed_over_in_one_queue = 50;

/// The job, locked, while this dispatch of it is current.
Result<std::optional<DispatchedJob>> get_dispatched(Connection& connection, const std::string& id,
                                                    const std::string& dispatch_id,
                                                    bool with_expiry) {
  auto row =
      connection.named(with_expiry ? "jobs_get_dispatched_with_expiry" : "jobs_get_dispatched");
  row.bind(":id", id).bind(":dispatch_id", dispatch_id);
  std::optional<DispatchedJob> dispatched;
  if (row.next()) dispatched = read_dispatched_job(row);
  if (dispatched && with_expiry) dispatched->expires_at = row.time(dispatched_job_columns);
  if (auto read = row.result(); !read) return read.error();
  return dispatched;
}

class JobTaking {
 public:
  /// `worker` is empty for a broker.
  template <class Request>
  JobTaking(Connection& connection, std::optional<WorkerId> worker, const Request& request,
            IdGenerator& ids, Timestamp now, FetchHints hints)
      : connection_(connection),
        worker_(worker),
        limit_(std::max<std::size_t>(request.limit, 1)),
        max_bytes_(request.max_bytes),
        ids_(ids),
        now_(now),
        hints_(hints),
        serial_keys_(connection),
        rules_(connection, now),
        tasks_(connection, now) {}

  Result<TaskBatch> take(const TakeRequest& request) {
    for (const auto& share : request.queues) {
      if (is_full()) break;
      const auto paused = rules_.is_paused(share.queue);
      if (!paused) return paused.error();
      if (*paused) continue;
      const auto wanted = std::min(share.at_most, limit_ - batch_.tasks.size());
      DueQueue jobs(connection_, share.queue, request.ageing, now_, wanted, hints_);
      if (auto taken = take_from(jobs, wanted, ""); !taken) return taken.error();
      batch_.more = batch_.more || jobs.has_read_on();
    }
    return finish();
  }

  Result<TaskBatch> hand_out(const HandOutRequest& request) {
    for (const auto& route : request.routes) {
      if (is_full()) break;
      const auto wanted = limit_ - batch_.tasks.size();
      DueRange::Place place{"jobs_due_by_route", "jobs_next_due_by_route", "", 0, route};
      DueRange jobs(connection_, std::move(place), now_, wanted, hints_);
      if (auto taken = take_from(jobs, wanted, route); !taken) return taken.error();
      batch_.more = batch_.more || jobs.has_read_on();
    }
    return finish();
  }

 private:
  /// And known to have left something.
  [[nodiscard]] bool is_full() const {
    return batch_.more && (batch_.tasks.size() == limit_ || has_enough_bytes());
  }
  [[nodiscard]] bool has_enough_bytes() const { return max_bytes_ > 0 && bytes_ >= max_bytes_; }

  enum class Verdict : std::uint8_t {
    dispatched,
    withdrawn,  ///< cancelled or moved by a person since it was read
    waits,      ///< behind others of its serial key
    held,       ///< by its queue, as are all others of it
    too_many    ///< is due, and does not fit
  };

  /// Whether rows of other queues may follow `held`. `route` is empty when a queue is read.
  Result<bool> may_pass_over(const DueJob& held, const std::string& route, std::size_t passed) {
    if (route.empty() || passed == most_passed_over) return false;
    if (passed != passed_over_in_one_queue) return true;
    auto row = connection_.named("jobs_last_due_by_route");
    const auto last = texts_of(row.bind(":route", route).bind(":now", now_));
    if (!last) return last.error();
    return !last->empty() && last->front() != held.queue;
  }

  template <class DueJobs>
  Result<void> take_from(DueJobs& jobs, std::size_t wanted, const std::string& route) {
    std::size_t passed_over = 0;
    for (std::size_t taken = 0;;) {
      const auto job = jobs.front();
      if (!job) return job.error();
      if (*job == nullptr) return note_next_due(jobs);
      const auto verdict = consider(**job, taken == wanted || has_enough_bytes());
      if (!verdict) return verdict.error();
      if (*verdict == Verdict::too_many) return {};
      if (*verdict == Verdict::held) {
        const auto goes_on = may_pass_over(**job, route, passed_over++);
        if (!goes_on) return goes_on.error();
        if (!*goes_on) return {};
      }
      if (*verdict == Verdict::dispatched) ++taken;
      jobs.pop(*verdict == Verdict::waits  ? Passed::blocked
               : *verdict == Verdict::held ? Passed::held
                                           : Passed::gone);
    }
  }

  Result<Verdict> consider(const DueJob& job, bool full) {
    const auto paused = rules_.is_paused(job.queue);
    if (!paused) return paused.error();
    if (*paused) return Verdict::held;
    // Before its key is asked: looking on for one that may run would walk the key's whole backlog.
    if (full) {
      batch_.more = true;
      return Verdict::too_many;
    }

    std::optional<std::int64_t> slot;
    if (job.serial_key) {
      auto free = serial_keys_.free_slot(job);
      if (!free) return free.error();
      if (!*free) return Verdict::waits;
      slot = *free;
    }
    const auto admitted = rules_.admit(job.queue);
    if (!admitted) return admitted.error();
    if (!*admitted) {
      note_wait(rules_.next_token_in(job.queue));
      return Verdict::held;
    }
    return dispatch(job, slot);
  }

  Result<Verdict> dispatch(const DueJob& job, std::optional<std::int64_t> serial_slot) {
    // Waiting for an application's transaction would stop all workers, which fetch in turns.
    const auto is_free = lock_if_free(connection_, job.id);
    if (!is_free) return is_free.error();
    if (!*is_free) return Verdict::withdrawn;
    const auto dispatch_id = ids_.next().to_string();
    auto row = connection_.named("jobs_dispatch");
    row.bind(":id", job.id).bind(":dispatch_id", dispatch_id).bind(":now", now_);
    row.bind(":delivery_timeout_at", now_ + job.timeout);
    if (worker_) row.bind(":worker", worker_->value().to_string());
    if (serial_slot) row.bind(":serial_slot", *serial_slot);
    if (auto done = row.run(); !done) return done.error();
    auto found = get_dispatched(connection_, job.id, dispatch_id, hints_.has_late_options);
    if (!found) return found.error();
    if (!*found) return Verdict::withdrawn;
    auto& dispatched = **found;
    if (serial_slot) serial_keys_.occupy(job, *serial_slot);
    batch_.holds_slots |= serial_slot.has_value();
    auto task = tasks_.read(std::move(dispatched));
    if (!task) return task.error();
    bytes_ += task_bytes(*task);
    batch_.tasks.push_back(std::move(task).value());
    return Verdict::dispatched;
  }

  template <class DueJobs>
  Result<void> note_next_due(DueJobs& jobs) {
    const auto next_due = jobs.next_due();
    if (!next_due) return next_due.error();
    if (*next_due) note_wait(until(**next_due, now_));
    return {};
  }

  void note_wait(milliseconds wait) {
    batch_.next_in = std::min(batch_.next_in.value_or(wait), wait);
  }

  Result<TaskBatch> finish() {
    if (auto stored = rules_.store(); !stored) return stored.error();
    std::erase_if(hints_.skipped, [](const auto& range) {
      return range.second.backlog.jobs < SerialBacklog::min_jobs;
    });
    // What did not fit is due already.
    if (batch_.more) batch_.next_in = milliseconds::zero();
    return std::move(batch_);
  }

  Connection& connection_;
  std::optional<WorkerId> worker_;
  std::size_t limit_;
  std::size_t max_bytes_;
  std::size_t bytes_ = 0;
  IdGenerator& ids_;
  Timestamp now_;
  FetchHints hints_;
  SerialKeys serial_keys_;
  QueueRules rules_;
  TaskReader tasks_;
  TaskBatch batch_;
};

}  // namespace

Result<TaskBatch> take_jobs(Connection& connection, const TakeRequest& request, IdGenerator& ids,
                            Timestamp now, FetchHints hints) {
  return JobTaking(connection, request.worker, request, ids, now, hints).take(request);
}

Result<TaskBatch> hand_out_jobs(Connection& connection, const HandOutRequest& request,
                                IdGenerator& ids, Timestamp now, FetchHints hints) {
  return JobTaking(connection, std::nullopt, request, ids, now, hints).hand_out(request);
}

Result<StartAnswer> start_job(Connection& connection, const StartRequest& request, Timestamp now,
                              bool has_late_options) {
  using Kind = StartAnswer::Kind;
  const auto id = request.delivery_id.value().to_string();
  const auto dispatch_id = request.dispatch_id.value().to_string();
  if (!request.skip_locked) {
    if (auto done = connection.named("jobs_lock").bind(":id", id).run(); !done) return done.error();
  }
  auto found = get_dispatched(connection, id, dispatch_id, has_late_options);
  if (!found) return found.error();
  auto& dispatched = *found;
  if (!dispatched) {
    auto row = connection.named("jobs_attempt");
    const bool is_current = row.bind(":id", id).bind(":dispatch_id", dispatch_id).next();
    if (auto read = row.result(); !read) return read.error();
    return StartAnswer{is_current ? Kind::locked : Kind::stale, std::nullopt};
  }
  if (dispatched->job.job != request.job) return StartAnswer{Kind::wrong_job, std::nullopt};
  const bool is_ours = request.again && dispatched->worker == request.worker;
  if (dispatched->worker && !is_ours) return StartAnswer{Kind::taken, std::nullopt};

  if (!is_ours) {
    auto row = connection.named("jobs_start");
    row.bind(":id", id).bind(":dispatch_id", dispatch_id);
    row.bind(":worker", request.worker.value().to_string());
    if (auto done = row.run(); !done) return done.error();
  }
  auto task = TaskReader(connection, now).read(std::move(*dispatched));
  if (!task) return task.error();
  return StartAnswer{Kind::started, std::move(task).value()};
}

}  // namespace postrider::store::jobs
