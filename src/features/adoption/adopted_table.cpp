#include "features/adoption/adopted_table.hpp"

#include <algorithm>
#include <cctype>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/utf8.hpp"
#include "features/common/statements.hpp"

namespace postrider::maintenance {
namespace {

/// A field, and the usual names of its column, best first, in lower case and without underscores.
struct MappedField {
  std::string_view name;
  std::string_view usual_columns;
};

constexpr MappedField mapped_fields[] = {
    {"key", "id"},
    {"id", "eventid messageid uuid id"},
    {"type", "eventtype type eventname messagetype topic routingkey subject name event"},
    {"payload", "payload eventpayload eventdata data body content message"},
    {"aggregate_type", "aggregatetype entitytype"},
    {"aggregate_id", "aggregateid entityid partitionkey messagekey orderingkey"},
    {"headers", "headers"},
    {"content_type", "contenttype"},
    {"created_at",
     "createdat insertedat occurredat occurredon occurredonutc createdon created timestamp"},
    {"available_at", "availableat scheduledat"},
    {"order", "seq sequence sequencenumber position"},
    {"sent",
     "publishedat sentat processedat dispatchedat deliveredat relayedat processedon processedonutc "
     "published sent processed dispatched delivered ispublished issent isprocessed"},
    {"unsent_value", ""},
    {"sent_value", ""},
};

std::vector<std::string> split_words(std::string_view text, char separator) {
  std::vector<std::string> words;
  while (!text.empty()) {
    auto word = text.substr(0, text.find(separator));
    text.remove_prefix(std::min(text.size(), word.size() + 1));
    word.remove_prefix(std::min(word.size(), word.find_first_not_of(' ')));
    word = word.substr(0, word.find_last_not_of(' ') + 1);
    if (!word.empty()) words.emplace_back(word);
  }
  return words;
}

std::string simplified_name(std::string_view name) {
  std::string simple;
  for (const char c : name) {
    if (c != '_') simple += static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  }
  return simple;
}

// Names and values become part of statements. These characters would end a quote there, or be read
// as a parameter or a placeholder.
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
  if (has("bool") || type == "bit") return ColumnKind::boolean;
  if (has("time") || has("date")) return ColumnKind::time;
  if (has("bytea") || has("blob") || has("binary")) return ColumnKind::bytes;
  return has("int") ? ColumnKind::integer : ColumnKind::text;
}

std::string without_quotes(std::string name) {
  std::erase_if(name, [](char c) { return c == '"' || c == '`'; });
  return name;
}

}  // namespace

Error adoption_refused(std::string message, ErrorCode code) {
  return {code, Disposition::reject, std::move(message), "adopt", ""};
}

Result<ColumnMapping> parse_mapping(std::string_view text) {
  ColumnMapping mapping;
  for (const auto& pair : split_words(text, ',')) {
    const auto parts = split_words(pair, '=');
    const bool known = !parts.empty() && std::ranges::any_of(mapped_fields, [&](const auto& field) {
      return field.name == parts.front();
    });
    if (!known || parts.size() > 2 || pair.find('=') == std::string::npos) {
      std::vector<std::string_view> names;
      for (const auto& field : mapped_fields)
        names.push_back(field.name);
      return adoption_refused(
          fmt::format("--map does not understand \"{}\". Write FIELD=COLUMN, with one of: {}.",
                      clean_text(pair, 200), fmt::join(names, ", ")));
    }
    mapping[parts.front()] = parts.size() == 2 ? parts.back() : "";
  }
  return mapping;
}

std::string mapping_text(const ColumnMapping& mapping) {
  std::vector<std::string> pairs;
  for (const auto& field : mapped_fields) {
    if (const auto found = mapping.find(field.name); found != mapping.end())
      pairs.push_back(found->first + "=" + found->second);
  }
  return fmt::format("{}", fmt::join(pairs, ","));
}

Result<AdoptedTable> AdoptedTable::read(SqlSession& session, const std::string& name) {
  AdoptedTable table;
  table.dialect_ = session.dialect();
  const bool postgres = table.dialect_ == SqlDialect::postgres;
  const auto found =
      run(session, "adoption_columns", {{":table", postgres ? name : without_quotes(name)}},
          std::vector(8, SqlType::text));
  if (!found) return found.error();
  if (found->rows.empty()) {
    return adoption_refused(
        fmt::format("there is no table {}. {}", clean_text(name, 200),
                    postgres ? "Name it as SQL does, with its schema, and in double quotes if it "
                               "has capitals."
                             : "It must be in the store's database, and visible to this user."),
        ErrorCode::not_found);
  }
  for (const auto& row : found->rows) {
    const auto uniqueness = text_of(row[5]);
    table.columns_.push_back({text_of(row[1]), column_kind_of(text_of(row[2])), text_of(row[3]),
                              !text_of(row[4]).empty(), uniqueness == "primary",
                              !uniqueness.empty(), text_of(row[6])});
  }
  if (std::ranges::count(table.columns_, true, &TableColumn::primary) > 1) {
    for (auto& each : table.columns_) {  // No part of a composite key is unique by itself.
      if (each.primary) each.primary = each.unique = false;
    }
  }
  table.name_ = text_of(found->rows.front()[0]);
  const auto storage = text_of(found->rows.front()[7]);
  if (table.dialect_ != SqlDialect::mariadb) {
    table.storage_order_ = storage;
  } else if (storage != "InnoDB") {
    return adoption_refused(fmt::format(
        "{} uses the engine {}, which has no transactions. Run ALTER TABLE with ENGINE = InnoDB.",
        table.name_, storage));
  }
  return table;
}

