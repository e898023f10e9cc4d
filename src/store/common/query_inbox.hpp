#pragma once
/// \file
/// The receiving side of the stores whose queries bind by name: SQLite and MariaDB.

#include <functional>
#include <memory>
#include <vector>

#include "store/common/sql_inbox_operations.hpp"
#include "store/common/sql_inbox_store.hpp"
#include "store/common/statement_text.hpp"

namespace postrider::store::inbox {

/// The `Driver` of a `BoundInboxStore`. `Dialect` names its types, the `Borrowed` connection around
/// a handle, the store's `statements`, and the member of a query that binds bytes.
template <class Dialect>
class QueryDriver : public Dialect {
 public:
  static constexpr auto schemas = SchemaSupport::none;

  static Result<std::vector<Row>> run(typename Dialect::Handle* handle, const SchemaNames& names,
                                      const Statement& statement) {
    typename Dialect::Borrowed connection(handle, names);
    if (auto checked = connection.check_transaction(); !checked) return checked.error();
    return run_on(connection, statement);
  }

  template <class Connection>
  static std::unique_ptr<InboxOperations> operations(std::shared_ptr<Connection> connection) {
    return make_operations([connection](Deadline deadline, const Body& body) {
      const Run own = [&](const Statement& each) { return run_on(*connection, each); };
      return connection->write(deadline, [&] { return body(own); });
    });
  }

 private:
  template <class Connection>
  static Result<std::vector<Row>> run_on(Connection& connection, const Statement& statement) {
    auto query = connection.query(statement_text(Dialect::statements, statement.name));
    for (const auto& [name, value] : statement.parameters) {
      if (const auto* number = std::get_if<std::int64_t>(&value)) query.bind(name, *number);
      if (const auto* text = std::get_if<std::string_view>(&value)) query.bind(name, *text);
      if (const auto* raw = std::get_if<Bytes>(&value))
        std::invoke(Dialect::bind_bytes, query, name, raw->bytes);
    }
    std::vector<Row> rows;
    while (query.next()) {
      auto& row = rows.emplace_back();
      for (int column = 0; column < statement.columns; ++column)
        row.push_back(query.text(column));
    }
    if (auto ran = query.result(); !ran) return ran.error();
    return rows;
  }
};

}  // namespace postrider::store::inbox
