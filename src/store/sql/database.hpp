#pragma once
/// \file
/// Postrider's own connection to a database, for the code above the stores.

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/result.hpp>
#include <postrider/saga/store.hpp>

#include "values/sql_call.hpp"

namespace postrider {

/// What a partition's stored read mark says.
struct ReadProgress {
  std::int64_t position = 0;
  /// Whether a row at or below the position is still looked for, because it may commit late. `xid`
  /// is its transaction, or 0 in a store that does not record it.
  std::function<bool(std::int64_t seq, std::uint64_t xid)> awaits;
};

namespace store {

class Connection;
using SharedConnection = std::shared_ptr<Connection>;

/// It connects when it is needed. Thread safety: one thread at a time.
class Database {
 public:
  using Work = std::function<Result<void>(const SagaTransaction&)>;
  using DecodeMark = std::optional<ReadProgress> (*)(const std::string& mark);

  /// `reader` may be read-only, or the same as `writer`.
  Database(SharedConnection reader, SharedConnection writer, DecodeMark decode_mark = nullptr)
      : reader_(std::move(reader)), writer_(std::move(writer)), decode_mark_(decode_mark) {}
  explicit Database(const SharedConnection& connection, DecodeMark decode_mark = nullptr)
      : Database(connection, connection, decode_mark) {}

  [[nodiscard]] SqlDialect dialect() const;
  [[nodiscard]] const SharedConnection& reader() const { return reader_; }
  [[nodiscard]] const SharedConnection& writer() const { return writer_; }

  /// Runs `work` in one transaction, which its error rolls back. After a deadlock it may run again.
  /// Requires: `work` does not throw.
  Result<void> transact(Deadline deadline, const Work& work);

  /// Runs one SELECT on a snapshot of its own, which ends with the call. It locks no row.
  Result<SqlAnswer> select(const SqlCall& call, Deadline deadline);
  /// Like `select` for each call, but in one round trip if the store can. One error fails them all.
  Result<std::vector<SqlAnswer>> select_all(std::span<const SqlCall> calls, Deadline deadline);

  /// Returns nothing for a string that is not a mark of this store. The empty mark is before every
  /// row. Requires: the constructor was given `decode_mark`.
  [[nodiscard]] std::optional<ReadProgress> progress_of(const std::string& mark) const {
    return decode_mark_(mark);
  }

 private:
  SharedConnection reader_;
  SharedConnection writer_;
  DecodeMark decode_mark_;
  std::string found_nothing_;  ///< the text of the last SELECT, if it returned no row
};

}  // namespace store

using store::Database;

}  // namespace postrider
