#include "runtime/housekeeping/housekeeping.hpp"

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include "core/housekeeping/purge_plan.hpp"
#include "runtime/housekeeping/dead_after.hpp"
#include "runtime/housekeeping/duties.hpp"
#include "runtime/housekeeping/findings.hpp"
#include "runtime/housekeeping/registrations.hpp"
#include "tables/tables.hpp"

namespace postrider::housekeeping {
namespace {

/// Processes that are started together get this long to register, before one of them deletes a row
/// or changes a schedule.
constexpr milliseconds settling_time{2000};
/// It also bounds how long a stop waits for this service.
constexpr milliseconds planning_timeout{2000};
constexpr milliseconds leaving_timeout{500};
constexpr milliseconds planning_retry_interval{1000};
constexpr milliseconds minimum_registration_time{5000};

/// Three heartbeats are less than `dead_after`, so a worker with a longer timeout is known to all
/// others before they could take it for dead.
milliseconds planning_interval(const config::Settings& settings) {
  return std::clamp(3 * settings.worker.heartbeat, milliseconds(250), milliseconds(15'000));
}

/// Renews the registration, makes the plan, and publishes which work this process does. It holds
/// no connection between its steps.
class Planner final : public service::Service {
 public:
  Planner(DutyContext host, core::ProcessKind kind, service::Services duty_services,
          std::atomic<milliseconds>* dead_after, observe::Health* health, StateCorrection correct)
      : Service("housekeeping"),
        host_(std::move(host)),
        own_(registration_of(host_.session.loaded(), kind)),
        id_(id_of(own_)),
        interval_(planning_interval(host_.session.settings())),
        duty_services_(std::move(duty_services)),
        dead_after_(dead_after),
        health_(health),
        correct_(correct) {
    if (health_ != nullptr) health_->expect_calls(interval_ + 2 * planning_timeout);
  }

  Result<service::Next> step(const service::Context& context) override {
    const auto now = context.now();
    if (!settles_at_) settles_at_ = now + settling_time;
    const auto database = host_.session.backend().database();
    auto round = plan_round(*database, now);
    if (health_ != nullptr) health_->call_finished(round.ok());
    is_registered_ = round.ok();
    if (!round) return after_failure(round.error(), context);
    published_ = round->published;
    const bool is_settled = now >= *settles_at_;
    round->plan.purges &= is_settled;
    if (is_settled) explain(*round);
    give_orders({std::move(round->plan), is_settled});
    const auto next = context.now() + interval_;
    return service::Next::at(is_settled || duty_services_.empty() ? next
                                                                  : std::min(next, *settles_at_));
  }

  // Other processes of this configuration renew the row at their next step.
  void finish(const service::Context& /*context*/) override {
    if (!is_registered_) return;
    static_cast<void>(transact(*host_.session.backend().database(),
                               Deadline::after(leaving_timeout),
                               [&](Tables& tables) -> Result<void> {
                                 POSTRIDER_TRY(write(tables, "housekeeping_leave", {}));
                                 return release_retention(tables);
                               }));
  }

  [[nodiscard]] service::Backoff backoff(const Error& /*error*/) const override {
    return {std::min(planning_retry_interval, interval_), interval_};
  }

 private:
  /// The work that this process has told others that it does.
  struct Published {
    bool recovers = false;
    bool fires = false;
    bool purges = false;
  };
  struct Round {
    core::HousekeepingPlan plan;
    bool relay_has_lease = false;
    Published published;
  };

  Result<Round> plan_round(Database& database, Instant now) {
    const auto work = [&](Tables& tables) -> Result<Round> {
      auto state = POSTRIDER_TRY(read_leases(tables));
      if (correct_ != nullptr) POSTRIDER_TRY(correct_(tables, state));
      const auto until = state.now + std::max(3 * interval_, minimum_registration_time);
      Round round;
      round.relay_has_lease = state.relay_has_lease;
      const auto stored = POSTRIDER_TRY(renew_registration(tables, own_, state.now, until));
      if (dead_after_ != nullptr) *dead_after_ = longest_dead_after(stored, state.now);
      std::ranges::transform(stored, std::back_inserter(state.registrations),
                             &StoredRegistration::settings);
      if (duty_services_.empty()) return round;
      round.plan = core::plan_housekeeping(own_, state);
      POSTRIDER_TRY(publish(tables, round, state.now, until, now));
      // A process that has just started may have found its predecessor dead, and waits for nobody.
      round.plan.stands_by =
          now - interval_ >= settles_at_ && another_leads(stored, round.published, state.now);
      return round;
    };
    return transact(database, Deadline::after(planning_timeout), work);
  }

  /// Of the processes that have their configuration's lease, the first one recovers jobs for all.
  [[nodiscard]] bool another_leads(const std::vector<StoredRegistration>& stored,
                                   const Published& published, Timestamp at) const {
    for (const auto& each : stored) {
      if (each.id == id_ && published.purges) return false;
      if (each.purges_until > at && each.recovers_until > at) return true;
    }
    return false;
  }

  Result<void> publish(Tables& tables, Round& round, Timestamp at, Timestamp until,
                       Instant now) const {
    const auto& duties = *host_.duties;
    auto& published = round.published;
    published.recovers = round.plan.recovers_jobs && !duties.failed_at(Duty::recovery);
    published.fires = !own_.schedules.empty() && !duties.failed_at(Duty::schedules);
    const auto failed_at = duties.failed_at(Duty::retention);
    round.plan.purges &= !failed_at || now >= *failed_at + core::PurgePlan::sweep_interval;
    // A process takes its word back only once, because another one of its row may do the work.
    const bool tells_of_recovery = published.recovers || published_.recovers;
    SqlValue recovers_until;
    if (tells_of_recovery) recovers_until = published.recovers ? until : at;
    if (round.plan.purges) {
      const auto leased = POSTRIDER_TRY(write(tables, "housekeeping_lease_retention",
                                              {{":purger", process_id_},
                                               {":now", at},
                                               {":until", until},
                                               {":recovers_until", recovers_until}}));
      published.purges = round.plan.purges = leased > 0;
    } else if (published_.purges) {
      POSTRIDER_TRY(release_retention(tables));
    }
    if (tells_of_recovery && !published.purges)
      POSTRIDER_TRY(write(tables, "housekeeping_set_recovery", {{":until", recovers_until}}));
    if (published.fires || published_.fires)
      POSTRIDER_TRY(
          write(tables, "housekeeping_set_schedules", {{":until", published.fires ? until : at}}));
    return {};
  }

  Result<void> release_retention(Tables& tables) const {
    POSTRIDER_TRY(write(tables, "housekeeping_release_retention", {{":purger", process_id_}}));
    return {};
  }

  /// Runs a statement on this process's row, and returns the number of changed rows.
  Result<std::int64_t> write(Tables& tables, std::string_view statement,
                             SqlParameters parameters) const {
    parameters.push_back({":id", id_});
    return tables.execute(statement, std::move(parameters));
  }

  /// Without news of the others, recovering jobs is safe and deleting rows is not.
  Result<service::Next> after_failure(const Error& error, const service::Context& context) {
    auto orders = host_.duties->orders();
    orders.plan.recovers_jobs = true;
    orders.plan.stands_by = false;
    orders.plan.dead_after = std::max(orders.plan.dead_after, own_.dead_after);
    orders.plan.purges = false;
    give_orders(std::move(orders));
    // A daemon with calls of its own has already reported an outage.
    if (health_ != nullptr || error.code == ErrorCode::permission_denied) return error;
    return service::Next::at(context.now() + backoff(error).after(2));
  }

  void give_orders(Duties::Orders orders) {
    host_.duties->set_orders(std::move(orders));
    for (const auto& each : duty_services_)
      each->wake();
  }

  void explain(const Round& round) {
    if (duty_services_.empty()) return;
    const auto obstacle = round.plan.obstacle;
    if (std::exchange(obstacle_, obstacle) != obstacle && obstacle != core::RetentionObstacle::none)
      host_.log.write(Severity::warning, "retention_withheld", {{"detail", sentence_of(obstacle)}});
    if (own_.schedules.empty() || round.relay_has_lease || std::exchange(warned_of_relay_, true))
      return;
    host_.log.write(Severity::warning, "schedules_without_relay",
                    {{"detail",
                      "schedules write events, and no relay is running that routes them to jobs or "
                      "destinations. Add --relay to a worker that has routes, or run `postrider "
                      "relay --loop`."}});
  }

  static std::string sentence_of(core::RetentionObstacle obstacle) {
    const auto [what, fix] = describe(obstacle);
    return what + " " + fix;
  }

  const DutyContext host_;
  const core::Registration own_;
  const std::string id_;
  const std::string process_id_ = std::to_string(system_random()->next());
  const milliseconds interval_;
  const service::Services duty_services_;
  std::atomic<milliseconds>* const dead_after_;
  observe::Health* const health_;
  const StateCorrection correct_;
  std::optional<Instant> settles_at_;
  Published published_;
  core::RetentionObstacle obstacle_ = core::RetentionObstacle::none;
  bool is_registered_ = false;
  bool warned_of_relay_ = false;
};

}  // namespace

service::Services services(const runtime::Session& session, core::ProcessKind kind,
                           observe::Log& log, Observer& observer, observe::Health* health,
                           std::atomic<milliseconds>* dead_after, StateCorrection correct) {
  const DutyContext context{session, log, observer, std::make_shared<Duties>()};
  const bool is_switched_on =
      session.settings().worker_housekeeping || kind == core::ProcessKind::relay_without_routes;
  service::Services all;
  if (kind != core::ProcessKind::relay && is_switched_on) {
    all = {job_recovery_service(context), schedule_service(context), retention_service(context)};
    std::erase(all, nullptr);
  }
  all.push_back(std::make_shared<Planner>(context, kind, all, dead_after, health, correct));
  context.duties->set_planner(all.back());
  return all;
}

Result<void> register_single_pass(const runtime::Session& session) {
  const auto stated = registration_of(session.loaded(), core::ProcessKind::relay);
  if (stated.periods == core::Registration().periods && !stated.archives) return {};
  // The name keeps it from replacing the registration of a relay that loops.
  const core::Registration own{stated.kind, "single pass", {}, stated.periods, stated.archives};
  return transact(*session.backend().database(), session.deadline(),
                  [&](Tables& tables) -> Result<void> {
                    const auto now = POSTRIDER_TRY(tables.now());
                    // One that has already expired would be deleted at once.
                    POSTRIDER_TRY(renew_registration(tables, own, now, now + milliseconds(1)));
                    return {};
                  });
}

bool lacks_role(const std::string& service, const Error& error) {
  return error.code == ErrorCode::permission_denied &&
         (service == "housekeeping" || service == "job_recovery" || service == "schedules" ||
          service == "retention");
}

}  // namespace postrider::housekeeping
