#pragma once
/// \file
/// From the settings of a route to its destination's options and address.

#include <string>

#include <memory>
#include <postrider/saga.hpp>
#include "config/load.hpp"
#include "registry/registry.hpp"

namespace postrider::runtime {

/// The orchestrator of the sagas that `file` declares.
[[nodiscard]] Result<std::shared_ptr<const Sagas>> load_orchestrator(const std::string& file);

/// `registry::find_destination`, and also `sagas:FILE`, which runs the sagas of that file on
/// `backend`, one transaction per event. The backend is used only once a publisher is made.
[[nodiscard]] Result<registry::Destination> find_route_destination(
    const std::string& url, const registry::DestinationOptions& options,
    const registry::Backend& backend = {});

[[nodiscard]] registry::DestinationOptions options_of(const config::RouteSettings& settings);

/// Returns the address of a route as every viewer may see it. References such as `${NAME}` stay as
/// they were written, because any part of their values may be a secret. `settings` must be an
/// element of `loaded.settings.routes`.
[[nodiscard]] std::string shown_address(const config::Loaded& loaded,
                                        const config::RouteSettings& settings,
                                        const registry::Destination& found);

/// Returns what may be shown of a route's destination, even if its secrets were not looked up.
[[nodiscard]] std::string shown_destination(const Route& route);

/// Returns a digest of where a route's messages go: the server, the path, and the topic or its
/// like. Logins and other options do not count. It is empty if the route has no URL. Version 0.5.0
/// stores only its first part, which leaves out the query and the variables of a webhook.
/// A webhook's digest ends with its variant. See `core::has_target_of`.
[[nodiscard]] std::string destination_digest(const config::RouteSettings& settings);

}  // namespace postrider::runtime
