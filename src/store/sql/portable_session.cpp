// The public interfaces that run portable SQL: `SqlSession`, `SagaStore` and `TableReader`.

#include <utility>

#include "base/try.hpp"
#include "store/sql/factories.hpp"
#include "store/sql/outbox/writing.hpp"

namespace postrider::store {
namespace {

SqlValue value_in(const Query& row, int column, SqlType type) {
  if (row.is_null(column)) return {};
  if (type == SqlType::integer) return row.integer(column);
  if (type == SqlType::text) return row.text(column);
  return row.time(column).value_or(Timestamp());
}

/// Ownership: borrows the session.
class PortableSession : public SqlSession {
 public:
  explicit PortableSession(Session& session) : session_(session) {}

  [[nodiscard]] Session& behind() const { return session_; }
  [[nodiscard]] SqlDialect dialect() const final {
    return session_.dialect() == Dialect::mysql ? SqlDialect::mariadb
                                                : static_cast<SqlDialect>(session_.dialect());
  }

  Result<SqlAnswer> run(const SqlCall& call) override { return read_answer(call, *query_of(call)); }
  Result<void> run_queued(const SqlCall& call) override { return query_of(call)->run_queued(); }

  Result<std::vector<SqlAnswer>> run_all(std::span<const SqlCall> calls) override {
    return run_together(calls, Then::more);
  }

  Result<std::vector<SqlAnswer>> run_together(std::span<const SqlCall> calls, Then then) {
    std::vector<std::unique_ptr<Query>> queued;
    std::vector<SqlAnswer> answers;
    for (const auto& call : calls) {
      auto query = query_of(call);
      if (query->queue(&call == &calls.back() ? then : Then::more)) {
        queued.push_back(std::move(query));
      } else {
        auto answer = POSTRIDER_TRY(read_answer(call, *query));
        answers.push_back(std::move(answer));
      }
    }
    for (const auto& query : queued) {
      auto answer = POSTRIDER_TRY(read_answer(calls[answers.size()], *query));
      answers.push_back(std::move(answer));
    }
    return answers;
  }

  Result<void> add(std::span<const NewEvent> events) final {
    const auto written = insert_all(session_, events, ids_);
    return written ? Result<void>() : written.error();
  }

 private:
  std::unique_ptr<Query> query_of(const SqlCall& call) {
    auto query = session_.prepare(call.name, call.text);
    query->infer_types();
    for (const auto& [name, value] : call.parameters) {
      if (const auto* number = std::get_if<std::int64_t>(&value)) query->bind(name, *number);
      if (const auto* text = std::get_if<std::string>(&value)) query->bind(name, *text);
      if (const auto* time = std::get_if<Timestamp>(&value)) query->bind(name, *time);
      if (const auto* raw = std::get_if<SqlBytes>(&value)) query->bind_bytes(name, raw->bytes);
    }
    return query;
  }

  Result<SqlAnswer> read_answer(const SqlCall& call, Query& query) {
    auto rows = query.all([&](const Query& row) {
      SqlRow values;
      for (const auto type : call.columns)
        values.push_back(value_in(row, static_cast<int>(values.size()), type));
      return values;
    });
    if (!rows) return rows.error();
    return SqlAnswer{std::move(rows).value(), session_.changes()};
  }

  Session& session_;
  OutboxIds ids_;
};

/// Checks the transaction before each statement: a participant's handler runs in between and might
/// end it.
class BorrowedSession final : public PortableSession {
 public:
  explicit BorrowedSession(std::unique_ptr<Borrowed> connection)
      : PortableSession(*connection), connection_(std::move(connection)) {}

  Result<SqlAnswer> run(const SqlCall& call) override {
    if (auto checked = connection_->check_names(); !checked) return checked.error();
    // On PostgreSQL a failed statement of a handler aborts the transaction. Its savepoint revives
    // it.
    if (dialect() != SqlDialect::postgres || !call.text.starts_with("ROLLBACK TO")) {
      if (auto checked = connection_->check_transaction(); !checked) return checked.error();
    }
    return PortableSession::run(call);
  }
  Result<void> run_queued(const SqlCall& call) override {
    POSTRIDER_TRY(run(call));
    return {};
  }
  Result<std::vector<SqlAnswer>> run_all(std::span<const SqlCall> calls) override {
    return SqlSession::run_all(calls);  // NOLINT(bugprone-parent-virtual-call): it calls `run`.
  }

 private:
  std::unique_ptr<Borrowed> connection_;
};

class SqlSagaStore final : public SagaStore {
 public:
  explicit SqlSagaStore(SharedConnection connection) : connection_(std::move(connection)) {}

  Result<void> transact(Deadline deadline, const SagaStore::Work& work) override {
    return connection_->write(deadline, [&] { return work(session_); });
  }

 private:
  SharedConnection connection_;
  PortableSession session_{*connection_};
};

class SqlTableReader final : public TableReader {
 public:
  SqlTableReader(SharedConnection connection, DecodeProgress decode)
      : connection_(std::move(connection)), decode_(decode) {}

  [[nodiscard]] SqlDialect dialect() const override { return session_.dialect(); }
  Result<SqlAnswer> select(const SqlCall& call, Deadline deadline) override {
    // A poll that has just found nothing in a read-only transaction is repeated without one.
    const bool is_poll = std::exchange(found_nothing_, {}) == call.text;
    SqlAnswer answer;
    if (is_poll && dialect() == SqlDialect::postgres) {
      POSTRIDER_TRY(connection_->ready(deadline));
      answer = POSTRIDER_TRY(session_.run(call));
    } else {
      auto answers = POSTRIDER_TRY(select_all({&call, 1}, deadline));
      answer = std::move(answers.front());
    }
    if (answer.rows.empty()) found_nothing_ = call.text;
    return answer;
  }
  Result<std::vector<SqlAnswer>> select_all(std::span<const SqlCall> calls,
                                            Deadline deadline) override {
    return connection_->read(deadline, [&] { return session_.run_together(calls, Then::commit); });
  }
  [[nodiscard]] std::optional<ReadProgress> progress_of(const std::string& mark) const override {
    return decode_(mark);
  }

 private:
  SharedConnection connection_;
  DecodeProgress decode_;
  std::string found_nothing_;  // the text of the last statement, if it returned no row
  PortableSession session_{*connection_};
};

}  // namespace

std::unique_ptr<SqlSession> make_sql_session(std::unique_ptr<Borrowed> connection) {
  return std::make_unique<BorrowedSession>(std::move(connection));
}

Session* session_behind(SqlSession& session) {
  const auto* const portable = dynamic_cast<PortableSession*>(&session);
  return portable == nullptr ? nullptr : &portable->behind();
}

std::unique_ptr<SagaStore> make_saga_store(SharedConnection connection) {
  return std::make_unique<SqlSagaStore>(std::move(connection));
}

std::unique_ptr<TableReader> make_table_reader(SharedConnection connection, DecodeProgress decode) {
  return std::make_unique<SqlTableReader>(std::move(connection), decode);
}

}  // namespace postrider::store
