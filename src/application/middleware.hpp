#pragma once
/// \file
/// Runs the functions of `App::use` around a handler.

#include <functional>
#include <span>

#include <postrider/app.hpp>

namespace postrider::app_parts {

/// The first function is the outermost. The handler's outcome or exception counts, unless one of
/// the functions throws.
[[nodiscard]] JobOutcome call_through(std::span<const Middleware> chain, const HandlerInfo& info,
                                      const std::function<JobOutcome()>& handler);

}  // namespace postrider::app_parts
