#pragma once
/// \file
/// MariaDB's event table as the sweep sees it.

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
  Result<Numbering> numbering() override;
  Result<SweptRows> examine(const SweepSlice& slice) override;
  [[nodiscard]] ReadMark mark_at(std::int64_t seq) const override;

 private:
  MariadbConnection& connection_;
  SweepScope scope_;
  ReadPosition settled_;
};

}  // namespace postrider::store::mariadb
