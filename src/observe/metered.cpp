#include "observe/metered.hpp"

#include <algorithm>
#include <map>
#include <unordered_map>
#include <utility>

#include <prometheus/counter.h>
#include <prometheus/gauge.h>
#include <prometheus/histogram.h>

#include "base/id_table.hpp"
#include "observe/forwarding_runner.hpp"
#include "observe/histogram_batch.hpp"
#include "values/forwarding_job_store.hpp"

namespace postrider::observe {
namespace {

constexpr Metric call_duration{"postrider_store_call_duration_seconds",
                               "Duration of database calls."};
constexpr Metric call_errors{"postrider_store_errors_total", "Database calls that failed."};
constexpr Metric last_success{"postrider_store_last_success_timestamp_seconds",
                              "Unix time of the last successful database call."};
constexpr Metric partitions_owned{"postrider_partitions_owned",
                                  "Partitions that this relay owned at its last lease renewal."};
constexpr Metric read_position{"postrider_position",
                               "Highest event sequence number that this relay has read."};
constexpr Metric events_routed{"postrider_events_routed_total",
                               "Events that this relay has routed."};
constexpr Metric events_passed_over{"postrider_events_passed_over_total",
                                    "Unrouted events that were found behind the read position."};
constexpr Metric publish_attempts{"postrider_publish_attempts_total",
                                  "Publish attempts by outcome."};
constexpr Metric in_flight{"postrider_publish_in_flight",
                           "Messages that were sent and whose outcome is not known yet."};
constexpr Metric publish_duration{"postrider_publish_duration_seconds",
                                  "Time from sending a message to its confirmation."};
constexpr Metric delivery_latency{
    "postrider_delivery_latency_seconds",
    "Time from when an event was written or became due until its delivery was confirmed."};
constexpr Metric circuit_open{
    "postrider_circuit_open",
    "1 while the destination is down, refuses most messages, or is throttling."};
constexpr Metric retries{"postrider_retries_total", "Retries that this process scheduled."};
constexpr Metric dead_letters{"postrider_dead_letters_total",
                              "Dead letters that this process created."};
constexpr Metric notices{"postrider_notices_total",
                         "Log events by kind, counted regardless of the log level."};
constexpr Metric job_notices{"postrider_job_notices_total",
                             "Log events about jobs by kind, counted regardless of the log level."};
constexpr Metric worker_slots{"postrider_worker_slots",
                              "Maximum number of jobs that this worker can run concurrently."};
constexpr Metric jobs_running{"postrider_worker_running_jobs", "Jobs that this worker is running."};
constexpr Metric job_duration{"postrider_job_duration_seconds", "Duration of job attempts."};

Instant now() {
  return system_clock().steady();
}

/// Times database calls, and reports each as progress.
class CallMeter {
 public:
  CallMeter(Metrics& metrics, Health& health, WorkCheck check)
      : metrics_(metrics), health_(health), check_(std::move(check)) {}

  template <class Call>
  auto operator()(const char* name, Call call) {
    const auto begun = now();
    auto result = call();
    record({{"call", name}}, begun, result.ok());
    return result;
  }

  template <class Batch, class Work, class Call>
  Result<Batch> read(const char* name, Work Batch::*work, Call call) {
    return (*this)(name, [&]() -> Result<Batch> {
      auto batch = call();
      if (!check_ || !batch || ((*batch).*work).empty()) return batch;
      std::span<const Task> fetched;
      if constexpr (std::is_same_v<Batch, TaskBatch>) fetched = batch->tasks;
      if (const auto checked = check_(fetched); !checked) return checked.error();
      return batch;
    });
  }

 private:
  void record(const Labels& labels, Instant begun, bool succeeded) {
    metrics_.histogram(call_duration, labels).Observe(in_seconds(now() - begun));
    metrics_.counter(call_errors, labels).Increment(succeeded ? 0 : 1);
    if (succeeded) metrics_.gauge(last_success, labels).SetToCurrentTime();
    health_.call_finished(succeeded);
  }

  Metrics& metrics_;
  Health& health_;
  WorkCheck check_;
};

class MeteredStore final : public Store {
 public:
  MeteredStore(std::unique_ptr<Store> inner, Metrics& metrics, CallMeter meter)
      : inner_(std::move(inner)),
        metrics_(metrics),
        meter_(std::move(meter)),
        owned_(metrics.gauge(partitions_owned)),
        routed_(metrics.counter(events_routed)),
        passed_over_(metrics.counter(events_passed_over)) {}

