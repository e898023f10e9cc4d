// Gauges of the database. They are made anew for each scrape, so a series is absent as soon as
// there is nothing to measure.

#include <algorithm>
#include <utility>

#include <prometheus/gauge.h>

#include "observe/metrics.hpp"
#include "observe/sampler.hpp"

namespace postrider::observe {
namespace {

constexpr Metric sample_success{
    "postrider_sample_success",
    "1 if the last sampling of the database succeeded, and otherwise 0."};
constexpr Metric sample_time{"postrider_sample_timestamp_seconds",
                             "Unix time at which the last sampling of the database began."};
constexpr Metric stored_events{"postrider_stored_events", "Rows in the event table."};
constexpr Metric unrouted_events{"postrider_unrouted_events",
                                 "Events that no relay has routed yet."};
constexpr Metric held_events{"postrider_held_events", "Events that match no route."};
constexpr Metric unrouted_age{"postrider_oldest_unrouted_age_seconds",
                              "Age of the oldest unrouted event."};
constexpr Metric stored_deliveries{"postrider_deliveries",
                                   "Unfinished and failed deliveries, by state."};
constexpr Metric due_age{"postrider_oldest_due_age_seconds",
                         "How long the oldest due delivery has waited."};
constexpr Metric ready_age{
    "postrider_oldest_ready_age_seconds",
    "How long the oldest due delivery has waited, apart from the jobs of blocked keys."};
constexpr Metric blocked_keys{
    "postrider_blocked_keys",
    "Serial keys whose due jobs wait for a retry or a halted dead letter of this job."};
constexpr Metric blocked_jobs{"postrider_blocked_jobs", "Due jobs that wait in blocked keys."};
constexpr Metric blocked_age{"postrider_oldest_blocked_age_seconds",
                             "How long the oldest job of a blocked key has been due."};
constexpr Metric subscriber_workers{"postrider_subscriber_workers",
                                    "Running workers that have the subscriber."};
constexpr Metric subscriber_unattended{
    "postrider_subscriber_unattended",
    "1 if work waits for a subscriber that is not paused and has no worker, and otherwise 0."};
constexpr Metric only_subscribers{
    "postrider_only_subscribers",
    "1 if all routes are subscribers, whose workers read the events, and otherwise 0."};
constexpr Metric route_paused{"postrider_route_paused", "1 if the route is paused."};
constexpr Metric unowned_partitions{"postrider_unowned_partitions",
                                    "Partitions on which no relay holds a lease."};
constexpr Metric relay_needed{
    "postrider_relay_needed",
    "1 if routes are configured, or if events or their deliveries are waiting, and otherwise 0."};
constexpr Metric partition_backlog{
    "postrider_partition_backlog_events",
    "Unrouted events in the partition. On PostgreSQL, only the oldest 100,000 events are counted."};
constexpr Metric relay_crashes{"postrider_relay_crashes", "Consecutive relay crashes."};
constexpr Metric stored_jobs{"postrider_jobs", "Unfinished and failed jobs, by state."};
constexpr Metric due_job_age{"postrider_oldest_due_job_age_seconds",
                             "How long the oldest due job has waited."};
constexpr Metric queue_paused{"postrider_queue_paused", "1 if the queue is paused."};
constexpr Metric queue_workers{"postrider_queue_workers", "Live workers that serve the queue."};
constexpr Metric queue_unattended{
    "postrider_queue_unattended",
    "1 if jobs are due in a queue that is not paused and has no live worker, and otherwise 0."};
constexpr Metric inbox_messages{"postrider_inbox_messages",
                                "Messages that receivers have stored, by state."};
constexpr Metric inbox_age{"postrider_oldest_inbox_message_age_seconds",
                           "Age of the oldest message that a receiver has stored."};
constexpr Metric stored_sagas{"postrider_sagas", "Stored sagas by state."};
constexpr Metric stuck_sagas{"postrider_stuck_sagas",
                             "Sagas that need an operator's attention, by reason."};
constexpr Metric work_items{"postrider_work_items",
                            "Items of background work that are waiting or were set aside."};
constexpr Metric work_age{"postrider_oldest_work_age_seconds",
                          "How long the oldest item of background work has been held up."};
constexpr Metric work_attention{
    "postrider_work_needs_attention",
    "1 if background work is stuck or has set items aside. Jobs and sagas have their own metrics."};
constexpr Metric problem_gauge{
    "postrider_problem", "1 for each problem that fails `postrider check`, and 0 for each notice."};

class Gauges {
 public:
  explicit Gauges(Metrics& metrics) : metrics_(metrics) {}

