#pragma once
/// \file
/// A store's unfinished work, which a copy inherits, and which a removed store leaves behind.

#include <cstdint>
#include <string>

#include "tables/tables.hpp"

namespace postrider::runtime {

struct OpenWork {
  std::int64_t events = 0;  ///< It includes the unsent rows of adopted tables.
  std::int64_t jobs = 0;
  std::int64_t sagas = 0;
  std::int64_t messages = 0;
  std::int64_t replays = 0;

  [[nodiscard]] bool empty() const { return events + jobs + sagas + messages + replays == 0; }
  /// Returns a list such as "2 events, 1 saga".
  [[nodiscard]] std::string text() const;
};

/// Requires for both: `tables` has a session.
[[nodiscard]] Result<OpenWork> count_open_work(Tables& tables);
/// Ends all of it, and runs no hook and no undo.
[[nodiscard]] Result<void> discard_open_work(Tables& tables);

}  // namespace postrider::runtime
