#include <utility>

#include <postrider/store/mariadb.hpp>

#include "store/common/sql_target_store.hpp"
#include "store/mariadb/mariadb_connection.hpp"
#include "store_mariadb_sql.hpp"

namespace postrider {
namespace store::mariadb {
namespace {

namespace statements = sql::store_mariadb;

struct Dialect {
  using Connection = MariadbConnection;

  static constexpr auto list = statements::targets_list;
  static constexpr auto put = statements::targets_put;
  static constexpr auto reserve = statements::targets_reserve;
  static constexpr auto erase = statements::targets_delete;
  static constexpr auto audit = statements::audit_insert;

  static Timestamp parameter(Timestamp time) { return time; }
  static std::optional<Timestamp> time(const MariadbQuery& rows, int column) {
    return rows.time(column);
  }

  template <class Read>
  static Result<void> find(Connection& connection, const std::string& destination,
                           std::span<const std::string> targets, Read read) {
    auto rows = connection.query(statements::targets_find);
    rows.bind(":destination", destination).bind_list(":targets", targets);
    return read(rows);
  }
};

}  // namespace
}  // namespace store::mariadb

std::unique_ptr<TargetStore> make_mariadb_target_store(MariadbOptions options) {
  return std::make_unique<store::SqlTargetStore<store::mariadb::Dialect>>(std::move(options));
}

}  // namespace postrider
