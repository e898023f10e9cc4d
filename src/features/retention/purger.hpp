#pragma once
#include <memory>

#include "cli/session.hpp"

namespace postrider::cli {

/// The store's purger; with `retention.archive_file` one that archives first.
[[nodiscard]] std::unique_ptr<Purger> purger_of(const Session& session);

}  // namespace postrider::cli
