#include "runtime/problems/assessment.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/words.hpp"
#include "runtime/monitoring/backlog_watch.hpp"
#include "runtime/routes/health_report.hpp"
#include "values/place.hpp"
#include "values/subscriber.hpp"

namespace postrider::runtime {
namespace {

class Assessor {
 public:
  Assessor(const observe::Sample& sample, const Limits& limits)
      : sample_(sample), status_(sample.status), limits_(limits), alerts_(limits.alerts) {
    for (const auto& counts : status_.routes) {
      held_ += counts.held;
      failed_ += counts.failed;
      overdue_ += counts.overdue;
    }
  }

  /// A delay is listed only if no earlier problem explains it, so the causes come first.
  Assessment run() && {
    checks_.measure("unrouted_age", std::nullopt, alerts_.max_unrouted_age);
    checks_.measure("due_age", std::nullopt, alerts_.max_due_age);
    are_many_failed_ = checks_.measure("failed", failed_, as_count(alerts_.max_failed));
    add_overdue_attempts();
    add_missing_reader();
    add_missing_workers();
    add_pauses();
    add_unhealthy_routes();
    add_blocked_keys();
    add_dead_letters();
    add_unrouted_events();
    add_late_routes();
    add_paused_queues();
    add_stuck_sagas();
    add_background_work();
    add_backlog_size();
    add_leases();
    add_crashes_and_silence();
    add_faults();
    std::ranges::stable_sort(problems_, {}, &Problem::severity);
    return {std::move(checks_), std::move(problems_)};
  }

 private:
  using Problem = observe::Problem;
  using Level = observe::ProblemSeverity;

  /// How sentences and commands name a route.
  struct Named {
    std::string subject;
    std::string word;
    std::string queue = {};
    bool is_subscriber = false;
  };

  static Level when(bool is_exceeded, Level level) { return is_exceeded ? level : Level::notice; }

  static std::int64_t as_count(std::size_t limit) { return static_cast<std::int64_t>(limit); }

  [[nodiscard]] bool is_paused(const std::string& route) const {
    return std::ranges::count(status_.paused_routes, route) > 0;
  }

  /// The jobs of a paused subscriber are made and become due, so their age says nothing.
  [[nodiscard]] bool may_wait(const std::string& route) const {
    return limits_.allow_paused && route.starts_with(subscriber_prefix) && is_paused(route);
  }

  [[nodiscard]] bool publishes(const std::string& route) const {
    const auto found = sample_.route_queues.find(route);
    return found != sample_.route_queues.end() && found->second.empty();
  }

  /// Tells whether a problem of this check, route and queue has exceeded its limit already.
  [[nodiscard]] bool has(std::string_view check, const std::string& route = {},
                         const std::string& queue = {}) const {
    return std::ranges::any_of(problems_, [&](const Problem& each) {
      return each.exceeds_limit() && each.check == check &&
             (route.empty() || each.route == route) && (queue.empty() || each.queue == queue);
    });
  }

  [[nodiscard]] Named named(const std::string& route) const {
    if (route == enqueue_route) return {"application", route};
    for (const auto& subscriber : sample_.flow.subscribers) {
      if (subscriber.route != route) continue;
      // Commands take a route's own name before that of a subscriber.
      const auto& word = sample_.route_queues.contains(subscriber.name) ? route : subscriber.name;
      return {"subscriber " + subscriber.name, shell_word(word), subscriber.queue, true};
    }
    const auto found = sample_.route_queues.find(route);
    return {"route " + route, shell_word(route),
            found == sample_.route_queues.end() ? "" : found->second};
  }

  void add_overdue_attempts() {
    const bool are_many = checks_.measure("overdue", overdue_, as_count(alerts_.max_overdue));
    for (const auto& counts : status_.routes) {
      if (counts.overdue == 0) continue;
      const auto route = named(counts.route);
      problems_.push_back({"jobs_overdue", when(are_many, Level::warning), "overdue", route.subject,
                           fmt::format("The {} has {} past the deadline.", route.subject,
                                       counted(counts.overdue, "attempt")),
                           "Start a worker or a relay, which records the timeout.", counts.route,
                           route.queue});
    }
  }