  StoreTraits traits() const override { return inner_->traits(); }
  Result<void> check_schema(Deadline deadline) override { return inner_->check_schema(deadline); }
  Result<std::string> stored_routes(Deadline deadline) override {
    return inner_->stored_routes(deadline);
  }
  Result<std::vector<EventId>> add(std::span<const NewEvent> events, Deadline deadline) override {
    return inner_->add(events, deadline);
  }
  Result<EventId> add_once(const NewEvent& event, const IdempotencyKey& key,
                           Deadline deadline) override {
    return inner_->add_once(event, key, deadline);
  }
  Result<LeaseGrant> lease(const LeaseRequest& request, Deadline deadline) override {
    auto grant = meter_("lease", [&] { return inner_->lease(request, deadline); });
    owned_.Set(grant ? static_cast<double>(grant->leases.size()) : 0);
    return grant;
  }
  Result<void> release(std::span<const Lease> leases, Deadline deadline) override {
    return inner_->release(leases, deadline);
  }
  Result<ClaimedBatch> claim(const ClaimRequest& request, Deadline deadline) override {
    auto batch = meter_.read("claim", &ClaimedBatch::events,
                             [&] { return inner_->claim(request, deadline); });
    if (batch && batch->correction) {
      passed_over_.Increment(static_cast<double>(batch->correction->passed_over));
      metrics_.gauge(read_position).Set(0);
    }
    if (batch && !batch->events.empty()) {
      auto& position = metrics_.gauge(read_position);
      const auto last = static_cast<double>(batch->events.back().event->seq.value());
      position.Set(std::max(position.Value(), last));  // a late commit has a lower seq
    }
    return batch;
  }
  Result<DueBatch> due(const DueRequest& request, Deadline deadline) override {
    return meter_.read("due", &DueBatch::deliveries,
                       [&] { return inner_->due(request, deadline); });
  }
  Result<HeldBatch> held(const HeldRequest& request, Deadline deadline) override {
    return meter_.read("held", &HeldBatch::events, [&] { return inner_->held(request, deadline); });
  }
  Result<SettleResult> settle(const SettleRequest& request, Deadline deadline) override {
    auto result = meter_("settle", [&] { return inner_->settle(request, deadline); });
    if (result && result->lost.empty() && request.routed.size() > result->stale_events.size()) {
      routed_.Increment(static_cast<double>(request.routed.size() - result->stale_events.size()));
    }
    return result;
  }
  std::unique_ptr<LeaseRenewer> make_lease_renewer() const override {
    return inner_->make_lease_renewer();
  }

 private:
  const std::unique_ptr<Store> inner_;
  Metrics& metrics_;
  CallMeter meter_;
  prometheus::Gauge& owned_;
  prometheus::Counter& routed_;
  prometheus::Counter& passed_over_;
};

/// Meters only what the coordinator asks for: waiting for work and the calls of running jobs go
/// on when it is stuck.
class MeteredJobStore final : public ForwardingJobStore {
 public:
  MeteredJobStore(std::unique_ptr<JobStore> inner, CallMeter meter)
      : ForwardingJobStore(std::move(inner)), meter_(std::move(meter)) {}

  Result<void> check_schema(Deadline deadline) override {
    return meter_("check_schema", [&] { return inner().check_schema(deadline); });
  }
  Result<HeartbeatAnswer> heartbeat(const HeartbeatRequest& request, Deadline deadline) override {
    return meter_("heartbeat", [&] { return inner().heartbeat(request, deadline); });
  }
  Result<TaskBatch> take(const TakeRequest& request, Deadline deadline) override {
    return meter_.read("take", &TaskBatch::tasks, [&] { return inner().take(request, deadline); });
  }
  Result<StartAnswer> start(const StartRequest& request, Deadline deadline) override {
    return meter_("start", [&] { return inner().start(request, deadline); });
  }
  Result<std::vector<RecordAnswer>> record(const RecordRequest& request,
                                           Deadline deadline) override {
    return meter_("record", [&] { return inner().record(request, deadline); });
  }

