// The driver that collects statements for an asynchronous library.

#include <postrider/sql_driver.hpp>

#include "base/timestamp_text.hpp"

namespace postrider {

Result<SqlTextRows> Statements::run(const SqlStatement& statement) {
  const auto name = statement.name;
  SqlTextRows answer;
  if (name.starts_with("write_") || name.starts_with("jobs_enqueue")) {
    statements_.push_back(statement);
    if (name == "write_one_event") answer.affected = 1;
  } else if (name.starts_with("saga_add_")) {
    // The row counts as new, because one more turn does a saga no harm.
    auto& sql = statements_.emplace_back(statement).sql;
    if (dialect_ == SqlDialect::mariadb)
      sql.insert(sql.rfind(')') + 1, " ON DUPLICATE KEY UPDATE state = state");
    answer.affected = 1;
  } else if (name == "saga_find") {
    return answer;  // A saga that seems not to have started keeps whatever is sent to it.
  } else if (name == "clock_now") {
    answer.rows.emplace_back().emplace_back(timestamp_text(system_clock().wall()));
  } else if (!name.ends_with("SAVEPOINT postrider")) {  // The caller's rollback takes its place.
    return Error{ErrorCode::unsupported, Disposition::reject,
                 "this call or one of its keys needs an answer from the database, so Statements "
                 "cannot collect it. Pass a connection or a SqlDriver instead.",
                 "client", std::string(name)};
  }
  return answer;
}

}  // namespace postrider
