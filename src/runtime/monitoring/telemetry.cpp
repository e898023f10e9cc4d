#include "runtime/monitoring/telemetry.hpp"

#include <utility>

#include <fmt/format.h>

#include "config/secret_files.hpp"
#include "observe/tracing.hpp"
#include "registry/registry.hpp"
#include "registry/rotation.hpp"
#include "runtime/monitoring/service_reporter.hpp"

namespace postrider::runtime {
namespace {

/// OTLP/HTTP allows a retry only after 429, 502, 503 and 504.
std::vector<std::string> otlp_statuses() {
  return {"3xx=rejected", "4xx=rejected", "5xx=rejected", "429=throttled",
          "502=unknown",  "503=unknown",  "504=unknown"};
}

/// An alert is repeated unless the request itself is at fault, which would hold up all later ones.
std::vector<std::string> alert_statuses() {
  return {"400=rejected", "413=rejected", "422=rejected"};
}

Result<registry::Destination> collector_of(const config::CollectorSettings& settings,
                                           std::vector<std::string> statuses = {}) {
  registry::DestinationOptions options;
  options.values["routes.http.headers"] = settings.headers;
  options.values["routes.http.ca_file"] = settings.ca_file;
  // Collectors usually run on the same host or network, and only the operator names them.
  options.values["routes.http.plain_http"] = true;
  options.values["routes.http.allow"] = std::vector<std::string>{"0.0.0.0/0", "::/0"};
  options.values["routes.http.statuses"] = std::move(statuses);
  return registry::find_destination(settings.url, options);
}

// The message does not quote the URL: the path of a chat's webhook is its secret.
Result<void> check_collector(std::string_view section, const config::CollectorSettings& settings) {
  if (settings.url.empty()) return {};
  if (settings.url.starts_with("http://") || settings.url.starts_with("https://")) {
    const auto found = collector_of(settings);
    if (found) return {};
    if (found.error().code == ErrorCode::unsupported) return found.error();
  }
  return Error{ErrorCode::config_invalid, Disposition::stop,
               fmt::format("[{}] cannot be used. Write url as http(s)://HOST/PATH without user and "
                           "password, and each of headers as \"Name: value\".",
                           section),
               "config", ""};
}

/// `section` is "alerts" or "tracing". Its secret files are read again when they change.
std::shared_ptr<observe::Exporter> exporter_to(const config::Settings& settings,
                                               const std::string& section,
                                               const std::vector<std::string>& statuses,
                                               observe::ExporterOptions options,
                                               observe::Log& log) {
  const auto collector_in = [section](const config::Settings& from) {
    return section == "alerts" ? from.alerts.hook : from.tracing.collector;
  };
  if (collector_in(settings).url.empty()) return nullptr;
  const auto remake = [=]() -> Result<std::unique_ptr<Publisher>> {
    const auto now = config::reread(settings, section);
    if (!now) return now.error();
    const auto found = collector_of(collector_in(*now), statuses);
    if (!found) return found.error();
    return found->publisher();
  };
  auto publisher = collector_of(collector_in(settings), statuses).value().publisher();
  return std::make_shared<observe::Exporter>(
      registry::with_rotation(std::move(publisher), config::files_of(settings, section), remake),
      std::move(options), log);
}

}  // namespace

Result<void> check_telemetry(const config::Settings& settings) {
  if (auto usable = check_collector("alerts", settings.alerts.hook); !usable) return usable;
  return check_collector("tracing", settings.tracing.collector);
}

Telemetry::Telemetry(const config::Settings& settings, observe::Log& log,
                     observe::ServiceFailures& failures)
    : log_(log),
      all_events_(settings.tracing.all_events),
      alerts_(exporter_to(settings, "alerts", alert_statuses(), {.name = "alerts"}, log)),
      spans_(exporter_to(settings, "tracing", otlp_statuses(),
                         observe::otlp_options(settings.tracing.service_name), log)),
      exporters_(system_clock(), service_reporter(log, failures)) {}

void Telemetry::notice(const Notice& notice) {
  if (notice.kind != NoticeKind::delivery_failed) return observe::LogObserver(log_).notice(notice);
  alert(severity_of(notice.kind), to_string(notice.kind), observe::fields_of(notice));
}

void Telemetry::alert(Severity severity, std::string_view kind, observe::Fields fields) {
  log_.write(severity, kind, fields);
  if (!alerts_) return;
  fields = log_.with_store(std::move(fields));
  const auto now = system_clock().wall();
  // `text` is what the incoming webhooks of chats show.
  fields.emplace_back("text", format_line(observe::LineFormat::text, now, severity, kind, fields));
  alerts_->add(format_line(observe::LineFormat::json, now, severity, kind, fields));
}

std::unique_ptr<Publisher> Telemetry::traced(std::unique_ptr<Publisher> publisher,
                                             const std::string& route) {
  if (!spans_ || !publisher) return publisher;
  return observe::traced(std::move(publisher), route, all_events_, *spans_);
}

}  // namespace postrider::runtime
