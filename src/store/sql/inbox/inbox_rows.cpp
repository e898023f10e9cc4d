#include "store/sql/inbox/inbox_rows.hpp"

#include <utility>

#include "store/sql/inbox/inbox_envelope.hpp"
#include "store/sql/inbox/inbox_lines.hpp"
#include "store/sql/inbox/inbox_parts.hpp"
#include "values/inbox_source.hpp"

namespace postrider::store::inbox {
namespace {

InboxEntry with_envelope(InboxEntry entry, const StoredEnvelope& envelope) {
  entry.place.receipt_source = envelope.receipt_source;
  if (envelope.detail_code == entry.failure_code) entry.failure_detail = envelope.detail;
  return entry;
}

IncomingMessage message_from(std::string key, StoredEnvelope envelope, std::string body) {
  IncomingMessage message;
  message.key = std::move(key);
  message.headers = std::move(envelope.headers);
  message.topic = std::move(envelope.topic);
  message.position = std::move(envelope.position);
  message.properties = std::move(envelope.properties);
  message.body = std::move(body);
  return message;
}

}  // namespace

InboxEntry read_entry(const Query& row) {
  const auto stored_under = split_inbox_source(row.text(2));
  const auto available_at = row.time(10).value_or(Timestamp());
  const auto received_at = row.time(11).value_or(Timestamp());
  return {.id = row.integer(0),
          .consumer = row.text(1),
          .source = stored_under.source,
          .message_id = row.text(3),
          .type = row.text(4),
          .place = {row.text(5), row.integer(6), stored_under.queue},
          .status = row.text(7) == "failed" ? InboxStatus::failed : InboxStatus::pending,
          .attempts = static_cast<int>(row.integer(8)),
          .failure_code = row.text(9),
          .available_at = is_parked(available_at, received_at) ? received_at : available_at,
          .received_at = received_at};
}

InboxEntry read_explained_entry(const Query& row) {
  return with_envelope(read_entry(row), unpack_envelope(row.text(entry_columns)));
}

Result<std::optional<InboxEntry>> lock_entry(Session& session, std::int64_t id) {
  return session.named("inbox_messages_lock").bind(":id", id).first(read_entry);
}

Result<std::optional<StoredMessage>> read_message(Session& session, std::string_view statement,
                                                  std::int64_t id) {
  bool in_parts = false;
  auto found = session.named(statement).bind(":id", id).first([&](const Query& row) {
    StoredMessage stored;
    auto envelope = unpack_envelope(row.text(entry_columns + 2));
    in_parts = !envelope.in_parts.empty();
    stored.entry = with_envelope(read_entry(row), envelope);
    stored.error = envelope.error();
    stored.former_key = envelope.former_key;
    stored.version_waived = row.integer(entry_columns) != 0;
    stored.message =
        message_from(row.text(entry_columns + 1), std::move(envelope), row.text(entry_columns + 3));
    return stored;
  });
  if (!found || !*found || !in_parts) return found;
  auto parts = read_parts(session, id);
  if (!parts) return parts.error();
  (*found)->message =
      message_from(std::move(parts->key), unpack_envelope(parts->envelope), std::move(parts->body));
  return found;
}

Result<void> advance_version(Session& session, std::string_view consumer, std::string_view source,
                             const InboxPlace& place) {
  auto row = session.named("inbox_versions_advance");
  row.bind(":consumer", consumer).bind(":source", source);
  return row.bind(":ordering_key", place.ordering_key).bind(":version", place.version).run();
}

}  // namespace postrider::store::inbox
