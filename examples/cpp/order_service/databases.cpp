#include "order_service/databases.hpp"

#include <libpq-fe.h>

#include <chrono>
#include <stdexcept>

#include "order_saga/query.hpp"

namespace examples {

std::int64_t query(pg_conn* db, const std::string& sql, const std::optional<std::string>& value) {
  const char* const text = value ? value->c_str() : nullptr;
  const std::unique_ptr<PGresult, decltype(&PQclear)> result(
      PQexecParams(db, sql.c_str(), value ? 1 : 0, nullptr, &text, nullptr, nullptr, 0), PQclear);
  const auto status = PQresultStatus(result.get());
  if (status != PGRES_COMMAND_OK && status != PGRES_TUPLES_OK)
    throw std::runtime_error(PQerrorMessage(db));
  return PQntuples(result.get()) == 0 ? 0 : std::stoll(PQgetvalue(result.get(), 0, 0));
}

ServiceDatabase<sqlite3> open_sqlite(const std::string& path) {
  create_postrider_tables(path);
  const auto connect = [path] {
    const auto database = std::make_shared<Database>(path);
    return std::shared_ptr<sqlite3>(database, database->handle());
  };
  return {connect, postrider::make_sqlite_store({path, {}}), [connect](const auto& handler) {
            return postrider::sqlite_inbox_store(connect, handler);
          }};
}

ServiceDatabase<pg_conn> open_postgres(const std::string& conninfo) {
  const postrider::PostgresOptions options{conninfo, {}};
  value_or_throw(postrider::make_postgres_migrator(options)->up(
      std::nullopt, postrider::Deadline::after(std::chrono::minutes(1))));
  const auto connect = [conninfo] {
    return std::shared_ptr<pg_conn>(PQconnectdb(conninfo.c_str()), PQfinish);
  };
  return {connect, postrider::make_postgres_store(options), [connect](const auto& handler) {
            return postrider::postgres_inbox_store(connect, handler);
          }};
}

}  // namespace examples
