// After a failed statement, SQLite commits the rest of the transaction. To prevent that, we write
// to a virtual table that refuses the commit, unless a rollback has undone the write.
//
// A commit hook would replace the application's own, and does not see savepoints. After a ROLLBACK
// of ours, each later statement of the application would commit by itself.

#include <sqlite3.h>

#include <algorithm>
#include <new>

#include "store/sqlite/connection/sqlite_borrowed.hpp"

namespace postrider::store::sqlite {
namespace {

struct VetoTable : sqlite3_vtab {
  static constexpr int no_veto = -1;
  int savepoints = 0;        ///< how many are open
  int veto_depth = no_veto;  ///< how many of them are older than the veto
};

VetoTable& veto_of(sqlite3_vtab* table) {
  return *static_cast<VetoTable*>(table);
}

int set_veto(sqlite3_vtab* table, int savepoints, int veto_depth) {
  veto_of(table).savepoints = savepoints;
  veto_of(table).veto_depth = veto_depth;
  return SQLITE_OK;
}

constexpr sqlite3_module veto_module = [] {
  sqlite3_module calls{};
  calls.iVersion = 2;
  calls.xConnect = [](sqlite3* database, void*, int, const char* const*, sqlite3_vtab** table,
                      char**) {
    if (const int code = sqlite3_declare_vtab(database, "CREATE TABLE x (y)")) return code;
    *table = new (std::nothrow) VetoTable{};
    return *table == nullptr ? SQLITE_NOMEM : SQLITE_OK;
  };
  calls.xDisconnect = [](sqlite3_vtab* table) {
    delete &veto_of(table);
    return SQLITE_OK;
  };
  calls.xBestIndex = [](sqlite3_vtab*, sqlite3_index_info*) { return SQLITE_ERROR; };
  calls.xBegin = [](sqlite3_vtab* table) { return set_veto(table, 0, VetoTable::no_veto); };
  calls.xUpdate = [](sqlite3_vtab* table, int, sqlite3_value**, sqlite3_int64*) {
    auto& veto = veto_of(table);
    if (veto.veto_depth == VetoTable::no_veto) veto.veto_depth = veto.savepoints;
    return SQLITE_OK;
  };
  calls.xSavepoint = [](sqlite3_vtab* table, int index) {
    return set_veto(table, index + 1, veto_of(table).veto_depth);
  };
  calls.xRelease = [](sqlite3_vtab* table, int index) {
    return set_veto(table, index, std::min(veto_of(table).veto_depth, index));
  };
  calls.xRollbackTo = [](sqlite3_vtab* table, int index) {
    const int depth = veto_of(table).veto_depth;
    return set_veto(table, index + 1, index < depth ? VetoTable::no_veto : depth);
  };
  calls.xSync = [](sqlite3_vtab* table) {
    if (veto_of(table).veto_depth == VetoTable::no_veto) return SQLITE_OK;
    table->zErrMsg = sqlite3_mprintf(
        "the transaction was rolled back, because Postrider could not write an event or a job in "
        "it");
    return SQLITE_CONSTRAINT_VTAB;
  };
  return calls;
}();

}  // namespace

void BorrowedSqlite::on_write_failed(const Error& error) {
  // A duplicate is stored already, and a call that has not got the write lock can be repeated.
  const bool is_of_database = !error.native_code.empty() || error.code == ErrorCode::internal;
  if (!is_of_database || error.code == ErrorCode::already_exists || error.code == ErrorCode::busy ||
      sqlite3_get_autocommit(database_) != 0)
    return;
  const auto veto = [this] {
    return sqlite3_exec(database_, "INSERT INTO postrider_veto VALUES (1)", nullptr, nullptr,
                        nullptr);
  };
  if (veto() != SQLITE_ERROR) return;
  sqlite3_create_module(database_, "postrider_veto", &veto_module, nullptr);
  veto();
}

}  // namespace postrider::store::sqlite
