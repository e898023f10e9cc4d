#include "store/adoption/layouts.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace postrider::adoption {
namespace {

/// A field, and the usual names of its column, best first.
struct UsualNames {
  std::string_view field;
  std::string_view columns;
};

constexpr auto usual_names = std::to_array<UsualNames>({
    {"key", "id"},
    {"id", "eventid messageid uuid id"},
    {"type", "eventtype type eventname messagetype topic routingkey subject name event"},
    {"payload", "payload eventpayload eventdata data body content message"},
    {"aggregate_type", "aggregatetype entitytype"},
    {"aggregate_id", "aggregateid entityid partitionkey messagekey orderingkey"},
    {"headers", "headers"},
    {"content_type", "contenttype"},
    {"created_at",
     "createdat insertedat occurredat occurredon occurredonutc createdon created timestamp "
     "creationtime"},
    {"available_at", "availableat scheduledat"},
    {"order", "seq sequence sequencenumber position"},
    {"sent",
     "publishedat sentat processedat dispatchedat deliveredat relayedat processedon processedonutc "
     "published sent processed dispatched delivered ispublished issent isprocessed"},
});

constexpr auto framework_layouts = std::to_array<Layout>({
    {"Spring Modulith", "listenerid eventtype serializedevent publicationdate completiondate",
     "payload={serializedevent},created_at={publicationdate},listener={listenerid}", "listenerid",
     "Spring writes rows only for a listener that runs after the commit and whose condition holds, "
     "so other events are not sent. Stop Modulith's own externalization, but keep a listener for "
     "each event.",
     "Spring completes or deletes a row as soon as its listener ends, and the relay misses each "
     "row that it has not read by then. A trigger misses none: adopt the table without "
     "--delete-rows and without --map sent=COLUMN.",
     "completiondate"},
    {"MassTransit", "sequencenumber messageid body senttime outboxid",
     "id={messageid},type=first:{messagetype},created_at={senttime},available_at={enqueuetime}", "",
     "The type is the first entry of MessageType. MassTransit's delivery service also sends these "
     "rows until you turn it off; use --delete-rows if nothing else will delete them."},
    {"CAP", "id version name content added statusname",
     "payload=json:{content}.Value,headers=json:{content}.Headers,created_at={added},"
     "sent={statusname},unsent_value=Scheduled,sent_value=Succeeded",
     "",
     "Only rows with the status Scheduled are sent. CAP writes local times, so add --map "
     "time_zone=ZONE unless the application runs in UTC.",
     "CAP's dispatcher sends each row right after its commit, and the relay misses a row whose "
     "status has changed by then. A trigger misses none, but also sends delayed messages at once: "
     "adopt the table with --map sent= and without --delete-rows."},
    {"Symfony Messenger", "body headers queuename availableat deliveredat",
     "type=header:type|{queuename},content_type=header:Content-Type", "queuename",
     "Use Symfony's JSON serializer for this transport, because the default one writes PHP "
     "objects and no type. Run no messenger:consume on it."},
    {"Watermill", "offset uuid payload metadata",
     "key={offset},order={offset},id={uuid},headers={metadata},type=header:name|const:{},"
     "sent={acked}",
     "", "The type is the metadata field \"name\", or else the topic."},
    {"Eventuate Tram", "id destination headers payload published creationtime",
     "type=header:event-type|header:command_type|{destination},aggregate_id=header:PARTITION_ID,"
     "aggregate_type=header:event-aggregate-type|{destination},order={dbid},order={id}",
     "", "Stop Eventuate's CDC service, which also sends these rows."},
});

/// Fills in the one placeholder that a source may have. An empty one stands for Watermill's topic.
std::optional<std::string> with_column_name(const AdoptedTable& table, std::string source) {
  const auto open = source.find('{');
  if (open == std::string::npos) return source;
  const auto length = source.find('}') - open + 1;
  if (length == 2) {
    constexpr std::string_view prefix = "watermill_";
    const auto name = short_table_name(table.name());
    return source.replace(open, length, name.substr(name.starts_with(prefix) ? prefix.size() : 0));
  }
  const auto* column = column_like(table, source.substr(open + 1, length - 2));
  if (column == nullptr) return std::nullopt;
  return source.replace(open, length, column->name);
}

void add_layout(const AdoptedTable& table, const Layout& layout, ColumnMapping& mapping) {
  const bool sent_is_given = mapping.contains("sent");
  const auto headers = mapping.find("headers");
  const bool ignores_headers = headers != mapping.end() && headers->second.empty();
  for (const auto& pair : split_words(layout.mapping, ',')) {
    const auto field = pair.substr(0, pair.find('='));
    const auto source = with_column_name(table, pair.substr(field.size() + 1));
    if (!source || (sent_is_given && is_setting(field))) continue;
    if (!ignores_headers || !source->starts_with("header:")) mapping.emplace(field, *source);
  }
}

bool fits_field(const AdoptedTable& table, std::string_view field, const TableColumn& column,
                const ColumnMapping& mapping) {
  if (field == "key") return true;
  if (field == "id") {
    return column.unique || simplified_name(column.name) == "id" ||
           (table.restricts_unique_indexes() && may_hold_uuid(column));
  }
  if (field == "order" && (column.kind != ColumnKind::integer || !column.unique)) return false;
  return !maps_column(mapping, column.name);
}

}  // namespace

