// The two phases of a run, and the moves of the hostile one.
#include "simulator/relay_world.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <set>
#include <utility>

#include "stores/memory/operator_actions.hpp"

namespace postrider::simulation {

using namespace std::chrono_literals;

RelayWorld::RelayWorld(Setup setup, Choices& choices, const Mutant& mutant, History& history)
    : choices_(choices),
      mutant_(mutant),
      history_(history),
      setup_(std::move(setup)),
      database_(testing::make_memory_database(setup_.partitions, database_clock_, random_)),
      tables_(database_->unlocked_tables()),
      store_(testing::make_memory_store(database_)),
      purger_(testing::make_memory_purger(database_)),
      checker_(setup_, tables_, database_clock_, history),
      relays_(setup_.relays),
      down_(setup_.routes.size()),
      new_type_deployed_(!setup_.has_new_type) {
  tables_.routes().in_use = setup_.owes;
}

void RelayWorld::play() {
  describe_setup();
  for (auto& relay : relays_)
    start(relay);
  play_moves(*this, moves(), choices_, history_);
  if (history_.violation()) return;
  heal();
  if (setup_.has_unwelcome_event) {
    play_healed("G6", [&] { return checker_.unfinished_beside_unwelcome(); });
    history_.note("the destinations take the unwelcome event");
    takes_unwelcome_ = true;
  }
  if (setup_.has_long_outage) {
    set_down(0, true);
    play_healed("G6", [&] { return checker_.unfinished_on(1); });
    set_down(0, false);
  }
  play_healed("G2", [&] { return checker_.unfinished(); });
  if (setup_.has_busy_aggregate && !history_.violation()) play_busy_aggregate();
}

// The busy aggregate needs 30 s, and the event behind it has to be done in half that time.
void RelayWorld::play_busy_aggregate() {
  std::vector<NewEvent> events(31);
  slow_aggregate_ = Aggregate{"order", "busy"};
  for (auto& event : events) {
    event.type = known_type;
    event.aggregate = slow_aggregate_;
  }
  events.back().aggregate->id = "quiet";
  write(events);
  while (log_.has_writers())
    end_writer();
  const auto quiet = tables_.events().rbegin()->first;
  play_healed(
      "G6", [&] { return checker_.is_finished(quiet) ? std::nullopt : std::optional(quiet); }, 15s);
  slow_aggregate_.reset();
  play_healed("G2", [&] { return checker_.unfinished(); });
}

void RelayWorld::describe_setup() {
  history_.note("relays run {}: batch {}, settle_patience {}ms, partitions {}",
                setup_.continuous ? "in a loop" : "in passes", setup_.options.batch,
                setup_.options.settle_patience.count(), setup_.partitions);
  for (const auto& route : setup_.routes) {
    history_.note("route {}: order {}, on_failed {}, record {}, window {}, retries {}", route.name,
                  to_string(route.order), to_string(route.on_failed), to_string(route.record),
                  route.window, route.retry_delays.size());
    for (const auto& type : route.events) {
      if (setup_.has_filters) history_.note("  it takes {}", type);
    }
  }
}

// ---- the hostile phase

std::span<const RelayWorld::Move> RelayWorld::moves() {
  static constexpr auto all = std::to_array<Move>({
      {&RelayWorld::run_relay, 200, true},
      {&RelayWorld::answer_message, 100, true},
      {&RelayWorld::pass_time, 40, true},
      {&RelayWorld::write_events, 12, true},
      {&RelayWorld::end_writer, 12, true},
      {&RelayWorld::deliver_late_copy, 6, true},
      {&RelayWorld::execute_late_call, 6, true},
      {&RelayWorld::deploy_routes, 4, true},
      {&RelayWorld::kill_relay, 4, false},
      {&RelayWorld::stop_relay, 6, false},
      {&RelayWorld::freeze_relays, 6, false},
      {&RelayWorld::jump_database_clock, 1, false},
      {&RelayWorld::toggle_destination, 8, false},
      {&RelayWorld::cut_connection, 6, false},
      {&RelayWorld::resolve_dead_letter, 20, false},
      {&RelayWorld::toggle_route, 6, false},
  });
  return all;
}

RelayWorld::Process& RelayWorld::choose_relay() {
  return scheduler_.choose(relays_, [&](const Process& relay) { return is_ready(relay); });
}

bool RelayWorld::is_ready(const Process& relay) const {
  if (!relay.in_flight.empty() || !relay.calls.empty() || !relay.answers.empty()) return true;
  const auto wake_at = relay.next_pass ? relay.next_pass : relay.core->wake_at();
  return wake_at && *wake_at <= host_clock_.steady();
}

void RelayWorld::advance(milliseconds by) {
  host_clock_.advance(by);
  database_clock_.advance(by);
  history_.advance(by);
}

void RelayWorld::run_relay() {
  take_turn(choose_relay());
}

void RelayWorld::answer_message() {
  auto& relay = choose_relay();
  relay.in_flight.empty() ? take_turn(relay) : answer(relay);
}

void RelayWorld::pass_time() {
  advance(choices_.one_of({10ms, 60ms, 200ms, 400ms}));
}

void RelayWorld::write_events() {
  std::vector<NewEvent> events(1 + choices_.below(3));
  for (auto& event : events) {
    const auto aggregate = choices_.below(setup_.aggregates);
    event.type = setup_.has_new_type && aggregate == 0 ? new_type : known_type;
    if (setup_.has_filters) event.type = filtered_types.at(choices_.below(filtered_types.size()));
    if (!choices_.chance(10)) event.aggregate = Aggregate{"order", std::to_string(aggregate)};
    if (choices_.chance(setup_.delayed_percent)) event.available_at = database_clock_.wall() + 1s;
    if (choices_.chance(70) && setup_.has_large_events)
      event.payload.assign(large_payload_bytes, 'x');
    if (choices_.chance(20) && setup_.has_unwelcome_event &&
        !std::exchange(unwelcome_written_, true)) {
      event.payload = unwelcome;
    }
    if (choices_.chance(10) && setup_.has_poison && !std::exchange(poison_written_, true)) {
      event.payload = poison;
    }
  }
  write(events);
}

void RelayWorld::write(const std::vector<NewEvent>& events) {
  if (setup_.has_late_commits) {
    log_.write(events, database_clock_.wall());
  } else {
    (void)store_->add(events, no_wait_).value();
  }
  checker_.on_commit();
}

void RelayWorld::end_writer() {
  if (!log_.has_writers()) return;
  log_.end_writer(choices_);
  checker_.on_commit();
}

void RelayWorld::deliver_late_copy() {
  if (late_copies_.empty()) return;
  const auto copy = choices_.take_from(late_copies_);
  checker_.on_arrived(copy.route, copy.seq);
  for (const auto& follower : copy.followers)
    checker_.on_arrived(follower.route, follower.seq);
}

void RelayWorld::execute_late_call() {
  if (late_calls_.empty()) return;
  auto call = choices_.take_from(late_calls_);
  if (std::holds_alternative<core::action::Settle>(call.action)) {
    history_.reach(Situation::settle_of_dead_relay);
  }
  (void)execute(std::move(call));
}

void RelayWorld::kill_relay() {
  crash(choose_relay());
}

void RelayWorld::stop_relay() {
  stop(choose_relay());
}

// Whoever has the next turn finds the leases of the others run out.
void RelayWorld::freeze_relays() {
  advance(setup_.options.lease_time);
}

void RelayWorld::jump_database_clock() {
  const auto by = choices_.one_of({4s, -4s});
  history_.note("the database's clock jumps by {}s", by.count());
  database_clock_.advance(by);
  checker_.on_clock_jump();
}

void RelayWorld::toggle_destination() {
  const auto route = choose_route();
  set_down(route, !down_[route]);
}

void RelayWorld::cut_connection() {
  auto& relay = choose_relay();
  const auto route = choose_route();
  auto outcome = Outcome::lost_connection("cut");
  outcome.caused_by_a_message = choices_.chance(30);
  core::input::Outcomes lost;
  for (const auto& message : relay.in_flight) {
    if (message.route != route) continue;
    late_copies_.push_back(message);
    checker_.on_outcome(relay.name, route, message.seq, OutcomeKind::unknown);
    lost.outcomes.push_back({message.attempt, outcome});
  }
  if (lost.outcomes.empty()) return;
  history_.note("{} has lost its connection on {}", relay.name, setup_.routes[route].name);
  std::erase_if(relay.in_flight, [&](const InFlight& message) { return message.route == route; });
  step(relay, std::move(lost));
}

void RelayWorld::resolve_dead_letter() {
  auto dead_letters = testing::dead_letters_in(*database_);
  if (dead_letters.empty()) return;
  const auto chosen = choices_.take_from(dead_letters);
  resolve(chosen, choices_.chance(30));
}

void RelayWorld::toggle_route() {
  const auto& route = setup_.routes[choose_route()].name;
  if (tables_.paused_routes().contains(route)) return resume(route);
  history_.note("an operator pauses {}", route);
  testing::pause_route(*database_, route);
}

// Relays that run keep their routes, so old and new ones work side by side.
void RelayWorld::deploy_routes() {
  if (std::exchange(new_type_deployed_, true)) return;
  history_.note("relays that start from now on have routes for held events");
}

void RelayWorld::set_down(std::size_t route, bool down) {
  history_.note("the destination of {} is {}", setup_.routes[route].name, down ? "down" : "up");
  down_[route] = down;
}

void RelayWorld::resolve(const Delivery& dead_letter, bool discard) {
  history_.note("an operator {} {} on {}", discard ? "discards" : "retries",
                dead_letter.event_seq.value(), dead_letter.route);
  if (discard) {
    testing::discard_dead_letter(*database_, dead_letter.id);
  } else {
    testing::retry_dead_letter(*database_, dead_letter.id);
  }
  checker_.on_commit();
}

void RelayWorld::resume(const std::string& route) {
  history_.note("an operator resumes {}", route);
  testing::resume_route(*database_, route);
}

// ---- the healed phase

// Relays are not restarted without need: that would hide one that is stuck.
void RelayWorld::heal() {
  history_.note("faults end");
  while (log_.has_writers())
    end_writer();
  deaths_since_healing_ = 0;
  down_.assign(down_.size(), false);
  deploy_routes();
  for (auto& relay : relays_) {
    if (!relay.knows_new_type || relay.lacked_routes != routes_to_lack(relay)) stop(relay);
  }
}

void RelayWorld::play_healed(std::string_view guarantee,
                             const std::function<std::optional<Seq>()>& unfinished,
                             std::chrono::seconds timeout) {
  const auto deadline = host_clock_.steady() + timeout;
  while (!history_.violation()) {
    resolve_dead_letters();
    for (auto& relay : relays_)
      run_until_idle(relay);
    const auto waiting = unfinished();
    if (!waiting) return;
    if (host_clock_.steady() > deadline) {
      history_.violate(guarantee, "event {} still waits {}s after the last fault", waiting->value(),
                       timeout.count());
    }
    sleep_until_wanted();
  }
}

void RelayWorld::resolve_dead_letters() {
  const auto dead_letters = testing::dead_letters_in(*database_);
  for (const auto& letter : dead_letters)
    resolve(letter, tables_.event_of(letter).event->payload == poison);
  for (const auto& route : std::set(tables_.paused_routes()))
    resume(route);
}

void RelayWorld::run_until_idle(Process& relay) {
  for (; !relay.slow.empty() && relay.slow.front().first <= host_clock_.steady();
       relay.slow.pop_front())
    relay.in_flight.push_back(relay.slow.front().second);
  for (int turn = 0; turn < most_turns_at_once; ++turn) {
    if (!is_ready(relay)) return;
    relay.in_flight.empty() ? take_turn(relay) : answer(relay);
  }
  history_.violate("G25", "{} spins without waiting", relay.name);
}

void RelayWorld::sleep_until_wanted() {
  const auto now = host_clock_.steady();
  Instant next = now + time_to_recover;
  for (const auto& relay : relays_) {
    next = std::min(next, relay.next_pass.value_or(relay.core->wake_at().value_or(next)));
    if (!relay.slow.empty()) next = std::min(next, relay.slow.front().first);
  }
  advance(std::chrono::ceil<milliseconds>(next - now));
}

}  // namespace postrider::simulation
