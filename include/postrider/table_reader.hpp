#pragma once
/// \file
/// The seam of `postrider verify`. The audit has one set of statements for all databases, so a
/// store only runs them and explains its own read marks.
///
/// Thread safety: one thread at a time per object.

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/result.hpp>
#include <postrider/saga/store.hpp>

namespace postrider {

/// What a partition's stored read mark says.
struct ReadProgress {
  std::int64_t position = 0;
  /// Whether a row at or below the position is still looked for, because it may commit late. `xid`
  /// is its transaction, or 0 in a store that does not record it.
  std::function<bool(std::int64_t seq, std::uint64_t xid)> awaits;
};

/// A connection of its own, opened when needed.
class TableReader {
 public:
  virtual ~TableReader() = default;

  [[nodiscard]] virtual SqlDialect dialect() const = 0;

  /// Runs one SELECT on a snapshot of its own, which ends with the call. Locks no row.
  ///
  /// Blocking: until `deadline`. Errors: those of the database.
  virtual Result<SqlAnswer> select(const SqlCall& call, Deadline deadline) = 0;

  /// Nothing for a text that is not a mark of this store. The empty mark is before every row.
  [[nodiscard]] virtual std::optional<ReadProgress> progress_of(const std::string& mark) const = 0;

  /// Like `select` for each call, but in one round trip if the store can. One error fails them all.
  virtual Result<std::vector<SqlAnswer>> select_all(std::span<const SqlCall> calls,
                                                    Deadline deadline) {
    std::vector<SqlAnswer> answers;
    for (const auto& call : calls) {
      auto answer = select(call, deadline);
      if (!answer) return answer.error();
      answers.push_back(std::move(answer).value());
    }
    return answers;
  }
};

}  // namespace postrider
