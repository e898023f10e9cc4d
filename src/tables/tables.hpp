#pragma once
/// \file
/// How code above the stores runs SQL: by the name of a statement, and with typed rows. Where
/// NAME_postgres, NAME_mariadb or NAME_sqlite exists, it is what NAME means on that database.

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

#include <postrider/operations.hpp>

#include "base/try.hpp"
#include "store/sql/database.hpp"
#include "values/sql_call.hpp"

namespace postrider {

/// Postrider's tables, either in an open transaction or only for reading.
///
/// A column is read as a string, a `Timestamp`, a type that is made from an integer, or an optional
/// of these. NULL becomes the type's default value. Thread safety: one thread at a time.
class Tables {
 public:
  using Select = std::function<Result<SqlAnswer>(const SqlCall&, Deadline)>;

  /// These only read. Each query has its own snapshot, so one that fails does not end the others,
  /// and takes no lock. A timeout applies to each query, and a deadline to all of them.
  Tables(std::shared_ptr<Database> database, milliseconds timeout)
      : owned_(std::move(database)), database_(owned_.get()), timeout_(timeout) {}
  /// Ownership: these three borrow their argument.
  Tables(Database& database, milliseconds timeout) : database_(&database), timeout_(timeout) {}
  Tables(Database& database, Deadline deadline) : database_(&database), deadline_(deadline) {}
  explicit Tables(store::Session& session) : session_(&session) {}

  /// Returns a copy whose queries all end at `deadline`. Requires: this only reads.
  [[nodiscard]] Tables until(Deadline deadline) const;
  /// Returns a copy that calls `divert` in place of `Database::select`. Requires: the same.
  [[nodiscard]] Tables diverted_to(Select divert) const;
  [[nodiscard]] bool is_diverted() const { return divert_ != nullptr; }

  template <class... Columns>
  Result<std::vector<std::tuple<Columns...>>> select(std::string_view name,
                                                     SqlParameters parameters = {}) {
    return typed_rows<std::tuple<Columns...>, Columns...>(name, std::move(parameters),
                                                          std::identity());
  }
  /// `columns` ties the members of a row in the order of the statement's columns.
  template <class Row, class... Columns>
  Result<std::vector<Row>> select(std::string_view name, SqlParameters parameters,
                                  std::tuple<Columns&...> (*columns)(Row&)) {
    return typed_rows<Row, Columns...>(name, std::move(parameters), columns);
  }
  /// Runs the statement once for each set of parameters, in one round trip, and returns all rows.
  /// Requires: this is a transaction.
  template <class Row, class... Columns>
  Result<std::vector<Row>> select_each(std::string_view name,
                                       const std::vector<SqlParameters>& each,
                                       std::tuple<Columns&...> (*columns)(Row&)) {
    auto answers = run_each(name, each, {type_of<Columns>()...});
    if (!answers) return answers.error();
    std::vector<Row> found;
    for (auto& answer : *answers)
      append_rows<Row, Columns...>(answer, columns, found);
    return found;
  }
  /// The same with the answer of each run.
  Result<std::vector<SqlAnswer>> run_each(std::string_view name,
                                          const std::vector<SqlParameters>& each,
                                          const std::vector<SqlType>& columns = {});
  /// Returns the first column of every row.
  template <class T>
  Result<std::vector<T>> values(std::string_view name, SqlParameters parameters = {}) {
    return typed_rows<T, T>(name, std::move(parameters), [](T& value) { return std::tie(value); });
  }
  /// Returns the first column of the first row, or nothing if that is missing or NULL.
  template <class T>
  Result<std::optional<T>> first(std::string_view name, SqlParameters parameters = {}) {
    auto all = values<std::optional<T>>(name, std::move(parameters));
    if (!all) return all.error();
    return all->empty() ? std::optional<T>() : std::move(all->front());
  }
  /// Returns the number of changed rows.
  Result<std::int64_t> execute(std::string_view name, SqlParameters parameters = {});
  /// The same without that number.
  Result<void> write(std::string_view name, SqlParameters parameters = {});
  /// Returns whether a conditional INSERT, UPDATE or DELETE has written a row.
  Result<bool> try_write(std::string_view name, SqlParameters parameters);
  /// See `Session::run_queued`. Requires: this is a transaction.
  Result<void> execute_queued(std::string_view name, SqlParameters parameters = {});

