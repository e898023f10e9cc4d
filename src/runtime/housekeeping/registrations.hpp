#pragma once
/// \file
/// The table `outbox_housekeeping`, in which each configuration registers its settings and the work
/// that its processes do.

#include <optional>
#include <string>
#include <vector>

#include "config/load.hpp"
#include "core/housekeeping/housekeeping_plan.hpp"
#include "tables/tables.hpp"

namespace postrider::housekeeping {

struct StoredRegistration {
  std::string id;
  core::Registration settings;
  /// Until when one of its processes is taken to do each kind of work.
  std::optional<Timestamp> recovers_until;
  std::optional<Timestamp> fires_until;
  std::optional<Timestamp> purges_until;
};

/// Returns what a process of this kind registers.
[[nodiscard]] core::Registration registration_of(const config::Loaded& loaded,
                                                 core::ProcessKind kind);
/// Returns a hash of the settings and this build's version, which is the key of their row.
[[nodiscard]] std::string id_of(const core::Registration& registration);

/// Returns the state without its registrations.
[[nodiscard]] Result<core::HousekeepingState> read_leases(Tables& tables);
[[nodiscard]] Result<std::vector<StoredRegistration>> read_registrations(Tables& tables);

/// Stores `own` as live until `until`, deletes the registrations that it supersedes, and returns
/// those that are left, including its own.
[[nodiscard]] Result<std::vector<StoredRegistration>> renew_registration(
    Tables& tables, const core::Registration& own, Timestamp now, Timestamp until);

}  // namespace postrider::housekeeping
