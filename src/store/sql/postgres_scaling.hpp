#pragma once
/// \file
/// What PostgreSQL offers a relay beyond polling alone: wake-ups, logical replication, other
/// marks, and a group of relays. Logical replication and the roster need version 14 or later.
///
/// Nothing is connected before the first call.

#include <memory>
#include <string>
#include <vector>

#include <postrider/roster.hpp>
#include <postrider/store/postgres.hpp>

#include "values/event_source.hpp"

namespace postrider {

/// A store that reads and marks as `read` says. While its waker is not started it only polls.
///
/// `notify` and `wal` use one more connection and one thread. With `notify`, also set
/// `RelayOptions::adaptive_polling`: busy writers send no notifications.
[[nodiscard]] RelayStore make_postgres_relay_store(PostgresOptions options,
                                                   const ReadOptions& read);

/// Wakes the relay of one of many stores in a database. All started wakers with the same pool and
/// URL share one thread and one connection, which is open only while the pool can spare it. Its
/// state is reported to one of their observers. `wake` must not block, or start or stop a waker.
[[nodiscard]] std::shared_ptr<Waker> make_postgres_shared_event_waker(PostgresOptions options);
/// Does the same for the jobs of these queues. Requires: `queues` is not empty.
[[nodiscard]] std::shared_ptr<Waker> make_postgres_shared_job_waker(
    PostgresOptions options, std::vector<std::string> queues);

[[nodiscard]] std::unique_ptr<SourceSetup> make_postgres_source_setup(PostgresOptions options);

/// Membership is a session of its own: it ends with the process, and writes nothing.
[[nodiscard]] std::unique_ptr<Roster> make_postgres_roster(PostgresOptions options);

/// Whether the connection leads through a pooler in transaction mode. Everything works there, but
/// nothing is woken by NOTIFY, and a roster does not share partitions.
[[nodiscard]] Result<bool> is_behind_transaction_pooler(PostgresOptions options, Deadline deadline);

}  // namespace postrider
