#include "store/sql/inbox/inbox_lines.hpp"

#include <algorithm>
#include <cstddef>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "store/sql/inbox/inbox_rows.hpp"
#include "store/sql/rows.hpp"
#include "values/inbox_source.hpp"

namespace postrider::store::inbox {
namespace {

/// Reads two columns: `available_at`, then `received_at`.
bool is_parked_at(const Query& row, int column) {
  return is_parked(row.time(column).value_or(Timestamp()),
                   row.time(column + 1).value_or(Timestamp()));
}

/// Adds the due rows that are first in their lines, and parks the other due rows that it has read.
Result<void> collect_due(Session& session, const InboxScan& request, const std::string& source,
                         InboxScanResult& result) {
  std::vector<std::int64_t> behind;
  {
    auto rows = session.named("inbox_messages_due");
    rows.bind(":consumer", request.consumer).bind(":source", source);
    rows.bind(":halt", std::int64_t{request.halt});
    rows.bind(":limit", static_cast<std::int64_t>(request.limit));
    std::size_t count = 0;
    for (; rows.next(); ++count) {
      if (rows.integer(0) == rows.integer(entry_columns)) {
        result.due.push_back(read_entry(rows));
      } else {
        behind.push_back(rows.integer(0));
      }
    }
    if (auto read = rows.result(); !read) return read;
    result.more = result.more || count >= request.limit;
  }
  if (behind.empty()) return {};
  auto park = session.named("inbox_messages_park");
  return park.bind_list(":ids", behind).bind(":delay_ms", parking_time.count()).run();
}

/// Checks the lines that follow the key `after`, and returns the key at which to go on. The rest
/// of a long line is skipped.
Result<std::string> wake_forgotten(Session& session, const InboxScan& request,
                                   const std::string& source, const std::string& after,
                                   InboxScanResult& result) {
  std::vector<std::string> suspects;
  std::string key;
  bool head_seen = true;
  std::size_t count = 0;
  {
    auto rows = session.named("inbox_messages_lines");
    rows.bind(":consumer", request.consumer).bind(":source", source).bind(":after", after);
    rows.bind(":limit", static_cast<std::int64_t>(request.limit));
    for (; rows.next(); ++count) {
      if (rows.text(0) != key) head_seen = false;
      key = rows.text(0);
      if (head_seen || (!request.halt && rows.text(1) == "failed")) continue;
      head_seen = true;
      if (is_parked_at(rows, 2)) suspects.push_back(key);
    }
    if (auto read = rows.result(); !read) return read.error();
  }
  const bool has_more_rows = count >= request.limit;
  if (has_more_rows && !head_seen) suspects.push_back(key);
  const InboxMessage owner{request.consumer, request.source, {}, {}};
  for (const auto& suspect : suspects) {
    const auto woken =
        wake_line(session, owner, {suspect, InboxPlace::unchecked, request.queue}, request.halt);
    if (!woken) return woken.error();
    result.more = result.more || *woken;
  }
  return has_more_rows ? key : std::string();
}

}  // namespace

Query& bind_message(Query& row, const InboxMessage& identity) {
  row.bind(":consumer", identity.consumer).bind(":message_id", identity.message_id);
  return row.bind_bytes(":content_hash", bytes_of(identity.content_hash));
}

Result<InboxLine> read_line(Session& session, const InboxMessage& identity, const InboxPlace& place,
                            bool halt) {
  const auto queue_source = join_inbox_source(identity.source, place.queue);
  auto rows = session.named("inbox_messages_line");
  bind_message(rows, identity).bind(":source", identity.source).bind(":queue_source", queue_source);
  rows.bind(":ordering_key", place.ordering_key).bind(":halt", std::int64_t{halt});
  InboxLine found;
  while (rows.next()) {
    const auto id = rows.integer(1);
    const auto version = rows.integer(2);
    if (rows.text(0) == "own") {
      found.own_id = id;
    } else if (!found.head_id ||
               std::tie(version, id) < std::tie(found.head_version, *found.head_id)) {
      found.head_id = id;
      found.head_version = version;
      found.head_parked = is_parked_at(rows, 3);
    }
  }
  if (auto read = rows.result(); !read) return read.error();
  return found;
}

Result<void> wake_message(Session& session, std::int64_t id) {
  auto row = session.named("inbox_messages_wake");
  return row.bind(":id", id).bind(":parked_after_ms", parking_time.count() / 2).run();
}

Result<bool> wake_line(Session& session, const InboxMessage& identity, const InboxPlace& place,
                       bool halt) {
  const auto line = read_line(session, identity, place, halt);
  if (!line) return line.error();
  if (!line->head_id || !line->head_parked) return false;
  if (auto woken = wake_message(session, *line->head_id); !woken) return woken.error();
  return session.changes() > 0;
}

// The cursor has one key for each value of `source`, and a line feed after each.
Result<InboxScanResult> scan_lines(Session& session, const InboxScan& request) {
  std::vector<std::string> sources{request.source};
  if (auto own = join_inbox_source(request.source, request.queue); own != request.source)
    sources.push_back(std::move(own));
  InboxScanResult result;
  std::string_view cursor = request.cursor;
  for (const auto& source : sources) {
    const std::string after(cursor.substr(0, cursor.find('\n')));
    cursor.remove_prefix(std::min(cursor.size(), after.size() + 1));
    const auto next = wake_forgotten(session, request, source, after, result);
    if (!next) return next.error();
    result.cursor.append(*next).push_back('\n');
    if (auto read = collect_due(session, request, source, result); !read) return read.error();
  }
  return result;
}

}  // namespace postrider::store::inbox
