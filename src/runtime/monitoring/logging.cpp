#include "runtime/monitoring/logging.hpp"

#include <fmt/format.h>

namespace postrider::runtime {

observe::LogOptions log_options(const config::Settings& settings, Severity level,
                                bool is_terminal) {
  const bool text = settings.log_format == config::LogFormat::text ||
                    (settings.log_format == config::LogFormat::automatic && is_terminal);
  return {text ? observe::LineFormat::text : observe::LineFormat::json,
          level,
          "",
          settings.log_burst,
          {},
          settings.store_name};
}

std::string one_line_of(const Finding& finding) {
  return fmt::format("{}: {} {}", finding.subject, finding.what, finding.fix);
}

void log_configuration_warnings(const Session& session, observe::Log& log) {
  for (const auto& finding : session.loaded().findings) {
    log.write(finding.severity == FindingSeverity::note ? Severity::info : Severity::warning,
              finding.code, {{"detail", one_line_of(finding)}});
  }
}

}  // namespace postrider::runtime
