#include "tables/tables.hpp"

#include "store/common/dialect_texts.hpp"
#include "store/common/schema_change.hpp"
#include "store/common/statement_words.hpp"
#include "store/sql/connection.hpp"
#include "tables/sql_words.hpp"
#include "tables_sql.hpp"

namespace postrider {
namespace {

const store::DialectTexts& all_statements() {
  static const auto& texts = *new store::DialectTexts(sql::tables::statements, sql_words::all);
  return texts;
}

}  // namespace

Tables Tables::until(Deadline deadline) const {
  auto copy = *this;
  copy.deadline_ = deadline;
  return copy;
}

Tables Tables::diverted_to(Select divert) const {
  auto copy = *this;
  copy.divert_ = std::move(divert);
  return copy;
}

Deadline Tables::query_deadline() const {
  return deadline_ ? *deadline_ : Deadline::after(timeout_);
}

SqlCall Tables::call(std::string_view name, SqlParameters parameters,
                     std::vector<SqlType> columns) const {
  return all_statements().call(name, dialect(), std::move(parameters), std::move(columns));
}

Result<SqlAnswer> Tables::run(const SqlCall& call) {
  if (session_ != nullptr) return session_->run(call);
  return divert_ ? divert_(call, query_deadline()) : database_->select(call, query_deadline());
}

Result<std::vector<SqlAnswer>> Tables::run_all(std::span<const SqlCall> calls) {
  if (session_ != nullptr) return session_->run_all(calls);
  return database_->select_all(calls, query_deadline());
}

Result<SqlAnswer> Tables::run(std::string_view name, SqlParameters parameters,
                              std::vector<SqlType> columns) {
  const auto named = call(name, std::move(parameters), std::move(columns));
  auto answer = run(named);
  if (answer) return answer;
  // A store quotes a statement that is not one of its own, which would fill the message.
  auto& message = answer.error().message;
  if (const auto at = message.find(named.text); at != std::string::npos)
    message.replace(at, named.text.size(), store::in_words(name));
  return answer;
}

Result<std::vector<SqlRow>> Tables::rows(std::string_view name, SqlParameters parameters,
                                         std::vector<SqlType> columns) {
  auto answer = POSTRIDER_TRY(run(name, std::move(parameters), std::move(columns)));
  return std::move(answer.rows);
}

Result<void> Tables::write(std::string_view name, SqlParameters parameters) {
  POSTRIDER_TRY(run(name, std::move(parameters)));
  return {};
}

Result<bool> Tables::try_write(std::string_view name, SqlParameters parameters) {
  const auto changed = execute(name, std::move(parameters));
  if (changed) return *changed > 0;
  if (changed.error().code == ErrorCode::already_exists) return false;
  return changed.error();
}

Result<void> Tables::add(std::span<const NewEvent> events) {
  return session_->add(events);
}

Result<void> Tables::limit_lock_wait() {
  if (dialect() == SqlDialect::sqlite) return {};
  const std::string_view statement = dialect() == SqlDialect::postgres
                                         ? "SET LOCAL lock_timeout = '2s'"
                                         : store::mariadb_lock_wait_limit;
  POSTRIDER_TRY(run({"schema_limit_lock_wait", statement, {}, {}}));
  return {};
}

Result<std::int64_t> Tables::execute(std::string_view name, SqlParameters parameters) {
  const auto answer = POSTRIDER_TRY(run(name, std::move(parameters), {}));
  return answer.affected;
}

Result<void> Tables::execute_queued(std::string_view name, SqlParameters parameters) {
  return session_->run_queued(call(name, std::move(parameters)));
}

Result<std::vector<SqlAnswer>> Tables::run_each(std::string_view name,
                                                const std::vector<SqlParameters>& each,
                                                const std::vector<SqlType>& columns) {
  std::vector<SqlCall> calls;
  calls.reserve(each.size());
  for (const auto& parameters : each)
    calls.push_back(call(name, parameters, columns));
  return run_all(calls);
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
  return session_ != nullptr ? session_->sql_dialect() : database_->dialect();
}

std::string_view statement_text(SqlDialect dialect, std::string_view name) {
  return all_statements().at(name, dialect);
}

bool is_table_unavailable(const Error& error) {
  return error.code == ErrorCode::schema_mismatch || error.code == ErrorCode::permission_denied;
}

}  // namespace postrider
