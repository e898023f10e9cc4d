#pragma once
/// \file
/// The event table as a relay meets it on PostgreSQL. Writers are transactions of the SQL model:
/// they draw their numbers first and commit in any order, or never. Claims go by position and
/// in-flight list, with the store's own read marks.

#include <cstdint>
#include <map>
#include <vector>

#include <postrider/store.hpp>

#include "simulator/choices.hpp"
#include "simulator/history.hpp"
#include "simulator/sql_database.hpp"
#include "store/postgres/outbox/postgres_read_mark.hpp"
#include "stores/memory/memory_database.hpp"

namespace postrider::simulation {

/// Whether `events_claim_late` returns this row although it is not above the position.
[[nodiscard]] bool is_late(const store::postgres::ReadPosition& position, std::int64_t seq,
                           std::uint64_t xid);
[[nodiscard]] store::postgres::Snapshot snapshot_of(const SqlDatabase& database);

class EventLog {
 public:
  /// Committed events go to `tables`, which `store` reads. Ownership: everything is borrowed.
  EventLog(testing::Tables& tables, Store& store, IdGenerator& ids, History& history)
      : tables_(tables), store_(store), ids_(ids), history_(history) {}

  /// Leaves a transaction open. One that holds an aggregate of `events` commits before.
  void write(const std::vector<NewEvent>& events, Timestamp now);
  [[nodiscard]] bool has_writers() const { return !writers_.empty(); }
  /// Commits one or rolls it back. Requires: `has_writers`.
  void end_writer(Choices& choices);

  [[nodiscard]] ClaimedBatch claim(ClaimRequest request);

 private:
  struct Writer {
    TransactionId transaction = autocommit;
    std::vector<Event> events;
  };

  void lock(TransactionId transaction, const Aggregate& aggregate);
  void commit(Writer writer);

  testing::Tables& tables_;
  Store& store_;
  IdGenerator& ids_;
  History& history_;
  const Deadline no_wait_ = Deadline::after({});
  SqlDatabase sql_{Dialect::postgres};
  std::map<Aggregate, SqlLock> locks_;
  std::vector<Writer> writers_;
  std::map<std::int64_t, std::uint64_t> xids_;  // of committed rows, by seq
};

}  // namespace postrider::simulation
