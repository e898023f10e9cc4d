#include "cli/session.hpp"

#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>

#include <fmt/format.h>

#include "cli/table.hpp"
#include "config/secret_files.hpp"

namespace postrider::cli {
namespace {

constexpr std::string_view default_file = "postrider.toml";

std::optional<std::string> config_path(const std::string& given) {
  if (!given.empty()) return given;
  if (auto named = environment("POSTRIDER_CONFIG"); named && !named->empty()) return named;
  if (std::filesystem::exists(default_file)) return std::string(default_file);
  return std::nullopt;
}

bool only_flags(const std::vector<config::Problem>& problems) {
  return std::all_of(problems.begin(), problems.end(),
                     [](const auto& problem) { return problem.origin.starts_with("--"); });
}

// The first setting that `backend` does not support; empty when there is none.
std::string_view unsupported_key(const config::Settings& settings,
                                 const registry::Backend& backend) {
  if (backend.relay_store) return "";
  const auto source = settings.read.source;
  const bool lacks_waker = source == EventSource::notify && !backend.waker;
  if (source == EventSource::wal || lacks_waker) return "relay.source";
  if (settings.read.mark != Mark::row) return "relay.mark";
  return settings.relay.share && !backend.roster ? "relay.share" : "";
}

void add_override(std::vector<config::Override>& overrides, const std::string& key,
                  const std::string& value) {
  if (!value.empty()) overrides.push_back({key, value, "--" + key});
}

std::vector<std::string> variable_names() {
  std::vector<std::string> names;
  for (char** entry = environ; entry != nullptr && *entry != nullptr; ++entry) {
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

std::optional<ExitCode> Session::load(Needs needs, Console& console,
                                      std::vector<config::Override> overrides) {
  if (options_->inherited != nullptr) {
    path_ = options_->inherited->path_;
    loaded_ = options_->inherited->loaded_;
    return std::nullopt;
  }
  add_override(overrides, "store", options_->store);
  add_override(overrides, "schema", options_->schema);
  add_override(overrides, "prefix", options_->prefix);
  add_override(overrides, "to", options_->to);
  path_ = config_path(options_->config);
  loaded_ =
      config::load({path_, environment, std::move(overrides), needs == Needs::store_and_routes,
                    needs == Needs::store_and_worker || needs == Needs::store_and_receiver,
                    variable_names(), needs == Needs::store_and_receiver});
  if (needs == Needs::store) print_warnings(console);
  for (const auto& problem : loaded_.problems)
    console.complain(problem.origin, problem.message);
  if (loaded_.problems.empty()) return std::nullopt;
  return only_flags(loaded_.problems) ? ExitCode::usage : ExitCode::config;
}

void Session::print_warnings(Console& console) const {
  for (const auto& finding : loaded_.findings) {
    if (finding.severity == FindingSeverity::note) continue;
    console.note(harmless(fmt::format("postrider: warning: {}: {} {}", finding.subject,
                                      finding.what, finding.fix)) +
                 "\n");
  }
}

std::optional<ExitCode> Session::open(Needs needs, Console& console,
                                      std::vector<config::Override> overrides) {
  if (const auto failed = load(needs, console, std::move(overrides))) return failed;
  if (settings().store.empty()) {
    if (needs != Needs::store) print_warnings(console);  // A misspelt variable may be the cause.
    console.complain(
        "configuration",
        path_ ? *path_ +
                    " does not specify a database. Add a line `store = \"URL\"`, set DATABASE_URL, "
                    "or use --store."
              : "there is no postrider.toml in this directory, and no database is specified. Run "
                "`postrider init`, set DATABASE_URL, or use --config or --store.");
    return ExitCode::config;
  }
  auto backend = registry::open_backend(settings().store, settings().names,
                                        config::store_url_source(settings()));
  if (!backend) return console.fail("store", backend.error());
  if (const auto key = unsupported_key(settings(), *backend); !key.empty()) {
    console.complain("configuration",
                     fmt::format("this value of {} requires PostgreSQL. Remove the key.", key));
    return ExitCode::config;
  }
  backend_ = std::move(backend).value();
  return std::nullopt;
}

std::string operator_name(const std::string& given) {
  if (!given.empty()) return given;
  for (const auto* name : {"POSTRIDER_OPERATOR", "SUDO_USER", "USER", "LOGNAME"}) {
    if (auto value = environment(name); value && !value->empty()) return *value;
  }
  return fmt::format("uid {}", ::getuid());
}

}  // namespace postrider::cli
