#include "runtime/adoption/unsent_rows.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <utility>
#include <variant>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/adoption/row_event.hpp"
#include "store/adoption/statements.hpp"

namespace postrider::adoption {
namespace {

/// Portable SQL has no arrays, so a list is a fixed number of parameters.
const std::vector<std::string>& list_parameter_names() {
  static const auto& names = *new auto([] {
    std::vector<std::string> all;
    all.reserve(max_batch_rows);
    for (std::size_t i = 0; i < max_batch_rows; ++i)
      all.push_back({':', 'v', static_cast<char>('a' + i / 26), static_cast<char>('a' + i % 26)});
    return all;
  }());
  return names;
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

}  // namespace

std::string list_placeholders(SqlDialect dialect, const std::string& type) {
  auto names = list_parameter_names();
  if (dialect == SqlDialect::postgres) {
    for (auto& name : names)
      name = fmt::format("CAST(CAST({} AS text) AS {})", name, type);
  }
  return fmt::format("({})", fmt::join(names, ", "));
}

std::vector<SqlParameter> list_parameters(const std::vector<SqlValue>& values) {
  std::vector<SqlParameter> parameters;
  for (const auto& name : list_parameter_names())
    parameters.push_back({name.c_str(), values[std::min(parameters.size(), values.size() - 1)]});
  return parameters;
}

// InnoDB locks every row that it scans. A scan of a small table would wait for open inserts.
std::string UnsentRows::table_by_key() const {
  if (table_.dialect() != SqlDialect::mariadb) return row_.from();
  return fmt::format("{} FORCE INDEX ({})", row_.from(), row_.quoted(table_.column("key")->index));
}

// After a burst, PostgreSQL's statistics still say that hardly a row is unsent. If it understood
// the condition, it would read the whole index of unsent rows and not look up the keys.
std::string UnsentRows::and_filter(const std::string& condition) const {
  if (table_.dialect() != SqlDialect::postgres || table_.column("key")->index.empty())
    return "AND " + condition;
  return fmt::format("AND coalesce({}, false)", condition);
}

Result<SqlAnswer> UnsentRows::run_by_key(const char* name, const std::string& head,
                                         const std::vector<std::string>& keys,
                                         const std::string& tail, std::vector<SqlType> columns) {
  std::vector<SqlValue> values;
  values.reserve(keys.size());
  for (const auto& key : keys)
    values.push_back(key_parameter(table_, key));
  return run_built(
      tables_, name,
      fmt::format("{} WHERE {} IN {} {}", head, row_.value("key"),
                  list_placeholders(table_.dialect(), table_.column("key")->type), tail),
      list_parameters(values), std::move(columns));
}

// It reads no content: MySQL would sort that too, and fail on a large JSON value.
Result<std::vector<UnsentRow>> UnsentRows::find(std::size_t limit) {
  if (table_.dialect() == SqlDialect::postgres && !row_.missing_index()) {
    if (auto set = tables_.run("adoption_read_in_order"); !set) return set.error();
  }
  const auto found = run_built(
      tables_, "adopted_find",
      fmt::format("SELECT {}, {} FROM {} WHERE {} ORDER BY {} LIMIT {}", row_.printable("key"),
                  row_.skip_key(), row_.from(), row_.movable(), row_.order(), limit),
      {}, {SqlType::text, SqlType::text});
  if (!found) return found.error();
  std::vector<UnsentRow> rows;
  for (const auto& row : found->rows)
    rows.push_back({string_in(row[0]), string_in(row[1])});
  return rows;
}

Result<void> UnsentRows::lock(std::span<UnsentRow> rows) {
  const bool sqlite = table_.dialect() == SqlDialect::sqlite;
  std::multimap<std::string, UnsentRow*> by_key;
  std::vector<std::string> keys;
  for (auto& row : rows) {
    row.is_ours = sqlite;  // The transaction has locked the whole file.
    by_key.emplace(row.key, &row);
    keys.push_back(row.key);
  }
  const auto describe = [&](bool locking) -> Result<std::size_t> {
    const auto found =
        run_by_key("adopted_lock",
                   fmt::format("SELECT {}, {}, {} FROM {}", row_.printable("key"),
                               row_.ordering_key(), row_.content_size(false), table_by_key()),
                   keys, and_filter(row_.movable()) + (locking ? " FOR UPDATE SKIP LOCKED" : ""),
                   {SqlType::text, SqlType::text, SqlType::integer});
    if (!found) return found.error();
    for (const auto& each : found->rows) {
      for (auto [at, end] = by_key.equal_range(string_in(each[0])); at != end; ++at) {
        auto& row = *at->second;
        row.ordering_key = string_in(each[1]);
        row.bytes = static_cast<std::size_t>(std::get<std::int64_t>(each[2]));
        row.is_unsent = true;
        row.is_ours |= locking;
      }
    }
    return found->rows.size();
  };
  auto described = describe(!sqlite);
  // The aggregates of the rows that others have locked must wait too.
  if (described && *described < rows.size() && !sqlite) described = describe(false);
  if (!described) return described.error();
  return {};
}

Result<std::map<std::string, SqlRow>> UnsentRows::read(const std::vector<std::string>& keys) {
  // Only a row that is alone in its batch can be oversized.
  auto found = run_by_key(
      "adopted_read",
      fmt::format("SELECT {} FROM {}", event_columns(table_, keys.size() == 1), table_by_key()),
      keys, and_filter(row_.movable()), event_column_types());
  if (!found) return found.error();
  std::map<std::string, SqlRow> content;
  for (auto& row : found->rows) {
    auto key = string_in(row[0]);
    content.emplace(std::move(key), std::move(row));
  }
  const auto is_read = [&](const std::string& key) { return content.contains(key); };
  if (found->rows.size() == keys.size() && content.size() == keys.size() &&
      std::ranges::all_of(keys, is_read)) {
    return content;
  }
  return adoption_refused(fmt::format(
      "the column {} does not identify the row: another has the same value, or it is NULL or of "
      "another type. Correct the row's key.",
      table_.column("key")->name));
}

Result<void> UnsentRows::finish(AdoptionMethod method, const std::vector<std::string>& keys) {
  const auto change =
      method == AdoptionMethod::mark
          ? fmt::format("UPDATE {} SET {}", table_by_key(), row_.mark_as_sent())
          : fmt::format("DELETE {}FROM {}", table_.dialect() == SqlDialect::mariadb ? "t " : "",
                        table_by_key());
  const auto done = run_by_key("adopted_finish", change, keys, and_filter(row_.unsent()), {});
  if (!done) return done.error();
  auto changed = done->affected;
  // A row counts as updated even if a trigger has kept its old value. It would be sent for ever.
  if (method == AdoptionMethod::mark && changed == std::ssize(keys)) {
    const auto left = count_unsent(keys);
    if (!left) return left.error();
    changed -= *left;
  }
  if (changed == std::ssize(keys)) return {};
  return adoption_refused(fmt::format(
      "marking {} rows of {} changed {}, so nothing was moved. Check that the key is unique, and "
      "that no trigger or row security policy is in the way.",
      keys.size(), table_.name(), changed));
}

Result<std::int64_t> UnsentRows::count_unsent(const std::vector<std::string>& keys) {
  const auto counted = run_by_key("adopted_unmarked", "SELECT count(*) FROM " + table_by_key(),
                                  keys, and_filter(row_.unsent()), {SqlType::integer});
  if (!counted) return counted.error();
  return std::get<std::int64_t>(counted->rows.at(0).at(0));
}

Result<void> UnsentRows::forget_finished_skips() {
  const auto done = run_built(
      tables_, "adopted_forget",
      fmt::format("DELETE FROM {} WHERE table_name = {} AND row_key NOT IN (SELECT {} FROM {} "
                  "WHERE {})",
                  skips_table, row_.literal(table_.name()), row_.skip_key(), row_.from(),
                  row_.unsent()));
  if (!done) return done.error();
  return {};
}

}  // namespace postrider::adoption
