#pragma once
/// \file
/// One run: relay cores as they are shipped, on a store in memory, between writers, destinations
/// and an operator. One thread, no real time.
///
/// In the hostile phase each step of the tape is one move. In the healed phase nothing fails, time
/// jumps to when a core wants to be woken, and every event has to come to its end.
///
/// A store call has three moments with anything in between: it is asked for, the database executes
/// it, and its answer arrives.

#include <chrono>
#include <cstddef>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <postrider/testing/manual_clock.hpp>

#include "core/relay/relay_core.hpp"
#include "simulator/checker.hpp"
#include "simulator/event_log.hpp"
#include "simulator/mutants.hpp"
#include "simulator/scheduler.hpp"
#include "simulator/world.hpp"
#include "stores/memory/memory_store.hpp"

namespace postrider::simulation {

class RelayWorld {
 public:
  /// Ownership: everything is borrowed.
  RelayWorld(Setup setup, Choices& choices, const Mutant& mutant, History& history);

  /// Plays to the end, or to the first violation.
  void play();

 private:
  struct InFlight {
    std::size_t route = 0;
    Seq seq;
    AttemptId attempt;
    bool is_unwelcome = false;
    std::vector<InFlight> followers = {};
  };
  struct Call {
    std::string relay;
    core::Action action;
    Instant asked_at;
  };
  struct Process {
    std::string name;  // another one with each start
    std::unique_ptr<core::RelayCore> core;
    std::deque<Call> calls;
    std::deque<core::Input> answers;
    std::vector<InFlight> in_flight;
    std::deque<std::pair<Instant, InFlight>> slow;   // in flight, and not answered before then
    std::vector<std::weak_ptr<const Event>> events;  // with `Setup::has_large_events`
    std::optional<Instant> next_pass;                // none during a pass
    std::vector<std::size_t> routes;                 // the setup's number for each of the core's
    std::size_t lacked_routes = 0;                   // one bit each
    bool knows_new_type = false;
    bool knows_leases = false;  // A call that has failed may have gained some.
    bool stopping = false;
  };
  using Move = MoveOf<RelayWorld>;

  // relay_world.cpp: the two phases, and what is done to relays.
  [[nodiscard]] static std::span<const Move> moves();
  void describe_setup();
  void heal();
  void play_healed(std::string_view guarantee,
                   const std::function<std::optional<Seq>()>& unfinished,
                   std::chrono::seconds timeout = time_to_recover);
  void play_busy_aggregate();
  void write(const std::vector<NewEvent>& events);
  void run_until_idle(Process& relay);
  [[nodiscard]] bool is_ready(const Process& relay) const;
  void sleep_until_wanted();
  void resolve_dead_letters();
  void advance(milliseconds by);
  [[nodiscard]] Process& choose_relay();
  [[nodiscard]] std::size_t choose_route() { return choices_.below(setup_.routes.size()); }

  void run_relay();
  void answer_message();
  void pass_time();
  void write_events();
  void end_writer();
  void deliver_late_copy();
  void execute_late_call();
  void kill_relay();
  void stop_relay();
  void freeze_relays();
  void jump_database_clock();
  void toggle_destination();
  void cut_connection();
  void resolve_dead_letter();
  void toggle_route();
  void deploy_routes();

  void set_down(std::size_t route, bool down);
  void resolve(const Delivery& dead_letter, bool discard);
  void resume(const std::string& route);

  // relay_world_relays.cpp: what engine, store and publishers are to a core.
  void start(Process& relay);
  [[nodiscard]] std::size_t routes_to_lack(const Process& relay);
  void add_stored_routes(const Process& relay, core::Input& input) const;
  void crash(Process& relay);
  void stop(Process& relay);
  void take_turn(Process& relay);
  void step(Process& relay, core::Input input);
  void end_pass(Process& relay);
  static void track_events(Process& relay, core::Input& input);
  void check_memory(Process& relay);
  /// False when the relay died of it.
  [[nodiscard]] bool submit(Process& relay, const core::action::Submit& submit);
  void die_of_poison(Process& relay);
  void answer(Process& relay);
  [[nodiscard]] Outcome transmit(const InFlight& message);
  [[nodiscard]] std::size_t transmit_followers(const Process& relay, const InFlight& run);
  [[nodiscard]] core::Input execute(Call call);
  [[nodiscard]] core::Input fail(Call call);
  [[nodiscard]] core::Input execute(const Call& call, LeaseRequest& request);
  [[nodiscard]] core::Input execute(const Call& call, ClaimRequest& request);
  [[nodiscard]] core::Input execute(const Call& call, DueRequest& request);
  [[nodiscard]] core::Input execute(const Call& call, HeldRequest& request);
  [[nodiscard]] core::Input execute(const Call& call, SettleRequest& request);
  [[nodiscard]] core::Input execute(const Call& call, PurgeRequest& request);

  Choices& choices_;
  const Mutant& mutant_;
  History& history_;
  const Setup setup_;
  const Deadline no_wait_ = Deadline::after({});  // nothing in memory waits
  testing::ManualClock host_clock_;
  testing::ManualClock database_clock_;
  SplitMix random_{0};  // ids and jitter: no choices worth shrinking
  IdGenerator ids_{host_clock_, random_};

  std::shared_ptr<testing::MemoryDatabase> database_;
  testing::Tables& tables_;
  std::unique_ptr<Store> store_;
  std::unique_ptr<Purger> purger_;
  EventLog log_{tables_, *store_, ids_, history_};  // with `Setup::has_late_commits`
  Checker checker_;

  std::vector<Process> relays_;
  Scheduler scheduler_{choices_};
  std::size_t starts_ = 0;
  std::vector<bool> down_;  // by route
  std::vector<InFlight> late_copies_;
  std::vector<Call> late_calls_;  // of relays that have died
  bool new_type_deployed_;
  bool poison_written_ = false;
  bool unwelcome_written_ = false;
  bool takes_unwelcome_ = false;
  std::optional<Aggregate> slow_aggregate_;
  std::optional<int> deaths_since_healing_;
  std::size_t progress_at_death_ = 0;
};

}  // namespace postrider::simulation