  void add_missing_reader() {
    const auto is_owned = [](const auto& each) { return !each.owner.empty() && each.remaining; };
    if (!sample_.needs_relay || std::ranges::any_of(status_.partitions, is_owned)) return;
    auto age = status_.events.unrouted > held_ ? status_.events.oldest_unrouted_age : std::nullopt;
    for (const auto& counts : status_.routes) {
      if (publishes(counts.route) && !is_paused(counts.route))
        age = std::max(age, counts.oldest_due_age);
    }
    const bool needs_worker = sample_.flow.has_only_subscribers;
    if (needs_worker && !age) return;
    const bool is_late = age && checks_.measure("no_relay", age, alerts_.max_unattended_age);
    problems_.push_back({needs_worker ? "subscriber_without_worker" : "no_relay",
                         when(is_late, Level::critical), "no_relay",
                         needs_worker ? "subscribers" : "relay", sample_.missing_reader.text,
                         sample_.missing_reader.advice});
  }

  void add_missing_workers() {
    const auto level = [this](const std::string& check, std::optional<milliseconds> age) {
      return when(checks_.measure(check, age, alerts_.max_unattended_age), Level::critical);
    };
    std::set<std::string> reported;
    for (const auto& work : sample_.backlogs) {
      if (!work.unattended) continue;
      if (work.workers) {
        problems_.push_back({"queue_without_worker", level("no_worker", work.oldest_age),
                             "no_worker", "queue " + work.name,
                             fmt::format("Queue {} has {} due, and no worker serves it.", work.name,
                                         counted(work.waiting, "job")),
                             work.advice, "", work.name});
        continue;
      }
      const auto route = named(work.name);
      reported.insert(work.name);
      problems_.push_back({route.is_subscriber ? "subscriber_without_worker" : "route_unserved",
                           level("unserved_route", work.oldest_age), "unserved_route",
                           route.subject, owed_text(work), work.advice, work.name, route.queue});
    }
    for (const auto& subscriber : sample_.flow.subscribers) {
      if (!subscriber.is_unattended || subscriber.running > 0) continue;
      if (reported.contains(subscriber.route)) continue;
      problems_.push_back(
          {"subscriber_without_worker", level("unserved_route", subscriber.lag), "unserved_route",
           "subscriber " + subscriber.name,
           fmt::format("The subscriber {} has no worker, and events wait.", subscriber.name),
           "Start a worker that has this subscriber.", subscriber.route, subscriber.queue});
    }
  }

  [[nodiscard]] std::string owed_text(const observe::Backlog& work) const {
    return fmt::format("The {} is owed {}. {}", named(work.name).subject,
                       counted(work.waiting, "event"), work.last_failure);
  }

  void add_pauses() {
    const auto level = when(!limits_.allow_paused, Level::paused);
    if (!limits_.allow_paused)
      checks_.measure("paused_routes", std::ssize(status_.paused_routes), 0);
    for (const auto& name : status_.paused_routes) {
      const auto route = named(name);
      problems_.push_back({"route_paused", level, "paused_routes", route.subject,
                           fmt::format("The {} is paused.", route.subject),
                           fmt::format("Run `postrider route resume {}`.", route.word), name});
    }
    for (const auto& name : sample_.paused_schedules) {
      if (!limits_.allow_paused)
        checks_.measure("paused_schedules", std::ssize(sample_.paused_schedules), 0);
      problems_.push_back({"schedule_paused", level, "paused_schedules", "schedule " + name,
                           fmt::format("The schedule {} is paused.", name),
                           fmt::format("Run `postrider schedule resume {}`.", shell_word(name))});
    }
  }

