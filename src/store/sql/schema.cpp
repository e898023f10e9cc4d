#include "store/sql/schema.hpp"

#include <fmt/format.h>

#include <utility>

#include "store/common/usable_schema.hpp"
#include "store/sql/rows.hpp"

namespace postrider::store {
namespace {

Error schema_mismatch_in(const Session& session, std::string message) {
  return session.error(ErrorCode::schema_mismatch, Disposition::stop, std::move(message));
}

Result<void> compare_steps(const Connection& connection, const AppliedSteps& applied) {
  const int newest = connection.migrations().back().number;
  const int has = applied.empty() ? 0 : applied.rbegin()->first;
  if (has > newest) {
    return schema_mismatch_in(
        connection,
        fmt::format(
            "the database is at schema {} and this build knows {}. Install the newer Postrider, or "
            "roll the schema back with the newer version's `postrider migrate`.",
            has, newest));
  }
  for (const auto& step : connection.migrations()) {
    if (is_optional_step(step.number, has)) break;
    const auto found = applied.find(step.number);
    if (found == applied.end()) {
      return schema_mismatch_in(
          connection,
          fmt::format("the database is at schema {} and this build needs {}. Run `postrider "
                      "migrate`.",
                      has, newest));
    }
    if (found->second != step.name) {
      return schema_mismatch_in(
          connection, fmt::format("step {} of the database's schema is called {}, but {} in this "
                                  "build. Use the version of Postrider that migrated the database.",
                                  step.number, found->second, step.name));
    }
  }
  return {};
}

/// On a table without transactions, an event that was rolled back would stay and be sent.
Result<void> check_engines(Connection& connection) {
  auto tables = connection.named("schema_engines");
  if (!tables.next()) return tables.result();
  return schema_mismatch_in(
      connection,
      fmt::format("engine_not_transactional: the table {0} was converted to an engine without "
                  "transactions. Run ALTER TABLE {0} ENGINE = InnoDB.",
                  tables.text(0)));
}

/// A relay that counts other partitions would look for events in the wrong ones.
Result<void> check_partition_count(Connection& connection) {
  auto counted = connection.named("partitions_count");
  if (!counted.next() || counted.integer(0) == connection.partitions()) return counted.result();
  return schema_mismatch_in(connection,
                            fmt::format("the database was created with {0} partitions and {1} are "
                                        "configured. Set the partitions to {0}.",
                                        counted.integer(0), connection.partitions()));
}

}  // namespace

Result<AppliedSteps> applied_steps(Session& session) {
  AppliedSteps steps;
  auto table = session.named("schema_exists");
  const auto exists = integers_of(table);
  if (!exists) return exists.error();
  if (exists->empty() || exists->front() == 0) return steps;
  auto rows = session.named("schema_applied");
  while (rows.next())
    steps.emplace(static_cast<int>(rows.integer(0)), rows.text(1));
  if (auto read = rows.result(); !read) return read.error();
  return steps;
}

Result<void> compare_schema(Connection& connection) {
  const auto applied = applied_steps(connection);
  if (!applied) return applied.error();
  auto compared = compare_steps(connection, *applied);
  if (!compared || connection.dialect() == Dialect::sqlite) return compared;
  if (connection.dialect() != Dialect::postgres) compared = check_engines(connection);
  return compared ? check_partition_count(connection) : compared;
}

}  // namespace postrider::store
