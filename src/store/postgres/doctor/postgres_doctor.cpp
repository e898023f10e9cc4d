// What can be wrong with a PostgreSQL that holds an outbox: which statements are asked in which
// order, and who reads their rows.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include <postrider/store/postgres.hpp>

#include "store/postgres/connection/postgres_connection.hpp"
#include "store/postgres/connection/postgres_conninfo.hpp"
#include "store/postgres/connection/postgres_session.hpp"
#include "store/postgres/connection/postgres_socket.hpp"
#include "store/postgres/doctor/postgres_doctor_checks.hpp"
#include "store/postgres/outbox/postgres_range_check.hpp"
#include "store/postgres/outbox/postgres_sweep.hpp"
#include "store/sql/doctor_checks.hpp"
#include "values/host_finding.hpp"

namespace postrider {
namespace store::postgres {
namespace {

/// A statement and who reads its rows.
struct TransactionCheck {
  std::string_view statement;
  void (*check)(const Rows& rows, const Examination& examination, Findings& findings);
};
constexpr std::array transaction_checks = {
    TransactionCheck{"doctor_prepared", check_prepared},
    TransactionCheck{"doctor_oldest_transaction", check_oldest_transaction}};

struct CatalogCheck {
  std::string_view statement;
  void (*check)(const Rows& rows, Findings& findings);
};
constexpr std::array catalog_checks = {
    CatalogCheck{"doctor_sequence", check_sequence}, CatalogCheck{"doctor_tables", check_tables},
    CatalogCheck{"doctor_triggers", check_triggers}, CatalogCheck{"doctor_indexes", check_indexes}};

class PostgresDoctor final : public Doctor {
 public:
  PostgresDoctor(PostgresOptions options, const Clock& clock)
      : connection_(std::move(options), Use::people), clock_(clock) {}

  Result<Diagnosis> examine(const Examination& examination, Deadline deadline) override {
    Diagnosis diagnosis;
    if (auto done = examine_all(examination, deadline, diagnosis); !done) return done.error();
    examine_hosts(deadline, diagnosis.findings);
    return diagnosis;
  }

 private:
  void examine_hosts(Deadline deadline, Findings& findings) {
    const auto conninfo = current_conninfo(connection_.options(), deadline);
    if (!conninfo) return;
    const auto hosts = host_list(*conninfo).hosts;
    for (std::size_t i = 0; hosts.size() > 1 && i < hosts.size(); ++i) {
      const auto reached = try_host(*conninfo, i, Deadline::after(host_probe_timeout));
      if (reached) continue;
      const auto& [name, address, port] = hosts[i];
      findings.push_back(
          unreachable_host((name.empty() ? address : name) + (port.empty() ? "" : ":" + port),
                           reached.error().message));
    }
  }

  Result<void> examine_all(const Examination& examination, Deadline deadline,
                           Diagnosis& diagnosis) {
    if (auto opened = shared_.ready(deadline); !opened) return opened;
    const auto rows = ask({"doctor_server"}, deadline);
    if (!rows) return rows.error();
    const ExaminedServer server(*rows);
    diagnosis.facts = {
        {"server", "PostgreSQL " + server.version},
        {"system", connection_.identity().system},
        {"role", server.role},
        {"schema", connection_.names().schema},
        {"max_prepared_transactions", server.max_prepared_transactions},
        {"connections", fmt::format("{} of {}", server.connected, server.connections)},
        {"sees other sessions", server.sees_everybody ? "yes" : "no"}};
    auto& findings = diagnosis.findings;
    check_durability(server, findings);
    check_role_settings(server, examination, findings);
    check_connections(server, examination, findings);
    if (auto done = check_clocks(shared_, clock_, examination, findings); !done) return done;
    if (auto done = find_pooler(deadline, findings); !done) return done;
    for (const auto& [statement, check] : transaction_checks) {
      const auto found = ask({statement}, deadline);
      if (!found) return found.error();
      check(*found, examination, findings);
    }
    if (auto done = examine_schema(server, examination, deadline, diagnosis); !done) return done;
    return other_tables_.check(shared_, findings);
  }

  /// Without tables there is nothing more to look at.
  Result<void> examine_schema(const ExaminedServer& server, const Examination& examination,
                              Deadline deadline, Diagnosis& diagnosis) {
    auto& findings = diagnosis.findings;
    const auto exists = ask({"schema_exists"}, deadline);
    if (!exists) return exists.error();
    if (!exists->boolean(0, 0)) {
      findings.push_back({"schema_missing", FindingSeverity::error, connection_.names().schema,
                          "Postrider's tables do not exist.", "Nothing works without them.",
                          "Run `postrider migrate`, or correct schema and prefix."});
      return {};
    }
    if (auto done = check_rights_for(server, examination, deadline, findings); !done) {
      return done;
    }
    if (examination.purpose != Purpose::writer) {
      if (auto done = compare_versions(deadline, findings); !done) return done;
    }
    if (auto done = examine_catalog(server, deadline, findings); !done) return done;
    const bool reads_partitions =
        examination.purpose == Purpose::relay || examination.purpose == Purpose::reader;
    if (!reads_partitions) return {};
    return examine_rows(examination, deadline, findings);
  }

