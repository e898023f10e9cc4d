#include "features/adoption/row_mover.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <map>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/digest.hpp"
#include "features/adoption/built_statements.hpp"
#include "features/common/statements.hpp"
#include "store/common/headers_codec.hpp"

namespace postrider::maintenance {
namespace {

constexpr std::size_t moved_batch_rows = 200;
/// A batch ends with the row that brings its content to this size.
constexpr std::int64_t moved_batch_bytes = std::int64_t{8} << 20U;

/// Portable SQL has no arrays, so a list is a fixed number of parameters.
const std::vector<std::string>& list_parameter_names() {
  static const auto names = [] {
    std::vector<std::string> all;
    for (std::size_t i = 0; i < moved_batch_rows; ++i)
      all.push_back({':', 'v', static_cast<char>('a' + i / 26), static_cast<char>('a' + i % 26)});
    return all;
  }();
  return names;
}

/// On PostgreSQL, the values are sent as strings and converted to `type`.
std::string list_placeholders(SqlDialect dialect, const std::string& type) {
  auto names = list_parameter_names();
  if (dialect == SqlDialect::postgres) {
    for (auto& name : names)
      name = fmt::format("CAST(CAST({} AS text) AS {})", name, type);
  }
  return fmt::format("({})", fmt::join(names, ", "));
}

/// Requires: 1 to `moved_batch_rows` values. The last one fills the rest of the list.
std::vector<SqlParameter> list_parameters(const std::vector<SqlValue>& values) {
  std::vector<SqlParameter> parameters;
  for (const auto& name : list_parameter_names())
    parameters.push_back({name.c_str(), values[std::min(parameters.size(), values.size() - 1)]});
  return parameters;
}

/// Converts a key from its printable form to the type of its column.
SqlValue key_parameter(const AdoptedTable& table, const std::string& key) {
  const auto kind = table.column("key")->kind;
  if (table.dialect() == SqlDialect::postgres) return kind == ColumnKind::bytes ? "\\x" + key : key;
  if (kind == ColumnKind::bytes) {
    SqlBytes decoded;
    for (std::size_t at = 0; at + 2 <= key.size(); at += 2) {
      unsigned byte = 0;
      std::from_chars(key.data() + at, key.data() + at + 2, byte, 16);
      decoded.bytes += static_cast<char>(byte);
    }
    return decoded;
  }
  std::int64_t number = 0;
  const auto read = std::from_chars(key.data(), key.data() + key.size(), number);
  if (kind == ColumnKind::integer && read.ec == std::errc() && read.ptr == key.data() + key.size())
    return number;
  return key;
}

std::vector<SqlParameter> key_parameters(const AdoptedTable& table,
                                         const std::vector<std::string>& keys) {
  std::vector<SqlValue> values;
  for (const auto& key : keys)
    values.push_back(key_parameter(table, key));
  return list_parameters(values);
}

std::string key_in_list(const AdoptedTable& table) {
  return table.value("key") + " IN " +
         list_placeholders(table.dialect(), table.column("key")->type);
}

// InnoDB locks every row that it scans. A scan of a small table would wait for open inserts.
std::string table_by_key(const AdoptedTable& table) {
  auto aliased = table.sql_name() + " AS t";
  if (table.dialect() != SqlDialect::mariadb) return aliased;
  return fmt::format("{} FORCE INDEX ({})", aliased, table.quoted(table.column("key")->index));
}

std::string content_size(const AdoptedTable& table) {
  const auto size_of = [&](std::string_view field) {
    return table.dialect() == SqlDialect::sqlite
               ? fmt::format("coalesce(length(CAST({} AS BLOB)), 0)", table.value(field))
               : fmt::format("coalesce(octet_length({}), 0)", table.text(field));
  };
  const auto* const widened = table.dialect() == SqlDialect::postgres ? "CAST(0 AS bigint) + " : "";
  return widened + size_of("payload") + " + " + size_of("headers");
}

struct UnsentRow {
  std::string key;
  std::string aggregate_id;
  std::string skip_key;
  bool oversized = false;
};

struct UnsentRows {
  std::vector<UnsentRow> rows;
  bool full = false;
};

/// Reads the next keys from one snapshot and without locks, so that their order is consistent.
Result<UnsentRows> find_unsent_rows(SqlSession& session, const AdoptedTable& table) {
  const auto found =
      run_built(session, "adopted_find",
                fmt::format("SELECT {}, {}, {}, {} FROM {} AS t WHERE {} ORDER BY {} LIMIT {}",
                            table.printable("key"), table.printable("aggregate_id"),
                            content_size(table), table.skip_key(), table.sql_name(),
                            table.movable(), table.order(), moved_batch_rows),
                {}, {SqlType::text, SqlType::text, SqlType::integer, SqlType::text});
  if (!found) return found.error();
  UnsentRows unsent;
  std::int64_t bytes = 0;
  for (const auto& row : found->rows) {
    const auto size = std::get<std::int64_t>(row[2]);
    unsent.rows.push_back({text_of(row[0]), text_of(row[1]), text_of(row[3]),
                           std::cmp_greater(size, EventLimits::most_payload_bytes)});
    bytes += size;
    if (bytes >= moved_batch_bytes) break;
  }
  unsent.full = bytes >= moved_batch_bytes || unsent.rows.size() == moved_batch_rows;
  return unsent;
}

struct RowContent {
  std::string id;
  std::string created_at;
  std::string type;
  std::string payload;
  std::string aggregate_type;
  std::string aggregate_id;
  std::string content_type;
  std::string headers;
};

/// Locks the rows that are still unsent and that nobody else has locked. Returns them by key.
Result<std::map<std::string, RowContent>> lock_unsent_rows(SqlSession& session,
                                                           const AdoptedTable& table,
                                                           const std::vector<UnsentRow>& rows) {
  std::vector<std::string> keys;
  for (const auto& row : rows)
    keys.push_back(row.key);
  const auto bounded = [&](std::string_view field) {
    if (!rows.back().oversized) return table.text(field);  // Only the last row can be that large.
    return fmt::format("CASE WHEN {} <= {} THEN {} END", content_size(table),
                       EventLimits::most_payload_bytes, table.text(field));
  };
  auto found = run_built(
      session, "adopted_lock",
      fmt::format("SELECT {}, {}, {}, {}, {}, {}, {}, {}, {} FROM {} WHERE {} AND {}{}",
                  table.printable("key"), table.printable("id"), table.creation_time(),
                  table.text("type"), bounded("payload"), table.text("aggregate_type"),
                  table.printable("aggregate_id"), table.text("content_type"), bounded("headers"),
                  table_by_key(table), key_in_list(table), table.movable(),
                  table.dialect() == SqlDialect::sqlite ? "" : " FOR UPDATE SKIP LOCKED"),
      key_parameters(table, keys), std::vector(9, SqlType::text));
  if (!found) return found.error();
  std::map<std::string, RowContent> locked;
  for (const auto& row : found->rows) {
    locked[text_of(row[0])] = {text_of(row[1]), text_of(row[2]), text_of(row[3]), text_of(row[4]),
                               text_of(row[5]), text_of(row[6]), text_of(row[7]), text_of(row[8])};
  }
  const bool none_can_be_locked = table.dialect() == SqlDialect::sqlite;
  if (locked.size() != found->rows.size() || (none_can_be_locked && locked.size() != rows.size())) {
    return adoption_refused(fmt::format(
        "the column {} of {} does not identify its rows: it has duplicates, or values of another "
        "type. Release the table, and adopt it again with --map key=COLUMN.",
        table.column("key")->name, table.name()));
  }
  return locked;
}

/// Returns the row's own UUID, or a version 8 UUID that is derived from the row. The content is
/// part of it because a table may use a key again after it was emptied.
EventId event_id_of(const AdoptedTable& table, const std::string& key, const RowContent& row) {
  auto text = row.id;
  if (text.size() == 32) {
    for (const std::size_t at : {8U, 13U, 18U, 23U})
      text.insert(at, 1, '-');
  }
  if (const auto own = Uuid::parse(text)) return EventId(*own);
  const auto hash =
      sha256({table.name(), "\n", key, "\n", row.created_at, "\n", row.type, "\n", row.payload});
  std::array<std::uint8_t, 16> bytes{};
  std::copy_n(hash.begin(), bytes.size(), bytes.begin());
  bytes[6] = static_cast<std::uint8_t>((bytes[6] & 0x0fU) | 0x80U);
  bytes[8] = static_cast<std::uint8_t>((bytes[8] & 0x3fU) | 0x80U);
  return EventId(Uuid(bytes));
}

Result<NewEvent> event_of_row(const AdoptedTable& table, const UnsentRow& unsent, RowContent row) {
  if (unsent.oversized) return adoption_refused("the row is larger than 64 MiB. Make it smaller.");
  NewEvent event;
  event.id = event_id_of(table, unsent.key, row);
  event.type = std::move(row.type);
  event.payload = std::move(row.payload);
  event.content_type = row.content_type.empty() ? table.default_content_type() : row.content_type;
  if (!row.aggregate_id.empty()) {
    event.aggregate =
        Aggregate{row.aggregate_type.empty() ? table.default_aggregate_type() : row.aggregate_type,
                  row.aggregate_id};
  }
  if (!row.headers.empty() && row.headers != "null") {
    auto headers = store::decode_headers(row.headers);
    if (!headers) return headers.error();
    event.headers = std::move(headers).value();
  }
  EventLimits limits;
  limits.payload_bytes = EventLimits::most_payload_bytes;
  if (auto valid = check(event, limits); !valid) return valid.error();
  return event;
}

/// A row whose id is in the outbox already was reset to be sent again, or shares it with another
/// row. It must not be dropped, so it gets a new id.
Result<void> replace_taken_ids(SqlSession& session, std::vector<NewEvent>& events) {
  std::vector<SqlValue> ids;
  for (const auto& event : events)
    ids.emplace_back(event.id.value_or(EventId()).value().to_string());
  const auto found =
      run_built(session, "adopted_ids",
                fmt::format("SELECT {} FROM {{schema}}{{prefix}}outbox_events WHERE id IN {}",
                            session.dialect() == SqlDialect::postgres ? "CAST(id AS text)" : "id",
                            list_placeholders(session.dialect(), "uuid")),
                list_parameters(ids), {SqlType::text});
  if (!found) return found.error();
  std::set<std::string> taken;
  for (const auto& row : found->rows)
    taken.insert(text_of(row[0]));
  for (std::size_t i = 0; i < events.size(); ++i) {
    if (!taken.insert(text_of(ids[i])).second) events[i].id.reset();
  }
  return {};
}

Result<void> finish_rows(SqlSession& session, const AdoptedTable& table, AdoptionMethod method,
                         const std::vector<std::string>& keys) {
  const auto change =
      method == AdoptionMethod::mark
          ? fmt::format("UPDATE {} SET {}", table_by_key(table), table.mark_as_sent())
          : fmt::format("DELETE {}FROM {}", table.dialect() == SqlDialect::mariadb ? "t " : "",
                        table_by_key(table));
  const auto done =
      run_built(session, "adopted_finish",
                fmt::format("{} WHERE {} AND {}", change, key_in_list(table), table.unsent()),
                key_parameters(table, keys));
  if (!done) return done.error();
  if (done->affected == std::ssize(keys)) return {};
  return adoption_refused(fmt::format(
      "marking {} rows of {} changed {}, so nothing was moved. Check that the key is unique, and "
      "that no trigger or row security policy is in the way.",
      keys.size(), table.name(), done->affected));
}

/// Forgets skipped rows that have been sent or deleted, because their keys may be used again.
Result<void> forget_finished_skips(SqlSession& session, const AdoptedTable& table) {
  const auto done = run_built(
      session, "adopted_forget",
      fmt::format("DELETE FROM {{schema}}{{prefix}}outbox_adoption_skips WHERE table_name = '{}' "
                  "AND row_key NOT IN (SELECT {} FROM {} AS t WHERE {})",
                  table.name(), table.skip_key(), table.sql_name(), table.unsent()));
  if (!done) return done.error();
  return {};
}

}  // namespace

Result<MovedBatch> RowMover::move(SagaStore& database, Deadline deadline) {
  auto batch = in_transaction<MovedBatch>(database, deadline,
                                          [&](SqlSession& session) { return move_in(session); });
  if (!batch) table_.reset();
  return batch;
}

Result<MovedBatch> RowMover::move_in(SqlSession& session) {
  if (!table_) {
    auto opened = open_adopted_table(session, record_);
    if (!opened) return opened.error();
    table_ = std::move(opened).value();
  }
  const auto& table = *table_;
  // SQLite uses keys again by default. On other databases, this statement could wait for a writer.
  if (session.dialect() == SqlDialect::sqlite) {
    if (auto done = forget_finished_skips(session, table); !done) return done.error();
  }
  MovedBatch batch;
  const auto unsent = find_unsent_rows(session, table);
  if (!unsent) return unsent.error();
  if (unsent->rows.empty()) return batch;

  const auto turn = run(session, "adoption_lock",
                        {{":table", record_.table},
                         {":method", method_word(record_.method)},
                         {":mapping", record_.mapping}});
  if (!turn) return turn.error();
  if (turn->rows.empty()) return batch;
  if (session.dialect() == SqlDialect::mariadb) {
    if (auto set = run(session, "adoption_skip_ordering"); !set) return set.error();
  }
  auto locked = lock_unsent_rows(session, table, unsent->rows);
  if (!locked) return locked.error();

  std::vector<NewEvent> events;
  std::vector<std::string> keys;
  std::set<std::string> held_aggregates;  // They wait behind a row that somebody has locked.
  for (const auto& row : unsent->rows) {
    const auto content = locked->find(row.key);
    if (content == locked->end() && !row.aggregate_id.empty())
      held_aggregates.insert(row.aggregate_id);
    if (content == locked->end() || held_aggregates.contains(row.aggregate_id)) continue;
    auto event = event_of_row(table, row, std::move(content->second));
    if (event) {
      events.push_back(std::move(event).value());
      keys.push_back(row.key);
      continue;
    }
    const auto& problem = event.error().message;
    batch.invalid.push_back({row.key, problem});
    const auto recorded =
        run(session, "adoption_skip_row",
            {{":table", record_.table}, {":key", row.skip_key}, {":problem", problem}});
    if (!recorded) return recorded.error();
  }
  batch.moved = std::ssize(events);
  batch.more = unsent->full && !(events.empty() && batch.invalid.empty());
  if (events.empty()) return batch;

  if (auto done = replace_taken_ids(session, events); !done) return done.error();
  if (auto done = session.add(events); !done) return done.error();
  if (auto done = finish_rows(session, table, record_.method, keys); !done) return done.error();
  return batch;
}

}  // namespace postrider::maintenance
