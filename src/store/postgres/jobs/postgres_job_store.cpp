#include <algorithm>
#include <optional>
#include <unordered_set>
#include <utility>

#include <postrider/job_store.hpp>
#include <postrider/store/postgres.hpp>

#include "base/try.hpp"
#include "base/urgent_scope.hpp"
#include "store/common/attempt_check.hpp"
#include "store/common/brief_lock_waits.hpp"
#include "store/common/headers_codec.hpp"
#include "store/common/shrinking_batch.hpp"
#include "store/common/storable_text.hpp"
#include "store/postgres/connection/postgres_connection.hpp"
#include "store/postgres/connection/postgres_rows.hpp"
#include "store/postgres/connection/postgres_session.hpp"
#include "store/postgres/jobs/postgres_job_fetcher.hpp"
#include "store/postgres/jobs/postgres_job_listener.hpp"
#include "store/postgres/jobs/postgres_job_record.hpp"
#include "store/postgres/jobs/postgres_job_rows.hpp"
#include "store/sql/database.hpp"
#include "store/sql/jobs/job_expiry.hpp"
#include "store/sql/jobs/job_recording.hpp"
#include "store/sql/jobs/job_rerouting.hpp"
#include "store/sql/jobs/job_rows.hpp"

namespace postrider {
namespace store::postgres {
namespace {

/// No caller asks for more; a bound for the parameter.
constexpr std::size_t most_lost = 1'000'000;
constexpr int max_record_tries = 5;

Call start_call(const StartRequest& request) {
  Call call{"jobs_start"};
  call.parameters.time_if(request.now).uuid(request.worker.value());
  call.parameters.uuid(request.delivery_id.value()).uuid(request.dispatch_id.value());
  call.parameters.text(storable_text(request.job))
      .boolean(request.again)
      .boolean(request.skip_locked);
  return call;
}

/// Why nothing was started.
StartAnswer::Kind judge_start(const Rows& rows, const StartRequest& request) {
  if (rows.empty() || rows.text(0, 1) != "dispatched" ||
      rows.uuid(0, 2) != request.dispatch_id.value()) {
    return StartAnswer::Kind::stale;
  }
  if (rows.text(0, 3) != request.job) return StartAnswer::Kind::wrong_job;
  const bool is_ours = request.again && rows.uuid_if(0, 4) == request.worker.value();
  if (rows.is_null(0, 4) || (is_ours && request.skip_locked)) return StartAnswer::Kind::worker_gone;
  return StartAnswer::Kind::taken;
}

Call touch_call(const AttemptUpdate& update, bool only_asks) {
  Call call{only_asks ? "jobs_attempt" : "jobs_touch"};
  auto& parameters = call.parameters;
  parameters.time_if(update.now);
  parameters.uuid(update.delivery_id.value()).uuid(update.dispatch_id.value());
  update.extend ? parameters.integer(update.extend->count()) : parameters.null();
  if (only_asks) return call;
  update.percent ? parameters.small_integer(*update.percent) : parameters.null();
  update.note ? parameters.text(storable_text(*update.note)) : parameters.null();
  parameters.text_if(update.checkpoint).boolean(update.skip_locked);
  return call;
}

Call beat_call(const HeartbeatRequest& request) {
  const auto& worker = request.worker;
  Call call{"workers_beat"};
  auto& parameters = call.parameters;
  parameters.time_if(request.now).uuid(worker.id.value());
  parameters.text(storable_text(worker.name)).text(storable_text(worker.host));
  parameters.integer(worker.pid).text(storable_text(worker.version)).texts(worker.queues);
  parameters.text(to_string(worker.state));
  return call;
}

/// What a worker believes to run, beside what its rows say.
HeartbeatAnswer compare_attempts(const std::vector<DispatchId>& running, const Rows& rows) {
  HeartbeatAnswer answer;
  std::unordered_set<DispatchId> there;
  std::unordered_set<DispatchId> cancelled;
  for (int row = 0; row < rows.size() && !rows.is_null(row, 0); ++row) {
    const DispatchId dispatch(rows.uuid(row, 0));
    there.insert(dispatch);
    if (rows.boolean(row, 1)) cancelled.insert(dispatch);
  }
  for (const auto& dispatch : running) {
    if (there.erase(dispatch) == 0) answer.lost.push_back(dispatch);
    if (cancelled.contains(dispatch)) answer.cancelled.push_back(dispatch);
  }
  answer.unlisted.assign(there.begin(), there.end());
  answer.known = rows.boolean(0, 2);
  return answer;
}

/// Of the event, as much as hooks take from it; headers that cannot be read are none.
Event read_lost_event(const Rows& rows, int row) {
  int column = job_columns + 2;
  Event event;
  event.type = rows.text(row, column++);
  if (!rows.is_null(row, column)) {
    event.aggregate =
        Aggregate{std::string(rows.text(row, column)), std::string(rows.text(row, column + 1))};
  }
  if (auto headers = decode_headers(rows.text(row, column + 2))) {
    event.headers = std::move(headers).value();
  }
  return event;
}

LostAttempt read_lost(const Rows& rows, int row) {
  auto columns = read_job_columns(rows, row);
  if (!columns.hooks.empty()) set_hooks(columns, read_lost_event(rows, row));
  LostAttempt lost;
  lost.job = std::move(columns.job);
  lost.dispatch_id = columns.dispatch_id;
  if (const auto worker = rows.uuid_if(row, job_columns)) lost.worker = WorkerId(*worker);
  lost.worker_died = rows.boolean(row, job_columns + 1);
  return lost;
}

std::vector<WorkerInfo> read_workers(const Rows& rows) {
  std::vector<WorkerInfo> workers;
  for (int row = 0; row < rows.size(); ++row) {
    const WorkerId id(rows.uuid(row, 0));
    if (workers.empty() || workers.back().id != id) {
      workers.push_back({id,
                         std::string(rows.text(row, 1)),
                         std::string(rows.text(row, 2)),
                         rows.integer(row, 3),
                         std::string(rows.text(row, 4)),
                         {}});
      workers.back().state = parse_worker_state(rows.text(row, 5)).value_or(WorkerState::running);
    }
    if (!rows.is_null(row, 6)) workers.back().queues.emplace_back(rows.text(row, 6));
  }
  return workers;
}

class PostgresJobStore final : public JobStore {
 public:
  explicit PostgresJobStore(const PostgresOptions& options)
      : connection_(options, Use::relay), listener_(options) {}

