#pragma once
/// \file
/// Reading of events that are new or were late: `Store::claim`.
///
/// One look is one round trip. In one snapshot it reads the late rows, if any transaction was in
/// flight, and those above the position; behind that snapshot, the next xid. See
/// postgres_read_mark.hpp for why that comes second. A look passes a bounded span of numbers, and
/// is repeated within a call only while rows that nobody wants fill that span.
///
/// Memory: the payloads of each statement together are bounded by the bytes asked for, as a payload
/// over its share makes the reader turn to events_claim_weighed.

#include <set>
#include <string>
#include <string_view>

#include <postrider/store.hpp>

#include "store/postgres/connection/postgres_connection.hpp"
#include "store/postgres/outbox/postgres_read_mark.hpp"
#include "store/postgres/outbox/postgres_sweep.hpp"

namespace postrider::store::postgres {

/// The keys of a batch, whose heads its reader has to know.
class HeadKeys {
 public:
  HeadKeys();
  void add(const Event& event);
  void keep_only(const std::set<std::string>& wanted);
  [[nodiscard]] const std::set<std::string>& keys() const noexcept { return keys_; }

 private:
  std::set<std::string> keys_;
};

/// Of `keys`, the pairs with a blocking delivery. Cost: a round trip.
[[nodiscard]] Result<std::vector<OpenHead>> list_heads(PostgresConnection& connection,
                                                       const HeadKeys& keys, Deadline deadline);

/// Asks whether any delivery blocks. While that question is slow (see postgres_dead_entries.hpp),
/// it assumes so for a while, and `list_heads` reads only the keys of each batch.
class HeadProbe {
 public:
  [[nodiscard]] Call call() const;
  /// Takes the answer to `call`.
  [[nodiscard]] bool heads_exist(const Rows& rows);
  /// Like `list_heads`. If the last answer named the few blocked keys, it looks up only those.
  [[nodiscard]] Result<std::vector<OpenHead>> list(PostgresConnection& connection, HeadKeys keys,
                                                   Deadline deadline) const;

 private:
  Instant assumed_until_{};
  std::set<std::string> blocked_keys_;  // empty unless all are known
};

/// Asks for `ClaimedBatch::lost`, and reads the answer. The call must not precede the events' read.
[[nodiscard]] Call lost_leases_call(const std::vector<Lease>& leases);
[[nodiscard]] std::vector<Partition> lost_leases_in(const Rows& rows);

/// One call of `claim`. Requires: the connection is open.
class ClaimReader {
 public:
  /// `weighed` is kept between calls: a table of large payloads is read by weight from the start.
  /// If `tail` is given, each look also reads the sweep's tail for it.
  ClaimReader(PostgresConnection& connection, const ClaimRequest& request, bool& weighed,
              HeadProbe& heads, PostgresSweptTable* tail = nullptr);

  Result<ClaimedBatch> read(Deadline deadline);

 private:
  /// What became of one look.
  enum class Look { filled, exhausted, again };

  Result<void> take_marks(Deadline deadline);
  /// Tells with one statement that no row is above the position, and that none of the transactions
  /// in flight has ended.
  Result<bool> nothing_is_new(Deadline deadline);
  Result<Look> look(Deadline deadline);
  [[nodiscard]] Call late_call() const;
  [[nodiscard]] Call fresh_call(std::int64_t ceiling) const;
  [[nodiscard]] Call events_call(std::string_view statement, std::size_t bytes) const;
  Look take_fresh(const Rows& rows, std::int64_t reach, std::int64_t ceiling, ReadStep& step);
  /// Takes rows until the batch is full or one is left out; returns how many.
  int take(const Rows& rows);
  /// One more than fits tells whether there is more.
  [[nodiscard]] std::size_t row_limit() const { return limit_ - batch_.events.size() + 1; }
  [[nodiscard]] std::size_t bytes_left() const;

  PostgresConnection& connection_;
  const ClaimRequest& request_;
  bool& weighed_;
  HeadProbe& heads_;
  PostgresSweptTable* tail_;
  std::size_t limit_;
  std::string partition_bits_;
  ReadPosition position_;
  std::int64_t furthest_ = 0;  // of all marks of this system
  bool heads_exist_ = false;
  std::size_t bytes_ = 0;
  bool met_large_ = false;
  Timestamp now_;
  ClaimedBatch batch_;
};

}  // namespace postrider::store::postgres