 private:
  CallMeter meter_;
};

class MeteredPublisher final : public Publisher {
 public:
  MeteredPublisher(std::unique_ptr<Publisher> inner, Labels route, Metrics& metrics)
      : inner_(std::move(inner)),
        in_flight_(metrics.gauge(in_flight, route)),
        circuit_open_(metrics.gauge(circuit_open, route)),
        duration_(metrics.histogram(publish_duration, route)),
        latency_(metrics.histogram(delivery_latency, route)) {
    // Counters exist from the start: `increase` does not see the step from absent to 1.
    metrics.counter(retries, route);
    metrics.counter(dead_letters, route);
    using enum OutcomeKind;
    for (const auto kind : {confirmed, refused, rejected, unknown, unavailable, throttled, gone}) {
      route["outcome"] = to_string(kind);
      attempts_[kind] = &metrics.counter(publish_attempts, route);
    }
  }
  // A route that a reload removes must not keep an alert firing.
  ~MeteredPublisher() override { circuit_open_.Set(0); }

  PublisherTraits traits() const override { return inner_->traits(); }

  Result<void> submit(std::span<const Message> messages, Deadline deadline) override {
    const auto begun = now();
    auto result = inner_->submit(messages, deadline);
    if (!result) {
      attempts_.at(outcome_of(result.error()).kind)
          ->Increment(static_cast<double>(messages.size()));
      return result;
    }
    for (const auto& message : messages) {
      flights_.erase(message.attempt);
      auto& flight = flights_.add(message.attempt, {begun, due_at(*message.event), {}});
      for (const auto& follower : message.followers)
        flight.followers_due.push_back(due_at(*follower));
    }
    in_flight_.Set(static_cast<double>(flights_.size()));
    return result;
  }

  std::vector<MessageOutcome> poll(Deadline deadline) override {
    return counted(inner_->poll(deadline));
  }
  void wake() noexcept override { inner_->wake(); }
  std::vector<MessageOutcome> close(Deadline deadline) override {
    return counted(inner_->close(deadline));
  }

 private:
  struct Flight {
    Instant sent;
    Timestamp due;
    std::vector<Timestamp> followers_due;
  };

  static Timestamp due_at(const Event& event) {
    return std::max(event.created_at, event.available_at.value_or(Timestamp()));
  }

  std::vector<MessageOutcome> counted(std::vector<MessageOutcome> outcomes) {
    const auto answered = now();
    const auto wall = system_clock().wall();
    std::size_t confirmed = 0;
    for (const auto& [attempt, outcome] : outcomes) {
      const auto* const flight = flights_.find(attempt);
      if (outcome.kind != OutcomeKind::confirmed || flight == nullptr) {
        attempts_.at(outcome.kind)->Increment();
      } else {
        for (std::size_t place = 0; place <= outcome.followers; ++place) {
          const auto due = place == 0 ? flight->due : flight->followers_due.at(place - 1);
          duration_.add(in_seconds(answered - flight->sent));
          // `due` is by the database's clock, which may be ahead of ours.
          latency_.add(std::max(0.0, in_seconds(wall - due)));
          ++confirmed;
        }
      }
      flights_.erase(attempt);
    }
    attempts_.at(OutcomeKind::confirmed)->Increment(static_cast<double>(confirmed));
    duration_.flush();
    latency_.flush();
    in_flight_.Set(static_cast<double>(flights_.size()));
    return outcomes;
  }

  const std::unique_ptr<Publisher> inner_;
  prometheus::Gauge& in_flight_;
  prometheus::Gauge& circuit_open_;
  HistogramBatch duration_;
  HistogramBatch latency_;
  std::map<OutcomeKind, prometheus::Counter*> attempts_;
  IdTable<AttemptId, Flight> flights_;  // bounded by the window
};

class MeteredRunner final : public ForwardingRunner {
 public:
  MeteredRunner(std::unique_ptr<JobRunner> runner, Metrics& metrics)
      : ForwardingRunner(std::move(runner)),
        metrics_(metrics),
        running_(metrics.gauge(jobs_running)) {
    metrics.gauge(worker_slots).Set(static_cast<double>(inner().traits().slots));
  }

  void start(Task task) override {
    started(task);
    inner().start(std::move(task));
  }

