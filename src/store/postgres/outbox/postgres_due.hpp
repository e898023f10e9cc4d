#pragma once
/// \file
/// Reading of stored deliveries: `Store::due` and `Store::held`.

#include <cstdint>
#include <string>
#include <vector>

#include <postrider/store.hpp>

#include "store/common/finders/due_finder.hpp"
#include "store/postgres/connection/postgres_connection.hpp"

namespace postrider::store::postgres {

/// Reads due deliveries from a database before step 019, with a statement that examines every open
/// row that cannot be sent. While the front of their index is slow (see postgres_dead_entries.hpp),
/// it starts at the lowest event that had an open delivery in the previous call.
///
/// Skipping a delivery could break its aggregate's order, so the position must be exact. In the
/// partitions that a relay owns, only its own settles and `dead retry` add open deliveries. It
/// hears of the former through `on_settle`, and sees the latter and every change of owner in the
/// snapshot that it reads. Once a second it reads from the front in any case.
class DueScan {
 public:
  [[nodiscard]] Result<DueBatch> read(PostgresConnection& connection, const DueRequest& request,
                                      Deadline deadline);
  /// `answered` is false if the settle has failed, and so may still commit.
  void on_settle(const SettleRequest& request, bool answered);

 private:
  Result<std::vector<Rows>> read_rows(PostgresConnection& connection, const DueRequest& request,
                                      Deadline deadline);

  std::int64_t position_ = 0;  // the lowest event_seq to read; 0 is the front
  std::string version_;        // of the partitions, when the position was found
  Instant read_front_at_{};
  Instant distrusts_until_{};
};

/// Reads due deliveries with a `DueFinder` wherever the indexes of step 019 exist.
class DueReader {
 public:
  [[nodiscard]] Result<DueBatch> read(PostgresConnection& connection, const DueRequest& request,
                                      Deadline deadline);
  /// `answered` is false if the settle has failed, and so may still commit.
  void on_settle(const SettleRequest& request, bool answered);

 private:
  DueFinder finder_;
  DueScan scan_;
};

[[nodiscard]] Result<HeldBatch> read_held(PostgresConnection& connection,
                                          const HeldRequest& request, Deadline deadline);

}  // namespace postrider::store::postgres
