#include "runtime/housekeeping/findings.hpp"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "runtime/housekeeping/registrations.hpp"
#include "tables/tables.hpp"

namespace postrider::housekeeping {
namespace {

/// A row that has outlived its retention by this much was not merely between two sweeps.
constexpr std::chrono::hours purge_overdue_after{24};

class HousekeepingExamination {
 public:
  HousekeepingExamination(const runtime::Session& session, core::HousekeepingState state,
                          std::vector<StoredRegistration> stored)
      : session_(session), state_(std::move(state)), stored_(std::move(stored)) {
    auto& registrations = state_.registrations;
    for (const auto& each : stored_) {
      registrations.push_back(each.settings);
      any_process_runs_ |= each.settings.live_until > state_.now;
    }
  }

  std::vector<Finding> run() && {
    examine_recovery();
    examine_schedules();
    examine_retention();
    return std::move(findings_);
  }

 private:
  using Until = std::optional<Timestamp> StoredRegistration::*;

  [[nodiscard]] const StoredRegistration* doer(Until until) const {
    const auto found = std::ranges::find_if(
        stored_, [&](const StoredRegistration& each) { return each.*until > state_.now; });
    return found == stored_.end() ? nullptr : &*found;
  }

  void add_undone(std::string code, FindingSeverity severity, std::string subject,
                  const std::string& work, std::string consequence, const std::string& role) {
    findings_.push_back(
        {std::move(code), severity, std::move(subject), "no process " + work + ".",
         std::move(consequence),
         any_process_runs_
             ? "See the logs of the workers and receivers. Grant one of them the role " + role +
                   " and leave worker.housekeeping on, or run `postrider "
                   "relay --loop`."
             : "Start a worker, a receiver or `postrider relay --loop`."});
  }

  void examine_recovery() {
    if (doer(&StoredRegistration::recovers_until) != nullptr) return;
    const auto workers =
        session_.backend().job_operations()->workers(false, std::nullopt, session_.deadline());
    if (!workers || workers->empty()) return;
    add_undone("no_job_recovery", FindingSeverity::warning, "jobs",
               "recovers the jobs of crashed workers",
               "A job whose worker crashes stays dispatched.", "worker");
  }

  void examine_schedules() {
    const auto& configured = session_.settings().schedules;
    const bool expected =
        !configured.empty() || std::ranges::any_of(stored_, [&](const StoredRegistration& each) {
          return each.settings.live_until > state_.now && !each.settings.schedules.empty();
        });
    if (!expected || doer(&StoredRegistration::fires_until) != nullptr) return;
    if (!any_process_runs_ && !any_schedule_is_late()) return;
    add_undone("no_scheduler", FindingSeverity::warning, "schedules", "fires the schedules",
               "Their events are not written.", "relay");
  }

  [[nodiscard]] bool any_schedule_is_late() const {
    const auto states =
        session_.backend().schedule_store()->states(std::nullopt, session_.deadline());
    if (!states) return false;
    return std::ranges::any_of(session_.settings().schedules, [&](const auto& each) {
      const auto& stored = states->schedules;
      const auto state = std::ranges::find(stored, each.schedule.name, &ScheduleState::name);
      if (state == stored.end() || state->paused_at) return false;
      const auto slot = next_slot(each.schedule, state->decided_until);
      return slot && states->now - *slot >= Schedule::on_time;
    });
  }

  void examine_retention() {
    const std::string consequence = "Finished rows are not deleted, so the tables keep growing.";
    if (const auto* const purger = doer(&StoredRegistration::purges_until)) {
      const auto obstacle = core::plan_housekeeping(purger->settings, state_).obstacle;
      if (obstacle == core::RetentionObstacle::none) return;
      auto [what, fix] = describe(obstacle);
      findings_.push_back({"retention_withheld", FindingSeverity::warning, "retention",
                           std::move(what), consequence, std::move(fix)});
    } else if (any_process_runs_ || any_event_is_overdue()) {
      add_undone("no_retention",
                 any_process_runs_ ? FindingSeverity::warning : FindingSeverity::note, "retention",
                 "applies retention", consequence, "relay");
    }
  }

  [[nodiscard]] bool any_event_is_overdue() const {
    const auto period = session_.settings().relay.retention.events;
    if (period.count() == 0) return false;
    PurgeRequest request;
    request.older_than = std::min<milliseconds>(period + purge_overdue_after, Retention::most);
    request.dry_run = true;
    const auto slice =
        session_.backend().purger()->purge(request, std::nullopt, session_.deadline());
    return slice && slice->rows > 0;
  }

  const runtime::Session& session_;
  core::HousekeepingState state_;
  const std::vector<StoredRegistration> stored_;
  bool any_process_runs_ = false;
  std::vector<Finding> findings_;
};

}  // namespace

ObstacleText describe(core::RetentionObstacle obstacle) {
  switch (obstacle) {
    case core::RetentionObstacle::none:
      break;
    case core::RetentionObstacle::archive_elsewhere:
      return {"events are not purged, because the process that archives them is not doing so.",
              "Start that process, or set retention.archive_file for this one."};
  }
  return {};
}

Result<std::vector<Finding>> examine(const runtime::Session& session) {
  auto tables = tables_of(session);
  auto state = POSTRIDER_TRY(read_leases(tables));
  if (state.relay_has_lease) return std::vector<Finding>();
  auto stored = POSTRIDER_TRY(read_registrations(tables));
  return HousekeepingExamination(session, std::move(state), std::move(stored)).run();
}

}  // namespace postrider::housekeeping
