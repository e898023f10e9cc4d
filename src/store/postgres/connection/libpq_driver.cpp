#include "store/postgres/connection/libpq_driver.hpp"

#include <libpq-fe.h>

#include <charconv>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include <postrider/libpq.hpp>

#include "base/try.hpp"
#include "store/postgres/connection/postgres_error_field.hpp"
#include "store/postgres/connection/postgres_errors.hpp"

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

/// Returns a value as `SqlTextRows` wants it.
Result<std::string> text_of_cell(const pg_result* result, int row, int column) {
  constexpr Oid bytea_type = 17;
  constexpr Oid timestamptz_type = 1184;
  const char* const value = PQgetvalue(result, row, column);
  if (PQftype(result, column) == bytea_type) {
    std::size_t size = 0;
    const std::unique_ptr<unsigned char, decltype(&PQfreemem)> bytes(
        PQunescapeBytea(reinterpret_cast<const unsigned char*>(value), &size), &PQfreemem);
    return std::string(reinterpret_cast<const char*>(bytes.get()), size);
  }
  std::string text = value;
  if (PQftype(result, column) == timestamptz_type && text.find('-') != 4 &&
      !text.ends_with("infinity")) {
    return Error{ErrorCode::unsupported, Disposition::stop,
                 "the server's answer cannot be read. Set DateStyle to ISO.", "postgres", ""};
  }
  return text;
}

Result<SqlTextRows> read_answer(pg_conn* connection, pg_result* result, std::string_view doing) {
  const auto status = PQresultStatus(result);
  if (status != PGRES_COMMAND_OK && status != PGRES_TUPLES_OK) {
    return error_of(connection, result, doing);
  }
  SqlTextRows answer{{}, affected_rows(result)};
  for (int row = 0; row < PQntuples(result); ++row) {
    auto& values = answer.rows.emplace_back();
    for (int column = 0; column < PQnfields(result); ++column) {
      auto& value = values.emplace_back();
      if (PQgetisnull(result, row, column) != 0) continue;
      value = POSTRIDER_TRY(text_of_cell(result, row, column));
    }
  }
  return answer;
}

class PreparingDriver final : public SqlDriver {
 public:
  explicit PreparingDriver(pg_conn* connection) : connection_(connection) {}

  [[nodiscard]] SqlDialect dialect() const override { return SqlDialect::postgres; }
  Result<void> check_transaction() override { return check_open_transaction(connection_); }

  Result<SqlTextRows> run(const SqlStatement& statement) override {
    std::vector<const char*> values;
    values.reserve(statement.values.size());
    for (const auto& value : statement.values)
      values.push_back(value.c_str());
    const auto count = static_cast<int>(values.size());
    ResultHandle result;
    if (has_few_texts(statement.name)) {
      const char* const name = POSTRIDER_TRY(prepare(statement));
      result.reset(PQexecPrepared(connection_, name, count, values.data(), nullptr, nullptr, 0));
      if (error_field(result.get(), PG_DIAG_SQLSTATE) == unknown_statement_state) names_.clear();
    } else {
      result.reset(PQexecParams(connection_, statement.sql.c_str(), count, nullptr, values.data(),
                                nullptr, nullptr, 0));
    }
    return read_answer(connection_, result.get(), statement.name);
  }

 private:
  /// The texts of other statements have numbers in them, so the session would collect ever more.
  static bool has_few_texts(std::string_view name) {
    return name.starts_with("write_") || name.starts_with("keys_") || name.starts_with("inbox_");
  }

  // Names are random: a session may have had other drivers, even those of other processes.
  Result<const char*> prepare(const SqlStatement& statement) {
    const auto& text = statement.sql;
    if (const auto known = names_.find(text); known != names_.end()) return known->second.c_str();
    auto name = "postrider_" + std::to_string(system_random()->next());
    const ResultHandle result(PQprepare(connection_, name.c_str(), text.c_str(), 0, nullptr));
    POSTRIDER_TRY(read_answer(connection_, result.get(), statement.name));
    return names_.emplace(text, std::move(name)).first->second.c_str();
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

Result<void> check_open_transaction(pg_conn* connection) {
  if (auto checked = check_idle_handle(connection); !checked) return checked;
  switch (PQtransactionStatus(connection)) {
    case PQTRANS_INTRANS:
      return check_client_encoding(pg_encoding_to_char(PQclientEncoding(connection)));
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

}  // namespace store::postgres

std::unique_ptr<SqlDriver> make_preparing_driver(pg_conn* connection) {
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
