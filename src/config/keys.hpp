#pragma once
/// \file
/// The table of everything that can be set: read by the loader, by the messages and by the
/// generator of docs/reference/configuration.md.

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "config/settings.hpp"
#include "config/spec/key_spec.hpp"

namespace postrider::config {

/// What a key sets. `route` and `schedule` are there for keys of these only.
struct Target {
  Settings* settings = nullptr;
  RouteSettings* route = nullptr;
  ScheduleSettings* schedule = nullptr;
};

struct Key : KeySpec {
  std::function<void(const Target&, const Checked&)> set;
};

[[nodiscard]] const std::vector<Key>& all_keys();
[[nodiscard]] const Key* find_key(std::string_view section, std::string_view name);
[[nodiscard]] bool is_section(std::string_view section);

/// Whether `key`, one of a route, may be given on `route`.
[[nodiscard]] bool applies(const Key& key, const Route& route) noexcept;
/// What `key` is on `route` when it is left out, as it would be written.
[[nodiscard]] std::string default_text(const Key& key, const Route& route);

/// "relay.batch"; "store" at the top of the file.
[[nodiscard]] std::string full_name(const Key& key);
/// POSTRIDER_RELAY_BATCH; empty for keys of a route or schedule, which the environment cannot name.
[[nodiscard]] std::string environment_name(const Key& key);
/// POSTRIDER_ROUTE_AMQP_EXCHANGE: the variable that sets `key` on the route of POSTRIDER_TO. Empty
/// for a key that this route cannot have.
[[nodiscard]] std::string route_environment_name(const Key& key);
/// What stands in the place of a secret.
inline constexpr std::string_view secret_mask = "***";
/// A value as the file would have it, except that literals of a `secret` key are masked. Requires:
/// it was checked for `key`.
[[nodiscard]] std::string value_text(const Key& key, const Checked& value);
/// What may be given, for messages and documents: "1 to 10000", "100ms to 1h", "halt, skip, stop".
[[nodiscard]] std::string range_text(const Key& key);

}  // namespace postrider::config
