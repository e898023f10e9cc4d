#pragma once
/// \file
/// A statement with its parameters, and the rows that it answers.
///
/// Parameters are written into the text as literals: a statement is one round trip, nothing has to
/// be prepared anew after a lost connection, and lists need no tricks. All literals are made here.
/// On our own connections a literal is quoted with backslashes, which the session's character set
/// (utf8mb4) and sql_mode make unambiguous; on an application's connection, whose settings are its
/// own, it is hexadecimal.
///
/// Statements run on MariaDB and MySQL. The few words that differ are in executable comments, which
/// only one of the servers reads. A parameter must never be inside one: its value could end it.
///
/// Thread safety: one thread at a time per connection and what came from it.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "store/sql/connection.hpp"
#include "store/sql/statement_queue.hpp"

struct st_mysql;
struct st_mysql_res;

namespace postrider::store::mariadb {

/// The shared statements and those of this store.
[[nodiscard]] const DialectTexts& all_statements();
[[nodiscard]] std::span<const Migration> known_migrations();

/// The name under which messages know a statement: that of its file.
[[nodiscard]] std::string_view statement_name(std::string_view text);

/// These two judge what version() returns.
[[nodiscard]] bool names_mariadb(std::string_view version);
[[nodiscard]] bool is_supported_server(std::string_view version);

/// Whether the server of an application's connection is MySQL rather than MariaDB. A greeting that
/// names no supported server is taken for a proxy's, and the server is then asked once.
[[nodiscard]] bool is_mysql(st_mysql* connection);

/// Text of one INSERT; a single row may be larger. Far below the least max_allowed_packet.
inline constexpr std::size_t most_tuples_bytes = std::size_t{512} << 10U;

enum class Quoting : std::uint8_t { backslashes, hexadecimal };

/// 'it\'s': text as a literal.
[[nodiscard]] std::string text_literal(std::string_view text, Quoting quoting);
/// Bytes, whatever they are, as a literal that no character set touches.
[[nodiscard]] std::string bytes_literal(std::string_view bytes, Quoting quoting);
/// "2026-01-01 00:00:00.000000", which compares with DATETIME(6).
[[nodiscard]] std::string datetime_text(Timestamp time);
/// The way back. Nothing for any other form.
[[nodiscard]] std::optional<Timestamp> parse_datetime(std::string_view text);

struct FreeResult {
  void operator()(st_mysql_res* result) const noexcept;
};
using ResultRows = std::unique_ptr<st_mysql_res, FreeResult>;

struct TextStatement {
  std::string sql;
  std::string doing;  ///< for messages
  [[nodiscard]] std::size_t size() const { return sql.size(); }
};
struct StatementAnswer {
  ResultRows rows;  ///< null if the statement returns none
  std::int64_t changes = 0;
};
using TextQueue = StatementQueue<TextStatement, StatementAnswer>;

class MariadbQuery;

/// Who sends a statement.
class Executor {
 public:
  /// Null when the statement gives no rows.
  virtual Result<ResultRows> execute(const std::string& sql, std::string_view doing) = 0;
  [[nodiscard]] virtual Quoting quoting() const = 0;
  /// These two implement `Query::queue`. The first returns null if it has not queued the statement.
  virtual TextQueue::Answer execute_later(const TextStatement& /*statement*/, Then /*then*/) {
    return nullptr;
  }
  virtual Result<ResultRows> rows_of(const TextQueue::Answer& /*answer*/) { return ResultRows(); }
  /// The same as `execute_later`, for `MariadbQuery::queue_read`.
  virtual TextQueue::Answer select_later(const TextStatement& /*statement*/) { return nullptr; }

 protected:
  ~Executor() = default;

  /// Fills in the words and names of `sql`, once for each address of a text.
  MariadbQuery make_query(const Session& session, std::string_view name, std::string_view sql);
  /// Implements `Session::insert_events`. Unless `ordered`, it locks no aggregates.
  Result<void> insert_tuples(const Session& session, bool ordered, std::span<const NewEvent> events,
                             std::span<const EventId> ids);

 private:
  std::map<std::pair<const char*, Dialect>, std::string> rendered_;
};

class MariadbQuery : public Query {
 public:
  /// `text` has its names filled in already; `name` is for messages.
  MariadbQuery(Executor& executor, std::string_view text, std::string_view name)
      : executor_(&executor), text_(text), name_(name) {}

  MariadbQuery& bind(const char* name, std::int64_t value) override;
  MariadbQuery& bind(const char* name, std::string_view text) override;
  MariadbQuery& bind_bytes(const char* name, std::string_view bytes) override;
  MariadbQuery& bind(const char* name, Timestamp time) override;
  MariadbQuery& bind_real(const char* name, double value) override;
  /// A list in parentheses for IN. An empty one is a list of NULL, in which nothing is.
  MariadbQuery& bind_list(const char* name, std::span<const std::int64_t> values) override;
  MariadbQuery& bind_list(const char* name, std::span<const std::string> texts) override;
  /// SQL of our own making.
  MariadbQuery& bind_sql(const char* name, std::string sql);

  /// Of a statement that inserts: ends one tuple of VALUES with what is bound; the next one begins
  /// with nothing bound.
  MariadbQuery& end_tuple();
  /// How much text the ended tuples are.
  [[nodiscard]] std::size_t tuples_size() const { return tuples_.size(); }
  /// Of a SELECT: ends one part of a UNION ALL with what is bound; the next one begins with nothing
  /// bound.
  MariadbQuery& end_part();
  bool add_to_union() override {
    end_part();
    return true;
  }

  bool queue(Then then) override;
  /// Lets a SELECT share a round trip without a transaction. All that are queued run in their
  /// order, each with its own snapshot, as soon as the rows of one are needed.
  void queue_read() { queued_ = executor_->select_later({render(), std::string(name_)}); }
  bool next() override;
  [[nodiscard]] Result<void> result() const override;

  [[nodiscard]] bool is_null(int column) const override;
  [[nodiscard]] std::int64_t integer(int column) const override;
  [[nodiscard]] double real(int column) const override;
  [[nodiscard]] std::string text(int column) const override;
  [[nodiscard]] std::optional<Timestamp> time(int column) const override;
  [[nodiscard]] std::size_t size(int column) const;

 private:
  [[nodiscard]] std::string render() const;
  void render(std::string_view text, std::string& sql) const;
  [[nodiscard]] std::size_t tuple_begin() const;
  [[nodiscard]] std::size_t tuple_end() const;
  void keep_bound(const char* name, std::string literal);

  Executor* executor_;
  std::string_view text_;
  std::string_view name_;
  std::map<std::string, std::string, std::less<>> bound_;
  std::string tuples_;  ///< ended, with commas between them
  std::string parts_;   ///< ended, with UNION ALL between them
  bool sent_ = false;
  TextQueue::Answer queued_;
  ResultRows rows_;
  char** row_ = nullptr;
  unsigned long* lengths_ = nullptr;
  std::optional<Error> error_;
};

}  // namespace postrider::store::mariadb
