#pragma once
/// \file
/// The two sides of the benchmark of sagas. Participants answer at once and nothing is relayed, so
/// only the orchestrator's transactions are measured.

#include <cstdint>
#include <functional>
#include <string>

namespace postrider::bench {

inline constexpr int saga_steps = 5;

/// One transaction on a connection of its own: message 0 starts a saga, message n answers step n.
using SagaLane = std::function<void(std::int64_t saga, int message)>;

SagaLane product_lane(const std::string& conninfo);
SagaLane bare_lane(const std::string& conninfo);

}  // namespace postrider::bench
