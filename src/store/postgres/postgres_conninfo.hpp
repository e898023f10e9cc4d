#pragma once
/// \file
/// What is decided about a connection string before libpq gets it.

#include <string>

namespace postrider::store::postgres {

/// Whether libpq would refuse it, or take part of a password for a host or port. Its message would
/// then quote that part.
[[nodiscard]] bool is_malformed(const std::string& conninfo);

/// The `sslmode` for a connection string that has none: "verify-full" when it names a server
/// that is not this machine. libpq's own default verifies nothing and falls back to plain text.
///
/// Null leaves it to libpq, as where PGSSLMODE or a service file decides.
[[nodiscard]] const char* default_ssl_mode(const std::string& conninfo);

}  // namespace postrider::store::postgres
