#pragma once
/// \file
/// An API request is a command line: parsed, checked and run by the same code, in this process.

#include "admin/http.hpp"
#include "cli/api_endpoints.hpp"
#include "cli/session.hpp"

namespace postrider::cli {

/// Runs the endpoint's command in the name of `principal`, with the settings of `session`.
///
/// Requires: the path fits the endpoint, and the request is authorized.
/// Blocking: as the command, on database connections of its own. Thread safety: any thread.
[[nodiscard]] admin::Response call_command(const Endpoint& endpoint, const admin::Request& request,
                                           const admin::Principal& principal,
                                           const Session& session);

/// Records a call of the API whose command names no operator. Call it before the command, so that
/// nothing is done unrecorded.
[[nodiscard]] CliResult<void> record_api_call(const std::string& action, const std::string& object,
                                              const Invocation& call, Console& console);

}  // namespace postrider::cli
