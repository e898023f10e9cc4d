// What the engine, the store and the publishers are to a simulated relay.
#include <algorithm>
#include <array>
#include <utility>
#include <variant>

#include "simulator/relay_world.hpp"

namespace postrider::simulation {
namespace {

namespace action = core::action;
namespace input = core::input;

enum class MessageFault : std::uint8_t {
  refused,
  lost,
  confirm_lost,
  late,
  failed_after_arrival,
  rejected,
  throttled,
};
constexpr auto message_fault_weights = std::to_array<unsigned>({8, 5, 6, 6, 2, 2, 2});

template <class Value>
Value pop(std::deque<Value>& values) {
  auto value = std::move(values.front());
  values.pop_front();
  return value;
}

}  // namespace

// ---- the process

void RelayWorld::start(Process& relay) {
  auto options = setup_.options;
  mutant_.options(options);
  // What its predecessor had sent may still arrive, at destinations and at the database.
  late_copies_.insert(late_copies_.end(), relay.in_flight.begin(), relay.in_flight.end());
  late_calls_.insert(late_calls_.end(), relay.calls.begin(), relay.calls.end());
  relay = {};
  relay.name = "relay-" + std::to_string(++starts_);
  relay.lacked_routes = routes_to_lack(relay);
  std::vector<Route> routes;
  for (std::size_t number = 0; number < setup_.routes.size(); ++number) {
    if (((relay.lacked_routes >> number) & 1U) != 0) {
      history_.note("{} lacks {}", relay.name, setup_.routes[number].name);
      continue;
    }
    relay.routes.push_back(number);
    auto& route = routes.emplace_back(setup_.routes[number]);
    if (!new_type_deployed_) route.events = {std::string(known_type)};
    route.job ? mutant_.job(*route.job) : mutant_.route(route);
  }
  if (setup_.has_new_type && starts_ % 2 == 1) options.unrouted = Unrouted::discard;
  relay.core =
      std::make_unique<core::RelayCore>(relay.name, options, std::move(routes), ids_, random_);
  relay.next_pass = host_clock_.steady();
  relay.knows_new_type = new_type_deployed_;
}

std::size_t RelayWorld::routes_to_lack(const Process& relay) {
  if (setup_.lacked_routes.empty()) return 0;
  if (!deaths_since_healing_) return choices_.below(std::size_t{1} << setup_.routes.size());
  return setup_.lacked_routes[static_cast<std::size_t>(&relay - relays_.data())];
}

void RelayWorld::add_stored_routes(const Process& relay, core::Input& input) const {
  auto* const leased = std::get_if<input::Leased>(&input);
  if (leased == nullptr || relay.lacked_routes == 0) return;
  auto& shared = leased->grant.shared_routes.emplace();
  for (std::size_t number = 0; number < setup_.routes.size(); ++number) {
    if (std::ranges::count(relay.routes, number) == 0) shared.push_back(setup_.routes[number]);
  }
}

void RelayWorld::crash(Process& relay) {
  history_.note("{} dies", relay.name);
  start(relay);
}

// A second stop stands for the end of `drain_timeout`.
void RelayWorld::stop(Process& relay) {
  if (!std::exchange(relay.stopping, true)) {
    history_.note("{} is asked to stop", relay.name);
    relay.next_pass ? end_pass(relay) : step(relay, input::Stop{});
  } else if (relay.calls.empty() && relay.answers.empty()) {
    step(relay, input::Abandon{});
  }
}

void RelayWorld::take_turn(Process& relay) {
  if (!relay.answers.empty()) {
    step(relay, pop(relay.answers));
  } else if (!relay.calls.empty()) {
    const bool fails = choices_.chance(setup_.store_fault_percent);
    relay.answers.push_back(fails ? fail(pop(relay.calls)) : execute(pop(relay.calls)));
  } else if (std::exchange(relay.next_pass, std::nullopt)) {
    step(relay, input::Begin{setup_.continuous});
  } else {
    step(relay, input::Tick{});
  }
}

void RelayWorld::step(Process& relay, core::Input input) {
  if (std::holds_alternative<input::Leased>(input)) relay.knows_leases = true;
  if (std::holds_alternative<input::StoreFailed>(input)) relay.knows_leases = false;
  add_stored_routes(relay, input);
  mutant_.input(input);
  if (setup_.has_large_events) track_events(relay, input);
  for (auto& asked : relay.core->step(std::move(input), host_clock_.steady())) {
    if (const auto* messages = std::get_if<action::Submit>(&asked)) {
      if (!submit(relay, *messages)) return;
    } else if (std::holds_alternative<action::Done>(asked)) {
      end_pass(relay);
    } else if (const auto* told = std::get_if<action::Notify>(&asked)) {
      if (told->notice.kind == NoticeKind::route_behind) history_.reach(Situation::route_behind);
      if (told->notice.kind == NoticeKind::lease_handed_over)
        history_.reach(Situation::route_lease_returned);
    } else {
      relay.calls.push_back({relay.name, std::move(asked), host_clock_.steady()});
    }
  }
  check_memory(relay);
}

// The relay gets copies of its own, so what it holds shows in which copies are still alive.
void RelayWorld::track_events(Process& relay, core::Input& input) {
  const auto track = [&](std::shared_ptr<const Event>& event) {
    event = std::make_shared<const Event>(*event);
    relay.events.emplace_back(event);
  };
  if (auto* const claimed = std::get_if<input::Claimed>(&input)) {
    for (auto& each : claimed->batch.events)
      track(each.event);
  } else if (auto* const due = std::get_if<input::TookDue>(&input)) {
    for (auto& each : due->batch.deliveries)
      track(each.event);
  } else if (auto* const held = std::get_if<input::TookHeld>(&input)) {
    for (auto& each : held->batch.events)
      track(each.claimed.event);
  }
}

void RelayWorld::check_memory(Process& relay) {
  std::erase_if(relay.events, [](const auto& event) { return event.expired(); });
  std::size_t bytes = 0;
  for (const auto& event : relay.events)
    bytes += event.lock()->payload.size();
  if (bytes > 3 * setup_.options.batch_bytes + large_payload_bytes) {
    history_.violate("G25", "{} holds {} bytes of payload", relay.name, bytes);
  }
}

void RelayWorld::end_pass(Process& relay) {
  relay.next_pass = host_clock_.steady() + setup_.options.sleep;
  if (!relay.stopping) return;
  history_.note("{} releases its leases and ends", relay.name);
  history_.reach(relay.in_flight.empty() ? Situation::clean_stop : Situation::forced_stop);
  auto leases = relay.core->leases_to_release();
  mutant_.release(leases);
  (void)store_->release(leases, no_wait_);
  if (relay.knows_leases && checker_.owns_partition(relay.name))
    history_.violate("G27", "{} has stopped and still owns a partition", relay.name);
  start(relay);
}

// ---- destinations

bool RelayWorld::submit(Process& relay, const action::Submit& submit) {
  const auto route = relay.routes[submit.route];
  if (relay.stopping) history_.violate("G27", "{} sends while it stops", relay.name);
  for (const auto& message : submit.messages) {
    checker_.on_sent(relay.name, route, *message.event);
    const auto is_poison = [](const auto& event) { return event->payload == poison; };
    // The search for such an event waits for its route, so a lasting outage kills no relay.
    const bool is_spared = deaths_since_healing_ && down_[route];
    if (!is_spared &&
        (is_poison(message.event) || std::ranges::any_of(message.followers, is_poison))) {
      if (!is_poison(message.event)) checker_.on_poison_sent();
      die_of_poison(relay);
      return false;
    }
    InFlight sent{route, message.event->seq, message.attempt, message.event->payload == unwelcome};
    for (const auto& event : message.followers) {
      history_.note("  and {} with it", event->seq.value());
      sent.followers.push_back({route, event->seq, {}, event->payload == unwelcome});
    }
    if (slow_aggregate_ && message.event->aggregate == slow_aggregate_) {
      relay.slow.emplace_back(host_clock_.steady() + std::chrono::seconds(1), sent);
    } else {
      relay.in_flight.push_back(sent);
    }
  }
  std::size_t in_flight = 0;
  for (const auto& message : relay.in_flight)
    in_flight += message.route == route ? 1 + message.followers.size() : 0;
  const auto& bounds = setup_.routes[route];
  if (in_flight > bounds.window + bounds.send_ahead) {
    history_.violate("G25", "{} has more messages in flight than its window", relay.name);
  }
  return true;
}

// The search may begin again when the event becomes rows, and for its row on each route. Each
// search may also be cut short by a round of other deliveries that ends before the event is read.
// Small reads of owed events can do that once for each event ahead, so progress is not counted.
void RelayWorld::die_of_poison(Process& relay) {
  crash(relay);
  const bool has_progressed =
      std::exchange(progress_at_death_, checker_.progress()) != checker_.progress();
  if (has_progressed && setup_.owes) return;
  const auto most_deaths = (2 * core::CrashWatch::blamed_from) * (1 + std::ssize(setup_.routes));
  if (deaths_since_healing_ && ++*deaths_since_healing_ > most_deaths) {
    history_.violate("G10", "one event has killed {} relays", *deaths_since_healing_);
  }
}

void RelayWorld::answer(Process& relay) {
  const auto message = choices_.take_from(relay.in_flight);
  auto outcome = transmit(message);
  if (outcome.kind == OutcomeKind::confirmed)
    outcome.followers = transmit_followers(relay, message);
  checker_.on_outcome(relay.name, message.route, message.seq, outcome.kind);
  const std::size_t copies = choices_.chance(setup_.message_fault_percent / 4) ? 2 : 1;
  step(relay,
       input::Outcomes{std::vector(copies, MessageOutcome{message.attempt, std::move(outcome)})});
}

// A run ends at its first failure. What was not answered may have arrived, or may still do so.
std::size_t RelayWorld::transmit_followers(const Process& relay, const InFlight& run) {
  std::size_t confirmed = 0;
  for (const auto& follower : run.followers) {
    const auto outcome = transmit(follower);
    if (outcome.kind != OutcomeKind::confirmed) {
      if (confirmed + 1 < run.followers.size()) history_.reach(Situation::failure_within_run);
      break;
    }
    checker_.on_outcome(relay.name, follower.route, follower.seq, outcome.kind);
    ++confirmed;
  }
  return confirmed;
}

Outcome RelayWorld::transmit(const InFlight& message) {
  if (down_[message.route]) return Outcome::unavailable("down", "");
  if (message.is_unwelcome && !takes_unwelcome_) return Outcome::unavailable("no_stream", "");
  if (!choices_.chance(setup_.message_fault_percent)) {
    checker_.on_arrived(message.route, message.seq);
    return Outcome::confirmed();
  }
  switch (static_cast<MessageFault>(choices_.weighted(message_fault_weights))) {
    case MessageFault::refused:
      return Outcome::refused("nacked", "");
    case MessageFault::rejected:
      return Outcome::rejected("rejected", "");
    case MessageFault::throttled:
      return Outcome::throttled(milliseconds(500), "");
    case MessageFault::failed_after_arrival:
      checker_.on_arrived(message.route, message.seq);
      return Outcome::answered_unknown("http_500", "");
    case MessageFault::confirm_lost:
      checker_.on_arrived(message.route, message.seq);
      break;
    case MessageFault::late:
      late_copies_.push_back(message);
      break;
    case MessageFault::lost:
      break;
  }
  return Outcome::unknown("timed_out", "");
}

// ---- the database

core::Input RelayWorld::execute(Call call) {
  if (const auto* lease = std::get_if<action::Lease>(&call.action))
    (void)store_->release(lease->release, no_wait_);
  return std::visit(
      [&](auto& asked) -> core::Input {
        if constexpr (requires { asked.request; }) {
          asked.request.now = database_clock_.wall();
          return execute(call, asked.request);
        }
        return input::Tick{};
      },
      call.action);
}

core::Input RelayWorld::fail(Call call) {
  const bool is_settle = std::holds_alternative<action::Settle>(call.action);
  const bool is_purge = std::holds_alternative<action::Purge>(call.action);
  const bool applied = choices_.chance(50);
  history_.note("{} gets no answer to {}, which is {}", call.relay,
                is_settle ? "a settle" : "a store call", applied ? "applied" : "rolled back");
  if (applied) (void)execute(std::move(call));
  auto error = no_answer();
  if (is_purge) return input::PurgeFailed{error};
  if (is_settle) {
    history_.reach(applied ? Situation::unknown_commit_applied
                           : Situation::unknown_commit_rolled_back);
    error.code = ErrorCode::commit_unknown;
    error.disposition = Disposition::in_doubt;
  }
  return input::StoreFailed{error};
}

core::Input RelayWorld::execute(const Call& call, LeaseRequest& request) {
  if (setup_.splits_partitions)
    request.at_most = std::min(request.at_most, tables_.partitions().size() / 2);
  const auto before = tables_.partitions();
  auto grant = store_->lease(request, no_wait_).value();
  for (const auto& foreign : grant.foreign) {
    const auto& row = before[static_cast<std::size_t>(foreign.partition.value())];
    if (row.token != tables_.partition(foreign.partition).token) checker_.on_token_raised();
  }
  const auto routes = grant.routes.value_or(RouteGrant());
  for (const auto& granted : routes.leases) {
    if (!granted.gained) continue;
    checker_.on_takeover(granted.suspicion);
    history_.note("{} gains route {}: crashes {}", call.relay, granted.lease.route,
                  granted.suspicion.crashes);
    if (granted.suspicion.crashes > 0) history_.reach(Situation::route_lease_taken_over);
  }
  for (const auto& granted : grant.leases) {
    if (!granted.gained) continue;
    checker_.on_takeover(granted.suspicion);
    history_.note("{} gains partition {}: token {}, crashes {}", call.relay,
                  granted.lease.partition.value(), granted.lease.token.value(),
                  granted.suspicion.crashes);
  }
  return input::Leased{std::move(grant), call.asked_at};
}

core::Input RelayWorld::execute(const Call& call, ClaimRequest& request) {
  auto batch =
      setup_.has_late_commits ? log_.claim(request) : store_->claim(request, no_wait_).value();
  for (const auto& claimed : batch.events)
    history_.note("{} claims {}", call.relay, claimed.event->seq.value());
  return input::Claimed{std::move(batch)};
}

core::Input RelayWorld::execute(const Call& call, DueRequest& request) {
  auto batch = store_->due(request, no_wait_).value();
  for (const auto& due : batch.deliveries) {
    history_.note("{} finds {} on {} {}", call.relay, due.event->seq.value(), due.delivery.route,
                  due.overdue ? "overdue" : "due");
  }
  return input::TookDue{std::move(batch)};
}

core::Input RelayWorld::execute(const Call& call, HeldRequest& request) {
  if (request.owed) mutant_.owed(*request.owed);
  auto batch = store_->held(request, no_wait_).value();
  for (const auto& held : batch.events) {
    history_.note("{} finds {} {}", call.relay, held.claimed.event->seq.value(),
                  request.owed ? "owed to " + request.owed->route : "held");
  }
  if (request.owed && !request.owed->unsettled.empty() && !batch.more_after)
    history_.reach(Situation::rejoined_before_settle);
  return input::TookHeld{std::move(batch)};
}

core::Input RelayWorld::execute(const Call& call, SettleRequest& request) {
  mutant_.settle(request, tables_);
  auto result = store_->settle(request, no_wait_).value();
  if (!result.lost.empty()) {
    history_.note("{} is fenced off", call.relay);
    history_.reach(Situation::settle_fenced);
  } else if (request.mark) {
    history_.note("{} stores position {}", call.relay, request.mark->text());
  } else {
    history_.note("{} settles", call.relay);
  }
  const bool pauses = !request.stopped_routes.empty() || !request.throttles.empty();
  if (pauses && result.lost.empty()) checker_.on_route_paused(call.relay);
  checker_.on_commit(call.relay);
  return input::Settled{std::move(result)};
}

core::Input RelayWorld::execute(const Call& /*call*/, PurgeRequest& request) {
  mutant_.purge(request, tables_);
  const auto slice = purger_->purge(request, std::nullopt, no_wait_).value();
  checker_.on_commit();
  return input::Purged{slice};
}

}  // namespace postrider::simulation
