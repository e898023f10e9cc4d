#include "runtime/session/roles.hpp"

#include <algorithm>
#include <cctype>
#include <vector>

namespace postrider::runtime {
namespace {

/// Per role: S, I, U and D for SELECT, INSERT, UPDATE and DELETE, in lower case on some columns
/// only, and N for drawing numbers. PostgreSQL asks for UPDATE where a row is only locked, as by a
/// purge.
struct TableRights {
  std::string_view table;
  std::array<std::string_view, role_names.size()> letters;
};

// clang-format off
constexpr TableRights rights_by_table[] = {
  //                           writer relay   worker inbox   saga    mon. read operator jobs
  {"outbox_events",           {"si",  "SiuD", "Si",  "",     "si",   "s", "S", "SIUD", "SIu"}},
  {"outbox",                  {"i",   "",     "",    "",     "",     "",  "",  "",     "i"}},
  {"outbox_unrouted",         {"",    "S",    "",    "",     "",     "s", "S", "S",    ""}},
  {"outbox_routed_ranges",    {"",    "SID",  "",    "",     "S",    "S", "S", "SID",  ""}},
  {"outbox_events_seq",       {"N",   "SN",   "N",   "",     "N",    "S", "S", "SN",   "N"}},
  {"outbox_aggregates",       {"SIU", "SIUD", "",    "",     "",     "",  "",  "SIUD", "SIU"}},
  {"outbox_keys",             {"SI",  "SUD",  "",    "",     "",     "",  "S", "SIUD", "SI"}},
  {"outbox_deliveries",       {"",    "SIUD", "SU",  "",     "s",    "S", "S", "SIUD", "SIU"}},
  {"outbox_partitions",       {"",    "SU",   "S",   "S",    "",     "S", "S", "SU",   "S"}},
  {"outbox_routes",           {"",    "SID",  "S",   "",     "",     "S", "S", "SID",  "S"}},
  {"outbox_route_health",     {"",    "SIUD", "",    "",     "",     "S", "S", "S",    ""}},
  {"outbox_route_history",    {"",    "SID",  "",    "",     "",     "",  "S", "S",    ""}},
  {"outbox_route_leases",     {"",    "SIU",  "",    "",     "",     "S", "S", "SIU",  ""}},
  {"outbox_route_absences",   {"",    "SIUD", "",    "",     "",     "S", "S", "SIUD", ""}},
  {"outbox_route_holders",    {"",    "SIUD", "",    "",     "",     "S", "S", "SIUD", ""}},
  {"outbox_route_gaps",       {"",    "SI",   "",    "",     "",     "",  "S", "SI",   ""}},
  {"outbox_owed",             {"",    "SIUD", "",    "",     "S",    "S", "S", "SIUD", "S"}},
  {"outbox_subscribers",      {"",    "SIUD", "",    "",     "",     "S", "S", "SIUD", "S"}},
  {"outbox_reservations",     {"",    "SIUD", "",    "",     "",     "S", "S", "SIUD", "S"}},
  {"outbox_stored_routes",    {"",    "SIU",  "",    "",     "",     "S", "S", "SIU",  ""}},
  {"outbox_store_names",      {"",    "SIU",  "S",   "S",    "S",    "S", "S", "S",    "S"}},
  {"outbox_throttles",        {"",    "SIU",  "",    "",     "",     "S", "S", "SD",   ""}},
  {"outbox_targets",          {"",    "SIU",  "",    "",     "",     "",  "S", "SD",   ""}},
  {"outbox_job_failures",     {"",    "SID",  "SID", "",     "",     "S", "S", "SIUD", "SID"}},
  {"outbox_job_errors",       {"",    "S",    "I",   "",     "",     "",  "S", "SD",   "SI"}},
  {"outbox_job_results",      {"",    "S",    "I",   "",     "",     "",  "S", "SD",   "SI"}},
  {"outbox_job_schedules",    {"",    "s",    "S",   "",     "",     "s", "S", "SIUD", "SIUD"}},
  {"outbox_excerpts",         {"",    "SID",  "SID", "",     "",     "",  "S", "SID",  "SID"}},
  {"outbox_workers",          {"",    "SUD",  "SIU", "",     "",     "S", "S", "SUD",  "SIU"}},
  {"outbox_queues",           {"",    "SU",   "SU",  "",     "",     "S", "S", "SIU",  "SU"}},
  {"outbox_schedules",        {"",    "SIU",  "",    "",     "",     "S", "S", "SIUD", ""}},
  {"outbox_schedule_slots",   {"",    "SID",  "",    "",     "",     "S", "S", "SID",  ""}},
  {"outbox_adoptions",        {"",    "SU",   "",    "",     "",     "S", "S", "SU",   ""}},
  {"outbox_adoption_skips",   {"",    "SID",  "",    "",     "",     "S", "S", "SID",  ""}},
  {"outbox_replays",          {"",    "SU",   "",    "",     "",     "S", "S", "SIUD", ""}},
  {"outbox_service_failures", {"",    "SID",  "SID", "SID",  "",     "S", "S", "S",    "SID"}},
  {"outbox_housekeeping",     {"",    "SIUD", "SIUD","SIUD", "",     "S", "S", "SD",   "SIUD"}},
  {"outbox_witnesses",        {"",    "SIUD", "SIUD","SIUD", "",     "S", "S", "SIUD", "SIUD"}},
  {"outbox_wal",              {"",    "SIU",  "",    "",     "",     "S", "S", "S",    ""}},
  {"inbox_receipts",          {"",    "SUD",  "",    "SI",   "SI",   "",  "S", "SIUD", "SI"}},
  {"inbox_horizons",          {"",    "SIU",  "",    "S",    "",     "",  "S", "SIUD", ""}},
  {"inbox_messages",          {"",    "S",    "",    "SIUD", "",     "s", "S", "SUD",  ""}},
  {"inbox_parts",             {"",    "S",    "",    "SI",   "",     "",  "S", "S",    ""}},
  {"inbox_receivers",         {"",    "S",    "",    "SIUD", "",     "S", "S", "SD",   ""}},
  {"inbox_versions",          {"",    "",     "",    "SIU",  "",     "",  "S", "SIU",  ""}},
  {"saga_definitions",        {"",    "S",    "",    "",     "SI",   "",  "S", "SI",   ""}},
  {"saga_instances",          {"",    "SUD",  "",    "",     "SIUD", "s", "S", "SIUD", ""}},
  {"saga_keys",               {"",    "SD",   "",    "",     "SIUD", "",  "S", "SIUD", ""}},
  {"saga_history",            {"",    "SD",   "",    "",     "SID",  "s", "S", "SID",  ""}},
  {"saga_locks",              {"",    "",     "",    "",     "SID",  "",  "S", "SID",  ""}},
  {"saga_barrier",            {"",    "SD",   "",    "",     "SIU",  "",  "S", "SIUD", ""}},
  {"postrider_audit",         {"",    "I",    "",    "",     "",     "",  "S", "SI",   ""}},
  {"postrider_schema",        {"",    "S",    "S",   "S",    "S",    "S", "S", "S",    "S"}},
};
// clang-format on

const char* privilege_of(char letter) {
  switch (std::toupper(letter)) {
    case 'S':
      return "SELECT";
    case 'I':
      return "INSERT";
    case 'U':
      return "UPDATE";
    case 'D':
      return "DELETE";
    default:
      return "USAGE";
  }
}

std::vector<std::string> columns_of(char letter, std::string_view table) {
  switch (letter) {
    case 's':
      if (table == "saga_instances")
        return {"id", "saga", "state", "stuck_reason", "next_timer_at"};
      if (table == "saga_history") return {"instance_id", "seq", "what", "note"};
      if (table == "outbox_deliveries")
        return {"event_seq", "kind", "status", "attempts", "finished_at"};
      if (table == "outbox_job_schedules")
        return {"name",           "cron",      "time_zone",    "job",         "queue",  "next_at",
                "declared_until", "paused_at", "last_slot_at", "last_job_id", "problem"};
      if (table == "inbox_messages")
        return {"id",           "consumer",     "source",     "status",
                "failure_code", "available_at", "received_at"};
      return {"seq", "id", "slot", "content_type", "created_at", "available_at", "routed_at"};
    case 'i':  // Neither seq nor routed_at: a writer can neither reorder events nor hide them.
      if (table == "outbox") return {"event_type", "payload"};
      return {"id",      "aggregate_type", "aggregate_id",  "aggregate_version",
              "type",    "payload",        "payload_bytes", "content_type",
              "headers", "available_at",   "created_at"};
    case 'u':
      return {"routed_at"};
    default:
      return {""};
  }
}

}  // namespace

Rights rights_needed(std::string_view role, SqlDialect dialect) {
  const auto index =
      static_cast<std::size_t>(std::ranges::find(role_names, role) - role_names.begin());
  Rights rights;
  for (const auto& [table, letters] : rights_by_table) {
    for (const char letter : letters.at(index)) {
      // MariaDB's trigger draws the number with the rights of its definer.
      if (letter == 'N' && dialect == SqlDialect::mariadb) continue;
      for (const auto& column : columns_of(letter, table))
        rights.insert({std::string(table), privilege_of(letter), column});
    }
  }
  // These servers cannot refuse a handler's commit, so a client marks its receipt as unfinished.
  if ((role == "inbox" || role == "jobs") && dialect == SqlDialect::mariadb)
    rights.insert({"inbox_receipts", "UPDATE", "content_hash"});
  // A client removes the rows of a write that has stopped halfway.
  if (role == "jobs" && dialect == SqlDialect::mariadb) {
    for (const auto* table : {"outbox_events", "outbox_keys"})
      rights.insert({table, "DELETE", ""});
  }
  return rights;
}

Rights rights_needed_on_mysql(std::string_view role) {
  Rights rights;
  // No trigger locks aggregates for it.
  if (role == "saga") {
    for (const char letter : {'S', 'I', 'U'})
      rights.insert({"outbox_aggregates", privilege_of(letter), ""});
  }
  // Jobs are fetched under the lock of a row of this table, and FOR UPDATE needs the privilege.
  if (role == "relay" || role == "worker" || role == "jobs")
    rights.insert({"postrider_schema", "UPDATE", "applied_at"});
  return rights;
}

}  // namespace postrider::runtime
