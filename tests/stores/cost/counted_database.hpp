#pragma once
/// \file
/// A migrated database that counts how much is read from it, with one interface for all stores.

#include <cstdint>
#include <memory>
#include <string>

#include <postrider/job_store.hpp>
#include <postrider/operations.hpp>
#include <postrider/purger.hpp>
#include <postrider/store.hpp>

#include "store/sql/factories.hpp"

namespace postrider::testing {

class CountedDatabase {
 public:
  virtual ~CountedDatabase() = default;

  /// "postgres", "mariadb" (also for MySQL) or "sqlite".
  [[nodiscard]] virtual std::string dialect() const = 0;
  /// Runs one statement, which is not counted, and returns the first value of its result.
  virtual std::string run(const std::string& sql) = 0;
  /// Empties the tables and removes their statistics. Requires: nothing is open.
  virtual void reset() = 0;
  /// Makes the statistics fresh. Nothing else updates them.
  virtual void analyze() = 0;

  /// Starts a count of what all other connections read.
  virtual void start_count() = 0;
  /// Returns the count, whose unit is about one row. On PostgreSQL, both functions end the other
  /// sessions, because only that makes the server publish their counts.
  virtual std::int64_t end_count() = 0;

  [[nodiscard]] virtual std::unique_ptr<Store> open_store() const = 0;
  [[nodiscard]] virtual std::unique_ptr<JobStore> open_job_store() const = 0;
  [[nodiscard]] virtual std::unique_ptr<Operations> open_operations() const = 0;
  [[nodiscard]] virtual std::unique_ptr<Purger> open_purger() const = 0;
  /// For the code that works on any SQL database.
  [[nodiscard]] virtual store::SharedConnection open_connection() const = 0;
};

/// Each test program links one definition. It returns null if its server is not installed.
[[nodiscard]] std::unique_ptr<CountedDatabase> make_counted_database();

}  // namespace postrider::testing
