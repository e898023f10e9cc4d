#include "store/mariadb/outbox/mariadb_open_rows.hpp"

#include <algorithm>
#include <iterator>
#include <tuple>
#include <utility>

#include "store/common/strings_codec.hpp"
#include "store/sql/rows.hpp"
#include "store_mariadb_sql.hpp"

namespace postrider::store::mariadb {
namespace {

namespace statements = sql::store_mariadb;

constexpr int open_slot_column = open_row_columns;
/// Up to here, a SELECT for each place in the lines is cheaper than one for each line.
constexpr std::size_t max_places = 8;
/// The server's work for a UNION grows faster than its number of parts.
constexpr std::size_t max_union_parts = 32;

bool is_due_earlier(const OpenRow& left, const OpenRow& right) {
  return std::tie(left.due_at, left.id) < std::tie(right.due_at, right.id);
}

bool is_in_range(const OpenRow& row, const TimeRange& range) {
  return std::tie(row.due_at, row.id) > std::tie(range.after.at, range.after.id) &&
         row.due_at <= range.until;
}

}  // namespace

OpenRow MariadbOpenRows::open_row(const Query& row) const {
  auto open = open_row_in(row);
  const auto slot = static_cast<int>(row.integer(open_slot_column));
  open.partition = Partition(slot % connection_.partitions());
  return open;
}

Result<OpenRows> MariadbOpenRows::all_of(Query& rows) const {
  return rows.all([this](const Query& row) { return open_row(row); });
}

Result<void> MariadbOpenRows::add_dispatched(std::span<const TimeRange> ranges,
                                             std::vector<OpenRows>& found) {
  std::vector<std::string> routes;
  std::ranges::transform(ranges, std::back_inserter(routes), &TimeRange::route);
  auto rows = connection_.query(statements::lines_dispatched);
  rows.bind_list(":routes", routes);
  while (rows.next()) {
    const auto row = open_row(rows);
    const auto route = rows.text(open_slot_column + 1);
    for (std::size_t i = 0; i < ranges.size(); ++i) {
      if (ranges[i].route == route && is_in_range(row, ranges[i])) found[i].push_back(row);
    }
  }
  return rows.result();
}

Result<std::vector<OpenRows>> MariadbOpenRows::by_time(std::span<const TimeRange> ranges) {
  std::vector<OpenRows> found(ranges.size());
  for (std::size_t first = 0; first < ranges.size(); first += max_union_parts) {
    auto rows = connection_.query(statements::lines_by_time);
    for (auto i = first; i < std::min(first + max_union_parts, ranges.size()); ++i) {
      const auto& after = ranges[i].after;
      rows.bind(":number", static_cast<std::int64_t>(i)).bind(":route", ranges[i].route);
      rows.bind(":after_time", after.is_front() ? "1000-01-01" : datetime_text(after.at));
      rows.bind(":after_id", after.id).bind(":until", ranges[i].until);
      rows.bind(":limit", static_cast<std::int64_t>(ranges[i].limit)).end_part();
    }
    while (rows.next()) {
      const auto number = static_cast<std::size_t>(rows.integer(open_slot_column + 1));
      found.at(number).push_back(open_row(rows));
    }
    if (auto read = rows.result(); !read) return read.error();
  }
  if (auto added = add_dispatched(ranges, found); !added) return added.error();
  for (std::size_t i = 0; i < ranges.size(); ++i) {
    std::ranges::sort(found[i], is_due_earlier);
    found[i].resize(std::min(found[i].size(), ranges[i].limit));
  }
  return found;
}

MariadbQuery MariadbOpenRows::first_places(std::size_t places, const std::string& route,
                                           std::span<const std::string> keys) {
  auto rows = connection_.query(statements::lines_at_place);
  const auto key_list = encode_strings(keys);
  for (std::size_t place = 0; place < places; ++place) {
    rows.bind(":route", encode_strings({&route, 1})).bind(":keys", key_list);
    rows.bind(":place", static_cast<std::int64_t>(place)).end_part();
  }
  return rows;
}

Result<OpenRows> MariadbOpenRows::of_keys(const std::string& route,
                                          std::span<const std::string> keys, std::size_t per_key) {
  if (per_key <= max_places) {
    std::vector<std::string> ids;
    auto rows = first_places(per_key, route, keys);
    while (rows.next()) {
      if (!rows.is_null(1)) ids.push_back(rows.text(1));
    }
    if (auto read = rows.result(); !read) return read.error();
    return of_ids(ids);
  }
  OpenRows found;
  for (std::size_t first = 0; first < keys.size(); first += max_union_parts) {
    auto rows = connection_.query(statements::lines_of_keys);
    for (const auto& key : keys.subspan(first, std::min(max_union_parts, keys.size() - first))) {
      rows.bind(":route", route).bind(":key", key);
      rows.bind(":limit", static_cast<std::int64_t>(per_key)).end_part();
    }
    while (rows.next())
      found.push_back(open_row(rows));
    if (auto read = rows.result(); !read) return read.error();
  }
  return found;
}

Result<OpenRows> MariadbOpenRows::of_ids(std::span<const std::string> ids) {
  if (ids.empty()) return OpenRows();
  return all_of(connection_.query(statements::lines_of_ids).bind_list(":ids", ids));
}

Result<OpenRows> MariadbOpenRows::after_key(const std::string& route, const std::string& key,
                                            std::size_t limit) {
  auto rows = connection_.query(statements::lines_after_key);
  rows.bind(":route", route).bind(":key", key);
  return all_of(rows.bind(":limit", static_cast<std::int64_t>(limit)));
}

Result<OpenRows> MariadbOpenRows::without_key(const std::string& route, std::int64_t after_seq,
                                              std::size_t limit) {
  auto rows = connection_.query(statements::lines_without_key);
  rows.bind(":route", route).bind(":after_seq", after_seq);
  return all_of(rows.bind(":limit", static_cast<std::int64_t>(limit)));
}

MariadbQuery MariadbOpenRows::blocked_route_after(const std::string& route) {
  auto row = connection_.query(statements::lines_next_route);
  row.bind(":after", route);
  return row;
}

Result<std::vector<OpenHead>> MariadbOpenRows::open_heads(const HeadKeys& keys) {
  return open_heads(keys, blocked_route_after(""));
}

Result<std::vector<OpenHead>> MariadbOpenRows::open_heads(const HeadKeys& keys,
                                                          MariadbQuery next_route) {
  std::vector<OpenHead> heads;
  for (std::string route;; next_route = blocked_route_after(route)) {
    const auto next = texts_of(next_route);
    if (!next) return next.error();
    if (next->empty()) break;
    route = next->front();

    auto range = connection_.query(statements::lines_key_range);
    if (!range.bind(":route", route).next()) return range.result().error();
    std::vector<std::string> blocked;
    std::ranges::copy_if(keys.keys(), std::back_inserter(blocked),
                         [lowest = range.text(0), highest = range.text(1)](const std::string& key) {
                           return key >= lowest && key <= highest;
                         });
    if (blocked.empty()) continue;
    auto rows = first_places(1, route, blocked);
    while (rows.next()) {
      if (!rows.is_null(1)) heads.push_back({route, rows.text(0)});
    }
    if (auto read = rows.result(); !read) return read.error();
  }
  std::ranges::sort(heads);
  return heads;
}

}  // namespace postrider::store::mariadb
