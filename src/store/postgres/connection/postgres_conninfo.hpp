#pragma once
/// \file
/// What is decided about a connection string before libpq gets it.

#include <optional>
#include <string>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/store/postgres.hpp>

namespace postrider::store::postgres {

/// Whether libpq would refuse it, or take part of a password for a host or port. Its message would
/// then quote that part.
[[nodiscard]] bool is_malformed(const std::string& conninfo);
/// Says how to correct such a string, without quoting any value.
[[nodiscard]] std::string advice_for_malformed(const std::string& conninfo);

/// Returns the string for the next connection.
///
/// Errors: those of `conninfo_source`; `config_invalid` if its string is malformed.
[[nodiscard]] Result<std::string> current_conninfo(const PostgresOptions& options,
                                                   Deadline deadline);

/// The `sslmode` for a connection string that has none: "verify-full" when it names a server
/// that is not this machine. libpq's own default verifies nothing and falls back to plain text.
///
/// Null leaves it to libpq, as where PGSSLMODE or a service file decides.
[[nodiscard]] const char* default_ssl_mode(const std::string& conninfo);

/// One entry of libpq's lists `host`, `hostaddr` and `port`. An empty field overrides nothing.
struct Host {
  std::string name;
  std::string address;
  std::string port;
  friend bool operator==(const Host&, const Host&) = default;
};

struct HostList {
  /// The hosts in the order in which they are tried. There is one empty entry when the string names
  /// a single host, or lists that libpq has to interpret or refuse by itself.
  std::vector<Host> hosts = {Host{}};
  std::optional<milliseconds> connect_timeout = std::nullopt;  ///< for each host
  bool prefer_writable = false;  ///< There are several hosts, and no `target_session_attrs`.
};

[[nodiscard]] HostList host_list(const std::string& conninfo);

}  // namespace postrider::store::postgres
