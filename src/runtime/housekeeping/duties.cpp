#include "runtime/housekeeping/duties.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <variant>

#include <postrider/saga/retention.hpp>

#include "base/try.hpp"
#include "core/housekeeping/purge_plan.hpp"
#include "core/jobs/job_keeper.hpp"
#include "engine/schedule_engine.hpp"
#include "observe/service_failures.hpp"
#include "runtime/housekeeping/housekeeping.hpp"
#include "runtime/retention/purger.hpp"

namespace postrider::housekeeping {
namespace {

using service::Context;
using service::Next;

/// A database that is down is back soon. A missing privilege is not, and fills the server's log.
service::Backoff duty_backoff(const Error& error) {
  if (error.disposition == Disposition::stop) return {milliseconds(5000), milliseconds(60'000)};
  return {milliseconds(100), milliseconds(10'000)};
}

Error with_advice(Error error, const char* work, const char* role) {
  if (error.code != ErrorCode::permission_denied) return error;
  error.message = std::string("this process lacks the privileges to ") + work +
                  ", and goes on without doing so. Grant it the role " + role +
                  ", or run `postrider relay --loop`. The cause: " + error.message;
  return error;
}

/// Drives the relay's job reaper, without its brokers. Each step makes one call of the store.
class JobRecovery final : public service::Service {
 public:
  explicit JobRecovery(DutyContext host) : Service("job_recovery"), host_(std::move(host)) {}

  Result<Next> step(const Context& context) override {
    const auto plan = host_.duties->orders().plan;
    if (!plan.recovers_jobs || plan.dead_after != dead_after_) reaper_.reset();
    if (!plan.recovers_jobs) {
      store_.reset();
      return Next::when_woken();
    }
    if (!reaper_) begin(plan.dead_after, context);
    reaper_->stand_by(plan.stands_by);
    if (!call_) feed(core::keeper_input::Tick{}, context);
    if (call_) {
      auto answer = execute(*std::exchange(call_, std::nullopt), context.clock);
      host_.duties->report(Duty::recovery, answer.ok(), context.now());
      if (!answer) {
        reaper_.reset();  // The next one gives workers time to report, and finds these jobs again.
        return with_advice(std::move(answer).error(), "recover the jobs of crashed workers",
                           "worker");
      }
      feed(std::move(answer).value(), context);
    }
    return call_ ? Next::at_once() : Next::at(reaper_->wake_at().value_or(Instant::max()));
  }

  [[nodiscard]] service::Backoff backoff(const Error& error) const override {
    return duty_backoff(error);
  }

 private:
  void begin(milliseconds dead_after, const Context& context) {
    if (!store_) store_ = host_.session.backend().job_store();
    dead_after_ = dead_after;
    call_.reset();
    reaper_.emplace(core::KeeperOptions{host_.session.settings().relay.sleep, dead_after},
                    std::vector<Route>(), *random_);
    feed(core::keeper_input::Begin{true}, context);
  }

  void feed(core::KeeperInput input, const Context& context) {
    for (auto& action : reaper_->step(std::move(input), context.now())) {
      if (const auto* notify = std::get_if<core::keeper_action::Notify>(&action)) {
        host_.observer.notice(notify->notice);
      } else {
        call_ = std::move(action);
      }
    }
  }

  Result<core::KeeperInput> execute(core::KeeperAction call, const Clock& clock) {
    if (auto* find = std::get_if<core::keeper_action::FindLost>(&call)) {
      find->request.now = clock.database_override();
      auto lost = POSTRIDER_TRY(store_->lost(find->request, host_.session.deadline()));
      return core::KeeperInput(core::keeper_input::Found{std::move(lost)});
    }
    auto& request = std::get<core::keeper_action::Record>(call).request;
    request.now = clock.database_override();
    auto answers = POSTRIDER_TRY(store_->record(request, host_.session.deadline()));
    return core::KeeperInput(core::keeper_input::Recorded{std::move(answers)});
  }

  const DutyContext host_;
  const std::unique_ptr<Random> random_ = system_random();
  std::unique_ptr<JobStore> store_;
  milliseconds dead_after_{0};
  std::optional<core::JobKeeper> reaper_;
  std::optional<core::KeeperAction> call_;
};

/// It also works beside a relay, which may have other schedules. A slot still fires only once.
class ScheduleFiring final : public service::Service {
 public:
  explicit ScheduleFiring(DutyContext host) : Service("schedules"), host_(std::move(host)) {}

  Result<Next> step(const Context& context) override {
    if (!host_.duties->orders().is_settled) return Next::when_woken();
    if (!engine_) begin(context.clock);
    const auto wait = engine_->poll();
    host_.duties->report(Duty::schedules, wait.ok(), context.now());
    if (!wait) return with_advice(wait.error(), "fire schedules", "relay");
    return Next::at(context.now() + *wait);
  }

  [[nodiscard]] service::Backoff backoff(const Error& error) const override {
    return duty_backoff(error);
  }

 private:
  void begin(const Clock& clock) {
    const auto& settings = host_.session.settings();
    std::vector<Schedule> schedules;
    for (const auto& each : settings.schedules)
      schedules.push_back(each.schedule);
    engine_.emplace(host_.session.backend().schedule_store(), std::move(schedules), settings.relay,
                    clock, *random_, host_.observer);
    engine_->replace_only_if([this](const ScheduleState& stored) { return may_replace(stored); });
  }

  bool may_replace(const ScheduleState& stored) {
    if (host_.duties->orders().plan.may_replace_schedule(stored.definition_hash)) return true;
    host_.log.write(Severity::warning, "schedule_left_to_relay",
                    {{"schedule", stored.name},
                     {"detail",
                      "a relay has another definition of this schedule, which stays in force. If "
                      "that relay is gone for good, run `postrider schedule forget`."}});
    return false;
  }

  const DutyContext host_;
  const std::unique_ptr<Random> random_ = system_random();
  std::optional<engine::ScheduleEngine> engine_;
};

/// Passes each slice to the purger of the current sweep.
class CurrentPurger final : public Purger {
 public:
  explicit CurrentPurger(const std::unique_ptr<Purger>& current) : current_(current) {}

  Result<PurgeSlice> purge(const PurgeRequest& request, const std::optional<Operator>& who,
                           Deadline deadline) override {
    return current_->purge(request, who, deadline);
  }

 private:
  const std::unique_ptr<Purger>& current_;
};

/// Each step deletes one slice. It has a connection only during a sweep.
class RetentionSweeps final : public service::Service {
 public:
  explicit RetentionSweeps(DutyContext host) : Service("retention"), host_(std::move(host)) {}

  Result<Next> step(const Context& context) override {
    const auto plan = host_.duties->orders().plan;
    if (plan.purges) follow(plan.retention);
    const auto due = plan.purges ? sweeps_->due_at() : std::nullopt;
    if (!due) {
      purger_.reset();
      return Next::when_woken();
    }
    if (*due > context.now()) return Next::at(*due);
    purge_slice(context);
    const bool sweep_has_ended = sweeps_->due_at() > context.now() + core::PurgePlan::slice_pause;
    if (sweep_has_ended) {
      purger_.reset();
      if (!has_failed_) host_.session.failures().clear(name());
      host_.duties->report(Duty::retention, !std::exchange(has_failed_, false), context.now());
    }
    return Next::at_once();
  }

 private:
  void follow(const Retention& retention) {
    const auto is_unchanged = [&](Kept kept) { return retention.of(kept) == retention_.of(kept); };
    if (sweeps_ && std::ranges::all_of(all_kept, is_unchanged)) return;
    retention_ = retention;
    sweeps_.emplace(retention);
  }

  void purge_slice(const Context& context) {
    const auto& session = host_.session;
    if (!purger_) purger_ = runtime::purger_of(session, host_.log);
    if (!with_sagas_) {
      with_sagas_ = with_saga_retention(std::make_unique<CurrentPurger>(purger_),
                                        session.backend().database, context.clock);
    }
    auto request = sweeps_->ask(context.now());
    request.now = context.clock.database_override();
    const auto slice = with_sagas_->purge(request, std::nullopt, session.deadline());
    has_failed_ |= !slice;
    if (!slice && !lacks_role(name(), slice.error())) {
      // The report expires, because another process may take over the purging.
      host_.session.failures().report(name(), slice.error(), 3 * core::PurgePlan::sweep_interval);
    }
    const auto notice =
        slice ? sweeps_->on_slice(*slice, context.now())
              : sweeps_->on_failure(with_advice(slice.error(), "apply retention", "relay"),
                                    context.now());
    if (notice) host_.observer.notice(*notice);
  }

  const DutyContext host_;
  Retention retention_;
  std::optional<core::PurgePlan> sweeps_;
  std::unique_ptr<Purger> purger_;
  std::unique_ptr<Purger> with_sagas_;  ///< It keeps its position from sweep to sweep.
  bool has_failed_ = false;             ///< in this sweep
};

}  // namespace

Duties::Orders Duties::orders() const {
  const MutexLock lock(mutex_);
  return orders_;
}

void Duties::set_orders(Orders orders) {
  const MutexLock lock(mutex_);
  orders_ = std::move(orders);
}

void Duties::report(Duty duty, bool succeeded, Instant now) {
  std::shared_ptr<service::Service> planner;  // It may be the last owner, so it outlives the lock.
  const MutexLock lock(mutex_);
  auto& failed_at = failed_at_.at(static_cast<std::size_t>(duty));
  const bool has_changed = succeeded == failed_at.has_value();
  failed_at = succeeded ? std::nullopt : std::optional(now);
  // Each failed sweep hands the lease on to a process that may have more privileges.
  if (!has_changed && (succeeded || duty != Duty::retention)) return;
  planner = planner_.lock();
  if (planner) planner->wake();
}

std::optional<Instant> Duties::failed_at(Duty duty) const {
  const MutexLock lock(mutex_);
  return failed_at_.at(static_cast<std::size_t>(duty));
}

void Duties::set_planner(const std::shared_ptr<service::Service>& planner) {
  const MutexLock lock(mutex_);
  planner_ = planner;
}

std::shared_ptr<service::Service> job_recovery_service(const DutyContext& context) {
  return std::make_shared<JobRecovery>(context);
}

std::shared_ptr<service::Service> schedule_service(const DutyContext& context) {
  if (context.session.settings().schedules.empty()) return nullptr;
  return std::make_shared<ScheduleFiring>(context);
}

std::shared_ptr<service::Service> retention_service(const DutyContext& context) {
  return std::make_shared<RetentionSweeps>(context);
}

}  // namespace postrider::housekeeping
