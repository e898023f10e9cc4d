// The public factories of what src/store/sql implements.

#include <algorithm>
#include <utility>

#include <postrider/store/inbox.hpp>
#include <postrider/store/sagas.hpp>

#include "store/sql/databases.hpp"
#include "store/sql/factories.hpp"
#include "store/sqlite/connection/sqlite_commit_watch.hpp"
#include "store/sqlite/connection/sqlite_connection.hpp"
#include "store/sqlite/outbox/sqlite_sweep.hpp"

namespace postrider {
namespace store::sqlite {
namespace {

/// Between two looks where no watch can be had: the user has used up fs.inotify.max_user_instances
/// or max_user_watches, or this process its descriptors. A fifth of the shortest wait between two
/// polls that a worker makes anyway.
constexpr milliseconds look_without_watch{200};

class CommitSignal final : public WorkSignal {
 public:
  explicit CommitSignal(std::shared_ptr<SqliteConnection> connection)
      : connection_(std::move(connection)) {}

  Result<void> await_work(Deadline deadline) override;
  void wake() noexcept override { watch_.wake(); }

 private:
  Result<bool> others_have_committed();

  std::shared_ptr<SqliteConnection> connection_;
  SqliteCommitWatch watch_;
  std::optional<std::int64_t> seen_version_;  ///< for waits without a watch
};

/// A write of this very object ends the next wait, too: it cannot be told from one that another
/// writer has begun meanwhile.
Result<void> CommitSignal::await_work(Deadline deadline) {
  using Woken = SqliteCommitWatch::Woken;
  do {
    if (auto ready = connection_->ready(deadline); !ready) return ready;
    // The first read creates the log.
    const auto others = others_have_committed();
    if (!others) return others.error();
    if (watch_.arm(connection_->log_path())) return {};
    if (!watch_.works() && *others) return {};
    const auto patience =
        watch_.works() ? deadline.remaining() : std::min(deadline.remaining(), look_without_watch);
    if (watch_.wait(patience) != Woken::by_deadline) return {};
  } while (!deadline.passed());
  return {};
}

Result<bool> CommitSignal::others_have_committed() {
  const auto version = connection_->data_version();
  if (!version) return version.error();
  return std::exchange(seen_version_, *version) != *version;
}

std::optional<ReadProgress> progress_of_mark(const std::string& text) {
  const ReadMark mark(text);
  const auto positions = positions_of({&mark, 1});
  if (!positions) return std::nullopt;
  // One writer at a time: no row commits late.
  return ReadProgress{positions->least, [](std::int64_t, std::uint64_t) { return false; }};
}

SharedConnection reader_of(SqliteOptions options) {
  return std::make_shared<SqliteConnection>(without_create(std::move(options)), Access::read_only);
}

SharedConnection writer_of(SqliteOptions options) {
  return std::make_shared<SqliteConnection>(without_create(std::move(options)), Access::read_write);
}

}  // namespace
}  // namespace store::sqlite

using store::sqlite::reader_of;
using store::sqlite::writer_of;

std::unique_ptr<JobStore> make_sqlite_job_store(SqliteOptions options) {
  using namespace store::sqlite;
  const auto connection =
      std::make_shared<SqliteConnection>(std::move(options), Access::read_write);
  return store::make_job_store(connection, std::make_unique<CommitSignal>(connection));
}

std::unique_ptr<Operations> make_sqlite_operations(const SqliteOptions& options) {
  return std::make_unique<Operations>(reader_of(options), writer_of(options));
}

std::unique_ptr<Purger> make_sqlite_purger(const SqliteOptions& options) {
  return store::make_purger(reader_of(options), writer_of(options));
}

std::unique_ptr<JobOperations> make_sqlite_job_operations(SqliteOptions options) {
  auto reader = reader_of(options);
  return std::make_unique<JobOperations>(std::move(reader), writer_of(std::move(options)));
}

std::unique_ptr<ScheduleStore> make_sqlite_schedule_store(SqliteOptions options) {
  return std::make_unique<ScheduleStore>(writer_of(std::move(options)));
}

std::unique_ptr<TargetStore> make_sqlite_target_store(SqliteOptions options) {
  return std::make_unique<TargetStore>(writer_of(std::move(options)));
}

std::unique_ptr<Database> make_sqlite_database(SqliteOptions options) {
  auto reader = reader_of(options);
  return std::make_unique<Database>(std::move(reader), writer_of(std::move(options)),
                                    store::sqlite::progress_of_mark);
}

std::shared_ptr<Database> make_sqlite_saga_store(SqliteOptions options) {
  return make_sqlite_database(std::move(options));
}

}  // namespace postrider
