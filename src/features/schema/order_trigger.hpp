#pragma once
/// \file
/// The trigger that locks an event's aggregate on MySQL, so that plain SQL keeps the order too. It
/// belongs to no migration, because a server with a binary log lets only a superuser create it.

#include <optional>

#include <postrider/diagnosis.hpp>

#include "runtime/session/session.hpp"

namespace postrider::maintenance {

/// Returns a warning if the store is on MySQL, and this user sees no such trigger.
[[nodiscard]] Result<std::optional<Finding>> find_missing_order_trigger(
    const runtime::Session& session);

/// Creates the trigger if it is missing, and returns that warning if the server does not allow it.
[[nodiscard]] Result<std::optional<Finding>> add_order_trigger(const runtime::Session& session);

}  // namespace postrider::maintenance
