#pragma once
/// \file
/// Runs jobs in a long-lived handler process, which exchanges JSON frames with the worker over a
/// pair of pipes. The contract is docs/internals/handler-protocol.md.

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <postrider/attempt.hpp>
#include <postrider/job_runner.hpp>
#include <postrider/notice.hpp>

// Qt defines this name as a macro.
#pragma push_macro("slots")
#undef slots

namespace postrider {

struct StdioOptions {
  static constexpr std::size_t max_slots = 1000;
  using LogFields = std::vector<std::pair<std::string_view, std::string>>;

  /// The program and its arguments. If it is empty, the handler is the parent of this process, and
  /// is connected to this process's standard input and output.
  std::vector<std::string> command;
  std::map<std::string, std::string> environment;  ///< as in `ExecOptions`
  std::vector<std::string> withheld;               ///< as in `ExecOptions`

  /// The number of concurrent attempts, 1 to `max_slots`. It overrides the handler's wish.
  std::optional<std::size_t> slots;
  std::size_t default_slots = 100;              ///< applies if the handler states no wish either
  std::size_t max_requested_slots = max_slots;  ///< limits the handler's wish
  milliseconds hello_timeout{60'000};

  // These functions are optional, are called from any thread, and must not block.

  /// Receives exceptions of the handler, protocol errors and exits.
  std::function<void(Severity, std::string_view kind, const LogFields&)> log;
  /// Called when the handler asks for a shutdown, or when it was the parent and is gone.
  std::function<void()> request_shutdown;
  /// Returns whether the worker is shutting down.
  std::function<bool()> shutting_down;
  /// Receives the `schedules` of each `hello` as JSON, or an empty string if there are none.
  std::function<void(std::string_view json)> declare_schedules = {};

  /// If it is false, the handler is told not to store the errors of saga steps.
  bool keep_errors = true;
  /// Called before `request_shutdown` if the handler stops because it has had no work.
  std::function<void()> on_idle = {};

  /// The tasks come from many stores, so a handler is refused unless its `hello` says that it keeps
  /// them apart.
  bool needs_stores = false;
  /// With `needs_stores`: all stores have one URL, so a handler may reach them through one pool.
  bool stores_share_database = false;

  /// Receives the `subscribers`, `retired`, `jobs` and `messages` of each `hello` as a JSON object.
  /// Without it, the handler is told that subscribers are not supported.
  std::function<void(std::string_view json)> declare_handlers = {};
};

/// Starts or connects to the handler, and waits for its `hello` or for a shutdown.
///
/// Ownership: borrows `desk`, which must outlive the runner.
/// Requires: SIGCHLD is not ignored.
/// Errors: `config_invalid` if the handler cannot be started or does not speak the protocol.
[[nodiscard]] Result<std::unique_ptr<JobRunner>> make_stdio_runner(StdioOptions options,
                                                                   AttemptDesk& desk);

}  // namespace postrider

#pragma pop_macro("slots")
