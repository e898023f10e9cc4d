#pragma once
/// \file
/// Keeps this process's secrets from other users of the host, from core dumps and from its jobs.

#include <span>
#include <string>
#include <vector>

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

/// The environment variables that a job must not inherit.
[[nodiscard]] std::vector<std::string> secret_variables(const config::Loaded& loaded);

}  // namespace postrider::cli
