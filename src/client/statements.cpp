// The driver that collects statements for an asynchronous library.

#include <postrider/sql_driver.hpp>

#include "base/timestamp_text.hpp"

namespace postrider {

Result<SqlTextRows> Statements::run(const SqlStatement& statement) {
  const auto name = statement.name;
  SqlTextRows answer;
  if (name.starts_with("write_") || name.starts_with("jobs_enqueue")) {
    statements_.push_back(statement);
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
