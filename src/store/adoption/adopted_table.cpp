#include "store/adoption/adopted_table.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <postrider/event.hpp>

#include "base/text.hpp"
#include "base/try.hpp"
#include "base/utf8.hpp"
#include "store/adoption/statements.hpp"

namespace postrider::adoption {
namespace {

/// One call builds them all, and a function of PostgreSQL takes at most 100 arguments.
constexpr std::size_t max_header_fields = 50;

// Names become part of statements. These characters would end a quote there, or be read as a
// parameter or a placeholder.
Result<void> check_plain_name(std::string_view text, std::string_view also_forbidden) {
  if (text.find_first_of(":{}'`\\$") == std::string_view::npos &&
      text.find_first_of(also_forbidden) == std::string_view::npos && !first_control(text)) {
    return {};
  }
  return adoption_refused(fmt::format(
      "\"{}\" has a character that Postrider cannot use in an adopted table: one of :{{}}'`\\${}. "
      "Rename it.",
      clean_text(text, 200), also_forbidden));
}

ColumnKind column_kind_of(std::string_view type) {
  const auto has = [&](std::string_view word) { return type.find(word) != std::string_view::npos; };
  if (type.empty()) return ColumnKind::untyped;
  if (type == "large object") return ColumnKind::large_object;
  if (has("bool") || type == "bit") return ColumnKind::boolean;
  if (has("time") || has("date")) return ColumnKind::time;
  if (has("bytea") || has("blob") || has("binary")) return ColumnKind::bytes;
  if (has("numeric") || has("decimal") || has("double") || has("float")) return ColumnKind::number;
  return has("int") ? ColumnKind::integer : ColumnKind::text;
}

TableColumn column_in(const SqlRow& row) {
  const auto uniqueness = string_in(row[5]);
  return {.name = string_in(row[1]),
          .kind = column_kind_of(string_in(row[2])),
          .type = string_in(row[3]),
          .required = !string_in(row[4]).empty(),
          .primary = uniqueness == "primary",
          .unique = !uniqueness.empty(),
          .counter = string_in(row[7]) == "counter",
          .has_zone = string_in(row[7]) == "instant",
          .index = string_in(row[6]),
          .sorted_by = split_words(string_in(row[10]), ',')};
}

std::string without_quotes(std::string name) {
  std::erase_if(name, [](char c) { return c == '"' || c == '`'; });
  return name;
}

Result<SqlAnswer> read_columns(Tables& tables, const std::string& name) {
  const auto read = [&](const std::string& spelled) {
    return tables.run("adoption_columns", {{":table", spelled}}, std::vector(12, SqlType::text));
  };
  if (tables.dialect() != SqlDialect::postgres) return read(without_quotes(name));
  auto found = read(name);
  if (!found || !found->rows.empty() || name.find('"') != std::string::npos) return found;
  // A shell removes the quotes around a name with capitals, such as Prisma and EF Core create.
  return read(fmt::format("\"{}\"", fmt::join(split_words(name, '.'), "\".\"")));
}

}  // namespace

bool may_hold_uuid(const TableColumn& column) {
  return column.kind == ColumnKind::text || column.kind == ColumnKind::bytes ||
         column.kind == ColumnKind::untyped;
}

Result<AdoptedTable> AdoptedTable::read(Tables& tables, const std::string& name) {
  AdoptedTable table;
  table.dialect_ = tables.dialect();
  const auto found = read_columns(tables, name);
  if (!found) return found.error();
  if (found->rows.empty()) {
    return adoption_refused(
        fmt::format("there is no table {}. {}", clean_text(name, 200),
                    table.dialect_ == SqlDialect::postgres
                        ? "Name it as SQL does, with its schema, and in double quotes if it "
                          "has capitals."
                        : "It must be in the store's database, and visible to this user."),
        ErrorCode::not_found);
  }
  for (const auto& row : found->rows)
    table.columns_.push_back(column_in(row));
  if (std::ranges::count(table.columns_, true, &TableColumn::primary) > 1) {
    for (auto& each : table.columns_) {  // No part of a composite key is unique by itself.
      if (each.primary) each.primary = each.unique = false;
    }
  }
  const auto& first = found->rows.front();
  table.name_ = string_in(first[0]);
  const auto storage = string_in(first[8]);
  const auto trait = string_in(first[9]);
  table.is_on_mysql_ = trait == "mysql";
  if (trait == "sees all") table.row_security_ = RowSecurity::sees_all;
  if (trait == "read only") table.row_security_ = RowSecurity::read_only;
  if (trait == "hides rows") table.row_security_ = RowSecurity::hides_rows;
  table.is_partitioned_ = string_in(first[11]) == "partitioned";
  table.is_partition_ = string_in(first[11]) == "partition";
  if (table.is_partitioned_ && table.dialect_ == SqlDialect::postgres) {
    const auto keys = POSTRIDER_TRY(
        tables.run("adoption_partition_columns", {{":table", table.name_}}, {SqlType::text}));
    for (const auto& row : keys.rows)
      table.partition_columns_.push_back(string_in(row[0]));
  }
  if (table.dialect_ != SqlDialect::mariadb) {
    table.has_storage_order_ = !storage.empty();
  } else if (storage != "InnoDB") {
    return adoption_refused(fmt::format(
        "{} uses the engine {}, which has no transactions. Run ALTER TABLE with ENGINE = InnoDB.",
        table.name_, storage));
  }
  return table;
}

Result<std::vector<ValueSource>> AdoptedTable::sources_in(const ColumnMapping& mapping,
                                                          const std::string& field) const {
  const auto* whole = find_column(mapping.find(field)->second);
  if (whole == nullptr) return parse_sources(mapping, field);
  const bool indirect = field == "payload" && whole->kind == ColumnKind::large_object;
  return std::vector<ValueSource>{
      {indirect ? ValueSource::Kind::large_object : ValueSource::Kind::column, whole->name, ""}};
}

std::vector<std::string> AdoptedTable::lost_fields(const ColumnMapping& mapping) const {
  std::vector<std::string> lost;
  const auto is_lost = [&](const ValueSource& source) {
    return source.kind != ValueSource::Kind::constant && find_column(source.column) == nullptr;
  };
  for (const auto& [field, text] : mapping) {
    // A header is found again once the field `headers` is.
    if (is_setting(field) || text.starts_with("header:")) continue;
    if (const auto all = sources_in(mapping, field); all && std::ranges::any_of(*all, is_lost))
      lost.push_back(field);
  }
  return lost;
}

Result<void> AdoptedTable::map(ColumnMapping mapping) {
  mapping_ = std::move(mapping);
  sources_.clear();
  std::vector<std::string> names;
  for (const auto& each : columns_)
    names.push_back(each.name);
  const auto refused = [&](const std::string& problem) {
    return adoption_refused(
        fmt::format("{} {} Its columns are: {}.", name_, problem, fmt::join(names, ", ")));
  };
  if (dialect_ != SqlDialect::postgres) {
    if (auto plain = check_plain_name(name_, "\""); !plain) return plain;
  }
  for (const auto& [field, text] : mapping_) {
    if (is_setting(field)) continue;
    auto parsed = sources_in(mapping_, field);
    if (!parsed) return parsed.error();
    for (const auto& source : *parsed) {
      if (source.kind == ValueSource::Kind::constant) continue;
      if (auto plain = check_plain_name(source.column, "\",="); !plain) return plain;
      if (find_column(source.column) != nullptr) continue;
      return refused(fmt::format("has no column {}. Correct --map {}=COLUMN.", source.column,
                                 text.starts_with("header:") ? "headers" : field));
    }
    sources_[field] = std::move(parsed).value();
  }
  if (!has("type")) {
    return refused(
        "has no column that is known to hold the event's type. Name it with --map type=COLUMN, "
        "type=header:NAME or type=const:TEXT.");
  }
  if (!has("payload")) {
    return refused(
        "has no column that is known to hold the event's payload. Name it with --map "
        "payload=COLUMN.");
  }
  POSTRIDER_TRY(check_settings());
  POSTRIDER_TRY(check_header_fields());
  return check_sent_column();
}

Result<void> AdoptedTable::check_header_fields() const {
  const auto fields = header_fields();
  if (fields.size() > max_header_fields) {
    return adoption_refused(fmt::format(
        "--map adds {} headers, and the maximum is {}. Put some into a column of JSON headers.",
        fields.size(), max_header_fields));
  }
  for (const auto& field : fields) {
    const auto header = header_name_in(field);
    if (header.size() <= EventLimits{}.name_bytes && !lower_case(header).starts_with("postrider-"))
      continue;
    return adoption_refused(
        fmt::format("the header \"{}\" would not be sent. Choose a name of at most 255 bytes that "
                    "does not begin with postrider-.",
                    clean_text(header, 200)));
  }
  return {};
}

Result<void> AdoptedTable::check_settings() const {
  if (has("filter") != has("filter_value")) {
    return adoption_refused(
        "a filter needs a column and a value. Write, for example, --map "
        "filter=queue_name,filter_value=events.");
  }
  if (has_large_objects() && dialect_ != SqlDialect::postgres)
    return adoption_refused("only PostgreSQL has large objects. Write --map payload=COLUMN.");
  const auto zone = setting("time_zone");
  if (zone.empty() || utc_offset_of(zone)) return {};
  // PostgreSQL would read other forms as POSIX zones, whose sign is the opposite of ISO's.
  if (dialect_ != SqlDialect::sqlite && zone.find('/') != std::string::npos) return {};
  return adoption_refused(
      fmt::format("the time zone \"{}\" is not known. Write UTC or an offset such as +09:00{}.",
                  zone, dialect_ == SqlDialect::sqlite ? "" : ", or a name such as Europe/Berlin"));
}

Result<void> AdoptedTable::check_sent_column() const {
  const auto* sent = column("sent");
  if (has("unsent_value") || has("sent_value")) {
    if (sent != nullptr && has("unsent_value") && has("sent_value") &&
        simplified_name(setting("unsent_value")) != simplified_name(setting("sent_value"))) {
      return {};
    }
    return adoption_refused(
        "a status column needs its name and two different values. Write, for example, --map "
        "sent=status,unsent_value=pending,sent_value=sent.");
  }
  if (sent == nullptr || sent->kind == ColumnKind::integer || sent_is_flag()) return {};
  // SQLite keeps times in text columns.
  const auto simple = simplified_name(sent->name);
  const bool holds_time =
      sent->kind == ColumnKind::time ||
      (dialect_ == SqlDialect::sqlite && (simple.ends_with("at") || simple.ends_with("on") ||
                                          simple.ends_with("utc") || simple.ends_with("date")));
  if (holds_time && !sent->required) return {};
  return adoption_refused(fmt::format(
      "the column {0} of {1} is neither a flag nor a time that may be NULL. If it is a status, add "
      "--map sent={0},unsent_value=VALUE,sent_value=VALUE. To ignore it, add --map sent=.",
      sent->name, name_));
}

Result<void> AdoptedTable::check_movable() const {
  const auto* key = column("key");
  if (key == nullptr || key->kind == ColumnKind::untyped || !(key->required || key->primary) ||
      (dialect_ == SqlDialect::mariadb && key->index.empty())) {
    return adoption_refused(fmt::format(
        "{} has no column that identifies a row. Give it a primary key, or name a unique, indexed "
        "column that is NOT NULL with --map key=COLUMN.",
        name_));
  }
  if (dialect_ == SqlDialect::mariadb &&
      (key->type.starts_with("enum(") || key->type.starts_with("set("))) {
    return adoption_refused(
        fmt::format("the key {} of {} is an ENUM or a SET, which Postrider cannot use. Name "
                    "another unique column with --map key=COLUMN.",
                    key->name, name_));
  }
  if (auto plain = check_plain_name(key->index, ""); !plain) return plain;
  return check_plain_name(key->type, "");
}

const TableColumn* AdoptedTable::find_column(std::string_view name) const {
  const auto found = std::ranges::find(columns_, name, &TableColumn::name);
  return found == columns_.end() ? nullptr : &*found;
}

std::string AdoptedTable::setting(std::string_view field) const {
  const auto found = mapping_.find(field);
  return found == mapping_.end() ? "" : found->second;
}

std::span<const ValueSource> AdoptedTable::sources(std::string_view field) const {
  const auto found = sources_.find(field);
  if (found == sources_.end()) return {};
  return found->second;
}

const TableColumn* AdoptedTable::column(std::string_view field) const {
  const auto all = sources(field);
  if (all.size() != 1 || all.front().kind != ValueSource::Kind::column) return nullptr;
  return find_column(all.front().column);
}

std::vector<std::string> AdoptedTable::header_fields() const {
  std::vector<std::string> fields;
  for (const auto& pair : mapping_) {
    if (!header_name_in(pair.first).empty()) fields.push_back(pair.first);
  }
  return fields;
}

bool AdoptedTable::uses(const TableColumn& column) const {
  return std::ranges::any_of(sources_, [&](const auto& pair) {
    return std::ranges::count(pair.second, column.name, &ValueSource::column) > 0;
  });
}

// The rows of one statement differ only in their places, and each partition has its own.
bool AdoptedTable::has_storage_order() const {
  return has_storage_order_ && scattering_column().empty();
}

std::string AdoptedTable::scattering_column() const {
  const auto shared = {"aggregate_type", "aggregate_id", "created_at", "order", "sent", "filter"};
  for (const auto& each : partition_columns_) {
    if (std::ranges::none_of(shared, [&](const char* field) { return setting(field) == each; }))
      return each;
  }
  return "";
}

bool AdoptedTable::has_time(std::string_view field) const {
  const auto* found = column(field);
  if (found == nullptr) return false;
  if (dialect_ == SqlDialect::sqlite) return true;
  if (found->kind == ColumnKind::integer || found->kind == ColumnKind::number) return true;
  const bool time_of_day = found->type.starts_with("time") && !found->type.starts_with("timestamp");
  return found->kind == ColumnKind::time && !time_of_day;
}

bool AdoptedTable::has_large_objects() const {
  const auto all = sources("payload");
  return !all.empty() && all.front().kind == ValueSource::Kind::large_object;
}

bool AdoptedTable::sent_is_flag() const {
  const auto& sent = *column("sent");
  return sent.kind == ColumnKind::boolean ||
         (sent.kind == ColumnKind::integer && !simplified_name(sent.name).ends_with("at"));
}

std::string AdoptedTable::default_content_type() const {
  const auto* payload = column("payload");
  return payload != nullptr && payload->kind == ColumnKind::bytes ? "application/octet-stream"
                                                                  : "application/json";
}

std::string short_table_name(const std::string& name) {
  return without_quotes(name.substr(name.rfind('.') + 1));
}

std::string row_security_remedy(const AdoptedTable& table) {
  return fmt::format(
      "Give the user BYPASSRLS, or a policy for all rows and no restrictive one: CREATE POLICY "
      "postrider ON {} TO USER_NAME USING (true).",
      table.name());
}

}  // namespace postrider::adoption
