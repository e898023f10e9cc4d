#pragma once
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/console.hpp"
#include "cli/options.hpp"
#include "runtime/session/session.hpp"

namespace postrider::cli {

/// What a command opens beside the store: only then are the secrets of the routes, or of the
/// worker's broker, looked up.
///
/// With `store`, loading prints the configuration's warnings. The other commands report them in
/// their log or among their findings.
enum class Needs { store, store_in_daemon, store_and_routes, store_and_worker, store_and_receiver };

/// Settings and database of one command.
class Session : public runtime::Session {
 public:
  explicit Session(const DatabaseOptions& options);

  /// Loads the settings. A failure lists everything that is wrong with them.
  [[nodiscard]] CliResult<void> load(Needs needs, Console& console,
                                     std::vector<config::Override> overrides = {});
  /// Loads the settings and finds the store. `console` gets the warnings.
  [[nodiscard]] CliResult<void> open(Needs needs, Console& console,
                                     std::vector<config::Override> overrides = {});
  /// The second half of `open`. It fails if the configuration has many stores.
  [[nodiscard]] CliResult<void> open_loaded(Needs needs, Console& console);
  /// The end of `open`: refuses a copy of another store, and tables that cannot be used.
  [[nodiscard]] CliResult<void> check_usable(Needs needs) const;
  /// Opens one store of a daemon, from the text that `all` has read. It connects nothing.
  /// Requires: `all.has_many_stores()`.
  [[nodiscard]] CliResult<void> open_store(const Session& all, const std::string& name, Needs needs,
                                           Console& console);

  [[nodiscard]] const DatabaseOptions& options() const { return *options_; }

 private:
  void print_warnings(Console& console) const;
  [[nodiscard]] CliResult<void> check_loaded() const;

  const DatabaseOptions* options_;
};

/// Returns an open session with `Needs::store`, as most commands need it. It borrows `call`.
[[nodiscard]] CliResult<Session> open_session(const Invocation& call, Console& console);

/// Returns a failure with one complaint for each problem.
[[nodiscard]] Failure failure_of(ExitCode code, const std::vector<config::Problem>& problems);

/// Returns this process's pool for a URL. It closes with its last user.
[[nodiscard]] std::shared_ptr<ConnectionPool> pool_of_process(const std::string& url,
                                                              const PoolOptions& options);

/// The name for the audit: what was given, else that of the user.
[[nodiscard]] std::string operator_name(const std::string& given);

using runtime::environment;

}  // namespace postrider::cli
