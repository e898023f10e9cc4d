#include "store/adoption/row_sql.hpp"

#include <algorithm>
#include <cctype>
#include <chrono>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/try.hpp"
#include "store/adoption/statements.hpp"

#include "values/row_id_header.hpp"

namespace postrider::adoption {
namespace {

using SourceKind = ValueSource::Kind;

/// The size of a number tells its unit: seconds, milliseconds, microseconds or nanoseconds since
/// 1970, or the ticks of .NET. The ranges overlap only for dates before 1990.
std::string seconds_of_number(const std::string& number) {
  return fmt::format(
      "CASE WHEN {0} < 1e11 THEN {0} WHEN {0} < 1e14 THEN {0} / 1e3 WHEN {0} < 1e17 THEN {0} / 1e6 "
      "WHEN {0} < 1e18 THEN {0} / 1e7 - 62135596800 ELSE {0} / 1e9 END",
      number);
}

std::string first_with_value(std::vector<std::string> values) {
  if (values.empty()) return "NULL";
  if (values.size() == 1) return values.front();
  for (auto& value : values)
    value = fmt::format("nullif({}, '')", value);
  return fmt::format("coalesce({})", fmt::join(values, ", "));
}

/// A regular expression whose group is the start of the JSON field's value.
std::string json_field_pattern(const std::string& name) {
  std::string pattern = "\"";
  for (const char c : name) {
    if (std::ispunct(static_cast<unsigned char>(c)) != 0) pattern += '\\';
    pattern += c;
  }
  return pattern + R"re("\s*:\s*"?([^",}]*))re";
}

}  // namespace

std::string RowSql::quoted(const std::string& identifier) const {
  if (dialect_ != SqlDialect::postgres) return fmt::format("`{}`", identifier);
  return escaped_postgres_name(fmt::format("\"{}\"", identifier));
}

std::string RowSql::literal(std::string_view text) const {
  return sql_literal(dialect_, text);
}

std::string RowSql::table_name() const {
  return dialect_ == SqlDialect::postgres ? escaped_postgres_name(table_->name())
                                          : quoted(table_->name());
}

std::string RowSql::from() const {
  return fmt::format("{} AS {}", table_name(), row_);
}

std::string RowSql::value(const TableColumn& column) const {
  return fmt::format("{}{}{}", row_, row_.empty() ? "" : ".", quoted(column.name));
}

std::string RowSql::value(std::string_view field) const {
  return column(field) == nullptr ? "NULL" : value(*column(field));
}

std::string RowSql::as_text(const std::string& expression) const {
  return fmt::format("CAST({} AS {})", expression,
                     dialect_ == SqlDialect::mariadb ? "CHAR CHARACTER SET utf8mb4" : "text");
}

std::string RowSql::text(const TableColumn& column) const {
  return column.kind == ColumnKind::bytes ? value(column) : as_text(value(column));
}

std::string RowSql::text(std::string_view field) const {
  if (const auto* plain = column(field)) return text(*plain);
  if (!table_->has(field)) return as_text("NULL");
  std::vector<std::string> values;
  for (const auto& source : table_->sources(field))
    values.push_back(read_source(source, field == "payload" || field == "headers"));
  // A payload without the expected envelope is sent whole, so that nothing of it is lost.
  if (const auto& source = table_->sources(field).front();
      field == "payload" && source.kind == SourceKind::json_field) {
    values.push_back(read_source({SourceKind::column, source.column, ""}, false));
  }
  return first_with_value(std::move(values));
}

std::string RowSql::read_source(const ValueSource& source, bool as_json) const {
  if (source.kind == SourceKind::constant) return as_text(literal(source.text));
  if (source.kind == SourceKind::json_field) return read_json_field(source, as_json);
  const auto& from = *table_->find_column(source.column);
  const bool postgres = dialect_ == SqlDialect::postgres;
  auto whole = postgres && from.kind == ColumnKind::bytes
                   ? fmt::format("convert_from({}, 'UTF8')", value(from))
                   : as_text(value(from));
  if (source.kind == SourceKind::column) return whole;
  if (source.kind == SourceKind::large_object) {
    return fmt::format("coalesce(lo_get({}), convert_to({}, 'UTF8'))", large_object_number(from),
                       whole);
  }
  if (dialect_ == SqlDialect::sqlite)
    return fmt::format("substr({0}, 1, instr({0} || ';', ';') - 1)", whole);
  return fmt::format("{}({}, ';', 1)", postgres ? "split_part" : "substring_index", whole);
}

