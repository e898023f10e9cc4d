#pragma once
/// \file
/// What every comparison of the tables starts from.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/integrity/losses.hpp"
#include "runtime/routes/route_ages.hpp"

namespace postrider::integrity {

/// A row of `outbox_witnesses`. It names one row of another table, or a loss that was accepted.
struct Witness {
  std::string subject;
  std::string name;
  std::int64_t first_seq = 0;
  std::int64_t last_seq = 0;
  std::string item = {};
  std::string detail = {};
  Timestamp noted_at = {};
  bool is_lost = false;
};

inline constexpr std::string_view accepted_prefix = "accepted:";
inline constexpr std::string_view how_to_accept = "`postrider verify --accept-loss --reason TEXT`";

struct Evidence {
  Tables tables;
  Timestamp now = {};
  bool may_read_witnesses = false;
  bool may_read_events = false;  ///< and deliveries
  bool may_read_routes = false;  ///< and owed events
  bool may_read_sagas = false;
  bool has_had_relay = false;
  std::vector<Witness> witnesses = {};

  [[nodiscard]] const Witness* find(std::string_view subject, std::string_view name) const;
  /// `time` is when the item was routed or last written.
  [[nodiscard]] bool is_accepted(std::string_view code, std::string_view name, std::int64_t seq,
                                 Timestamp time) const;
  /// Returns none if the role may not read them.
  [[nodiscard]] Result<runtime::AgedRoutes> read_routes();
  /// The same, but it returns none while work moves between routes.
  [[nodiscard]] Result<runtime::AgedRoutes> read_settled_routes();
  /// Removes the losses that a change of their route can explain.
  [[nodiscard]] Result<void> confirm(Losses& losses);
};

[[nodiscard]] Result<Evidence> read_evidence(const runtime::Session& session, milliseconds timeout);

/// Returns an empty value in place of the error of a table that is missing or not granted.
template <class T>
[[nodiscard]] Result<T> unless_unavailable(Result<T> result) {
  if (result || !is_table_unavailable(result.error())) return result;
  return T();
}

/// Returns the command that gives a route its events from `since` on again.
[[nodiscard]] std::string replay_command(const std::string& route, Timestamp since,
                                         bool makes_jobs);

}  // namespace postrider::integrity
