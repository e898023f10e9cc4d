#pragma once
/// \file
/// The gauges that only a process with many stores has.

#include "observe/metrics.hpp"

namespace postrider::runtime {

inline constexpr observe::Metric store_ready{
    "postrider_store_ready", "1 if this process serves the store, and otherwise 0."};
inline constexpr observe::Metric stores_listed{
    "postrider_store_discovery_success",
    "1 if the last attempt to list the stores succeeded, and otherwise 0."};

}  // namespace postrider::runtime
