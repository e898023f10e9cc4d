#include "features/common/statements.hpp"

#include "features/common/sql_words.hpp"
#include "features_sql.hpp"
#include "store/common/dialect_texts.hpp"

namespace postrider::maintenance {

SqlCall statement(SqlDialect dialect, std::string_view name, std::vector<SqlParameter> parameters,
                  std::vector<SqlType> columns) {
  static const store::DialectTexts texts(sql::features::statements, sql_words::all);
  return texts.call(name, dialect, std::move(parameters), std::move(columns));
}

Result<SqlAnswer> run(SqlSession& session, std::string_view name,
                      std::vector<SqlParameter> parameters, std::vector<SqlType> columns) {
  return session.run(statement(session.dialect(), name, std::move(parameters), std::move(columns)));
}

Result<Timestamp> database_time(SqlSession& session) {
  const auto answer = run(session, "clock", {}, {SqlType::time});
  if (!answer) return answer.error();
  return std::get<Timestamp>(answer->rows.at(0).at(0));
}

Result<void> write_audit(SqlSession& session, const Operator& who, std::string action,
                         std::string object, std::string detail) {
  const auto now = database_time(session);
  if (!now) return now.error();
  const auto written = run(session, "audit_append",
                           {{":now", *now},
                            {":who", who.name},
                            {":action", std::move(action)},
                            {":object", std::move(object)},
                            {":reason", who.reason},
                            {":detail", std::move(detail)}});
  if (!written) return written.error();
  return {};
}

}  // namespace postrider::maintenance
