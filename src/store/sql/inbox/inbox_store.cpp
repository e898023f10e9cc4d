#include "store/sql/inbox/inbox_store.hpp"

#include <postrider/job.hpp>

#include "store/sql/inbox/inbox_envelope.hpp"
#include "store/sql/inbox/inbox_lines.hpp"
#include "store/sql/inbox/inbox_parts.hpp"
#include "store/sql/inbox/inbox_rows.hpp"
#include "store/sql/rows.hpp"
#include "values/inbox_source.hpp"

namespace postrider::store::inbox {
namespace {

/// `identity` must outlive the query.
Query& bind_identity(Query& row, const InboxMessage& identity) {
  return bind_message(row, identity).bind(":source", identity.source);
}

Query& bind_verdict(Query& row, const InboxVerdict& verdict) {
  // With a delay, the verdict is a lease on a message whose turn has come.
  const bool parks = verdict.failure_code == inbox_code::behind && verdict.delay.count() == 0;
  row.bind(":status", to_string(verdict.status)).bind(":attempts", verdict.attempts);
  row.bind(":failure_code", verdict.failure_code);
  return row.bind(":delay_ms", (parks ? parking_time : verdict.delay).count());
}

Result<void> write_detail(Session& session, std::int64_t id, const InboxVerdict& verdict) {
  const auto stored = texts_of(session.named("inbox_messages_get_envelope").bind(":id", id));
  if (!stored) return stored.error();
  if (stored->empty()) return {};
  auto envelope = unpack_envelope(stored->front());
  envelope.detail = verdict.detail;
  envelope.detail_code = verdict.failure_code;
  envelope.set_error(verdict.error);
  if (verdict.leaves_line) {
    const auto entry = lock_entry(session, id);
    if (!entry) return entry.error();
    if (*entry && !(*entry)->place.ordering_key.empty())
      envelope.former_key = (*entry)->place.ordering_key;
  }
  const auto packed = pack_envelope(envelope);
  auto row = session.named("inbox_messages_set_envelope");
  auto written = row.bind(":id", id).bind_bytes(":headers", packed).run();
  // If the headers leave no room for the detail, the failure code has to do.
  return written || needs_parts(session, written.error()) ? Result<void>() : written;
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

Result<InboxLine> SqlInboxStore::line(const InboxMessage& identity, const InboxPlace& place,
                                      bool halt) {
  if (auto open = check_transaction(); !open) return open.error();
  return read_line(session(), identity, place, halt);
}

Result<bool> SqlInboxStore::has_equal_receipt(const InboxMessage& identity) {
  if (auto open = check_transaction(); !open) return open.error();
  auto row = session().named("inbox_messages_equal_receipt");
  const auto found = first_integer(bind_identity(row, identity));
  if (!found) return found.error();
  return found->has_value();
}

Result<std::vector<InboxEntry>> SqlInboxStore::due(std::string_view consumer,
                                                   std::string_view source, bool halt,
                                                   std::size_t limit) {
  const auto found = scan({std::string(consumer), std::string(source), {}, halt, limit, {}});
  if (!found) return found.error();
  return found->due;
}

Result<InboxScanResult> SqlInboxStore::scan(const InboxScan& request) {
  if (auto open = check_transaction(); !open) return open.error();
  return scan_lines(session(), request);
}

Result<void> SqlInboxStore::wake(std::int64_t id) {
  if (auto open = check_transaction(); !open) return open;
  return wake_message(session(), id);
}

Result<void> SqlInboxStore::insert(const InboxMessage& identity, std::string_view type,
                                   const InboxPlace& place, const IncomingMessage& message,
                                   const InboxVerdict& verdict) {
  if (auto open = check_transaction(); !open) return open;
  StoredEnvelope envelope{message.headers,     message.topic,        message.position,
                          message.properties,  place.receipt_source, verdict.detail,
                          verdict.failure_code};
  envelope.set_error(verdict.error);
  if (verdict.leaves_line) envelope.former_key = place.ordering_key;
  const auto headers = pack_envelope(envelope);
  const auto source = join_inbox_source(identity.source, place.queue);
  const auto kept_place = verdict.leaves_line ? InboxPlace() : place;
  const auto insert_row = [&](const MessageBytes<std::string_view>& bytes) {
    auto row = session().named("inbox_messages_insert");
    bind_message(row, identity).bind(":source", source);
    row.bind(":type", type).bind_bytes(":partition_key", bytes.key);
    row.bind(":ordering_key", kept_place.ordering_key).bind(":version", kept_place.version);
    row.bind_bytes(":headers", bytes.envelope).bind_bytes(":body", bytes.body);
    return bind_verdict(row, verdict).run();
  };
  const MessageBytes<std::string_view> whole{message.key, headers, message.body};
  if (auto written = insert_row(whole); written || !needs_parts(session(), written.error()))
    return written;
  StoredEnvelope rest{.receipt_source = place.receipt_source,
                      .detail = verdict.detail,
                      .detail_code = verdict.failure_code,
                      .in_parts = "1",
                      .former_key = envelope.former_key};
  rest.set_error(verdict.error);
  const auto brief = pack_envelope(rest);
  if (auto written = insert_row({"", brief, ""}); !written) return written;
  return write_parts(session(), identity, source, whole);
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
  const auto updated = session().changed_by(bind_verdict(row, verdict));
  if (!updated) return updated.error();
  const bool explains = !verdict.detail.empty() || !verdict.error.empty();
  if (*updated && (explains || verdict.status == InboxStatus::failed)) {
    if (auto written = write_detail(session(), id, verdict); !written) return written;
  }
  return verdict.leaves_line ? change("inbox_messages_leave_line", id) : Result<void>();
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
