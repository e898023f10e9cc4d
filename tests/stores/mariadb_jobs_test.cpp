// Jobs and schedules on MariaDB, against their three suites.

#include <thread>

#include <postrider/testing/job_store_conformance.hpp>
#include <postrider/testing/schedule_store_conformance.hpp>

#include "conformance/common_builders.hpp"
#include "conformance/job_locks.hpp"
#include "conformance/job_operations.hpp"
#include "store/common/durations_codec.hpp"
#include "store/mariadb/connection/mariadb_connection.hpp"
#include "stores/mariadb_database.hpp"
#include "stores/reused_database.hpp"

namespace postrider::testing {
namespace {

using store::mariadb::MariadbConnection;
using store::mariadb::MariadbQuery;

MariadbOptions with_prefix() {
  return {"", {"", "app_"}, 4};
}

/// A statement that connects first if it has to.
class OneQuery : public MariadbQuery {
 public:
  OneQuery(MariadbConnection& connection, std::string_view text)
      : MariadbQuery(connection.query(text)) {
    expect_ok(connection.ready(Deadline::after(std::chrono::minutes(1))));
  }

  [[nodiscard]] std::optional<int> number(int column) const {
    if (is_null(column)) return std::nullopt;
    return static_cast<int>(integer(column));
  }
  template <class Id>
  [[nodiscard]] std::optional<Id> id(int column) const {
    if (is_null(column)) return std::nullopt;
    return Id(value_of(Uuid::parse(text(column))));
  }
};

class MariadbJobs final : public JobStoreHarness, public RowLocks {
 public:
  OpenTransaction begin_transaction() override { return begin_on(database_.open_session()); }
  std::string deliveries_table() const override { return "app_outbox_deliveries"; }

  std::unique_ptr<JobStore> open_job_store() override {
    return make_mariadb_job_store(database_.options());
  }
  std::unique_ptr<Store> open_store() override { return database_.open_store(); }

  bool plant_job(const NewDelivery& job, Timestamp now) override {
    const auto& policy = job.job->policy;
    // Other threads race each other, so each needs a connection of its own.
    MariadbConnection own(database_.options());
    auto& connection = std::this_thread::get_id() == test_thread_ ? connection_ : own;
    OneQuery row(connection, R"(
      INSERT INTO app_outbox_deliveries
      SET id = :id, event_id = :event,
        event_seq = (SELECT seq FROM app_outbox_events WHERE id = :event),
        route = :route, status = 'pending', attempts = :attempts, retry_delays = :delays,
        timeout_ms = :timeout, on_failed = :failed, available_at = :due, kind = 'job', job = :job,
        queue = :queue, transport = :transport, priority = :priority, serial_key = :serial_key,
        serial_limit = :serial_limit, unique_key = :unique_key, on_worker_death = :on_death,
        max_deaths = :max_deaths, timeout_limit_ms = :timeout_limit, fairness_key = :fairness_key,
        expires_at = :expires_at)");
    row.bind(":id", job.id.value().to_string()).bind(":event", job.event_id.value().to_string());
    row.bind(":route", job.route).bind(":attempts", job.attempts);
    row.bind(":failed", to_string(job.on_failed));
    row.bind(":delays", store::encode_durations(job.retry_delays));
    row.bind(":timeout", job.timeout.count()).bind(":timeout_limit", policy.timeout_limit.count());
    row.bind(":due", now + job.available_in).bind(":job", policy.job).bind(":queue", policy.queue);
    row.bind(":transport", to_string(job.job->transport)).bind(":priority", policy.priority);
    row.bind(":on_death", to_string(policy.on_worker_death)).bind(":max_deaths", policy.max_deaths);
    if (!policy.unique_key.empty()) row.bind(":unique_key", policy.unique_key);
    if (!policy.serial_key.empty())
      row.bind(":serial_key", policy.serial_key).bind(":serial_limit", policy.serial_limit);
    if (!policy.fairness_key.empty()) row.bind(":fairness_key", policy.fairness_key);
    row.bind_if(":expires_at", job.job->expires_at);
    const auto planted = row.run();
    if (!planted && planted.error().code == ErrorCode::already_exists) return false;
    expect_ok(planted);
    return true;
  }

  JobRow read_job(DeliveryId id) override {
    OneQuery row(connection_, R"(
      SELECT status, attempts, deaths, snoozes, interruptions, dispatch_id, worker, available_at,
        dispatched_at, delivery_timeout_at, finished_at, serial_slot, cancel_requested_at, percent,
        note, checkpoint, result, failure_code, failure_detail
      FROM app_outbox_deliveries WHERE id = :id)");
    if (!row.bind(":id", id.value().to_string()).next()) throw std::runtime_error("no such job");
    return {parse_delivery_status(row.text(0)).value(),
            row.number(1).value(),
            row.number(2).value(),
            row.number(3).value(),
            row.number(4).value(),
            row.id<DispatchId>(5),
            row.id<WorkerId>(6),
            row.time(7).value(),
            row.time(8),
            row.time(9),
            row.time(10),
            row.number(11),
            !row.is_null(12),
            row.number(13),
            row.text(14),
            row.text(15),
            row.text(16),
            row.text(17),
            row.text(18)};
  }

  void cancel_job(DeliveryId id, Timestamp now) override {
    value_of(
        make_mariadb_job_operations(database_.options())->cancel(id, {"ann", ""}, now, soon()));
  }

