#pragma once
/// \file
/// What a relay or worker pushes out about itself: log lines, alerts and spans.

#include <memory>
#include <string>
#include <string_view>

#include "config/settings.hpp"
#include "observe/exporter.hpp"
#include "observe/log.hpp"
#include "observe/service_failures.hpp"
#include "service/runner.hpp"

namespace postrider::runtime {

/// Whether [alerts] and [tracing] can be used. Errors: `config_invalid`, `unsupported`.
[[nodiscard]] Result<void> check_telemetry(const config::Settings& settings);

/// Logs every notice, and calls the alert hook once for each dead letter.
///
/// Ownership: borrows the log; outlives what `traced` returns. Thread safety: any thread.
class Telemetry final : public Observer {
 public:
  /// Requires: `check_telemetry(settings)` has passed.
  Telemetry(const config::Settings& settings, observe::Log& log,
            observe::ServiceFailures& failures);

  /// Starts the exporters. They have a runner of their own, so that they stop last and send what
  /// other services report as they stop.
  [[nodiscard]] Result<void> start() {
    return exporters_.start(service::Services{alerts_, spans_});
  }

  void notice(const Notice& notice) override;
  /// Logs a record and sends it to the hook.
  void alert(Severity severity, std::string_view kind, observe::Fields fields);
  /// `publisher` itself when tracing is off or it is null.
  [[nodiscard]] std::unique_ptr<Publisher> traced(std::unique_ptr<Publisher> publisher,
                                                  const std::string& route);

 private:
  observe::Log& log_;
  const bool all_events_;
  const std::shared_ptr<observe::Exporter> alerts_;  // null when off
  const std::shared_ptr<observe::Exporter> spans_;   // the same
  service::Runner exporters_;
};

}  // namespace postrider::runtime