const TableColumn* column_like(const AdoptedTable& table, std::string_view simple) {
  const auto found = std::ranges::find_if(
      table.columns(), [&](const auto& each) { return simplified_name(each.name) == simple; });
  return found == table.columns().end() ? nullptr : &*found;
}

const TableColumn* completion_column(const AdoptedTable& table) {
  const auto* layout = find_layout(table);
  if (layout == nullptr || layout->completed.empty()) return nullptr;
  return column_like(table, layout->completed);
}

const Layout* find_layout(const AdoptedTable& table) {
  const auto has = [&](const std::string& name) { return column_like(table, name) != nullptr; };
  for (const auto& layout : framework_layouts) {
    if (std::ranges::all_of(split_words(layout.columns, ' '), has)) return &layout;
  }
  return nullptr;
}

ColumnMapping recognize_columns(const AdoptedTable& table, ColumnMapping given) {
  const auto& columns = table.columns();
  const auto primary = std::ranges::find(columns, true, &TableColumn::primary);
  if (primary != columns.end()) given.emplace("key", primary->name);
  if (const auto* layout = find_layout(table)) add_layout(table, *layout, given);
  for (const auto& [field, names] : usual_names) {
    for (const auto& usual : split_words(names, ' ')) {
      const auto* column = column_like(table, usual);
      if (column != nullptr && fits_field(table, field, *column, given))
        given.emplace(field, column->name);
    }
  }
  const auto counter = std::ranges::find(columns, true, &TableColumn::counter);
  if (table.restricts_unique_indexes()) {  // Its primary key has several columns.
    if (counter != columns.end()) given.emplace("key", counter->name);
    if (given.contains("id") && table.find_column(given.at("id")) != nullptr)
      given.emplace("key", given.at("id"));
  }
  const auto key = given.find("key");
  if (key != given.end()) given.emplace("id", key->second);
  if (counter != columns.end() && (key == given.end() || key->second != counter->name))
    given.emplace("order", counter->name);
  std::erase_if(given, [](const auto& pair) { return pair.second.empty(); });
  return given;
}

bool is_usual_name(std::string_view field, std::string_view column) {
  const auto names =
      split_words(std::ranges::find(usual_names, field, &UsualNames::field)->columns, ' ');
  return std::ranges::find(names, simplified_name(column)) != names.end();
}

Result<void> check_debezium_layout(const AdoptedTable& table) {
  std::vector<std::string_view> unfit;
  for (const std::string_view name : {"aggregateid", "aggregatetype", "id", "payload", "type"}) {
    const auto* column = table.find_column(name);
    const bool fits = column != nullptr &&
                      (column->kind == ColumnKind::text ||
                       (name == "payload" ? column->kind == ColumnKind::bytes : name != "id"));
    if (!fits) unfit.push_back(name);
  }
  if (unfit.empty()) return {};
  return adoption_refused(fmt::format(
      "{} is not in Debezium's layout; missing or of another type: {}. Give a table with id (a "
      "UUID), aggregatetype, aggregateid, type and payload (JSON, text or bytea).",
      table.name(), fmt::join(unfit, ", ")));
}

}  // namespace postrider::adoption