// The servers decode all strings of a document to read one, and refuse half a surrogate pair, or on
// PostgreSQL a zero character. Escaped backslashes get another spelling first, so that each
// backslash that is left begins an escape.
std::string RowSql::decodable(const std::string& json) const {
  if (dialect_ == SqlDialect::sqlite) return json;
  const bool postgres = dialect_ == SqlDialect::postgres;
  const auto repaired = fmt::format(
      "regexp_replace(replace({}, {}, {}), {}, {}{})", json, literal(R"(\\)"), literal("\\u005c"),
      literal("(?i)\\\\u0000|\\\\ud[89ab]..(?!\\\\ud[c-f])|(?<!\\\\ud[89ab]..)\\\\ud[c-f].."),
      literal("\\\\ufffd"), postgres ? ", 'g'" : "");
  if (postgres) return as_text(repaired);
  return fmt::format("CASE WHEN json_valid({0}) THEN {0} ELSE {1} END", json, as_text(repaired));
}

std::string RowSql::read_json_field(const ValueSource& source, bool as_json) const {
  auto document = read_source({SourceKind::column, source.column, ""}, false);
  if (!as_json) document = decodable(document);  // A payload must not change.
  if (dialect_ == SqlDialect::postgres) {
    return as_text(fmt::format("CAST(nullif({}, '') AS json) {} {}", document,
                               as_json ? "->" : "->>", literal(source.text)));
  }
  const auto path = literal(fmt::format("$.\"{}\"", source.text));
  auto found = fmt::format("json_extract({}, {})", document, path);
  if (dialect_ == SqlDialect::mariadb) {
    if (!as_json) found = fmt::format("nullif(json_unquote({}), 'null')", found);
  } else if (as_json) {
    found = fmt::format("CASE WHEN json_type({}, {}) IS NOT NULL THEN json_quote({}) END", document,
                        path, found);
  }
  return as_text(fmt::format("CASE WHEN json_valid({}) THEN {} END", document, found));
}

// Hibernate also stores these numbers in text columns, beside which there may be ordinary text.
std::string RowSql::large_object_number(const TableColumn& column) const {
  if (column.kind == ColumnKind::large_object) return value(column);
  return fmt::format("CASE WHEN {0} ~ '^[1-3]?[0-9]{{1,9}}$' THEN CAST({0} AS oid) END",
                     as_text(value(column)));
}

std::string RowSql::printable(std::string_view field) const {
  const auto* found = column(field);
  if (found == nullptr || found->kind != ColumnKind::bytes) return text(field);
  if (dialect_ == SqlDialect::postgres) return fmt::format("encode({}, 'hex')", value(field));
  return fmt::format("hex({})", value(field));
}

std::string RowSql::payload_is_large_object() const {
  const auto* payload = column("payload");
  if (dialect_ != SqlDialect::postgres || payload == nullptr ||
      payload->kind == ColumnKind::bytes || payload->type.starts_with("json")) {
    return "";
  }
  return fmt::format(
      "(SELECT l.xmin FROM pg_catalog.pg_largeobject_metadata AS l WHERE l.oid = {}) = {}.xmin",
      large_object_number(*payload), row_);
}

// A trigger runs in the writer's session, whose time zone and date style must not matter.
std::string RowSql::iso_time(const TableColumn& column) const {
  auto time = value(column);
  if (dialect_ == SqlDialect::postgres) {
    if (column.has_zone) time += " AT TIME ZONE 'UTC'";
    return fmt::format("(btrim({}, chr(34)){})", as_text("to_json(" + time + ")"),
                       column.has_zone ? " || 'Z'" : "");
  }
  if (column.has_zone) {
    time = fmt::format(
        "timestampadd(MICROSECOND, unix_timestamp({}) * 1000000, CAST('1970-01-01' AS DATETIME))",
        time);
  }
  return fmt::format("concat(replace({}, ' ', 'T'), '{}')", as_text(time),
                     column.has_zone ? "Z" : "");
}

