#pragma once
/// \file
/// The jobs that one job route or subscriber has made of events, under any of its names.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "core/jobs/job_route.hpp"
#include "tables/tables.hpp"
#include "values/route_registry.hpp"

namespace postrider::runtime {

struct RouteJob {
  std::int64_t seq = 0;
  std::string id;  ///< of the row
  std::string status;
  bool is_current = false;
};

class RouteJobs {
 public:
  /// `name` may be a former name, or that of a route which is not stored.
  RouteJobs(const RouteRegistry& registry, const std::string& name);

  [[nodiscard]] const std::string& name() const { return names_.front(); }
  /// It is empty if no job route of this name is stored.
  [[nodiscard]] const std::optional<Route>& route() const { return route_; }
  /// Returns the serial key that a new job of the event gets, if that key runs one job at a time.
  /// `stored_key` is that of its job, and counts if the route is not stored.
  [[nodiscard]] std::string order_key(const Event& event, const std::string& stored_key = {}) const;

  /// Returns all generations of the jobs of the events in (after, last], in the order of `seq`.
  [[nodiscard]] Result<std::vector<RouteJob>> rows(Tables& tables, std::int64_t after,
                                                   std::int64_t last) const;
  /// Returns a number up to which the route gets no further job without an operator.
  [[nodiscard]] Result<std::int64_t> settled_seq(Tables& tables) const;

  using Condition = std::function<bool(std::int64_t seq, const std::string& order_key)>;
  /// Tells whether a job with an order key meets `condition`, among the events after `after`.
  /// Cancelled and discarded jobs do not count.
  [[nodiscard]] Result<bool> has_ordered_job(Tables& tables, std::int64_t after,
                                             const Condition& condition) const;

 private:
  std::vector<std::string> names_;  ///< The present one comes first.
  std::optional<Route> route_;
  std::optional<core::JobRoute> maker_;
};

/// Deletes rows of jobs with their results and failures. Requires: `tables` is a transaction.
[[nodiscard]] Result<void> delete_jobs(Tables& tables, const std::vector<RouteJob>& rows);

}  // namespace postrider::runtime
