#pragma once
/// \file
/// Reading of events that are new or were late: `Store::claim`. Writes nothing and needs no
/// transaction: each look is one statement, and so one snapshot.

#include <optional>
#include <set>
#include <string>
#include <vector>

#include <postrider/store.hpp>

#include "store/mariadb/connection/mariadb_connection.hpp"
#include "store/mariadb/connection/mariadb_rows.hpp"
#include "store/mariadb/outbox/mariadb_open_rows.hpp"
#include "store/mariadb/outbox/mariadb_read_mark.hpp"
#include "store/mariadb/outbox/mariadb_sweep.hpp"
#include "store/sql/outbox/settling.hpp"

namespace postrider::store::mariadb {

/// An SQL condition on `e.seq` that all late rows meet, and no other.
[[nodiscard]] std::string missing_condition(const ReadPosition& position);

/// One call of `claim`. Requires: the connection is ready.
class ClaimReader {
 public:
  /// If `tail` is not null, each look also reads the sweep's tail for it.
  ClaimReader(MariadbConnection& connection, const ClaimRequest& request, MariadbSweptTable* tail);

  Result<ClaimedBatch> read(Deadline deadline);

 private:
  /// What became of one look.
  enum class Look { filled, exhausted, again };

  Result<bool> has_unread_rows();
  Result<Look> look();
  /// Queues what must be read in the snapshot of a look or later, so that it shares the round trip.
  Result<void> queue_checks();
  Result<void> take_checks();
  [[nodiscard]] MariadbQuery claim_query();
  void bind_late_index(MariadbQuery& rows) const;
  /// One row of either kind; false when the batch is full without it.
  bool take(const MariadbQuery& row);
  Result<void> fetch_large();
  Result<void> give_up_missing();
  Result<bool> can_be_given_up(const Missing& missing);
  [[nodiscard]] std::int64_t row_limit() const;
  [[nodiscard]] std::int64_t now_ms() const;

  MariadbConnection& connection_;
  const ClaimRequest& request_;
  MariadbSweptTable* tail_;
  std::size_t limit_;
  std::vector<std::int64_t> partitions_;
  bool interleaved_;  ///< Several nodes draw numbers, so ranges are joined; see `pass_over`.
  ReadPosition position_;
  int looks_ = 0;
  std::size_t bytes_ = 0;
  std::vector<std::int64_t> large_;  ///< came without their payloads
  Timestamp now_;
  std::optional<MariadbQuery> tokens_;
  std::optional<MariadbQuery> blocked_route_;
  ClaimedBatch batch_;
};

}  // namespace postrider::store::mariadb
