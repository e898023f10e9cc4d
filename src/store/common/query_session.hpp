#pragma once
/// \file
/// `SqlSession` and `SagaStore` for the stores whose connections make queries with named
/// parameters: SQLite and MariaDB. `Dialect` supplies what differs between them:
///
///     dialect                               its `SqlDialect`
///     bind(query, name, Timestamp or SqlBytes), time(query, column)
///     insert(connection, event, id)         writes one event

#include <utility>

#include <postrider/saga/store.hpp>

#include "store/common/outbox_writing.hpp"
#include "store/common/sql_names.hpp"

namespace postrider::store {

/// Ownership: borrows the connection.
template <class Dialect, class Connection>
class QuerySession final : public SqlSession {
 public:
  explicit QuerySession(Connection& connection) : connection_(connection) {}

  [[nodiscard]] SqlDialect dialect() const override { return Dialect::dialect; }

  Result<SqlAnswer> run(const SqlCall& call) override {
    auto query = connection_.query(call.text);
    for (const auto& parameter : call.parameters)
      bind(query, parameter);
    SqlAnswer answer;
    while (query.next()) {
      auto& row = answer.rows.emplace_back(call.columns.size());
      for (std::size_t i = 0; i < row.size(); ++i)
        read(query, static_cast<int>(i), call.columns[i], row[i]);
    }
    if (auto ran = query.result(); !ran) return ran.error();
    answer.affected = connection_.changes();
    return answer;
  }

  Result<void> add(std::span<const NewEvent> events) override {
    for (const auto& event : events) {
      if (auto written = Dialect::insert(connection_, event, ids_.id_of(event)); !written)
        return written;
    }
    return {};
  }

 private:
  template <class Query>
  static void bind(Query& query, const SqlParameter& parameter) {
    const auto& [name, value] = parameter;
    if (const auto* number = std::get_if<std::int64_t>(&value)) query.bind(name, *number);
    if (const auto* text = std::get_if<std::string>(&value)) query.bind(name, *text);
    if (const auto* time = std::get_if<Timestamp>(&value)) Dialect::bind(query, name, *time);
    if (const auto* bytes = std::get_if<SqlBytes>(&value)) Dialect::bind(query, name, *bytes);
  }

  template <class Query>
  static void read(const Query& query, int column, SqlType type, SqlValue& value) {
    if (query.is_null(column)) return;
    if (type == SqlType::integer) value = query.integer(column);
    if (type == SqlType::text) value = query.text(column);
    if (type == SqlType::time) value = Dialect::time(query, column).value_or(Timestamp());
  }

  Connection& connection_;
  OutboxIds ids_;
};

/// The same on an application's connection, which has to be in a transaction for every statement:
/// a participant's handler runs in between and might end it.
template <class Dialect, class Borrowed>
class BorrowedSession final : public SqlSession {
 public:
  template <class Handle>
  BorrowedSession(Handle handle, SchemaNames names)
      : names_(std::move(names)), connection_(handle, names_) {}

  [[nodiscard]] SqlDialect dialect() const override { return Dialect::dialect; }

  Result<SqlAnswer> run(const SqlCall& call) override {
    if (auto checked = validate(names_, SchemaSupport::none); !checked) return checked.error();
    if (auto checked = connection_.check_transaction(); !checked) return checked.error();
    return session_.run(call);
  }

  Result<void> add(std::span<const NewEvent> events) override { return session_.add(events); }

 private:
  SchemaNames names_;
  Borrowed connection_;
  QuerySession<Dialect, Borrowed> session_{connection_};
};

template <class Dialect, class Connection>
class QuerySagaStore final : public SagaStore {
 public:
  template <class... Arguments>
  explicit QuerySagaStore(Arguments... arguments) : connection_(std::move(arguments)...) {}

  Result<void> transact(Deadline deadline, const Work& work) override {
    return connection_.write(deadline, [&] { return work(session_); });
  }

 private:
  Connection connection_;
  QuerySession<Dialect, Connection> session_{connection_};
};

}  // namespace postrider::store
