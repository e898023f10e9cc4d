#include "store/sql/doctor_checks.hpp"

#include <fmt/format.h>

#include "store/sql/other_set.hpp"

namespace postrider::store {

Result<void> check_clocks(Session& session, const Clock& clock, const Examination& examination,
                          std::vector<Finding>& findings) {
  const auto before = clock.wall();
  const auto server = session.now(std::nullopt);
  if (!server) return server.error();
  const auto after = clock.wall();
  const auto ahead = *server > after ? *server - after : before - *server;
  if (ahead <= examination.clock_difference) return {};
  findings.push_back({"clocks_differ", FindingSeverity::warning, "clock",
                      fmt::format("the server's clock is {} s {} this host's.",
                                  std::chrono::duration_cast<std::chrono::seconds>(ahead).count(),
                                  *server > after ? "ahead of" : "behind"),
                      "Leases and due times use the server's clock and stay correct, but ids, logs "
                      "and times that applications supply do not match them.",
                      "Synchronize both hosts with the same time source."});
  return {};
}

Result<void> check_contradictions(Session& session, std::vector<Finding>& findings) {
  auto row = session.named("doctor_deep");
  if (!row.next() || row.integer(0) + row.integer(1) + row.integer(2) == 0) return row.result();
  findings.push_back(
      {"rows_contradict", FindingSeverity::error, "outbox_deliveries",
       fmt::format("{} held deliveries belong to routed events, {} others to events that are not "
                   "routed, and {} to none.",
                   row.integer(0), row.integer(1), row.integer(2)),
       "A relay never writes such rows. These events are sent twice, or never.",
       "Find out what wrote to these tables, and see the page on guarantees in the manual."});
  return {};
}

Result<void> check_partitioning(Session& session, std::vector<Finding>& findings) {
  auto rows = session.named("schema_partitioned");
  while (rows.next()) {
    findings.push_back(
        {"table_partitioned", FindingSeverity::warning, rows.text(0), "the table is partitioned.",
         "A unique index that has gained the partition's column no longer refuses a repeated id, "
         "key or version, and statements that need the original index fail. Foreign keys may be "
         "lost, and a dropped partition takes unsent events and open work along.",
         "Move the rows back into the table that `postrider migrate --print` shows. To drop events "
         "by time, partition a table of your own, and adopt it with a trigger."});
  }
  return rows.result();
}

Result<void> OtherTables::check(Session& session, std::vector<Finding>& findings) {
  std::vector<std::string> qualifiers;
  auto rows = session.named("schema_other_sets");
  while (rows.next())
    qualifiers.push_back(rows.text(0));
  if (auto read = rows.result(); !read) return read;
  for (const auto& qualifier : qualifiers) {
    const auto checked = check_one(session, qualifier, findings);
    // That set may be incomplete, or closed to this role.
    if (!checked && checked.error().code != ErrorCode::schema_mismatch &&
        checked.error().code != ErrorCode::permission_denied)
      return checked.error();
  }
  return {};
}

Result<void> OtherTables::check_one(Session& session, const std::string& qualifier,
                                    std::vector<Finding>& findings) {
  const auto text = on_other_set(texts_.at("schema_unseen_work", session.dialect()), qualifier);
  const auto row = session.prepare("schema_unseen_work", *statements_.insert(text).first);
  if (!row->next()) return row->result();
  const bool jobs = row->integer(0) != 0;
  const bool events = row->integer(1) != 0;
  if (!jobs && !events) return {};
  findings.push_back(
      {"work_in_other_tables", FindingSeverity::warning, qualifier + "outbox_events",
       fmt::format("a second set of Postrider's tables holds {}{}{}.",
                   jobs ? "jobs that no worker serves" : "", jobs && events ? " and " : "",
                   events ? "events that no relay serves" : ""),
       "This configuration does not read those tables, so the work waits unseen. A search path for "
       "each tenant, or a writer with another schema or prefix, can cause this.",
       "Run a worker and a relay with the names of the second set. Unless it is a store of its "
       "own, "
       "also give all writers the schema and prefix of this one."});
  return {};
}

Result<StoredMarks> read_stored_marks(Session& session) {
  StoredMarks marks;
  auto rows = session.named("partitions_list");
  while (rows.next())
    marks[rows.text(4)].emplace_back(static_cast<std::int32_t>(rows.integer(0)));
  if (auto read = rows.result(); !read) return read.error();
  return marks;
}

}  // namespace postrider::store