  std::vector<RunnerReport> poll(Deadline deadline) override {
    auto reports = inner().poll(deadline);
    const MutexLock lock(mutex_);
    for (const auto& report : reports) {
      const auto run = runs_.extract(report.dispatch_id);
      const auto* const outcome = std::get_if<JobOutcome>(&report.end);
      if (outcome != nullptr && outcome->code == job_code::not_started) continue;
      if (run) run.mapped().duration->Observe(in_seconds(now() - run.mapped().begun));
    }
    running_.Set(static_cast<double>(runs_.size()));
    return reports;
  }

 private:
  struct Run {
    Instant begun;
    prometheus::Histogram* duration = nullptr;
  };

  void started(const Task& task) {
    const auto key = std::tie(task.job.queue, task.job.job);
    const MutexLock lock(mutex_);
    auto found = durations_.find(key);
    if (found == durations_.end()) {
      const Labels labels{{"queue", task.job.queue}, {"job_name", task.job.job}};
      found = durations_.emplace(key, &metrics_.histogram(job_duration, labels)).first;
    }
    runs_[task.dispatch_id] = {now(), found->second};
    running_.Set(static_cast<double>(runs_.size()));
  }

  Metrics& metrics_;
  prometheus::Gauge& running_;
  Mutex mutex_;
  std::map<DispatchId, Run> runs_ POSTRIDER_GUARDED_BY(mutex_);  // bounded by the slots
  std::map<std::tuple<std::string, std::string>, prometheus::Histogram*, std::less<>> durations_
      POSTRIDER_GUARDED_BY(mutex_);  // by queue and job, as in the registry
};

}  // namespace

std::unique_ptr<Store> metered(std::unique_ptr<Store> store, Metrics& metrics, Health& health,
                               WorkCheck check) {
  return std::make_unique<MeteredStore>(std::move(store), metrics,
                                        CallMeter(metrics, health, std::move(check)));
}

std::unique_ptr<Publisher> metered(std::unique_ptr<Publisher> publisher, const std::string& route,
                                   Metrics& metrics) {
  return std::make_unique<MeteredPublisher>(std::move(publisher), Labels{{"route", route}},
                                            metrics);
}

JobStoreFactory metered(JobStoreFactory stores, Metrics& metrics, Health& health, WorkCheck check) {
  return [stores = std::move(stores), meter = CallMeter(metrics, health, std::move(check))] {
    return std::make_unique<MeteredJobStore>(stores(), meter);
  };
}

JobRunnerFactory metered(JobRunnerFactory runner, Metrics& metrics) {
  return [runner = std::move(runner), &metrics](AttemptDesk& desk) {
    auto made = runner(desk);
    if (made) *made = std::make_unique<MeteredRunner>(std::move(*made), metrics);
    return made;
  };
}

void MeteredObserver::count_job(const Notice& notice) {
  const auto key = std::tie(notice.kind, notice.queue, notice.job);
  const MutexLock lock(mutex_);
  auto found = job_counters_.find(key);
  if (found == job_counters_.end()) {
    const std::string kind(to_string(notice.kind));
    // Not `job`: Prometheus uses that label for the scrape target.
    const Labels labels{{"kind", kind}, {"queue", notice.queue}, {"job_name", notice.job}};
    const JobCounters counters{&metrics_.counter(notices, {{"kind", kind}}),
                               &metrics_.counter(job_notices, labels)};
    found = job_counters_.emplace(key, counters).first;
  }
  found->second.of_kind->Increment();
  found->second.of_job->Increment();
}

void MeteredObserver::notice(const Notice& notice) {
  if (notice.job.empty()) {
    metrics_.counter(notices, {{"kind", std::string(to_string(notice.kind))}}).Increment();
  } else {
    count_job(notice);
  }
  const auto route = [&] { return Labels{{"route", notice.route}}; };
  if (notice.kind == NoticeKind::retry_scheduled) metrics_.counter(retries, route()).Increment();
  if (notice.kind == NoticeKind::delivery_failed)
    metrics_.counter(dead_letters, route()).Increment();
  if (notice.kind == NoticeKind::route_resumed) metrics_.gauge(circuit_open, route()).Set(0);
  if (opens_circuit(notice)) metrics_.gauge(circuit_open, route()).Set(1);
  health_.notice(notice);
  inner_.notice(notice);
}

}  // namespace postrider::observe