  JobStoreTraits traits() const override { return {"postgres", true, true}; }

  std::function<std::unique_ptr<Database>()> transactions() override {
    return [options = connection_.options()] {
      return std::make_unique<Database>(std::make_shared<PostgresSession>(options, Use::relay));
    };
  }

  Result<void> check_schema(Deadline deadline) override {
    return compare_schema(connection_, deadline);
  }

  Result<HeartbeatAnswer> heartbeat(const HeartbeatRequest& request, Deadline deadline) override {
    const UrgentScope urgent;
    std::vector<Call> calls = {beat_call(request)};
    if (!request.describe.empty()) {
      std::vector<Uuid> dispatches;
      dispatches.reserve(request.describe.size());
      for (const auto& dispatch : request.describe)
        dispatches.push_back(dispatch.value());
      calls.push_back({"jobs_running"});
      calls.back().parameters.uuid(request.worker.id.value()).uuids(dispatches);
    }
    // An idle worker saves the transaction, which only sets the timeouts and the isolation level.
    const bool is_idle = std::exchange(has_beaten_, false) && request.running.empty() &&
                         request.worker.state == WorkerState::running;
    const auto results = POSTRIDER_TRY(is_idle ? connection_.read(calls, deadline)
                                               : connection_.write(calls, deadline));
    has_beaten_ = true;
    auto answer = compare_attempts(request.running, results.front());
    for (int row = 0; !request.describe.empty() && row < results.back().size(); ++row) {
      auto attempt = read_lost(results.back(), row);
      answer.described.push_back({std::move(attempt.job), attempt.dispatch_id});
    }
    return answer;
  }

  Result<void> declare_dead(WorkerId worker, std::optional<Timestamp> /*now*/,
                            Deadline deadline) override {
    Call call{"workers_declare_dead"};
    call.parameters.uuid(worker.value());
    const auto declared = connection_.write(std::vector<Call>{std::move(call)}, deadline);
    if (!declared) return declared.error();
    return {};
  }

  Result<std::vector<WorkerInfo>> workers_on(const std::string& host, Deadline deadline) override {
    Call call{"workers_on_host"};
    call.parameters.text(storable_text(host));
    const auto results = connection_.read(std::vector<Call>{std::move(call)}, deadline);
    if (!results) return results.error();
    return read_workers(results->at(0));
  }

  Result<TaskBatch> take(const TakeRequest& request, Deadline deadline) override {
    if (!doubtful_.empty() && doubtful_taker_ == request.worker) {
      auto found = find_taken(request, deadline);
      if (!found || !found->tasks.empty()) return found;
    }
    auto dispatches = new_dispatch_ids(request.limit);
    auto batch = fetches_.fetch(request, [&](const TakeRequest& part) {
      return queues_.fetch(jobs::FetchRequest(part), dispatches, deadline);
    });
    if (!batch && batch.error().disposition == Disposition::in_doubt) {
      doubtful_ = std::move(dispatches);
      doubtful_taker_ = request.worker;
    }
    return batch;
  }

