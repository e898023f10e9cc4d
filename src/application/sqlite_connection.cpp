// The connection of a handler to SQLite.

#include <sqlite3.h>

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

class SqliteAppConnection final : public AppConnection {
 public:
  SqliteAppConnection(const std::string& url, SchemaNames names)
      : handle_(open_sqlite(url)), names_(std::move(names)) {}

  void transact(const Work& work) override {
    transact_natively<SqliteTransaction>(handle_.get(), names_, work);
  }
  void cancel_query() override { sqlite3_interrupt(handle_.get()); }

 private:
  const std::shared_ptr<sqlite3> handle_;
  const SchemaNames names_;
};

}  // namespace

void postrider_link_application_sqlite(NativeDriver& driver) {
  driver = {connect_as<SqliteAppConnection>};
}

}  // namespace postrider::app_parts
