#pragma once
/// \file
/// Compares the backlog with the limits of [alerts] while a relay runs.

#include <cstdint>
#include <memory>

#include "observe/sampler.hpp"
#include "runtime/monitoring/telemetry.hpp"
#include "service/service.hpp"

namespace postrider::runtime {

/// Unrouted events and due deliveries.
[[nodiscard]] std::int64_t backlog_of(const Status& status);

/// Raises one alert each time the backlog reaches another level. Without limits it returns null.
/// Ownership: borrows all three.
[[nodiscard]] std::shared_ptr<service::Service> backlog_watch_service(
    const config::Settings& settings, observe::Sampler& sampler, Telemetry& telemetry);

}  // namespace postrider::runtime