  Result<void> compare_versions(Deadline deadline, Findings& findings) {
    const auto compared = compare_schema(connection_, deadline);
    if (compared) return {};
    if (compared.error().code != ErrorCode::schema_mismatch) {
      return or_not_examined("schema", compared.error(), findings);
    }
    findings.push_back({"schema_mismatch", FindingSeverity::error, connection_.names().schema,
                        compared.error().message, "This build does not work with these tables.",
                        "Follow the instructions in the message first."});
    return {};
  }

  static std::string_view word_of(Purpose purpose) {
    switch (purpose) {
      case Purpose::writer:
        return "writer";
      case Purpose::reader:
        return "reader";
      case Purpose::worker:
        return "worker";
      case Purpose::relay:
        break;
    }
    return "relay";
  }

  Result<void> check_rights_for(const ExaminedServer& server, const Examination& examination,
                                Deadline deadline, Findings& findings) {
    Call call{"doctor_rights"};
    const auto purpose = examination.purpose;
    call.parameters.text(word_of(purpose));
    call.parameters.boolean(purpose == Purpose::relay && examination.schedules);
    const auto rows = ask(std::move(call), deadline);
    if (!rows) return rows.error();
    check_rights(server, connection_.names(), *rows, findings);
    return {};
  }

  Result<void> examine_catalog(const ExaminedServer& server, Deadline deadline,
                               Findings& findings) {
    for (const auto& [statement, check] : catalog_checks) {
      const auto rows = ask({statement}, deadline);
      if (!rows) return rows.error();
      check(*rows, findings);
    }
    if (auto done = check_partitioning(shared_, findings); !done) return done;
    const auto commits = ask({"doctor_commits"}, deadline);
    // A table that is missing has been told.
    if (!commits) return or_not_examined("synchronous_commit", commits.error(), findings);
    check_commits(server, *commits, findings);
    return {};
  }

  Result<void> examine_rows(const Examination& examination, Deadline deadline, Findings& findings) {
    const auto marks = ask({"doctor_marks"}, deadline);
    if (marks) {
      check_marks(connection_.identity(), *marks, findings);
    } else if (auto told = or_not_examined("marks", marks.error(), findings); !told) {
      return told;
    }
    if (auto swept = find_passed_over(examination, deadline, findings); marks && !swept) {
      if (auto told = or_not_examined("events", swept.error(), findings); !told) return told;
    }
    if (!examination.deep) return {};
    const auto checked = check_contradictions(shared_, findings);
    return checked ? checked : or_not_examined("rows", checked.error(), findings);
  }

  Result<void> find_passed_over(const Examination& examination, Deadline deadline,
                                Findings& findings) {
    const auto rows = ask({"partitions_marks"}, deadline);
    if (!rows) return rows.error();
    StoredMarks marks;
    for (int row = 0; row < rows->size(); ++row) {
      const auto mark = mark_of({rows->integer(row, 1), std::string(rows->text(row, 2)),
                                 std::string(rows->text(row, 3))});
      if (decode_mark(mark)) marks[mark.text()].emplace_back(rows->small_integer(row, 0));
    }
    const auto table_for = [&](SweepScope scope) {
      return PostgresSweptTable(connection_, scope, deadline);
    };
    auto done = diagnose_passed_over(marks, examination.deep, table_for, findings);
    return done ? diagnose_ranges(connection_, examination.deep, deadline, findings) : done;
  }

  /// A right that is missing, or a table, keeps us from one look and not from the others.
  static Result<void> or_not_examined(std::string subject, const Error& error, Findings& findings) {
    const bool one_look =
        error.code == ErrorCode::permission_denied || error.code == ErrorCode::schema_mismatch;
    if (!one_look) return error;
    findings.push_back({"not_examined", FindingSeverity::note, std::move(subject), error.message,
                        "Problems in this area, if there are any, are not reported.",
                        "Run `postrider doctor` with a role that can read Postrider's tables."});
    return {};
  }

  Result<void> find_pooler(Deadline deadline, Findings& findings) {
    const auto kept = connection_.keeps_session(deadline);
    if (!kept) return kept.error();
    if (!*kept) {
      findings.push_back({"pooler_in_transaction_mode", FindingSeverity::note, "connection",
                          "the connection goes through a pooler in transaction mode.",
                          "Relays and workers poll instead of using LISTEN, and relays do not "
                          "share partitions.",
                          "No action is needed. For the lowest latency, connect directly."});
    } else if (connection_.pooled()) {
      findings.push_back({"pooler", FindingSeverity::note, "connection",
                          "the connection goes through a pooler in session mode.",
                          "Statements are not prepared, which costs the server some CPU time.",
                          "No action is needed. For the highest throughput, connect directly."});
    }
    return {};
  }

  Result<Rows> ask(Call call, Deadline deadline) {
    auto results = connection_.read(std::vector<Call>{std::move(call)}, deadline);
    if (!results) return results.error();
    return std::move(results->front());
  }

  OtherTables other_tables_;
  PostgresConnection connection_;
  PostgresSession shared_{connection_};
  const Clock& clock_;
};

}  // namespace
}  // namespace store::postgres

std::unique_ptr<Doctor> make_postgres_doctor(PostgresOptions options, const Clock& clock) {
  return std::make_unique<store::postgres::PostgresDoctor>(std::move(options), clock);
}

}  // namespace postrider
