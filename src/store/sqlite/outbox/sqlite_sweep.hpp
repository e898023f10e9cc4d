#pragma once
/// \file
/// SQLite's read marks, and its event table as the sweep sees it.
///
/// A mark is the seq up to which everything was read, in decimal. SQLite lets one transaction write
/// at a time, so no lower seq appears later unless the numbering goes back.

#include <cstdint>
#include <span>

#include "store/common/finders/sweep.hpp"
#include "store/sqlite/connection/sqlite_connection.hpp"

namespace postrider::store::sqlite {

struct Positions {
  std::int64_t least = 0;
  std::int64_t most = 0;
};

/// Errors: `invalid_argument` for a mark of another store.
[[nodiscard]] Result<Positions> positions_of(std::span<const ReadMark> marks);

/// Ownership: the connection and the scope are borrowed. Requires: the connection is ready.
class SqliteSweptTable final : public SweptTable {
 public:
  SqliteSweptTable(SqliteConnection& connection, SweepScope scope)
      : connection_(connection), scope_(scope) {}

  [[nodiscard]] std::int64_t session() const override { return connection_.session(); }
  Result<Numbering> numbering() override;
  Result<SweptRows> examine(const SweepSlice& slice) override;
  [[nodiscard]] ReadMark mark_at(std::int64_t seq) const override;

 private:
  SqliteConnection& connection_;
  SweepScope scope_;
};

}  // namespace postrider::store::sqlite
