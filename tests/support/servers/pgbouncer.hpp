#pragma once
/// \file
/// A pooler in front of a PostgreSQL of the tests.

#include <optional>
#include <string>

#include "support/servers/child_process.hpp"
#include "support/servers/loopback.hpp"
#include "support/servers/postgres_server.hpp"

namespace postrider::testing {

/// Empty when a pgbouncer can be started here, else why not.
[[nodiscard]] std::string why_no_pgbouncer();

/// Takes any user, without a password. Ends with the object.
///
/// Requires: `why_no_pgbouncer` is empty.
class Pgbouncer {
 public:
  /// `mode` is its `pool_mode`: "session" or "transaction". Returns once it listens; throws when it
  /// does not in time.
  Pgbouncer(const Postgres& server, const std::string& mode);

  [[nodiscard]] int port() const { return port_; }

 private:
  TemporaryFolder folder_{"pgbouncer"};
  int port_ = free_port();
  std::optional<ChildProcess> process_;
};

/// With POSTRIDER_TEST_POOLED set, the port of a pooler in transaction mode in front of the shared
/// PostgreSQL, which is started by the first call. Otherwise 0.
[[nodiscard]] int transaction_pooler_port();

}  // namespace postrider::testing
