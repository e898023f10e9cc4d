#include "store/sql/jobs/job_recording.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "base/assert.hpp"
#include "store/common/brief_lock_waits.hpp"
#include "store/common/job_results.hpp"
#include "store/common/storable_text.hpp"
#include "store/sql/jobs/job_rows.hpp"

namespace postrider::store::jobs {
namespace {

/// Longer than any limit of a route, and short enough for arithmetic in microseconds.
constexpr milliseconds most_extension = std::chrono::hours(24 * 365);
/// Each try of a result that meets a locked gap costs all others a second.
constexpr milliseconds gap_retry_interval{5000};

template <class Update>
void bind_attempt(Query& row, const Update& update) {
  row.bind(":id", update.delivery_id.value().to_string());
  row.bind(":dispatch_id", update.dispatch_id.value().to_string());
}

/// Why a row could not be recorded, or what it says if it was skipped.
Result<RecordAnswer> answer_late(Connection& connection, const JobUpdate& update, bool skipped) {
  auto row = connection.named("jobs_recorded");
  row.bind(":id", update.delivery_id.value().to_string());
  if (!row.next()) {
    if (auto read = row.result(); !read) return read.error();
    return RecordAnswer::stale;
  }
  const bool same_dispatch = row.text(0) == update.dispatch_id.value().to_string();
  if (!same_dispatch) return RecordAnswer::stale;
  const bool running = row.integer(2) != 0;
  const bool waits = update.status == DeliveryStatus::pending;
  if (running && waits && row.integer(3) != 0) return RecordAnswer::cancel_requested;
  if (running && skipped) return RecordAnswer::locked;
  if (running || row.is_null(1)) return RecordAnswer::stale;
  return row.text(1) == storable_text(update.result) ? RecordAnswer::repeated
                                                     : RecordAnswer::conflict;
}

/// The deadline after an extension, which never shortens.
Timestamp extended(milliseconds extend, Timestamp deadline, Timestamp latest, Timestamp now) {
  // Compared as durations: far more than the limit must not run over.
  const auto left = std::max(latest - now, Timestamp::duration::zero());
  return std::max(deadline,
                  now + std::min<Timestamp::duration>(std::min(extend, most_extension), left));
}

Result<void> keep_failure(Connection& connection, const JobUpdate& update, Timestamp now) {
  auto row = connection.named("jobs_keep_failures");
  row.bind(":delivery_id", update.delivery_id.value().to_string())
      .bind(":dispatch_id", update.dispatch_id.value().to_string())
      .bind(":attempt", std::int64_t{update.attempts})
      .bind(":now", now)
      .bind(":code", storable_text(update.failure_code))
      .bind(":detail", storable_text(update.failure_detail));
  if (update.worker) row.bind(":worker", update.worker->value().to_string());
  if (auto done = row.run(); !done) return done;
  const auto dropped = update.attempts - JobFailure::most_kept;
  if (dropped < 1) return {};
  auto old = connection.named("jobs_drop_failures");
  old.bind(":delivery_id", update.delivery_id.value().to_string());
  old.bind(":attempt", std::int64_t{dropped});
  return old.run();
}

Result<void> keep_error(Connection& connection, const JobUpdate& update) {
  auto row = connection.named("jobs_keep_errors");
  bind_attempt(row, update);
  return row.bind(":type", storable_text(update.error.type))
      .bind(":message", storable_text(update.error.message))
      .bind(":stack", storable_text(update.error.stack))
      .run();
}

/// What an end that was applied brings along.
Result<void> write_more(Connection& connection, const JobUpdate& update, IdGenerator& ids,
                        Timestamp now) {
  if (update.keeps_failure) {
    if (auto kept = keep_failure(connection, update, now); !kept) return kept;
  }
  if (update.keeps_place) {
    auto row = connection.named("queues_return_token");
    if (auto done = row.bind(":id", update.delivery_id.value().to_string()).run(); !done)
      return done;
  }
  if (stores_error(update)) {
    if (auto kept = keep_error(connection, update); !kept) return kept;
  }
  if (!update.result_json.empty()) {
    auto row = connection.named("jobs_keep_results");
    row.bind(":delivery_id", update.delivery_id.value().to_string());
    if (auto kept = row.bind(":result", update.result_json).run(); !kept) return kept;
  }
  for (const auto& event : update.events) {
    const auto id = event.id ? *event.id : EventId(ids.next());
    if (auto done = connection.insert_event(event, id); !done) return done;
  }
  return {};
}

class LostReader {
 public:
  LostReader(Connection& connection, std::size_t limit, const LostCutoffs& cutoffs)
      : connection_(connection),
        events_(connection),
        limit_(std::max<std::size_t>(limit, 1)),
        cutoffs_(cutoffs) {}

