#pragma once
/// \file
/// PostgreSQL behind the interface of src/store/sql, for everything that does not run for each
/// event. Values are sent as parameters, and statement_queue.hpp decides on the round trips.

#include <memory>
#include <optional>

#include "store/postgres/connection/postgres_connection.hpp"
#include "store/sql/connection.hpp"
#include "store/sql/statement_queue.hpp"

namespace postrider::store::postgres {

/// The shared statements and those of this store.
[[nodiscard]] const DialectTexts& all_statements();
[[nodiscard]] std::span<const Migration> known_migrations();

/// A `Call` that owns its texts.
struct OwnedCall {
  std::string statement;
  Parameters parameters;
  std::string text;
  [[nodiscard]] std::size_t size() const { return text.size() + parameters.size_in_bytes(); }
};
using CallQueue = StatementQueue<OwnedCall, Rows>;

/// Who sends a statement.
class CallSender {
 public:
  virtual Result<Rows> send(const Call& call) = 0;
  /// These two implement `Query::queue`. The first returns null if it has not queued the call.
  virtual CallQueue::Answer send_later(const OwnedCall& /*call*/, Then /*then*/) { return nullptr; }
  virtual Result<Rows> rows_of(const CallQueue::Answer& /*answer*/) { return Rows(); }

 protected:
  ~CallSender() = default;

  /// These two implement the functions of `Session`.
  std::unique_ptr<Query> make_query(std::string_view name, std::string_view sql);
  Result<void> send_events(std::span<const NewEvent> events, std::span<const EventId> ids);
};

class PostgresSession final : public Connection, private CallSender, private CallQueue {
 public:
  PostgresSession(PostgresOptions options, Use use)
      : owned_(std::in_place, std::move(options), use), native_(*owned_) {}
  /// Ownership: borrows the connection.
  explicit PostgresSession(PostgresConnection& connection) : native_(connection) {}

  [[nodiscard]] PostgresConnection& native() const noexcept { return native_; }

  [[nodiscard]] Dialect dialect() const override { return Dialect::postgres; }
  /// Once connected, it has the schema that an empty one stands for.
  [[nodiscard]] const SchemaNames& names() const override {
    return native_.names().schema.empty() ? native_.options().names : native_.names();
  }
  [[nodiscard]] int partitions() const override { return native_.options().partitions; }
  [[nodiscard]] std::span<const Migration> migrations() const override {
    return known_migrations();
  }
  Result<void> ready(Deadline deadline) override;
  void limit_lock_waits(bool brief) noexcept override { native_.limit_lock_waits(brief); }
  std::unique_ptr<Query> prepare(std::string_view name, std::string_view sql) override {
    return make_query(name, sql);
  }
  [[nodiscard]] std::int64_t changes() const override { return changes_; }
  Result<void> insert_events(std::span<const NewEvent> events,
                             std::span<const EventId> ids) override {
    return send_events(events, ids);
  }

  /// Sends one of the store's own statements, with its numbered parameters.
  Result<Rows> send(const Call& call) override;
  /// Requires: it is called inside `write`.
  Result<void> run_script(std::string_view sql, std::string_view doing) {
    if (auto sent = flush_queue(); !sent) return sent;
    return native_.run_script(sql, doing, deadline_);
  }

 private:
  [[nodiscard]] const DialectTexts& statements() const override { return all_statements(); }
  Result<void> run_writing(Deadline deadline, const Work& work) override;
  Result<void> run_reading(Deadline deadline, const Work& work) override;
  Answer send_later(const OwnedCall& call, Then then) override { return run_later(call, then); }
  Result<Rows> rows_of(const Answer& answer) override { return note_changes(await_answer(answer)); }
  Reply send_trip(Trip trip) override;
  void send_rollback() override { native_.rollback(deadline_); }
  Result<Rows> note_changes(Result<Rows> rows);

  std::optional<PostgresConnection> owned_;
  PostgresConnection& native_;
  Deadline deadline_ = Deadline::after({});
  std::int64_t changes_ = 0;
};

class HandlerPipeline;

class BorrowedPostgres final : public Borrowed, private CallSender {
 public:
  BorrowedPostgres(pg_conn* connection, const SchemaNames& names)
      : Borrowed(names), connection_(connection) {}

  /// Lets `send_together` work. Ownership: borrows the pipeline, which has the same connection.
  void use(HandlerPipeline& pipeline) { pipeline_ = &pipeline; }
  Result<void> send_together(std::initializer_list<Query*> queries, Then then) override;

  Result<void> check_transaction() override;
  [[nodiscard]] bool sees_raw_rollback() const override { return true; }
  [[nodiscard]] Dialect dialect() const override { return Dialect::postgres; }
  std::unique_ptr<Query> prepare(std::string_view name, std::string_view sql) override {
    return make_query(name, sql);
  }
  [[nodiscard]] std::int64_t changes() const override { return changes_; }
  Result<void> insert_events(std::span<const NewEvent> events,
                             std::span<const EventId> ids) override {
    return send_events(events, ids);
  }

 private:
  Result<Rows> send(const Call& call) override;
  CallQueue::Answer send_later(const OwnedCall& call, Then then) override;
  Result<Rows> rows_of(const CallQueue::Answer& answer) override;
  [[nodiscard]] pg_conn* handle() const;
  [[nodiscard]] const DialectTexts& statements() const override { return all_statements(); }

  pg_conn* connection_;
  HandlerPipeline* pipeline_ = nullptr;
  bool is_gathering_ = false;  ///< Nothing else is queued, because a handler could overtake it.
  std::int64_t changes_ = 0;
};

/// Connects if necessary, and runs `store::compare_schema`.
[[nodiscard]] Result<void> compare_schema(PostgresConnection& connection, Deadline deadline);

}  // namespace postrider::store::postgres