ColumnMapping AdoptedTable::recognize(ColumnMapping given) const {
  const auto primary = std::ranges::find(columns_, true, &TableColumn::primary);
  if (primary != columns_.end()) given.emplace("key", primary->name);
  const auto fits = [&](std::string_view field, const TableColumn& each) {
    if (field == "key") return true;
    if (field == "id") return each.unique || simplified_name(each.name) == "id";
    if (field == "order" && (each.kind != ColumnKind::integer || !each.unique)) return false;
    return std::ranges::none_of(given, [&](const auto& pair) { return pair.second == each.name; });
  };
  for (const auto& field : mapped_fields) {
    for (const auto& usual : split_words(field.usual_columns, ' ')) {
      for (const auto& each : columns_) {
        if (simplified_name(each.name) == usual && fits(field.name, each))
          given.emplace(field.name, each.name);
      }
    }
  }
  if (const auto key = given.find("key"); key != given.end()) given.emplace("id", key->second);
  std::erase_if(given, [](const auto& pair) { return pair.second.empty(); });
  return given;
}

Result<void> AdoptedTable::map(ColumnMapping mapping) {
  mapping_ = std::move(mapping);
  std::vector<std::string> names;
  for (const auto& each : columns_)
    names.push_back(each.name);
  const auto refused = [&](const std::string& problem) {
    return adoption_refused(
        fmt::format("{} {} Its columns are: {}.", name_, problem, fmt::join(names, ", ")));
  };
  if (auto plain = check_plain_name(name_, dialect_ == SqlDialect::postgres ? "" : "\""); !plain)
    return plain;
  for (const auto& [field, target] : mapping_) {
    if (auto plain = check_plain_name(target, "\",="); !plain) return plain;
    if (!field.ends_with("_value") && find_column(target) == nullptr)
      return refused(fmt::format("has no column {}. Correct --map {}=COLUMN.", target, field));
  }
  for (const auto* field : {"type", "payload"}) {
    if (column(field) == nullptr) {
      return refused(fmt::format(
          "has no column that is known to hold the event's {0}. Name it with --map {0}=COLUMN.",
          field));
    }
  }
  return check_sent_column();
}

