#include "daemon/monitor.hpp"

#include <functional>
#include <utility>

#include <fmt/format.h>

#include "cli/feature.hpp"

namespace postrider::cli {
namespace {

admin::Response probe_response(std::optional<std::string_view> trouble) {
  return {trouble ? 503U : 200U, "text/plain", std::string(trouble.value_or("ok")) + "\n"};
}

}  // namespace

void Monitor::sample(const Session& session, bool decides_readiness) {
  follow(session);
  const auto& settings = session.settings();
  const observe::SamplerOptions options{settings.metrics.sample_interval,
                                        settings.relay.store_timeout,
                                        decides_readiness ? &health_ : nullptr,
                                        session.backend().table_reader(),
                                        &metrics_,
                                        std::bind_front(&Monitor::add_feature_figures, this)};
  sampler_ = std::make_shared<observe::Sampler>(
      session.backend().operations(), session.backend().job_operations(), options, system_clock());
}

void Monitor::follow(const Session& session) {
  auto sampled = std::make_shared<const Sampled>(Sampled{session.settings(), session.backend()});
  const MutexLock lock(mutex_);
  sampled_ = std::move(sampled);
}

void Monitor::add_feature_figures(const std::shared_ptr<TableReader>& tables, Deadline deadline,
                                  observe::Sample& sample) {
  const auto sampled = [this] {
    const MutexLock lock(mutex_);
    return sampled_;
  }();
  for (const auto& feature : features()) {
    if (feature.add_to_sample != nullptr)
      feature.add_to_sample({sampled->settings, sampled->backend, tables, deadline}, sample);
  }
}

Result<void> Monitor::start(const std::string& listen, const config::Settings& settings) {
  if (auto usable = check_metrics_address(listen, settings); !usable) return usable;
  if (listen != "off") {
    if (auto done = serve(admin::parse_listen_address(listen).value(), settings); !done)
      return done;
  }
  return services_.start(service::Services{sampler_, systemd_});
}

Result<void> Monitor::serve(const admin::ListenAddress& address, const config::Settings& settings) {
  const bool guarded = !address.loopback && !settings.metrics.anonymous;
  admin::ServerOptions options{address};
  if (guarded) {
    const auto tokens = tokens_of(settings.admin);
    if (!tokens) return tokens.error();
    control_access({settings.admin.hosts, *tokens});
    options.certificate_file = settings.admin.certificate_file;
    options.key_file = settings.admin.key_file;
  }
  auto server = admin::serve(
      options, [this, guarded](const admin::Request& request) { return reply(request, guarded); });
  if (!server) return server.error();
  server_ = std::move(*server);
  return {};
}

void Monitor::control_access(const admin::AccessControl& access) {
  const MutexLock lock(mutex_);
  access_ = access;
}

admin::Reply Monitor::reply(const admin::Request& request, bool needs_token) {
  if (auto response = probe(request)) return *std::move(response);
  if (request.method != "GET" || request.path != "/metrics")
    return admin::problem(404, "Only /metrics, /healthz and /readyz are served here.");
  if (!needs_token) return scrape();
  const MutexLock lock(mutex_);
  auto verdict = access_->authorize(request, admin::Role::view, system_clock().wall());
  if (auto* refusal = std::get_if<admin::Response>(&verdict)) return std::move(*refusal);
  return scrape();
}

void Monitor::stopping() {
  health_.stopping();
  if (systemd_) systemd_->stopping();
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

Result<std::vector<admin::TokenEntry>> tokens_of(const config::AdminSettings& settings) {
  std::vector<admin::TokenEntry> tokens;
  for (const auto& text : settings.tokens) {
    auto entry = admin::parse_token_entry(text);
    if (!entry) {  // not quoted: it may be a token itself
      return admin::config_error(
          fmt::format("entry {} of admin.tokens is not NAME:ROLE:SHA256[:EXPIRY]. Create one with "
                      "`postrider token`.",
                      tokens.size() + 1));
    }
    tokens.push_back(*std::move(entry));
  }
  return tokens;
}

Result<void> check_metrics_address(const std::string& listen, const config::Settings& settings) {
  if (listen == "off") return {};
  const auto address = admin::parse_listen_address(listen);
  if (!address) return address.error();
  if (address->loopback || settings.metrics.anonymous || !settings.admin.tokens.empty()) return {};
  return admin::config_error(
      fmt::format("metrics at {} are reachable from the network, which needs a token. Set "
                  "admin.tokens, or metrics.anonymous = true on a network that you trust.",
                  listen));
}

}  // namespace postrider::cli
