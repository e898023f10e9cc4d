#pragma once
/// \file
/// What the processes of the world `deployments` have declared, and when the database could know
/// it. These are the only facts from which `DeploymentChecker` derives what is right.

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <deque>
#include <limits>
#include <set>
#include <string>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/event.hpp>

namespace postrider::simulation {

inline constexpr milliseconds deployed_lease_time = std::chrono::seconds(3);
inline constexpr milliseconds deployed_term = 6 * deployed_lease_time;
/// Rows outlast a crash for a term, and a reader looks at them twice in each.
inline constexpr milliseconds crash_shows_after = 3 * deployed_term / 2 + deployed_lease_time;

/// A route as the operator means it is a *lineage*. Its names and targets begin with its letter:
/// `p` and `q` publish, `j` makes jobs, `h` feeds an app's handlers, `t` comes from `--to`, and `b`
/// belongs to a bare `Relay`.
struct DeployedRoute {
  std::string name;
  std::string target;  ///< A subscriber's target is its queue.
  std::string types;   ///< Each letter is a type of event.
  std::string renamed_from = {};
  bool is_subscriber = false;

  bool operator==(const DeployedRoute&) const = default;
  [[nodiscard]] char lineage() const { return name.front(); }
  [[nodiscard]] bool feeds_handlers() const { return lineage() == 'h'; }
  [[nodiscard]] bool makes_jobs() const { return lineage() == 'j' || feeds_handlers(); }
  [[nodiscard]] bool has_type(char type) const { return types.find(type) != std::string::npos; }
  [[nodiscard]] bool asks_for(const Event& event) const { return has_type(event.type.front()); }
  /// All versions of a subscriber are one destination, whatever their names and queues.
  [[nodiscard]] std::string destination() const {
    return is_subscriber ? name.substr(0, 1) : target;
  }
};

struct DeployedConfiguration {
  std::vector<DeployedRoute> routes;
  std::vector<DeployedRoute> retired = {};
};

struct DeployedProcess {
  std::string name;
  DeployedConfiguration configuration;
  bool stores_routes = true;
  bool is_heard = false;              ///< The database has to know that it runs.
  Instant ended_at = Instant::max();  ///< It has stopped or crashed then.
  bool has_left = false;              ///< It has told the database that it stops.
  bool only_registers = false;        ///< It is a call of `subscribe` or `migrate`.
  bool was_heard = false;             ///< It has not ended before its first lease call.

  /// After this time, the database has to know that the process does not run.
  [[nodiscard]] Instant may_count_until() const;
};

/// One process has one definition of a route.
struct Declaration {
  static constexpr std::int64_t open = std::numeric_limits<std::int64_t>::max();

  const DeployedProcess* process = nullptr;
  DeployedRoute route;
  std::int64_t last_seq = open;  ///< Later events were written when it was known to have ended.
  /// Later events were written when the database knew of a newer declaration of the lineage too.
  std::int64_t superseded_after = open;

  [[nodiscard]] bool is_heard() const { return process->is_heard && process->stores_routes; }
  /// A subscriber outlasts even a clean stop, so that a restart of its worker changes nothing.
  [[nodiscard]] Instant may_count_until() const;
};

class Declarations {
 public:
  /// The world keeps the result up to date.
  DeployedProcess& add(DeployedProcess process);
  /// Call it before an event is written or a process is heard. `last_seq` is the newest event.
  void close_ended(Instant now, std::int64_t last_seq);
  /// The route supersedes the ended declarations of its destination, and all ended ones of its
  /// lineage once an event is sent to it.
  void on_heard(const DeployedRoute& route, std::int64_t last_seq, bool is_served);

  [[nodiscard]] const std::deque<Declaration>& all() const { return all_; }
  template <class Predicate>
  [[nodiscard]] bool any(const Predicate& holds) const {
    return std::ranges::any_of(all_, holds);
  }
  /// A reader that stores no routes may have any of them, so it hides the end of other processes.
  [[nodiscard]] bool may_have_silent_reader(Instant at) const;
  /// Tells whether Postrider has been told from the start that the two names are one route.
  [[nodiscard]] bool are_one_route(const std::string& name, const std::string& other) const;
  [[nodiscard]] bool has_two_names(char lineage) const;
  /// Tells whether a process has retired this name, or one that `renamed_from` connects with it.
  [[nodiscard]] bool may_be_retired(const std::string& name) const;

 private:
  [[nodiscard]] bool is_plain_rename(const std::string& former, const std::string& name) const;

  std::deque<DeployedProcess> processes_;
  std::deque<Declaration> all_;
  std::set<std::string> heard_names_;
  /// These looked for their predecessor before any process with it had been heard.
  std::set<std::string> early_names_;
  /// These have replaced a job route before it had ever run. Both are stored once it does.
  std::set<std::string> premature_names_;
};

}  // namespace postrider::simulation