Result<void> AdoptedTable::check_sent_column() const {
  const auto* sent = column("sent");
  const auto unsent_value = mapping_.find("unsent_value");
  const auto sent_value = mapping_.find("sent_value");
  if (unsent_value != mapping_.end() || sent_value != mapping_.end()) {
    if (sent != nullptr && unsent_value != mapping_.end() && sent_value != mapping_.end() &&
        simplified_name(unsent_value->second) != simplified_name(sent_value->second)) {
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
      (dialect_ == SqlDialect::sqlite &&
       (simple.ends_with("at") || simple.ends_with("on") || simple.ends_with("utc")));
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
  if (auto plain = check_plain_name(key->index, ""); !plain) return plain;
  return check_plain_name(key->type, "");
}

const TableColumn* AdoptedTable::find_column(std::string_view name) const {
  const auto found = std::ranges::find(columns_, name, &TableColumn::name);
  return found == columns_.end() ? nullptr : &*found;
}

const TableColumn* AdoptedTable::column(std::string_view field) const {
  const auto found = mapping_.find(field);
  return found == mapping_.end() ? nullptr : find_column(found->second);
}

std::string AdoptedTable::default_aggregate_type() const {
  return without_quotes(name_.substr(name_.rfind('.') + 1));
}

std::string AdoptedTable::default_content_type() const {
  return column("payload")->kind == ColumnKind::bytes ? "application/octet-stream"
                                                      : "application/json";
}

std::string AdoptedTable::quoted(const std::string& identifier) const {
  return fmt::format("{0}{1}{0}", dialect_ == SqlDialect::postgres ? '"' : '`', identifier);
}

std::string AdoptedTable::sql_name() const {
  return dialect_ == SqlDialect::postgres ? name_ : quoted(name_);
}

std::string AdoptedTable::value(std::string_view field, std::string_view row) const {
  const auto* found = column(field);
  if (found == nullptr) return "NULL";
  return fmt::format("{}{}{}", row, row.empty() ? "" : ".", quoted(found->name));
}

std::string AdoptedTable::text(std::string_view field, std::string_view row) const {
  const auto* found = column(field);
  if (found != nullptr && found->kind == ColumnKind::bytes) return value(field, row);
  return fmt::format("CAST({} AS {})", value(field, row),
                     dialect_ == SqlDialect::mariadb ? "CHAR CHARACTER SET utf8mb4" : "text");
}

std::string AdoptedTable::printable(std::string_view field, std::string_view row) const {
  const auto* found = column(field);
  if (found == nullptr || found->kind != ColumnKind::bytes) return text(field, row);
  if (dialect_ == SqlDialect::postgres) return fmt::format("encode({}, 'hex')", value(field, row));
  return fmt::format("hex({})", value(field, row));
}

std::string AdoptedTable::creation_time() const {
  const auto* created = column("created_at");
  if (created != nullptr && created->kind == ColumnKind::time) {
    if (dialect_ == SqlDialect::postgres)
      return fmt::format("CAST(floor(extract(epoch FROM {})) AS text)", value("created_at"));
    if (dialect_ == SqlDialect::mariadb && created->type.starts_with("timestamp"))
      return fmt::format("unix_timestamp({})", value("created_at"));
  }
  return printable("created_at");
}

// The creation time tells a skipped row from a later one with its key, as after TRUNCATE.
std::string AdoptedTable::skip_key() const {
  if (dialect_ == SqlDialect::mariadb)
    return fmt::format("CAST(concat_ws('@', {}, {}) AS BINARY)", printable("key"), creation_time());
  return fmt::format("({} || coalesce('@' || {}, ''))", printable("key"), creation_time());
}

// An integer column is a flag unless its name suggests a time, as `published_at` does.
bool AdoptedTable::sent_is_flag() const {
  const auto& sent = *column("sent");
  return sent.kind == ColumnKind::boolean ||
         (sent.kind == ColumnKind::integer && !simplified_name(sent.name).ends_with("at"));
}

std::string AdoptedTable::unsent(std::string_view row) const {
  const auto* found = column("sent");
  if (found == nullptr) return "1 = 1";
  const auto sent = value("sent", row);
  if (const auto status = mapping_.find("unsent_value"); status != mapping_.end())
    return fmt::format("{} = '{}'", sent, status->second);
  if (found->kind != ColumnKind::boolean && found->kind != ColumnKind::integer)
    return sent + " IS NULL";
  const auto cleared = sent + (found->kind == ColumnKind::boolean ? " = false" : " = 0");
  return found->required ? cleared : fmt::format("({} IS NULL OR {})", sent, cleared);
}

std::string AdoptedTable::movable() const {
  auto condition = fmt::format(
      "{} AND NOT EXISTS (SELECT 1 FROM {{schema}}{{prefix}}outbox_adoption_skips AS s "
      "WHERE s.table_name = '{}' AND s.row_key = {})",
      unsent(), name_, skip_key());
  if (column("available_at") == nullptr) return condition;
  if (dialect_ == SqlDialect::sqlite) {
    return fmt::format("{} AND coalesce(julianday({}) <= julianday('now'), true)", condition,
                       value("available_at"));
  }
  if (column("available_at")->kind != ColumnKind::time) return condition;
  return fmt::format("{} AND coalesce({} <= CURRENT_TIMESTAMP(6), true)", condition,
                     value("available_at"));
}

std::string AdoptedTable::mark_as_sent() const {
  const auto assignment = value("sent", "") + " = ";
  if (const auto status = mapping_.find("sent_value"); status != mapping_.end())
    return fmt::format("{}'{}'", assignment, status->second);
  const auto kind = column("sent")->kind;
  if (sent_is_flag()) return assignment + (kind == ColumnKind::boolean ? "true" : "1");
  const bool seconds = kind == ColumnKind::integer;
  if (dialect_ == SqlDialect::sqlite)
    return assignment + (seconds ? "strftime('%s', 'now')" : "datetime('now')");
  if (!seconds) return assignment + "CURRENT_TIMESTAMP(6)";
  return assignment +
         (dialect_ == SqlDialect::postgres ? "extract(epoch FROM now())" : "unix_timestamp()");
}

std::string AdoptedTable::order() const {
  if (column("order") != nullptr) return value("order");
  const auto* key = column("key");
  if (key != nullptr && key->kind == ColumnKind::integer) return value("key");
  const auto tie = storage_order_.empty() ? value("key") : "t." + storage_order_;
  return column("created_at") == nullptr ? tie : value("created_at") + ", " + tie;
}

std::optional<std::string> AdoptedTable::missing_index() const {
  const auto* sent = column("sent");
  if (sent == nullptr || !sent->index.empty()) return std::nullopt;
  const auto index = quoted(default_aggregate_type() + "_unsent");
  if (dialect_ == SqlDialect::mariadb)
    return fmt::format("CREATE INDEX {} ON {} ({})", index, sql_name(), value("sent", ""));
  const auto* first = column("order") != nullptr ? "order" : "key";
  if (column(first)->kind != ColumnKind::integer && column("created_at") != nullptr)
    first = "created_at";
  return fmt::format("CREATE INDEX {}{} ON {} ({}) WHERE {}",
                     dialect_ == SqlDialect::postgres ? "CONCURRENTLY " : "", index, sql_name(),
                     value(first, ""), unsent(""));
}

}  // namespace postrider::maintenance
