#include "store/sql/jobs/job_recording.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "base/try.hpp"
#include "store/common/storable_text.hpp"
#include "store/sql/jobs/job_rows.hpp"

namespace postrider::store::jobs {
namespace {

/// Longer than any limit of a route, and short enough for arithmetic in microseconds.
constexpr milliseconds most_extension = std::chrono::hours(24 * 365);

void bind_attempt(Query& row, const AttemptUpdate& update) {
  row.bind(":id", update.delivery_id.value().to_string());
  row.bind(":dispatch_id", update.dispatch_id.value().to_string());
}

/// The deadline after an extension, which never shortens.
Timestamp extended(milliseconds extend, Timestamp deadline, Timestamp latest, Timestamp now) {
  // Compared as durations: far more than the limit must not run over.
  const auto left = std::max(latest - now, Timestamp::duration::zero());
  return std::max(deadline,
                  now + std::min<Timestamp::duration>(std::min(extend, most_extension), left));
}

class LostReader {
 public:
  LostReader(Connection& connection, std::size_t limit, const LostCutoffs& cutoffs)
      : connection_(connection), limit_(std::max<std::size_t>(limit, 1)), cutoffs_(cutoffs) {}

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
  /// The steps behind the living share a round trip.
  Result<void> read_of_dead_workers() {
    POSTRIDER_TRY(find_workers_after({""}));
    if (workers_.empty()) return {};
    auto rows = connection_.named("workers_with_attempts");
    const auto living = POSTRIDER_TRY(texts_of(rows));
    POSTRIDER_TRY(find_workers_after(living));
    while (!workers_.empty() && !is_full()) {
      const auto worker = workers_.extract(workers_.begin()).value();
      if (std::ranges::find(living, worker) != living.end()) continue;
      const bool gone = POSTRIDER_TRY(is_gone(worker));
      if (gone) POSTRIDER_TRY(read_of(worker));
      POSTRIDER_TRY(find_workers_after({worker}));
    }
    return {};
  }

  Result<void> find_workers_after(const std::vector<std::string>& known) {
    return connection_.run_each(
        "jobs_next_worker", known.size(),
        [&](AnyQuery& row, std::size_t i) { row.bind(":after", known[i]); },
        [&](Query& row, std::size_t) {
          if (row.next()) workers_.insert(row.text(0));
          return row.result();
        });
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
    auto jobs = POSTRIDER_TRY(rows.all(read_dispatched_job));
    POSTRIDER_TRY(set_hooks(connection_, jobs));
    for (auto& each : jobs)
      add(std::move(each), worker_died);
    return {};
  }

  void add(DispatchedJob dispatched, bool worker_died) {
    if (!found_.insert(dispatched.job.delivery_id).second) return;
    batch_.attempts.push_back(
        {std::move(dispatched.job), dispatched.dispatch_id, worker_died, dispatched.worker});
  }

  Connection& connection_;
  std::size_t limit_;
  LostCutoffs cutoffs_;
  std::set<std::string> workers_;  ///< those with attempts that are still to be looked at
  std::set<DeliveryId> found_;
  LostBatch batch_;
};

}  // namespace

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
