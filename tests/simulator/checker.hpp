#pragma once
/// \file
/// Turns what an outsider can see of a simulated run, the wire and the tables, into records for
/// src/checker, and notes it in the time line. It sees nothing of a relay's memory.

#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/outcome.hpp>

#include "checker/trace_checks.hpp"
#include "simulator/history.hpp"
#include "simulator/setup.hpp"
#include "stores/memory/memory_database.hpp"

namespace postrider::simulation {

class Checker {
 public:
  /// Ownership: everything is borrowed. `clock` is the database's.
  Checker(const Setup& setup, const testing::Tables& tables, const Clock& clock, History& history);

  /// Compares the tables with what they held before. `relay` is who has settled; empty for writers,
  /// operators and purges, which need no lease.
  void on_commit(std::string_view relay = {});
  void on_sent(std::string_view relay, std::size_t route, const Event& event);
  /// A settle has stopped or throttled a route.
  void on_route_paused(std::string_view relay);
  [[nodiscard]] bool owns_partition(std::string_view relay) const;
  void on_poison_sent();
  void on_takeover(const Suspicion& suspicion);
  /// Rises whenever an event is routed, or is no longer owed to a route.
  [[nodiscard]] std::size_t progress() const { return progress_; }
  void on_arrived(std::size_t route, Seq seq);
  void on_outcome(std::string_view relay, std::size_t route, Seq seq, OutcomeKind outcome);
  /// From now on a relay cannot know when its lease ends, or what is due.
  void on_clock_jump() { clock_jumped_ = true; }
  /// The same holds when the token of a relay is raised while its lease still runs.
  void on_token_raised() { clock_jumped_ = true; }

  /// The first event that is not routed, or has a delivery that is open or a dead letter.
  [[nodiscard]] std::optional<Seq> unfinished() const;
  /// The first event that has not come to its end on this route.
  [[nodiscard]] std::optional<Seq> unfinished_on(std::size_t route) const;
  /// The first event that has not come to its end on a route where it does not wait for the
  /// unwelcome event.
  [[nodiscard]] std::optional<Seq> unfinished_beside_unwelcome() const;
  [[nodiscard]] bool is_finished(Seq seq) const { return is_finished(events_.at(seq)); }

 private:
  struct SeenDelivery {
    std::optional<Delivery> row;  // of the latest generation
    bool is_wanted = true;        // by the route's filter
    bool arrived = false;
    bool owed = false;
    bool was_unavailable = false;
    std::optional<int> confirmations_before_first_send;
  };
  struct SeenEvent {
    std::shared_ptr<const Event> event;
    Partition partition;
    std::vector<SeenDelivery> deliveries;  // by route
    bool held = false;
    bool routed = false;
    bool purged = false;
  };

  void see_written(const testing::EventRow& row);
  void see_row(const Delivery& row, std::string_view relay);
  void see_held(SeenEvent& seen);
  void see_routed(SeenEvent& seen, std::string_view relay);
  void see_purged(SeenEvent& seen);
  void see_lease_and_time(const SeenEvent& seen, const std::string& route = {});
  void see_owed(SeenEvent& seen, std::string_view relay);
  [[nodiscard]] const std::string& sender_of(const SeenEvent& seen, const std::string& route) const;
  void check_job_order(const SeenEvent& seen);
  void check_quarantine(const SeenEvent& seen);

  [[nodiscard]] bool owns(std::string_view relay, const SeenEvent& seen) const;
  [[nodiscard]] const testing::PartitionRow& partition_of(const SeenEvent& seen) const;
  [[nodiscard]] bool is_finished(const SeenEvent& seen) const;
  [[nodiscard]] bool is_finished(const SeenEvent& seen, std::size_t route) const;
  [[nodiscard]] std::size_t route_named(std::string_view name) const;

  const Setup& setup_;
  const testing::Tables& tables_;
  const Clock& clock_;
  History& history_;
  checker::TraceChecks checks_;
  std::map<Seq, SeenEvent> events_;
  std::vector<int> confirmations_;  // by route
  int poison_sent_ = 0;
  bool clock_jumped_ = false;
  std::size_t progress_ = 0;
};

}  // namespace postrider::simulation
