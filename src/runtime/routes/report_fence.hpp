#pragma once
/// \file
/// Decides which routes a relay may report on. See docs/internals/leases.md.

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include <postrider/store_values.hpp>

#include "tables/tables.hpp"

namespace postrider::inspect {

/// The leases that a relay was last granted. It may have lost or released them since.
struct KnownLeases {
  std::string owner;
  std::vector<GrantedLease> leases;        ///< of partitions and of routes
  std::vector<std::string> leased_routes;  ///< See `RouteGrant::leased`.

  [[nodiscard]] static KnownLeases of(std::string owner, const LeaseGrant& grant);
  /// Whether all leases of `before` are still held, and have had no other owner in between.
  [[nodiscard]] bool continues(const KnownLeases& before) const;
  /// Keeps only the leases under which the relay sends on `route`.
  [[nodiscard]] KnownLeases for_route(const std::string& route) const;
};

/// What the database says about a relay's known leases. A released lease counts until another relay
/// takes it, because a relay writes its last reports after it has stopped.
///
/// It takes no lock, so a write must be conditional on `tokens`, and be queued for the commit.
class ReportFence {
 public:
  static Result<ReportFence> read(Tables& tables, const KnownLeases& known);

  /// The sum of all fencing tokens, which every takeover raises.
  [[nodiscard]] std::int64_t tokens() const { return tokens_; }
  [[nodiscard]] bool owns_a_partition() const { return owns_a_partition_; }
  /// As in a settle, one lost partition refuses everything: its messages may be the failed ones.
  [[nodiscard]] bool allows(const std::string& route) const;
  /// Whether a relay of this name owns a partition, and sends on `route` under it.
  [[nodiscard]] bool is_sender(const std::string& name, const std::string& route) const;

 private:
  std::int64_t tokens_ = 0;
  bool owns_a_partition_ = false;
  bool has_lost_a_partition_ = false;
  std::set<std::string> own_routes_;
  std::set<std::string> foreign_routes_;
  std::set<std::string> owner_names_;
};

}  // namespace postrider::inspect
