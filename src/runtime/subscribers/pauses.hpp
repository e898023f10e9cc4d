#pragma once
/// \file
/// Tells a worker which subscribers an operator has paused.

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "runtime/session/session.hpp"

namespace postrider::runtime {

/// The function returns the paused routes, or nothing if they cannot be read within `timeout`. It
/// connects at its first call. Ownership: it borrows the session.
[[nodiscard]] std::function<std::optional<std::vector<std::string>>()> pause_reader(
    const Session& session, milliseconds timeout);

}  // namespace postrider::runtime
