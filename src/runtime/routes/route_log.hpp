#pragma once
/// \file
/// Logs what a relay finds in the registry of routes, and what it changes there.

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/routes/places.hpp"
#include "core/routes/reconcile.hpp"
#include "observe/log.hpp"

namespace postrider::runtime {

/// Ownership: borrows the log and `own`.
class RouteLog {
 public:
  RouteLog(observe::Log& log, const std::vector<RouteHolder>& own, bool loops)
      : log_(log), own_(own), loops_(loops) {}

  /// Says at the start what `postrider route plan` would print, unless the database is new.
  void plan(const RouteRegistry& registry, const core::RoutePolicy& policy);
  void follow(const RouteRegistry& registry, const core::RouteChanges& changes);
  void transfer_failed(const std::string& place, const Error& error);

 private:
  void warn_of_conflicts(const RouteRegistry& registry);
  void warn_of_other_definitions(const RouteRecord& record, const RouteHolder& own,
                                 const core::RouteHolders& holders);
  /// Logs a warning that the previous look has not found.
  void warn(std::string_view kind, const std::string& route, const std::string& detail);

  observe::Log& log_;
  const std::vector<RouteHolder>& own_;
  const bool loops_;
  std::set<std::string> warned_;
  std::set<std::string> found_;
};

}  // namespace postrider::runtime
