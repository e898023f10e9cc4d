#pragma once
/// \file
/// Compares the backlog with the limits of [alerts] while a relay runs.

#include <cstdint>
#include <stop_token>
#include <thread>

#include "daemon/telemetry.hpp"
#include "observe/sampler.hpp"

namespace postrider::cli {

/// Unrouted events and due deliveries.
[[nodiscard]] std::int64_t backlog_of(const Status& status);

/// Raises one alert each time the backlog reaches another level, until the thread is destroyed.
/// Without limits there is no thread. Ownership: borrows all three.
[[nodiscard]] std::jthread watch_backlog(const config::Settings& settings,
                                         observe::Sampler& sampler, Telemetry& telemetry);

}  // namespace postrider::cli