  Result<StartAnswer> start(const StartRequest& request, Deadline deadline) override {
    std::vector<Call> calls = {start_call(request), {"jobs_get"}};
    calls.back().parameters.uuids(std::vector<Uuid>{request.delivery_id.value()});
    const auto results = connection_.write(calls, deadline);
    if (!results) return results.error();
    StartAnswer answer;
    if (results->at(0).empty()) {
      answer.kind = judge_start(results->at(1), request);
    } else {
      answer.kind = StartAnswer::Kind::started;
      answer.task = read_task(results->at(0), 0);
    }
    if (answer.kind != StartAnswer::Kind::worker_gone || !request.skip_locked) return answer;
    Call lives{"workers_live"};
    lives.parameters.uuid(request.worker.value());
    const auto worker = connection_.read({&lives, 1}, deadline);
    if (!worker) return worker.error();
    if (!worker->at(0).empty()) answer.kind = StartAnswer::Kind::locked;
    return answer;
  }

  Result<TaskBatch> hand_out(const HandOutRequest& request, Deadline deadline) override {
    return fetches_.fetch(request, [&](const HandOutRequest& part) {
      return routes_.fetch(jobs::FetchRequest(part), new_dispatch_ids(part.limit), deadline);
    });
  }

  Result<std::size_t> reroute(const RerouteRequest& request, Deadline deadline) override {
    PostgresSession session(connection_);
    if (auto done = deferred_.release(session, request, deadline); !done) return done.error();
    Call call{"jobs_reroute"};
    call.parameters.text(request.route).text(request.queue).text(to_string(request.transport));
    call.parameters.integer(bounded(request.limit, most_lost));
    // It waits for no row, so it needs the transaction only beside other writers.
    const auto results =
        is_idle_ ? connection_.read({&call, 1}, deadline) : connection_.write({&call, 1}, deadline);
    if (!results) return results.error();
    return static_cast<std::size_t>(results->at(0).affected());
  }

  Result<std::vector<RecordAnswer>> record(const RecordRequest& request,
                                           Deadline deadline) override {
    const UrgentScope urgent;
    if (jobs::ends_waiting_jobs(request)) {
      PostgresSession session(connection_);
      return jobs::record_with_expired(session, request, ids_, deadline, [&](const auto& attempts) {
        return record(attempts, deadline);
      });
    }
    // A taker with an old snapshot locks rows that run by now, until its end, and may wait for a
    // slot that this call is about to free: then one of the two is ended. A row that was
    // locked just after jobs_record had looked at it is skipped in the next try.
    for (int tries = 1;; ++tries) {
      const bool is_brief = request.skip_locked && tries == 1;
      const BriefLockWaits waits(connection_, is_brief);
      auto answers = records_.record(request, [&](const RecordRequest& part) {
        return record_ends(connection_, ids_, part, deadline);
      });
      if (answers || tries == max_record_tries) return answers;
      const bool met_lock = is_brief && answers.error().code == ErrorCode::busy;
      if (!met_lock && answers.error().native_code != deadlock_detected) return answers;
    }
  }

  Result<AttemptState> touch(const AttemptUpdate& update, Deadline deadline) override {
    const UrgentScope urgent;
    if (auto checked = check_attempt(update, traits().name); !checked) return checked.error();
    auto state = touch_row(update, deadline);
    if (!state || state->current) return state;
    PostgresSession session(connection_);
    POSTRIDER_TRY(session.ready(deadline));
    auto latest = update;
    latest.delivery_id = POSTRIDER_TRY(jobs::latest_row(session, update.delivery_id));
    return latest.delivery_id == update.delivery_id ? state : touch_row(latest, deadline);
  }

  Result<LostBatch> lost(const LostRequest& request, Deadline deadline) override {
    if (auto idle = POSTRIDER_TRY(lost_if_idle(request, deadline))) return *std::move(idle);
    const auto limit = std::clamp<std::size_t>(request.limit, 1, most_lost);
    std::vector<Call> calls = {{"workers_expire"}, {"jobs_lost"}, {"jobs_server_clock"}};
    calls[0].parameters.time_if(request.now).integer(request.dead_after.count());
    // One more than fits tells whether there is more.
    calls[1].parameters.time_if(request.now).integer(static_cast<std::int64_t>(limit) + 1);
    calls[2].parameters.time_if(request.now);
    if (const auto& cutoffs = request.cutoffs) {
      calls[0].parameters.time(cutoffs->last_seen);
      calls[1].parameters.time(cutoffs->deadline).time(cutoffs->dispatched_since);
    } else {
      calls[0].parameters.null();
      calls[1].parameters.null().null();
    }
    const auto results = connection_.write(calls, deadline);
    if (!results) return results.error();
    LostBatch batch;
    batch.at = results->at(2).time(0, 0);
    batch.server_started_at = results->at(2).time_if(0, 1);
    for (const auto& worker : uuids_in(results->at(0), 0))
      batch.died.emplace_back(worker);
    const auto& rows = results->at(1);
    batch.more = static_cast<std::size_t>(rows.size()) > limit;
    for (int row = 0; row < rows.size() && batch.attempts.size() < limit; ++row)
      batch.attempts.push_back(read_lost(rows, row));
    PostgresSession session(connection_);
    POSTRIDER_TRY(session.ready(deadline));
    POSTRIDER_TRY(jobs::add_expired(session, limit, *batch.at, batch));
    may_be_idle_ = batch.attempts.empty() && batch.expired.empty();
    return batch;
  }

