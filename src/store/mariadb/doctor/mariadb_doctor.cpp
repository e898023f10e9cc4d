// What can be wrong with a MariaDB or MySQL that holds an outbox.

#include <fmt/format.h>

#include <utility>

#include <postrider/store/mariadb.hpp>

#include "store/mariadb/connection/mariadb_connection.hpp"
#include "store/mariadb/connection/mariadb_rows.hpp"
#include "store/mariadb/connection/mariadb_url.hpp"
#include "store/mariadb/outbox/mariadb_sweep.hpp"
#include "store/sql/doctor_checks.hpp"
#include "store/sql/schema.hpp"
#include "store_mariadb_sql.hpp"
#include "values/host_finding.hpp"

namespace postrider {
namespace store::mariadb {
namespace {

namespace statements = sql::store_mariadb;
using Findings = std::vector<Finding>;

/// The default largest payload, every byte of it escaped, and as much for the rest.
constexpr std::int64_t default_payload_packet = std::int64_t{4} << 20U;

/// Columns of doctor_server, and rows of doctor_status.
struct ExaminedMariadb {
  std::string version;
  std::int64_t flush_log = 1;
  bool binary_log = false;
  std::int64_t sync_binlog = 0;
  bool read_only = false;
  std::int64_t most_packet_bytes = 0;
  std::int64_t connections = 0;
  bool logs_statements = false;
  std::int64_t connected = 0;
  std::int64_t cluster_size = 0;
};

ExaminedMariadb read_server(const MariadbQuery& row) {
  return {row.text(0),         row.integer(1), row.integer(2) != 0, row.integer(3),
          row.integer(4) != 0, row.integer(5), row.integer(6),      row.integer(7) != 0};
}

void check_log(const ExaminedMariadb& server, Findings& findings) {
  if (server.flush_log != 1) {
    findings.push_back(
        {"log_not_flushed", FindingSeverity::warning, "innodb_flush_log_at_trx_commit",
         fmt::format("innodb_flush_log_at_trx_commit is {}.", server.flush_log),
         "A crash can lose the last commits after their events were sent.", "Set it to 1."});
  }
  if (server.binary_log && server.logs_statements) {
    findings.push_back({"binary_log_of_statements", FindingSeverity::error, "binlog_format",
                        "binlog_format is STATEMENT.",
                        "The server refuses every write of a relay or worker.", "Set it to ROW."});
  }
  if (server.binary_log && server.sync_binlog != 1) {
    findings.push_back({"binary_log_not_synced", FindingSeverity::note, "sync_binlog",
                        fmt::format("sync_binlog is {}.", server.sync_binlog),
                        "After a power cut a replica may miss the last commits, or have commits "
                        "that the primary lost.",
                        "Set it to 1 where a replica may become the primary."});
  }
}

void check_server_use(const ExaminedMariadb& server, const Examination& examination,
                      Findings& findings) {
  if (server.read_only && examination.purpose != Purpose::reader) {
    findings.push_back(
        {"read_only", FindingSeverity::error, "read_only", "the server is read-only.",
         "Neither an application nor a relay can write to it.", "Connect to the primary."});
  }
  if (server.most_packet_bytes < default_payload_packet) {
    findings.push_back({"packets_small", FindingSeverity::warning, "max_allowed_packet",
                        fmt::format("the server accepts statements of at most {} bytes.",
                                    server.most_packet_bytes),
                        "Each byte of a payload can take two bytes in a statement, so large events "
                        "are refused when they are written.",
                        "Raise max_allowed_packet to more than twice the largest payload."});
  }
  if (server.connected * 100 >= server.connections * examination.most_connections_percent) {
    findings.push_back(
        {"connections_scarce", FindingSeverity::warning, "max_connections",
         fmt::format("{} of {} connections are in use.", server.connected, server.connections),
         "A relay that loses its connection may not get another.",
         "Raise max_connections, or run fewer programs."});
  }
}

void check_peers(const ExaminedMariadb& server, const Peers& peers, Findings& findings) {
  if (server.cluster_size > 1) {
    findings.push_back(
        {"galera_cluster", FindingSeverity::warning, "wsrep_cluster_size",
         fmt::format("the server is one of {} nodes of a Galera cluster.", server.cluster_size),
         "Transactions that write events or jobs on different nodes conflict with error 1213, "
         "even if they are unrelated, because one sequence keeps their order.",
         "Send all writers to one node, including relays and workers with schedules or hooks, and "
         "repeat a transaction after that error."});
  }
  if (peers.group) {
    findings.push_back(
        {"multi_primary", FindingSeverity::warning, "group_replication_single_primary_mode",
         "the server is one of several primaries.",
         "They share no locks, so an aggregate's events from different nodes can change places.",
         "Send all writers to one node, or update the aggregate's own row before each event."});
  }
  if (peers.refuses_cascades) {
    findings.push_back(
        {"cascades_refused", FindingSeverity::warning,
         "group_replication_enforce_update_everywhere_checks",
         "the group refuses writes to tables with cascading foreign keys.",
         "Jobs keep no results or history of failures, schedules of events do not fire, and very "
         "large messages cannot be stored for a retry.",
         "Use single-primary mode, or turn this setting off on all nodes."});
  }
}

class MariadbDoctor final : public Doctor {
 public:
  MariadbDoctor(MariadbOptions options, const Clock& clock)
      : connection_(std::move(options)), clock_(clock) {}

