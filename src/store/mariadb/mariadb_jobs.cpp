// Jobs and schedules: what store/common/jobs needs of MariaDB.
#include <poll.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>

#include <fmt/format.h>

#include <postrider/store/mariadb.hpp>

#include "base/bell.hpp"
#include "store/common/jobs/job_connection.hpp"
#include "store/mariadb/mariadb_connection.hpp"
#include "store/mariadb/mariadb_schema.hpp"
#include "store/mariadb/mariadb_writing.hpp"

namespace postrider {
namespace store::mariadb {
namespace {

static_assert(delivery_columns == jobs::delivery_columns);

/// MariaDB has no notifications, so an idle worker is sent to look this often.
constexpr milliseconds idle_look_interval{250};

class JobCursor final : public jobs::NativeCursor<MariadbQuery> {
 public:
  using NativeCursor::NativeCursor;

  void bind_time(const char* name, Timestamp at) override { native_.bind(name, at); }
  void bind_real(const char* name, double value) override {
    native_.bind_sql(name, fmt::to_string(value));
  }
  void bind_bytes(const char* name, std::string_view bytes) override {
    native_.bind_bytes(name, bytes);
  }
  std::optional<Timestamp> time(int column) const override { return native_.time(column); }
  double real(int column) const override {
    const auto digits = text(column);
    double value = 0;
    std::from_chars(digits.data(), digits.data() + digits.size(), value);
    return value;
  }
};

/// Whether the events that a connection writes wait for the locks of their aggregates.
enum class Ordering : bool { off, on };

class JobConnection final : public jobs::Connection {
 public:
  JobConnection(MariadbOptions options, Ordering ordering) : native_(std::move(options)) {
    // A frozen worker must not keep the lock under which jobs are fetched.
    native_.limit_silence_in_transactions(5);
    if (ordering == Ordering::off) native_.write_without_order();
  }

  JobStoreTraits traits() const override { return {"mariadb", true, true}; }

  Result<void> await_work(Deadline deadline) override {
    const auto patience = std::min(deadline.remaining(), idle_look_interval);
    pollfd bell{bell_.descriptor(), POLLIN, 0};
    if (::poll(&bell, 1, static_cast<int>(patience.count())) > 0) bell_.silence();
    return {};
  }
  void wake() noexcept override { bell_.ring(); }

  jobs::Query query(std::string_view name) override {
    return jobs::Query(std::make_unique<JobCursor>(native_, sql::store_mariadb::statements, name));
  }
  std::int64_t changes() const override { return native_.changes(); }
  Result<Timestamp> now(std::optional<Timestamp> given) override { return native_.now(given); }
  Result<std::optional<milliseconds>> server_uptime() override {
    auto row = native_.query(sql::store_mariadb::jobs_server_uptime);
    std::optional<milliseconds> uptime;
    if (row.next()) uptime = std::chrono::seconds(row.integer(1));
    if (auto read = row.result(); !read) return read.error();
    return uptime;
  }
  Result<void> compare_schema() override { return mariadb::compare_schema(native_); }
  Result<void> lock_takes() override {
    return native_.query(sql::store_mariadb::jobs_lock_takes).run();
  }

  Result<void> insert_event(const NewEvent& event, const EventId& id) override {
    return insert_events(native_, {&event, 1}, {&id, 1});
  }

  Result<ReadEvent> get_event(Seq seq) override {
    auto row = native_.query(sql::store_mariadb::events_get);
    row.bind_list(":seqs", std::array{seq.value()});
    if (row.next()) return read_event_columns(row, 0).read;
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

  MariadbConnection native_;
  Bell bell_;
};

std::unique_ptr<jobs::Connection> connect_for_jobs(MariadbOptions options,
                                                   Ordering ordering = Ordering::on) {
  return std::make_unique<JobConnection>(std::move(options), ordering);
}

}  // namespace
}  // namespace store::mariadb

// The end of a job, with the events of its hooks, must not wait for an application's transaction.
std::unique_ptr<JobStore> make_mariadb_job_store(MariadbOptions options) {
  using namespace store::mariadb;
  return store::jobs::make_job_store(connect_for_jobs(std::move(options), Ordering::off));
}

std::unique_ptr<JobOperations> make_mariadb_job_operations(MariadbOptions options) {
  using store::mariadb::connect_for_jobs;
  auto reader = connect_for_jobs(options);
  return store::jobs::make_job_operations(std::move(reader), connect_for_jobs(std::move(options)));
}

std::unique_ptr<ScheduleStore> make_mariadb_schedule_store(MariadbOptions options) {
  return store::jobs::make_schedule_store(store::mariadb::connect_for_jobs(std::move(options)));
}

}  // namespace postrider
