#pragma once
/// \file
/// Baselines that use only a client library and no code of the product. Each returns the seconds
/// from connecting to its last commit or confirm, and throws if the server refuses anything.

#include <cstdint>
#include <string>

namespace postrider::bench {

/// The usual hand-written relay: it locks 100 rows of `poller_events` with SKIP LOCKED, reads each
/// field, marks the rows and commits, until it has seen `events` rows.
[[nodiscard]] double poll_postgres(const std::string& conninfo, std::int64_t events);

/// The same loop over `outbox_events` in a SQLite file, which needs no row locks.
[[nodiscard]] double poll_sqlite(const std::string& file, std::int64_t events);

/// Publishes persistent `messages` from memory into a RabbitMQ `queue`, with at most `window` of
/// them unconfirmed. Each has the properties and headers of a message of the relay.
[[nodiscard]] double publish(int port, const std::string& queue, std::int64_t messages,
                             std::int64_t window);

}  // namespace postrider::bench
