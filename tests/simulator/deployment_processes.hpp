#pragma once
/// \file
/// The processes of the world `deployments`, with their database and destinations. Each runs the
/// real relay core, whose lease calls go through the real `RouteMember`.

#include <cstdint>
#include <deque>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "core/relay/relay_core.hpp"
#include "engine/route_member.hpp"
#include "simulator/deployment_checker.hpp"
#include "simulator/memory_registry.hpp"

namespace postrider::simulation {

/// What stays the same during one run.
struct DeploymentSetup {
  enum class Layout : std::uint8_t {
    one_process,    ///< Each process has all routes of its configuration.
    with_workers,   ///< The subscriber has its own processes.
    workers_first,  ///< The same, and the first relay comes later.
    only_restarts,  ///< Nothing fails or changes, but the worker is restarted.
  };

  explicit DeploymentSetup(Choices& choices);

  Layout layout;
  bool only_renames;  ///< Nothing fails, and the operator only renames `p` and rolls that back.
  bool shares;
  char focus;       ///< Most edits concern this lineage.
  bool subscribes;  ///< The job route is a subscriber.
  bool ends_with_passes;
  std::size_t batch;
  unsigned fault_percent;
  unsigned race_percent;
  unsigned refusal_percent;
  std::size_t page_size;

  [[nodiscard]] bool is_calm() const { return only_renames || layout == Layout::only_restarts; }
};

class DeploymentProcesses {
 public:
  enum class Kind : std::uint8_t {
    loop,       ///< `relay --loop`, or a worker if it has only subscribers
    pass,       ///< `relay`
    flag_loop,  ///< `relay --loop --to`
    flag_pass,  ///< `relay --to`
    app,        ///< the relay of a C++ `App`
    bare,       ///< a `Relay` of the library, which stores no routes
  };

  struct SentMessage {
    std::size_t route = 0;
    Message message;
    std::int64_t tokens = 0;
  };

  struct Process {
    DeployedProcess* seen = nullptr;
    Kind kind = Kind::loop;
    std::unique_ptr<core::RelayCore> core;
    std::unique_ptr<engine::RouteMember> member;  ///< A bare `Relay` has none.
    std::vector<Lease> known_leases;              ///< Only a bare `Relay` needs them.
    std::deque<std::function<void()>> steps;      ///< store calls and their answers
    std::deque<SentMessage> in_flight;
    std::optional<Instant> next_pass;
    Instant frozen_until;
    Instant leased_at;
    bool is_worker = false;
    bool is_stopping = false;

    [[nodiscard]] const std::string& name() const { return seen->name; }
    [[nodiscard]] const std::vector<DeployedRoute>& routes() const {
      return seen->configuration.routes;
    }
    [[nodiscard]] bool loops() const { return kind != Kind::pass && kind != Kind::flag_pass; }
    [[nodiscard]] bool has_ended() const { return seen->ended_at != Instant::max(); }
  };

  DeploymentProcesses(Run& run, const DeploymentSetup& setup);

  /// Does nothing if there are enough processes already.
  void start(const DeployedConfiguration& configuration, Kind kind = Kind::loop);
  void stop(Process& process);
  void crash(Process& process);
  /// These three are the calls by which a migration and an app store routes without a relay.
  void subscribe(const DeployedRoute& subscriber);
  void migrate(const DeployedRoute& route);
  bool store_handlers(const DeployedRoute& handlers);

  void write();
  /// Gives one process a few turns.
  void work();
  /// Returns whether the process had anything to do.
  bool take_turn(Process& process);
  void run_for(milliseconds time);
  void advance(milliseconds time);

  [[nodiscard]] std::vector<Process*> living();
  /// Returns null if no process lives.
  [[nodiscard]] Process* pick();
  /// Tells whether the database may still count a process that has ended.
  [[nodiscard]] bool has_recent_end() const;
  /// The targets of these lineages are down.
  std::set<char>& down() { return down_; }
  testing::Tables& tables() { return tables_; }
  MemoryRegistry& registry() { return registry_; }
  DeploymentChecker& checker() { return checker_; }

 private:
  [[nodiscard]] engine::RouteMemberOptions member_options(const Process& process);
  bool call_once(const std::string& caller, const DeployedRoute& route,
                 const std::function<Result<void>()>& call);
  Result<void> interrupt();
  void check_commit();
  void leave(Process& process);
  void end(Process& process, bool has_left);
  void step(Process& process, core::Input input);
  void transmit(Process& process);
  core::Input execute(Process& process, const core::Action& asked);
  void hand_over(Process& process, std::span<const Lease> leases);
  Result<LeaseGrant> take_leases(Process& process, const LeaseRequest& request);
  core::Input lease(Process& process, const core::action::Lease& asked);

  Run& run_;
  const DeploymentSetup& setup_;
  Choices& choices_ = run_.choices;
  History& history_ = run_.history;
  const Deadline no_wait_ = Deadline::after({});
  IdGenerator ids_{run_.clock, run_.random};
  const std::shared_ptr<testing::MemoryDatabase> database_;
  testing::Tables& tables_;
  const std::unique_ptr<Store> store_ = testing::make_memory_store(database_);
  MemoryRegistry registry_{run_, tables_, setup_.page_size, [this] { return interrupt(); }};
  DeploymentChecker checker_{run_, tables_};
  std::set<char> down_;
  std::list<Process> processes_;
  std::vector<Process*> living_;
  std::vector<Process*> acting_;  ///< The second has interrupted the first.
  int started_ = 0;
};

/// Returns the name that the route has in the tables.
[[nodiscard]] std::string stored_name_of(const DeployedRoute& route);

}  // namespace postrider::simulation
