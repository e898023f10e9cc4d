// The connection of a handler to SQLite.

#include <sqlite3.h>

#include <atomic>
#include <postrider/sqlite.hpp>
#include <utility>
#include "application/native_connections.hpp"
#include "registry/declaration.hpp"

namespace postrider::app_parts {
namespace {

std::shared_ptr<sqlite3> open_sqlite(const std::string& url) {
  constexpr int busy_timeout_ms = 10'000;
  const auto path = registry::path_of(url, "sqlite:app.db").value();
  sqlite3* raw = nullptr;
  const int code = sqlite3_open_v2(path.c_str(), &raw, SQLITE_OPEN_READWRITE, nullptr);
  std::shared_ptr<sqlite3> database(raw, sqlite3_close_v2);
  if (code != SQLITE_OK)
    throw_unreachable("sqlite",
                      path + " cannot be opened. Call migrate() first, or correct the path.");
  sqlite3_busy_timeout(raw, busy_timeout_ms);
  sqlite3_exec(raw,
               "PRAGMA foreign_keys = ON; PRAGMA synchronous = FULL; PRAGMA fullfsync = ON; "
               "PRAGMA secure_delete = ON",
               nullptr, nullptr, nullptr);
  return database;
}

/// After a rollback it refuses every commit until the next `transact`.
class SqliteAppConnection final : public WatchedConnection {
 public:
  SqliteAppConnection(const std::string& url, SchemaNames names)
      : handle_(open_sqlite(url)), names_(std::move(names)) {
    sqlite3_rollback_hook(handle_.get(), note_rollback, this);
    sqlite3_commit_hook(handle_.get(), refuses_commit, this);
  }
  ~SqliteAppConnection() override {  // A handler's statement can keep the database open.
    sqlite3_rollback_hook(handle_.get(), nullptr, nullptr);
    sqlite3_commit_hook(handle_.get(), nullptr, nullptr);
  }
  SqliteAppConnection(const SqliteAppConnection&) = delete;
  SqliteAppConnection& operator=(const SqliteAppConnection&) = delete;

  void transact(const Work& work) override {
    has_rolled_back_ = false;
    transact_natively<SqliteTransaction>(handle_.get(), names_, work);
  }
  std::optional<bool> has_committed_later() override { return false; }
  bool has_deferred_violations() override {
    int current = 0;
    int highest = 0;
    sqlite3_db_status(handle_.get(), SQLITE_DBSTATUS_DEFERRED_FKS, &current, &highest, 0);
    return current != 0;
  }

  // There is no socket to close, and a handler that is outside of SQLite would keep the write lock.
  void cancel_query() override {
    auto* const mutex = sqlite3_db_mutex(handle_.get());
    if (mutex == nullptr || sqlite3_mutex_try(mutex) != SQLITE_OK)
      return sqlite3_interrupt(handle_.get());
    roll_back(handle_.get());
    sqlite3_mutex_leave(mutex);
  }

 private:
  static void roll_back(sqlite3* handle) {
    if (sqlite3_get_autocommit(handle) == 0)
      sqlite3_exec(handle, "ROLLBACK", nullptr, nullptr, nullptr);
  }
  static void note_rollback(void* self) {
    static_cast<SqliteAppConnection*>(self)->has_rolled_back_ = true;
  }
  static int refuses_commit(void* self) {
    return static_cast<SqliteAppConnection*>(self)->has_rolled_back_ ? 1 : 0;
  }

  std::atomic<bool> has_rolled_back_ = false;
  const std::shared_ptr<sqlite3> handle_;
  const SchemaNames names_;
};

}  // namespace

void postrider_link_application_sqlite(NativeDriver& driver) {
  driver = {connect_as<SqliteAppConnection>};
}

}  // namespace postrider::app_parts
