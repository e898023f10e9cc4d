#include "simulator/deployment_checker.hpp"

#include <algorithm>

#include "values/subscriber.hpp"

namespace postrider::simulation {
namespace {

std::string without_prefix(const std::string& name) {
  return name.substr(name.starts_with(subscriber_prefix) ? subscriber_prefix.size() : 0);
}

/// Returns the name of the route to which a place belongs.
std::string name_in(const std::string& place) {
  return place.substr(0, place.find('@'));
}

}  // namespace

// ---- facts

bool DeploymentChecker::Fate::has_reached(char lineage) const {
  return std::ranges::any_of(arrivals, [&](const auto& each) { return each.name[0] == lineage; });
}

std::int64_t DeploymentChecker::sum_of_tokens() const {
  std::int64_t sum = 0;
  for (const auto& row : tables_.partitions())
    sum += row.token.value();
  for (const auto& [route, row] : tables_.routes().leases)
    sum += row.token.value();
  return sum;
}

std::set<std::string> DeploymentChecker::places_of(Seq seq) const {
  std::set<std::string> places;
  for (const auto& [place, owed] : tables_.routes().owed) {
    if (owed.contains(seq)) places.insert(without_prefix(place));
  }
  const auto& rows = tables_.deliveries();
  for (auto row = rows.lower_bound({seq, ""}); row != rows.end() && row->first.event_seq == seq;
       ++row) {
    if (tables_.is_open(row->first) && tables_.find_job(row->second.id) == nullptr)
      places.insert(row->first.route.empty() ? "@unrouted" : without_prefix(row->first.route));
  }
  return places;
}

bool DeploymentChecker::waits_under(const std::string& name, Seq seq) const {
  return std::ranges::count(places_of(seq), name, name_in) > 0;
}

bool DeploymentChecker::has_always_asked(char lineage, const Event& event) const {
  return !declared_.any([&](const Declaration& each) {
    return each.route.lineage() == lineage && !each.route.asks_for(event);
  });
}

/// Tells whether the event is merely owed, and only routes that had no process when it was written,
/// or since, can have asked for it.
bool DeploymentChecker::is_held(const Fate& fate, char by_others_than) const {
  const auto may_run = [&](char lineage) {
    return registered_.contains(lineage) || declared_.any([&](const Declaration& each) {
      return each.route.lineage() == lineage && each.last_seq >= fate.event->seq.value();
    });
  };
  for (const auto& place : places_of(fate.event->seq)) {
    if (!tables_.routes().owes(place, fate.event->seq) || place != name_in(place) ||
        may_run(place.front()))
      return false;
  }
  return fate.arrivals.empty() && !declared_.any([&](const Declaration& each) {
    const char lineage = each.route.lineage();
    return lineage != by_others_than && each.route.asks_for(*fate.event) &&
           (may_run(lineage) || declared_.has_two_names(lineage));
  });
}

bool DeploymentChecker::is_exempt(std::string_view reason) {
  if (!reason.empty()) run_.history.count(reason);
  return !reason.empty();
}

// ---- who has to get an event

void DeploymentChecker::on_heard(DeployedProcess& process) {
  process.is_heard = process.was_heard = true;
  if (!process.stores_routes) return;
  declared_.close_ended(run_.now(), last_seq());
  for (const auto& route : process.configuration.routes) {
    declared_.on_heard(route, last_seq(), false);
    if (heard_.insert(route.lineage()).second) on_first_heard(route.lineage());
  }
}

void DeploymentChecker::on_first_heard(char lineage) {
  for (auto& [seq, fate] : fates_) {
    if (lineage != 'h' && fate.routed_as && is_held(fate, lineage)) fate.offers.insert(lineage);
  }
}

// A handler's types are only added. A subscriber's type is new if a running process lacks it.
void DeploymentChecker::on_registered(const DeployedRoute& route) {
  heard_.insert(route.lineage());
  // Until a subscriber has taken over from its job route, that route's filter holds.
  if (route.is_subscriber && declared_.any([&](const Declaration& each) {
        return each.route.name == route.renamed_from && !each.route.is_subscriber;
      }))
    return;
  for (const char type : route.types) {
    const auto lacks_it = [&](const Declaration& each) {
      return each.is_heard() && each.route.is_subscriber && !each.route.has_type(type) &&
             declared_.are_one_route(each.route.name, route.name);
    };
    if (route.feeds_handlers() || declared_.any(lacks_it))
      registered_[route.lineage()].insert(type);
  }
  end_registrations();
}

// A registered type has done its work when a process has it, and none that runs lacks it.
void DeploymentChecker::end_registrations() {
  const auto types = registered_.find('j');
  if (types == registered_.end()) return;
  std::erase_if(types->second, [&](char type) {
    const auto lacks_it = [&](const Declaration& each) {
      return each.route.lineage() == 'j' && each.is_heard() && !each.route.has_type(type);
    };
    const auto may_end_it = [&](const Declaration& each) {
      const bool may_run = !each.process->only_registers && each.may_count_until() >= run_.now();
      return each.route.lineage() == 'j' &&
             ((may_run && each.route.has_type(type)) || declared_.may_be_retired(each.route.name));
    };
    return declared_.has_two_names('j') || (!declared_.any(lacks_it) && declared_.any(may_end_it));
  });
  if (types->second.empty()) registered_.erase(types);
}

void DeploymentChecker::on_written() {
  declared_.close_ended(run_.now(), last_seq());
  const auto& [seq, row] = *tables_.events().rbegin();
  auto& fate = fates_[seq];
  fate.event = row.event.get();
  for (const auto& each : declared_.all()) {
    if (each.is_heard() && each.route.asks_for(*fate.event))
      fate.asked_when_written.insert(each.route.lineage());
  }
}

void DeploymentChecker::on_routed(Fate& fate, const DeployedProcess& reader) {
  const auto& event = *fate.event;
  run_.history.note("  {} is routed", event.seq.value());
  fate.routed_as = routed_++;
  for (const auto& each : declared_.all()) {
    if (!each.route.asks_for(event)) continue;
    fate.may_be_new_for.insert(each.route.lineage());
    if (!each.is_heard() && each.process != &reader) continue;
    // A process that has begun to leave may already have been replaced.
    if (!each.is_heard() && each.process->stores_routes) continue;
    auto& debt = fate.debts[each.route.lineage()];
    debt.askers.push_back(&each);
    debt.had_process = debt.is_taken = true;
  }
  for (const char lineage : heard_) {
    if (!fate.debts.contains(lineage)) add_debt_of_absent(fate, lineage);
  }
}

// A route that no process has asks for what all its last declarations ask for.
void DeploymentChecker::add_debt_of_absent(Fate& fate, char lineage) {
  const auto& event = *fate.event;
  const bool is_registered =
      registered_.contains(lineage) && registered_.at(lineage).contains(event.type.front());
  Debt debt{{}, fate.asked_when_written.contains(lineage)};
  for (const auto& each : declared_.all()) {
    if (each.route.lineage() != lineage || each.superseded_after != Declaration::open) continue;
    if (!each.route.asks_for(event) && !is_registered) return;
    debt.askers.push_back(&each);
  }
  fate.debts[lineage] = std::move(debt);
}

void DeploymentChecker::on_commit(const DeployedProcess& process, Instant informed_at) {
  end_registrations();
  if (routed_ < fates_.size()) {
    for (const auto& [seq, row] : tables_.events()) {
      auto& fate = fate_of(seq);
      if (fate.routed_as) continue;
      fate.was_held = fate.was_held || tables_.is_held(seq);
      if (row.routed_at) on_routed(fate, process);
    }
  }
  if (std::exchange(rings_, tables_.rings()) == tables_.rings()) return;
  for (const auto& [key, row] : tables_.deliveries()) {
    const auto* const job = tables_.find_job(row.id);
    if (job != nullptr && jobs_.insert(row.id).second) on_job(row, job->policy, informed_at);
  }
}

void DeploymentChecker::on_settled(const DeployedProcess& process) {
  const auto tokens = sum_of_tokens();
  for (auto& [seq, fate] : fates_) {
    for (const auto& place : places_of(seq))
      fate.waited_under.insert(name_in(place));
    for (auto& each : fate.arrivals) {
      if (each.is_settled || each.sender != &process || each.tokens != tokens) continue;
      each.is_settled = fate.routed_as && !waits_under(each.name, seq);
    }
  }
}

// ---- what a destination gets

// The filter has to be one that the destination still has, as far as the sender can know. A
// subscriber's worker checks that itself, so for its jobs any filter since the event will do.
void DeploymentChecker::on_sent(const DeployedRoute& route, const Event& event,
                                Instant informed_at) {
  const auto destination = route.destination();
  check_no_history(fate_of(event.seq), route.lineage());
  const auto is_present = [&](const Declaration& each) {
    if (each.route.feeds_handlers()) return true;
    if (each.route.is_subscriber)
      return each.process->only_registers || event.seq.value() <= each.last_seq;
    return !each.process->only_registers &&
           std::max(each.may_count_until(), each.process->ended_at) >= informed_at;
  };
  const auto asks = [&](const Declaration& each) {
    return each.route.asks_for(event) && each.route.destination() == destination &&
           is_present(each);
  };
  if (declared_.any(asks)) return;
  const auto has_asked = [&](const Declaration& each) {
    return each.route.asks_for(event) && each.route.destination() == destination;
  };
  if (route.is_subscriber && declared_.any(has_asked)) {
    is_exempt("exempt_job_of_a_dropped_type");
  } else if (declared_.any(has_asked) &&
             declared_.may_have_silent_reader(informed_at - crash_shows_after)) {
    is_exempt("exempt_filter_kept_for_a_silent_reader");
  } else {
    run_.history.violate("G3", "{} does not ask for event {}", destination, event.seq.value());
  }
}

// An event that a running route has taken is not held. Only while it also waits for an absent route
// does the registry have to infer that, and then it errs towards offering the event.
void DeploymentChecker::check_no_history(const Fate& fate, char lineage) {
  if (!fate.routed_as || fate.may_be_new_for.contains(lineage)) return;
  for (const auto& [taker, debt] : fate.debts) {
    for (const auto* const asker : debt.askers) {
      if (!debt.is_taken || !asker->process->stores_routes) continue;
      const auto& route = asker->route;
      const auto is_another = [&](const std::string& name) {
        return !name.starts_with(lineage) && !declared_.are_one_route(name, route.name);
      };
      const bool is_doubtful = route.feeds_handlers() || !has_never_changed(route) ||
                               fate.waited_under.contains(route.name);
      if (is_doubtful && std::ranges::any_of(fate.waited_under, is_another)) {
        is_exempt("exempt_offer_in_doubt");
      } else {
        run_.history.violate("G3", "route {} gets the old event {}", lineage,
                             fate.event->seq.value());
      }
    }
  }
}

void DeploymentChecker::on_arrived(const DeployedProcess& sender, const DeployedRoute& route,
                                   const Event& event, std::int64_t tokens) {
  if (sender.is_heard && tokens == sum_of_tokens()) declared_.on_heard(route, last_seq(), true);
  add_arrival(fate_of(event.seq), {route.name, route.target, &sender, tokens, routed_});
}

void DeploymentChecker::on_job(const Delivery& row, const JobPolicy& job, Instant informed_at) {
  auto& fate = fate_of(row.event_seq);
  DeployedRoute route{without_prefix(row.route), job.job, ""};
  route.is_subscriber = route.name != row.route;
  const auto destination = route.destination();
  add_arrival(fate, {route.name, destination, nullptr, 0, routed_, true});
  on_sent(route, *fate.event, informed_at);
  const auto may_run = [&](const Declaration& each) {
    return each.may_count_until() >= informed_at && each.route.destination() == destination;
  };
  if (route.feeds_handlers() || declared_.any(may_run)) return;
  if (route.is_subscriber && declared_.may_be_retired(route.name)) {
    is_exempt("exempt_job_finishes_a_retired_subscriber");
  } else if (declared_.may_have_silent_reader(informed_at)) {
    is_exempt("exempt_job_made_beside_a_silent_reader");
  } else {
    run_.history.violate("G3", "a job of {} is made, but no process has its route", route.name);
  }
}

void DeploymentChecker::add_arrival(Fate& fate, Arrival arrival) {
  const auto seq = fate.event->seq;
  const char lineage = arrival.name.front();
  run_.history.note("{} reaches {}", seq.value(), arrival.destination);
  for (const auto& first : fate.arrivals) {
    if (first.name.front() == lineage && !is_exempt(reason_to_repeat(fate, first, arrival)))
      run_.history.violate("G7", "event {} is repeated at {}", seq.value(), arrival.destination);
  }
  for (auto later = fates_.upper_bound(seq); later != fates_.end() && !fate.has_reached(lineage);
       ++later) {
    const auto& successor = later->second;
    if (successor.event->aggregate != fate.event->aggregate) continue;
    for (const auto& early : successor.arrivals) {
      if (early.destination == arrival.destination &&
          !is_exempt(reason_to_follow(fate, arrival, successor, early))) {
        run_.history.violate("G4", "event {} reaches {} after its successor", seq.value(),
                             arrival.destination);
      }
    }
  }
  fate.arrivals.push_back(std::move(arrival));
}

/// Tells whether the event has left the backlog of a name that was not known to be this route's.
bool DeploymentChecker::has_changed_names(const Fate& fate, const std::string& name) const {
  return std::ranges::any_of(fate.waited_under, [&](const std::string& other) {
    return other.starts_with(name.front()) && !declared_.are_one_route(name, other) &&
           !waits_under(other, fate.event->seq);
  });
}

std::string_view DeploymentChecker::reason_to_repeat(const Fate& fate, const Arrival& first,
                                                     const Arrival& again) const {
  if (!undisturbed_.contains(first.name.front())) {
    if (!first.is_settled) return "exempt_repeat_of_an_unsettled_message";
    if (again.sender != nullptr && again.tokens != sum_of_tokens())
      return "exempt_repeat_by_a_former_owner";
  }
  if (!declared_.are_one_route(first.name, again.name)) return "exempt_repeat_under_another_name";
  if (has_changed_names(fate, again.name)) return "exempt_repeat_after_a_late_rename";
  // A retired route that comes back is a new one, and is offered the backlogs of absent routes.
  const auto is_another = [&](const std::string& name) { return name != again.name; };
  if (declared_.may_be_retired(again.name) && std::ranges::any_of(fate.waited_under, is_another))
    return "exempt_repeat_after_a_retirement";
  // So is a route that has a former name, but another destination. That has not got the event.
  const auto leaves_name = [&](const Declaration& each) {
    return each.route.renamed_from == again.name && each.route.target == first.destination;
  };
  if (first.destination != again.destination && declared_.any(leaves_name) &&
      std::ranges::any_of(fate.waited_under, is_another))
    return "exempt_offer_to_the_next_user_of_a_name";
  return {};
}

std::string_view DeploymentChecker::reason_to_follow(const Fate& fate, const Arrival& late,
                                                     const Fate& successor,
                                                     const Arrival& early) const {
  const auto& event = *fate.event;
  const char lineage = late.name.front();
  if (!declared_.are_one_route(early.name, late.name)) return "exempt_order_under_another_name";
  if (has_changed_names(fate, late.name)) return "exempt_order_after_a_late_rename";
  if (successor.was_held &&
      fate.routed_as.value_or(routed_) >=
          std::min(early.routed_before, successor.routed_as.value_or(routed_)))
    return "exempt_order_of_a_held_successor";
  if (fate.was_held && successor.routed_as && !successor.debts.contains(lineage))
    return "exempt_order_of_a_held_event_and_an_offer";
  const auto debt = fate.debts.find(lineage);
  const auto is_this_route = [&](const Declaration* each) {
    return declared_.are_one_route(each->route.name, late.name);
  };
  const bool was_due =
      debt != fate.debts.end() && std::ranges::any_of(debt->second.askers, is_this_route);
  if (fate.routed_as && !was_due) return "exempt_order_of_an_offered_event";
  const auto leaves_it_out = [&](const Declaration& each) {
    return each.route.lineage() == lineage && each.superseded_after >= event.seq.value() &&
           !each.route.asks_for(event);
  };
  if (event.type != successor.event->type && declared_.any(leaves_it_out))
    return "exempt_order_while_a_filter_left_it_out";
  return {};
}

// ---- the truth about who has got an event

// A name that has been retired, or used for another destination, may mean a new route by now.
bool DeploymentChecker::is_certain(const Arrival& arrival, const std::string& name) const {
  const bool is_stored = arrival.sender == nullptr || arrival.sender->stores_routes;
  if (!arrival.is_settled || !is_stored || declared_.may_be_retired(arrival.name)) return false;
  if (name.empty()) return true;
  return declared_.are_one_route(name, arrival.name) &&
         !declared_.any([&](const Declaration& each) {
           return each.route.name == name && each.route.destination() != arrival.destination;
         });
}

// To be owed an event counts only while the route has a process.
std::optional<bool> DeploymentChecker::counts_as_got(const std::string& place,
                                                     const Event& event) const {
  const auto runs_and_asks = [&](const Declaration& each) {
    return each.route.name == place && each.is_heard() && each.route.asks_for(event);
  };
  const auto may_run = [&](const Declaration& each) {
    return each.route.lineage() == place.front() && each.may_count_until() >= run_.now();
  };
  const auto& routes = tables_.routes();
  if (!routes.owes(place, event.seq) && !routes.owes(subscriber_route_name(place), event.seq))
    return place == "@unrouted" ? std::optional(false) : std::nullopt;
  if (declared_.any(runs_and_asks) && !declared_.has_two_names(place.front())) return true;
  if (declared_.any(may_run) || declared_.may_have_silent_reader(run_.now())) return std::nullopt;
  return false;
}

std::optional<bool> DeploymentChecker::has_got(const std::string& route, Seq seq) const {
  const auto name = without_prefix(route);
  const auto& fate = fates_.at(seq);
  const auto may_be_it = [&](const std::string& other) {
    return name.empty() || other.starts_with(name.front());
  };
  std::optional<bool> truth = false;
  for (const auto& each : fate.arrivals) {
    if (!may_be_it(each.name)) continue;
    if (is_certain(each, name)) return true;
    truth.reset();
  }
  // The transaction that asks may have made a job, which has not been committed yet.
  for (const auto& [key, row] : tables_.deliveries()) {
    if (key.event_seq == seq && !jobs_.contains(row.id) && tables_.find_job(row.id) != nullptr &&
        may_be_it(without_prefix(key.route)))
      truth.reset();
  }
  for (const auto& place : places_of(seq)) {
    if (!may_be_it(place)) continue;
    const auto is_got = counts_as_got(place, *fate.event);
    if (is_got == true && (name.empty() || name == place)) return true;
    const auto has_run_since = [&](const Declaration& each) {
      return each.route.lineage() == place.front() && each.last_seq >= seq.value();
    };
    if (is_got != false || (name.empty() && declared_.any(has_run_since))) truth.reset();
  }
  return truth;
}

// ---- the end

bool DeploymentChecker::is_declared(char lineage) const {
  return declared_.any([&](const Declaration& each) { return each.route.lineage() == lineage; });
}

bool DeploymentChecker::has_never_changed(const DeployedRoute& route) const {
  return !declared_.may_be_retired(route.name) && !declared_.any([&](const Declaration& each) {
    return each.route.lineage() == route.lineage() && each.route != route;
  });
}

bool DeploymentChecker::has_to_take(const DeployedRoute& route, const Fate& fate,
                                    const std::string& place) const {
  if (place == route.name) return true;
  if (place == route.renamed_from) {
    return !declared_.any([&](const Declaration& each) {
      return each.route.lineage() == route.lineage() && each.route.target != route.target;
    });
  }
  if (!route.asks_for(*fate.event)) return false;
  if (place == "@unrouted") return true;
  return name_in(place) == route.name &&
         (route.is_subscriber || place.ends_with('@' + route.target));
}

std::optional<Seq> DeploymentChecker::first_waiting_for(
    const std::vector<DeployedRoute>& routes) const {
  for (const auto& [seq, fate] : fates_) {
    if (!fate.routed_as && !tables_.is_held(seq)) return seq;
    for (const auto& place : places_of(seq)) {
      for (const auto& route : routes) {
        if (has_to_take(route, fate, place)) return seq;
      }
    }
  }
  return std::nullopt;
}

std::string_view DeploymentChecker::reason_to_miss(const Fate& fate, char lineage) const {
  for (const auto& place : places_of(fate.event->seq)) {
    if (place.front() == lineage) return "exempt_loss_waits_for_a_process";
  }
  const auto debt = fate.debts.find(lineage);
  const auto is_retired = [&](const Declaration* each) {
    return declared_.may_be_retired(each->route.name);
  };
  // It came after the last process of a name whose declared successor does not ask for it.
  const auto is_given_up = [&](const Declaration* asker) {
    const auto& name = asker->route.name;
    const auto has_run = [&](const Declaration& each) {
      return each.route.name == name && each.process->was_heard &&
             each.last_seq >= fate.event->seq.value();
    };
    return !declared_.any(has_run) && declared_.any([&](const Declaration& each) {
      return each.route.renamed_from == name && !each.route.asks_for(*fate.event);
    });
  };
  if (debt != fate.debts.end()) {
    if (std::ranges::any_of(debt->second.askers, is_given_up))
      return "exempt_loss_of_a_type_given_up_in_a_rename";
    const bool is_dropped =
        !debt->second.had_process && std::ranges::any_of(debt->second.askers, is_retired);
    return is_dropped ? "exempt_loss_of_a_retired_route" : "";
  }
  const auto gives_it_up = [&](const Declaration& each) {
    return each.route.lineage() == lineage && is_retired(&each);
  };
  return declared_.any(gives_it_up) ? "exempt_offer_to_a_retired_route" : "";
}

void DeploymentChecker::check_served(const Fate& fate) {
  const auto seq = fate.event->seq;
  for (const auto& [lineage, debt] : fate.debts) {
    if (!fate.has_reached(lineage) && !is_exempt(reason_to_miss(fate, lineage)))
      run_.history.violate("G2", "route {} has lost event {}", lineage, seq.value());
  }
  if (!fate.arrivals.empty()) return;
  for (const char lineage : fate.offers) {
    if (has_always_asked(lineage, *fate.event) && !is_exempt(reason_to_miss(fate, lineage)))
      run_.history.violate("G2", "the new route {} was not offered event {}", lineage, seq.value());
  }
  if (places_of(seq).empty())
    run_.history.violate("G2", "no route has taken event {}, and it is not held", seq.value());
}

void DeploymentChecker::check_subscriber_jobs(const DeployedRoute& route) {
  for (const auto* const row : tables_.open_deliveries()) {
    const auto* const job = tables_.find_job(row->id);
    const auto name = without_prefix(row->route);
    if (job == nullptr || name == row->route || name.front() != route.lineage()) continue;
    if (job->policy.job == route.name && job->policy.queue == route.target) continue;
    if (!declared_.are_one_route(name, route.name)) {
      is_exempt("exempt_job_stays_under_another_name");
    } else {
      run_.history.violate("G6", "the job of event {} is left behind", row->event_seq.value());
    }
  }
}

void DeploymentChecker::check_end(const std::vector<DeployedRoute>& routes) {
  if (const auto seq = first_waiting_for(routes))
    run_.history.violate("G6", "event {} still waits", seq->value());
  for (const auto& route : routes) {
    if (route.is_subscriber) check_subscriber_jobs(route);
  }
  for (const auto& [seq, fate] : fates_) {
    check_served(fate);
    run_.history.count("deliveries_due", fate.debts.size());
  }
}

}  // namespace postrider::simulation
