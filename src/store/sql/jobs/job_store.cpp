#include <algorithm>
#include <set>
#include <utility>

#include "base/try.hpp"
#include "base/urgent_scope.hpp"
#include "store/common/attempt_check.hpp"
#include "store/common/job_results.hpp"
#include "store/common/shrinking_batch.hpp"
#include "store/common/storable_text.hpp"
#include "store/common/strings_codec.hpp"
#include "store/sql/factories.hpp"
#include "store/sql/jobs/job_ends.hpp"
#include "store/sql/jobs/job_expiry.hpp"
#include "store/sql/jobs/job_recording.hpp"
#include "store/sql/jobs/job_rerouting.hpp"
#include "store/sql/jobs/job_rows.hpp"
#include "store/sql/jobs/job_taking.hpp"
#include "store/sql/rows.hpp"
#include "store/sql/schema.hpp"

namespace postrider::store {
namespace jobs {
namespace {

bool has_server(const Session& session) {
  return session.dialect() != Dialect::sqlite;
}

/// How long the database server has been running, if there is one.
Result<std::optional<milliseconds>> server_uptime(Session& session) {
  if (!has_server(session)) return std::optional<milliseconds>();
  return session.named("jobs_server_uptime").first([](const Query& row) {
    return milliseconds(std::chrono::seconds(row.integer(1)));
  });
}

bool lives(std::string_view state) {
  const auto known = parse_worker_state(state);
  return known && *known != WorkerState::stopped && *known != WorkerState::dead;
}

class SqlJobStore final : public JobStore {
 public:
  SqlJobStore(SharedConnection connection, std::unique_ptr<WorkSignal> signal)
      : connection_(std::move(connection)), signal_(std::move(signal)), random_(system_random()) {}

  JobStoreTraits traits() const override {
    return {connection_->origin(), true, has_server(*connection_)};
  }

  std::function<std::unique_ptr<Database>()> transactions() override {
    return [connection = connection_] { return std::make_unique<Database>(connection); };
  }

  Result<void> check_schema(Deadline deadline) override {
    return connection_->read(deadline, [&] { return compare_schema(*connection_); });
  }

  Result<HeartbeatAnswer> heartbeat(const HeartbeatRequest& request, Deadline deadline) override {
    const UrgentScope urgent;
    return connection_->write(deadline, [&] { return beat(request); });
  }

  Result<void> declare_dead(WorkerId worker, std::optional<Timestamp> /*now*/,
                            Deadline deadline) override {
    return connection_->write(deadline, [&] {
      auto row = connection_->named("workers_declare_dead");
      row.bind(":id", worker.value().to_string());
      return row.run();
    });
  }

  Result<std::vector<WorkerInfo>> workers_on(const std::string& host, Deadline deadline) override {
    return connection_->read(deadline, [&] { return read_workers_on(host); });
  }

  Result<TaskBatch> take(const TakeRequest& request, Deadline deadline) override {
    return fetches_.fetch(request, [&](const auto& part) {
      return queues_.fetch(*connection_, FetchRequest(part), ids_, deadline);
    });
  }

  Result<StartAnswer> start(const StartRequest& request, Deadline deadline) override {
    return connection_->write_at(request.now, deadline, [&](Timestamp now) -> Result<StartAnswer> {
      const auto may = is_alive(request.worker);
      if (!may) return may.error();
      if (!*may) return StartAnswer{StartAnswer::Kind::worker_gone, std::nullopt};
      return start_job(*connection_, request, now);
    });
  }

  Result<TaskBatch> hand_out(const HandOutRequest& request, Deadline deadline) override {
    return fetches_.fetch(request, [&](const auto& part) {
      return routes_.fetch(*connection_, FetchRequest(part), ids_, deadline);
    });
  }

  Result<std::size_t> reroute(const RerouteRequest& request, Deadline deadline) override {
    if (has_server(*connection_)) {
      if (auto done = deferred_.release(*connection_, request, deadline); !done)
        return done.error();
    }
    return connection_->write(deadline, [&] { return reroute_jobs(*connection_, request); });
  }

