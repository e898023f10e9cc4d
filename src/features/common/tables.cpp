#include "features/common/tables.hpp"

#include "features/common/statements.hpp"

namespace postrider::inspect {

Result<std::vector<SqlRow>> Tables::select(std::string_view name,
                                           std::vector<SqlParameter> parameters,
                                           std::vector<SqlType> columns) {
  auto answer = reader_->select(
      maintenance::statement(dialect(), name, std::move(parameters), std::move(columns)),
      Deadline::after(timeout_));
  if (!answer) return answer.error();
  return std::move(answer->rows);
}

// SQLite runs in this process, so its clock is ours.
Result<Timestamp> Tables::now() {
  if (dialect() == SqlDialect::sqlite) return system_clock().wall();
  const auto rows = select("clock", {}, {SqlType::time});
  if (!rows) return rows.error();
  return std::get<Timestamp>(rows->at(0).at(0));
}

bool is_table_unavailable(const Error& error) {
  return error.code == ErrorCode::schema_mismatch || error.code == ErrorCode::permission_denied;
}

}  // namespace postrider::inspect