  // A destination that asks to wait is working, so only the age of its deliveries counts.
  void add_unhealthy_routes() {
    std::int64_t down = 0;
    for (const auto& health : sample_.route_health) {
      const bool is_throttled = health.state == inspect::route_state::throttled;
      const bool is_down = !is_throttled && health.age >= alerts_.max_down_age;
      down += is_down ? 1 : 0;
      problems_.push_back(
          {"route_" + health.state, when(is_down, Level::critical), "down_routes",
           "route " + health.route, inspect::describe_health(health),
           is_throttled ? "Its events are sent when that time is over."
                        : fmt::format("Check the destination with `postrider route test {}`.",
                                      shell_word(health.route)),
           health.route});
    }
    checks_.measure("down_routes", down, 0);
    for (const auto& behind : sample_.routes_behind) {
      problems_.push_back({"route_behind", Level::notice, "", "route " + behind.route,
                           inspect::describe_lag(behind), "Watch its backlog with `postrider top`.",
                           behind.route});
    }
  }

  // A retry may still succeed. A dead letter stops its key until somebody acts.
  void add_blocked_keys() {
    const auto& blocked = sample_.flow.blocked;
    for (const auto& blockage : blocked.blockages) {
      if (may_wait(blockage.route)) continue;
      const bool is_late =
          checks_.measure("blocked_age", blockage.oldest_age, alerts_.max_blocked_age);
      const bool is_dead = blockage.is_halted && are_many_failed_;
      const auto route = named(blockage.route);
      const auto subject = route.is_subscriber ? route.subject : "job " + blockage.job;
      problems_.push_back(
          {"keys_blocked",
           when(is_late || is_dead, blockage.is_halted ? Level::critical : Level::warning),
           is_dead && !is_late ? "failed" : "blocked_age", subject,
           fmt::format("The {} has {}{}, with {} behind {} for up to {}.", subject,
                       blocked.is_partial ? "at least " : "", counted(blockage.keys, "blocked key"),
                       counted(blockage.waiting, "job"),
                       blockage.is_halted ? "a dead letter" : "a retry",
                       age_text(blockage.oldest_age)),
           fmt::format("Fix the cause, and run `postrider job retry --job {}`.",
                       shell_word(blockage.job)),
           blockage.route, blockage.queue, blockage.job});
    }
  }

  void add_dead_letters() {
    for (const auto& counts : status_.routes) {
      auto others = counts.failed;
      for (const auto& letters : sample_.dead_letters) {
        if (letters.route != counts.route || counts.failed == 0) continue;
        problems_.push_back(dead_letters_problem(letters));
        others = 0;
      }
      if (others > 0) problems_.push_back(dead_letters_problem({counts.route, "", "", others}));
    }
  }

  [[nodiscard]] Problem dead_letters_problem(const observe::DeadLetterCount& letters) const {
    const auto route = named(letters.route);
    auto subject = route.subject;
    auto text = fmt::format("The {} has {}.", subject, counted(letters.count, "dead letter"));
    auto listing = "dead list --route " + route.word;
    auto retry = "dead retry --route " + route.word;
    auto discard = "dead discard --route " + route.word;
    if (!letters.job.empty()) {
      const auto jobs = "--job " + shell_word(letters.job);
      listing = fmt::format("job list {} --by-cause", jobs);
      retry = fmt::format("job retry {} --status failed", jobs);
      if (letters.route == enqueue_route) discard += " --type " + shell_word(letters.job);
    }
    if (!letters.job.empty() && !route.is_subscriber) {
      subject = "job " + letters.job;
      text = fmt::format("There {} {} in the queue {}.", letters.count == 1 ? "is" : "are",
                         counted(letters.count, "failed " + letters.job + " job"), letters.queue);
    }
    if (letters.halted_keys > 0) {
      text +=
          fmt::format(" The dead {} {}.", letters.count == 1 ? "letter blocks" : "letters block",
                      counted(letters.halted_keys, "aggregate"));
    }
    return {letters.halted_keys > 0 ? "aggregates_halted" : "dead_letters",
            when(are_many_failed_, Level::warning),
            "failed",
            std::move(subject),
            std::move(text),
            fmt::format("`postrider {}` shows why. Fix the cause and run `postrider {}`, or give "
                        "up with `postrider {}`.",
                        listing, retry, discard),
            letters.route,
            letters.queue,
            letters.job};
  }

