#pragma once
/// \file
/// The guard of client/lending.hpp on PostgreSQL, where it shares its round trips with the
/// statements around it.

#include <span>

#include "client/call.hpp"

namespace postrider::client {

/// Writes any receipts of one consumer, and sets the guard. Returns false if a receipt exists,
/// and the transaction must then be rolled back.
[[nodiscard]] bool claim_and_guard(const Transaction& tx, std::span<const InboxMessage> receipts);

/// Throws if a handler has ended the transaction, so that the next one would write outside it.
void check_guard(const Transaction& tx);

/// Like `release_guard`, on any database. It also commits if that needs no further round trip, and
/// throws the commit's error.
[[nodiscard]] Result<void> release_guard_at_end(const Transaction& tx);

/// Begins the part of one handler in a transaction that several share.
void set_savepoint(const Transaction& tx);
/// Keeps or undoes that part. After an error, the transaction must be rolled back.
[[nodiscard]] Result<void> end_savepoint(const Transaction& tx, bool keeps);

/// Reads the answer to a statement that needs the guard. Errors: as of `release_guard`.
[[nodiscard]] Result<void> guard_result(store::Query& query);

}  // namespace postrider::client
