#pragma once
/// \file
/// What the commands of the tree are made of: bounds, and options that many of them have.

#include <cstdint>
#include <set>
#include <string>

#include <CLI/CLI.hpp>

#include "cli/options.hpp"

namespace postrider::cli {

/// Without CLI11's own description of the bounds, which the help says in words.
[[nodiscard]] CLI::Validator between(std::int64_t least, std::int64_t most);
[[nodiscard]] CLI::Validator one_of(const std::set<std::string>& words);

CLI::App* command(CLI::App& parent, const std::string& name, const std::string& purpose,
                  const std::string& examples);

void add_database(CLI::App& app, DatabaseOptions& options);
void add_format(CLI::App& app, bool& json);
void add_operator(CLI::App& app, std::string& reason, std::string& name);
/// Adds --since and --until. `what` names the time that they apply to, such as "Written".
void add_time_window(CLI::App& app, std::string& since, std::string& until,
                     const std::string& what);
/// `--exec`, `--http`, `--stdio` with their options, and those of the log.
void add_handler_options(CLI::App& app, WorkerCommandOptions& chosen);

/// `serve`, `token`, `audit` and `top`.
void add_admin_commands(CLI::App& app, Options& options);
/// `replay`.
void add_replay_commands(CLI::App& app, Options& options);
/// `events` and `deliveries`.
void add_event_commands(CLI::App& app, Options& options);
/// `test` below `route`, and `excerpts` below `events`.
void add_route_test_command(CLI::App& route, Options& options);
void add_excerpts_command(CLI::App& events, Options& options);
/// `source`.
void add_source_commands(CLI::App& app, Options& options);
/// `receive` and `inbox`.
void add_inbox_commands(CLI::App& app, Options& options);
/// `job`, `queue`, `worker` and `attempt`.
void add_job_commands(CLI::App& app, Options& options);
/// `saga` and `flow`.
void add_saga_commands(CLI::App& app, Options& options);
/// `schedule`.
void add_schedule_commands(CLI::App& app, Options& options);
/// `verify`.
void add_verify_command(CLI::App& app, Options& options);

}  // namespace postrider::cli
