#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cli/json_text.hpp"
#include "cli/session.hpp"
#include "config/store_url.hpp"
#include "core/routes/places.hpp"
#include "features/config/commands.hpp"
#include "registry/registry.hpp"
#include "runtime/routes/own_routes.hpp"
#include "runtime/routes/registry_tables.hpp"

namespace postrider::cli {
namespace {

// Only what a new user may want to change; docs/reference/configuration.md has every key.
constexpr std::string_view file_text = R"(# Postrider's configuration.
# `postrider config show` lists the settings with their values.
#
# Environment variables such as POSTRIDER_STORE and POSTRIDER_RELAY_BATCH override this file.
# To keep a secret out of it, write ${{NAME}} for an environment variable, or ${{file:PATH}}.

store = {store}   # sqlite:PATH, postgresql://… or mariadb://user@host/database
# prefix = "shop_"   # A prefix for all table names. It cannot change after the first migration.

[relay]
{batch}# The maximum number of events that one query reads.
# unrouted = "hold"     # What to do with an event that matches no route: hold, discard or fail.

# How long `relay --loop` keeps data before deleting it. "off" keeps it forever.
[retention]
# events = "7d"         # Events whose deliveries have finished.
# keys = "30d"          # Idempotency keys.
# receipts = "30d"      # Inbox receipts. Keep them longer than a duplicate can take to arrive.
# workers = "30d"       # Records of stopped and crashed workers.

# Add one table per route. An event is delivered on every route that matches it.
[[routes]]
name = "all"
events = ["*"]          # Event types: "order.placed", "order.*", or "*" for all.
to = {to}   # file:PATH, stdout:, amqp://user@host/vhost, https://host/path
# order = "aggregate"   # Which events are delivered in order: aggregate, global or none.
# retry_delays = ["1s", "5s", "30s", "2m", "10m"]   # After the last retry comes a dead letter.
# timeout = "30s"       # The timeout of one attempt.
# on_failed = "halt"    # After a dead letter: halt its aggregate, skip it, or stop the route.

# A route with `job` creates a job for each event. `postrider worker` runs the jobs.
# [[routes]]
# name = "ship"
# events = ["order.placed"]
# job = "reserve_stock"         # The job's name, which selects its handler.
# queue = "shipping"            # The queue in which the jobs wait.
# order = "aggregate"           # The jobs of one aggregate run in order, unless this is "none".
# retry_delays = ["1m", "10m"]  # By default, a job is retried for a day.
# timeout = "10m"
# failed_event = "shipping.failed"   # An event that is written when the job fails permanently.

[log]
# level = "info"        # debug, info, warning or error
# format = "auto"       # Text on a terminal, and JSON elsewhere.
)";

// A TOML basic string.
std::string in_quotes(std::string_view value) {
  std::string quoted = "\"";
  for (const char c : value) {
    if (c == '"' || c == '\\') quoted += '\\';
    quoted += c;
  }
  return quoted + '"';
}

// A URL whose parts come from the environment cannot be judged here.
bool has_reference(const std::string& url) {
  return url.find("${") != std::string::npos;
}

// The settings that are faster than the defaults on this store, up to the comment on `batch`.
std::string_view relay_lines(const std::string& store) {
  const bool is_postgres = store.starts_with("postgres") || store.starts_with("jdbc:postgres");
  return is_postgres ? "mark = \"cursor\"         # The fastest mode. Use \"row\" if your queries "
                       "read routed_at.\n"
                       "batch = 2000            "
                     : "# batch = 1000          ";
}

std::string fault_of(const InitOptions& init) {
  if (!has_reference(init.store)) {
    const auto store = config::translate_store_url(init.store, config::WrittenFor::postrider);
    if (!store) return "--store: " + store.error().message;
    const auto backend = registry::open_backend(store->url, {});
    if (!backend) return "--store: " + backend.error().message;
  }
  if (!has_reference(init.to)) {
    const auto destination = registry::find_destination(config::tidy_url(init.to), {});
    if (!destination) return "--to: " + destination.error().message;
  }
  return {};
}

bool write_file(const std::string& path, std::string_view content, bool replace) {
  const int flags = O_WRONLY | O_CREAT | O_CLOEXEC | (replace ? O_TRUNC : O_EXCL);
  const int file = ::open(path.c_str(), flags, 0640);  // may come to hold a secret
  if (file < 0) return false;
  const auto written = ::write(file, content.data(), content.size());
  const bool closed = ::close(file) == 0;
  return closed && written == static_cast<ssize_t>(content.size());
}

// Otherwise the next commands would use an SQLite file that the application never writes to.
void warn_of_unused_database_url(const InitOptions& init, Console& console) {
  if (init.store != InitOptions{}.store || environment("DATABASE_URL").value_or("").empty()) return;
  console.note(
      fmt::format("postrider: warning: DATABASE_URL is ignored, because the new file has the line "
                  "`store = {}`. Delete that line to use DATABASE_URL.\n",
                  in_quotes(init.store)));
}

// A database that does not exist yet, or does not answer at once, has nothing to warn of.
void warn_of_taken_name(const std::string& path, Console& console) {
  DatabaseOptions database;
  database.config = path;
  Transcript unheard;
  Console quiet(unheard);
  Session session(database);
  if (!session.load(Needs::store_and_routes, quiet)) return;
  if (!session.open_loaded(Needs::store_and_routes, quiet)) return;
  const auto registry = runtime::registry_store_of(session, program_relays)
                            ->read(Deadline::after(std::chrono::seconds(2)));
  const auto own = runtime::own_routes(session, program_relays, true).at(0);
  const auto* const stored = registry ? core::find_in_force(*registry, own.route.name) : nullptr;
  if (stored == nullptr || core::has_target_of(own, *stored)) return;
  console.note(fmt::format(
      "postrider: warning: the database already has a route \"{}\" with another destination. "
      "Unless this one replaces it, give it another name in {}.\n",
      own.route.name, path));
}

}  // namespace

CommandResult run_init(const Call<InitOptions>& options, Console& console) {
  const auto& init = options.flags;
  const auto path = options.database.config.empty() ? "postrider.toml" : options.database.config;
  if (const auto fault = fault_of(init); !fault.empty()) return Failure(ExitCode::usage, fault);
  const auto content =
      fmt::format(file_text, fmt::arg("store", in_quotes(init.store)),
                  fmt::arg("to", in_quotes(init.to)), fmt::arg("batch", relay_lines(init.store)));
  if (!write_file(path, content, init.force)) {
    if (errno == EEXIST)
      return Failure(ExitCode::io, path + " already exists. Use --force to overwrite it.");
    return Failure(ExitCode::io, fmt::format("{} cannot be written: {}. Check the directory.", path,
                                             std::generic_category().message(errno)));
  }
  console.print(text_or_json(init.json, fmt::format("Wrote {}. Next: postrider migrate\n", path),
                             {{"file", path}}));
  warn_of_unused_database_url(init, console);
  warn_of_taken_name(path, console);
  return ExitCode::ok;
}

}  // namespace postrider::cli
