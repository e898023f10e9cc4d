#pragma once
/// \file
/// The suite for stores that keep owed events, route leases and the registry of routes. It is not
/// installed, because a user's own store may leave all of that out.

#include <functional>
#include <memory>
#include <ostream>
#include <string>
#include <vector>

#include "conformance/store_builders.hpp"
#include "engine/route_registry_store.hpp"

namespace postrider::testing {

/// A fresh, migrated database whose upgrade is complete.
class RouteHarness {
 public:
  virtual ~RouteHarness() = default;
  virtual std::unique_ptr<Store> open_store() = 0;
  /// Ownership: the harness keeps it.
  virtual engine::RouteRegistryStore& registry() = 0;
  /// Returns what a bare `Relay` reads.
  [[nodiscard]] virtual std::string stored_routes() = 0;
  /// Returns "JOB in QUEUE" for each job.
  [[nodiscard]] virtual std::vector<std::string> jobs() = 0;
  /// Returns the time by which the registry judges leases.
  [[nodiscard]] virtual Timestamp now() const = 0;
};

struct RouteCase {
  std::string name;
  /// Returns null if the server is missing.
  std::function<std::unique_ptr<RouteHarness>()> make;
};

inline void PrintTo(const RouteCase& route_case, std::ostream* out) {  // NOLINT: GoogleTest's name
  *out << route_case.name;
}

/// A relay that has the destinations of some routes, and lacks those of others.
class RouteRelay {
 public:
  RouteRelay(RouteHarness& harness, const ManualClock& clock, std::string owner)
      : store_(harness.open_store()), clock_(clock), owner_(std::move(owner)) {}

  static constexpr std::size_t all_partitions = 1024;

  RouteGrant lease(const RouteLeaseRequest& routes = {}, std::size_t at_most = all_partitions);
  /// Asks only for the leases of these routes.
  RouteGrant serve(std::vector<std::string> routes) { return lease({std::move(routes), {}}, 0); }
  void release();

  [[nodiscard]] Store& store() const { return *store_; }
  /// Returns the leases of partitions, and then those of routes.
  [[nodiscard]] const std::vector<Lease>& leases() const { return leases_; }
  [[nodiscard]] SettleRequest settle_request() const;
  SettleResult settle(const SettleRequest& request) const;
  [[nodiscard]] ClaimedBatch claim() const;
  [[nodiscard]] HeldRequest owed_request(const std::string& route = "out") const;
  [[nodiscard]] HeldBatch read(const HeldRequest& request) const;
  [[nodiscard]] std::vector<Seq> owed(const std::string& route = "out") const;

  /// Writes events of the order 1, and returns them as they are claimed.
  std::vector<ClaimedEvent> write(std::size_t count) const;
  /// Returns the settle that routes the events, and owes them to these routes.
  [[nodiscard]] SettleRequest owing(const std::vector<ClaimedEvent>& events,
                                    const std::vector<std::string>& routes = {"out"}) const;
  /// Returns the settle which says that the route has sent the event.
  [[nodiscard]] SettleRequest clearing(const ClaimedEvent& claimed,
                                       const std::string& route = "out") const;

 private:
  [[nodiscard]] std::vector<Partition> partitions() const;

  std::unique_ptr<Store> store_;
  const ManualClock& clock_;
  std::string owner_;
  std::vector<Lease> leases_;
  std::int32_t partitions_ = 1;
};

class RouteConformance : public ::testing::TestWithParam<RouteCase> {
 protected:
  void SetUp() override;

  [[nodiscard]] RouteRelay relay(std::string owner) {
    return {*harness_, clock_, std::move(owner)};
  }

  std::unique_ptr<RouteHarness> harness_;
  ManualClock clock_;
};

[[nodiscard]] std::vector<Seq> seqs_of(const std::vector<ClaimedEvent>& events);
[[nodiscard]] std::vector<Seq> seqs_of(const HeldBatch& batch);

}  // namespace postrider::testing
