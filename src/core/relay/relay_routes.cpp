#include "core/relay/relay_routes.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "values/place.hpp"
#include "values/reservations.hpp"

namespace postrider::core {

KnownRoute::KnownRoute(Route definition, std::size_t number)
    : route(std::move(definition)), index(number) {
  if (route.job) job.emplace(route);
  is_reserved_from = needs_no_rows(route);
}

// Headers that cannot be read might have matched, so such an event becomes a dead letter on every
// route of its type. It must not pass one of them unnoticed.
bool KnownRoute::takes(const ClaimedEvent& claimed) const {
  return claimed.malformed.empty() ? matches(route, *claimed.event)
                                   : matches(route, claimed.event->type);
}

RelayRoutes::RelayRoutes(std::vector<Route> own) {
  for (auto& route : own) {
    names_.push_back(route.name);
    own_.emplace_back(std::move(route), own_.size());
  }
}

std::size_t RelayRoutes::index_of(const std::string& name) const {
  return static_cast<std::size_t>(std::ranges::find(names_, name) - names_.begin());
}

std::optional<std::size_t> RelayRoutes::find_own(const std::string& name) const {
  const auto index = index_of(name);
  return index < own_.size() ? std::optional(index) : std::nullopt;
}

bool RelayRoutes::set_stored(const std::vector<Route>& routes) {
  const auto lacked_before = lacked();
  stored_.clear();
  for (const auto& route : routes) {
    const auto index = index_of(route.name);
    if (index == names_.size()) names_.push_back(route.name);
    stored_.emplace_back(route, index);
  }
  for (auto& known : stored_) {
    if (const auto place = Place::parse(known.route.name); place.is_beside_route())
      known.beside = index_of(place.route);
  }
  return lacked() != lacked_before;
}

bool RelayRoutes::suspend(const std::vector<std::string>& own,
                          const std::vector<std::string>& stored_jobs) {
  for (auto& known : stored_)
    known.is_suspended = known.beside || std::ranges::count(stored_jobs, known.route.name) > 0;
  bool has_changed = false;
  for (auto& known : own_) {
    const bool is_listed = std::ranges::count(own, known.route.name) > 0;
    has_changed = std::exchange(known.is_suspended, is_listed) != is_listed || has_changed;
  }
  return has_changed;
}

std::vector<std::string> RelayRoutes::lacked() const {
  std::set<std::string> names;
  for (const auto& known : stored_) {
    const bool is_own = known.index < own_.size() && !own_[known.index].is_suspended;
    if (!known.job && !known.beside && !is_own) names.insert(known.route.name);
  }
  return {names.begin(), names.end()};
}

bool RelayRoutes::any_takes(const ClaimedEvent& claimed) const {
  const auto takes = [&](const KnownRoute& known) { return known.takes(claimed); };
  const auto own_takes = [&](const KnownRoute& own) { return !own.is_suspended && takes(own); };
  return std::ranges::any_of(own_, own_takes) || std::ranges::any_of(stored_, takes);
}

bool RelayRoutes::name_takes(std::size_t index, const ClaimedEvent& claimed) const {
  if (index < own_.size() && !own_[index].is_suspended && own_[index].takes(claimed)) return true;
  return std::ranges::any_of(stored_, [&](const KnownRoute& known) {
    return known.index == index && known.takes(claimed);
  });
}

bool RelayRoutes::stored_version_takes(const KnownRoute& own, const ClaimedEvent& claimed) const {
  return !own.job && std::ranges::any_of(stored_, [&](const KnownRoute& known) {
    return known.index == own.index && !known.job && known.takes(claimed);
  });
}

}  // namespace postrider::core
