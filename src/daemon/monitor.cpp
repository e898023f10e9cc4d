#include "daemon/monitor.hpp"

#include <algorithm>
#include <deque>
#include <utility>

#include <fmt/format.h>

#include "runtime/stores/store_metrics.hpp"

namespace postrider::cli {
namespace {

admin::Response probe_response(std::optional<std::string_view> trouble) {
  return {trouble ? 503U : 200U, "text/plain", std::string(trouble.value_or("ok")) + "\n"};
}

}  // namespace

void Monitor::sample(const Session& session, bool decides_readiness) {
  sampling_.decides_readiness = decides_readiness;
  sampler_ = only_->follow(session);
}

void Monitor::follow(const Session& session) {
  if (sampler_) only_->follow(session);
}

void Monitor::expect_stores(bool decides_readiness) {
  sampling_.decides_readiness = decides_readiness;
  samples_stores_ = true;
  expect_unsampled_stores();
}

void Monitor::expect_unsampled_stores() {
  remove_store(std::exchange(only_, nullptr)->name());
}

Monitor::Store Monitor::add_store(const std::string& name) {
  const MutexLock lock(mutex_);
  auto& store = stores_[name];
  if (!store) store = std::make_shared<StoreMonitor>(name, stall_after_, sampling_);
  sampling_.stores.count = static_cast<int>(stores_.size());
  return store;
}

void Monitor::remove_store(const std::string& name) {
  const auto store = find_store(name);
  if (store && store->session()) store->sampler().retire();
  const MutexLock lock(mutex_);
  stores_.erase(name);
  sampling_.stores.count = static_cast<int>(stores_.size());
}

Monitor::Store Monitor::find_store(const std::string& name) const {
  const MutexLock lock(mutex_);
  const auto found = stores_.find(name);
  return found == stores_.end() ? nullptr : found->second;
}

std::vector<Monitor::Store> Monitor::stores() const {
  const MutexLock lock(mutex_);
  std::vector<Store> all;
  all.reserve(stores_.size());
  for (const auto& [name, store] : stores_)
    all.push_back(store);
  return all;
}

void Monitor::set_discovery_error(std::string error) {
  const MutexLock lock(mutex_);
  discovery_error_ = std::move(error);
}

std::optional<std::string> Monitor::discovery_error() const {
  const MutexLock lock(mutex_);
  return discovery_error_;
}

void Monitor::keep_history() {
  sampling_.keeps_history = true;
  for (const auto& store : stores()) {
    if (store->session()) store->sampler().keep_history();
  }
}

std::vector<std::pair<Monitor::Store, observe::Sampler::Snapshot>> Monitor::latest_samples() const {
  std::vector<std::pair<Store, observe::Sampler::Snapshot>> samples;
  for (const auto& store : stores()) {
    if (store->session()) store->sampler().watch();
    samples.emplace_back(store, observe::Sampler::Snapshot());
  }
  for (auto& [store, latest] : samples) {
    if (store->session()) latest = store->sampler().latest();
  }
  return samples;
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
  is_stopping_ = true;
  if (only_) only_->health().stopping();
  if (systemd_) systemd_->stopping();
}

bool Monitor::live() const {
  const auto all = stores();
  return all.empty() || std::ranges::any_of(all, &StoreMonitor::live);
}

std::optional<std::string_view> Monitor::not_ready() const {
  if (only_) return only_->not_ready();
  if (is_stopping_) return "stopping";
  const auto listing = discovery_error();
  if (!listing) return "starting";
  const auto all = stores();
  const auto is_ready = [](const Store& store) { return !store->not_ready(); };
  if (all.empty() ? listing->empty() : std::ranges::any_of(all, is_ready)) return std::nullopt;
  return "no store is ready";
}

// Probes need no token, so they answer for a store that the caller names, but list none.
std::optional<admin::Response> Monitor::probe(const admin::Request& request) const {
  if (request.method != "GET" || (request.path != "/readyz" && request.path != "/healthz"))
    return std::nullopt;
  const auto answer = [&](const Probes& subject) {
    if (request.path == "/readyz") return probe_response(subject.not_ready());
    return subject.live() ? probe_response(std::nullopt) : probe_response("stalled");
  };
  constexpr std::string_view parameter = "store=";
  if (only_ || !request.query.starts_with(parameter)) return answer(*this);
  const auto store = find_store(request.query.substr(parameter.size()));
  return store ? answer(*store) : admin::problem(404, "There is no store of this name.");
}

std::string Monitor::metrics_text() const {
  std::deque<observe::Metrics> gauges(1);
  std::vector<std::pair<std::string, const observe::Metrics*>> sets{{"", &gauges.front()}};
  if (!only_) gauges.front().set(runtime::stores_listed, discovery_error() == "");
  const auto samples = latest_samples();
  for (const auto& [store, latest] : samples) {
    auto& own = gauges.emplace_back();
    if (!only_) own.set(runtime::store_ready, !store->not_ready());
    if (samples_stores_ || sampler_) observe::add_gauges(latest.sample, own);
    sets.emplace_back(store->name(), &store->metrics());
    sets.emplace_back(store->name(), &own);
  }
  return observe::Metrics::text_of(sets);
}

admin::Deferred Monitor::scrape() {
  const auto make = [this] {
    return admin::Response{200, "text/plain; version=0.0.4; charset=utf-8", metrics_text()};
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
