#pragma once
/// \file
/// `--relay`: a looping relay inside the process of a worker or a receiver.

#include <memory>
#include <optional>

#include "cli/console.hpp"
#include "cli/options.hpp"
#include "daemon/handler_options.hpp"
#include "runtime/assembly/runtime.hpp"
#include "service/runner.hpp"

namespace postrider::cli {

class RelayService;

/// Without `--relay` it does nothing. If the relay ends with an error, it stops the process as
/// SIGTERM does.
///
/// Ownership: borrows `console`. Thread safety: `reload` from any thread, between `open` and the
/// destructor.
class HostedRelay {
 public:
  /// Checks the relay's configuration.
  [[nodiscard]] CliResult<void> open(const DatabaseOptions& database, const HandlerOptions& flags,
                                     Console& console);
  [[nodiscard]] bool is_wanted() const { return relay_ != nullptr; }

  [[nodiscard]] Result<void> start();
  /// Starts the services of `host` first. If there is a relay, it does the housekeeping of both.
  [[nodiscard]] Result<void> start_with(runtime::Runtime& host);
  void reload();
  /// Waits for the relay to stop. Returns the exit code of the process, given that of the host.
  [[nodiscard]] ExitCode stop(ExitCode of_host);

 private:
  std::shared_ptr<RelayService> relay_;
  std::optional<service::Runner> runner_;
};

}  // namespace postrider::cli
