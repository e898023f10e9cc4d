#include "store/sql/schema.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <utility>

#include "base/try.hpp"
#include "store/common/step_record.hpp"
#include "store/common/usable_schema.hpp"
#include "store/sql/rows.hpp"

namespace postrider::store {
namespace {

Error schema_mismatch_in(const Session& session, std::string message) {
  return session.error(ErrorCode::schema_mismatch, Disposition::stop, std::move(message));
}

Result<std::vector<StepRecord>> read_step_records(Session& session) {
  std::vector<StepRecord> records;
  auto table = session.named("schema_exists");
  const auto exists = POSTRIDER_TRY(integers_of(table));
  if (exists.empty() || exists.front() == 0) return records;
  auto rows = session.named("schema_applied");
  while (rows.next())
    records.push_back({static_cast<int>(rows.integer(0)), rows.text(1)});
  POSTRIDER_TRY(rows.result());
  return records;
}

AppliedSteps steps_by_number(const std::vector<StepRecord>& records) {
  AppliedSteps steps;
  for (const auto& record : records)
    steps.emplace(record.step(), record.step_name());
  return steps;
}

/// The plain advice to migrate would create a second, empty set beside the one that has the work.
Result<void> check_no_other_set(Session& session) {
  constexpr std::size_t max_sets_shown = 5;
  auto rows = session.named("schema_other_sets");
  const auto qualifiers = POSTRIDER_TRY(texts_of(rows));
  if (qualifiers.empty()) return {};
  std::vector<std::string> sets;
  bool may_be_meant = session.names().prefix.empty();
  for (const auto& qualifier : qualifiers) {
    const auto dot = qualifier.rfind('.');
    const auto prefix = dot == std::string::npos ? qualifier : qualifier.substr(dot + 1);
    may_be_meant = may_be_meant || prefix == session.names().prefix;
    if (sets.size() == max_sets_shown) continue;
    sets.push_back(
        (dot == std::string::npos ? ""
                                  : fmt::format("in the schema {} ", qualifier.substr(0, dot))) +
        (prefix.empty() ? "without a prefix" : fmt::format("with the prefix {}", prefix)));
  }
  auto error = schema_mismatch_in(
      session, fmt::format("Postrider's tables are not where this configuration looks. If this is "
                           "a new store, such as a tenant's, run `postrider migrate`. Otherwise, "
                           "set `schema` and `prefix` to match the tables {}.",
                           fmt::join(sets, ", and ")));
  if (may_be_meant) error.native_code = tables_are_elsewhere;
  return error;
}

Result<void> compare_steps(const Connection& connection, const AppliedSteps& applied) {
  const int has = applied.empty() ? 0 : applied.rbegin()->first;
  for (const auto& step : connection.migrations()) {
    const auto found = applied.find(step.number);
    if (found == applied.end()) {
      return schema_mismatch_in(
          connection,
          has < step.number
              ? old_schema_message(has, connection.migrations().back().number)
              : fmt::format("the database lacks step {} of the schema. Run `postrider migrate`.",
                            step.number));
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

Result<void> check_not_copied(Connection& connection) {
  auto row = connection.named("schema_copied");
  if (!row.next()) return row.result();
  auto fault = copied_store_fault(row.text(0), row.integer(1) != 0);
  if (fault.empty()) return row.result();
  return schema_mismatch_in(connection, std::move(fault));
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
  auto counted = connection.named("schema_faults");
  if (!counted.next() || counted.integer(0) == connection.partitions()) return counted.result();
  if (counted.integer(0) == 0 || counted.integer(0) < counted.integer(1)) {
    return schema_mismatch_in(connection,
                              "rows are missing from outbox_partitions. Run `postrider migrate`.");
  }
  return schema_mismatch_in(
      connection,
      fmt::format("the database was created with {0} partitions and {1} are "
                  "configured. Set the partitions to {0}. If rows of outbox_partitions were lost, "
                  "stop the relays, delete the rest, and run `postrider migrate`.",
                  counted.integer(0), connection.partitions()));
}

}  // namespace

Result<AppliedSteps> applied_steps(Session& session) {
  const auto records = POSTRIDER_TRY(read_step_records(session));
  return steps_by_number(records);
}

Result<AppliedSteps> usable_steps(Session& session) {
  const auto records = POSTRIDER_TRY(read_step_records(session));
  if (const auto allowed = check_oldest_versions(records); !allowed)
    return schema_mismatch_in(session, allowed.error().message);
  return steps_by_number(records);
}

Result<void> compare_schema(Connection& connection) {
  const auto applied = POSTRIDER_TRY(usable_steps(connection));
  if (applied.empty()) POSTRIDER_TRY(check_no_other_set(connection));
  auto compared = compare_steps(connection, applied);
  if (compared) compared = check_not_copied(connection);
  if (!compared || connection.dialect() == Dialect::sqlite) return compared;
  if (connection.dialect() != Dialect::postgres) compared = check_engines(connection);
  return compared ? check_partition_count(connection) : compared;
}

}  // namespace postrider::store