  Result<std::vector<RecordAnswer>> record(const RecordRequest& request,
                                           Deadline deadline) override {
    const UrgentScope urgent;
    if (request.updates.empty()) return std::vector<RecordAnswer>{};
    if (ends_waiting_jobs(request)) {
      return record_with_expired(*connection_, request, ids_, deadline,
                                 [&](const auto& attempts) { return record(attempts, deadline); });
    }
    return record_with_optional_results(
        request, [&](const RecordRequest& each) { return record_all(each, deadline); });
  }

  Result<AttemptState> touch(const AttemptUpdate& update, Deadline deadline) override {
    const UrgentScope urgent;
    if (auto checked = check_attempt(update, traits().name); !checked) return checked.error();
    const auto body = [&]() -> Result<AttemptState> {
      const auto now = connection_->now(update.now);
      if (!now) return now.error();
      auto state = touch_attempt(*connection_, update, *now);
      if (!state || state->current) return state;
      auto latest = update;
      latest.delivery_id = POSTRIDER_TRY(latest_row(*connection_, update.delivery_id));
      if (latest.delivery_id == update.delivery_id) return state;
      return touch_attempt(*connection_, latest, *now);
    };
    return writes(update) ? connection_->write(deadline, body) : connection_->read(deadline, body);
  }

  Result<LostBatch> lost(const LostRequest& request, Deadline deadline) override {
    return connection_->write_at(request.now, deadline, [&](Timestamp now) -> Result<LostBatch> {
      const auto cutoffs = request.cutoffs_at(now);
      auto died = expire_workers(cutoffs.last_seen);
      if (!died) return died.error();
      auto batch = find_lost(*connection_, request.limit, cutoffs);
      if (!batch) return batch;
      batch->died = std::move(died).value();
      batch->at = now;
      POSTRIDER_TRY(add_expired(*connection_, request.limit, now, *batch));
      if (request.now) return batch;
      const auto uptime = server_uptime(*connection_);
      if (!uptime) return uptime.error();
      if (*uptime) batch->server_started_at = now - **uptime;
      return batch;
    });
  }

  Result<void> await_work(const std::vector<std::string>& /*queues*/, Deadline deadline) override {
    return signal_->await_work(deadline);
  }
  void wake() noexcept override { signal_->wake(); }

 private:
  Result<std::vector<RecordAnswer>> record_all(const RecordRequest& request, Deadline deadline) {
    return records_.record(request, [&](const RecordRequest& part) {
      return recorder_.record(*connection_, part, ids_, deadline);
    });
  }

  Result<HeartbeatAnswer> beat(const HeartbeatRequest& request);
  Result<std::vector<StoredAttempt>> describe(const HeartbeatRequest& request, std::int64_t limit);
  Result<bool> is_known(const WorkerInfo& worker);
  Result<bool> is_alive(WorkerId worker);
  Result<std::optional<std::string>> state_of(WorkerId worker);
  Result<std::vector<WorkerInfo>> read_workers_on(const std::string& host);
  Result<std::vector<WorkerId>> expire_workers(Timestamp before);