  void set(Metric metric, std::int64_t value, const Labels& labels = {}) {
    metrics_.gauge(metric, labels).Set(static_cast<double>(value));
  }

  void set(Metric metric, std::optional<milliseconds> time, const Labels& labels = {}) {
    if (time) metrics_.gauge(metric, labels).Set(in_seconds(*time));
  }

  void add(Metric metric, std::int64_t value, const Labels& labels) {
    metrics_.gauge(metric, labels).Increment(static_cast<double>(value));
  }

  template <class Counts>
  void set_states(Metric metric, const Counts& counts, Labels labels) {
    const std::map<std::string, std::int64_t> states{{"due", counts.due},
                                                     {"delayed", counts.delayed},
                                                     {"dispatched", counts.dispatched},
                                                     {"overdue", counts.overdue},
                                                     {"failed", counts.failed}};
    for (const auto& [state, count] : states) {
      labels["state"] = state;
      set(metric, count, labels);
    }
  }

 private:
  Metrics& metrics_;
};

void add_backlog(Gauges& gauges, const Status& status) {
  gauges.set(stored_events, status.events.total);
  gauges.set(unrouted_events, status.events.unrouted);
  gauges.set(unrouted_age, status.events.oldest_unrouted_age);
  std::int64_t held = 0;
  for (const auto& counts : status.routes) {
    held += counts.held;
    if (counts.route.empty()) continue;
    gauges.set_states(stored_deliveries, counts, {{"route", counts.route}});
    gauges.set(due_age, counts.oldest_due_age, {{"route", counts.route}});
  }
  gauges.set(held_events, held);
  for (const auto& route : status.paused_routes)
    gauges.set(route_paused, 1, {{"route", route}});
}

void add_partitions(Gauges& gauges, const std::vector<PartitionState>& partitions) {
  std::int64_t unowned = 0;
  std::int64_t crashes = 0;
  for (const auto& partition : partitions) {
    if (partition.owner.empty() || !partition.remaining) ++unowned;
    crashes = std::max<std::int64_t>(crashes, partition.suspicion.crashes);
  }
  gauges.set(unowned_partitions, unowned);
  gauges.set(relay_crashes, crashes);
}

void add_jobs(Gauges& gauges, const JobStatus& status) {
  for (const auto& counts : status.jobs) {
    const Labels labels{{"queue", counts.queue}, {"job_name", counts.job}};
    gauges.set_states(stored_jobs, counts, labels);
    gauges.set(due_job_age, counts.oldest_due_age, labels);
  }
  for (const auto& queue : status.queues) {
    if (queue.paused_at) gauges.set(queue_paused, 1, {{"queue", queue.queue}});
  }
}

void add_flow(Gauges& gauges, const Status& status, const JobFlow& flow) {
  for (const auto& counts : status.routes) {
    if (counts.route.empty() || !counts.oldest_due_age) continue;
    gauges.set(ready_age, flow.blocked.ready_of(counts).oldest_due_age.value_or(milliseconds(0)),
               {{"route", counts.route}});
  }
  for (const auto& blockage : flow.blocked.blockages) {
    const Labels labels{{"route", blockage.route},
                        {"queue", blockage.queue},
                        {"job_name", blockage.job},
                        {"cause", blockage.cause()}};
    gauges.set(blocked_keys, blockage.keys, labels);
    gauges.set(blocked_jobs, blockage.waiting, labels);
    gauges.set(blocked_age, blockage.oldest_age, labels);
  }
  for (const auto& subscriber : flow.subscribers) {
    if (!subscriber.workers) continue;
    const Labels labels{{"subscriber", subscriber.name}, {"route", subscriber.route}};
    gauges.set(subscriber_workers, std::ssize(*subscriber.workers), labels);
    gauges.set(subscriber_unattended, subscriber.is_unattended ? 1 : 0, labels);
  }
  gauges.set(only_subscribers, flow.has_only_subscribers ? 1 : 0);
}

void add_inbox(Gauges& gauges, const Sample& sample) {
  for (const auto& backlog : sample.inbox) {
    Labels labels{{"consumer", backlog.consumer}, {"source", backlog.source}};
    const auto age = std::chrono::floor<milliseconds>(sample.at - backlog.oldest_received_at);
    gauges.set(inbox_age, std::max(age, milliseconds(0)), labels);
    labels["state"] = "pending";
    gauges.set(inbox_messages, backlog.pending, labels);
    labels["state"] = "failed";
    gauges.set(inbox_messages, backlog.failed, labels);
  }
}

void add_sagas(Gauges& gauges, const std::vector<SagaCount>& counts) {
  for (const auto& [saga, state, reason, instances] : counts) {
    gauges.add(stored_sagas, instances, {{"saga", saga}, {"state", state}});
    if (!reason.empty()) gauges.add(stuck_sagas, instances, {{"saga", saga}, {"reason", reason}});
  }
}

bool has_problem(const Backlog& backlog, const std::vector<Problem>& problems) {
  return std::ranges::any_of(problems, [&](const Problem& problem) {
    const bool is_its_route = backlog.feature == "route" && problem.route == backlog.name;
    return problem.exceeds_limit() && problem.severity != ProblemSeverity::paused &&
           (is_its_route || problem.subject == backlog.feature + " " + backlog.name);
  });
}

void add_problems(Gauges& gauges, const std::vector<Problem>& problems) {
  for (const auto& problem : problems) {
    gauges.set(problem_gauge, problem.exceeds_limit() ? 1 : 0,
               {{"code", problem.code},
                {"severity", std::string(to_string(problem.severity))},
                {"check", problem.check},
                {"subject", problem.subject},
                {"route", problem.route},
                {"queue", problem.queue},
                {"job_name", problem.job}});
  }
}

void add_work(Gauges& gauges, const Sample& sample) {
  for (const auto& backlog : sample.backlogs) {
    if (backlog.workers) {
      const Labels queue{{"queue", backlog.name}};
      gauges.set(queue_workers, *backlog.workers, queue);
      gauges.set(queue_unattended, backlog.unattended ? 1 : 0, queue);
    }
    Labels labels{{"feature", backlog.feature}, {"name", backlog.name}};
    gauges.set(work_age, backlog.oldest_age, labels);
    if (backlog.is_background_work())
      gauges.set(work_attention, has_problem(backlog, sample.problems) ? 1 : 0, labels);
    labels["state"] = "waiting";
    gauges.set(work_items, backlog.waiting, labels);
    labels["state"] = "failed";
    gauges.set(work_items, backlog.failed, labels);
  }
}

}  // namespace

void add_gauges(const std::optional<Sample>& sample, Metrics& metrics) {
  Gauges gauges(metrics);
  gauges.set(sample_success, sample ? 1 : 0);
  if (sample) {
    gauges.set(sample_time, std::chrono::floor<milliseconds>(sample->at.time_since_epoch()));
    add_backlog(gauges, sample->status);
    add_partitions(gauges, sample->status.partitions);
    gauges.set(relay_needed, sample->needs_relay ? 1 : 0);
    for (const auto& [partition, events] : sample->partition_backlog)
      gauges.set(partition_backlog, events, {{"partition", std::to_string(partition)}});
    add_jobs(gauges, sample->jobs);
    add_flow(gauges, sample->status, sample->flow);
    add_inbox(gauges, *sample);
    add_sagas(gauges, sample->sagas);
    add_work(gauges, *sample);
    add_problems(gauges, sample->problems);
  }
}

std::string metrics_text(const std::optional<Sample>& sample) {
  Metrics metrics;
  add_gauges(sample, metrics);
  return metrics.text();
}

}  // namespace postrider::observe
