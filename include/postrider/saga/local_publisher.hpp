#pragma once
/// \file
/// A destination inside the process: lets a route of the relay feed sagas and participants without
/// a broker, with the route's retries and dead letters.

#include <functional>
#include <memory>

#include <postrider/publisher.hpp>

namespace postrider {

/// Handles one event in a transaction of its own. It is called on the route's thread, and cannot
/// be interrupted: it has to return by the deadline.
using LocalHandler = std::function<Result<void>(const Event&, Deadline)>;

/// Success confirms an event, and an error with the disposition `reject` makes it a dead letter.
/// An unavailable or misconfigured database pauses the route. Any other error, and an exception,
/// uses one attempt.
[[nodiscard]] std::unique_ptr<Publisher> make_local_publisher(LocalHandler handler);

}  // namespace postrider