  Result<Diagnosis> examine(const Examination& examination, Deadline deadline) override {
    if (auto ready = connection_.ready(deadline); !ready) return ready.error();
    Diagnosis diagnosis;
    if (auto done = examine_server(examination, diagnosis); !done) return done.error();
    for (const auto look : {&MariadbDoctor::compare_clocks, &MariadbDoctor::examine_schema,
                            &MariadbDoctor::find_passed_over, &MariadbDoctor::examine_rows}) {
      if (auto done = (this->*look)(examination, diagnosis.findings); !done) return done.error();
    }
    if (auto done = other_tables_.check(connection_, diagnosis.findings); !done)
      return done.error();
    examine_hosts(deadline, diagnosis.findings);
    return diagnosis;
  }

 private:
  void examine_hosts(Deadline deadline, Findings& findings) {
    const auto& options = connection_.options();
    const auto url = options.url_source ? options.url_source(deadline) : options.url;
    const auto hosts = parse_hosts(url ? *url : options.url);
    if (!hosts || hosts->size() < 2) return;
    for (const auto& each : *hosts) {
      const auto reached = connection_.try_host(each, Deadline::after(host_probe_timeout));
      if (reached) continue;
      findings.push_back(
          unreachable_host(fmt::format("{}:{}", each.host, each.port), reached.error().message));
    }
  }

  Result<void> examine_server(const Examination& examination, Diagnosis& diagnosis) {
    auto row = connection_.query(statements::doctor_server);
    if (!row.next()) return row.result();
    auto server = read_server(row);
    auto status = connection_.query(statements::doctor_status);
    while (status.next()) {
      const bool is_cluster_size = status.text(0) == "wsrep_cluster_size";
      (is_cluster_size ? server.cluster_size : server.connected) = status.integer(1);
    }
    if (auto read = status.result(); !read) return read;
    diagnosis.facts = {
        {"server", (connection_.mysql() ? "MySQL " : "MariaDB ") + server.version},
        {"connections", fmt::format("{} of {}", server.connected, server.connections)}};
    check_log(server, diagnosis.findings);
    check_server_use(server, examination, diagnosis.findings);
    check_peers(server, connection_.peers(), diagnosis.findings);
    return {};
  }

  Result<void> compare_clocks(const Examination& examination, Findings& findings) {
    return check_clocks(connection_, clock_, examination, findings);
  }

  Result<void> examine_schema(const Examination&, Findings& findings) {
    auto compared = compare_schema(connection_);
    if (!compared && compared.error().code != ErrorCode::schema_mismatch) return compared;
    if (!compared) {
      findings.push_back({"schema_mismatch", FindingSeverity::error, "schema",
                          compared.error().message,
                          "Neither an application nor a relay can write to it.",
                          "Follow the instructions in the message first."});
      return {};
    }
    if (auto done = check_partitioning(connection_, findings); !done) return done;
    if (connection_.mysql()) return {};
    auto rows = connection_.query(statements::doctor_triggers);
    const auto missing = texts_of(rows);
    if (!missing) return missing.error();
    for (const auto& trigger : *missing) {
      findings.push_back({"trigger_missing", FindingSeverity::error, trigger,
                          "one of Postrider's triggers is missing, or is not visible to this user.",
                          "Without it, events get no sequence number, or history can be changed.",
                          "Run `postrider migrate` down and up on an empty outbox, or create it "
                          "again from the output of `postrider migrate --print`."});
    }
    return {};
  }

  Result<void> find_passed_over(const Examination& examination, Findings& findings) {
    const auto marks = read_stored_marks(connection_);
    const auto table_for = [&](SweepScope scope) { return MariadbSweptTable(connection_, scope); };
    auto done =
        marks ? diagnose_passed_over(*marks, examination.deep, table_for, findings) : marks.error();
    // Missing tables are a finding already, and a writer's role may not read these.
    const bool unreadable = !done && (done.error().code == ErrorCode::schema_mismatch ||
                                      done.error().code == ErrorCode::permission_denied);
    return unreadable ? Result<void>() : done;
  }

  Result<void> examine_rows(const Examination& examination, Findings& findings) {
    return examination.deep ? check_contradictions(connection_, findings) : Result<void>();
  }

  OtherTables other_tables_;
  MariadbConnection connection_;
  const Clock& clock_;
};

}  // namespace
}  // namespace store::mariadb

std::unique_ptr<Doctor> make_mariadb_doctor(MariadbOptions options, const Clock& clock) {
  return std::make_unique<store::mariadb::MariadbDoctor>(std::move(options), clock);
}

}  // namespace postrider
