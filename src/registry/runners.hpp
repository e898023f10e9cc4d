#pragma once
/// \file
/// From what a worker is told to what runs its jobs.
///
/// Thread safety: functions without state.

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include <postrider/result.hpp>
#include <postrider/runner/exec.hpp>
#include <postrider/worker.hpp>

#include "runner/common/http_runner.hpp"
#include "runner/stdio/stdio_runner.hpp"

namespace postrider::registry {

/// One of a command per attempt, a URL and a long-lived handler.
struct RunnerChoice {
  std::vector<std::string> exec;
  ExecOutput exec_output = ExecOutput::discard;
  std::map<std::string, std::string> exec_environment;  ///< added to that of the command
  std::string http;
  std::size_t slots = 10;
  std::vector<std::string> exec_withheld = {};  ///< variables that the command does not inherit
  HttpRunnerOptions http_options = {};          ///< without `url` and `slots`
  bool exec_retry_all = false;
  bool stdio = false;
  StdioOptions stdio_options = {};
  bool exec_excerpts = false;
};

/// "exec", "http" or "stdio".
[[nodiscard]] std::string_view runner_name(const RunnerChoice& choice) noexcept;

/// Errors: `config_invalid` for what cannot be run, `unsupported` when this build lacks it.
[[nodiscard]] Result<JobRunnerFactory> find_runner(const RunnerChoice& choice);

}  // namespace postrider::registry