  void rule_queue(const QueueRule& rule, Timestamp now) override {
    OneQuery row(connection_, R"(
      REPLACE INTO app_outbox_queues (queue, paused_at, paused_by, rate_limit, rate_period_ms)
      VALUES (:queue, :now, :who, :limit, :period))");
    if (rule.paused) row.bind(":now", now).bind(":who", "ann");
    if (rule.rate_limit)
      row.bind(":limit", *rule.rate_limit).bind(":period", rule.rate_period.count());
    expect_ok(row.bind(":queue", rule.queue).run());
  }

  std::optional<EventId> plant_malformed_event() override {
    const auto session = database_.open_session();
    session->run("INSERT INTO app_outbox_events (type, headers) VALUES ('x', " +
                 undecodable_headers() + ")");
    const auto id = session->run("SELECT id FROM app_outbox_events ORDER BY seq DESC LIMIT 1");
    return EventId(value_of(Uuid::parse(id)));
  }
  std::shared_ptr<void> lock_database() override {
    std::shared_ptr<MariadbSession> session = database_.open_session();
    session->run("LOCK TABLES app_outbox_deliveries READ, app_outbox_workers READ");
    return session;
  }
  bool lose_connections() override {
    database_.end_sessions();
    return true;
  }

 private:
  ReusedDatabase<MariadbDatabase> reused_{with_prefix()};
  const MariadbDatabase& database_ = *reused_;
  MariadbConnection connection_{database_.options()};
  std::thread::id test_thread_ = std::this_thread::get_id();
};

constexpr const char* audit_lines =
    "SELECT action, object, who, reason FROM app_postrider_audit ORDER BY id";

class MariadbJobOperations final : public JobOperationsHarness {
 public:
  std::unique_ptr<Store> open_store() override { return database_.open_store(); }
  std::unique_ptr<JobStore> open_job_store() override { return make_mariadb_job_store(options_); }
  std::unique_ptr<Operations> open_operations() override {
    return make_mariadb_operations(options_);
  }
  std::unique_ptr<JobOperations> open_job_operations() override {
    return make_mariadb_job_operations(options_);
  }
  std::unique_ptr<Purger> open_purger() override { return make_mariadb_purger(options_); }
  std::int64_t stored_failures() override {
    return std::stoll(
        database_.open_session()->run("SELECT count(*) FROM app_outbox_job_failures"));
  }
  std::vector<AuditedJobChange> audit() override {
    std::vector<AuditedJobChange> changes;
    MariadbConnection connection(database_.options());
    for (OneQuery rows(connection, audit_lines); rows.next();)
      changes.push_back({rows.text(0), rows.text(2), rows.text(3)});
    return changes;
  }

 private:
  ReusedDatabase<MariadbDatabase> reused_{with_prefix()};
  const MariadbDatabase& database_ = *reused_;
  MariadbOptions options_ = database_.options();
};

class MariadbSchedules final : public ScheduleStoreHarness {
 public:
  std::unique_ptr<ScheduleStore> open_schedule_store() override {
    return make_mariadb_schedule_store(database_.options());
  }
  std::unique_ptr<Operations> open_operations() override {
    return make_mariadb_operations(database_.options());
  }
  std::vector<AuditedScheduleChange> audit() override {
    std::vector<AuditedScheduleChange> changes;
    MariadbConnection connection(database_.options());
    for (OneQuery rows(connection, audit_lines); rows.next();)
      changes.push_back({rows.text(0), rows.text(1), rows.text(2), rows.text(3)});
    return changes;
  }
  std::optional<std::int64_t> slots() override {
    return std::stoll(
        database_.open_session()->run("SELECT count(*) FROM app_outbox_schedule_slots"));
  }

 private:
  ReusedDatabase<MariadbDatabase> reused_{with_prefix()};
  const MariadbDatabase& database_ = *reused_;
};

template <class Case, class Harness>
auto on_mariadb() {
  return ::testing::Values(
      Case{"prefixed", [] { return lacks_mariadb() ? nullptr : std::make_unique<Harness>(); }});
}

INSTANTIATE_TEST_SUITE_P(Mariadb, JobStoreConformance, (on_mariadb<JobStoreCase, MariadbJobs>()),
                         job_case_name);
INSTANTIATE_TEST_SUITE_P(Mariadb, JobOperationsConformance,
                         (on_mariadb<JobOperationsCase, MariadbJobOperations>()),
                         job_operations_case_name);
INSTANTIATE_TEST_SUITE_P(Mariadb, ScheduleStoreConformance,
                         (on_mariadb<ScheduleStoreCase, MariadbSchedules>()), schedule_case_name);

TEST(MariadbRetention, A_purge_of_workers_leaves_the_receipts_of_the_inbox_alone) {
  POSTRIDER_NEEDS_MARIADB();
  const ReusedDatabase<MariadbDatabase> reused(with_prefix());
  const auto& database = *reused;
  const auto session = database.open_session();
  session->run(
      "INSERT INTO app_inbox_receipts (consumer, source, message_id, content_hash, received_at) "
      "VALUES ('billing', 'shop', '1', repeat('x', 32), '2020-01-01')");
  PurgeRequest request;
  request.kept = Kept::workers;
  request.older_than = std::chrono::hours(1);

  value_of(make_mariadb_purger(database.options())->purge(request, std::nullopt, soon()));

  EXPECT_EQ(session->run("SELECT count(*) FROM app_inbox_receipts"), "1");
}

}  // namespace
}  // namespace postrider::testing
