#pragma once
/// \file
/// WAL mode on MySQL and MariaDB. The binary log only wakes the relay, which then reads the table.

#include <memory>

#include <postrider/store/mariadb.hpp>

#include "values/event_source.hpp"

namespace postrider {

/// Wakes a relay whenever the binary log shows a new event. Of `read`, only `wal_timeout` is used.
///
/// Requires: the relay has `adaptive_polling` and `cheap_polls`, because a commit reaches the log
///   before it is visible. The user has REPLICATION SLAVE and REPLICATION CLIENT.
/// Errors: while the log cannot be read, it reports `wakeup_failed` and keeps trying.
/// Cost: a thread, and a connection that receives every change of the whole server.
[[nodiscard]] std::shared_ptr<Waker> make_mariadb_waker(MariadbOptions options,
                                                        const ReadOptions& read = {});

/// Opens the log as the waker would, and reports what prevents that. It blocks until `deadline`.
[[nodiscard]] Result<Diagnosis> examine_mariadb_log(const MariadbOptions& options,
                                                    Deadline deadline);

}  // namespace postrider
