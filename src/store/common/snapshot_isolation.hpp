#pragma once
/// \file
/// Keeps our statements from rolling back an application's transaction on MariaDB, whose snapshot
/// isolation refuses to lock a row that is newer than the snapshot. See docs/internals/writing.md.

#include <string>
#include <string_view>

namespace postrider::store {

[[nodiscard]] inline bool is_write(std::string_view sql) {
  return sql.starts_with("INSERT") || sql.starts_with("UPDATE") || sql.starts_with("DELETE");
}

[[nodiscard]] inline bool is_locking_read(std::string_view sql) {
  return sql.starts_with("SELECT") && (sql.find("FOR UPDATE") != std::string_view::npos ||
                                       sql.find("LOCK IN SHARE MODE") != std::string_view::npos);
}

/// Returns the comment that precedes such a statement. Its number is the first version that has the
/// setting in the series of `server_version`, which may be empty.
[[nodiscard]] inline std::string snapshot_isolation_off(std::string_view server_version) {
  constexpr std::string_view legacy_prefix = "5.5.5-";
  if (server_version.starts_with(legacy_prefix)) server_version.remove_prefix(legacy_prefix.size());
  std::string since = "110501";
  if (server_version.starts_with("10.11.")) since = "101108";
  if (server_version.starts_with("11.4.")) since = "110402";
  return "/*M!" + since + " SET STATEMENT innodb_snapshot_isolation=0 FOR */ ";
}

}  // namespace postrider::store
