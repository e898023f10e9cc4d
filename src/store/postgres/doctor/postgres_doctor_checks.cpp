#include "store/postgres/doctor/postgres_doctor_checks.hpp"

#include <algorithm>
#include <string_view>

#include <fmt/format.h>

namespace postrider::store::postgres {
namespace {

std::string seconds_text(std::int64_t ms) {
  return fmt::format("{} s", ms / 1000);
}

std::string consequence_without(std::string_view trigger) {
  if (trigger == "outbox_events_before_insert") {
    return "New events get no sequence number, so inserts fail or order is lost.";
  }
  if (trigger == "outbox_events_wake_relay") {
    return "Relays are not notified, so events wait until the next poll.";
  }
  if (trigger.find("_tell_of_") != std::string_view::npos) {
    return "Workers are not notified, so jobs wait until the next poll.";
  }
  if (trigger.starts_with("outbox_job_rows_")) {
    return "The failures and results of a job can remain after it is purged or erased.";
  }
  return "Rows can be changed in ways that a relay does not expect.";
}

}  // namespace

void check_durability(const ExaminedServer& server, Findings& findings) {
  if (server.fsync == "off") {
    findings.push_back({"fsync_off", FindingSeverity::error, "server", "fsync is off.",
                        "A power failure can corrupt the whole cluster, and lose commits whose "
                        "events were already sent.",
                        "ALTER SYSTEM SET fsync = on; then restart the server."});
  }
  if (server.full_page_writes == "off") {
    findings.push_back({"full_page_writes_off", FindingSeverity::warning, "server",
                        "full_page_writes is off.",
                        "A page that was partly written when the power failed stays corrupt, "
                        "unless the file system writes pages atomically.",
                        "ALTER SYSTEM SET full_page_writes = on; SELECT pg_reload_conf();"});
  }
}

void check_role_settings(const ExaminedServer& server, const Examination& examination,
                         Findings& findings) {
  if (server.in_recovery) {
    findings.push_back({"standby", FindingSeverity::error, "server", "the server is a standby.",
                        "Nothing can be written to it, so a relay does not start.",
                        "Point Postrider at the primary."});
  } else if (server.read_only == "on") {
    findings.push_back({"read_only", FindingSeverity::error, "role " + server.role,
                        "default_transaction_read_only is on.",
                        "Every write of this role is refused.",
                        "Switch it off for the role or the database, or use another role."});
  }
  if (server.replication_role == "replica") {
    findings.push_back({"triggers_bypassed", FindingSeverity::error, "role " + server.role,
                        "session_replication_role is replica.",
                        "Postrider's triggers do not fire, so events from such a session get no "
                        "sequence number, and order and history are not protected.",
                        "Reset session_replication_role for the role and the database."});
  }
  const auto timeout = server.statement_timeout;
  if (timeout > milliseconds::zero() && timeout < examination.store_timeout) {
    findings.push_back({"statement_timeout_short", FindingSeverity::warning, "role " + server.role,
                        fmt::format("statement_timeout is {} ms, and a call of the relay may take "
                                    "{} ms.",
                                    timeout.count(), examination.store_timeout.count()),
                        "Under load, reading a batch times out and starts over each time.",
                        "Raise statement_timeout for this role, or lower relay.store_timeout."});
  }
  if (server.autovacuum == "off") {
    findings.push_back({"autovacuum_off", FindingSeverity::warning, "server", "autovacuum is off.",
                        "Marking events as routed leaves dead rows that are never removed, so "
                        "reading slows down and the disk fills.",
                        "ALTER SYSTEM SET autovacuum = on; SELECT pg_reload_conf();"});
  }
}

void check_connections(const ExaminedServer& server, const Examination& examination,
                       Findings& findings) {
  if (server.connected * 100 < server.connections * examination.most_connections_percent) return;
  findings.push_back(
      {"connections_scarce", FindingSeverity::warning, "server",
       fmt::format("{} of {} connections are in use.", server.connected, server.connections),
       "The next relay that starts or reconnects may be refused.",
       "Raise max_connections, or check in pg_stat_activity which clients hold them."});
}

void check_commits(const ExaminedServer& server, const Rows& rows, Findings& findings) {
  const auto finding = [](std::string subject) {
    return Finding{
        "synchronous_commit_off",
        FindingSeverity::warning,
        std::move(subject),
        "synchronous_commit is off.",
        "Events are safe, because the trigger turns it on for their transactions. An inbox "
        "receipt, or any other commit, can be lost in a crash after it was acknowledged.",
        "Set synchronous_commit to on, or at least to local, for every role that writes to this "
        "database."};
  };
  if (rows.empty() && server.synchronous_commit == "off") findings.push_back(finding("server"));
  for (int row = 0; row < rows.size(); ++row) {
    const std::string role(rows.text(row, 0));
    findings.push_back(finding(role.empty() ? "database" : "role " + role));
  }
}

void check_prepared(const Rows& rows, const Examination& examination, Findings& findings) {
  for (int row = 0; row < rows.size(); ++row) {
    const auto age = rows.integer(row, 1);
    const auto aggregates = rows.integer(row, 3);
    const auto waiting = rows.integer(row, 4);
    if (waiting == 0 && milliseconds(age) < examination.prepared_age) continue;
    const std::string gid(rows.text(row, 0));
    findings.push_back(
        {"prepared_transaction", waiting > 0 ? FindingSeverity::error : FindingSeverity::warning,
         gid,
         fmt::format("the transaction was prepared {} ago by {}; it holds the locks of {} "
                     "aggregates, and {} sessions wait for these.",
                     seconds_text(age), rows.text(row, 2), aggregates, waiting),
         "Its events stay invisible, writers of its aggregates wait, and vacuum cannot remove "
         "newer dead rows.",
         fmt::format("Find its coordinator, or run COMMIT PREPARED or ROLLBACK PREPARED '{}'.",
                     gid)});
  }
}

void check_oldest_transaction(const Rows& rows, const Examination& examination,
                              Findings& findings) {
  if (rows.empty() || milliseconds(rows.integer(0, 4)) < examination.transaction_age) return;
  findings.push_back(
      {"transaction_old", FindingSeverity::warning,
       fmt::format("process {}", rows.small_integer(0, 0)),
       fmt::format("a transaction of {} ({}, {}) has been open for {}.", rows.text(0, 1),
                   rows.text(0, 2).empty() ? "no application name" : rows.text(0, 2),
                   rows.text(0, 3), seconds_text(rows.integer(0, 4))),
       "Vacuum cannot remove rows that became dead after it began, so dead rows pile up in the "
       "outbox.",
       fmt::format("End it in the client that began it, or run SELECT pg_terminate_backend({}).",
                   rows.small_integer(0, 0))});
}

void check_sequence(const Rows& rows, Findings& findings) {
  if (rows.empty()) return;
  const auto cache = rows.integer(0, 0);
  const auto increment = rows.integer(0, 1);
  if (cache == 1 && increment == 1 && !rows.boolean(0, 2)) return;
  findings.push_back({"sequence_changed", FindingSeverity::error, "outbox_events_seq",
                      fmt::format("CACHE is {}, INCREMENT {}, and it is {}.", cache, increment,
                                  rows.boolean(0, 2) ? "CYCLE" : "NO CYCLE"),
                      "Sessions reserve sequence numbers in advance, so order within an aggregate "
                      "is lost and a relay skips events.",
                      "ALTER SEQUENCE outbox_events_seq CACHE 1 INCREMENT 1 NO CYCLE"});
}

void check_tables(const Rows& rows, Findings& findings) {
  for (int row = 0; row < rows.size(); ++row) {
    const std::string table(rows.text(row, 0));
    if (!rows.boolean(row, 1)) {
      findings.push_back({"table_missing", FindingSeverity::error, table,
                          "the table does not exist.", "Every operation that needs it fails.",
                          "Restore it from a backup; `postrider migrate --print` shows it."});
    }
    if (rows.boolean(row, 2)) {
      findings.push_back({"table_unlogged", FindingSeverity::error, table, "the table is UNLOGGED.",
                          "A crash empties it, and no standby has it.",
                          fmt::format("ALTER TABLE {} SET LOGGED", table)});
    }
    if (rows.boolean(row, 3)) {
      findings.push_back(
          {"row_security", FindingSeverity::error, table, "row level security is on.",
           "A policy can hide rows, and a relay does not deliver events that it cannot see.",
           fmt::format("ALTER TABLE {} DISABLE ROW LEVEL SECURITY", table)});
    }
    if (rows.boolean(row, 4)) {
      findings.push_back({"autovacuum_off", FindingSeverity::warning, table,
                          "autovacuum is off for the table.",
                          "Marking events as routed leaves dead rows that are never removed.",
                          fmt::format("ALTER TABLE {} RESET (autovacuum_enabled)", table)});
    }
  }
}

void check_triggers(const Rows& rows, Findings& findings) {
  for (int row = 0; row < rows.size(); ++row) {
    const std::string trigger(rows.text(row, 0));
    const auto enabled = rows.text(row, 1);
    findings.push_back(
        {enabled.empty() ? "trigger_missing" : "trigger_disabled", FindingSeverity::error, trigger,
         enabled.empty() ? "the trigger does not exist."
                         : fmt::format("the trigger is {}.",
                                       enabled == "D" ? "disabled" : "enabled for replicas only"),
         consequence_without(trigger),
         enabled.empty() ? "Create it again; `postrider migrate --print` shows it."
                         : "ALTER TABLE … ENABLE TRIGGER " + trigger});
  }
}

void check_indexes(const Rows& rows, Findings& findings) {
  for (int row = 0; row < rows.size(); ++row) {
    const std::string index(rows.text(row, 0));
    if (rows.boolean(row, 2)) {
      findings.push_back(
          {"index_leftover", FindingSeverity::warning, index,
           "this is the working copy of a REINDEX CONCURRENTLY that has failed or still runs.",
           "Queries do not use it, but it takes space and can slow down writers.",
           fmt::format("DROP INDEX CONCURRENTLY {}", rows.text(row, 1))});
      continue;
    }
    findings.push_back(
        {"index_invalid", FindingSeverity::error, index, "the index is not valid.",
         "Queries do not use it, and a unique index in this state may not enforce uniqueness.",
         fmt::format("REINDEX INDEX CONCURRENTLY {}", rows.text(row, 1))});
  }
}

void check_rights(const ExaminedServer& server, const SchemaNames& names, const Rows& rows,
                  Findings& findings) {
  for (int row = 0; row < rows.size(); ++row) {
    const std::string relation(rows.text(row, 0));
    const std::string right(rows.text(row, 1));
    const auto kind = relation.ends_with("_seq") ? "SEQUENCE " : "";
    findings.push_back({"right_missing", FindingSeverity::error, relation,
                        fmt::format("role {} lacks {}.", server.role, right),
                        "A program that uses this role fails when it first needs the privilege.",
                        fmt::format("GRANT {} ON {}\"{}\".{}{} TO \"{}\"", right, kind,
                                    names.schema, names.prefix, relation, server.role)});
  }
}

/// Columns of doctor_marks.
void check_marks(const ServerIdentity& identity, const Rows& rows, Findings& findings) {
  const std::string servers(rows.text(0, 0));
  const auto position = rows.integer(0, 1);
  const auto highest = rows.integer(0, 2);
  const auto given_out = rows.integer_if(0, 3);
  const bool foreign = !servers.empty() && servers != identity.system;
  if (foreign) {
    findings.push_back(
        {"marks_of_another_server", FindingSeverity::warning, "outbox_partitions",
         fmt::format("the read positions were stored on the system {}, and this one is {}.",
                     servers, identity.system),
         "This database is a copy, so the next relay reads all unrouted events once. If the "
         "original still has a relay, both send them.",
         "Make sure that only one of the two databases has a relay."});
  }
  if (given_out && *given_out < std::max(highest, position)) {
    findings.push_back(
        {"sequence_behind", FindingSeverity::error, "outbox_events_seq",
         fmt::format("the last value of the sequence is {}, but {} is already in use.", *given_out,
                     std::max(highest, position)),
         "New events get sequence numbers that are already in use or that relays have already "
         "passed.",
         fmt::format("SELECT setval('outbox_events_seq', {})", std::max(highest, position))});
  }
  if (rows.boolean(0, 4)) {
    findings.push_back(
        {"xid_ahead", foreign ? FindingSeverity::note : FindingSeverity::warning, "outbox_events",
         "rows have transaction ids that this server has not reached.",
         "They were copied from another server, by a dump or by hand.",
         "No action is needed after a restore. Otherwise, find out what writes `xid`."});
  }
}

}  // namespace postrider::store::postgres
