#pragma once
/// \file
/// The operator of the world `deployments` edits the routes, and deploys them in every way.

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "simulator/deployment_processes.hpp"

namespace postrider::simulation {

class DeploymentOperator {
 public:
  /// Ownership: borrows all three.
  DeploymentOperator(Run& run, const DeploymentSetup& setup, DeploymentProcesses& processes);

  void start_first();
  void edit();
  /// Adds a route, and migrates some time before the relay starts.
  void migrate_and_deploy();
  void roll_back();
  void start_another();
  void toggle_pause();
  /// Deletes a route for a while, or brings it back with any filter.
  void toggle_route();
  /// Registers more types for the subscriber, and tries one new worker beside the old ones.
  void widen_subscriber();
  /// Declares the job of the job route as a subscriber, in another queue.
  void replace_job_route();
  void restart_worker();
  void relay_from_flag();
  void start_app();
  void start_bare_relay();

  /// Leaves only processes with the present configuration, and starts those that are missing.
  void converge();
  /// Drops the subscriber's `renamed_from`, and gives its former name to another program. Returns
  /// that name, or an empty one if the subscriber has not been renamed.
  std::string reuse_former_name();
  void retry_dead_letters();
  [[nodiscard]] const DeployedConfiguration& current() const { return current_; }

 private:
  using Kind = DeploymentProcesses::Kind;

  std::string fresh_name(char lineage) { return lineage + std::to_string(++names_); }
  std::string fresh_target(char lineage) { return fresh_name(lineage) + "-target"; }
  std::string draw_types() { return choices_.one_of({"a", "ab", "b", "abc", "bc"}); }
  DeployedRoute draw_route(char lineage);
  [[nodiscard]] DeployedRoute* find(char lineage);
  void edit_route(char lineage);
  void rename(DeployedRoute& route, bool declares);
  void deploy();
  /// Returns the configuration of each process that it takes to run all routes.
  [[nodiscard]] std::vector<DeployedConfiguration> services() const;
  void start_services();

  const DeploymentSetup& setup_;
  DeploymentProcesses& processes_;
  Choices& choices_;
  History& history_;
  DeployedConfiguration current_;
  DeployedConfiguration previous_;
  std::map<std::string, std::string> undeclared_;  ///< the former names of silent renames
  std::optional<DeployedRoute> deleted_;           ///< It has been deleted for a while.
  int names_ = 0;
};

}  // namespace postrider::simulation
