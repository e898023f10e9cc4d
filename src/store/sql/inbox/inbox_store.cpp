#include "store/sql/inbox/inbox_store.hpp"

#include "store/sql/inbox/inbox_rows.hpp"
#include "store/sql/rows.hpp"

namespace postrider::store::inbox {
namespace {

/// `identity` must outlive the query.
Query& bind_identity(Query& row, const InboxMessage& identity) {
  row.bind(":consumer", identity.consumer).bind(":source", identity.source);
  row.bind(":message_id", identity.message_id);
  return row.bind_bytes(":content_hash", bytes_of(identity.content_hash));
}

Query& bind_verdict(Query& row, const InboxVerdict& verdict) {
  row.bind(":status", to_string(verdict.status)).bind(":attempts", verdict.attempts);
  return row.bind(":failure_code", verdict.failure_code).bind(":delay_ms", verdict.delay.count());
}

}  // namespace

Result<bool> find_receipt(Session& session, const InboxMessage& message) {
  auto receipt = session.named("inbox_get");
  const auto content = texts_of(bind_identity(receipt, message));
  if (!content) return content.error();
  if (!content->empty() && content->front() != "same") return other_content(session.origin());
  return !content->empty();
}

Result<InboxResult> write_receipt(Session& session, const InboxMessage& message) {
  auto claim = session.named("inbox_claim");
  const auto claimed = session.inserted_by(bind_identity(claim, message));
  if (!claimed) return claimed.error();
  if (*claimed) return InboxResult::processed;
  const auto known = find_receipt(session, message);
  if (!known) return known.error();
  if (!*known) return missing_after_claim(session);
  return InboxResult::duplicate;
}

Result<InboxResult> claim_receipt(Borrowed&& connection, const InboxMessage& message) {
  if (auto checked = connection.check_names(); !checked) return checked.error();
  if (auto checked = check(message); !checked) return checked.error();
  if (auto checked = connection.check_transaction(); !checked) return checked.error();
  return write_receipt(connection, message);
}

Result<InboxLine> SqlInboxStore::line(const InboxMessage& identity, const InboxPlace& place,
                                      bool halt) {
  if (auto open = check_transaction(); !open) return open.error();
  auto rows = session().named("inbox_messages_line");
  bind_identity(rows, identity).bind(":ordering_key", place.ordering_key);
  rows.bind(":halt", std::int64_t{halt});
  InboxLine found;
  while (rows.next()) {
    if (rows.text(0) == "own") {
      found.own_id = rows.integer(1);
    } else {
      found.head_id = rows.integer(1);
      found.head_version = rows.integer(2);
    }
  }
  if (auto read = rows.result(); !read) return read.error();
  return found;
}

Result<std::vector<InboxEntry>> SqlInboxStore::due(std::string_view consumer,
                                                   std::string_view source, bool halt,
                                                   std::size_t limit) {
  if (auto open = check_transaction(); !open) return open.error();
  auto rows = session().named("inbox_messages_due");
  rows.bind(":consumer", consumer).bind(":source", source).bind(":halt", std::int64_t{halt});
  return rows.bind(":limit", static_cast<std::int64_t>(limit)).all(read_entry);
}

Result<void> SqlInboxStore::insert(const InboxMessage& identity, std::string_view type,
                                   const InboxPlace& place, const IncomingMessage& message,
                                   const InboxVerdict& verdict) {
  if (auto open = check_transaction(); !open) return open;
  const auto headers = pack_headers(message.headers);
  const auto kept_place = verdict.leaves_line ? InboxPlace() : place;
  auto row = session().named("inbox_messages_insert");
  bind_identity(row, identity).bind(":type", type).bind_bytes(":partition_key", message.key);
  row.bind(":ordering_key", kept_place.ordering_key).bind(":version", kept_place.version);
  row.bind_bytes(":headers", headers).bind_bytes(":body", message.body);
  return bind_verdict(row, verdict).run();
}

Result<std::optional<StoredMessage>> SqlInboxStore::take(std::int64_t id) {
  if (auto open = check_transaction(); !open) return open.error();
  return read_message(session(), "inbox_messages_take", id);
}

Result<std::optional<InboxEntry>> SqlInboxStore::lock(std::int64_t id) {
  if (auto open = check_transaction(); !open) return open.error();
  return lock_entry(session(), id);
}

Result<void> SqlInboxStore::update(std::int64_t id, int expected_attempts,
                                   const InboxVerdict& verdict) {
  if (auto open = check_transaction(); !open) return open;
  auto row = session().named("inbox_messages_update");
  row.bind(":id", id).bind(":expected_attempts", expected_attempts);
  auto updated = bind_verdict(row, verdict).run();
  if (!updated || !verdict.leaves_line) return updated;
  return change("inbox_messages_leave_line", id);
}

Result<std::optional<std::int64_t>> SqlInboxStore::version(const InboxMessage& identity,
                                                           const InboxPlace& place) {
  if (auto open = check_transaction(); !open) return open.error();
  auto row = session().named("inbox_versions_get");
  row.bind(":consumer", identity.consumer).bind(":source", identity.source);
  return first_integer(row.bind(":ordering_key", place.ordering_key));
}

Result<void> SqlInboxStore::advance_version(const InboxMessage& identity, const InboxPlace& place) {
  if (auto open = check_transaction(); !open) return open;
  return inbox::advance_version(session(), identity.consumer, identity.source, place);
}

Result<void> SqlInboxStore::change(std::string_view statement, std::int64_t id) {
  if (auto open = check_transaction(); !open) return open;
  return session().named(statement).bind(":id", id).run();
}

Error not_connected() {
  return {ErrorCode::unavailable, Disposition::retry,
          "the application could not connect to its database. Check that it is up; the receiver "
          "tries again.",
          "inbox", ""};
}

}  // namespace postrider::store::inbox
