#pragma once
/// \file
/// A table of a `SqlDatabase`, with a unique key and a chain of versions per row. Each function is
/// one statement.

#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "simulator/sql_database.hpp"

namespace postrider::simulation {

enum class IfDuplicate : std::uint8_t { fail, ignore };

template <class Row, class Key = std::int64_t>
class SqlTable {
 public:
  /// Ownership: `database` is borrowed.
  explicit SqlTable(SqlDatabase& database) : database_(database) {}

  /// Null when there is no such row. Valid until the next write.
  [[nodiscard]] const Row* select(TransactionId id, const Key& key) const {
    database_.start_reading(id);
    const auto slot = slots_.find(key);
    return slot == slots_.end() ? nullptr : visible(id, slot->second);
  }

  /// Calls `visit(key, row)` in the order of keys.
  template <class Visit>
  void scan(TransactionId id, Visit visit) const {
    database_.start_reading(id);
    for (const auto& [key, slot] : slots_) {
      if (const auto* row = visible(id, slot)) visit(key, *row);
    }
  }

  /// SELECT … FOR SHARE or FOR UPDATE.
  [[nodiscard]] SqlStatus lock(TransactionId id, const Key& key, LockMode mode,
                               IfLocked if_locked = IfLocked::wait) {
    if (const auto status = database_.start_writing(id); status != SqlStatus::ok) return status;
    auto& slot = slots_[key];
    const bool meets_insert = database_.dialect() == Dialect::mariadb && is_being_written(id, slot);
    if (visible(id, slot) == nullptr && !meets_insert)
      return database_.conclude(id, SqlStatus::no_row);
    const auto status = database_.acquire(id, slot.lock, mode, if_locked);
    if (status != SqlStatus::ok) return status;
    return is_current(id, slot) ? status : database_.conclude(id, SqlStatus::conflict);
  }

  /// Waits for a transaction that writes the same key.
  [[nodiscard]] SqlStatus insert(TransactionId id, const Key& key, Row row,
                                 IfDuplicate if_duplicate = IfDuplicate::fail) {
    if (const auto status = database_.start_writing(id); status != SqlStatus::ok) return status;
    auto& slot = slots_[key];
    const auto* const last = newest(slot);
    const bool taken = last != nullptr && last->row && !is_being_written(id, slot);
    // InnoDB takes a share lock on the row that makes the insert fail.
    if (!taken || database_.dialect() == Dialect::mariadb) {
      const auto status =
          database_.acquire(id, slot.lock, taken ? LockMode::share : LockMode::exclusive);
      if (status != SqlStatus::ok) return status;
    }
    if (!taken) return write(id, slot, std::move(row));
    if (if_duplicate == IfDuplicate::fail) return database_.conclude(id, SqlStatus::duplicate);
    return database_.conclude(id, is_current(id, slot) ? SqlStatus::no_row : SqlStatus::conflict);
  }

  /// `change(row)` is WHERE and SET in one: it changes a copy, and returns whether the row matches.
  /// After a wait it is applied to what the other transaction has left.
  template <class Change>
  [[nodiscard]] SqlStatus update(TransactionId id, const Key& key, Change change) {
    if (const auto status = database_.start_writing(id); status != SqlStatus::ok) return status;
    auto& slot = slots_[key];
    std::optional<Row> row;
    if (const auto* before = visible(id, slot)) row = *before;
    const bool matches = row && change(*row);
    // InnoDB locks the row before it looks at it.
    if (matches || database_.dialect() == Dialect::mariadb) {
      const auto status = lock(id, key, LockMode::exclusive);
      if (status != SqlStatus::ok) return status;
    }
    return matches ? write(id, slot, std::move(row)) : database_.conclude(id, SqlStatus::no_row);
  }

  [[nodiscard]] SqlStatus erase(TransactionId id, const Key& key) {
    const auto status = lock(id, key, LockMode::exclusive);
    return status == SqlStatus::ok ? write(id, slots_[key], std::nullopt) : status;
  }

 private:
  struct Version {
    TransactionId writer;
    std::optional<Row> row;  // none: deleted
  };
  struct Slot {
    std::vector<Version> versions;  // the oldest first
    SqlLock lock;
  };

  SqlStatus write(TransactionId id, Slot& slot, std::optional<Row> row) {
    database_.xid(id);
    slot.versions.push_back({id, std::move(row)});
    return SqlStatus::ok;
  }

  [[nodiscard]] const Row* visible(TransactionId id, const Slot& slot) const {
    for (auto version = slot.versions.rbegin(); version != slot.versions.rend(); ++version) {
      if (database_.sees(id, version->writer)) return version->row ? &*version->row : nullptr;
    }
    return nullptr;
  }

  /// That was not rolled back.
  [[nodiscard]] const Version* newest(const Slot& slot) const {
    for (auto version = slot.versions.rbegin(); version != slot.versions.rend(); ++version) {
      if (database_.is_open(version->writer) || database_.is_committed(version->writer))
        return &*version;
    }
    return nullptr;
  }

  [[nodiscard]] bool is_being_written(TransactionId id, const Slot& slot) const {
    const auto* const last = newest(slot);
    return last != nullptr && last->writer != id && database_.is_open(last->writer);
  }

  [[nodiscard]] bool is_current(TransactionId id, const Slot& slot) const {
    const auto* const last = newest(slot);
    return last == nullptr || database_.sees(id, last->writer);
  }

  SqlDatabase& database_;
  std::map<Key, Slot> slots_;
};

}  // namespace postrider::simulation
