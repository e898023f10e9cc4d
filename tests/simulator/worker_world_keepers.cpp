// What the engine, the store and the publisher are to a simulated keeper.
#include <algorithm>

#include "core/housekeeping/housekeeping_plan.hpp"
#include "simulator/worker_world.hpp"

namespace postrider::simulation {

namespace keeper_action = core::keeper_action;
namespace keeper_input = core::keeper_input;

namespace {

constexpr milliseconds simulated_plan_interval{1500};
constexpr milliseconds simulated_lease_time{1000};

}  // namespace

void WorkerWorld::start(KeeperProcess& keeper) {
  for (const auto& message : keeper.in_flight) {
    if (choices_.chance(50)) queue_ticket(message);
  }
  const auto host = keeper.host;
  keeper = {};
  keeper.host = host;
  if (!host) begin_reaping(keeper);
}

// A relay beside reaping workers may stay away, until this move chooses it again.
void WorkerWorld::kill(KeeperProcess& keeper) {
  if (keeper.host) {
    auto& worker = std::get<WorkerProcess>(actors_[*keeper.host]);
    history_.note("{} dies", worker.name);
    return start(worker);
  }
  const bool was_running = keeper.core != nullptr;
  if (was_running) history_.note("{} dies", keeper.name);
  start(keeper);
  if (!workers_reap_ || !was_running || choices_.chance(30)) return;
  history_.note("the relay stays away");
  keeper = {};
  relay_left_at_ = run_.clock.wall();
}

void WorkerWorld::restart_keeper_of(const WorkerProcess& worker) {
  for (std::size_t host = 0; workers_reap_ && host < workers_; ++host) {
    if (&std::get<WorkerProcess>(actors_[host]) == &worker)
      start(std::get<KeeperProcess>(actors_[workers_ + host]));
  }
}

WorkerWorld::KeeperProcess* WorkerWorld::relay_beside_workers() {
  auto& last = std::get<KeeperProcess>(actors_.back());
  return workers_reap_ && !last.host ? &last : nullptr;
}

// A relay that has crashed leaves a lease that soon ends, and a registration that lasts longer.
void WorkerWorld::follow_plan(KeeperProcess& keeper) {
  keeper.next_plan = run_.now() + simulated_plan_interval;
  core::HousekeepingState state{run_.clock.wall()};
  const auto* const relay = relay_beside_workers();
  if (relay != nullptr && !database_is_down() && !choices_.chance(call_fault_percent_)) {
    const bool runs = relay->core || run_.planted("absent_relay_trusted");
    const auto renewed_at = runs ? state.now : relay_left_at_;
    core::Registration registration{core::ProcessKind::relay};
    registration.live_until = renewed_at + 3 * simulated_plan_interval;
    state.relay_has_lease = renewed_at + simulated_lease_time > state.now;
    state.registrations = {registration};
  }
  const bool reaps = core::plan_housekeeping({}, state).recovers_jobs;
  if (reaps == (keeper.core != nullptr)) return;
  if (reaps) return begin_reaping(keeper);
  history_.note("{} leaves the work to the relay", keeper.name);
  keeper.core.reset();
  keeper.call.reset();
  keeper.answer.reset();
  keeper.next_pass.reset();
}

void WorkerWorld::begin_reaping(KeeperProcess& keeper) {
  keeper.name = "keeper-" + std::to_string(++starts_);
  const core::KeeperOptions options{options_.poll, options_.dead_after, milliseconds(100),
                                    milliseconds(2000)};
  keeper.core = std::make_unique<core::JobKeeper>(
      options, std::vector<Route>(broker_percent_ > 0 ? 1 : 0, route_), run_.random);
  keeper.next_pass = run_.now();
}

// A second stop stands for the end of `drain_timeout`. A single pass is never stopped.
void WorkerWorld::stop(KeeperProcess& keeper) {
  if (!keepers_loop_ || keeper.next_pass || keeper.host || !keeper.core) return;
  history_.note("{} is asked to stop", keeper.name);
  std::exchange(keeper.stopping, true) ? step(keeper, keeper_input::GiveUp{})
                                       : step(keeper, keeper_input::Stop{});
}

void WorkerWorld::take_turn(KeeperProcess& keeper) {
  if (keeper.host && keeper.next_plan <= run_.now()) return follow_plan(keeper);
  if (!keeper.core) return;
  if (std::exchange(keeper.next_pass, std::nullopt)) {
    step(keeper, keeper_input::Begin{keepers_loop_});
  } else if (!keeper.in_flight.empty() && !choices_.chance(50)) {
    const auto message = choices_.take_from(keeper.in_flight);
    auto outcome = transmit(message);
    history_.note("{} hears that the ticket of job {} is {}", keeper.name,
                  message.event->seq.value(), to_string(outcome.kind));
    step(keeper, keeper_input::Outcomes{{{message.attempt, std::move(outcome)}}});
  } else if (keeper.answer) {
    step(keeper, *std::exchange(keeper.answer, std::nullopt));
  } else if (keeper.call) {
    serve(keeper);
  } else {
    step(keeper, keeper_input::Tick{});
    check_sleeps(keeper.name, keeper.core->wake_at());
  }
}

void WorkerWorld::step(KeeperProcess& keeper, core::KeeperInput input) {
  for (auto& asked : keeper.core->step(std::move(input), run_.now())) {
    if (const auto* submit = std::get_if<keeper_action::Submit>(&asked)) {
      keeper.in_flight.insert(keeper.in_flight.end(), submit->messages.begin(),
                              submit->messages.end());
    } else if (std::holds_alternative<keeper_action::Done>(asked)) {
      keeper.next_pass = run_.now() + options_.poll;
      if (keeper.stopping) start(keeper);
    } else if (!std::holds_alternative<keeper_action::Notify>(asked)) {
      keeper.call = std::move(asked);
    }
  }
}

void WorkerWorld::serve(KeeperProcess& keeper) {
  if (database_is_down()) {
    keeper.answer = keeper_input::StoreFailed{no_answer()};
  } else if (choices_.chance(call_fault_percent_)) {
    history_.note("{} gets no answer from the database", keeper.name);
    if (choices_.chance(50)) (void)execute(*keeper.call);
    keeper.answer = keeper_input::StoreFailed{no_answer()};
  } else {
    keeper.answer = execute(*keeper.call);
    const auto* const found = std::get_if<keeper_input::Found>(&*keeper.answer);
    if (keeper.host && found != nullptr && !found->batch.attempts.empty()) {
      history_.reach(relay_beside_workers() != nullptr ? Situation::worker_replaces_relay
                                                       : Situation::worker_recovers_alone);
    }
  }
  keeper.call.reset();
}

core::KeeperInput WorkerWorld::execute(const core::KeeperAction& call) {
  if (const auto* hand_out = std::get_if<keeper_action::HandOut>(&call))
    return keeper_input::HandedOut{ask(&JobStore::hand_out, hand_out->request)};
  if (const auto* ends = std::get_if<keeper_action::Record>(&call))
    return keeper_input::Recorded{record(ends->request)};
  return keeper_input::Found{find_lost(std::get<keeper_action::FindLost>(call).request)};
}

// For single passes an outage is a restart of the server. A looping keeper must also notice an
// outage of which the server knows nothing.
LostBatch WorkerWorld::find_lost(LostRequest request) {
  if (run_.planted("outage_blames_workers")) request.cutoffs.reset();
  auto lost = ask(&JobStore::lost, request);
  if (outage_ && !keepers_loop_) lost.server_started_at = outage_->end;
  check_outage_is_not_blamed(lost);
  if (run_.planted("lost_jobs_ignored")) lost.attempts.clear();
  for (const auto& attempt : lost.attempts) {
    history_.note("job {} is found {}", attempt.job.event_seq.value(),
                  attempt.worker_died ? "without a worker" : "overdue");
  }
  return lost;
}

// A keeper may notice an outage one poll late. What was lost by then is lost with good reason.
void WorkerWorld::check_outage_is_not_blamed(const LostBatch& lost) {
  if (!outage_ || database_clock_jumped_) return;
  if (database_time() >= outage_->end + options_.dead_after) return;
  const auto noticed = outage_->begin + options_.poll;
  for (const auto& id : lost.died) {
    if (tables().workers().at(id).last_seen_at + options_.dead_after > noticed) {
      history_.violate("G14", "a worker is declared dead for its silence during an outage");
    }
  }
  for (const auto& attempt : lost.attempts) {
    const auto& row = *tables().find_delivery(attempt.job.delivery_id);
    if (attempt.worker && !attempt.worker_died && row.dispatched_at < outage_->end &&
        row.delivery_timeout_at > noticed) {
      history_.violate("G14", "job {} times out before its worker could report after an outage",
                       row.event_seq.value());
    }
  }
}

// A fault leaves no ticket in the queue, or one, or two.
Outcome WorkerWorld::transmit(const Message& message) {
  if (!choices_.chance(2 * call_fault_percent_)) {
    queue_ticket(message);
    return Outcome::confirmed();
  }
  if (choices_.chance(50)) {
    return choices_.one_of({Outcome::unavailable("down", ""), Outcome::refused("nacked", ""),
                            Outcome::throttled(milliseconds(500), "")});
  }
  for (auto copies = choices_.below(3); copies > 0; --copies)
    queue_ticket(message);
  return choices_.one_of(
      {Outcome::confirmed(), Outcome::unknown("no_confirm", ""), Outcome::lost_connection("cut")});
}

void WorkerWorld::queue_ticket(const Message& message) {
  const auto job = std::ranges::find(jobs_, message.event->seq, &std::pair<Seq, DeliveryId>::first);
  queue_.push_back({job->second, message.dispatch_id, message.event->type, {}});
}

}  // namespace postrider::simulation