  SharedConnection connection_;
  std::unique_ptr<WorkSignal> signal_;
  std::unique_ptr<Random> random_;
  IdGenerator ids_{system_clock(), *random_};
  SqlJobFetcher queues_;
  SqlJobFetcher routes_;
  ShrinkingBatch fetches_;
  ShrinkingBatch records_;
  EndRecorder recorder_;
  DeferredJobs deferred_;
};

Result<HeartbeatAnswer> SqlJobStore::beat(const HeartbeatRequest& request) {
  const auto now = connection_->now(request.now);
  if (!now) return now.error();
  const auto& worker = request.worker;
  {
    auto row = connection_->named("workers_beat");
    row.bind(":id", worker.id.value().to_string())
        .bind(":name", storable_text(worker.name))
        .bind(":host", storable_text(worker.host))
        .bind(":pid", worker.pid)
        .bind(":version", storable_text(worker.version))
        .bind(":queues", encode_strings(worker.queues))
        .bind(":state", to_string(worker.state))
        .bind(":now", *now);
    if (auto done = row.run(); !done) return done.error();
  }
  HeartbeatAnswer answer;
  const auto known = is_known(worker);
  if (!known) return known.error();
  answer.known = *known;

  std::set<DispatchId> current;
  auto rows = connection_->named("jobs_running");
  rows.bind(":worker", worker.id.value().to_string());
  while (rows.next()) {
    const auto uuid = Uuid::parse(rows.text(0));
    if (!uuid) continue;
    const DispatchId id(*uuid);
    current.insert(id);
    const bool runs =
        std::find(request.running.begin(), request.running.end(), id) != request.running.end();
    if (runs && !rows.is_null(1)) answer.cancelled.push_back(id);
    if (!runs) answer.unlisted.push_back(id);
  }
  if (auto read = rows.result(); !read) return read.error();
  for (const auto& id : request.running) {
    if (!current.contains(id)) answer.lost.push_back(id);
  }
  if (std::ranges::any_of(request.describe, [&](const auto& id) { return current.contains(id); }))
    answer.described = POSTRIDER_TRY(describe(request, std::ssize(current)));
  return answer;
}

Result<std::vector<StoredAttempt>> SqlJobStore::describe(const HeartbeatRequest& request,
                                                         std::int64_t limit) {
  auto rows = connection_->named("jobs_of_worker");
  rows.bind(":worker", request.worker.id.value().to_string()).bind(":limit", limit);
  auto stored = POSTRIDER_TRY(rows.all(read_dispatched_job));
  std::vector<StoredAttempt> attempts;
  POSTRIDER_TRY(set_hooks(*connection_, stored));
  for (auto& each : stored) {
    if (std::ranges::count(request.describe, each.dispatch_id) == 0) continue;
    attempts.push_back({std::move(each.job), each.dispatch_id});
  }
  return attempts;
}

/// Whether the row is as the worker says. One that has signed off may say so again.
Result<bool> SqlJobStore::is_known(const WorkerInfo& worker) {
  const auto state = state_of(worker.id);
  if (!state) return state.error();
  return *state == to_string(worker.state);
}

Result<bool> SqlJobStore::is_alive(WorkerId worker) {
  const auto state = state_of(worker);
  if (!state) return state.error();
  return *state && lives(**state);
}

Result<std::optional<std::string>> SqlJobStore::state_of(WorkerId worker) {
  auto row = connection_->named("workers_state");
  row.bind(":id", worker.value().to_string());
  std::optional<std::string> state;
  if (row.next()) state = row.text(0);
  if (auto read = row.result(); !read) return read.error();
  return state;
}

Result<std::vector<WorkerInfo>> SqlJobStore::read_workers_on(const std::string& host) {
  std::vector<WorkerInfo> workers;
  auto rows = connection_->named("workers_on_host");
  rows.bind(":host", storable_text(host));
  while (rows.next()) {
    const auto id = Uuid::parse(rows.text(0));
    const auto queues = decode_strings(rows.text(5));
    const auto state = parse_worker_state(rows.text(6));
    // A row that a person has written by hand is nobody's that we could ask for.
    if (!id || !queues || !state) continue;
    workers.push_back({WorkerId(*id), rows.text(1), rows.text(2), rows.integer(3), rows.text(4),
                       *queues, *state});
  }
  if (auto read = rows.result(); !read) return read.error();
  return workers;
}

Result<std::vector<WorkerId>> SqlJobStore::expire_workers(Timestamp before) {
  std::vector<WorkerId> died;
  auto rows = connection_->named("workers_silent");
  rows.bind(":before", before);
  while (rows.next()) {
    if (const auto id = Uuid::parse(rows.text(0))) died.emplace_back(*id);
  }
  if (auto read = rows.result(); !read) return read.error();
  if (died.empty()) return died;
  const auto expired = connection_->named("workers_expire").bind(":before", before).run();
  if (!expired) return expired.error();
  return died;
}

}  // namespace
}  // namespace jobs

std::unique_ptr<JobStore> make_job_store(SharedConnection connection,
                                         std::unique_ptr<WorkSignal> signal) {
  return std::make_unique<jobs::SqlJobStore>(std::move(connection), std::move(signal));
}

}  // namespace postrider::store
