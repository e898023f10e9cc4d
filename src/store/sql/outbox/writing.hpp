#pragma once
/// \file
/// Writes events and idempotency keys, on our own connection and on an application's.

#include <span>
#include <vector>

#include <postrider/content_hash.hpp>
#include <postrider/outbox.hpp>

#include "store/common/outbox_writing.hpp"
#include "store/sql/connection.hpp"

namespace postrider::store {

/// Writes the events and returns their ids. Requires: a transaction is open, and the caller rolls
/// it back after an error.
Result<std::vector<EventId>> insert_all(Session& session, std::span<const NewEvent> events,
                                        OutboxIds& ids);

/// Takes the key for the event `id`, or else returns the event that has it. Errors: `key_reused`.
Result<std::optional<EventId>> claim_key(Session& session, const IdempotencyKey& key,
                                         const ContentHash& hash, const EventId& id);

/// Writes the event unless its key is taken, in which case it returns the id of the earlier event.
/// Requires: the same.
Result<EventId> insert_once(Session& session, const NewEvent& event, const IdempotencyKey& key,
                            OutboxIds& ids);

}  // namespace postrider::store
