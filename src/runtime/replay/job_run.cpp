// A replay to a job route. Each batch of jobs is committed with the progress, so none is repeated.

#include <algorithm>
#include <memory>
#include <utility>

#include <fmt/format.h>

#include "core/failure/batch_isolator.hpp"
#include "core/jobs/job_route.hpp"
#include "runtime/replay/event_reader.hpp"
#include "runtime/replay/replay_pace.hpp"
#include "runtime/replay/replay_run.hpp"
#include "runtime/replay/replay_table.hpp"
#include "runtime/routes/route_places.hpp"
#include "runtime/routes/stored_routes.hpp"

namespace postrider::replay {
namespace {

constexpr milliseconds min_wait_for_workers{20};
constexpr milliseconds max_wait_for_workers{500};
/// The waiting jobs are looked for among this many of the last numbers that the replay has read.
constexpr std::int64_t max_watched_events = 20'000;

/// Workers fetch the route's live jobs first.
Route behind_live_jobs(Route route) {
  auto& priority = route.job.value().priority;
  priority = std::min(priority + 1, JobPolicy::most_priority);
  return route;
}

class JobReplayRun final : public service::Service {
 public:
  JobReplayRun(Replay replay, ReplayedRoute replayed, RunConnections connections,
               const RunOptions& options)
      : Service(run_name(replay)),
        replay_(std::move(replay)),
        replayed_(std::move(replayed)),
        jobs_(behind_live_jobs(replayed_.route)),
        connections_(std::move(connections)),
        options_(options),
        tables_(*connections_.tables, options.store_timeout),
        reader_(tables_, replayed_, replay_.selection, {}, EventReader::Purpose::send),
        pace_(replay_.rate) {
    options_.on_start(replay_);
  }

  Result<service::Next> step(const service::Context& context) override {
    if (is_released_) return service::Next::done();
    const auto worked = work(context);
    if (!worked && core::failure_cause(worked.error()) == core::FailureCause::item) {
      // Another process may be able to go on. Meanwhile, `check` reports the obstacle.
      replay_.progress.detail = obstacle_opening + worked.error().message;
      POSTRIDER_TRY(release());
      options_.on_error(worked.error());
      return service::Next::at(context.now() + pause_after_giving_up);
    }
    POSTRIDER_TRY(worked);
    if (may_go_on_ && !is_complete())
      return service::Next::at(std::min(next_renewal_, std::max(next_look_, pace_.next_batch())));
    POSTRIDER_TRY(release());
    options_.on_end(replay_);
    return service::Next::done();
  }

  void finish(const service::Context& /*context*/) override {
    if (is_released_) return;
    if (const auto done = release(); !done) return options_.on_error(done.error());
    options_.on_end(replay_);
  }

  [[nodiscard]] service::Backoff backoff(const Error& /*error*/) const override {
    return {milliseconds(100), milliseconds(5000)};
  }

 private:
  [[nodiscard]] bool is_complete() const { return replay_.progress.done_seq >= replay_.last_seq; }

  Result<void> work(const service::Context& context) {
    const auto began = context.now();
    const auto done_seq = replay_.progress.done_seq;
    const bool is_due = began >= std::max(next_look_, pace_.next_batch());
    if (is_due && POSTRIDER_TRY(workers_keep_up(began))) {
      const auto batch =
          POSTRIDER_TRY(reader_.next(done_seq, replay_.last_seq, pace_.batch_size()));
      POSTRIDER_TRY(commit(batch, began));
      pace_.begin_batch(began, std::ssize(batch.events));
      return pace_.end_batch(tables_, context.clock, context.now() - began);
    }
    return began >= next_renewal_ ? commit({{}, done_seq}, began) : Result<void>();
  }

  /// A live job waits for the replayed ones of its key, so only few of those may wait themselves.
  Result<bool> workers_keep_up(Instant now) {
    const auto done_seq = replay_.progress.done_seq;
    const auto rows = POSTRIDER_TRY(tables_.select<std::size_t, std::optional<std::int64_t>>(
        "replay_jobs_waiting", {{":route", replay_.route},
                                {":after", std::max(fetched_seq_, done_seq - max_watched_events)},
                                {":last", done_seq}}));
    const auto& [waiting, first_seq] = rows.at(0);
    fetched_seq_ = first_seq ? *first_seq - 1 : done_seq;
    const bool keep_up = waiting < pace_.batch_size();
    const bool have_fetched = waiting < std::exchange(waiting_, waiting);
    wait_ =
        keep_up || have_fetched ? min_wait_for_workers : std::min(2 * wait_, max_wait_for_workers);
    if (!keep_up) next_look_ = now + wait_;
    return keep_up;
  }

