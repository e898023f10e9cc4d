// An operator edits the routes and deploys them in every way, while processes crash and freeze.
#include <algorithm>
#include <array>
#include <chrono>
#include <vector>

#include "core/routes/deployment.hpp"
#include "core/routes/places.hpp"
#include "simulator/deployment_operator.hpp"

namespace postrider::simulation {
namespace {

using namespace std::chrono_literals;

class DeploymentWorld {
 public:
  explicit DeploymentWorld(Run& run) : run_(run) {
    if (choices_.chance(50)) processes_.down().insert('p');
    // Whatever the names, a stop repeats what only one of two routes has sent, and an owner of
    // partitions repeats what it has in flight when another owner begins to lack a route.
    const auto& routes = operator_.current().routes;
    if (setup_.is_calm() && !setup_.shares && routes.back().lineage() != 'q')
      processes_.checker().forbid_repeats('p');
  }

  void play() {
    using Self = DeploymentWorld;
    using Operator = DeploymentOperator;
    constexpr auto moves =
        std::to_array<MoveOf<Self>>({{&Self::work, 8, true},
                                     {&Self::write, 14, true},
                                     {&Self::wait, 10, true},
                                     {&Self::operate<&Operator::edit>, 7, true},
                                     {&Self::operate<&Operator::roll_back>, 4, true},
                                     {&Self::operate<&Operator::start_another>, 4, false},
                                     {&Self::stop_one, 4, true},
                                     {&Self::crash, 2, false},
                                     {&Self::freeze, 2, false},
                                     {&Self::toggle_outage, 2, false},
                                     {&Self::operate<&Operator::toggle_pause>, 2, false},
                                     {&Self::disturb<&Operator::toggle_route>, 3, false},
                                     {&Self::disturb<&Operator::widen_subscriber>, 3, false},
                                     {&Self::disturb<&Operator::relay_from_flag>, 1, false},
                                     {&Self::disturb<&Operator::start_app>, 1, false},
                                     {&Self::disturb<&Operator::start_bare_relay>, 1, false},
                                     {&Self::disturb<&Operator::replace_job_route>, 1, false},
                                     {&Self::break_transfers, 1, false},
                                     {&Self::disturb<&Operator::migrate_and_deploy>, 3, false}});
    constexpr auto restarts =
        std::to_array<MoveOf<Self>>({{&Self::work, 8, true},
                                     {&Self::write, 6, true},
                                     {&Self::wait, 3, true},
                                     {&Self::operate<&Operator::restart_worker>, 4, true}});
    operator_.start_first();
    if (setup_.layout == DeploymentSetup::Layout::only_restarts) {
      processes_.run_for(deployed_lease_time);
      play_moves(*this, restarts, choices_, history_);
    } else {
      play_moves(*this, moves, choices_, history_);
    }
    heal();
  }

 private:
  template <void (DeploymentOperator::*move)()>
  void operate() {
    (operator_.*move)();
  }

  template <void (DeploymentOperator::*move)()>
  void disturb() {
    if (!setup_.is_calm()) operate<move>();
  }

  void work() { processes_.work(); }
  void write() { processes_.write(); }

  // The last moment is left to the next moves, which then meet relays in the middle of their work.
  void wait() {
    const auto longest = choices_.chance(30) ? deployed_term : 0ms;
    processes_.run_for(choices_.one_of({0ms, 0ms, 1000ms, 1000ms, 4000ms, longest}));
    processes_.advance(1s);
    // A lease that runs out is a fault, which a calm run does not have.
    if (setup_.layout == DeploymentSetup::Layout::only_restarts) processes_.run_for(0ms);
  }

  void toggle_outage() {
    const char lineage = choices_.one_of({'p', 'q'});
    auto& down = processes_.down();
    if (down.erase(lineage) == 0) down.insert(lineage);
    history_.note("the targets of {} are {}", lineage, down.contains(lineage) ? "down" : "up");
  }

  void stop_one() {
    if (auto* const process = processes_.pick()) processes_.stop(*process);
  }

  void crash() {
    auto* const process = processes_.pick();
    if (process != nullptr && !setup_.is_calm()) processes_.crash(*process);
  }

  void freeze() {
    auto* const process = processes_.pick();
    if (process == nullptr || setup_.is_calm()) return;
    const auto time = choices_.one_of({2s, 5s, 25s});
    history_.note("{} freezes for {} s", process->name(), time.count());
    process->frozen_until = run_.now() + time;
  }

