#include "cli/session.hpp"

#include <unistd.h>

#include <algorithm>

#include <fmt/format.h>

#include "base/shared_in_process.hpp"
#include "cli/identity_holder.hpp"
#include "cli/table.hpp"
#include "tables/table_check.hpp"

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

config::LoadRequest with_needs(config::LoadRequest request, Needs needs) {
  request.destinations = needs == Needs::store_and_routes;
  request.receiver = needs == Needs::store_and_receiver;
  request.worker = request.receiver || needs == Needs::store_and_worker;
  return request;
}

}  // namespace

std::shared_ptr<ConnectionPool> pool_of_process(const std::string& url,
                                                const PoolOptions& options) {
  return shared_in_process<ConnectionPool>(url, [&] { return make_connection_pool(options); });
}

Session::Session(const DatabaseOptions& options) : options_(&options) {}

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
  read(options_->config, with_needs(std::move(request), needs));
  if (needs == Needs::store) print_warnings(console);
  return print_problems(console);
}

std::optional<ExitCode> Session::print_problems(Console& console) const {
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
  if (const auto failed = open_loaded(needs, console)) return failed;
  return check_usable(needs, console);
}

std::optional<ExitCode> Session::check_usable(Needs needs, Console& console) const {
  if (const auto own = check_chosen_store(*this); !own) return console.fail("store", own.error());
  if (needs != Needs::store) return std::nullopt;
  auto tables = tables_of(*this);
  if (const auto usable = check_tables(tables); !usable)
    return console.fail("store", usable.error());
  return std::nullopt;
}

std::optional<ExitCode> Session::open_store(const Session& all, const std::string& name,
                                            Needs needs, Console& console) {
  use(config::load_store(with_needs(*all.loaded().for_each_store, needs), name), all.path());
  if (const auto failed = print_problems(console)) return failed;
  return open_loaded(needs, console);
}

std::optional<ExitCode> Session::open_loaded(Needs needs, Console& console) {
  if (has_many_stores()) {
    console.complain("usage",
                     "the configuration has many stores, and this command works on one. Choose it "
                     "with --store NAME or POSTRIDER_STORE_NAME.");
    return ExitCode::usage;
  }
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
  // A reload or a hosted relay has another session, which shares these with the first one.
  share_failures(shared_in_process<observe::ServiceFailures>(settings().store_name, [] {
    return std::make_shared<observe::ServiceFailures>(system_clock());
  }));
  if (const auto opened = open_backend(pool_of_process(settings().store, settings().pool)); !opened)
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
