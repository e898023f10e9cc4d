#pragma once
/// \file
/// The table `outbox_housekeeping`, in which each configuration registers its settings and the work
/// that its processes do.

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/saga/store.hpp>

#include "config/load.hpp"
#include "core/housekeeping_plan.hpp"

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
/// Returns a hash of the settings, which is the key of their row.
[[nodiscard]] std::string id_of(const core::Registration& registration);

struct Leases {
  core::HousekeepingState state;  ///< It has no registrations.
  bool has_table = false;
};

/// Runs a statement of housekeeping.sql. Both a transaction and a `TableReader` can.
using Select =
    std::function<Result<std::vector<SqlRow>>(std::string_view name, std::vector<SqlType> columns)>;

[[nodiscard]] Result<Leases> read_leases(const Select& select);
[[nodiscard]] Result<std::vector<StoredRegistration>> read_registrations(const Select& select);

/// Stores `own` as live until `until`, deletes the registrations that it supersedes, and returns
/// those that are left, including its own.
[[nodiscard]] Result<std::vector<core::Registration>> renew_registration(
    SqlSession& session, const core::Registration& own, Timestamp now, Timestamp until);

[[nodiscard]] Select select_in(SqlSession& session);

}  // namespace postrider::housekeeping