std::string RowSql::header_value(std::string_view field) const {
  const auto* from = column(field);
  if (from == nullptr) return text(field);
  if (from->kind == ColumnKind::bytes) {  // SQLite's hex() turns NULL into an empty string.
    return as_text(fmt::format("nullif(lower({}), '')", printable(field)));
  }
  if (from->kind == ColumnKind::time && dialect_ != SqlDialect::sqlite) return iso_time(*from);
  if (from->kind != ColumnKind::boolean) return text(field);
  return as_text(
      fmt::format("CASE WHEN {0} THEN 'true' WHEN NOT {0} THEN 'false' END", value(*from)));
}

std::string RowSql::headers() const {
  std::vector<std::string> pairs;
  for (const auto& field : table_->header_fields())
    pairs.push_back(fmt::format("{}, {}", literal(header_name_in(field)), header_value(field)));
  if (pairs.empty()) return text("headers");
  const bool postgres = dialect_ == SqlDialect::postgres;
  const auto* patch = dialect_ == SqlDialect::sqlite ? "json_patch" : "json_merge_patch";
  std::string row_id;
  if (table_->has(row_id_field)) {
    // A function of PostgreSQL has no arguments to spare after 50 headers.
    const auto pair = fmt::format("{}, {}", literal(row_id_header), header_value(row_id_field));
    row_id = postgres ? fmt::format(" || jsonb_build_object({})", pair) : ", " + pair;
  }
  // Both forms leave out the headers that are NULL.
  const auto added = postgres ? fmt::format("jsonb_strip_nulls(jsonb_build_object({}){})",
                                            fmt::join(pairs, ", "), row_id)
                              : fmt::format("{}(json_object(), json_object({}{}))", patch,
                                            fmt::join(pairs, ", "), row_id);
  if (!table_->has("headers")) return as_text(added);
  const auto own = fmt::format(
      "coalesce({}, {})", null_if_no_headers(read_source(table_->sources("headers").front(), true)),
      as_text(literal("{}")));
  // What is not an object stays invalid, and is refused like any such row.
  if (postgres) return as_text(fmt::format("CAST({} AS jsonb) || {}", decodable(own), added));
  return fmt::format(
      "CASE WHEN NOT json_valid({0}) THEN {0} WHEN lower(json_type({0})) <> 'object' THEN {0} "
      "ELSE {1} END",
      own, as_text(fmt::format("{}({}, {})", patch, own, added)));
}

std::string RowSql::ordering_key() const {
  auto key = printable("aggregate_id");
  // PostgreSQL before version 16 cannot ask whether a string is JSON, and fails on one that is not.
  if (dialect_ == SqlDialect::postgres && table_->has("aggregate_id") &&
      column("aggregate_id") == nullptr) {
    std::vector<std::string> values;
    for (const auto& source : table_->sources("aggregate_id")) {
      if (source.kind != SourceKind::json_field) {
        values.push_back(read_source(source, false));
        continue;
      }
      const auto& from = *table_->find_column(source.column);
      values.push_back(fmt::format("substring({} FROM {})",
                                   from.kind == ColumnKind::bytes
                                       ? fmt::format("encode({}, 'escape')", value(from))
                                       : text(from),
                                   literal(json_field_pattern(source.text))));
    }
    key = first_with_value(std::move(values));
  }
  return fmt::format("substr({}, 1, 256)", key);
}

std::string RowSql::size_of(std::string_view field, bool exact) const {
  const auto sources = table_->sources(field);
  if (sources.empty() || sources.front().kind == SourceKind::constant) return "0";
  const auto& from = *table_->find_column(sources.front().column);
  if (dialect_ == SqlDialect::sqlite) return fmt::format("length(CAST({} AS BLOB))", value(from));
  auto size = fmt::format("octet_length({})", text(from));
  if (sources.front().kind == SourceKind::large_object) {
    return fmt::format(
        "coalesce((SELECT lo_lseek64(lo_open(l.oid, 262144), 0, 2) FROM "
        "pg_catalog.pg_largeobject_metadata AS l WHERE l.oid = {}), {})",
        large_object_number(from), size);
  }
  if (exact || dialect_ != SqlDialect::postgres || !from.type.starts_with("json")) return size;
  return fmt::format("CASE WHEN pg_column_size({}) > 1048576 THEN 8388608 ELSE {} END", value(from),
                     size);
}

