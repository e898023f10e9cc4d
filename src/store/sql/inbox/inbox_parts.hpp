#pragma once
/// \file
/// Stored messages that are larger than a statement of MySQL or MariaDB may be.
///
/// The key, the envelope and the body of such a message are rows of `inbox_parts`, which the
/// database deletes with its row of `inbox_messages`. No other database has that table.

#include <cstdint>
#include <string>
#include <string_view>

#include <postrider/inbox.hpp>

#include "store/sql/connection.hpp"

namespace postrider::store::inbox {

template <class Bytes>
struct MessageBytes {
  Bytes key;
  Bytes envelope;
  Bytes body;
};

/// Returns whether `error` refused a statement for its size before it was sent, so that the
/// transaction is still open.
[[nodiscard]] bool needs_parts(const Session& session, const Error& error);

/// Does nothing if the message has parts already. Requires: its row is stored under `source`.
Result<void> write_parts(Session& session, const InboxMessage& identity, std::string_view source,
                         const MessageBytes<std::string_view>& bytes);
Result<MessageBytes<std::string>> read_parts(Session& session, std::int64_t id);

}  // namespace postrider::store::inbox
