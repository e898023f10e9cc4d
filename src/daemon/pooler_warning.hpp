#pragma once
#include <thread>

#include "cli/session.hpp"
#include "observe/log.hpp"

namespace postrider::cli {

/// Logs what a relay or a worker does differently if its store is behind a pooler in transaction
/// mode. It finds that out in the background. Ownership: borrows both.
[[nodiscard]] std::jthread warn_of_transaction_pooler(const Session& session, observe::Log& log);

}  // namespace postrider::cli
