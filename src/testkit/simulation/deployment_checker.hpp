#pragma once
/// \file
/// The invariant of docs/internals/deployments.md. The checker sees the configurations, the
/// messages, the jobs and the waiting work, but nothing of the registry or its rules.

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "store/memory/memory_database.hpp"
#include "testkit/simulation/world.hpp"

namespace postrider::simulation {

/// A route as the operator means it is a *lineage*. Its names and targets begin with its letter.
struct DeployedRoute {
  std::string name;
  std::string target;
  std::string types;  ///< Each letter is a type of event.
  std::string renamed_from = {};

  bool operator==(const DeployedRoute&) const = default;
  [[nodiscard]] char lineage() const { return name.front(); }
  [[nodiscard]] bool makes_jobs() const { return lineage() == 'j'; }
  [[nodiscard]] bool asks_for(const Event& event) const {
    return types.find(event.type) != std::string::npos;
  }
};

struct DeployedProcess {
  std::vector<DeployedRoute> routes;
  bool is_heard = false;                     ///< The database has to know that it runs.
  Instant may_count_until = Instant::max();  ///< Afterwards, it has to know that it does not.
};

class DeploymentChecker {
 public:
  DeploymentChecker(Run& run, const testing::Tables& tables, bool subscribes)
      : run_(run), tables_(tables), subscribes_(subscribes) {}

  /// The world keeps the result up to date.
  DeployedProcess& on_start(const std::string& process, std::vector<DeployedRoute> routes);
  void on_heard(DeployedProcess& process);
  void on_registered(const DeployedRoute& route) { heard_.insert(route.lineage()); }
  void on_retired(char lineage) { retired_.insert(lineage); }
  /// Nothing tells Postrider that two of the lineage's names are one route, so both may send.
  void on_forked(char lineage) { forked_.insert(lineage); }
  void forbid_repeats(char lineage) { sent_once_.insert(lineage); }

  void on_sent(const std::string& target, const Event& event);
  void on_arrived(const std::string& target, const Event& event);
  /// Finds the new jobs and routed events. Their process knew what had happened by `informed_at`.
  void on_commit(Instant informed_at);
  [[nodiscard]] std::optional<Seq> first_waiting_for(
      const std::vector<DeployedRoute>& routes) const;
  /// Requires: all processes have had `routes`, and no fault, for long enough.
  void check_end(const std::vector<DeployedRoute>& routes);

 private:
  /// A lineage has to get an event.
  struct Debt {
    std::set<std::string>
        targets;  ///< Those of running processes. It is empty for an absent route.
    std::set<std::string> overtaken_at;
  };

  template <class Predicate>
  [[nodiscard]] bool any_route(const Predicate& holds) const;
  [[nodiscard]] const Event& event_at(Seq seq) const { return *tables_.events().at(seq).event; }
  [[nodiscard]] bool has_always_asked(char lineage, const Event& event) const;
  [[nodiscard]] bool is_untaken(const Event& event, char by_others_than) const;
  [[nodiscard]] std::set<std::string> places_of(Seq seq) const;
  void on_subscriber_job(const Event& event, Instant informed_at);
  void check_subscriber_jobs(const DeployedRoute& route);
  void on_routed(const Event& event);
  [[nodiscard]] bool has_to_take(const DeployedRoute& route, const Event& event,
                                 const std::string& place) const;

  Run& run_;
  const testing::Tables& tables_;
  const bool subscribes_;  ///< The job route is a subscriber, and its target is its queue.
  std::map<std::string, DeployedProcess> processes_;
  std::set<char> heard_;
  std::set<char> retired_;
  std::set<char> forked_;
  std::set<char> sent_once_;
  std::map<Seq, std::map<char, Debt>> debts_;  ///< It has each routed event.
  std::map<Seq, std::set<char>> offers_;
  std::map<Seq, std::set<char>> arrived_;
  std::set<Seq> held_;
  std::set<DeliveryId> jobs_;
};

}  // namespace postrider::simulation