std::string RowSql::content_size(bool exact) const {
  auto size = fmt::format("{}coalesce({}, 0) + coalesce({}, 0)",
                          dialect_ == SqlDialect::postgres ? "CAST(0 AS bigint) + " : "",
                          size_of("payload", exact), size_of("headers", exact));
  for (const auto& field : table_->header_fields()) {
    // A part of another column would count that whole column again.
    if (column(field) != nullptr) size += fmt::format(" + coalesce({}, 0)", size_of(field, exact));
  }
  return size;
}

// A time without a zone is in the adoption's `time_zone`, and never in the session's.
std::string RowSql::local_seconds(const std::string& time) const {
  const auto zone = table_->setting("time_zone");
  const auto offset = zone.empty() ? 0 : utc_offset_of(zone);
  std::string nominal;
  if (dialect_ == SqlDialect::postgres) {
    nominal = fmt::format("extract(epoch FROM CAST({} AS timestamp){})", time,
                          offset ? "" : " AT TIME ZONE " + literal(zone));
  } else if (dialect_ == SqlDialect::mariadb) {
    nominal = fmt::format(
        "(timestampdiff(MICROSECOND, '1970-01-01', {}) * 0.000001)",
        offset ? time
               : fmt::format("convert_tz({}, {}, {})", time, literal(zone), literal("+00:00")));
  } else {
    nominal = fmt::format("(round((julianday({}) - 2440587.5) * 86400000) / 1000)", time);
  }
  if (offset.value_or(0) == 0) return nominal;
  if (dialect_ != SqlDialect::sqlite) return fmt::format("({} - ({}))", nominal, *offset);
  return fmt::format(
      "({0} - iif({1} GLOB '*[Zz]' OR {1} GLOB '*[+-][0-9][0-9]:[0-9][0-9]', 0, {2}))", nominal,
      time, *offset);
}

std::string RowSql::local_now() const {
  const auto zone = table_->setting("time_zone");
  const auto offset = zone.empty() ? 0 : utc_offset_of(zone);
  if (dialect_ == SqlDialect::sqlite)
    return fmt::format("datetime('now', '{} seconds')", offset.value_or(0));
  if (dialect_ == SqlDialect::postgres) {
    return offset ? fmt::format("now() AT TIME ZONE 'UTC' + make_interval(secs => {})", *offset)
                  : "now() AT TIME ZONE " + literal(zone);
  }
  return offset ? fmt::format("utc_timestamp(6) + INTERVAL {} SECOND", *offset)
                : fmt::format("convert_tz(utc_timestamp(6), {}, {})", literal("+00:00"),
                              literal(zone));
}

std::string RowSql::seconds(std::string_view field) const {
  const bool postgres = dialect_ == SqlDialect::postgres;
  if (!table_->has_time(field)) return postgres ? "CAST(NULL AS numeric)" : "NULL";
  const auto time = value(field);
  if (dialect_ == SqlDialect::sqlite) {  // Any column can hold a date, a Julian day or a count.
    const auto number = fmt::format("CAST({} AS REAL)", time);
    return fmt::format("CASE WHEN {} >= 1e7 THEN {} ELSE {} END", number, seconds_of_number(number),
                       local_seconds(time));
  }
  if (column(field)->kind != ColumnKind::time) return seconds_of_number(time);
  if (!column(field)->has_zone) return local_seconds(time);
  return fmt::format("{}{})", postgres ? "extract(epoch FROM " : "unix_timestamp(", time);
}

std::string RowSql::seconds_now() const {
  if (dialect_ == SqlDialect::postgres) return "extract(epoch FROM now())";
  if (dialect_ == SqlDialect::mariadb) return "unix_timestamp(now(6))";
  return "((julianday('now') - 2440587.5) * 86400)";
}

