#include "store/common/sql_inbox_store.hpp"

namespace postrider::store::inbox {
namespace {

Bytes bytes_of(const ContentHash& hash) {
  return {{reinterpret_cast<const char*>(hash.bytes.data()), hash.bytes.size()}};
}

}  // namespace

Result<InboxLine> SqlInboxStore::line(const InboxMessage& identity, const InboxPlace& place,
                                      bool halt) {
  const auto rows = run_({"inbox_messages_line",
                          {{":consumer", identity.consumer},
                           {":source", identity.source},
                           {":message_id", identity.message_id},
                           {":content_hash", bytes_of(identity.content_hash)},
                           {":ordering_key", place.ordering_key},
                           {":halt", std::int64_t{halt}}},
                          3});
  if (!rows) return rows.error();
  InboxLine found;
  for (const auto& row : *rows) {
    if (row[0] == "own") {
      found.own_id = integer_of(row[1]);
    } else {
      found.head_id = integer_of(row[1]);
      found.head_version = integer_of(row[2]);
    }
  }
  return found;
}

Result<std::vector<InboxEntry>> SqlInboxStore::due(std::string_view consumer,
                                                   std::string_view source, bool halt,
                                                   std::size_t limit) {
  return entries(run_, {"inbox_messages_due",
                        {{":consumer", consumer},
                         {":source", source},
                         {":halt", std::int64_t{halt}},
                         {":limit", static_cast<std::int64_t>(limit)}},
                        entry_columns});
}

Result<void> SqlInboxStore::insert(const InboxMessage& identity, std::string_view type,
                                   const InboxPlace& place, const IncomingMessage& message,
                                   const InboxVerdict& verdict) {
  const auto headers = pack_headers(message.headers);
  const auto kept_place = verdict.leaves_line ? InboxPlace() : place;
  return execute(run_, {"inbox_messages_insert",
                        {{":consumer", identity.consumer},
                         {":source", identity.source},
                         {":message_id", identity.message_id},
                         {":content_hash", bytes_of(identity.content_hash)},
                         {":ordering_key", kept_place.ordering_key},
                         {":version", kept_place.version},
                         {":type", type},
                         {":partition_key", Bytes{message.key}},
                         {":headers", Bytes{headers}},
                         {":body", Bytes{message.body}},
                         {":status", to_string(verdict.status)},
                         {":attempts", verdict.attempts},
                         {":failure_code", verdict.failure_code},
                         {":delay_ms", verdict.delay.count()}}});
}

Result<std::optional<StoredMessage>> SqlInboxStore::take(std::int64_t id) {
  return read_message(run_, "inbox_messages_take", id);
}

Result<std::optional<InboxEntry>> SqlInboxStore::lock(std::int64_t id) {
  return lock_entry(run_, id);
}

Result<void> SqlInboxStore::update(std::int64_t id, int expected_attempts,
                                   const InboxVerdict& verdict) {
  auto updated = execute(run_, {"inbox_messages_update",
                                {{":id", id},
                                 {":expected_attempts", expected_attempts},
                                 {":status", to_string(verdict.status)},
                                 {":attempts", verdict.attempts},
                                 {":failure_code", verdict.failure_code},
                                 {":delay_ms", verdict.delay.count()}}});
  if (!updated || !verdict.leaves_line) return updated;
  return execute(run_, {"inbox_messages_leave_line", {{":id", id}}});
}

Result<void> SqlInboxStore::remove(std::int64_t id) {
  return execute(run_, {"inbox_messages_delete", {{":id", id}}});
}

Result<void> SqlInboxStore::wake(std::int64_t id) {
  return execute(run_, {"inbox_messages_wake", {{":id", id}}});
}

Result<std::optional<std::int64_t>> SqlInboxStore::version(const InboxMessage& identity,
                                                           const InboxPlace& place) {
  const auto rows = run_({"inbox_versions_get",
                          {{":consumer", identity.consumer},
                           {":source", identity.source},
                           {":ordering_key", place.ordering_key}},
                          1});
  if (!rows) return rows.error();
  if (rows->empty()) return std::optional<std::int64_t>();
  return std::optional(integer_of(rows->front()[0]));
}

Result<void> SqlInboxStore::advance_version(const InboxMessage& identity, const InboxPlace& place) {
  return inbox::advance_version(run_, identity.consumer, identity.source, place);
}

Error not_connected() {
  return {ErrorCode::unavailable, Disposition::retry,
          "the application could not connect to its database. Check that it is up; the receiver "
          "tries again.",
          "inbox", ""};
}

}  // namespace postrider::store::inbox
