#pragma once
/// \file
/// What a reconciled registry means for one relay.
///
/// Invariant: whatever changes how events are routed also changes `routing_of`, and the transaction
/// that makes such a change raises all fencing tokens. So a view holds for as long as they do.

#include <string>
#include <vector>

#include <postrider/store_values.hpp>

#include "core/routes/reconcile.hpp"

namespace postrider::core {

struct RouteView {
  std::vector<Route> shared;
  std::vector<std::string> owed_jobs;
  std::vector<std::string> suspended;
  std::vector<std::string> reserved_from;  ///< They are owed their events, also as own routes.
  /// When the relay has to look again even though no lease has changed, as a crash changes none.
  milliseconds valid_for{0};
  bool has_work = false;       ///< A transfer is under way.
  bool is_retiring = false;    ///< An absent route that the relay retires is still stored.
  bool expects_relay = false;  ///< Other routes than subscribers are stored.
  bool has_relay = false;      ///< A process with such routes runs.

  /// Keeps the relay from taking the lease of a route that it may not serve.
  void limit(RouteLeaseRequest& request) const;
  void add_to(LeaseGrant& grant) const;
};

/// `own` are the relay's routes, whether or not it stores them.
[[nodiscard]] RouteView view_of(const RouteRegistry& registry, const std::vector<RouteHolder>& own,
                                const RoutePolicy& policy);

/// Returns a text that is only good for comparisons.
[[nodiscard]] std::string routing_of(const RouteRegistry& registry);
/// Compares all that is stored, except for the holders.
[[nodiscard]] bool are_stored_equally(const RouteRegistry& one, const RouteRegistry& other);

}  // namespace postrider::core
