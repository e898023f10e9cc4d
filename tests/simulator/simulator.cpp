#include "simulator/simulator.hpp"

#include <algorithm>
#include <ctime>
#include <utility>

#include "base/assert.hpp"
#include "simulator/relay_world.hpp"

namespace postrider::simulation {
namespace {

struct World {
  std::string_view name;
  void (*play)(Run&);
  std::size_t hostile_steps;  // enough for a few takeovers, and to use up the retries
  std::vector<std::string_view> mutant_names;
  std::uint64_t seed_stride = 1;  // A sweep of all worlds plays a costly one less often.
};

template <Setup (*draw)(Choices&)>
void play_relay_world(Run& run) {
  RelayWorld(draw(run.choices), run.choices, mutant_named(run.mutant), run.history).play();
}

std::vector<std::string_view> names_of_mutants(std::span<const Mutant> mutants) {
  std::vector<std::string_view> names;
  for (const auto& mutant : mutants)
    names.push_back(mutant.name);
  return names;
}

// Each mutant is described in docs/internals/simulator.md.
const std::vector<World>& all_worlds() {
  static const std::vector<World> worlds{
      {"relay", play_relay_world<draw_setup>, 400, names_of_mutants(all_mutants())},
      {"routes", play_relay_world<draw_setup_with_owed_events>, 400,
       names_of_mutants(route_mutants())},
      {"filters", play_relay_world<draw_setup_with_filters>, 400,
       names_of_mutants(filter_mutants())},
      {"worker",
       play_worker_world,
       400,
       {"exit_zero_completes",    "stale_result_accepted",   "deaths_not_counted",
        "attempts_not_counted",   "own_kill_is_death",       "isolation_unnoticed",
        "ticket_run_twice",       "outage_blames_workers",   "lost_jobs_ignored",
        "absent_relay_trusted",   "hook_not_written",        "serial_key_ignored",
        "waiting_unreported",     "releases_not_counted",    "job_retried_early",
        "handler_outage_charged", "database_outage_charged", "expiry_ignored",
        "retry_changes_id",       "retry_loses_place",       "retry_erases_history"}},
      {"inbox",
       play_inbox_world,
       200,
       {"ack_before_commit", "receipt_checked_by_select", "receipt_committed_first",
        "content_not_compared", "line_ignored", "version_gap_ignored", "redelivery_not_counted",
        "inbox_commit_assumed", "read_ahead_not_updated", "shared_rollback_ignored",
        "horizon_ignored", "horizon_not_read_ahead"}},
      {"saga",
       play_saga_world,
       80,
       {"unknown_step_not_undone", "failed_undo_ignored", "pivot_cancelled", "saga_row_unlocked",
        "commands_after_commit", "no_barrier", "empty_undo_forgotten", "action_resent_in_undo",
        "late_success_kept"}},
      {"sql",
       play_sql_world,
       400,
       {"bare_cursor",
        "xid_watermark",
        "xid_after_seq",
        "sequence_cached",
        "no_aggregate_lock",
        "retired_by_age",
        "retired_when_xmin_moves",
        "retired_when_quiet",
        "snapshot_after_rows",
        "two_statements",
        "stamp_is_xmax",
        "stamp_before_poll",
        "position_from_sequence",
        "position_kept_over_failover",
        "position_trusted",
        "routed_by_number",
        "asynchronous_commit",
        "token_in_subquery",
        "lease_by_own_clock",
        "skip_locked_per_row",
        "range_over_gaps",
        "range_as_watermark"}},
      {"bystander",
       play_bystander_world,
       0,
       {"slow_route_fills_memory", "suspicion_serves_one_route", "small_events_not_counted"}},
      {"turns", play_turns_world, 40, {"oldest_job_first", "turns_forgotten"}},
      {"stores",
       play_stores_world,
       20,
       {"slots_not_shared", "turn_not_announced", "reservation_never_ends",
        "crash_blames_last_store", "server_takes_all_slots", "removal_kills_handler"}},
      {"subscribers",
       play_subscribers_world,
       25,
       {"halted_key_passed", "subscribers_share_no_slots", "passed_routes_fetched",
        "passed_jobs_fetched", "lacked_job_put_off", "first_fetch_reads_no_pauses"}},
      {"reservations",
       play_reservations_world,
       60,
       {"result_passes_reservations_fence", "owed_job_passes_rows",
        "dead_workers_reservations_stay"}},
      {"deployments",
       play_deployment_world,
       40,
       {"absent_route_makes_jobs", "targets_share_filters", "no_side_place",
        "backlog_follows_redirect", "unequal_filters_not_suspended", "rename_adds_route",
        "new_route_not_offered", "retirement_drops_backlog", "routes_change_unfenced",
        "hand_over_unprepared", "narrower_filter_keeps_backlog", "new_route_gets_history",
        "migration_registers_nothing"},
       250},
  };
  return worlds;
}

/// All of them, or the one that is named, or that the mutant lives in.
std::vector<const World*> worlds_for(std::string_view mutant, std::string_view name) {
  std::vector<const World*> chosen;
  for (const auto& world : all_worlds()) {
    if (mutant.empty() ? name.empty() || name == world.name
                       : std::ranges::count(world.mutant_names, mutant) > 0)
      chosen.push_back(&world);
  }
  POSTRIDER_ASSERT(!chosen.empty());
  return chosen;
}

History play(const World& world, Choices& choices, std::string_view mutant,
             History::Keep keep = History::Keep::digest) {
  History history(keep);
  Run run{choices, history, mutant};
  world.play(run);
  return history;
}

void add_seed(Sweep& result, const World& world, std::uint64_t seed, std::string_view mutant,
              bool replays) {
  Choices choices(seed, world.hostile_steps);
  const auto history = play(world, choices, mutant);
  result.digest = mixed(result.digest, history.digest());
  for (std::size_t situation = 0; situation < result.reached.size(); ++situation)
    result.reached[situation] += history.reached()[situation] ? 1 : 0;
  for (const auto& [what, times] : history.counts())
    result.counts[what] += times;
  result.violation = history.violation();
  choices.rewind();
  if (replays && play(world, choices, mutant).digest() != history.digest()) {
    result.violation = Violation{"determinism", "the same choices gave two different histories"};
  }
}

Explanation explain_in(const World& world, std::uint64_t seed, std::string_view mutant) {
  Choices drawn(seed, world.hostile_steps);
  const auto original = play(world, drawn, mutant).violation();
  const auto fails_alike = [&](const Tape& candidate) {
    Choices choices(candidate);
    const auto violation = play(world, choices, mutant).violation();
    return violation && violation->guarantee == original->guarantee;
  };
  return replay(world.name, original ? shrink(drawn.played(), fails_alike) : drawn.played(),
                mutant);
}

}  // namespace

std::vector<std::string_view> mutant_names() {
  std::vector<std::string_view> names;
  for (const auto& world : all_worlds())
    names.insert(names.end(), world.mutant_names.begin(), world.mutant_names.end());
  return names;
}

std::vector<std::string_view> world_names() {
  std::vector<std::string_view> names;
  for (const auto& world : all_worlds())
    names.push_back(world.name);
  return names;
}

Sweep sweep(std::uint64_t first, std::uint64_t seeds, std::string_view mutant,
            const std::function<void(std::uint64_t)>& on_seed, std::string_view only_world) {
  const auto worlds = worlds_for(mutant, only_world);
  Sweep result;
  for (const auto* world : worlds)
    result.worlds.push_back({world->name});
  while (result.seeds < seeds && !result.violation) {
    const auto seed = first + result.seeds++;
    if (on_seed) on_seed(seed);
    for (std::size_t i = 0; i < worlds.size() && !result.violation; ++i) {
      const bool is_on_stride = (seed - first) % worlds[i]->seed_stride == 0;
      if (worlds.size() > 1 && !is_on_stride) continue;
      const auto start = std::clock();
      add_seed(result, *worlds[i], seed, mutant, is_on_stride);
      result.worlds[i].schedules += is_on_stride ? 2 : 1;
      result.worlds[i].processor_seconds +=
          static_cast<double>(std::clock() - start) / CLOCKS_PER_SEC;
    }
  }
  return result;
}

std::vector<Explanation> explain(std::uint64_t seed, std::string_view mutant,
                                 std::string_view only_world) {
  std::vector<Explanation> runs;
  for (const auto* world : worlds_for(mutant, only_world)) {
    runs.push_back(explain_in(*world, seed, mutant));
    if (runs.back().violation) return {runs.back()};
  }
  return runs;
}

Explanation replay(std::string_view world, Tape tape, std::string_view mutant) {
  const auto found = std::ranges::find(all_worlds(), world, &World::name);
  POSTRIDER_ASSERT(found != all_worlds().end());
  Choices choices(tape);
  const auto history = play(*found, choices, mutant, History::Keep::text);
  return {found->name, std::move(tape), history.lines(), history.violation()};
}

}  // namespace postrider::simulation