  void break_transfers() {
    if (setup_.is_calm() || !choices_.chance(50)) return;
    const char lineage = choices_.one_of({'j', 'p'});
    history_.note("the transfers of {} fail from now on", lineage);
    processes_.registry().fail_transfers_of(lineage);
  }

  // A route that was there from the start, and has never changed, waits for no other's transfer.
  void check_bystanders() {
    auto routes = first_routes_;
    std::erase_if(routes, [&](const DeployedRoute& each) {
      return each.lineage() == processes_.registry().failing_lineage() ||
             std::ranges::count(operator_.current().routes, each) == 0 ||
             !processes_.checker().has_never_changed(each);
    });
    if (routes.empty() || setup_.layout == DeploymentSetup::Layout::workers_first) return;
    for (int rounds = 0; processes_.checker().first_waiting_for(routes) && !history_.violation();
         ++rounds) {
      if (rounds == 10) history_.violate("G6", "a failing transfer holds up other routes");
      operator_.retry_dead_letters();
      processes_.run_for(2 * deployed_lease_time);
    }
  }

  // Either the name is free, or `check` has to say that two programs disagree.
  void check_reuse_of_name() {
    const auto name = operator_.reuse_former_name();
    if (name.empty()) return;
    processes_.run_for(4 * deployed_lease_time);
    const auto registry = processes_.registry().snapshot();
    if (core::find_in_force(registry, name) == nullptr &&
        core::name_conflicts(registry, 2 * deployed_lease_time).empty())
      history_.violate("G2", "{} gets nothing, and nobody is told", name);
  }

  void heal() {
    history_.note("faults end");
    processes_.down().clear();
    processes_.tables().paused_routes().clear();
    for (auto* const process : processes_.living())
      process->frozen_until = {};
    operator_.converge();
    while (processes_.has_recent_end() && !history_.violation())
      processes_.run_for(1s);
    if (processes_.registry().failing_lineage() != 0) {
      if (!setup_.ends_with_passes) check_bystanders();
      history_.note("transfers work again");
      processes_.registry().fail_transfers_of(0);
    }
    setup_.ends_with_passes ? drain_by_passes() : come_to_rest();
    processes_.checker().check_end(operator_.current().routes);
    if (!setup_.ends_with_passes) check_reuse_of_name();
  }

  void drain_by_passes() {
    const auto has_work = [&] {
      return processes_.registry().has_transfers() ||
             processes_.checker().first_waiting_for(operator_.current().routes);
    };
    // A pass may end a transfer as it leaves, and so leave a rename to the next one.
    bool had_work = true;
    for (int passes = 0; passes < 200 && (had_work || has_work()); ++passes) {
      had_work = processes_.registry().has_transfers();
      operator_.retry_dead_letters();
      processes_.start(operator_.current(), DeploymentProcesses::Kind::pass);
      processes_.run_for(deployed_lease_time);
    }
  }

  // Transfers make a page in each transaction, so many offers of long backlogs take minutes.
  void come_to_rest() {
    const auto& registry = processes_.registry();
    for (int rounds = 0, before = -1; rounds < 60 && before != registry.transactions(); ++rounds) {
      before = registry.transactions();
      operator_.retry_dead_letters();
      processes_.run_for(2 * deployed_lease_time);
    }
    write();
    if (is_at_rest()) return;
    processes_.run_for(crash_shows_after);  // Subscribers become absent a term after their stop.
    if (!is_at_rest()) history_.violate("G25", "the registry does not come to rest");
  }

  // One transaction may begin to count an absence.
  bool is_at_rest() {
    const auto transactions = processes_.registry().transactions();
    processes_.run_for(deployed_lease_time);
    return processes_.registry().transactions() <= transactions + 1;
  }

  Run& run_;
  Choices& choices_ = run_.choices;
  History& history_ = run_.history;
  const DeploymentSetup setup_{choices_};
  DeploymentProcesses processes_{run_, setup_};
  DeploymentOperator operator_{run_, setup_, processes_};
  const std::vector<DeployedRoute> first_routes_ = operator_.current().routes;
};

}  // namespace

void play_deployment_world(Run& run) {
  DeploymentWorld(run).play();
}

}  // namespace postrider::simulation