// This is stored in `outbox_adoption_skips` and hashed into ids, so its form must not change.
std::string RowSql::creation_time() const {
  const auto* created = column("created_at");
  if (created != nullptr && created->kind == ColumnKind::time) {
    if (dialect_ == SqlDialect::postgres)
      return fmt::format("CAST(floor(extract(epoch FROM {})) AS text)", value("created_at"));
    if (created->has_zone) return fmt::format("unix_timestamp({})", value("created_at"));
  }
  return printable("created_at");
}

// The creation time tells a skipped row from a later one with its key, as after TRUNCATE.
std::string RowSql::skip_key() const {
  if (dialect_ == SqlDialect::mariadb)
    return fmt::format("CAST(concat_ws('@', {}, {}) AS BINARY)", printable("key"), creation_time());
  return fmt::format("(coalesce({}, '') || coalesce('@' || {}, ''))", printable("key"),
                     creation_time());
}

std::string RowSql::not_marked() const {
  const auto& found = *column("sent");
  const auto sent = value(found);
  if (table_->has("unsent_value"))
    return fmt::format("{} = {}", sent, literal(table_->setting("unsent_value")));
  if (found.kind != ColumnKind::boolean && found.kind != ColumnKind::integer)
    return sent + " IS NULL";
  const auto cleared = sent + (found.kind == ColumnKind::boolean ? " = false" : " = 0");
  return found.required ? cleared : fmt::format("({} IS NULL OR {})", sent, cleared);
}

std::string RowSql::passes_filter() const {
  // A trigger on PostgreSQL would not find the operator of an extension's type.
  const auto filtered = dialect_ == SqlDialect::postgres ? text("filter") : value("filter");
  return filtered + " = " + literal(table_->setting("filter_value"));
}

std::string RowSql::unsent() const {
  std::vector<std::string> conditions;
  if (table_->has("sent")) conditions.push_back(not_marked());
  if (table_->has("filter")) conditions.push_back(passes_filter());
  return conditions.empty() ? "1 = 1" : fmt::format("{}", fmt::join(conditions, " AND "));
}

std::string RowSql::movable() const {
  const auto skip =
      fmt::format("(SELECT 1 FROM {} AS s WHERE s.table_name = {} AND s.row_key = {})", skips_table,
                  literal(table_->name()), skip_key());
  // MySQL can turn NOT EXISTS into a hash join, after which it has to sort all unsent rows.
  auto condition = unsent() + " AND " +
                   (dialect_ == SqlDialect::mariadb ? skip + " IS NULL" : "NOT EXISTS " + skip);
  if (!table_->has_time("available_at")) return condition;
  return fmt::format("{} AND coalesce({} <= {}, true)", condition, seconds("available_at"),
                     seconds_now());
}

std::string RowSql::created_before(Timestamp time) const {
  return fmt::format("coalesce({} < {}, false)", seconds("created_at"),
                     std::chrono::floor<std::chrono::seconds>(time.time_since_epoch()).count());
}

std::string RowSql::mark_as_sent() const {
  const auto& sent = *column("sent");
  const auto assignment = quoted(sent.name) + " = ";
  if (table_->has("sent_value")) return assignment + literal(table_->setting("sent_value"));
  if (table_->sent_is_flag()) return assignment + (sent.kind == ColumnKind::boolean ? "true" : "1");
  if (sent.kind != ColumnKind::integer)
    return assignment + (sent.has_zone ? "CURRENT_TIMESTAMP(6)" : local_now());
  // An application that counts milliseconds in one column does so in the other.
  const auto* created = column("created_at");
  const bool wide = dialect_ == SqlDialect::sqlite || sent.type.starts_with("bigint");
  const auto factor =
      wide && created != nullptr && created->kind == ColumnKind::integer
          ? fmt::format("CASE WHEN {} >= 1e11 THEN 1000 ELSE 1 END", value(*created))
          : "1";
  return fmt::format("{}round({} * {})", assignment, seconds_now(), factor);
}

std::string_view RowSql::order_field() const {
  if (table_->has("order")) return "order";
  // Keys that each writer takes from a block of its own say nothing about the order.
  const auto* key = column("key");
  const bool has_number = key != nullptr && key->kind == ColumnKind::integer;
  if (has_number && key->counter) return "key";
  if (table_->has("created_at")) return "created_at";
  return has_number ? "key" : "";
}

