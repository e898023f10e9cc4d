#include "registry/runners.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

// Set by CMake for what this build holds.
#ifndef POSTRIDER_REGISTRY_EXEC
#define POSTRIDER_REGISTRY_EXEC 0
#endif
#ifndef POSTRIDER_REGISTRY_HTTP
#define POSTRIDER_REGISTRY_HTTP 0
#endif

namespace postrider::registry {
namespace {

[[maybe_unused]] Error cannot_run(const std::vector<std::string>& faults) {
  return {ErrorCode::config_invalid, Disposition::stop, fmt::format("{}", fmt::join(faults, " ")),
          "registry", ""};
}

[[maybe_unused]] Error not_built(std::string_view option, std::string_view other) {
  return {ErrorCode::unsupported, Disposition::stop,
          fmt::format("this postrider was built without {}. Give {} instead, or install a build "
                      "that has it.",
                      option, other),
          "registry", ""};
}

Result<JobRunnerFactory> exec_runner([[maybe_unused]] const RunnerChoice& choice) {
#if POSTRIDER_REGISTRY_EXEC
  ExecOptions options;
  options.command = choice.exec;
  options.slots = choice.slots;
  options.environment = choice.exec_environment;
  options.withheld = choice.exec_withheld;
  options.output = choice.exec_output;
  options.excerpts = choice.exec_excerpts;
  options.retry_all = choice.exec_retry_all;
  if (const auto faults = validate(options); !faults.empty()) return cannot_run(faults);
  if (auto found = check_program(options); !found) return found.error();
  return JobRunnerFactory([options](AttemptDesk&) -> Result<std::unique_ptr<JobRunner>> {
    return make_exec_runner(options);
  });
#else
  return not_built("--exec", "--http URL");
#endif
}

Result<JobRunnerFactory> stdio_runner([[maybe_unused]] const RunnerChoice& choice) {
#if POSTRIDER_REGISTRY_EXEC
  return JobRunnerFactory([options = choice.stdio_options](AttemptDesk& desk) {
    return make_stdio_runner(options, desk);
  });
#else
  return not_built("--stdio", "--http URL");
#endif
}

Result<JobRunnerFactory> http_runner([[maybe_unused]] const RunnerChoice& choice) {
#if POSTRIDER_REGISTRY_HTTP
  auto options = choice.http_options;
  options.url = choice.http;
  options.slots = choice.slots;
  if (const auto faults = validate(options); !faults.empty()) return cannot_run(faults);
  return JobRunnerFactory([options](AttemptDesk&) -> Result<std::unique_ptr<JobRunner>> {
    return make_http_runner(options);
  });
#else
  return not_built("--http", "--exec CMD");
#endif
}

}  // namespace

std::string_view runner_name(const RunnerChoice& choice) noexcept {
  if (choice.stdio) return "stdio";
  return choice.http.empty() ? "exec" : "http";
}

Result<JobRunnerFactory> find_runner(const RunnerChoice& choice) {
  if (choice.stdio) return stdio_runner(choice);
  return choice.http.empty() ? exec_runner(choice) : http_runner(choice);
}

}  // namespace postrider::registry
