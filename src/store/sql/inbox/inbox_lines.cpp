#include "store/sql/inbox/inbox_lines.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cstddef>
#include <map>
#include <span>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "base/try.hpp"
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

/// Reads the columns `id`, `version`, `available_at` and `received_at`, from the second on.
void keep_earlier_head(const Query& row, InboxLine& line) {
  const auto id = row.integer(1);
  const auto version = row.integer(2);
  if (line.head_id && std::tie(line.head_version, *line.head_id) <= std::tie(version, id)) return;
  line.head_id = id;
  line.head_version = version;
  line.head_parked = is_parked_at(row, 3);
}

std::vector<std::string> sources_of_scan(const InboxScan& request) {
  std::vector<std::string> sources{request.source};
  if (auto own = join_inbox_source(request.source, request.queue); own != request.source)
    sources.push_back(std::move(own));
  return sources;
}

/// The connection is borrowed and queues nothing, so a server gets all keys in one statement.
Result<std::vector<std::int64_t>> find_parked_heads(Session& session, const InboxScan& request,
                                                    const std::vector<std::string>& keys) {
  std::map<std::string, InboxLine> lines;
  for (const auto& source : sources_of_scan(request)) {
    for (auto key = keys.begin(); key != keys.end();) {
      auto rows = session.named("inbox_messages_heads");
      const bool at_once = rows.has(":keys");
      do {
        at_once ? rows.bind_list(":keys", keys) : rows.bind(":ordering_key", *key);
        rows.bind(":consumer", request.consumer).bind(":source", source);
        rows.bind(":halt", std::int64_t{request.halt});
        key = at_once ? keys.end() : key + 1;
      } while (rows.add_to_union() && key != keys.end());
      while (rows.next())
        keep_earlier_head(rows, lines[rows.text(0)]);
      POSTRIDER_TRY(rows.result());
    }
  }
  std::vector<std::int64_t> ids;
  for (const auto& [key, line] : lines) {
    if (line.head_id && line.head_parked) ids.push_back(*line.head_id);
  }
  return ids;
}

Result<void> wake_rows(Session& session, std::span<const std::int64_t> ids) {
  auto rows = session.named("inbox_messages_wake");
  return rows.bind_list(":ids", ids).bind(":parked_after_ms", parking_time.count() / 2).run();
}

/// Returns whether it has woken any.
Result<bool> wake_free_rows(Session& session, const std::vector<std::int64_t>& ids) {
  const auto free = POSTRIDER_TRY(lock_free_rows(session, ids));
  if (free.empty()) return false;
  POSTRIDER_TRY(wake_rows(session, free));
  return session.changes() > 0;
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
  const auto heads = POSTRIDER_TRY(find_parked_heads(session, request, suspects));
  const bool woken = POSTRIDER_TRY(wake_free_rows(session, heads));
  result.more = result.more || woken;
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
  rows.bind(":receipt_source",
            place.receipt_source.empty() ? identity.source : place.receipt_source);
  InboxLine found;
  while (rows.next()) {
    if (rows.text(0) == "own") {
      found.own_id = rows.integer(1);
    } else if (rows.text(0) == "horizon") {
      found.horizon = {rows.integer(1), rows.integer(2)};
    } else {
      keep_earlier_head(rows, found);
    }
  }
  if (auto read = rows.result(); !read) return read.error();
  return found;
}

Result<void> wake_message(Session& session, std::int64_t id) {
  return wake_rows(session, {&id, 1});
}

Result<bool> wake_line(Session& session, const InboxMessage& identity, const InboxPlace& place,
                       bool halt) {
  const auto line = read_line(session, identity, place, halt);
  if (!line) return line.error();
  if (!line->head_id || !line->head_parked) return false;
  return wake_free_rows(session, {*line->head_id});
}

// The cursor has a line with a key for each value of `source`. In a backlog, one with the time at
// which to return to the front follows, and then one with a position for each source.
Result<InboxScanResult> scan_lines(Session& session, const InboxScan& request) {
  const auto sources = sources_of_scan(request);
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
