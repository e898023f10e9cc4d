#pragma once
/// \file
/// A stored route keeps its place while no process has it, until it lapses or is forgotten.

#include <chrono>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "observe/log.hpp"
#include "runtime/routes/stored_routes.hpp"
#include "runtime/session/session.hpp"

namespace postrider::runtime {

/// Returns the routes whose destination no running process has.
[[nodiscard]] Result<std::vector<std::string>> unserved_routes(Tables& tables);

/// Whether a running process may have the route. It needs a lease, of the route or of partitions.
[[nodiscard]] Result<bool> may_have_process(Tables& tables, const std::string& route);

[[nodiscard]] Result<bool> is_owed_events(Tables& tables, const std::string& route);

/// Fails with advice if a route that is to become a job route is still owed events.
[[nodiscard]] Result<void> refuse_if_owed(Tables& tables, const std::string& route);

/// Whether the route's own process has asked that it keeps its place until it is forgotten.
[[nodiscard]] bool never_lapses(const StoredRoutes& stored, const std::string& route);

/// Gives up the events that a route is owed, audits that, and returns their number.
/// Requires: `tables` is the transaction of `change_stored_routes`.
[[nodiscard]] Result<std::int64_t> discard_owed(Tables& tables, const std::string& route,
                                                const Operator& who);

/// How often a process shows that it still has its routes.
[[nodiscard]] milliseconds absence_check_interval(const config::Settings& settings);

/// Counts for how long a relay's former routes have been absent, and lets them lapse. It writes
/// nothing while all processes have the same routes. Ownership: borrows the session and the log.
class AbsenceWatch {
 public:
  AbsenceWatch(const Session& session, std::string owner, bool loops, observe::Log& log);

  /// Makes one check, and returns the time until the next. The relay reports a failing database.
  milliseconds operator()();

 private:
  struct Absence {
    milliseconds length{0};
    Timestamp counted_at;
  };
  using Absences = std::map<std::string, Absence>;
  using Lapsed = std::map<std::string, std::int64_t>;  ///< The discarded events of each route.

  static Result<Absences> read_absences(Tables& tables);
  Result<void> check();
  [[nodiscard]] std::vector<std::string> lacked_in(const StoredRoutes& stored) const;
  /// Returns whether a route is due to lapse.
  Result<bool> count(Tables& tables);
  Result<void> lapse(Tables& tables, StoredRoutes& stored, Lapsed& lapsed) const;

  const Session* session_;
  std::string owner_;
  bool loops_;
  observe::Log* log_;
  Deadline deployed_at_;
  std::set<std::string> own_;
  std::set<std::string> counted_;
  std::set<std::string> of_neighbours_;
};

}  // namespace postrider::runtime
