#include "cli/monitor.hpp"

#include <utility>

namespace postrider::cli {
namespace {

admin::Response probe_response(std::optional<std::string_view> trouble) {
  return {trouble ? 503U : 200U, "text/plain", std::string(trouble.value_or("ok")) + "\n"};
}

}  // namespace

void Monitor::sample(const Session& session, bool decides_readiness) {
  const auto& settings = session.settings();
  const observe::SamplerOptions options{
      settings.metrics.sample_interval, settings.relay.store_timeout,
      decides_readiness ? &health_ : nullptr, session.backend().table_reader()};
  sampler_ = std::make_unique<observe::Sampler>(session.backend().operations(),
                                                session.backend().job_operations(), options);
}

Result<void> Monitor::start(const std::string& listen) {
  if (listen != "off") {
    const auto address = admin::parse_listen_address(listen);
    if (!address) return address.error();
    auto server = admin::serve({*address}, [this](const admin::Request& request) -> admin::Reply {
      if (auto response = probe(request)) return *std::move(response);
      if (request.method == "GET" && request.path == "/metrics") return scrape();
      return admin::problem(404, "Only /metrics, /healthz and /readyz are served here.");
    });
    if (!server) return server.error();
    server_ = std::move(*server);
  }
  systemd_ = std::make_unique<observe::SystemdNotifier>(health_);
  return {};
}

void Monitor::stopping() {
  health_.stopping();
  systemd_->stopping();
}

std::optional<admin::Response> Monitor::probe(const admin::Request& request) const {
  if (request.method != "GET") return std::nullopt;
  if (request.path == "/readyz") return probe_response(health_.not_ready());
  if (request.path != "/healthz") return std::nullopt;
  return health_.live() ? probe_response(std::nullopt) : probe_response("stalled");
}

admin::Deferred Monitor::scrape() {
  const auto make = [this] {
    auto text = metrics_.text();
    if (sampler_) text += observe::metrics_text(sampler_->snapshot().sample);
    return admin::Response{200, "text/plain; version=0.0.4; charset=utf-8", std::move(text)};
  };
  return {admin::Pool::monitoring, make};
}

observe::LogOptions log_options(const config::Settings& settings, Severity level,
                                const Console& console) {
  const bool text =
      settings.log_format == config::LogFormat::text ||
      (settings.log_format == config::LogFormat::automatic && console.errors_are_terminal());
  return {text ? observe::LineFormat::text : observe::LineFormat::json, level, ""};
}

}  // namespace postrider::cli
