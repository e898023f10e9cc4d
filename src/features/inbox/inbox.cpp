#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <postrider/inbox_operations.hpp>

#include "base/base64.hpp"
#include "base/utf8.hpp"
#include "cli/json_text.hpp"
#include "cli/session.hpp"
#include "cli/table.hpp"
#include "features/common/time_window.hpp"
#include "features/inbox/commands.hpp"

namespace postrider::cli {
namespace {

using Json = nlohmann::ordered_json;

Json json_of(const InboxBacklog& backlog) {
  return {{"consumer", backlog.consumer},
          {"source", backlog.source},
          {"pending", backlog.pending},
          {"failed", backlog.failed},
          {"oldest_received_at", json_if(backlog.oldest_received_at)}};
}

Json json_of(const InboxEntry& entry) {
  const auto& key = entry.place.ordering_key;
  const auto version = entry.place.version;
  const bool pending = entry.status == InboxStatus::pending;
  return {{"id", std::to_string(entry.id)},
          {"consumer", entry.consumer},
          {"source", entry.source},
          {"message_id", entry.message_id},
          {"type", entry.type},
          {"ordering_key", key.empty() ? Json() : Json(key)},
          {"version", version == InboxPlace::unchecked ? Json() : Json(version)},
          {"status", std::string(to_string(entry.status))},
          {"attempts", entry.attempts},
          {"failure_code", entry.failure_code},
          {"available_at", pending ? json_if(entry.available_at) : Json()},
          {"received_at", json_if(entry.received_at)}};
}

/// Never the value of a header, which may be a secret.
Json json_of(const StoredMessage& stored, bool with_payload) {
  auto json = json_of(stored.entry);
  json["header_names"] = Json::array();
  for (const auto& header : stored.message.headers)
    json["header_names"].push_back(harmless(header.first));
  const auto& payload = stored.message.body;
  json["payload_bytes"] = payload.size();
  if (with_payload && first_invalid_utf8(payload)) {
    json["payload_base64"] = encode_base64(payload);
  } else if (with_payload) {
    json["payload"] = payload;
  }
  return json;
}

template <class T>
Json array_of(const std::vector<T>& items) {
  auto array = Json::array();
  for (const auto& item : items)
    array.push_back(json_of(item));
  return array;
}

Table::Cell cell_of(const Json& value) {
  if (value.is_null()) return {""};
  return {value.is_string() ? value.get<std::string>() : value.dump()};
}

/// Each column shows the member of its name.
std::string table_of(const Json& rows, const std::vector<Table::Column>& columns,
                     const Console& console) {
  if (rows.empty()) return "There are no stored messages to show.\n";
  Table table(columns);
  for (const auto& row : rows) {
    std::vector<Table::Cell> cells;
    cells.reserve(columns.size());
    for (const auto& column : columns)
      cells.push_back(cell_of(row.at(column.name)));
    table.add(std::move(cells));
  }
  return table.text(console);
}

/// Stops at the first id that fails, and has then printed those that were changed.
ExitCode change_messages(const std::string& command, const std::string& done,
                         decltype(&InboxOperations::retry) change,
                         const Call<InboxOptions>& options, Console& console) {
  Session session(options.database);
  if (const auto failed = session.open(Needs::store, console)) return *failed;
  const auto& chosen = options.flags;
  const Operator who{operator_name(chosen.operator_name), chosen.reason};
  const auto inbox = session.backend().inbox_operations();
  auto changed = Json::array();
  Result<void> last;
  for (const auto id : chosen.ids) {
    last = (*inbox.*change)(id, who, session.deadline());
    if (!last) break;
    changed.push_back(std::to_string(id));
    if (!chosen.json) console.print(fmt::format("Message {} is {}.\n", id, done));
  }
  if (chosen.json) console.print(printed(Json::object({{done, changed}})));
  return last ? ExitCode::ok : console.fail(command, last.error());
}

}  // namespace

ExitCode run_inbox_status(const Call<InboxOptions>& options, Console& console) {
  Session session(options.database);
  if (const auto failed = session.open(Needs::store, console)) return *failed;
  const auto backlog = session.backend().inbox_operations()->backlog(session.deadline());
  if (!backlog) return console.fail("inbox status", backlog.error());
  const auto rows = array_of(*backlog);
  const std::vector<Table::Column> columns{
      {"consumer"}, {"source"}, {"pending", true}, {"failed", true}, {"oldest_received_at"}};
  console.print(options.flags.json ? printed(Json::object({{"consumers", rows}}))
                                   : table_of(rows, columns, console));
  return ExitCode::ok;
}

ExitCode run_inbox_list(const Call<InboxOptions>& options, Console& console) {
  Session session(options.database);
  if (const auto failed = session.open(Needs::store, console)) return *failed;
  const auto& chosen = options.flags;
  InboxFilter filter{chosen.consumer, std::nullopt, chosen.after, chosen.limit};
  if (!chosen.status.empty()) {
    filter.status = chosen.status == "failed" ? InboxStatus::failed : InboxStatus::pending;
  }
  auto tables = tables_of(session);
  const auto window = time_window_of(chosen.since, chosen.until, tables);
  if (!window) return console.fail("inbox list", window.error());
  const auto operations = session.backend().inbox_operations();
  const auto fetch = [&](std::int64_t after, std::size_t limit) {
    filter.after = after;
    filter.limit = limit;
    return operations->list(filter, session.deadline());
  };
  const auto page =
      numbered_page_in_window(*window, &InboxEntry::received_at, chosen.after, chosen.limit, fetch);
  if (!page) return console.fail("inbox list", page.error());
  const auto rows = array_of(page->rows);
  if (chosen.json) {
    console.print(printed(
        {{"messages", rows}, {"next", page->next ? Json(std::to_string(*page->next)) : Json()}}));
    return ExitCode::ok;
  }
  const std::vector<Table::Column> columns{{"id", true},     {"consumer"}, {"type"},
                                           {"ordering_key"}, {"status"},   {"attempts", true},
                                           {"failure_code"}};
  console.print(table_of(rows, columns, console));
  if (page->next)
    console.note(fmt::format("There may be more messages. For the next page, use --after {}.\n",
                             *page->next));
  return ExitCode::ok;
}

ExitCode run_inbox_show(const Call<InboxOptions>& options, Console& console) {
  Session session(options.database);
  if (const auto failed = session.open(Needs::store, console)) return *failed;
  const auto stored =
      session.backend().inbox_operations()->get(options.flags.id, session.deadline());
  if (!stored) return console.fail("inbox show", stored.error());
  const auto json = json_of(*stored, options.flags.payload);
  Table table({{"field"}, {"value"}});
  for (const auto& member : json.items())
    table.add({{member.key()}, cell_of(member.value())});
  console.print(options.flags.json ? printed(json) : table.text(console));
  return ExitCode::ok;
}

ExitCode run_inbox_retry(const Call<InboxOptions>& options, Console& console) {
  return change_messages("inbox retry", "due", &InboxOperations::retry, options, console);
}

ExitCode run_inbox_discard(const Call<InboxOptions>& options, Console& console) {
  return change_messages("inbox discard", "discarded", &InboxOperations::discard, options, console);
}

}  // namespace postrider::cli
