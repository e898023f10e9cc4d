#pragma once
/// \file
/// PostgreSQL's event table as the sweep sees it.

#include "store/common/finders/sweep.hpp"
#include "store/postgres/connection/postgres_connection.hpp"
#include "store/postgres/outbox/postgres_read_mark.hpp"

namespace postrider::store::postgres {

/// Ownership: the connection and the scope are borrowed.
class PostgresSweptTable final : public SweptTable {
 public:
  PostgresSweptTable(PostgresConnection& connection, SweepScope scope, Deadline deadline)
      : connection_(connection), scope_(scope), deadline_(deadline) {}

  [[nodiscard]] std::int64_t session() const override { return connection_.session(); }
  Result<Numbering> numbering() override;
  Result<SweptRows> examine(const SweepSlice& slice) override;
  [[nodiscard]] ReadMark mark_at(std::int64_t seq) const override;

 private:
  PostgresConnection& connection_;
  SweepScope scope_;
  Deadline deadline_;
  ReadPosition settled_;
};

}  // namespace postrider::store::postgres
