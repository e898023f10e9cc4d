#pragma once
/// \file
/// Unfinished work that taking one migration back would lose, besides events and deliveries.

#include <cstdint>
#include <string>
#include <string_view>

#include <postrider/result.hpp>

namespace postrider::store {

struct RowsAtRisk {
  int migration;            ///< which creates their table
  std::string_view rows;    ///< what they are
  std::string_view remedy;  ///< how to finish them

  /// Errors: `conflict` unless `count` is 0.
  [[nodiscard]] Result<void> check_none(std::int64_t count, std::string_view origin) const {
    if (count == 0) return {};
    return Error{ErrorCode::conflict, Disposition::reject,
                 std::string(rows) + " would be lost: " + std::to_string(count) + ". " +
                     std::string(remedy) + ", or ask for it even with rows.",
                 std::string(origin), ""};
  }
};

inline constexpr RowsAtRisk stored_messages{6, "stored messages of receivers",
                                            "Resolve them with `postrider inbox`"};
inline constexpr RowsAtRisk unfinished_sagas{7, "unfinished sagas", "Let them finish"};

}  // namespace postrider::store
