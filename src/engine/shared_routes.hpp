#pragma once
/// \file
/// How a bare `Relay`, which stores no routes itself, follows those that others have stored.

#include <functional>
#include <string>
#include <vector>

#include <postrider/result.hpp>
#include <postrider/store_values.hpp>

namespace postrider::engine {

/// Adds the stored routes to the grant if its leases differ from `known`, and updates those.
/// `read` is `Store::stored_routes`.
[[nodiscard]] Result<void> share_stored_routes(const std::function<Result<std::string>()>& read,
                                               LeaseGrant& grant, std::vector<Lease>& known);

}  // namespace postrider::engine
