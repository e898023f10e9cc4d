#include "runtime/session/session.hpp"

#include <fmt/format.h>
#include <unistd.h>
#include <cstdlib>
#include <filesystem>
#include <vector>
#include "base/system.hpp"
#include "config/secret_files.hpp"

namespace postrider::runtime {

namespace {

constexpr std::string_view default_file = "postrider.toml";

std::optional<std::string> config_path(const std::string& given) {
  if (!given.empty()) return given;
  if (auto named = environment("POSTRIDER_CONFIG"); named && !named->empty()) return named;
  if (std::filesystem::exists(default_file)) return std::string(default_file);
  return std::nullopt;
}

// The first setting that `backend` does not support, and what it requires; empty if there is none.
std::string_view unmet_requirement(const config::Settings& settings,
                                   const registry::Backend& backend) {
  if (backend.relay_store) return "";
  const auto source = settings.read.source;
  const bool lacks_waker = source == EventSource::notify && !backend.waker;
  if (lacks_waker) return "relay.source requires PostgreSQL or SQLite";
  if (source == EventSource::wal && !backend.log_waker)
    return "relay.source requires PostgreSQL, MySQL or MariaDB";
  if (settings.read.mark != Mark::row) return "relay.mark requires PostgreSQL";
  return settings.relay.share && !backend.roster
             ? "relay.share requires PostgreSQL, MySQL or MariaDB"
             : "";
}

std::vector<std::string> variable_names() {
  std::vector<std::string> names;
  for (char** entry = os::environment(); entry != nullptr && *entry != nullptr; ++entry) {
    const std::string_view text(*entry);
    names.emplace_back(text.substr(0, text.find('=')));
  }
  return names;
}

}  // namespace

std::optional<std::string> environment(std::string_view name) {
  const char* value = std::getenv(std::string(name).c_str());  // NOLINT(concurrency-mt-unsafe)
  if (value == nullptr) return std::nullopt;
  return value;
}

Error config_error(std::string message) {
  return {ErrorCode::config_invalid, Disposition::stop, std::move(message), "config", ""};
}

void Session::read(const std::string& file, config::LoadRequest request) {
  request.path = config_path(file);
  request.environment = environment;
  request.variable_names = variable_names();
  use(config::load(request), request.path);
}

void Session::use(config::Loaded loaded, std::optional<std::string> path) {
  loaded_ = std::move(loaded);
  path_ = std::move(path);
}

Result<void> Session::open_backend(std::shared_ptr<ConnectionPool> pool) {
  if (!pool) pool = make_connection_pool(settings().pool);
  auto backend = registry::open_backend(settings().store, settings().names,
                                        config::store_url_source(settings()), std::move(pool));
  if (!backend) return backend.error();
  backend_ = std::move(backend).value();
  return {};
}

Result<void> Session::check_backend() const {
  const auto unmet = unmet_requirement(settings(), backend());
  if (unmet.empty()) return {};
  return config_error(fmt::format("this value of {}. Remove the key.", unmet));
}

Tables tables_of(const Session& session) {
  return {session.backend().database(), session.settings().relay.store_timeout};
}

}  // namespace postrider::runtime
