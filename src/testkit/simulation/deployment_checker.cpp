#include "testkit/simulation/deployment_checker.hpp"

#include <algorithm>

#include "values/subscriber.hpp"

namespace postrider::simulation {

template <class Predicate>
bool DeploymentChecker::any_route(const Predicate& holds) const {
  for (const auto& [name, process] : processes_) {
    for (const auto& route : process.routes) {
      if (holds(process, route)) return true;
    }
  }
  return false;
}

bool DeploymentChecker::has_always_asked(char lineage, const Event& event) const {
  return !any_route([&](const auto&, const auto& route) {
    return route.lineage() == lineage && !route.asks_for(event);
  });
}

/// Tells whether the event is merely owed, and only routes without a process can have asked for it.
bool DeploymentChecker::is_untaken(const Event& event, char by_others_than) const {
  const auto may_run = [&](char lineage) {
    return any_route([&](const auto& process, const auto& route) {
      return route.lineage() == lineage && process.may_count_until >= run_.now();
    });
  };
  for (const auto& place : places_of(event.seq)) {
    if (!tables_.routes().owes(place, event.seq) || place.find('@') != std::string::npos)
      return false;
  }
  return !arrived_.contains(event.seq) && !any_route([&](const auto&, const auto& route) {
    return route.lineage() != by_others_than && route.asks_for(event) &&
           (may_run(route.lineage()) || forked_.contains(route.lineage()));
  });
}

DeployedProcess& DeploymentChecker::on_start(const std::string& process,
                                             std::vector<DeployedRoute> routes) {
  // A former name with another target may be a new route that uses a name which has become free.
  for (const auto& route : routes) {
    if (subscribes_ && route.makes_jobs()) continue;
    const auto differs_in = [&](auto field) {
      return any_route([&](const auto&, const auto& other) {
        return other.lineage() == route.lineage() && other.*field != route.*field;
      });
    };
    if (differs_in(&DeployedRoute::name) && differs_in(&DeployedRoute::target))
      on_forked(route.lineage());
  }
  return processes_[process] = {std::move(routes)};
}

void DeploymentChecker::on_heard(DeployedProcess& process) {
  process.is_heard = true;
  for (const auto& route : process.routes) {
    if (!heard_.insert(route.lineage()).second) continue;
    for (const auto& [seq, debts] : debts_) {
      if (is_untaken(event_at(seq), route.lineage())) offers_[seq].insert(route.lineage());
    }
  }
}

void DeploymentChecker::on_routed(const Event& event) {
  run_.history.note("  {} is routed", event.seq.value());
  auto& debts = debts_[event.seq];
  for (const auto& [name, process] : processes_) {
    for (const auto& route : process.routes) {
      if (process.is_heard && route.asks_for(event))
        debts[route.lineage()].targets.insert(route.target);
    }
  }
  for (const char lineage : heard_) {
    if (has_always_asked(lineage, event)) debts.try_emplace(lineage);
  }
}

void DeploymentChecker::on_sent(const std::string& target, const Event& event) {
  if (!any_route([&](const auto&, const auto& route) {
        return route.target == target && route.asks_for(event);
      }))
    run_.history.violate("G3", "{} never asked for event {}", target, event.seq.value());
}

void DeploymentChecker::on_arrived(const std::string& target, const Event& event) {
  const char lineage = target.front();
  run_.history.note("{} reaches {}", event.seq.value(), target);
  const bool is_first = arrived_[event.seq].insert(lineage).second;
  if (forked_.contains(lineage) || retired_.contains(lineage)) return;
  if (!is_first && sent_once_.contains(lineage))
    run_.history.violate("G7", "event {} is repeated at {}", event.seq.value(), target);
  if (held_.contains(event.seq)) return;  // It goes first, even if its predecessor is unrouted.
  for (auto& [seq, debts] : debts_) {
    const auto debt = debts.find(lineage);
    if (debt == debts.end() || event_at(seq).aggregate != event.aggregate) continue;
    // An event may wait aside for as long as its own target's filter leaves it out.
    if (seq < event.seq &&
        (event_at(seq).type == event.type || has_always_asked(lineage, event_at(seq))))
      debt->second.overtaken_at.insert(target);
    if (seq == event.seq && is_first && debt->second.overtaken_at.contains(target))
      run_.history.violate("G4", "event {} reaches {} after its successor", seq.value(), target);
  }
}

void DeploymentChecker::on_commit(Instant informed_at) {
  for (const auto& [seq, row] : tables_.events()) {
    if (tables_.is_held(seq)) held_.insert(seq);
    if (row.routed_at && !debts_.contains(seq)) on_routed(*row.event);
  }
  for (const auto& [key, row] : tables_.deliveries()) {
    const auto* const job = tables_.find_job(row.id);
    if (job == nullptr || !jobs_.insert(row.id).second) continue;
    if (subscribes_) {
      on_subscriber_job(event_at(row.event_seq), informed_at);
      continue;
    }
    const auto& target = job->policy.job;
    on_arrived(target, event_at(row.event_seq));
    on_sent(target, event_at(row.event_seq));
    if (!any_route([&](const auto& process, const auto& route) {
          return route.target == target && process.may_count_until >= informed_at;
        }))
      run_.history.violate("G3", "the job {} is made, but no process has its route", target);
  }
}

// All versions of a subscriber count as one target, so its order holds across names and queues.
void DeploymentChecker::on_subscriber_job(const Event& event, Instant informed_at) {
  on_arrived("j", event);
  if (!any_route([&](const auto&, const auto& route) {
        return route.makes_jobs() && route.asks_for(event);
      }))
    run_.history.violate("G3", "the subscriber never asked for event {}", event.seq.value());
  if (!retired_.contains('j') && !any_route([&](const auto& process, const auto& route) {
        return route.makes_jobs() && process.may_count_until >= informed_at;
      }))
    run_.history.violate("G3", "a job is made, but no process has its subscriber");
}

void DeploymentChecker::check_subscriber_jobs(const DeployedRoute& route) {
  if (!subscribes_ || !route.makes_jobs() || forked_.contains('j') || retired_.contains('j'))
    return;
  for (const auto* const row : tables_.open_deliveries()) {
    const auto* const job = tables_.find_job(row->id);
    if (job != nullptr && (job->policy.job != route.name || job->policy.queue != route.target))
      run_.history.violate("G6", "the job of event {} is left behind", row->event_seq.value());
  }
}

std::set<std::string> DeploymentChecker::places_of(Seq seq) const {
  std::set<std::string> places;
  for (const auto& [place, owed] : tables_.routes().owed) {
    const auto skipped = place.starts_with(subscriber_prefix) ? subscriber_prefix.size() : 0;
    if (owed.contains(seq)) places.insert(place.substr(skipped));
  }
  for (const auto* const row : tables_.open_deliveries()) {
    if (row->event_seq == seq && !jobs_.contains(row->id))
      places.insert(row->route.empty() ? "@unrouted" : row->route);
  }
  return places;
}

bool DeploymentChecker::has_to_take(const DeployedRoute& route, const Event& event,
                                    const std::string& place) const {
  if (place == route.renamed_from) {
    return !any_route([&](const auto&, const auto& other) {
      return other.lineage() == route.lineage() && other.target != route.target;
    });
  }
  const bool is_aside = place == "@unrouted" || place == route.name + '@' + route.target ||
                        place == route.name + "@suspended@" + route.target;
  return place == route.name || (is_aside && route.asks_for(event));
}

std::optional<Seq> DeploymentChecker::first_waiting_for(
    const std::vector<DeployedRoute>& routes) const {
  for (const auto& [seq, row] : tables_.events()) {
    if (!row.routed_at && !tables_.is_held(seq)) return seq;
    for (const auto& place : places_of(seq)) {
      for (const auto& route : routes) {
        if (has_to_take(route, *row.event, place)) return seq;
      }
    }
  }
  return std::nullopt;
}

void DeploymentChecker::check_end(const std::vector<DeployedRoute>& routes) {
  if (const auto seq = first_waiting_for(routes))
    run_.history.violate("G6", "event {} still waits", seq->value());
  for (const auto& route : routes)
    check_subscriber_jobs(route);
  for (const auto& [seq, row] : tables_.events()) {
    auto served = arrived_[seq];
    for (const auto& place : places_of(seq))
      served.insert(place.front());
    for (const auto& [lineage, debt] : debts_[seq]) {
      if (!served.contains(lineage) && !(debt.targets.empty() && retired_.contains(lineage)))
        run_.history.violate("G2", "route {} has lost event {}", lineage, seq.value());
    }
    for (const char lineage : offers_[seq]) {
      if (arrived_[seq].empty() && !served.contains(lineage) && !retired_.contains(lineage) &&
          has_always_asked(lineage, *row.event))
        run_.history.violate("G2", "the new route {} was not offered event {}", lineage,
                             seq.value());
    }
    if (served.empty())
      run_.history.violate("G2", "no route has taken event {}, and it is not held", seq.value());
  }
}

}  // namespace postrider::simulation
