#pragma once
/// \file
/// Every decision of a relay. It has no thread, clock, I/O or log. A step takes an input and the
/// time and returns actions, so the daemon and the simulator run the same object code.
///
/// This class has no state but its parts. It hands each input to those that it concerns, and then
/// lets them act. A part borrows only parts that are listed above it, and changes only those that
/// it does not borrow as `const`. An event passes through them like this:
///
///   EventReader ─▶ EventRouter ─▶ RouteSender ─▶ DeliveryResults ─▶ Commits
///      reads       makes its      sends each,    makes the rows,    marks it
///                  deliveries     and judges     and moves lanes    as routed
///
/// Meanwhile it is an *entry* of `OpenEvents`, and each delivery is an *item* of `OpenDeliveries`.
///
/// Memory is bounded: at most `batch` events and `batch` due deliveries are read ahead of the last
/// commit in a pass, and three times that in a loop. `ByteBudget` limits their size.

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "core/housekeeping/purge_plan.hpp"
#include "core/relay/crash_search.hpp"
#include "core/relay/delivery_reader.hpp"
#include "core/relay/event_router.hpp"
#include "core/relay/store_turns.hpp"

namespace postrider::core {

class RelayCore {
 public:
  /// Requires: options and routes pass `validate`, route names are unique.
  /// Ownership: `ids` and `random` are borrowed and must outlive the core.
  RelayCore(std::string owner, RelayOptions options, std::vector<Route> routes, IdGenerator& ids,
            Random& random);
  RelayCore(const RelayCore&) = delete;
  RelayCore& operator=(const RelayCore&) = delete;

  /// Takes one input and returns what to do, in order.
  [[nodiscard]] std::vector<Action> step(Input input, Instant now);

  /// When a `Tick` is worth giving although nothing else happened; none when nothing is planned.
  [[nodiscard]] std::optional<Instant> wake_at() const;

  /// The leases held.
  [[nodiscard]] std::vector<Lease> leases() const { return leases_.leases_of(leases_.numbers()); }

  /// Returns what to give back at the end. That includes partitions whose tokens have changed,
  /// because they may still be ours, and their next owner would then count a crash.
  [[nodiscard]] std::vector<Lease> leases_to_release() const { return leases_.to_release(); }

  /// True from a settle that failed for good until one succeeds: not all is well with the store,
  /// whatever else it answers.
  [[nodiscard]] bool settle_in_question() const noexcept {
    return commits_.trouble().given_up() || commits_.trouble().retry_at();
  }

  /// Messages of this pass that were given to publishers and have no outcome yet.
  [[nodiscard]] std::size_t in_flight() const noexcept { return in_flight_.awaited(); }

  /// Tells whether other processes read the outbox, while this one sends on all its routes.
  [[nodiscard]] bool sends_only_under_route_leases() const {
    return leases_.sends_only_under_route_leases();
  }

 private:
  // relay_core.cpp: the inputs
  void on(input::Begin& begin);
  void on(input::Tick&);
  void on(input::Woken& woken);
  void on(input::Stop&);
  void on(input::Leased& leased);
  void on(input::Claimed& claimed);
  void on(input::TookDue& took);
  void on(input::TookHeld& took);
  void on(input::Settled& settled);
  void on(input::StoreFailed& failed);
  void on(input::Outcomes& arrived);
  void on(input::Purged& purged);
  void on(input::PurgeFailed& failed);
  void on(input::Abandon&);
  void on(input::Released&);
  void on(input::PublisherFailed& failed);
  void follow_route_rules(const std::optional<RouteGrant>& grant, bool starts_over);
  void follow_leases(const LeaseGrant& grant);
  void follow_owed_list(const std::vector<std::string>& owed);
  void follow_pauses(const LeaseGrant& grant);
  void gain_lease(const GrantedLease& granted);
  void keep_lease(const GrantedLease& granted);
  void lose_leases(const std::vector<Partition>& lost);
  void drop_lease(Partition number);
  void route_new_events();
  void require_nothing();
  void forget_uncommitted();

  // relay_core_plan.cpp: what to do next
  void plan();
  void send();
  [[nodiscard]] bool probe_awaits_read(const RouteSender& sender) const;
  [[nodiscard]] bool has_read_round() const;
  [[nodiscard]] bool wants_to_read() const;
  bool serve(StoreNeed need);
  bool ask_for_leases();
  bool ask_for_deliveries();
  [[nodiscard]] bool hand_over_is_due() const;
  [[nodiscard]] bool commit_is_due() const;
  [[nodiscard]] std::optional<Instant> purge_at() const;
  [[nodiscard]] bool nothing_moves() const;
  [[nodiscard]] bool pass_is_over() const;
  void end_pass();

  // What the relay knows.
  RelayPass pass_;
  ByteBudget bytes_;
  RelayRoutes routes_;
  RelayLeases leases_;
  Reading reading_;
  DuePlan due_{routes_.own().size()};
  PurgePlan purge_{pass_.options().retention};

  // What it has in memory.
  OpenEvents events_{pass_, routes_, leases_.crashes(), bytes_};
  OpenDeliveries deliveries_{pass_, bytes_, due_, routes_.own().size()};
  MessagesInFlight in_flight_{bytes_, routes_.own().size()};

  // How work leaves.
  RouteSenders senders_;
  Commits commits_{pass_, leases_, deliveries_, reading_, due_};
  DeliveryResults results_{pass_, events_, deliveries_, senders_, commits_, due_};
  Parking parking_{pass_, events_, deliveries_, results_, due_, leases_, senders_};
  CrashSearch crash_search_{pass_,    deliveries_,       senders_, commits_,
                            results_, leases_.crashes(), events_};

  // How work comes in.
  EventReader event_reader_{pass_, reading_, routes_, leases_, bytes_, events_, senders_, commits_};
  DeliveryReader delivery_reader_{pass_,       due_,     routes_,  leases_,      bytes_,
                                  deliveries_, senders_, commits_, event_reader_};
  OwedReader owed_reader_{pass_, events_, leases_, senders_, commits_, event_reader_};
  Fairness fairness_{pass_,   parking_,    due_,     owed_reader_, leases_,
                     events_, deliveries_, senders_, commits_,     event_reader_};
  EventRouter router_{pass_,    events_, deliveries_, commits_, results_,
                      parking_, routes_, leases_,     senders_, fairness_};
  StoreTurns turns_{pass_, commits_, due_};
};

}  // namespace postrider::core
