#pragma once
/// \file
/// Keeps our statements from rolling back an application's transaction on MariaDB, whose snapshot
/// isolation refuses to lock a row that is newer than the snapshot. See docs/internals/writing.md.

#include <string>
#include <string_view>

namespace postrider::store {

inline constexpr std::string_view snapshot_isolation_off =
    "/*M!101108 SET STATEMENT innodb_snapshot_isolation=0 FOR */ ";

[[nodiscard]] inline bool is_write(std::string_view sql) {
  return sql.starts_with("INSERT") || sql.starts_with("UPDATE") || sql.starts_with("DELETE");
}

[[nodiscard]] inline bool is_locking_read(std::string_view sql) {
  return sql.starts_with("SELECT") && (sql.find("FOR UPDATE") != std::string_view::npos ||
                                       sql.find("LOCK IN SHARE MODE") != std::string_view::npos);
}

[[nodiscard]] inline std::string without_snapshot_isolation(std::string_view sql) {
  return std::string(snapshot_isolation_off).append(sql);
}

}  // namespace postrider::store
