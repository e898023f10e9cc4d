#include "maintenance/statements.hpp"

#include <algorithm>

#include "base/assert.hpp"
#include "maintenance_sql.hpp"
#include "store/common/dialect_texts.hpp"

namespace postrider::maintenance {
namespace {

const char* suffix_of(SqlDialect dialect) {
  if (dialect == SqlDialect::postgres) return "_postgres";
  return dialect == SqlDialect::mariadb ? "_mariadb" : "_sqlite";
}

}  // namespace

Result<SqlAnswer> run(SqlSession& session, std::string_view name,
                      std::vector<SqlParameter> parameters, std::vector<SqlType> columns) {
  const auto& all = sql::maintenance::statements;
  const auto own_name = std::string(name) + suffix_of(session.dialect());
  const auto found = std::ranges::find_if(
      all, [&](const auto& each) { return each.name == name || each.name == own_name; });
  POSTRIDER_ASSERT(found != std::end(all));
  static const store::DialectTexts texts(all, {&store::routed_at_placeholder, 1});
  return session.run({found->name, texts.at(found->name, session.dialect()), std::move(parameters),
                      std::move(columns)});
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
