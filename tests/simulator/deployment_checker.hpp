#pragma once
/// \file
/// Judges the invariant of docs/internals/deployments.md: a destination gets every new event that
/// its filter matches, and those that are held when it is added. It gets no other, and none that
/// its present filter excludes.
///
/// The checker sees the declarations, the messages, the jobs and the waiting work, but nothing of
/// the registry or its rules. It exempts only single events, and counts each under its reason.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "simulator/deployment_declarations.hpp"
#include "simulator/world.hpp"
#include "stores/memory/memory_database.hpp"

namespace postrider::simulation {

class DeploymentChecker {
 public:
  DeploymentChecker(Run& run, const testing::Tables& tables) : run_(run), tables_(tables) {}

  /// The world keeps the result up to date.
  DeployedProcess& on_start(DeployedProcess process) { return declared_.add(std::move(process)); }
  void on_heard(DeployedProcess& process);
  /// A call has stored this subscriber, or these handlers, without running them.
  void on_registered(const DeployedRoute& route);
  /// Nothing will happen to the lineage's relays, so not even messages in flight may be repeated.
  void forbid_repeats(char lineage) { undisturbed_.insert(lineage); }

  void on_written();
  /// The sender knew what had happened by `informed_at`.
  void on_sent(const DeployedRoute& route, const Event& event, Instant informed_at);
  /// `tokens` is what `sum_of_tokens` returned when the message was sent.
  void on_arrived(const DeployedProcess& sender, const DeployedRoute& route, const Event& event,
                  std::int64_t tokens);
  /// Finds what the process has changed in the tables. It knew what had happened by `informed_at`.
  void on_commit(const DeployedProcess& process, Instant informed_at);
  void on_settled(const DeployedProcess& process);

  /// It grows whenever a lease changes hands, or the readers are fenced.
  [[nodiscard]] std::int64_t sum_of_tokens() const;
  /// Tells whether the route has got the event. An empty name means any route. There is no result
  /// while both answers are defensible, as for a message that is not settled.
  [[nodiscard]] std::optional<bool> has_got(const std::string& route, Seq seq) const;
  [[nodiscard]] std::optional<Seq> first_waiting_for(
      const std::vector<DeployedRoute>& routes) const;
  [[nodiscard]] bool is_declared(char lineage) const;
  /// Tells whether the lineage has had no other definition, and nobody has retired it.
  [[nodiscard]] bool has_never_changed(const DeployedRoute& route) const;
  /// Requires: all processes have had `routes`, and no fault, for long enough.
  void check_end(const std::vector<DeployedRoute>& routes);

 private:
  /// A lineage has to get an event, because these declarations asked for it when it was routed.
  struct Debt {
    std::vector<const Declaration*> askers;
    bool had_process = false;  ///< One of them ran, so no retirement may drop the event.
    bool is_taken = false;     ///< One still ran when the event was routed, so it is not held.
  };

  struct Arrival {
    std::string name;
    std::string destination;
    const DeployedProcess* sender = nullptr;
    std::int64_t tokens = 0;        ///< The sum of all fencing tokens when it was sent.
    std::size_t routed_before = 0;  ///< So many events were routed when it arrived.
    bool is_settled = false;
  };

  struct Fate {
    const Event* event = nullptr;
    std::optional<std::size_t> routed_as;  ///< So many events were routed before it.
    bool was_held = false;
    std::set<char> asked_when_written;  ///< A running process of these lineages asked for it.
    std::map<char, Debt> debts;
    std::set<char> offers;          ///< It was held when these lineages were added.
    std::set<char> may_be_new_for;  ///< These lineages had ever asked for it when it was routed.
    std::set<std::string> waited_under;  ///< The names of the routes for which it has waited.
    std::vector<Arrival> arrivals;

    [[nodiscard]] bool has_reached(char lineage) const;
  };

  [[nodiscard]] Fate& fate_of(Seq seq) { return fates_.at(seq); }
  [[nodiscard]] std::int64_t last_seq() const { return std::ssize(fates_); }
  [[nodiscard]] std::set<std::string> places_of(Seq seq) const;
  [[nodiscard]] bool waits_under(const std::string& name, Seq seq) const;
  [[nodiscard]] bool has_always_asked(char lineage, const Event& event) const;
  [[nodiscard]] bool is_held(const Fate& fate, char by_others_than) const;
  /// Counts the reason, and returns whether there is one.
  bool is_exempt(std::string_view reason);

  void on_first_heard(char lineage);
  void end_registrations();
  void on_routed(Fate& fate, const DeployedProcess& reader);
  void add_debt_of_absent(Fate& fate, char lineage);
  void on_job(const Delivery& row, const JobPolicy& job, Instant informed_at);
  void check_no_history(const Fate& fate, char lineage);
  void add_arrival(Fate& fate, Arrival arrival);
  [[nodiscard]] bool has_changed_names(const Fate& fate, const std::string& name) const;
  [[nodiscard]] std::string_view reason_to_repeat(const Fate& fate, const Arrival& first,
                                                  const Arrival& again) const;
  [[nodiscard]] std::string_view reason_to_follow(const Fate& fate, const Arrival& late,
                                                  const Fate& successor,
                                                  const Arrival& early) const;

  [[nodiscard]] bool is_certain(const Arrival& arrival, const std::string& name) const;
  [[nodiscard]] std::optional<bool> counts_as_got(const std::string& place,
                                                  const Event& event) const;

  [[nodiscard]] bool has_to_take(const DeployedRoute& route, const Fate& fate,
                                 const std::string& place) const;
  [[nodiscard]] std::string_view reason_to_miss(const Fate& fate, char lineage) const;
  void check_served(const Fate& fate);
  void check_subscriber_jobs(const DeployedRoute& route);

  Run& run_;
  const testing::Tables& tables_;
  Declarations declared_;
  std::map<Seq, Fate> fates_;
  std::size_t routed_ = 0;
  std::set<char> heard_;
  std::set<char> undisturbed_;
  /// A lineage has to take these types whatever its processes say. See `on_registered`.
  std::map<char, std::set<char>> registered_;
  std::set<DeliveryId> jobs_;
  std::uint64_t rings_ = 0;  ///< While it stays the same, no job is new.
};

}  // namespace postrider::simulation
