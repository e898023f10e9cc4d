#include "tables/tables.hpp"

#include "store/common/dialect_texts.hpp"
#include "store/common/statement_words.hpp"
#include "tables/sql_words.hpp"
#include "tables_sql.hpp"

namespace postrider {
namespace {

const store::DialectTexts& all_statements() {
  static const auto& texts = *new store::DialectTexts(sql::tables::statements, sql_words::all);
  return texts;
}

}  // namespace

Result<SqlAnswer> Tables::run(std::string_view name, SqlParameters parameters,
                              std::vector<SqlType> columns) {
  const auto call =
      all_statements().call(name, dialect(), std::move(parameters), std::move(columns));
  auto answer =
      session_ != nullptr ? session_->run(call) : reader_->select(call, Deadline::after(timeout_));
  if (answer) return answer;
  // A store quotes a statement that is not one of its own, which would fill the message.
  auto& message = answer.error().message;
  if (const auto at = message.find(call.text); at != std::string::npos)
    message.replace(at, call.text.size(), store::in_words(name));
  return answer;
}

Result<std::int64_t> Tables::execute(std::string_view name, SqlParameters parameters) {
  const auto answer = POSTRIDER_TRY(run(name, std::move(parameters), {}));
  return answer.affected;
}

Result<void> Tables::execute_queued(std::string_view name, SqlParameters parameters) {
  return session_->run_queued(all_statements().call(name, dialect(), std::move(parameters), {}));
}

Result<std::vector<SqlAnswer>> Tables::run_each(std::string_view name,
                                                const std::vector<SqlParameters>& each,
                                                const std::vector<SqlType>& columns) {
  std::vector<SqlCall> calls;
  calls.reserve(each.size());
  for (const auto& parameters : each)
    calls.push_back(all_statements().call(name, dialect(), parameters, columns));
  return session_->run_all(calls);
}

Result<Timestamp> Tables::now() {
  // SQLite runs in this process, so a reader need not ask it.
  if (session_ == nullptr && dialect() == SqlDialect::sqlite) return system_clock().wall();
  const auto times = POSTRIDER_TRY(values<Timestamp>("clock"));
  return times.at(0);
}

Result<void> Tables::audit(const Operator& who, std::string action, std::string object,
                           std::string detail) {
  return execute_queued("audit_append", {{":who", who.name},
                                         {":action", std::move(action)},
                                         {":object", std::move(object)},
                                         {":reason", who.reason},
                                         {":detail", std::move(detail)}});
}

SqlDialect Tables::dialect() const {
  return session_ != nullptr ? session_->dialect() : reader_->dialect();
}

std::string_view statement_text(SqlDialect dialect, std::string_view name) {
  return all_statements().at(name, dialect);
}

bool is_table_unavailable(const Error& error) {
  return error.code == ErrorCode::schema_mismatch || error.code == ErrorCode::permission_denied;
}

}  // namespace postrider
