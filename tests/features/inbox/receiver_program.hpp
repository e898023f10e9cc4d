#pragma once
/// \file
/// The body of the process that the suite of consumers starts and kills.

#include <memory>

#include <postrider/consumer.hpp>

namespace postrider::testing {

/// Runs a receiver on `consumer` as the suite's environment variables say. Returns the exit code.
[[nodiscard]] int run_receiver_program(std::unique_ptr<Consumer> consumer);

}  // namespace postrider::testing
