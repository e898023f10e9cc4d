#pragma once
/// \file
/// What the configuration says about the log, and what the log says about the configuration.

#include <string>
#include "observe/log.hpp"
#include "runtime/session/session.hpp"

namespace postrider::runtime {

[[nodiscard]] observe::LogOptions log_options(const config::Settings& settings, Severity level,
                                              bool is_terminal);

[[nodiscard]] std::string one_line_of(const Finding& finding);

/// Logs what loading the configuration has warned about.
void log_configuration_warnings(const Session& session, observe::Log& log);

}  // namespace postrider::runtime