  // The age is that of a held event if there is one, because only those stay unrouted for good.
  void add_unrouted_events() {
    const auto age = status_.events.oldest_unrouted_age;
    const bool is_late = checks_.measure("unrouted_age", age, alerts_.max_unrouted_age);
    if (held_ > 0) {
      problems_.push_back({"events_held", when(is_late, Level::warning), "unrouted_age", "events",
                           sample_.held_events.text, sample_.held_events.advice});
    } else if (is_late && !has("no_relay")) {
      problems_.push_back(
          {"events_old", Level::critical, "unrouted_age", "events",
           fmt::format("The oldest unrouted event has waited for {}.", age_text(age)),
           "See the log of the relay or the worker that reads the events, and run `postrider "
           "doctor`."});
    }
  }

  void add_late_routes() {
    for (const auto& counts : status_.routes) {
      const auto& name = counts.route;
      if (may_wait(name) || Place::parse(name).is_beside_route()) continue;
      const auto age = sample_.flow.blocked.ready_of(counts).oldest_due_age;
      if (!checks_.measure("due_age", age, alerts_.max_due_age)) continue;
      const bool lacks_relay = publishes(name) && has("no_relay");
      if (lacks_relay || has("paused_routes", name) || has("unserved_route", name)) continue;
      for (const auto& [queue, waited] : late_queues(name, *age))
        add_late_work(name, queue, waited);
    }
  }

  /// Jobs that were enqueued directly share one route, so only their own counts name their queues.
  [[nodiscard]] std::map<std::string, milliseconds> late_queues(const std::string& route,
                                                                milliseconds age) const {
    std::map<std::string, milliseconds> queues;
    const auto note = [&](const std::string& queue, std::optional<milliseconds> waited) {
      if (route == enqueue_route && waited > alerts_.max_due_age)
        queues[queue] = std::max(queues[queue], std::min(*waited, age));
    };
    for (const auto& jobs : sample_.flow.blocked.due) {
      if (jobs.route == route) note(jobs.queue, jobs.oldest_ready_age);
    }
    if (!queues.empty()) return queues;
    for (const auto& jobs : sample_.jobs.jobs)
      note(jobs.queue, jobs.oldest_due_age);
    if (queues.empty()) queues[named(route).queue] = age;
    return queues;
  }

  void add_late_work(const std::string& name, const std::string& queue, milliseconds age) {
    if (!queue.empty() && has("no_worker", "", queue)) return;
    const auto state = std::ranges::find(sample_.jobs.queues, queue, &QueueState::queue);
    if (state != sample_.jobs.queues.end() && state->paused_at) {
      late_paused_queues_.insert(queue);
      return;
    }
    const auto route = named(name);
    const auto subject = name == enqueue_route && !queue.empty() ? "queue " + queue : route.subject;
    problems_.push_back(
        {"delivery_late", Level::critical, "due_age", subject,
         fmt::format("The {} has work that has been due for {}.", subject, age_text(age)),
         fmt::format("See `postrider deliveries --route {} --due`.", route.word), name, queue});
  }

  void add_paused_queues() {
    for (const auto& state : sample_.jobs.queues) {
      if (!state.paused_at) continue;
      problems_.push_back(
          {"queue_paused", when(late_paused_queues_.contains(state.queue), Level::paused),
           "due_age", "queue " + state.queue, fmt::format("The queue {} is paused.", state.queue),
           fmt::format("Run `postrider queue resume {}`.", shell_word(state.queue)), "",
           state.queue});
    }
  }

  void add_stuck_sagas() {
    std::int64_t stuck = 0;
    for (const auto& count : sample_.sagas)
      stuck += count.stuck_reason.empty() ? 0 : count.instances;
    const bool are_many = checks_.measure("stuck_sagas", stuck, as_count(alerts_.max_stuck_sagas));
    for (const auto& [saga, state, reason, instances] : sample_.sagas) {
      if (reason.empty()) continue;
      problems_.push_back(
          {"saga_stuck", when(are_many, Level::warning), "stuck_sagas", "saga " + saga,
           fmt::format("Saga {} has {} stuck{}: {}.", saga, counted(instances, "instance"),
                       state.empty() ? "" : " in the state " + state, reason),
           "`postrider saga list --stuck` shows the sagas, and `postrider saga show ID` the remedy "
           "for each."});
    }
  }

