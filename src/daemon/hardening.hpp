#pragma once
/// \file
/// Keeps this process's secrets from other users of the host and from core dumps.

#include <span>

#include "cli/session.hpp"
#include "observe/log.hpp"

namespace postrider::cli {

/// Overwrites arguments that hold a password, which `ps` would show. Requires: they are parsed.
void conceal_passwords(std::span<char*> arguments);

/// For relay, worker and serve: no core dumps, and no access to memory or environment for other
/// processes of the same user, unless `security.core_dumps` is set. SIGPIPE is ignored.
///
/// Errors: `config_invalid` under `security.strict`, for what `log_exposure` warns of.
[[nodiscard]] Result<void> harden_process(const Session& session);

/// Warns of running as root, and of secret files that everybody may read.
void log_exposure(const Session& session, observe::Log& log);

}  // namespace postrider::cli
