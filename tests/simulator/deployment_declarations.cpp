#include "simulator/deployment_declarations.hpp"

#include <optional>
#include <set>
#include <utility>

namespace postrider::simulation {

Instant DeployedProcess::may_count_until() const {
  if (ended_at == Instant::max()) return ended_at;
  return has_left && stores_routes ? Instant::min() : ended_at + crash_shows_after;
}

Instant Declaration::may_count_until() const {
  const bool lingers = route.is_subscriber && process->has_left && !process->only_registers;
  return lingers ? process->ended_at + crash_shows_after : process->may_count_until();
}

DeployedProcess& Declarations::add(DeployedProcess process) {
  auto& added = processes_.emplace_back(std::move(process));
  for (const auto& route : added.configuration.routes) {
    all_.push_back({&added, route});
    const auto is_job_route = [&](const Declaration& each) {
      return each.route.name == route.renamed_from && !each.route.is_subscriber;
    };
    const bool looks_it_up = added.only_registers || (route.is_subscriber && any(is_job_route));
    if (looks_it_up && !heard_names_.contains(route.renamed_from)) early_names_.insert(route.name);
    if (route.is_subscriber && route.name.ends_with("-target") && !any(is_job_route))
      premature_names_.insert(route.name);
  }
  return added;
}

void Declarations::close_ended(Instant now, std::int64_t last_seq) {
  if (may_have_silent_reader(now)) return;
  for (auto& each : all_) {
    if (each.may_count_until() < now) each.last_seq = std::min(each.last_seq, last_seq);
  }
}

// A process with another destination may end before it has taken over, as a withdrawn canary does.
void Declarations::on_heard(const DeployedRoute& route, std::int64_t last_seq, bool is_served) {
  heard_names_.insert(route.name);
  for (auto& each : all_) {
    if (each.last_seq != Declaration::open && each.superseded_after == Declaration::open &&
        each.route.lineage() == route.lineage() &&
        (is_served || each.route.destination() == route.destination()))
      each.superseded_after = last_seq;
  }
}

bool Declarations::may_have_silent_reader(Instant at) const {
  return std::ranges::any_of(processes_, [&](const DeployedProcess& each) {
    return !each.stores_routes && each.may_count_until() >= at;
  });
}

bool Declarations::are_one_route(const std::string& name, const std::string& other) const {
  return name == other || is_plain_rename(name, other) || is_plain_rename(other, name);
}

// A second rename may skip a name that no process has stored. A former name with another target
// may be a new route, which uses a name that has become free.
bool Declarations::is_plain_rename(const std::string& former, const std::string& name) const {
  std::optional<std::string> destination;
  std::set<std::string> filters;
  bool is_declared = false;
  for (const auto& each : all_) {
    const auto& route = each.route;
    if (route.name != former && route.name != name) continue;
    if (route.renamed_from != (route.name == name ? former : "")) return false;
    // A subscriber goes on with the job route that has had its job.
    const auto own = route.makes_jobs() && route.target == name ? "j" : route.destination();
    if (destination.value_or(own) != own) return false;
    destination = own;
    filters.insert(route.types);
    is_declared = is_declared || route.name == name;
  }
  return is_declared && !early_names_.contains(name) &&
         (filters.size() == 1 || !premature_names_.contains(name));
}

bool Declarations::has_two_names(char lineage) const {
  const auto is_of_it = [&](const Declaration& each) { return each.route.lineage() == lineage; };
  const auto first = std::ranges::find_if(all_, is_of_it);
  return any([&](const Declaration& each) {
    return is_of_it(each) && !are_one_route(first->route.name, each.route.name);
  });
}

bool Declarations::may_be_retired(const std::string& name) const {
  std::set<std::string> names{name};
  for (std::size_t before = 0; before != names.size();) {
    before = names.size();
    for (const auto& each : all_) {
      const auto& former = each.route.renamed_from;
      if (!former.empty() && (names.contains(former) || names.contains(each.route.name)))
        names.insert({former, each.route.name});
    }
  }
  return std::ranges::any_of(processes_, [&](const DeployedProcess& each) {
    return std::ranges::any_of(each.configuration.retired,
                               [&](const auto& route) { return names.contains(route.name); });
  });
}

}  // namespace postrider::simulation
