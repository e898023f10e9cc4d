#pragma once
/// \file
/// What belongs to one database: its settings, its backend, and the work that fails on it.

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include "config/load.hpp"
#include "observe/service_failures.hpp"
#include "registry/registry.hpp"
#include "tables/tables.hpp"

namespace postrider::runtime {

/// Thread safety: the const functions from any thread, once the backend is open.
class Session {
 public:
  explicit Session(std::shared_ptr<observe::ServiceFailures> failures =
                       std::make_shared<observe::ServiceFailures>(system_clock()))
      : failures_(std::move(failures)) {}

  /// Loads the settings from `file` and this process's environment, which replace those of
  /// `request`. An empty `file` means POSTRIDER_CONFIG, or else postrider.toml if that exists.
  void read(const std::string& file, config::LoadRequest request);
  void use(config::Loaded loaded, std::optional<std::string> path);

  /// Connects nothing. Requires: the settings have no problem. Errors: as `registry::open_backend`.
  /// Sessions may share `pool`. Without one, this session makes its own.
  [[nodiscard]] Result<void> open_backend(std::shared_ptr<ConnectionPool> pool = {});
  /// Errors: `config_invalid` for a setting that the open backend does not support.
  [[nodiscard]] Result<void> check_backend() const;

  [[nodiscard]] const config::Settings& settings() const { return loaded_.settings; }
  /// Returns the settings with their origins and problems.
  [[nodiscard]] const config::Loaded& loaded() const { return loaded_; }
  /// Whether the configuration has [stores] and none is chosen. There is no backend then.
  [[nodiscard]] bool has_many_stores() const { return loaded_.for_each_store != nullptr; }
  /// Returns the path of the configuration file, if there is one.
  [[nodiscard]] const std::optional<std::string>& path() const { return path_; }
  [[nodiscard]] const registry::Backend& backend() const { return *backend_; }
  [[nodiscard]] observe::ServiceFailures& failures() const { return *failures_; }
  /// Returns the deadline for one call of the store that starts now.
  [[nodiscard]] Deadline deadline() const {
    return Deadline::after(settings().relay.store_timeout);
  }

 protected:
  void share_failures(std::shared_ptr<observe::ServiceFailures> failures) {
    failures_ = std::move(failures);
  }

 private:
  std::optional<std::string> path_;
  config::Loaded loaded_;
  std::optional<registry::Backend> backend_;
  std::shared_ptr<observe::ServiceFailures> failures_;
};

/// Returns the tables for reading. They connect at the first query.
[[nodiscard]] Tables tables_of(const Session& session);

using postrider::transact;

/// Runs `work(tables)` in one transaction.
template <class Work>
auto transact(const Session& session, Work work) {
  return transact(*session.backend().database(), session.deadline(), std::move(work));
}

/// Reads a variable of the environment.
[[nodiscard]] std::optional<std::string> environment(std::string_view name);

[[nodiscard]] Error config_error(std::string message);

}  // namespace postrider::runtime