  /// For statements whose columns are only known at run time, or have no type of row.
  Result<SqlAnswer> run(std::string_view name, SqlParameters parameters = {},
                        std::vector<SqlType> columns = {});
  Result<std::vector<SqlRow>> rows(std::string_view name, SqlParameters parameters,
                                   std::vector<SqlType> columns);
  /// Returns the named statement as a call.
  [[nodiscard]] SqlCall call(std::string_view name, SqlParameters parameters,
                             std::vector<SqlType> columns = {}) const;
  Result<SqlAnswer> run(const SqlCall& call);
  /// Runs the calls in one round trip if the store can. One error fails them all.
  Result<std::vector<SqlAnswer>> run_all(std::span<const SqlCall> calls);

  /// See `Session::add`. Requires for these two: this is a transaction.
  Result<void> add(std::span<const NewEvent> events);
  /// Limits the wait for a lock to `max_schema_lock_wait`, on PostgreSQL for the transaction and on
  /// MariaDB and MySQL for the session. Call it before the first DDL statement of each attempt.
  Result<void> limit_lock_wait();

  /// Returns the time by the database's clock.
  Result<Timestamp> now();
  Result<void> audit(const Operator& who, std::string action, std::string object,
                     std::string detail);

  [[nodiscard]] SqlDialect dialect() const;
  /// Requires for these two: this only reads.
  [[nodiscard]] Database& database() const { return *database_; }
  [[nodiscard]] milliseconds timeout() const { return timeout_; }
  /// Requires: this is a transaction.
  [[nodiscard]] store::Session& session() const { return *session_; }

 private:
  template <class T>
  static constexpr SqlType type_of() {
    if constexpr (requires(T column) { column.has_value(); }) {
      return type_of<typename T::value_type>();
    } else if constexpr (std::is_same_v<T, std::string>) {
      return SqlType::text;
    } else {
      return std::is_same_v<T, Timestamp> ? SqlType::time : SqlType::integer;
    }
  }

  // NOLINTBEGIN(bugprone-branch-clone): discarded branches look alike.
  template <class T>
  static void read(SqlValue& value, T& column) {
    if (std::holds_alternative<std::monostate>(value)) {
      column = T();
    } else if constexpr (requires { column.has_value(); }) {
      read(value, column.emplace());
    } else if constexpr (type_of<T>() == SqlType::integer) {
      column = static_cast<T>(std::get<std::int64_t>(value));
    } else {
      column = std::get<T>(std::move(value));
    }
  }
  // NOLINTEND(bugprone-branch-clone)

  template <class Row, class... Columns, class Tie>
  // NOLINTNEXTLINE(performance-unnecessary-value-param): it is moved, in a dependent call.
  Result<std::vector<Row>> typed_rows(std::string_view name, SqlParameters parameters, Tie tie) {
    auto answer = run(name, std::move(parameters), {type_of<Columns>()...});
    if (!answer) return answer.error();
    std::vector<Row> found;
    append_rows<Row, Columns...>(*answer, tie, found);
    return found;
  }

  template <class Row, class... Columns, class Tie>
  static void append_rows(SqlAnswer& answer, Tie tie, std::vector<Row>& found) {
    for (auto& row : answer.rows) {
      auto value = row.begin();
      std::apply([&](Columns&... column) { (read(*value++, column), ...); },
                 tie(found.emplace_back()));
    }
  }

  [[nodiscard]] Deadline query_deadline() const;

  std::shared_ptr<Database> owned_;
  Database* database_ = nullptr;
  milliseconds timeout_{0};
  std::optional<Deadline> deadline_;
  Select divert_;
  store::Session* session_ = nullptr;
};

/// Runs `work(tables)` in one transaction and returns its `Result`. An error rolls it back.
template <class Work, class Done = std::invoke_result_t<Work&, Tables&>>
Done transact(Database& database, Deadline deadline, Work work) {
  std::optional<Done> done;
  auto committed = database.transact(deadline, [&](const SagaTransaction& open) -> Result<void> {
    Tables tables(open.session());
    if (done.emplace(work(tables))) return {};
    return done->error();
  });
  if (!committed) return committed.error();
  return std::move(*done);
}

template <class T>
[[nodiscard]] SqlValue value_or_null(const std::optional<T>& value) {
  return value ? SqlValue(*value) : SqlValue();
}

/// Returns a statement with its `{schema}` and `{prefix}` still in it.
[[nodiscard]] std::string_view statement_text(SqlDialect dialect, std::string_view name);

/// Whether a query failed because the database has not been migrated, or because the role may not
/// use the table. It is for code that `migrate` runs too, or that several roles share.
[[nodiscard]] bool is_table_unavailable(const Error& error);

}  // namespace postrider
