#include "core/relay/fairness.hpp"

#include <algorithm>

namespace postrider::core {
namespace {

bool has_flowing_lanes(const RouteSender& sender) {
  return sender.route().order == Order::aggregate && !sender.is_paused();
}

}  // namespace

// ---- paused routes

void Fairness::park_paused_routes() {
  for (const auto& sender : senders_) {
    if (!sender.is_paused()) continue;
    if (!event_reader_.another_route_wants_work(sender.index())) {
      make_room_for_probe(sender);
    } else if (!is_about_to_probe(sender)) {
      park_paused(sender);
    }
  }
}

// After crashes, a probe waits until its event is named. Parking it meanwhile would leave none.
bool Fairness::is_about_to_probe(const RouteSender& sender) const {
  return leases_.crashes().alone() && leases_.may_send() && sender.may_send();
}

// A paused route keeps some events in memory as probes, unless the search after a crash would wait
// for them. A single pass reads stored deliveries only while it has none in memory.
void Fairness::park_paused(const RouteSender& sender) {
  const auto route = sender.index();
  const auto& crashes = leases_.crashes();
  if (!leases_.store_owes())
    return parking_.store_ready(route,
                                pass_.is_loop() && sender.circuit().suspect() && !crashes.alone());
  parking_.detach(route);
  const bool keeps_probes = !sender.circuit().blocked() && (crashes.calm() || sender.may_send());
  if (!keeps_probes) parking_.forget_owed(route);
  if ((!keeps_probes || !pass_.is_loop()) && !sender.may_send()) parking_.forget_ready_rows(route);
  if (events_.backlog(route).is_behind()) make_room_for_probe(sender);
}

// When the failing message and its successors are all that fits into memory, they become rows.
void Fairness::make_room_for_probe(const RouteSender& sender) {
  const auto route = sender.index();
  const auto& ready = deliveries_.queue(route).ready();
  if (!sender.seeks_probe() || sender.in_flight() > 0 || ready.size() != 1) return;
  if (!leases_.may_read() || sender.has_untried()) return;
  const auto is_full = [&] {
    if (events_.backlog(route).is_behind())
      return owed_reader_.is_full(route) || (!pass_.is_loop() && owed_reader_.has_read_page(route));
    if (events_.unrouted().empty()) return false;
    if (pass_.is_loop() || event_reader_.requires_new()) return !event_reader_.has_room();
    return event_reader_.has_more() && !event_reader_.is_reading();
  };
  if (!is_full()) return;
  if (!leases_.crashes().alone() || deliveries_.at(ready.front()).entry)
    return parking_.store_lane(ready.front());
  // It has been answered, so it is not what crashes relays.
  if (!is_about_to_probe(sender)) parking_.store_ready(route, false);
}

// ---- slow routes and busy aggregates

void Fairness::watch(std::size_t known_routes) {
  const auto now = pass_.now();
  const bool reads = pass_.is_loop() && leases_.may_read() && commits_.trouble().limit() > 1;
  const bool lacks_room = reads && !event_reader_.has_room();
  new_events_.set_blocked(lacks_room && !leases_.crashes().alone(), now);
  // A slow database is no fault of a route.
  reading_delay_.set_blocked(
      lacks_room && known_routes > 1 && leases_.may_send() && !commits_.is_backed_up(), now);
  if (reading_delay_.expires(now)) park_slow_routes(known_routes);
  const bool is_starved = new_events_.expires(now);
  for (const auto& sender : senders_) {
    if (is_starved && has_flowing_lanes(sender))
      park_busy_aggregates(sender.index(), known_routes > 1);
    watch_rows(sender, reads);
  }
  if (!leases_.store_owes()) return;
  for (const auto& sender : senders_)
    watch_owed_events(sender);
}

void Fairness::park_slow_routes(std::size_t known_routes) {
  std::vector<RouteLoad> loads(known_routes);
  for (const auto& sender : senders_)
    loads[sender.index()] = {0, 0, sender.is_busy(), sender.is_paused()};
  RouteLoad total{events_.unrouted().size()};
  for (const auto id : events_.unrouted().ids()) {
    const auto& entry = events_.unrouted().at(id);
    total.bytes += entry.bytes;
    for (const auto item : entry.undecided) {
      auto& load = loads[deliveries_.at(item).route];
      ++load.events;
      load.bytes += entry.bytes;
    }
  }
  for (const auto route : find_slow_routes(loads, total)) {
    pass_.notify(routes_[route].lag.start_parking(pass_.now()));
    leases_.store_owes() ? parking_.detach(route) : parking_.store_route(route);
    reading_delay_.set_blocked(false, pass_.now());
    reading_delay_.on_relieved();
  }
}

// Other routes must not wait while a busy aggregate's events become rows. So the route is owed
// them, and makes those rows when it reads them again.
void Fairness::park_busy_aggregates(std::size_t route, bool has_other_routes) {
  const auto in_memory = events_.unrouted().size();
  if (!leases_.store_owes() || !has_other_routes)
    return parking_.store_busy_lanes(route, in_memory);
  if (!deliveries_.queue(route).lanes_of_length(StarvationWatch::busy_length(in_memory)).empty())
    parking_.detach(route);
}

void Fairness::watch_rows(const RouteSender& sender, bool reads) {
  const auto route = sender.index();
  const bool has_rows = deliveries_.rows(route) > 0;
  const bool hides_rows = (has_rows || due_.has_backlog(route)) && has_flowing_lanes(sender) &&
                          leases_.crashes().calm();
  // A paused route with only failed messages in memory may find a better probe among its rows.
  const bool lacks_probe = sender.seeks_probe() && (sender.has_ready() || sender.in_flight() > 0) &&
                           !sender.has_untried();
  routes_[route].rows.set_blocked(reads && (hides_rows || lacks_probe), pass_.now());
  const bool has_backlog = (has_rows && due_.has_backlog(route)) || owed_reader_.is_full(route);
  pass_.notify(routes_[route].lag.watch(reads && has_backlog, sender.is_paused(), pass_.now()));
}

void Fairness::watch_owed_events(const RouteSender& sender) {
  const auto route = sender.index();
  const bool reads = pass_.is_loop() && leases_.may_read() && leases_.may_serve(route);
  if (reads) owed_reader_.poll_if_due(route);
  const bool is_careful = leases_.crashes().alone() || commits_.trouble().limit() == 1;
  auto& starvation = routes_[route].owed_events;
  starvation.set_blocked(
      reads && has_flowing_lanes(sender) && !is_careful && owed_reader_.is_full(route),
      pass_.now());
  if (starvation.expires(pass_.now()))
    parking_.store_busy_lanes(route, events_.backlog(route).entries().size());
}

std::optional<std::size_t> Fairness::route_with_hidden_rows() {
  for (std::size_t route = 0; route < routes_.size(); ++route) {
    if (deliveries_.rows(route) == 0 && !senders_[route].is_paused()) continue;
    if (routes_[route].rows.expires(pass_.now()) && parking_.make_room_for_rows(route))
      return route;
  }
  return std::nullopt;
}

// ---- catching up

void Fairness::on_rows_committed() {
  for (std::size_t route = 0; route < routes_.size(); ++route) {
    if (!parks(route)) continue;
    due_.poll_after_rows(route);
    if (deliveries_.rows(route) == 0 && !senders_[route].is_paused()) due_.poll_by(pass_.now());
  }
}

void Fairness::on_poll_exhausted() {
  for (std::size_t route = 0; route < routes_.size(); ++route) {
    const auto& name = senders_[route].route().name;
    const auto& backlog = events_.backlog(route);
    const auto waiting = deliveries_.rows(route) + backlog.entries().size();
    if (!routes_[route].lag.is_behind() || waiting > pass_.options().batch / 4) continue;
    if (backlog.is_behind() && senders_[route].is_paused()) continue;
    if (std::ranges::count(due_.polled(), name) > 0 &&
        std::ranges::count(commits_.next().deliveries, name, &NewDelivery::route) == 0) {
      pass_.notify(routes_[route].lag.on_drained(pass_.now()));
    }
  }
}

void Fairness::add_times(WakeTime& wake) const {
  wake.consider(new_events_.deadline());
  wake.consider(reading_delay_.deadline());
  for (std::size_t route = 0; route < routes_.size(); ++route) {
    if (!leases_.may_serve(route)) continue;
    wake.consider(routes_[route].owed_events.deadline());
    if (deliveries_.rows(route) > 0 || senders_[route].is_paused())
      wake.consider(routes_[route].rows.deadline());
  }
}

}  // namespace postrider::core
