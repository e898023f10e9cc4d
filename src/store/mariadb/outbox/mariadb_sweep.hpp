#pragma once
/// \file
/// MariaDB's event table as the sweep sees it.

#include <optional>

#include "store/common/finders/sweep.hpp"
#include "store/mariadb/connection/mariadb_connection.hpp"
#include "store/mariadb/outbox/mariadb_read_mark.hpp"

namespace postrider::store::mariadb {

/// Ownership: the connection and the scope are borrowed. Requires: the connection is ready.
class MariadbSweptTable final : public SweptTable {
 public:
  MariadbSweptTable(MariadbConnection& connection, SweepScope scope)
      : connection_(connection), scope_(scope) {}

  [[nodiscard]] std::int64_t session() const override { return connection_.session(); }
  [[nodiscard]] bool has_tail() const override { return tail_.has_value(); }
  Result<Numbering> numbering() override;
  Result<SweptRows> examine(const SweepSlice& slice) override;
  [[nodiscard]] ReadMark mark_at(std::int64_t seq) const override;

  /// Queues the reads of the tail behind those of a claim. The functions above then use their
  /// results in place of a round trip.
  Result<void> queue_tail();

 private:
  [[nodiscard]] MariadbQuery slice_query(const SweepSlice& slice);

  MariadbConnection& connection_;
  SweepScope scope_;
  ReadPosition settled_;
  std::optional<MariadbQuery> numbering_;
  std::optional<MariadbQuery> tail_;
};

}  // namespace postrider::store::mariadb
