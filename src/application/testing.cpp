#include <postrider/testing/app.hpp>

#include <fmt/format.h>
#include <algorithm>
#include <chrono>
#include <iterator>
#include <memory>
#include <postrider/relay.hpp>
#include <postrider/saga/local_publisher.hpp>
#include <utility>
#include "application/state.hpp"
#include "core/jobs/job_expiry.hpp"
#include "core/jobs/job_verdict.hpp"
#include "engine/attempt_desk.hpp"
#include "runtime/assembly/runtime.hpp"

namespace postrider::testing {
namespace {

[[noreturn]] void fail_run(ErrorCode code, std::string message) {
  throw Exception({code, Disposition::reject, std::move(message), "run_jobs", ""});
}

/// Job routes keep their jobs in the database, and all others confirm without sending.
std::vector<RouteBinding> harmless_routes(const app_parts::State& state) {
  std::vector<RouteBinding> bindings;
  for (auto& each : state.all_routes(false)) {
    auto& [route, publisher] = bindings.emplace_back(RouteBinding{std::move(each.route), nullptr});
    if (route.job) {
      route.destination.clear();
    } else {
      publisher = make_local_publisher([](const Event&, Deadline) { return Result<void>(); });
    }
  }
  for (const auto& route : state.declared.subscribers)
    bindings.push_back({route, nullptr});
  return bindings;
}

/// A relay and a worker that take turns, with the stores and the verdicts of the real ones.
class InlineWorker final : private Observer {
 public:
  InlineWorker(app_parts::State& state, const RunJobsOptions& options)
      : session_(state.session), options_(options), handlers_(state.all_handlers()) {
    store_->check_schema(session_.deadline()).value();
    self_.worker.id = fetch_.worker =
        WorkerId(IdGenerator(system_clock(), *system_random()).next());
    self_.worker.name = self_.worker.host = self_.worker.version = "run_jobs";
    for (const auto& share : state.worker_options().queues) {
      self_.worker.queues.push_back(share.queue);
      fetch_.queues.push_back({share.queue, 1});
    }
    fetch_.limit = 1;
    if (auto routes = harmless_routes(state); !routes.empty())
      relay_.emplace(session_.backend().store(), std::move(routes), session_.settings().relay,
                     static_cast<Observer&>(*this));
    static_cast<void>(store_->heartbeat(self_, session_.deadline()).value());
  }

  ~InlineWorker() override {
    self_.worker.state = WorkerState::stopped;
    static_cast<void>(store_->heartbeat(self_, session_.deadline()));
  }

  std::vector<JobRun> run() {
    run_due();
    for (milliseconds left = options_.advance; left > milliseconds(0); run_due())
      left -= transact(session_, [&](Tables& tables) { return advance(tables, left); }).value();
    return std::move(runs_);
  }

 private:
  void notice(const Notice& /*notice*/) override {}

  void run_due() {
    for (bool has_more = true; has_more;) {
      has_more = relay_ && relay_->run_once().value().claimed > 0;
      while (run_next())
        has_more = true;
    }
  }

  bool run_next() {
    if (fetch_.queues.empty()) return false;
    auto batch = store_->take(fetch_, session_.deadline()).value();
    if (batch.tasks.empty()) return false;
    auto& task = batch.tasks.front();
    task.store = runtime::task_store_of(session_);
    std::optional<HandlerScope> scope;
    if (task.store) scope.emplace(std::stop_token(), task.store->name);
    Attempt attempt(task, desk_, {});
    const auto outcome = task.expired ? core::expired_outcome() : handlers_.run(task, attempt);
    RecordRequest result;
    result.updates = {core::judge_job(task.job, task.dispatch_id, outcome, fetch_.worker)};
    static_cast<void>(store_->record(result, session_.deadline()).value());
    runs_.push_back({task.job.id(), task.job.job, outcome, result.updates.front().status});
    check_run(runs_.back());
    return true;
  }

  void check_run(const JobRun& last) const {
    const auto& outcome = last.outcome;
    if (outcome.code == job_code::no_handler)
      fail_run(ErrorCode::not_found,
               fmt::format("the job '{}' has no handler. Register one.", last.job));
    if (options_.throw_failures &&
        (last.status == DeliveryStatus::failed || !outcome.error.message.empty())) {
      fail_run(ErrorCode::invalid_argument,
               fmt::format("the job '{}' failed with {}: {}", last.job, outcome.code,
                           outcome.error.message.empty() ? outcome.detail : outcome.error.message));
    }
    if (runs_.size() > options_.max_runs)
      fail_run(
          ErrorCode::limit_exceeded,
          fmt::format("jobs such as '{}' do not end. Fix the loop, or raise max_runs.", last.job));
  }

  /// Moves all jobs until the next one is due, by at most `step`, and returns by how much.
  static Result<milliseconds> advance(Tables& tables, milliseconds step) {
    const auto now = POSTRIDER_TRY(tables.now());
    const auto waiting = POSTRIDER_TRY(
        tables.select<std::string, Timestamp, std::optional<Timestamp>>("testing_waiting_jobs"));
    for (const auto& [id, due, expiry] : waiting) {
      if (due > now) step = std::min(step, std::chrono::ceil<milliseconds>(due - now));
    }
    for (const auto& [id, due, expiry] : waiting) {
      const auto moved_expiry = expiry ? SqlValue(Timestamp(*expiry - step)) : SqlValue();
      POSTRIDER_TRY(tables.execute(
          "testing_move_job",
          {{":due", Timestamp(due - step)}, {":expiry", moved_expiry}, {":id", id}}));
    }
    return step;
  }

  const runtime::Session& session_;
  const RunJobsOptions options_;
  const Handlers handlers_;
  const std::unique_ptr<JobStore> store_ = session_.backend().job_store();
  engine::StoreDesk desk_{session_.backend().job_store(), session_.settings().worker.store_timeout,
                          system_clock(), [] {}};
  std::optional<Relay> relay_;
  HeartbeatRequest self_;
  TakeRequest fetch_;
  std::vector<JobRun> runs_;
};

}  // namespace

std::vector<JobRun> run_jobs(App& app, const RunJobsOptions& options) {
  app.subscribe();
  std::vector<JobRun> runs;
  for (const auto& store : app_parts::State::before_run(app).all_stores())
    std::ranges::move(InlineWorker(*store, options).run(), std::back_inserter(runs));
  return runs;
}

std::vector<std::string> payloads_of(const Transaction& tx, std::string_view type) {
  const auto rows =
      Tables(tx.session())
          .select<std::string, std::string>("testing_payloads", {{":type", std::string(type)}})
          .value();
  std::vector<std::string> payloads;
  payloads.reserve(rows.size());
  for (const auto& [text, bytes] : rows)
    payloads.push_back(text + bytes);  // At most one is set.
  return payloads;
}

std::vector<std::string> payloads_of(App& app, std::string_view type) {
  return app.transact([type](const Transaction& tx) { return payloads_of(tx, type); });
}

}  // namespace postrider::testing
