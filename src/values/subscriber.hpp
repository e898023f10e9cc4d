#pragma once
/// \file
/// A *subscriber* is a job route that is named after its job. See docs/internals/subscribers.md.

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include <postrider/route.hpp>

namespace postrider {

/// All subscribers are stored under this owner, because a job's name is its whole identity.
inline constexpr const char* subscribers_owner = "subscribers";
inline constexpr std::string_view subscriber_prefix = "subscriber.";

[[nodiscard]] std::string subscriber_route_name(const std::string& job);
[[nodiscard]] bool is_subscriber(const Route& route);
[[nodiscard]] bool is_subscriber(const Job& job);

/// Returns the receipt of a subscriber's job, without its hash. It names only the job's id, so it
/// still counts after the job has got another name or queue.
[[nodiscard]] std::optional<TaskReceipt> subscriber_receipt(const Job& job);

/// This much of a subscriber's key fits behind any name, so a rename cuts it at the same place.
inline constexpr std::size_t max_own_key_bytes = 190;
/// A serial key that begins with this belongs to the subscriber alone, and follows its name.
[[nodiscard]] std::string own_key_prefix(const std::string& route);
[[nodiscard]] std::string renamed_key(const std::string& key, const std::string& former_route,
                                      const std::string& route);

/// Tells whether two definitions make their jobs under the same name and in the same queue.
[[nodiscard]] bool are_placed_alike(const Route& one, const Route& other);
/// Returns `route` with the name of `model`. A subscriber also gets its job and its queue.
[[nodiscard]] Route placed_like(Route route, const Route& model);

}  // namespace postrider
