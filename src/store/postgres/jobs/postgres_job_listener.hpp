#pragma once
/// \file
/// Hears of new jobs: LISTEN on a connection of its own, waited for with poll.
///
/// NOTIFY reaches only who listens at that moment. So whenever it has begun to listen, the first
/// time or after a lost connection, `await` ends at once: the caller looks for what it has missed.
///
/// Thread safety: one thread at a time, except `wake`.

#include <string>
#include <vector>

#include <postrider/clock.hpp>

#include "base/bell.hpp"
#include "store/postgres/connection/postgres_connection.hpp"
#include "store/postgres/connection/postgres_rechecks.hpp"

namespace postrider::store::postgres {

class PostgresJobListener {
 public:
  explicit PostgresJobListener(PostgresOptions options);

  /// See `JobStore::await_work`.
  Result<void> await(const std::vector<std::string>& queues, Deadline deadline);
  /// Thread safety: any thread.
  void wake() noexcept { wake_.ring(); }

 private:
  Result<void> listen(Deadline deadline);
  void pace();

  PostgresConnection connection_;
  bool listening_ = false;
  bool only_polls_ = false;  // behind a pooler in transaction mode
  Instant next_wake_;
  Rechecks rechecks_;
  Bell wake_;
};

}  // namespace postrider::store::postgres