  Result<LostBatch> read() {
    if (auto done = read_of_dead_workers(); !done) return done.error();
    if (auto done = read_overdue(); !done) return done.error();
    batch_.more = batch_.attempts.size() > limit_;
    if (batch_.more) batch_.attempts.resize(limit_);
    return std::move(batch_);
  }

 private:
  [[nodiscard]] bool is_full() const { return batch_.attempts.size() > limit_; }
  /// With one beyond the limit, which tells that there are more.
  [[nodiscard]] std::int64_t page() const { return static_cast<std::int64_t>(limit_) + 1; }

  /// Goes from worker to worker and not from row to row, so that those of the living cost nothing.
  Result<void> read_of_dead_workers() {
    std::string worker;
    while (!is_full()) {
      auto next = connection_.named("jobs_next_worker");
      next.bind(":after", worker);
      if (!next.next() || next.is_null(0)) return next.result();
      worker = next.text(0);
      const auto gone = is_gone(worker);
      if (!gone) return gone.error();
      if (!*gone) continue;
      if (auto done = read_of(worker); !done) return done;
    }
    return {};
  }

  /// Dead, or so long forgotten that its row is not there any more. One that has signed off with an
  /// attempt that it could not record may still have written that elsewhere: the deadline tells.
  Result<bool> is_gone(const std::string& worker) {
    auto row = connection_.named("workers_state");
    row.bind(":id", worker);
    const bool gone = !row.next() || row.text(0) == "dead";
    if (auto read = row.result(); !read) return read.error();
    return gone;
  }

  Result<void> read_of(const std::string& worker) {
    auto rows = connection_.named("jobs_of_worker");
    rows.bind(":worker", worker).bind(":limit", page());
    return add_all(rows, true);
  }

  Result<void> read_overdue() {
    if (is_full()) return {};
    auto rows = connection_.named("jobs_overdue");
    rows.bind(":deadline", cutoffs_.deadline).bind(":dispatched_since", cutoffs_.dispatched_since);
    rows.bind(":limit", page());
    return add_all(rows, false);
  }

  Result<void> add_all(Query& rows, bool worker_died) {
    while (rows.next()) {
      auto dispatched = read_dispatched_job(rows);
      if (auto done = events_.set_hooks(dispatched); !done) return done;
      add(std::move(dispatched), worker_died);
    }
    return rows.result();
  }

  void add(DispatchedJob dispatched, bool worker_died) {
    if (!found_.insert(dispatched.job.delivery_id).second) return;
    batch_.attempts.push_back(
        {std::move(dispatched.job), dispatched.dispatch_id, worker_died, dispatched.worker});
  }

