#pragma once
/// \file
/// Jobs in a PostgreSQL of a test's own, planted and read by SQL.

#include <memory>
#include <string>
#include <thread>

#include <postrider/testing/job_store_conformance.hpp>

#include "conformance/job_locks.hpp"
#include "stores/postgres_database.hpp"
#include "stores/reused_database.hpp"

namespace postrider::testing {

/// Requires: `why_no_postgres` is empty.
class PostgresJobStoreHarness final : public JobStoreHarness, public RowLocks {
 public:
  explicit PostgresJobStoreHarness(const PostgresOptions& options = {})
      : reused_(options), session_(database_.open_session()) {}

  /// For tests that change more than rows.
  void spoil() { reused_.spoil(); }

  std::unique_ptr<JobStore> open_job_store() override {
    return make_postgres_job_store(database_.options());
  }
  std::unique_ptr<Store> open_store() override { return database_.open_store(); }
  bool plant_job(const NewDelivery& job, Timestamp now) override;
  JobRow read_job(DeliveryId id) override;
  void cancel_job(DeliveryId id, Timestamp now) override;
  void rule_queue(const QueueRule& rule, Timestamp now) override;
  std::optional<EventId> plant_malformed_event() override;
  std::shared_ptr<void> lock_database() override;
  bool lose_connections() override;
  OpenTransaction begin_transaction() override { return begin_on(database_.open_session()); }
  std::string deliveries_table() const override { return table("outbox_deliveries"); }

  [[nodiscard]] const PostgresDatabase& database() const { return database_; }
  [[nodiscard]] PostgresSession& session() { return *session_; }
  [[nodiscard]] std::string table(const std::string& name) const;

 private:
  ReusedDatabase<PostgresDatabase> reused_;
  const PostgresDatabase& database_ = *reused_;
  std::unique_ptr<PostgresSession> session_;
  /// Writes and reads jobs, outside of any transaction that a test has begun on `session_`.
  std::unique_ptr<PostgresSession> rows_session_ = database_.open_session();
  std::thread::id test_thread_ = std::this_thread::get_id();
};

}  // namespace postrider::testing
