#include "simulator/sql_database.hpp"

#include <algorithm>

namespace postrider::simulation {

TransactionId SqlDatabase::begin(Isolation isolation) {
  transactions_.emplace_back().keeps_snapshot =
      isolation == Isolation::repeatable_read || dialect_ == Dialect::sqlite;
  return transactions_.size() - 1;
}

SqlStatus SqlDatabase::commit(TransactionId id, Durability durability) {
  if (!is_open(id)) return SqlStatus::aborted;
  end(id);
  if (transactions_[id].xid == 0) return SqlStatus::ok;  // it has written nothing
  log_.push_back({id, last_value_, next_xid_});
  transactions_[id].commit = log_.size();
  if (durability == Durability::synchronous) flushed_ = log_.size();
  return SqlStatus::ok;
}

void SqlDatabase::roll_back(TransactionId id) {
  if (id != autocommit && is_open(id)) end(id);
}

// Locks and row versions name their transaction, so they need no cleaning up.
void SqlDatabase::end(TransactionId id) {
  auto& transaction = transactions_[id];
  transaction.open = false;
  transaction.waits_at = nullptr;
  xmax_ = std::max(xmax_, transaction.xid + 1);
}

// ---- statements

void SqlDatabase::start_reading(TransactionId id) {
  auto& transaction = transactions_[id];
  if (transaction.keeps_snapshot && !transaction.snapshot) transaction.snapshot = log_.size();
}

SqlStatus SqlDatabase::start_writing(TransactionId id) {
  if (!is_open(id)) return SqlStatus::aborted;
  if (dialect_ == Dialect::postgres) start_reading(id);
  if (dialect_ != Dialect::sqlite) return SqlStatus::ok;
  // A reader does not wait to become the writer: its snapshot would be out of date by then.
  const auto seen = transactions_[id].snapshot;
  const auto status =
      acquire(id, writer_, LockMode::exclusive, seen ? IfLocked::nowait : IfLocked::wait);
  if (status != SqlStatus::ok || !seen || *seen == log_.size()) return status;
  writer_.holders.clear();
  return SqlStatus::conflict;
}

SqlStatus SqlDatabase::conclude(TransactionId id, SqlStatus status) {
  transactions_[id].waits_at = nullptr;
  const bool of_statement = status == SqlStatus::busy || status == SqlStatus::duplicate;
  const bool of_transaction = status == SqlStatus::deadlock || status == SqlStatus::conflict;
  if (of_transaction || (of_statement && dialect_ == Dialect::postgres)) roll_back(id);
  return status;
}

// ---- locks

SqlStatus SqlDatabase::acquire(TransactionId id, SqlLock& lock, LockMode mode, IfLocked if_locked) {
  if (!is_open(id)) return SqlStatus::aborted;
  std::erase_if(lock.holders, [&](const auto& holder) { return !is_open(holder.first); });
  std::erase_if(lock.queue, [&](auto waiter) { return transactions_[waiter].waits_at != &lock; });
  auto& transaction = transactions_[id];
  transaction.waits_for = blockers(id, lock, mode);
  if (transaction.waits_for.empty()) {
    lock.holders.emplace_back(id, mode);
    return conclude(id, SqlStatus::ok);
  }
  if (if_locked == IfLocked::skip) return conclude(id, SqlStatus::no_row);
  if (if_locked == IfLocked::nowait) return conclude(id, SqlStatus::busy);
  if (std::exchange(transaction.waits_at, &lock) != &lock) lock.queue.push_back(id);
  return waits_for(id, id) ? conclude(id, SqlStatus::deadlock) : SqlStatus::waits;
}

std::vector<TransactionId> SqlDatabase::blockers(TransactionId id, const SqlLock& lock,
                                                 LockMode mode) const {
  std::vector<TransactionId> found;
  // On PostgreSQL a share lock is granted although a writer waits. SQLite's waiters poll.
  bool passes_queue =
      dialect_ == Dialect::sqlite || (dialect_ == Dialect::postgres && mode == LockMode::share);
  for (const auto& [holder, its_mode] : lock.holders) {
    if (holder == id) {
      passes_queue = true;
    } else if (mode == LockMode::exclusive || its_mode == LockMode::exclusive) {
      found.push_back(holder);
    }
  }
  if (!passes_queue)
    found.insert(found.end(), lock.queue.begin(), std::ranges::find(lock.queue, id));
  return found;
}

// It ends, as every cycle is broken when it forms.
bool SqlDatabase::waits_for(TransactionId waiter, TransactionId holder) const {
  const auto& transaction = transactions_[waiter];
  return transaction.waits_at != nullptr &&
         std::ranges::any_of(transaction.waits_for,
                             [&](auto next) { return next == holder || waits_for(next, holder); });
}

// ---- xids and the log

std::uint64_t SqlDatabase::xid(TransactionId id) {
  auto& assigned = transactions_[id].xid;
  if (assigned == 0) assigned = next_xid_++;
  return assigned;
}

XidSnapshot SqlDatabase::snapshot() const {
  XidSnapshot taken{xmax_, xmax_, {}};
  for (const auto& transaction : transactions_) {
    if (!transaction.open || transaction.xid == 0 || transaction.xid >= xmax_) continue;
    taken.in_progress.push_back(transaction.xid);
    taken.xmin = std::min(taken.xmin, transaction.xid);
  }
  std::ranges::sort(taken.in_progress);
  return taken;
}

void SqlDatabase::fail_over(std::size_t lost_commits) {
  for (TransactionId id = 0; id < transactions_.size(); ++id)
    roll_back(id);
  for (; lost_commits > 0 && log_.size() > base_size_; --lost_commits) {
    transactions_[log_.back().transaction].commit = 0;
    log_.pop_back();
  }
  flushed_ = log_.size();
  const auto& last = log_.size() > base_size_ ? log_.back() : base_;
  last_value_ = last.last_value;
  xmax_ = next_xid_ = last.next_xid;
}

void SqlDatabase::restart_sequence() {
  last_value_ = 0;
  base_ = {autocommit, last_value_, next_xid_};
  base_size_ = flushed_ = log_.size();
}

void SqlDatabase::restore_dump() {
  base_ = {autocommit, last_value_, first_xid};
  base_size_ = log_.size();
  fail_over(0);
}

}  // namespace postrider::simulation
