#include "features/inbox/effect_log.hpp"

#include <stdexcept>

#include <sqlite3.h>

namespace postrider::testing {
namespace {

constexpr int patience_ms = 60'000;

std::vector<std::string> run(sqlite3* database, const std::string& sql) {
  std::vector<std::string> values;
  const auto keep = [](void* into, int, char** row, char**) {
    static_cast<std::vector<std::string>*>(into)->emplace_back(row[0] != nullptr ? row[0] : "");
    return 0;
  };
  if (sqlite3_exec(database, sql.c_str(), keep, &values, nullptr) != SQLITE_OK) {
    throw std::runtime_error(sqlite3_errmsg(database));
  }
  return values;
}

}  // namespace

void EffectLog::create() const {
  const auto migrated =
      make_sqlite_migrator({path_, {}, true})->up({}, Deadline::after(milliseconds(patience_ms)));
  if (!migrated) throw std::runtime_error(describe(migrated.error()));
  column("CREATE TABLE effects (n INTEGER PRIMARY KEY, aggregate TEXT, payload TEXT)");
}

std::shared_ptr<sqlite3> EffectLog::connect() const {
  sqlite3* database = nullptr;
  sqlite3_open(path_.c_str(), &database);
  sqlite3_busy_timeout(database, patience_ms);
  return {database, sqlite3_close};
}

std::vector<std::string> EffectLog::column(const std::string& sql) const {
  return run(connect().get(), sql);
}

std::string EffectLog::insert_of(const ReceivedEvent& event) {
  return "INSERT INTO effects (aggregate, payload) VALUES ('" +
         event.aggregate.value_or(Aggregate()).id + "', '" + event.payload + "')";
}

Result<void> EffectLog::write(sqlite3* database, const ReceivedEvent& event) {
  run(database, insert_of(event));
  return {};
}

}  // namespace postrider::testing
