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

CliResult<void> Session::load(Needs needs, Console& console,
                              std::vector<config::Override> overrides) {
  if (options_->inherited != nullptr) {
    use(options_->inherited->loaded(), options_->inherited->path());
    return {};
  }
  add_override(overrides, "store", options_->store);
  add_override(overrides, "schema", options_->schema);
  add_override(overrides, "prefix", options_->prefix);
  add_override(overrides, "to", options_->to);
  config::LoadRequest request;
  request.overrides = std::move(overrides);
  read(options_->config, with_needs(std::move(request), needs));
  if (needs == Needs::store) print_warnings(console);
  return check_loaded();
}

CliResult<void> Session::check_loaded() const {
  const auto& problems = loaded().problems;
  if (problems.empty()) return {};
  return failure_of(only_flags(problems) ? ExitCode::usage : ExitCode::config, problems);
}

void Session::print_warnings(Console& console) const {
  for (const auto& finding : loaded().findings) {
    if (finding.severity == FindingSeverity::note) continue;
    console.note(harmless(fmt::format("postrider: warning: {}: {} {}", finding.subject,
                                      finding.what, finding.fix)) +
                 "\n");
  }
}

CliResult<void> Session::open(Needs needs, Console& console,
                              std::vector<config::Override> overrides) {
  POSTRIDER_TRY(load(needs, console, std::move(overrides)));
  POSTRIDER_TRY(open_loaded(needs, console));
  return check_usable(needs);
}

CliResult<void> Session::check_usable(Needs needs) const {
  POSTRIDER_TRY(about("store", check_chosen_store(*this)));
  if (needs != Needs::store) return {};
  auto tables = tables_of(*this);
  return about("store", check_tables(tables));
}

CliResult<void> Session::open_store(const Session& all, const std::string& name, Needs needs,
                                    Console& console) {
  use(config::load_store(with_needs(*all.loaded().for_each_store, needs), name), all.path());
  POSTRIDER_TRY(check_loaded());
  return open_loaded(needs, console);
}

CliResult<void> Session::open_loaded(Needs needs, Console& console) {
  if (has_many_stores()) {
    return Failure(ExitCode::usage,
                   "the configuration has many stores, and this command works on one. Choose it "
                   "with --store NAME or POSTRIDER_STORE_NAME.",
                   "usage");
  }
  if (settings().store.empty()) {
    if (needs != Needs::store) print_warnings(console);  // A misspelt variable may be the cause.
    return Failure(
        ExitCode::config,
        path()
            ? *path() +
                  " does not specify a database. Add a line `store = \"URL\"`, set DATABASE_URL, "
                  "or use --store."
            : "there is no postrider.toml in this directory, and no database is specified. Run "
              "`postrider init`, set DATABASE_URL, or use --config or --store.",
        "configuration");
  }
  // A reload or a hosted relay has another session, which shares these with the first one.
  share_failures(shared_in_process<observe::ServiceFailures>(settings().store_name, [] {
    return std::make_shared<observe::ServiceFailures>(system_clock());
  }));
  POSTRIDER_TRY(about("store", open_backend(pool_of_process(settings().store, settings().pool))));
  return about("configuration", check_backend());
}

CliResult<Session> open_session(const Invocation& call, Console& console) {
  Session session(call.database);
  POSTRIDER_TRY(session.open(Needs::store, console));
  return session;
}

Failure failure_of(ExitCode code, const std::vector<config::Problem>& problems) {
  std::vector<Failure::Complaint> complaints;
  for (const auto& problem : problems)
    complaints.push_back({problem.origin, problem.message});
  return {code, std::move(complaints)};
}

std::string operator_name(const std::string& given) {
  if (!given.empty()) return given;
  for (const auto* name : {"POSTRIDER_OPERATOR", "SUDO_USER", "USER", "LOGNAME"}) {
    if (auto value = environment(name); value && !value->empty()) return *value;
  }
  return fmt::format("uid {}", ::getuid());
}

}  // namespace postrider::cli
