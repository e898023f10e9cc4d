// The public factories of what src/store/sql implements.

#include <poll.h>

#include <algorithm>
#include <utility>

#include <postrider/store/inbox.hpp>
#include <postrider/store/sagas.hpp>

#include "base/bell.hpp"
#include "store/mariadb/connection/mariadb_connection.hpp"
#include "store/mariadb/outbox/mariadb_read_mark.hpp"
#include "store/sql/databases.hpp"
#include "store/sql/factories.hpp"

namespace postrider {
namespace store::mariadb {
namespace {

/// MariaDB has no notifications, so an idle worker polls.
class PollingSignal final : public WorkSignal {
 public:
  Result<void> await_work(Deadline deadline) override {
    const auto timeout = std::min(deadline.remaining(), interval);
    pollfd bell{bell_.descriptor(), POLLIN, 0};
    if (::poll(&bell, 1, static_cast<int>(timeout.count())) > 0) bell_.silence();
    return {};
  }
  void wake() noexcept override { bell_.ring(); }

 private:
  static constexpr milliseconds interval{250};

  Bell bell_;
};

std::optional<ReadProgress> progress_of_mark(const std::string& mark) {
  const auto decoded = decode_mark(ReadMark(mark));
  if (!decoded) return std::nullopt;
  const auto awaits = [missing = decoded->missing](std::int64_t seq, std::uint64_t /*xid*/) {
    const auto range = std::ranges::lower_bound(missing, seq, {}, &Missing::last);
    return range != missing.end() && range->first <= seq;
  };
  return ReadProgress{decoded->seq, awaits};
}

std::shared_ptr<MariadbConnection> connection_to(MariadbOptions options) {
  return std::make_shared<MariadbConnection>(std::move(options));
}

std::shared_ptr<MariadbConnection> job_connection_to(MariadbOptions options) {
  auto connection = connection_to(std::move(options));
  // A frozen worker must not keep the locks of the jobs that it is fetching.
  connection->limit_silence_in_transactions(5);
  return connection;
}

}  // namespace
}  // namespace store::mariadb

using store::mariadb::connection_to;
using store::mariadb::job_connection_to;

std::unique_ptr<JobStore> make_mariadb_job_store(MariadbOptions options) {
  const auto connection = job_connection_to(std::move(options));
  // The result of a job, with the events of its hooks, must not wait for an application's locks.
  connection->write_without_order();
  return store::make_job_store(connection, std::make_unique<store::mariadb::PollingSignal>());
}

std::unique_ptr<Operations> make_mariadb_operations(const MariadbOptions& options) {
  const auto connection = connection_to(options);
  return std::make_unique<Operations>(connection, connection);
}

std::unique_ptr<JobOperations> make_mariadb_job_operations(MariadbOptions options) {
  const auto connection = job_connection_to(std::move(options));
  return std::make_unique<JobOperations>(connection, connection);
}

std::unique_ptr<ScheduleStore> make_mariadb_schedule_store(MariadbOptions options) {
  return std::make_unique<ScheduleStore>(job_connection_to(std::move(options)));
}

std::unique_ptr<TargetStore> make_mariadb_target_store(MariadbOptions options) {
  return std::make_unique<TargetStore>(connection_to(std::move(options)));
}

std::unique_ptr<Database> make_mariadb_database(MariadbOptions options) {
  return std::make_unique<Database>(connection_to(std::move(options)),
                                    store::mariadb::progress_of_mark);
}

std::shared_ptr<Database> make_mariadb_saga_store(MariadbOptions options) {
  return make_mariadb_database(std::move(options));
}

}  // namespace postrider
