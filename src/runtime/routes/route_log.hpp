#pragma once
/// \file
/// Logs what a relay finds in the registry of routes, and what it changes there.

#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/routes/reconcile.hpp"
#include "observe/log.hpp"

namespace postrider::runtime {

/// Ownership: borrows the log.
class RouteLog {
 public:
  RouteLog(observe::Log& log, std::vector<RouteHolder> own, bool loops)
      : log_(log), own_(std::move(own)), loops_(loops) {}

  /// Says at the start what `postrider route plan` would print, unless the database is new.
  void plan(const RouteRegistry& registry, const core::RoutePolicy& policy);
  void follow(const RouteRegistry& registry, const core::RouteChanges& changes);
  void transfer_failed(const Error& error);

 private:
  void warn_of_other_definitions(const RouteRegistry& registry, const RouteHolder& own);
  /// Logs a warning that the previous look has not found.
  void warn(std::string_view kind, const std::string& route, const std::string& detail);

  observe::Log& log_;
  const std::vector<RouteHolder> own_;
  const bool loops_;
  std::set<std::string> warned_;
  std::set<std::string> found_;
};

}  // namespace postrider::runtime
