#pragma once
#include <memory>

#include "observe/log.hpp"
#include "runtime/integrity/parts.hpp"
#include "runtime/session/session.hpp"

namespace postrider::runtime {

/// The store's purger; with `retention.archive_file` one that archives first.
[[nodiscard]] std::unique_ptr<Purger> purger_of(const Session& session, integrity::OnKept on_kept);
/// The same for a daemon, which logs a warning if events have to be kept. Ownership: borrows `log`.
[[nodiscard]] std::unique_ptr<Purger> purger_of(const Session& session, observe::Log& log);

/// Reports to `failures` while `purger` fails for any kind of row.
[[nodiscard]] std::unique_ptr<Purger> reporting_failures(std::unique_ptr<Purger> purger,
                                                         observe::ServiceFailures& failures);

}  // namespace postrider::runtime
