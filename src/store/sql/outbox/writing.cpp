#include "store/sql/outbox/writing.hpp"

#include "store/sql/rows.hpp"

namespace postrider::store {

Result<std::vector<EventId>> insert_all(Session& session, std::span<const NewEvent> events,
                                        OutboxIds& ids) {
  std::vector<EventId> made;
  made.reserve(events.size());
  for (const auto& event : events)
    made.push_back(ids.id_of(event));
  if (auto written = session.insert_events(events, made); !written) return written.error();
  return made;
}

Result<std::optional<EventId>> claim_key(Session& session, const IdempotencyKey& key,
                                         const ContentHash& hash, const EventId& id) {
  const auto bind_key = [&](Query& row) -> Query& {
    row.bind(":scope", key.scope).bind(":key", key.key);
    return row.bind_bytes(":content_hash", bytes_of(hash));
  };
  auto claim = session.named("keys_claim");
  const auto claimed = session.inserted_by(bind_key(claim).bind_id(":event_id", id.value()));
  if (!claimed) return claimed.error();
  if (*claimed) return std::optional<EventId>();

  auto earlier = session.named("keys_get");
  if (!bind_key(earlier).next()) {
    return earlier.result() ? missing_after_claim(session) : earlier.result().error();
  }
  if (earlier.text(1) != "same") return key_was_reused(session.origin());
  const auto earlier_id = Uuid::parse(earlier.text(0));
  if (!earlier_id) return earlier_id.error();
  return std::optional(EventId(*earlier_id));
}

Result<EventId> insert_once(Session& session, const NewEvent& event, const IdempotencyKey& key,
                            OutboxIds& ids) {
  const auto id = ids.id_of(event);
  const auto earlier = claim_key(session, key, content_hash(event), id);
  if (!earlier) return earlier.error();
  if (*earlier) return **earlier;
  if (auto written = session.insert_event(event, id); !written) return written.error();
  return id;
}

}  // namespace postrider::store
