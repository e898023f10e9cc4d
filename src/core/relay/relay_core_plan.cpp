// Lets the parts act after each input, and answers the questions that concern several of them.
#include "core/relay/relay_core.hpp"

#include <algorithm>
#include <utility>

namespace postrider::core {

void RelayCore::plan() {
  results_.collect();
  parking_.release_late_events();
  send();
  fairness_.park_paused_routes();
  results_.collect();
  fairness_.watch(routes_.count());
  results_.collect();
  if (!leases_.crashes().calm() && pass_.goes_on()) {
    if (!crash_search_.is_in_round() && has_read_round()) crash_search_.begin_round();
    crash_search_.follow_round();
  }
  commits_.start_delay();
  turns_.offer(event_reader_.requires_held(), [this](StoreNeed need) { return serve(need); });
  if (const auto at = purge_at(); at && *at <= pass_.now())
    pass_.ask(action::Purge{purge_.ask(pass_.now())});
  if (pass_is_over()) end_pass();
}

std::optional<Instant> RelayCore::wake_at() const {
  if (event_reader_.has_arrived()) return pass_.now();
  if (!pass_.is_active() || pass_.open_call() != StoreCall::none) return std::nullopt;
  WakeTime wake;
  wake.consider(leases_.renew_at());
  if (commits_.is_backing_off()) {
    wake.consider(commits_.trouble().retry_at());
    return wake.earliest();
  }
  wake.consider(commits_.due_at());
  wake.consider(events_.next_late_at());
  if (!pass_.is_loop() || !leases_.may_read()) return wake.earliest();
  wake.consider(purge_at());
  event_reader_.add_times(wake);
  delivery_reader_.add_times(wake);
  owed_reader_.add_times(wake);
  fairness_.add_times(wake);
  for (const auto& sender : senders_) {
    const auto& circuit = sender.circuit();
    const bool waits = circuit.paused() && !circuit.blocked() && circuit.probe_at() > pass_.now();
    if (waits && leases_.may_serve(sender.index())) wake.consider(circuit.probe_at());
  }
  return wake.earliest();
}

// ---- sending

void RelayCore::send() {
  if (!leases_.may_send()) return;
  for (auto& sender : senders_)
    sender.probe_early([this](ItemId probe) { return crash_search_.would_wait(probe); });
  if (leases_.crashes().alone()) {
    if (in_flight_.empty() && !wants_to_read()) crash_search_.send_next();
    return;
  }
  if (commits_.is_backed_up()) return;
  for (auto& sender : senders_) {
    if (!sender.has_ready() || probe_awaits_read(sender)) continue;
    sender.send(leases_.crashes().calm(), [this](ItemId id) { results_.store_instead(id); });
  }
}

// A single pass has one probe. It is not spent on a row that has failed before until reading has
// shown whether there is anything else.
bool RelayCore::probe_awaits_read(const RouteSender& sender) const {
  if (pass_.is_loop() || !sender.seeks_probe() || sender.has_untried()) return false;
  const auto call = pass_.open_call();
  if (call == StoreCall::owed || owed_reader_.wants_page(sender.index())) return true;
  const bool reads =
      call == StoreCall::claim || event_reader_.wants_new() || event_reader_.has_arrived();
  return reads && !event_reader_.another_route_wants_work(sender.index());
}

// Nothing is in flight, and nothing in memory may leave now.
bool RelayCore::nothing_moves() const {
  if (in_flight_.awaited() > 0 || events_.has_decided()) return false;
  const auto can_send = [](const RouteSender& each) { return each.has_ready() && each.may_send(); };
  return !leases_.may_send() || std::ranges::none_of(senders_, can_send);
}

// ---- reading

bool RelayCore::wants_to_read() const {
  return event_reader_.is_reading() || event_reader_.wants_held() || event_reader_.wants_new() ||
         delivery_reader_.wants_poll() || owed_reader_.wants_any();
}

// Tells whether all that a crashed owner can have been sending is in memory. At full speed, reading
// never ends while there is a backlog, so one read of each kind is enough. But a read that has only
// passed over routed events does not count.
bool RelayCore::has_read_round() const {
  const bool catches_up = owed_reader_.is_catching_up();
  const bool awaits_new = event_reader_.requires_new() && leases_.owns_partitions() &&
                          (event_reader_.any_route_wants_events() || !catches_up);
  if (awaits_new || due_.is_required() || owed_reader_.awaits_first_page()) return false;
  const bool found_none = event_reader_.has_more() && events_.unrouted().empty() &&
                          commits_.next().empty() && !catches_up;
  if (leases_.crashes().alone() || found_none) return !wants_to_read();
  return !event_reader_.is_reading() && !event_reader_.wants_held();
}

// ---- the store

bool RelayCore::serve(StoreNeed need) {
  switch (need) {
    case StoreNeed::leases:
      return ask_for_leases();
    case StoreNeed::backoff:
      return commits_.is_backing_off();
    case StoreNeed::overdue_position:
      return commits_.is_position_overdue() && serve(StoreNeed::position);
    case StoreNeed::position: {
      const bool ends_soon = !pass_.is_loop() || pass_.is_stopping();
      return commits_.ask_for_position(ends_soon && nothing_moves() &&
                                       !event_reader_.has_arrived());
    }
    case StoreNeed::deliveries:
      return delivery_reader_.wants_poll() && ask_for_deliveries();
    case StoreNeed::overdue_deliveries:
      return delivery_reader_.is_overdue() && ask_for_deliveries();
    case StoreNeed::hidden_deliveries: {
      const auto route = fairness_.route_with_hidden_rows();
      if (route) delivery_reader_.ask_for_other_aggregates(*route);
      return route.has_value();
    }
    case StoreNeed::held_events:
      return event_reader_.ask_held();
    case StoreNeed::new_events:
      if (!event_reader_.ask_new()) return false;
      due_.on_claim();
      return true;
    case StoreNeed::owed_events:
      return owed_reader_.ask();
    case StoreNeed::commit:
      if (!commits_.is_open() && !commit_is_due()) return false;
      commits_.ask(events_);
      return true;
  }
  return false;
}

bool RelayCore::ask_for_leases() {
  const bool hands_over = hand_over_is_due();
  const bool renews = leases_.renew_at().value_or(Instant::max()) <= pass_.now();
  if (!leases_.requires_grant() && !hands_over && !renews) return false;
  if (pass_.is_stopping() && in_flight_.awaited() == 0 && commits_.empty()) return false;
  // Held events may be older than the owed ones, so no other process sends before they are routed.
  const auto has_held = [&] {
    return event_reader_.requires_held() || commits_.releases_held() || events_.has_held();
  };
  auto lacked = routes_.lacked();
  if (!lacked.empty() && (!leases_.owns_partitions() || has_held())) lacked.clear();
  for (const auto released : leases_.ask(std::move(lacked), hands_over))
    drop_lease(released);
  return true;
}

bool RelayCore::hand_over_is_due() const {
  const auto deadline = leases_.leave_by();
  if (!deadline || !pass_.goes_on() || commits_.is_open()) return false;
  if (pass_.now() >= *deadline) return true;
  const auto leaves = [this](Partition number) { return leases_.is_leaving(number); };
  const auto none_leaves = [&](const auto& table) {
    return std::ranges::none_of(table.ids(), leaves,
                                [&](auto id) { return table.at(id).partition; });
  };
  return none_leaves(events_.unrouted()) && none_leaves(deliveries_.all()) &&
         std::ranges::none_of(commits_.next().partitions(), leaves);
}

bool RelayCore::ask_for_deliveries() {
  const bool may_yield = pass_.is_loop() && !due_.is_in_round() && !due_.is_required();
  if (may_yield && due_.yields_to(event_reader_.wants_new(), commit_is_due())) return false;
  return delivery_reader_.ask();
}

bool RelayCore::commit_is_due() const {
  const auto& next = commits_.next();
  if (next.empty()) return false;
  if (!next.suspicions.empty() || next.size() >= pass_.options().batch) return true;
  if (commits_.is_full()) return true;
  if (commits_.due_at().value_or(Instant::max()) <= pass_.now()) return true;
  // After a crash, the next message leaves only when everything before it is committed.
  if (leases_.crashes().alone() && in_flight_.empty()) return true;
  if (!nothing_moves()) return false;
  // A relay that finds each event at once would also commit once for each, and the next event would
  // wait for that commit. Nobody waits for a mere mark.
  const bool expects_more = pass_.is_loop() && leases_.may_read() &&
                            event_reader_.pace().is_prompt() && !event_reader_.has_more() &&
                            event_reader_.has_room();
  return !(expects_more && next.only_marks() && leases_.crashes().calm() && !leases_.leave_by());
}

// The owner of partition 0 deletes old rows for everybody, but only while no work waits to be read.
std::optional<Instant> RelayCore::purge_at() const {
  const bool may_purge = pass_.is_loop() && !event_reader_.has_more() && !due_.has_more() &&
                         leases_.may_send() && leases_.holds(Partition(0));
  return may_purge ? purge_.due_at() : std::nullopt;
}

// ---- the end

bool RelayCore::pass_is_over() const {
  if (pass_.is_loop() && pass_.goes_on()) return false;
  if (pass_.open_call() != StoreCall::none || event_reader_.has_arrived()) return false;
  if (!nothing_moves() || !commits_.next().empty()) return false;
  return !pass_.goes_on() || (!leases_.requires_grant() && !wants_to_read());
}

void RelayCore::end_pass() {
  auto& report = pass_.report();
  for (const auto& sender : senders_) {
    if (sender.is_paused() && !sender.circuit().blocked())
      report.paused_routes.push_back(sender.route().name);
  }
  report.more = report.more || owed_reader_.is_catching_up();
  report.waiting = events_.unrouted().size();
  forget_uncommitted();
  pass_.end();
}

}  // namespace postrider::core
