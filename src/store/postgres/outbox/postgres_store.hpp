#pragma once
/// \file
/// The parts of which `make_postgres_relay_store` builds a source.

#include <memory>

#include "store/postgres/connection/postgres_connection.hpp"
#include "values/event_source.hpp"

namespace postrider::store::postgres {

/// The store that reads the log. It shares the connection of `table`, so that both always speak to
/// the server that gave the leases.
[[nodiscard]] RelayStore make_wal_store(std::shared_ptr<PostgresConnection> connection,
                                        std::unique_ptr<Store> table, const ReadOptions& read);

/// Requires: `source` is `notify` or `automatic`.
[[nodiscard]] std::shared_ptr<Waker> make_event_listener(PostgresOptions options,
                                                         EventSource source);

}  // namespace postrider::store::postgres
