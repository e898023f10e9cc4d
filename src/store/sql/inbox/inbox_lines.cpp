#include "store/sql/inbox/inbox_lines.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>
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

/// In a backlog, a scan starts at the oldest row that the previous one found, because an old
/// snapshot keeps the index entries of all processed rows in front of it. A row can be committed
/// behind that position, so scans return to the front at this interval.
constexpr std::chrono::seconds scan_front_interval{1};

std::string_view take_cursor_line(std::string_view& cursor) {
  const auto line = cursor.substr(0, cursor.find('\n'));
  cursor.remove_prefix(std::min(cursor.size(), line.size() + 1));
  return line;
}

/// Returns the epoch for an empty line.
template <class Time>
Time take_cursor_time(std::string_view& cursor) {
  const auto line = take_cursor_line(cursor);
  typename Time::rep ticks = 0;
  std::from_chars(line.data(), line.data() + line.size(), ticks);
  return Time(typename Time::duration(ticks));
}

template <class Time>
std::string cursor_line_of(Time time) {
  return std::to_string(time.time_since_epoch().count()) + '\n';
}

/// A scan serves all lines, so it must not wait for the handler of one.
Result<std::vector<std::int64_t>> lock_free_rows(Session& session,
                                                 const std::vector<std::int64_t>& ids) {
  if (ids.empty()) return ids;
  return integers_of(session.named("inbox_messages_lock_free").bind_list(":ids", ids));
}

/// Adds the due rows that are first in their lines, and parks the other due rows that it has read.
/// It starts at `since`, and moves that to the first row.
Result<void> collect_due(Session& session, const InboxScan& request, const std::string& source,
                         Timestamp& since, InboxScanResult& result) {
  std::vector<std::int64_t> behind;
  {
    auto rows = session.named("inbox_messages_due");
    rows.bind(":consumer", request.consumer).bind(":source", source);
    rows.bind(":halt", std::int64_t{request.halt}).bind(":since", since);
    rows.bind(":limit", static_cast<std::int64_t>(request.limit));
    std::size_t count = 0;
    for (; rows.next(); ++count) {
      auto entry = read_entry(rows);
      if (count == 0) since = entry.available_at;
      if (entry.id == rows.integer(entry_columns)) {
        result.due.push_back(std::move(entry));
      } else {
        behind.push_back(rows.integer(0));
      }
    }
    if (auto read = rows.result(); !read) return read;
    result.more = result.more || count >= request.limit;
  }
  const auto parked = lock_free_rows(session, behind);
  if (!parked) return parked.error();
  if (parked->empty()) return {};
  auto park = session.named("inbox_messages_park");
  return park.bind_list(":ids", *parked).bind(":delay_ms", parking_time.count()).run();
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
  const auto head = lock_free_rows(session, {*line->head_id});
  if (!head) return head.error();
  if (head->empty()) return false;
  if (auto woken = wake_message(session, *line->head_id); !woken) return woken.error();
  return session.changes() > 0;
}

// The cursor has a line with a key for each value of `source`. In a backlog, one with the time at
// which to return to the front follows, and then one with a position for each source.
Result<InboxScanResult> scan_lines(Session& session, const InboxScan& request) {
  std::vector<std::string> sources{request.source};
  if (auto own = join_inbox_source(request.source, request.queue); own != request.source)
    sources.push_back(std::move(own));
  InboxScanResult result;
  std::string_view cursor = request.cursor;
  for (const auto& source : sources) {
    const std::string after(take_cursor_line(cursor));
    const auto next = wake_forgotten(session, request, source, after, result);
    if (!next) return next.error();
    result.cursor.append(*next).push_back('\n');
  }
  auto front_at = take_cursor_time<Instant>(cursor);
  const bool from_front = system_clock().steady() >= front_at;
  std::string positions;
  for (const auto& source : sources) {
    auto since = from_front ? Timestamp() : take_cursor_time<Timestamp>(cursor);
    if (auto read = collect_due(session, request, source, since, result); !read)
      return read.error();
    positions += cursor_line_of(since);
  }
  if (from_front) front_at = system_clock().steady() + scan_front_interval;
  if (result.more) result.cursor += cursor_line_of(front_at) + positions;
  return result;
}

}  // namespace postrider::store::inbox