  // A feature gets rows only while it has a backlog, so that the list stays short.
  void add_background_work() {
    std::map<std::string, std::vector<const observe::Backlog*>> features;
    for (const auto& work : sample_.backlogs) {
      if (work.is_background_work()) features[work.feature].push_back(&work);
    }
    for (const auto& [feature, backlogs] : features) {
      std::int64_t failed = 0;
      std::int64_t blocked = 0;
      for (const auto* const work : backlogs) {
        checks_.measure(feature + "_age", work->paused ? std::nullopt : work->oldest_age,
                        alerts_.max_due_age);
        failed += work->failed;
        blocked += work->blocked ? 1 : 0;
      }
      const bool are_many_failed =
          checks_.measure(feature + "_failed", failed, as_count(alerts_.max_failed));
      checks_.measure(feature + "_blocked", blocked, 0);
      // A schedule has a backlog only while it is late, and that is never within the limits.
      if (feature == "schedules") checks_.measure("late_schedules", std::ssize(backlogs), 0);
      for (const auto* const work : backlogs)
        add_work(*work, are_many_failed);
    }
  }

  void add_work(const observe::Backlog& work, bool are_many_failed) {
    const bool is_route = work.feature == "route";
    const auto add = [&](const char* code, Level level, std::string check, std::string_view state) {
      const auto subject = work.feature + " " + work.name;
      const auto cause = work.last_failure.empty() ? "" : " " + work.last_failure;
      problems_.push_back(
          {code, level, std::move(check), subject,
           is_route && !cause.empty() ? owed_text(work)
                                      : fmt::format("The {} {}{}", subject, state, cause),
           work.advice.empty() ? "See the log of the process that runs it." : work.advice,
           is_route ? work.name : ""});
    };
    const bool is_schedule = work.feature == "schedules";
    const bool is_stuck = is_schedule || work.is_stuck(alerts_.max_due_age);
    const bool is_explained = is_route && (work.unattended || work.last_failure.empty()) &&
                              (has("unserved_route", work.name) || has("due_age", work.name));
    if (work.blocked) {
      add("work_stuck", Level::critical, work.feature + "_blocked", "needs an operator.");
    } else if (is_stuck && !is_explained) {
      add("work_stuck", Level::critical, is_schedule ? "late_schedules" : work.feature + "_age",
          fmt::format("has been held up for {}.", age_text(work.oldest_age)));
    }
    if (work.failed > 0) {
      add("work_failing", when(are_many_failed, Level::warning), work.feature + "_failed",
          fmt::format("has set {} aside.",
                      counted(work.failed, work.feature == "inbox" ? "received message" : "item")));
    } else if (!is_stuck && !work.unattended && !work.last_failure.empty()) {
      add("work_failing", Level::notice, work.feature + "_age", "is failing.");
    }
  }

  void add_backlog_size() {
    const auto backlog = backlog_of(status_);
    const auto exceeds = [&](const std::string& check, std::optional<std::size_t> limit) {
      return limit && checks_.measure(check, backlog, as_count(*limit));
    };
    const bool is_large = exceeds("backlog_warning", alerts_.backlog_warning);
    const bool is_critical = exceeds("backlog_critical", alerts_.backlog_critical);
    if (!is_large && !is_critical) return;
    problems_.push_back({"backlog_large", is_critical ? Level::critical : Level::warning,
                         is_critical ? "backlog_critical" : "backlog_warning", "backlog",
                         fmt::format("{} unrouted events and due deliveries wait.", backlog),
                         "Compare the rates in `postrider top`."});
  }

