#pragma once
/// \file
/// Known-bad variants of the relay, each of which the simulator has to find.
///
/// A mutant distorts what goes into the core or comes out of it, so that the core itself holds no
/// switch by which it could be made wrong.

#include <span>
#include <string_view>
#include <vector>

#include <postrider/route.hpp>

#include "core/relay/relay_steps.hpp"
#include "stores/memory/memory_database.hpp"

namespace postrider::simulation {

/// The default one changes nothing.
struct Mutant {
  std::string_view name;
  /// On a relay's own copy of each publish route.
  void (*route)(Route&) = [](Route&) {};
  /// The same for each job route.
  void (*job)(JobPolicy&) = [](JobPolicy&) {};
  /// On a relay's own copy of its options.
  void (*options)(RelayOptions&) = [](RelayOptions&) {};
  /// Before the core is given it.
  void (*input)(core::Input&) = [](core::Input&) {};
  /// Before the database executes it.
  void (*settle)(SettleRequest&, testing::Tables&) = [](SettleRequest&, testing::Tables&) {};
  void (*release)(std::vector<Lease>&) = [](std::vector<Lease>&) {};
  void (*owed)(OwedRequest&) = [](OwedRequest&) {};
  void (*purge)(const PurgeRequest&, testing::Tables&) = [](const PurgeRequest&, testing::Tables&) {
  };
};

[[nodiscard]] std::span<const Mutant> all_mutants();
/// Returns those that need owed events or route leases.
[[nodiscard]] std::span<const Mutant> route_mutants();
/// Returns those that need routes with different filters.
[[nodiscard]] std::span<const Mutant> filter_mutants();

/// Requires: `name` is that of a mutant, or empty for none.
[[nodiscard]] const Mutant& mutant_named(std::string_view name);

}  // namespace postrider::simulation
