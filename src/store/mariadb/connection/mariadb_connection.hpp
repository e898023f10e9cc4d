#pragma once
/// \file
/// One connection to MariaDB or MySQL: opened when needed, never blocking beyond a deadline.
///
/// Waiting is ours: the client library is used in its non-blocking form and the socket is polled.
/// A call that is cut by its deadline closes the connection, and the server ends the statement by
/// itself a little later, so that no lock outlives it for long.
///
/// The statements of a round trip are sent as one text; see statement_queue.hpp.
///
/// Session: utf8mb4, READ COMMITTED (no locks on gaps), strict mode, UTC.
///
/// With `MariadbOptions::pool`, it borrows a physical connection for each statement or transaction,
/// unless `keep_session` was called. A caller may then SET only what `own_settings` and
/// `statement_limits` restore for the next borrower.
///
/// Thread safety: one thread at a time.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include <postrider/clock.hpp>
#include <postrider/result.hpp>
#include <postrider/store/mariadb.hpp>

#include "store/common/pool/borrower.hpp"
#include "store/mariadb/connection/mariadb_errors.hpp"
#include "store/mariadb/connection/mariadb_link.hpp"
#include "store/mariadb/connection/mariadb_query.hpp"

struct st_mysql;

namespace postrider::store::mariadb {

struct Address;

/// Which rows a statement reports as affected. The client library's own default is `changed`.
enum class AffectedRows : std::uint8_t { matched, changed };

class MariadbConnection final : public Connection, private Executor, private TextQueue {
 public:
  explicit MariadbConnection(MariadbOptions options, AffectedRows affected = AffectedRows::matched);
  ~MariadbConnection() override;

  /// Connects when there is no connection, or when the one there is was closed by the other side.
  /// Until the next call, waiting ends at `deadline`.
  Result<void> ready(Deadline deadline) override;
  void limit_lock_waits(bool brief) noexcept override { wants_brief_waits_ = brief; }
  [[nodiscard]] Dialect dialect() const override {
    return mysql_ ? Dialect::mysql : Dialect::mariadb;
  }
  [[nodiscard]] const SchemaNames& names() const override { return options_.names; }
  [[nodiscard]] int partitions() const override { return options_.partitions; }
  [[nodiscard]] std::span<const Migration> migrations() const override {
    return known_migrations();
  }
  std::unique_ptr<Query> prepare(std::string_view name, std::string_view sql) override {
    return std::make_unique<MariadbQuery>(make_query(*this, name, sql));
  }
  /// An INSERT that changed an existing row counts 2.
  [[nodiscard]] std::int64_t changes() const override { return changes_; }
  Result<void> insert_events(std::span<const NewEvent> events,
                             std::span<const EventId> ids) override {
    return insert_tuples(*this, orders_events_, events, ids);
  }

  /// `statement` is a constant of store_mariadb_sql.hpp.
  MariadbQuery query(std::string_view statement);
  /// A statement with its names filled in; `doing` is for messages.
  Result<void> run_text(const std::string& sql, std::string_view doing);

  /// See `Borrower::keep_session`.
  void keep_session(Loan loan = Loan::session) noexcept { borrower_.keep_session(loan); }
  bool keep_session_for_leases() noexcept { return borrower_.keep_session_for_leases(); }
  /// Requires: the connection is ready, and keeps its session.
  [[nodiscard]] st_mysql* handle() const noexcept;
  /// Another number for each session that is kept, and else for each server, from 1 on.
  /// Requires: the connection is ready.
  [[nodiscard]] std::int64_t session() const noexcept { return session_; }

  [[nodiscard]] const MariadbOptions& options() const noexcept { return options_; }

  /// Whether the server is MySQL. Requires: the connection is ready.
  [[nodiscard]] bool mysql() const noexcept { return mysql_; }
  /// Requires: the connection is ready.
  [[nodiscard]] const Peers& peers() const noexcept { return peers_; }

  // The next two are called before the first connection, and apply to every session.

  /// Writes events without the locks of their aggregates.
  void write_without_order() noexcept { orders_events_ = false; }
  /// Makes the server end a session that falls silent inside a transaction, so that a frozen
  /// process does not keep its locks.
  void limit_silence_in_transactions(int seconds) noexcept { silence_limit_s_ = seconds; }

  /// Logs in to one host of the URL, on a connection of its own.
  [[nodiscard]] Result<void> try_host(const Address& address, Deadline deadline) const;

  /// Closes without a word to the server, which would have to be waited for.
  void abandon() noexcept;

 private:
  /// More deadlocks in a row than this are a pattern and not chance.
  static constexpr int most_repeats = 5;

  [[nodiscard]] const DialectTexts& statements() const override { return all_statements(); }
  Result<void> run_writing(Deadline deadline, const Work& work) override;
  Result<void> run_reading(Deadline deadline, const Work& work) override;
  Reply send_trip(Trip trip) override;
  void send_rollback() override;

  Result<ResultRows> execute(const std::string& sql, std::string_view doing) override;
  [[nodiscard]] Quoting quoting() const override { return Quoting::backslashes; }
  Answer execute_later(const TextStatement& statement, Then then) override {
    return run_later(statement, then);
  }
  Answer select_later(const TextStatement& statement) override { return read_later(statement); }
  Result<ResultRows> rows_of(const Answer& answer) override {
    return note_changes(await_answer(answer));
  }

  Result<ResultRows> note_changes(Result<StatementAnswer> answer);
  /// `commit` is the position of a COMMIT whose lost answer would leave changes in doubt.
  Reply exchange(std::span<const TextStatement> statements, std::optional<std::size_t> commit);
  /// Continues a call of the client library. Returns false, and closes, at the deadline.
  bool complete(int wanted, const std::function<int(int)>& resume);
  [[nodiscard]] static OpenLink opener(const MariadbOptions& options, AffectedRows affected);
  Result<std::unique_ptr<Link>> connect(const Address& address, bool identifies, Deadline deadline);
  Result<void> set_up_session(bool identifies);
  Result<void> acquire();
  void give_back() noexcept;
  [[nodiscard]] std::string own_settings() const;
  [[nodiscard]] std::string statement_limits() const;
  /// MySQL has no idle_transaction_timeout, so wait_timeout is lowered for each transaction.
  [[nodiscard]] bool lowers_wait_timeout() const { return mysql_ && silence_limit_s_ > 0; }
  /// Waits for what the client library waits for; what of it has come, or nothing at the deadline.
  [[nodiscard]] std::optional<int> await(int wanted) const;
  Error failed(std::string_view doing, Phase phase);

  MariadbOptions options_;
  AffectedRows affected_;
  OpenLink open_link_;
  Borrower borrower_;
  MariadbLink* link_ = nullptr;
  std::string node_;  ///< of the last connection
  Deadline deadline_;
  bool mysql_ = false;
  Peers peers_;
  bool orders_events_ = true;
  bool wants_brief_waits_ = false;
  int silence_limit_s_ = 0;  ///< 0: none
  std::int64_t changes_ = 0;
  std::int64_t session_ = 0;
  std::string wanted_limits_;  ///< a SET statement, which goes ahead of the next statement
};

}  // namespace postrider::store::mariadb
