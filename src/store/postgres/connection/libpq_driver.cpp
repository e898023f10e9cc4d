#include "store/postgres/connection/libpq_driver.hpp"

#include <libpq-fe.h>

#include <charconv>
#include <map>
#include <string>
#include <utility>

#include <postrider/libpq.hpp>

#include "store/postgres/connection/postgres_error_field.hpp"
#include "store/postgres/connection/postgres_errors.hpp"
#include "store/postgres/connection/postgres_values.hpp"

namespace postrider {
namespace store::postgres {
namespace {

Error refused(ErrorCode code, std::string_view message) {
  return {code, Disposition::reject, std::string(message), "postgres", ""};
}

std::int64_t affected_rows(pg_result* result) {
  const std::string_view text = PQcmdTuples(result);
  std::int64_t rows = 0;
  std::from_chars(text.data(), text.data() + text.size(), rows);
  return rows;
}

Result<PostgresAnswer> read_answer(pg_conn* connection, pg_result* result, std::string_view doing) {
  const auto status = PQresultStatus(result);
  if (status != PGRES_COMMAND_OK && status != PGRES_TUPLES_OK) {
    return error_of(connection, result, doing);
  }
  PostgresAnswer answer;
  answer.affected = affected_rows(result);
  if (PQntuples(result) == 0) return answer;
  for (int column = 0; column < PQnfields(result); ++column) {
    if (PQgetisnull(result, 0, column) != 0) {
      answer.first_row.emplace_back(std::nullopt);
    } else {
      answer.first_row.emplace_back(PQgetvalue(result, 0, column));
    }
  }
  return answer;
}

Parameters::Raw raw_parameters(const PostgresCall& call) {
  Parameters::Raw raw;
  for (const auto& parameter : call.parameters) {
    raw.values.push_back(parameter.data());
    raw.lengths.push_back(static_cast<int>(parameter.size()));
  }
  raw.formats.assign(raw.values.size(), 1);
  return raw;
}

class PreparingDriver final : public PostgresDriver {
 public:
  explicit PreparingDriver(pg_conn* connection) : connection_(connection) {}

  Result<void> check_transaction() override { return LibpqDriver(connection_).check_transaction(); }

  Result<PostgresAnswer> run(const PostgresCall& call) override {
    const auto name = prepare(call);
    if (!name) return name.error();
    const auto raw = raw_parameters(call);
    const ResultHandle result(PQexecPrepared(connection_, *name,
                                             static_cast<int>(raw.values.size()), raw.values.data(),
                                             raw.lengths.data(), raw.formats.data(), 0));
    if (error_field(result.get(), PG_DIAG_SQLSTATE) == unknown_statement_state) names_.clear();
    return read_answer(connection_, result.get(), call.name);
  }

 private:
  // Names are random: a session may have had other drivers, even those of other processes.
  Result<const char*> prepare(const PostgresCall& call) {
    if (const auto known = names_.find(call.sql); known != names_.end())
      return known->second.c_str();
    auto name = "postrider_" + std::to_string(system_random()->next());
    const ResultHandle result(PQprepare(connection_, name.c_str(), call.sql.c_str(), 0, nullptr));
    if (auto done = read_answer(connection_, result.get(), call.name); !done) return done.error();
    return names_.emplace(call.sql, std::move(name)).first->second.c_str();
  }

  pg_conn* connection_;
  std::map<std::string, std::string> names_;  // by text: one per statement and schema
};

}  // namespace

void ClearResult::operator()(pg_result* result) const noexcept {
  PQclear(result);
}

Error error_of(pg_conn* connection, const pg_result* result, std::string_view doing) {
  const auto state = error_field(result, PG_DIAG_SQLSTATE);
  if (state.empty()) {
    return connection_lost(PQerrorMessage(connection), doing, Stage::before_commit);
  }
  return postgres_error(state, error_field(result, PG_DIAG_MESSAGE_PRIMARY),
                        error_field(result, PG_DIAG_CONSTRAINT_NAME), doing);
}

Error commit_error_of(pg_conn* connection, const pg_result* result) {
  const auto state = error_field(result, PG_DIAG_SQLSTATE);
  if (state.empty()) return connection_lost(PQerrorMessage(connection), "COMMIT", Stage::commit);
  return server_error(state, error_field(result, PG_DIAG_MESSAGE_PRIMARY),
                      error_field(result, PG_DIAG_CONSTRAINT_NAME), "COMMIT", Stage::commit);
}

Result<void> check_idle_handle(pg_conn* connection) {
  if (connection == nullptr) {
    return refused(ErrorCode::invalid_argument, "the connection is null. Connect first.");
  }
  if (PQstatus(connection) != CONNECTION_OK) {
    return connection_lost(PQerrorMessage(connection), "the transaction", Stage::before_commit);
  }
  if (PQtransactionStatus(connection) == PQTRANS_ACTIVE) {
    return refused(ErrorCode::invalid_argument,
                   "a command is still running on the connection. Read its results first.");
  }
  if (PQpipelineStatus(connection) != PQ_PIPELINE_OFF) {
    return refused(ErrorCode::invalid_argument,
                   "the connection is in pipeline mode. Leave it before this call.");
  }
  return {};
}

Result<void> LibpqDriver::check_transaction() {
  if (auto checked = check_idle_handle(connection_); !checked) return checked;
  switch (PQtransactionStatus(connection_)) {
    case PQTRANS_INTRANS:
      return check_client_encoding(pg_encoding_to_char(PQclientEncoding(connection_)));
    case PQTRANS_INERROR:
      return refused(
          ErrorCode::no_transaction,
          "a statement of the open transaction has failed, so it cannot commit. Roll it back.");
    default:
      return refused(ErrorCode::no_transaction,
                     "no transaction is open, so the event could not commit together with its "
                     "data. Begin one with BEGIN.");
  }
}

Result<PostgresAnswer> LibpqDriver::run(const PostgresCall& call) {
  const auto raw = raw_parameters(call);
  const ResultHandle result(
      PQexecParams(connection_, call.sql.c_str(), static_cast<int>(raw.values.size()), nullptr,
                   raw.values.data(), raw.lengths.data(), raw.formats.data(), 0));
  return read_answer(connection_, result.get(), call.name);
}

}  // namespace store::postgres

std::unique_ptr<PostgresDriver> make_preparing_driver(pg_conn* connection) {
  return std::make_unique<store::postgres::PreparingDriver>(connection);
}

Error postgres_error(std::string_view sqlstate, std::string_view server_message,
                     std::string_view constraint, std::string_view doing) {
  using store::postgres::Stage;
  if (sqlstate.empty()) {
    return store::postgres::connection_lost(server_message, doing, Stage::before_commit);
  }
  if (sqlstate == "25P02") {
    return {ErrorCode::no_transaction, Disposition::reject,
            "a statement of the open transaction has failed, so it cannot commit. Roll it back.",
            "postgres", std::string(sqlstate)};
  }
  return store::postgres::server_error(sqlstate, server_message, constraint, doing,
                                       Stage::before_commit);
}

Result<void> check_client_encoding(std::string_view encoding) {
  if (encoding == "UTF8") return {};
  return Error{ErrorCode::unsupported, Disposition::stop,
               "the connection's client_encoding is not UTF8, so the server would change the bytes "
               "of strings. Set it to UTF8.",
               "postgres", ""};
}

}  // namespace postrider