  Result<void> await_work(const std::vector<std::string>& queues, Deadline deadline) override {
    return listener_.await(queues, deadline);
  }

  void wake() noexcept override { listener_.wake(); }

 private:
  /// Returns an empty batch if one statement shows that nothing can be lost.
  Result<std::optional<LostBatch>> lost_if_idle(const LostRequest& request, Deadline deadline) {
    const std::optional<LostBatch> none;
    is_idle_ = false;
    if (!std::exchange(may_be_idle_, false) || request.now || !request.cutoffs) return none;
    Call call{"jobs_need_reaper"};
    call.parameters.time(request.cutoffs->last_seen);
    const auto results = connection_.read({&call, 1}, deadline);
    if (!results) return results.error();
    if (results->front().boolean(0, 2)) return none;
    LostBatch batch;
    batch.at = results->front().time(0, 0);
    batch.server_started_at = results->front().time(0, 1);
    batch.idle = is_idle_ = may_be_idle_ = true;
    return std::optional(std::move(batch));
  }

  Result<AttemptState> touch_row(const AttemptUpdate& update, Deadline deadline) {
    const bool writes = jobs::writes(update);
    auto state = ask_attempt(touch_call(update, !writes), deadline);
    if (!state || state->current || !writes || !update.skip_locked) return state;
    state = ask_attempt(touch_call(update, true), deadline);
    if (state) state->locked = state->current;
    return state;
  }

  Result<AttemptState> ask_attempt(const Call& call, Deadline deadline) {
    const auto results = connection_.write({&call, 1}, deadline);
    if (!results) return results.error();
    const auto& rows = results->at(0);
    if (rows.empty()) return AttemptState();
    return AttemptState{true, rows.boolean(0, 0), until(rows.time(0, 1), rows.time(0, 2))};
  }

  /// Of a take whose COMMIT was not answered: its jobs, if it was committed, would otherwise wait
  /// for their deadlines with a worker that does not know them.
  Result<TaskBatch> find_taken(const TakeRequest& request, Deadline deadline) {
    Call call{"jobs_taken"};
    call.parameters.time_if(request.now).uuid(request.worker.value()).uuids(doubtful_);
    const auto results = connection_.read(std::vector<Call>{std::move(call)}, deadline);
    if (!results) return results.error();
    doubtful_.clear();
    TaskBatch batch;
    const auto& rows = results->at(0);
    for (int row = 0; row < rows.size(); ++row)
      batch.tasks.push_back(read_task(rows, row));
    batch.more = true;
    return batch;
  }

  std::vector<Uuid> new_dispatch_ids(std::size_t limit) {
    std::vector<Uuid> ids(std::clamp<std::size_t>(limit, 1, jobs::max_fetched_jobs));
    std::ranges::generate(ids, [this] { return ids_.next(); });
    return ids;
  }

  PostgresConnection connection_;
  PostgresJobListener listener_;
  std::unique_ptr<Random> random_ = system_random();
  IdGenerator ids_{system_clock(), *random_};
  std::vector<Uuid> doubtful_;  // dispatches that a take may have made
  WorkerId doubtful_taker_;
  JobFetcher queues_{connection_, JobTransport::database};
  JobFetcher routes_{connection_, JobTransport::broker};
  ShrinkingBatch fetches_;
  ShrinkingBatch records_;
  jobs::DeferredJobs deferred_;
  bool has_beaten_ = false;   // The last heartbeat has succeeded.
  bool may_be_idle_ = false;  // The last search for lost jobs has found none.
  bool is_idle_ = false;      // Nor was any job running.
};

}  // namespace
}  // namespace store::postgres

std::unique_ptr<JobStore> make_postgres_job_store(const PostgresOptions& options) {
  return std::make_unique<store::postgres::PostgresJobStore>(options);
}

}  // namespace postrider
