#pragma once
/// \file
/// A model of what an SQL server does for concurrent sessions: transactions, snapshots, locks with
/// queues, deadlocks, a sequence, and a log whose end can be lost. Rows are in sql_table.hpp.
///
/// Nothing blocks. A statement that has to wait answers `waits`, keeps its place in the queue, and
/// is repeated by its caller. sql_honesty_test.cpp holds the model against the
/// real databases.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

namespace postrider::simulation {

enum class Dialect : std::uint8_t {
  postgres,  ///< any error aborts the transaction
  mariadb,   ///< a locking statement also waits for rows that are not committed
  sqlite,    ///< one lock for all writers, one snapshot per transaction
};
enum class Isolation : std::uint8_t { read_committed, repeatable_read };
enum class Durability : std::uint8_t { synchronous, asynchronous };
enum class LockMode : std::uint8_t { share, exclusive };
enum class IfLocked : std::uint8_t { wait, nowait, skip };

enum class SqlStatus : std::uint8_t {
  ok,
  no_row,
  waits,
  busy,  ///< a lock was not to be waited for
  duplicate,
  deadlock,
  conflict,  ///< the snapshot is too old for this write
  aborted,   ///< the transaction has failed before, or its server has
};

/// Unlike an xid it is never given out twice.
using TransactionId = std::size_t;
/// Reads what is committed, as a statement in autocommit mode does. It never writes.
inline constexpr TransactionId autocommit = 0;

/// Of a row, or an advisory one. Held to the end of the transaction. Requires: it does not move.
struct SqlLock {
  std::vector<std::pair<TransactionId, LockMode>> holders;
  std::vector<TransactionId> queue;
};

/// As `pg_current_snapshot()` tells it.
struct XidSnapshot {
  std::uint64_t xmin = 0;
  std::uint64_t xmax = 0;  ///< the highest xid that has ended, plus 1: open ones may lie above it
  std::vector<std::uint64_t> in_progress;
};

class SqlDatabase {
 public:
  explicit SqlDatabase(Dialect dialect) : dialect_(dialect) {}
  [[nodiscard]] Dialect dialect() const { return dialect_; }

  [[nodiscard]] TransactionId begin(Isolation isolation = Isolation::read_committed);
  SqlStatus commit(TransactionId id, Durability durability = Durability::synchronous);
  /// Nothing happens to one that is not open.
  void roll_back(TransactionId id);
  [[nodiscard]] bool is_open(TransactionId id) const { return transactions_[id].open; }
  [[nodiscard]] bool is_committed(TransactionId id) const { return transactions_[id].commit > 0; }

  /// Begins a statement that reads.
  void start_reading(TransactionId id);
  /// Begins a statement that writes or locks rows.
  [[nodiscard]] SqlStatus start_writing(TransactionId id);
  /// Whether the statement of `reader` sees what `writer` has written.
  [[nodiscard]] bool sees(TransactionId reader, TransactionId writer) const {
    return reader == writer ||
           (is_committed(writer) &&
            transactions_[writer].commit <= transactions_[reader].snapshot.value_or(log_.size()));
  }
  /// The transaction that closes a cycle is the victim of the deadlock.
  [[nodiscard]] SqlStatus acquire(TransactionId id, SqlLock& lock, LockMode mode,
                                  IfLocked if_locked = IfLocked::wait);
  /// Ends a statement, and the transaction with it if `status` does so in this dialect.
  SqlStatus conclude(TransactionId id, SqlStatus status);

  /// Assigned at the first call, which a transaction's first write makes.
  std::uint64_t xid(TransactionId id);
  [[nodiscard]] std::uint64_t next_xid() const { return next_xid_; }
  [[nodiscard]] XidSnapshot snapshot() const;
  /// Not transactional: a rollback leaves a gap.
  std::int64_t next_value() { return ++last_value_; }
  [[nodiscard]] std::int64_t last_value() const { return last_value_; }

  /// Loses the asynchronous commits behind the last synchronous one.
  void crash() { fail_over(log_.size() - flushed_); }
  /// Ends all transactions and loses the last commits. Their xids and numbers are given out again.
  void fail_over(std::size_t lost_commits);
  /// Keeps the rows and the sequence; xids begin anew.
  void restore_dump();
  /// Makes the next number 1. No later loss undoes what has been committed so far.
  void restart_sequence();

 private:
  static constexpr std::uint64_t first_xid = 3;

  struct Transaction {
    bool open = true;
    bool keeps_snapshot = false;
    std::optional<std::size_t> snapshot;  // the length of the log
    std::size_t commit = 0;               // its place in the log, from 1
    std::uint64_t xid = 0;
    const SqlLock* waits_at = nullptr;
    std::vector<TransactionId> waits_for;
  };
  struct LogRecord {
    TransactionId transaction = autocommit;
    std::int64_t last_value = 0;
    std::uint64_t next_xid = first_xid;
  };

  void end(TransactionId id);
  [[nodiscard]] std::vector<TransactionId> blockers(TransactionId id, const SqlLock& lock,
                                                    LockMode mode) const;
  [[nodiscard]] bool waits_for(TransactionId waiter, TransactionId holder) const;

  Dialect dialect_;
  std::vector<Transaction> transactions_ = std::vector<Transaction>(1);
  std::vector<LogRecord> log_;
  std::size_t flushed_ = 0;
  LogRecord base_;  // what no loss goes behind
  std::size_t base_size_ = 0;
  std::int64_t last_value_ = 0;
  std::uint64_t next_xid_ = first_xid;
  std::uint64_t xmax_ = first_xid;
  SqlLock writer_;
};

}  // namespace postrider::simulation