  // Events that wait for one of these partitions exceed `unrouted_age`, so notices are enough.
  void add_leases() {
    // No longer lease can be configured, so one that reaches further was made by another clock.
    constexpr milliseconds max_lease = std::chrono::minutes(10);
    std::int64_t lapsed = 0;
    std::int64_t owned = 0;
    std::map<std::string, milliseconds> far_ahead;
    for (const auto& partition : status_.partitions) {
      lapsed += partition.lapsed ? 1 : 0;
      owned += partition.remaining ? 1 : 0;
      if (partition.remaining > max_lease) far_ahead[partition.owner] = *partition.remaining;
    }
    for (const auto& [owner, remaining] : far_ahead) {
      checks_.measure("lease_far_ahead", remaining, max_lease);
      problems_.push_back(
          {"lease_far_ahead", Level::critical, "lease_far_ahead", "relay " + owner,
           fmt::format("A lease of {} still runs for {}, so the database's clock has gone back. No "
                       "other process can take its partition over until then.",
                       owner, age_text(remaining)),
           "Correct the clock of the database's host, and then restart the lease's owner."});
    }
    if (lapsed > 0) {
      problems_.push_back(
          {"lease_lapsed", Level::notice, "", "partitions",
           fmt::format("Nobody has released or taken over {}.", counted(lapsed, "expired lease")),
           "The owner has crashed or cannot reach the database. See the end of its log, and start "
           "it again."});
    }
    if (const auto free = std::ssize(status_.partitions) - owned - lapsed; owned > 0 && free > 0) {
      problems_.push_back(
          {"partitions_without_owner", Level::notice, "", "partitions",
           fmt::format("Nobody owns {}, although the others have owners.",
                       counted(free, "partition")),
           "An owner acquires them when it next renews its leases. If this persists, restart it."});
    }
  }

  void add_crashes_and_silence() {
    const auto crashes = [](const PartitionState& each) { return each.suspicion.crashes; };
    const auto worst = std::ranges::max_element(status_.partitions, {}, crashes);
    // One crash is an accident.
    if (worst != status_.partitions.end() && crashes(*worst) > 1) {
      const auto& probe = worst->suspicion.probe_seq;
      problems_.push_back(
          {"relays_crash", Level::notice, "", fmt::format("partition {}", worst->partition.value()),
           fmt::format("{} owners of a partition have crashed in a row{}. An event may be the "
                       "cause, so events are sent one at a time until it is found.",
                       crashes(*worst),
                       probe ? fmt::format(", the last one at event {}", probe->value()) : ""),
           "See the end of the log of the last owner."});
    }
    for (const auto& [name, host, silence] : sample_.silent_workers) {
      problems_.push_back(
          {"worker_silent", Level::notice, "", "worker " + name,
           fmt::format("The worker {} on {} has sent no heartbeat for {}, and no process has "
                       "declared it dead.",
                       name, host, age_text(silence)),
           "If it runs, see its log. Otherwise start a worker, which recovers its jobs."});
    }
  }

  void add_faults() {
    if (const auto& wait = sample_.lock_wait;
        wait && checks_.measure("lock_wait", wait->age, alerts_.max_lock_wait)) {
      problems_.push_back(
          {"lock_wait", Level::critical, "lock_wait", "writers",
           fmt::format(
               "The database session {} is waiting for an aggregate's lock, which {} holds.",
               wait->waiter,
               wait->holder ? fmt::format("a transaction of session {}", *wait->holder)
                            : "another transaction"),
           "End that transaction, and look for code that writes to one aggregate on two "
           "connections."});
    }
    for (const auto& fault : sample_.faults) {
      checks_.measure(fault.check, std::ranges::count(sample_.faults, fault.check, &Problem::check),
                      0);
      problems_.push_back(fault);
    }
  }

  const observe::Sample& sample_;
  const Status& status_;
  const Limits& limits_;
  const config::AlertSettings& alerts_;
  std::int64_t held_ = 0;
  std::int64_t failed_ = 0;
  std::int64_t overdue_ = 0;
  bool are_many_failed_ = false;
  std::set<std::string> late_paused_queues_;
  Checks checks_;
  std::vector<Problem> problems_;
};

}  // namespace

Assessment assess(const observe::Sample& sample, const Limits& limits) {
  return Assessor(sample, limits).run();
}

}  // namespace postrider::runtime
