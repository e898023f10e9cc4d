#include "cli/session.hpp"

#include <unistd.h>

#include <algorithm>

#include <fmt/format.h>

#include "base/mutex.hpp"
#include "cli/table.hpp"

namespace postrider::cli {
namespace {

bool only_flags(const std::vector<config::Problem>& problems) {
  return std::all_of(problems.begin(), problems.end(),
                     [](const auto& problem) { return problem.origin.starts_with("--"); });
}

void add_override(std::vector<config::Override>& overrides, const std::string& key,
                  const std::string& value) {
  if (!value.empty()) overrides.push_back({key, value, "--" + key});
}

/// A reload or a hosted relay has another session, but the process stores one list.
std::shared_ptr<observe::ServiceFailures> failures_of_process() {
  static const auto failures = std::make_shared<observe::ServiceFailures>(system_clock());
  return failures;
}

/// They also share one pool, which closes with the last session.
std::shared_ptr<ConnectionPool> pool_of_process(const PoolOptions& options) {
  static Mutex mutex;
  static std::weak_ptr<ConnectionPool> shared;
  const MutexLock lock(mutex);
  auto pool = shared.lock();
  if (!pool) shared = pool = make_connection_pool(options);
  return pool;
}

}  // namespace

Session::Session(const DatabaseOptions& options)
    : runtime::Session(failures_of_process()), options_(&options) {}

std::optional<ExitCode> Session::load(Needs needs, Console& console,
                                      std::vector<config::Override> overrides) {
  if (options_->inherited != nullptr) {
    use(options_->inherited->loaded(), options_->inherited->path());
    return std::nullopt;
  }
  add_override(overrides, "store", options_->store);
  add_override(overrides, "schema", options_->schema);
  add_override(overrides, "prefix", options_->prefix);
  add_override(overrides, "to", options_->to);
  config::LoadRequest request;
  request.overrides = std::move(overrides);
  request.destinations = needs == Needs::store_and_routes;
  request.receiver = needs == Needs::store_and_receiver;
  request.worker = request.receiver || needs == Needs::store_and_worker;
  read(options_->config, std::move(request));
  if (needs == Needs::store) print_warnings(console);
  for (const auto& problem : loaded().problems)
    console.complain(problem.origin, problem.message);
  if (loaded().problems.empty()) return std::nullopt;
  return only_flags(loaded().problems) ? ExitCode::usage : ExitCode::config;
}

void Session::print_warnings(Console& console) const {
  for (const auto& finding : loaded().findings) {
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
        path()
            ? *path() +
                  " does not specify a database. Add a line `store = \"URL\"`, set DATABASE_URL, "
                  "or use --store."
            : "there is no postrider.toml in this directory, and no database is specified. Run "
              "`postrider init`, set DATABASE_URL, or use --config or --store.");
    return ExitCode::config;
  }
  if (const auto opened = open_backend(pool_of_process(settings().pool)); !opened)
    return console.fail("store", opened.error());
  if (const auto usable = check_backend(); !usable)
    return console.fail("configuration", usable.error());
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
