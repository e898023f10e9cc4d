#pragma once
/// \file
/// Notices that a store was replaced by a copy of another while it was being served.

#include "observe/metered.hpp"
#include "runtime/session/session.hpp"

namespace postrider::runtime {

/// Nobody stops the process of all tenants to restore one of them. So among many stores, work is
/// used only if the store is still itself after the read, which costs one query for each batch.
///
/// Ownership: borrows the session. Thread safety: one thread at a time for each copy of the result.
[[nodiscard]] observe::WorkCheck copy_check(const Session& session,
                                            std::function<void()> on_refused = {});

}  // namespace postrider::runtime
