#pragma once
/// \file
/// What receivers and operators both do with the rows of inbox_messages.sql.

#include <optional>
#include <string>

#include <postrider/receiver_values.hpp>

#include "store/sql/connection.hpp"

namespace postrider::store::inbox {

/// Reads the columns `{inbox_entry}`.
[[nodiscard]] InboxEntry read_entry(const Query& row);
Result<std::optional<InboxEntry>> lock_entry(Session& session, std::int64_t id);
/// Runs `inbox_messages_take` or `inbox_messages_get`.
Result<std::optional<StoredMessage>> read_message(Session& session, std::string_view statement,
                                                  std::int64_t id);
Result<void> advance_version(Session& session, std::string_view consumer, std::string_view source,
                             const InboxPlace& place);

/// Names and values in turn, each as its length, a colon and its bytes. Not JSON, as the headers of
/// a stranger's message may hold any bytes.
[[nodiscard]] std::string pack_headers(const Headers& headers);

}  // namespace postrider::store::inbox
