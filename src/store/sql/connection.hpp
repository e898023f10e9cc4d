#pragma once
/// \file
/// The interface between the code of src/store/sql and a database's client library.
///
/// A store implements `Connection` for its own connections, and `Borrowed` for a connection of the
/// application. Both are a `Session`, which runs statements.
///
/// Thread safety: one thread at a time per connection and what came from it.

#include <functional>
#include <initializer_list>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include <postrider/event.hpp>
#include <postrider/schema.hpp>

#include "store/common/dialect_texts.hpp"
#include "store/common/outbox_writing.hpp"
#include "store/sql/query.hpp"
#include "values/sql_call.hpp"

namespace postrider::store {

using Work = std::function<Result<void>()>;

/// The statements of src/store/sql. A store adds its own to them.
[[nodiscard]] DialectTexts shared_statements();

struct Migration {
  int number = 0;
  std::string_view name, up, down;
};

class Session {
 public:
  Session() = default;
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;
  virtual ~Session() = default;

  /// It is asked for each statement, so it may depend on the server that is connected.
  [[nodiscard]] virtual Dialect dialect() const = 0;
  [[nodiscard]] virtual const SchemaNames& names() const = 0;
  /// `sql` must stay at its address for as long as the session lives. `name` is for messages.
  virtual std::unique_ptr<Query> prepare(std::string_view name, std::string_view sql) = 0;
  /// The number of rows that the last UPDATE, DELETE or plain INSERT found.
  [[nodiscard]] virtual std::int64_t changes() const = 0;
  /// Writes events in their order, each under its id. Requires: a transaction is open.
  virtual Result<void> insert_events(std::span<const NewEvent> events,
                                     std::span<const EventId> ids) = 0;
  /// On an `App`'s connection to PostgreSQL, it sends different bound statements in one round trip
  /// and returns the first error. `Then::commit` lets it add the COMMIT. Elsewhere it does nothing,
  /// and each statement runs when it is read, so read them all in this order.
  virtual Result<void> send_together(std::initializer_list<Query*> /*queries*/, Then /*then*/) {
    return {};
  }

  /// Reports MySQL as `mariadb`.
  [[nodiscard]] SqlDialect sql_dialect() const;
  /// Errors of these three: those of the database, and those of `Borrowed`'s checks.
  Result<SqlAnswer> run(const SqlCall& call);
  /// Like `run`, but the statement may be sent with the next one or with the commit, which then
  /// reports its error.
  Result<void> run_queued(const SqlCall& call);
  /// Like `run` for each call, but in one round trip where `Query::queue` allows it. After an
  /// error, the transaction must be rolled back.
  Result<std::vector<SqlAnswer>> run_all(std::span<const SqlCall> calls, Then then = Then::more);
  /// Writes checked events without aggregates. Requires: a `run` has succeeded.
  Result<void> add(std::span<const NewEvent> events);

  /// Returns the shared statement of this name, or else the store's own.
  AnyQuery named(std::string_view name);
  Result<void> insert_event(const NewEvent& event, const EventId& id) {
    return insert_events({&event, 1}, {&id, 1});
  }
  /// Runs a statement and returns whether it changed a row.
  Result<bool> changed_by(Query& change);
  /// Runs the statement `name` `count` times, in one round trip where `Query::queue` allows it.
  /// `bind` and `read` get the number of the run. `read` must not use another query.
  Result<void> run_each(std::string_view name, std::size_t count,
                        const std::function<void(AnyQuery&, std::size_t)>& bind,
                        const std::function<Result<void>(Query&, std::size_t)>& read);
  /// Runs an INSERT with the word `{if_absent}` and returns whether the row is new.
  Result<bool> inserted_by(Query& insert);
  /// Returns the time given, or one reading of the database's clock.
  Result<Timestamp> now(std::optional<Timestamp> given);
  /// The store's name, as the origin of errors.
  [[nodiscard]] std::string_view origin() const;
  [[nodiscard]] Error error(ErrorCode code, Disposition disposition, std::string message) const;

