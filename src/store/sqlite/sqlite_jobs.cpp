// Jobs and schedules: what store/common/jobs needs of SQLite.
#include <algorithm>
#include <utility>

#include <postrider/store/sqlite.hpp>

#include "base/timestamp_text.hpp"
#include "store/common/jobs/job_connection.hpp"
#include "store/sqlite/sqlite_commit_watch.hpp"
#include "store/sqlite/sqlite_connection.hpp"
#include "store/sqlite/sqlite_rows.hpp"
#include "store/sqlite/sqlite_schema.hpp"
#include "store_sqlite_sql.hpp"

namespace postrider {
namespace store::sqlite {
namespace {

static_assert(delivery_columns == jobs::delivery_columns);

/// Between two looks where no watch can be had: the user has used up fs.inotify.max_user_instances
/// or max_user_watches, or this process its descriptors. A fifth of the shortest wait between two
/// polls that a worker makes anyway.
constexpr milliseconds look_without_watch{200};

class JobCursor final : public jobs::NativeCursor<SqliteQuery> {
 public:
  using NativeCursor::NativeCursor;

  void bind_time(const char* name, Timestamp at) override {
    native_.bind(name, timestamp_text(at));
  }
  void bind_real(const char* name, double value) override { native_.bind_real(name, value); }
  void bind_bytes(const char* name, std::string_view bytes) override {
    native_.bind_borrowed_bytes(name, bytes);
  }
  std::optional<Timestamp> time(int column) const override { return parse_timestamp(text(column)); }
  double real(int column) const override { return native_.real(column); }
};

class JobConnection final : public jobs::Connection {
 public:
  JobConnection(SqliteOptions options, Access access) : native_(std::move(options), access) {}

  JobStoreTraits traits() const override { return {"sqlite", true, false}; }
  Result<void> await_work(Deadline deadline) override;
  void wake() noexcept override { watch_.wake(); }

  jobs::Query query(std::string_view name) override {
    return jobs::Query(std::make_unique<JobCursor>(native_, sql::store_sqlite::statements, name));
  }
  std::int64_t changes() const override { return native_.changes(); }
  Result<Timestamp> now(std::optional<Timestamp> given) override { return native_.now(given); }
  Result<void> compare_schema() override { return sqlite::compare_schema(native_); }
  Result<void> lock_takes() override { return {}; }  // There is one writer at a time.

  Result<void> insert_event(const NewEvent& event, const EventId& id) override {
    auto row = native_.query(sql::store_sqlite::events_insert);
    if (auto bound = bind_event(row, event, id); !bound) return bound;
    return row.run();
  }

  Result<ReadEvent> get_event(Seq seq) override {
    auto row = native_.query(sql::store_sqlite::events_get);
    if (row.bind(":seq", seq.value()).next()) return read_event_columns(row);
    if (auto ran = row.result(); !ran) return ran.error();
    return ReadEvent{};
  }

 private:
  Result<void> run_writing(Deadline deadline, const Work& work) override {
    return native_.write(deadline, work);
  }
  Result<void> run_reading(Deadline deadline, const Work& work) override {
    return native_.read(deadline, work);
  }
  Result<bool> others_have_committed();

  SqliteConnection native_;
  SqliteCommitWatch watch_;
  std::optional<std::int64_t> seen_version_;  ///< for waits without a watch
};

/// A write of this very object ends the next wait, too: it cannot be told from one that another
/// writer has begun meanwhile.
Result<void> JobConnection::await_work(Deadline deadline) {
  using Woken = SqliteCommitWatch::Woken;
  do {
    if (auto ready = native_.ready(deadline); !ready) return ready;
    // The first read creates the log.
    const auto others = others_have_committed();
    if (!others) return others.error();
    if (watch_.arm(native_.log_path())) return {};
    if (!watch_.works() && *others) return {};
    const auto patience =
        watch_.works() ? deadline.remaining() : std::min(deadline.remaining(), look_without_watch);
    if (watch_.wait(patience) != Woken::by_deadline) return {};
  } while (!deadline.passed());
  return {};
}

Result<bool> JobConnection::others_have_committed() {
  const auto version = native_.data_version();
  if (!version) return version.error();
  return std::exchange(seen_version_, *version) != *version;
}

std::unique_ptr<jobs::Connection> connect_for_jobs(SqliteOptions options,
                                                   Access access = Access::read_write) {
  return std::make_unique<JobConnection>(std::move(options), access);
}

}  // namespace
}  // namespace store::sqlite

std::unique_ptr<JobStore> make_sqlite_job_store(SqliteOptions options) {
  return store::jobs::make_job_store(store::sqlite::connect_for_jobs(std::move(options)));
}

std::unique_ptr<JobOperations> make_sqlite_job_operations(SqliteOptions options) {
  using namespace store::sqlite;
  const auto existing = without_create(std::move(options));
  return store::jobs::make_job_operations(connect_for_jobs(existing, Access::read_only),
                                          connect_for_jobs(existing));
}

std::unique_ptr<ScheduleStore> make_sqlite_schedule_store(SqliteOptions options) {
  using namespace store::sqlite;
  return store::jobs::make_schedule_store(connect_for_jobs(without_create(std::move(options))));
}

}  // namespace postrider
