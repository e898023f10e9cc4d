#pragma once
/// \file
/// The routes that a relay knows: its own, and those that other processes have stored.
///
/// Invariant: a name keeps its index for the life of the relay, and the relay's own routes have the
/// first indexes. All other parts name a route by that index.

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "core/jobs/job_route.hpp"

namespace postrider::core {

struct KnownRoute {
  KnownRoute(Route definition, std::size_t number);
  [[nodiscard]] bool takes(const ClaimedEvent& claimed) const;

  Route route;
  std::optional<JobRoute> job;  ///< If this is set, nothing of the route is ever queued or sent.
  std::size_t index;
  bool is_suspended = false;      ///< An own route takes no events, and a stored one makes no jobs.
  bool is_reserved_from = false;  ///< Its owed events are jobs, for which workers wait.
  /// A side place takes only the events that the route with this index does not.
  std::optional<std::size_t> beside;
};

class RelayRoutes {
 public:
  explicit RelayRoutes(std::vector<Route> own);

  [[nodiscard]] const std::vector<KnownRoute>& own() const { return own_; }
  [[nodiscard]] const std::vector<KnownRoute>& stored() const { return stored_; }
  [[nodiscard]] std::size_t count() const { return own_.size() + stored_.size(); }
  [[nodiscard]] const std::string& name(std::size_t index) const { return names_[index]; }
  [[nodiscard]] std::optional<std::size_t> find_own(const std::string& name) const;

  /// Returns whether that has changed `lacked()`.
  bool set_stored(const std::vector<Route>& routes);
  /// Follows the two lists of `LeaseGrant`. Returns whether that has changed an own route.
  bool suspend(const std::vector<std::string>& own, const std::vector<std::string>& stored_jobs);
  /// Returns the stored routes whose destinations this relay does not have.
  [[nodiscard]] std::vector<std::string> lacked() const;

  [[nodiscard]] bool any_takes(const ClaimedEvent& claimed) const;
  /// Tells whether any definition of the route with this index takes the event.
  [[nodiscard]] bool name_takes(std::size_t index, const ClaimedEvent& claimed) const;
  /// During a deployment, another process may have the same route with a wider filter.
  [[nodiscard]] bool stored_version_takes(const KnownRoute& own, const ClaimedEvent& claimed) const;

 private:
  [[nodiscard]] std::size_t index_of(const std::string& name) const;

  std::vector<KnownRoute> own_;
  std::vector<KnownRoute> stored_;
  std::vector<std::string> names_;
};

}  // namespace postrider::core