std::string RowSql::order() const {
  const auto field = order_field();
  const auto* first = column(field);
  if (first != nullptr && (field == "key" || first->unique || first->counter)) return value(*first);
  std::vector<std::string> terms;
  if (first != nullptr) terms.push_back(value(*first));
  if (dialect_ == SqlDialect::postgres) {
    // Rows with the same microsecond are from one transaction, whose savepoints have ids of their
    // own. A row's place comes last, because the space of deleted rows is used again.
    terms.push_back(
        table_->has_time(field) && first->kind == ColumnKind::time
            ? fmt::format(
                  "CASE WHEN {0} = date_trunc('milliseconds', {0}) THEN age(t.xmin) END DESC",
                  value(*first))
            : "age(t.xmin) DESC");
    // One transaction's numbers ascend, even if they come from a block.
    if (const auto* key = column("key"); key != nullptr && key->kind == ColumnKind::integer)
      terms.push_back(value(*key));
    terms.emplace_back("CAST(CAST(t.cmin AS text) AS bigint), t.ctid");
  } else {
    terms.push_back(table_->has_storage_order() ? "t.rowid" : value("key"));
  }
  return fmt::format("{}", fmt::join(terms, ", "));
}

// MySQL cannot index a whole TEXT column.
bool RowSql::can_index_order() const {
  const auto* first = column(order_field());
  return first != nullptr && (dialect_ != SqlDialect::mariadb || first->kind != ColumnKind::text);
}

std::string RowSql::index_definition() const {
  const auto* sent = column("sent");
  const RowSql bare(*table_, "");
  const auto order = bare.value(order_field().empty() ? "key" : order_field());
  if (sent == nullptr) return fmt::format("({})", order);
  if (dialect_ != SqlDialect::mariadb) return fmt::format("({}) WHERE {}", order, bare.unsent());
  const bool needs_order = can_index_order() && !column(order_field())->primary;
  return fmt::format("({}{})", bare.value(*sent), needs_order ? ", " + order : "");
}

std::optional<std::string> RowSql::missing_index() const {
  const auto* sent = column("sent");
  const auto* first = column(order_field());
  const bool is_found = sent == nullptr || !sent->index.empty();
  const bool is_sorted =
      first == nullptr || (sent == nullptr ? first->unique || !first->index.empty()
                                           : std::ranges::count(sent->sorted_by, first->name) > 0);
  if (is_found && (is_sorted || !can_index_order())) return std::nullopt;
  // An index that only finds the rows may have the first name already.
  const auto index =
      quoted(short_table_name(table_->name()) + (is_found ? "_unsent_order" : "_unsent"));
  const bool concurrently = dialect_ == SqlDialect::postgres && !table_->is_partitioned();
  return fmt::format("CREATE INDEX {}{} ON {} {}", concurrently ? "CONCURRENTLY " : "", index,
                     table_name(), index_definition());
}

// PostgreSQL cannot index a partitioned table concurrently. If each partition has the index
// already, the statement for the table only attaches those, and later partitions get it too.
Result<std::vector<std::string>> index_advice(Tables& tables, const AdoptedTable& table) {
  const RowSql row(table);
  std::vector<std::string> statements;
  const auto own = row.missing_index();
  if (!own) return statements;
  if (table.dialect() == SqlDialect::postgres) {
    const auto descendants = POSTRIDER_TRY(
        tables.run("adoption_descendants", {{":table", table.name()}}, {SqlType::text}));
    for (const auto& each : descendants.rows) {
      statements.push_back(fmt::format("CREATE INDEX CONCURRENTLY ON {} {}",
                                       escaped_postgres_name(string_in(each[0])),
                                       row.index_definition()));
    }
  }
  statements.push_back(*own);
  return statements;
}

// PHP encodes an empty map as [].
std::string null_if_no_headers(const std::string& headers) {
  return fmt::format("nullif(nullif(nullif({}, ''), 'null'), '[]')", headers);
}

}  // namespace postrider::adoption
