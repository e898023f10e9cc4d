#include "store/sqlite/outbox/sqlite_due.hpp"

#include <utility>

#include "base/timestamp_text.hpp"
#include "store/sql/rows.hpp"
#include "store_sqlite_sql.hpp"
#include "values/event_bytes.hpp"

namespace postrider::store::sqlite {
namespace {

namespace statements = sql::store_sqlite;

Result<void> append_rows(Query& query, OpenRows& rows) {
  while (query.next())
    rows.push_back(open_row_in(query));
  return query.result();
}

class SqliteOpenRows final : public OpenRowReader {
 public:
  explicit SqliteOpenRows(SqliteConnection& connection) : connection_(connection) {}

  Result<std::vector<OpenRows>> by_time(std::span<const TimeRange> ranges) override {
    std::vector<OpenRows> found;
    for (const auto& range : ranges) {
      auto query = connection_.query(statements::lines_by_time);
      const auto after_time = range.after.is_front() ? "" : timestamp_text(range.after.at);
      query.bind(":route", range.route).bind(":after_time", after_time);
      query.bind(":after_seq", range.after.seq).bind(":until", range.until);
      query.bind(":limit", static_cast<std::int64_t>(range.limit));
      if (auto read = append_rows(query, found.emplace_back()); !read) return read.error();
    }
    return found;
  }

  Result<OpenRows> of_keys(const std::string& route, std::span<const std::string> keys,
                           std::size_t per_key) override {
    OpenRows rows;
    for (const auto& key : keys) {
      auto query = of_route(statements::lines_of_keys, route, per_key);
      if (auto read = append_rows(query.bind(":key", key), rows); !read) return read.error();
    }
    return rows;
  }

  Result<OpenRows> of_ids(std::span<const std::string> ids) override {
    OpenRows rows;
    for (const auto& id : ids) {
      auto query = connection_.query(statements::lines_of_ids);
      if (auto read = append_rows(query.bind(":id", id), rows); !read) return read.error();
    }
    return rows;
  }

  Result<OpenRows> after_key(const std::string& route, const std::string& key,
                             std::size_t limit) override {
    return of_route(statements::lines_after_key, route, limit).bind(":key", key).all(&open_row_in);
  }

  Result<OpenRows> without_key(const std::string& route, std::int64_t after_seq,
                               std::size_t limit) override {
    auto query = of_route(statements::lines_without_key, route, limit);
    return query.bind(":after_seq", after_seq).all(&open_row_in);
  }

 private:
  SqliteQuery of_route(std::string_view statement, const std::string& route, std::size_t limit) {
    auto query = connection_.query(statement);
    query.bind(":route", route).bind(":limit", static_cast<std::int64_t>(limit));
    return query;
  }

  SqliteConnection& connection_;
};

Result<DueDelivery> read_delivery(SqliteConnection& connection, const OpenRow& open) {
  auto row = connection.query(statements::deliveries_get);
  if (!row.bind(":id", open.id).next()) {
    if (auto read = row.result(); !read) return read.error();
    return Error{ErrorCode::storage_failed, Disposition::stop,
                 "an index refers to a row of outbox_deliveries that does not exist. Run PRAGMA "
                 "integrity_check, and restore the file if it reports errors.",
                 "sqlite", ""};
  }
  auto read = read_delivery_columns(row);
  DueDelivery due;
  due.delivery = std::move(read.delivery);
  due.partition = only_partition;
  due.overdue = open.status == DeliveryStatus::dispatched;
  due.malformed = std::move(read.malformed);
  return due;
}

Result<DueBatch> read_batch(SqliteConnection& connection, const DueRows& found,
                            std::size_t max_bytes) {
  DueBatch batch{{}, found.more, found.next_in};
  std::size_t bytes = 0;
  ReadEvent read;  // One event may go by several routes.
  for (const auto& open : found.rows) {
    auto due = read_delivery(connection, open);
    if (!due) return due.error();
    if (!read.event || read.event->seq != Seq(open.seq)) {
      auto next = event_by_seq(connection, Seq(open.seq));
      if (!next) return next.error();
      read = std::move(next).value();
    }
    // Other programs open the file with foreign keys off unless they ask for them.
    if (!read.event || read.event->id != due->delivery.event_id) {
      set_event_missing(*due);
    } else {
      due->event = read.event;
      if (!read.malformed.empty()) due->malformed = read.malformed;
      bytes += content_bytes(*read.event);
    }
    if (!batch.deliveries.empty() && bytes > max_bytes) {
      batch.more = true;
      break;
    }
    batch.deliveries.push_back(std::move(due).value());
  }
  // What did not fit is due already.
  if (batch.more) batch.next_in = milliseconds::zero();
  return batch;
}

}  // namespace

Result<DueBatch> read_due(SqliteConnection& connection, DueFinder& finder,
                          const DueRequest& request, Timestamp now) {
  auto start = connection.query(statements::lines_start);
  const auto version = first_integer(start);
  if (!version) return version.error();
  SqliteOpenRows reader(connection);
  const auto found = finder.find(reader, request, {now, version->value_or(0)});
  if (!found) return found.error();
  return read_batch(connection, *found, request.bytes);
}

}  // namespace postrider::store::sqlite
