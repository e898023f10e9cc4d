#pragma once
/// \file
/// What receivers and operators both do with the rows of inbox_messages.sql.

#include <optional>
#include <string>

#include <postrider/receiver_values.hpp>

#include "store/sql/connection.hpp"

namespace postrider::store::inbox {

inline constexpr int entry_columns = 12;

/// Reads the columns `{inbox_entry}`.
[[nodiscard]] InboxEntry read_entry(const Query& row);
/// Reads these and then the column `headers`.
[[nodiscard]] InboxEntry read_explained_entry(const Query& row);
Result<std::optional<InboxEntry>> lock_entry(Session& session, std::int64_t id);
/// Runs `inbox_messages_take` or `inbox_messages_get`.
Result<std::optional<StoredMessage>> read_message(Session& session, std::string_view statement,
                                                  std::int64_t id);
Result<void> advance_version(Session& session, std::string_view consumer, std::string_view source,
                             const InboxPlace& place);

}  // namespace postrider::store::inbox
