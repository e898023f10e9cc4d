#pragma once
#include <memory>

#include "cli/session.hpp"

namespace postrider::cli {

/// The store's purger; with `retention.archive_file` one that archives first.
[[nodiscard]] std::unique_ptr<Purger> purger_of(const Session& session);

/// Reports to `observe::service_failures()` while `purger` fails for any kind of row.
[[nodiscard]] std::unique_ptr<Purger> reporting_failures(std::unique_ptr<Purger> purger);

}  // namespace postrider::cli
