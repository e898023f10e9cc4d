#pragma once
#include <memory>

#include "runtime/session/session.hpp"

namespace postrider::runtime {

/// The store's purger; with `retention.archive_file` one that archives first.
[[nodiscard]] std::unique_ptr<Purger> purger_of(const Session& session);

/// Reports to `failures` while `purger` fails for any kind of row.
[[nodiscard]] std::unique_ptr<Purger> reporting_failures(std::unique_ptr<Purger> purger,
                                                         observe::ServiceFailures& failures);

}  // namespace postrider::runtime