  Connection& connection_;
  TaskReader events_;
  std::size_t limit_;
  LostCutoffs cutoffs_;
  std::set<DeliveryId> found_;
  LostBatch batch_;
};

}  // namespace

Result<RecordAnswer> record_end(Connection& connection, const JobUpdate& update, IdGenerator& ids,
                                Timestamp now) {
  POSTRIDER_ASSERT(update.status != DeliveryStatus::dispatched &&
                   update.status != DeliveryStatus::held);
  const bool pending = update.status == DeliveryStatus::pending;
  auto row = connection.named("jobs_record");
  bind_attempt(row, update);
  row.bind(":status", to_string(update.status))
      .bind(":attempts", std::int64_t{update.attempts})
      .bind(":deaths", std::int64_t{update.deaths})
      .bind(":snoozes", std::int64_t{update.snoozes})
      .bind(":interruptions", std::int64_t{update.interruptions})
      .bind(":failure_code", storable_text(update.failure_code))
      .bind(":failure_detail", storable_text(update.failure_detail))
      .bind(":result", storable_text(update.result))
      .bind(":unless_started", std::int64_t{update.unless_started ? 1 : 0});
  if (pending) {
    if (!update.keeps_place) row.bind(":available_at", now + update.available_in);
  } else {
    row.bind(":finished_at", now);
  }
  if (auto done = row.run(); !done) return done.error();
  if (connection.changes() == 0) return answer_late(connection, update, false);
  if (auto done = write_more(connection, update, ids, now); !done) return done.error();
  return RecordAnswer::recorded;
}

Result<std::vector<RecordAnswer>> SkippingRecorder::record(Connection& connection,
                                                           const RecordRequest& request,
                                                           IdGenerator& ids, Deadline deadline) {
  std::erase_if(passed_over_, [](const auto& entry) { return entry.second.passed(); });
  const BriefLockWaits waits(connection);
  for (;;) {
    const auto known = passed_over_.size();
    auto answers =
        connection.write(deadline, [&] { return record_free(connection, request, ids); });
    if (answers || passed_over_.size() == known) return answers;
  }
}

Result<std::vector<RecordAnswer>> SkippingRecorder::record_free(Connection& connection,
                                                                const RecordRequest& request,
                                                                IdGenerator& ids) {
  std::vector<std::string> wanted;
  wanted.reserve(request.updates.size());
  for (const auto& update : request.updates)
    wanted.push_back(update.delivery_id.value().to_string());
  std::map<std::string, std::string> names_by_id;  // the keys for `passed_over_`
  auto now = request.now;
  auto rows = connection.named("jobs_lock_all_free");
  rows.bind_list(":ids", wanted);
  while (rows.next()) {
    names_by_id.emplace(rows.text(0), rows.text(rows.integer(2) != 0 ? 1 : 0));
    if (!now) now = rows.time(3);
  }
  if (auto read = rows.result(); !read) return read.error();

  std::vector<RecordAnswer> answers;
  answers.reserve(wanted.size());
  for (const auto& update : request.updates) {
    const auto locked = names_by_id.find(wanted[answers.size()]);
    const bool skips = locked == names_by_id.end() || passed_over_.contains(locked->second);
    const auto answer = skips ? answer_late(connection, update, true)
                              : record_end(connection, update, ids, now.value_or(Timestamp()));
    if (!answer && !skips && answer.error().code == ErrorCode::busy)
      passed_over_.emplace(locked->second, Deadline::after(gap_retry_interval));
    if (!answer) return answer.error();
    answers.push_back(*answer);
  }
  return answers;
}

bool writes(const AttemptUpdate& update) noexcept {
  return update.extend || update.percent || update.note || update.checkpoint;
}

Result<AttemptState> touch_attempt(Connection& connection, const AttemptUpdate& update,
                                   Timestamp now) {
  AttemptState state;
  std::optional<Timestamp> deadline;
  {
    auto row = connection.named("jobs_attempt");
    bind_attempt(row, update);
    if (!row.next()) {
      if (auto read = row.result(); !read) return read.error();
      return state;
    }
    const auto since = row.time(0).value_or(now);
    const auto stored = row.time(1).value_or(now);
    const auto latest = since + milliseconds(row.integer(2));
    if (update.extend) deadline = extended(*update.extend, stored, latest, now);
    state.current = true;
    state.cancel_requested = !row.is_null(3);
    state.until_timeout = until(deadline.value_or(stored), now);
  }
  if (!writes(update)) return state;
  if (update.skip_locked) {
    const auto is_free = lock_if_free(connection, update.delivery_id.value().to_string());
    if (!is_free) return is_free.error();
    state.locked = !*is_free;
    if (state.locked) return state;
  }

  auto row = connection.named("jobs_touch");
  bind_attempt(row, update);
  row.bind_if(":delivery_timeout_at", deadline);
  if (update.note) row.bind(":note", storable_text(*update.note));
  if (update.percent) row.bind(":percent", std::int64_t{*update.percent});
  if (update.checkpoint) row.bind_bytes(":checkpoint", *update.checkpoint);
  if (auto done = row.run(); !done) return done.error();
  if (connection.changes() == 0) return AttemptState{};  // It has ended since it was read.
  return state;
}

Result<LostBatch> find_lost(Connection& connection, std::size_t limit, const LostCutoffs& cutoffs) {
  return LostReader(connection, limit, cutoffs).read();
}

}  // namespace postrider::store::jobs