  /// Also renews the lease.
  Result<void> commit(const Batch& batch, Instant now) {
    const auto deadline = Deadline::after(options_.store_timeout);
    const auto progress =
        POSTRIDER_TRY(transact(*connections_.database, deadline,
                               [&](Tables& tables) { return add_batch(tables, batch); }));
    may_go_on_ = progress.has_value();
    replay_.progress = progress.value_or(replay_.progress);
    next_renewal_ = now + std::min(options_.lease_time / 3, max_renewal_interval);
    return {};
  }

  /// Returns nothing if this run has to end.
  Result<std::optional<Progress>> add_batch(Tables& tables, const Batch& batch) const {
    auto row = POSTRIDER_TRY(read_replay(tables, replay_.id));
    const auto stored = POSTRIDER_TRY(runtime::read_stored_routes(tables));
    if (!row.may_send() || row.token != replay_.token ||
        job_route_in_force(stored, replayed_.route) != replayed_.route)
      return std::optional<Progress>();
    // A commit may have succeeded without its answer.
    if (row.progress.done_seq != replay_.progress.done_seq) return std::optional(row.progress);
    row.progress = {batch.end, row.progress.sent + std::ssize(batch.events), 0, ""};
    if (!POSTRIDER_TRY(store_progress(tables, row, row.now + options_.lease_time)))
      return std::optional<Progress>();
    IdGenerator ids(system_clock(), *random_);
    for (const auto& event : batch.events) {
      const auto job = jobs_.delivery_of(*event, DeliveryId(ids.next()));
      POSTRIDER_TRY(runtime::add_job_of_event(tables, job, *event, row.now));
    }
    if (!batch.events.empty() && !replayed_.route.destination.empty())
      POSTRIDER_TRY(tables.execute("partitions_bump"));  // The relay hands these jobs out.
    return std::optional(row.progress);
  }

  Result<void> release() {
    const auto deadline = Deadline::after(options_.store_timeout);
    POSTRIDER_TRY(transact(*connections_.database, deadline, [&](Tables& tables) -> Result<void> {
      auto row = POSTRIDER_TRY(read_replay(tables, replay_.id));
      if (row.token != replay_.token) return {};
      row.progress.detail = replay_.progress.detail;
      if (row.progress.done_seq >= row.last_seq) complete(row);
      replay_ = row;
      POSTRIDER_TRY(store_progress(tables, row, row.now));
      return {};
    }));
    is_released_ = true;
    return {};
  }

  static void complete(Replay& row) {
    row.state = state::completed;
    const auto counted = std::exchange(row.total, row.progress.sent);
    if (counted <= row.total) return;
    row.progress.detail = fmt::format(
        "Of the {} events that were counted, the others have got a job meanwhile, or "
        "have been purged.",
        counted);
  }

  Replay replay_;
  const ReplayedRoute replayed_;
  const core::JobRoute jobs_;
  const RunConnections connections_;
  const RunOptions& options_;
  const std::unique_ptr<Random> random_ = system_random();
  Tables tables_;
  EventReader reader_;
  ReplayPace pace_;

  std::int64_t fetched_seq_ = 0;  // No replayed job up to here waits for a worker.
  std::size_t waiting_ = 0;
  milliseconds wait_ = min_wait_for_workers;
  Instant next_look_;
  Instant next_renewal_;
  bool may_go_on_ = true;
  bool is_released_ = false;
};

}  // namespace

std::shared_ptr<service::Service> make_job_run(Replay replay, ReplayedRoute replayed,
                                               RunConnections connections,
                                               const RunOptions& options) {
  return std::make_shared<JobReplayRun>(std::move(replay), std::move(replayed),
                                        std::move(connections), options);
}

}  // namespace postrider::replay