 protected:
  /// Gives `run` a `Work` that calls `body`, and returns the value of `body` or the error of `run`.
  template <class Body, class Run>
  static std::invoke_result_t<Body> with_result(Body& body, Run run) {
    std::unique_ptr<std::invoke_result_t<Body>> result;
    const Result<void> done = run([&]() -> Result<void> {
      result = std::make_unique<std::invoke_result_t<Body>>(body());
      if (!*result) return result->error();
      return {};
    });
    if (!done) return done.error();
    return std::move(*result);
  }

 private:
  [[nodiscard]] virtual const DialectTexts& statements() const = 0;
  virtual Result<void> check_before(const SqlCall& /*call*/) { return {}; }
  std::unique_ptr<Query> query_of(const SqlCall& call);
  Result<SqlAnswer> read_answer(const SqlCall& call, Query& query) const;

  OutboxIds event_ids_;
};

/// A connection of our own. It is opened when it is needed.
class Connection : public Session {
 public:
  /// Connects if necessary, for statements outside a transaction. Waiting ends at `deadline`.
  virtual Result<void> ready(Deadline deadline) = 0;
  /// The configured number of partitions.
  [[nodiscard]] virtual int partitions() const = 0;
  /// The steps of this database's schema, in ascending order.
  [[nodiscard]] virtual std::span<const Migration> migrations() const = 0;

  /// See `BriefLockWaits`. SQLite has only the lock of the whole file, and ignores this.
  virtual void limit_lock_waits(bool /*brief*/) noexcept {}

  /// Runs `body`, which returns a Result, in one transaction. Its error rolls back. After a
  /// deadlock it may run again.
  template <class Body>
  std::invoke_result_t<Body> write(Deadline deadline, Body body) {
    return with_result(body, [&](const Work& work) { return run_writing(deadline, work); });
  }
  /// The same on one snapshot, for reading only.
  template <class Body>
  std::invoke_result_t<Body> read(Deadline deadline, Body body) {
    return with_result(body, [&](const Work& work) { return run_reading(deadline, work); });
  }
  /// These two pass `body` the time given, or else the database's.
  template <class Body>
  auto write_at(std::optional<Timestamp> given, Deadline deadline, Body body) {
    return write(deadline, [&] { return at_time(given, body); });
  }
  template <class Body>
  auto read_at(std::optional<Timestamp> given, Deadline deadline, Body body) {
    return read(deadline, [&] { return at_time(given, body); });
  }

 private:
  virtual Result<void> run_writing(Deadline deadline, const Work& work) = 0;
  virtual Result<void> run_reading(Deadline deadline, const Work& work) = 0;

  template <class Body>
  std::invoke_result_t<Body, Timestamp> at_time(std::optional<Timestamp> given, Body& body) {
    const auto at = now(given);
    if (!at) return at.error();
    return body(*at);
  }
};

/// A connection of the application, borrowed inside its open transaction.
class Borrowed : public Session {
 public:
  explicit Borrowed(SchemaNames names) : names_(std::move(names)) {}

  [[nodiscard]] const SchemaNames& names() const final { return names_; }
  /// Errors: `config_invalid` for names that must not go into SQL.
  [[nodiscard]] Result<void> check_names() const;
  /// Errors: `invalid_argument` without a connection; `no_transaction`.
  virtual Result<void> check_transaction() = 0;
  /// Whether that check is sure to notice a ROLLBACK that was sent as a statement.
  [[nodiscard]] virtual bool sees_raw_rollback() const { return false; }

  /// Runs `body`, which returns a Result, so that its error rolls back all that it wrote.
  template <class Body>
  std::invoke_result_t<Body> all_or_nothing(Body body) {
    return with_result(body, [&](const Work& work) { return in_savepoint(work); });
  }

 private:
  Result<void> check_before(const SqlCall& call) final;
  Result<void> in_savepoint(const Work& work);
  /// Lets a database keep the rest of the transaction from committing, as PostgreSQL does itself.
  virtual void on_write_failed(const Error& /*error*/) {}

  SchemaNames names_;
};

}  // namespace postrider::store
