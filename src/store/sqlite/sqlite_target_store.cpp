#include <utility>

#include <postrider/store/sqlite.hpp>

#include "base/timestamp_text.hpp"
#include "store/common/sql_target_store.hpp"
#include "store/sqlite/sqlite_connection.hpp"
#include "store_sqlite_sql.hpp"

namespace postrider {
namespace store::sqlite {
namespace {

namespace statements = sql::store_sqlite;

struct Dialect {
  using Connection = SqliteConnection;

  static constexpr auto list = statements::targets_list;
  static constexpr auto put = statements::targets_put;
  static constexpr auto reserve = statements::targets_reserve;
  static constexpr auto erase = statements::targets_delete;
  static constexpr auto audit = statements::audit_insert;

  static std::string parameter(Timestamp time) { return timestamp_text(time); }
  static std::optional<Timestamp> time(const SqliteQuery& rows, int column) {
    return parse_timestamp(rows.text(column));
  }

  template <class Read>
  static Result<void> find(Connection& connection, const std::string& destination,
                           std::span<const std::string> targets, Read read) {
    for (const auto& target : targets) {
      auto row = connection.query(statements::targets_find);
      row.bind(":destination", destination).bind(":target", target);
      if (auto done = read(row); !done) return done;
    }
    return {};
  }
};

}  // namespace
}  // namespace store::sqlite

std::unique_ptr<TargetStore> make_sqlite_target_store(SqliteOptions options) {
  return std::make_unique<store::SqlTargetStore<store::sqlite::Dialect>>(
      store::sqlite::without_create(std::move(options)), store::sqlite::Access::read_write);
}

}  // namespace postrider
