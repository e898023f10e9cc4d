#include <algorithm>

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
#include "features/inbox/inbox_backlog.hpp"
#include "features/inbox/receiver_reports.hpp"

namespace postrider::cli {
namespace {

using Json = nlohmann::ordered_json;

constexpr std::size_t search_page = 1'000;
constexpr std::size_t max_selected = 1'000'000;  // This bounds the memory of one command.
constexpr std::size_t shown_matches = 20;

Json json_of(const ReceiverReport& report) {
  const auto number = [](const auto& value) { return value ? Json(*value) : Json(); };
  return {{"consumer", report.consumer},
          {"queue", report.queue},
          {"process", report.process},
          {"state", report.state},
          {"state_age_ms", report.state_age.count()},
          {"lag", number(report.lag)},
          {"processed", report.processed},
          {"duplicates", report.duplicates},
          {"failed", report.failed},
          {"mean_duration_ms", number(report.mean_duration_ms)},
          {"detail", report.detail}};
}

Json json_of(const StoredCounts& backlog) {
  return {{"consumer", backlog.consumer},
          {"source", backlog.source},
          {"pending", backlog.pending},
          {"failed", backlog.failed},
          {"oldest_received_at", json_if(backlog.oldest_received_at)},
          {"queue", backlog.queue},
          {"behind", backlog.behind}};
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
          {"received_at", json_if(entry.received_at)},
          {"queue", entry.place.queue},
          {"failure_detail", entry.failure_detail}};
}

/// Never the value of a header, which may be a secret.
Json json_of(const StoredMessage& stored, bool with_payload) {
  auto json = json_of(stored.entry);
  json["topic"] = harmless(stored.message.topic);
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

std::string messages_table(const std::vector<InboxEntry>& entries, const Console& console) {
  return table_of(array_of(entries),
                  {{"id", true},
                   {"consumer"},
                   {"type"},
                   {"ordering_key"},
                   {"status"},
                   {"attempts", true},
                   {"failure_code"},
                   {"failure_detail"}},
                  console);
}

/// Finds the messages that the filters of a command select.
class MessageSearch {
 public:
  MessageSearch(const InboxOptions& chosen, std::optional<InboxStatus> status,
                inspect::TimeWindow window, InboxOperations& inbox, const Session& session)
      : chosen_(chosen), status_(status), window_(window), inbox_(inbox), session_(session) {}

  /// Returns early after some seconds, with the id at which to continue.
  Result<NumberedPage<InboxEntry>> page(std::int64_t after, std::size_t limit) {
    const auto deadline = Deadline::after(std::chrono::seconds(10));
    const auto step = chosen_.has_filter() ? std::max(limit, search_page) : limit;
    NumberedPage<InboxEntry> found{{}, after};
    while (found.next && !deadline.passed()) {
      auto rows = inbox_.list({chosen_.consumer, status_, *found.next, step}, session_.deadline());
      if (!rows) return rows.error();
      for (auto& row : *rows) {
        found.next = row.id;
        if (matches(row)) found.rows.push_back(std::move(row));
        if (found.rows.size() == limit) return found;
      }
      if (rows->size() < step) found.next.reset();
    }
    return found;
  }

 private:
  [[nodiscard]] bool matches(const InboxEntry& entry) const {
    return window_.contains(entry.received_at) && (!chosen_.type || entry.type == *chosen_.type) &&
           (chosen_.queue.empty() || entry.place.queue == chosen_.queue) &&
           (chosen_.code.empty() || entry.failure_code == chosen_.code);
  }

  const InboxOptions& chosen_;
  const std::optional<InboxStatus> status_;
  const inspect::TimeWindow window_;
  InboxOperations& inbox_;
  const Session& session_;
};

struct Selection {
  std::vector<std::int64_t> ids;
  std::vector<InboxEntry> first;
};

Result<Selection> select_messages(const InboxOptions& chosen, InboxOperations& inbox,
                                  const Session& session) {
  Selection selection;
  const auto add = [&](const InboxEntry& entry) {
    selection.ids.push_back(entry.id);
    if (selection.first.size() < shown_matches) selection.first.push_back(entry);
  };
  for (const auto id : chosen.ids) {
    const auto stored = inbox.get(id, session.deadline());
    if (!stored) return stored.error();
    add(stored->entry);
  }
  if (!chosen.ids.empty()) return selection;
  auto tables = tables_of(session);
  const auto window = time_window_of(chosen.since, chosen.until, tables);
  if (!window) return window.error();
  MessageSearch search(chosen, InboxStatus::failed, *window, inbox, session);
  const auto wanted =
      std::min(max_selected, static_cast<std::size_t>(chosen.change_limit.value_or(max_selected)));
  for (std::optional<std::int64_t> after = 0; after && selection.ids.size() < wanted;) {
    const auto page = search.page(*after, std::min(search_page, wanted - selection.ids.size()));
    if (!page) return page.error();
    std::ranges::for_each(page->rows, add);
    after = page->next;
  }
  return selection;
}

/// What tells `inbox retry` from `inbox discard`.
struct MessageChange {
  std::string command;
  std::string verb;
  std::string done;
  decltype(&InboxOperations::retry) apply;
};

/// Stops at the first id that fails, and has then printed those that were changed.
ExitCode change_messages(const MessageChange& change, const std::vector<std::int64_t>& ids,
                         const InboxOptions& chosen, InboxOperations& inbox, const Session& session,
                         Console& console) {
  const Operator who{operator_name(chosen.operator_name), chosen.reason};
  const bool named = !chosen.ids.empty();
  auto changed = Json::array();
  Result<void> last;
  for (const auto id : ids) {
    last = (inbox.*change.apply)(id, who, session.deadline());
    if (last) {
      changed.push_back(std::to_string(id));
      if (named && !chosen.json) console.print(fmt::format("Message {} is {}.\n", id, change.done));
    } else if (!named && last.error().code == ErrorCode::not_found) {
      last = {};  // Another command has resolved it since the search.
    } else {
      break;
    }
  }
  if (chosen.json) {
    Json json{{change.done, changed}};
    if (!named) json.update({{"matched", ids.size()}, {"changed", changed.size()}});
    console.print(printed(json));
  } else if (!named) {
    console.print(fmt::format("Dead letters that are {} now: {}.\n", change.done, changed.size()));
  }
  return last ? ExitCode::ok : console.fail(change.command, last.error());
}

ExitCode select_and_change(const MessageChange& change, const Call<InboxOptions>& options,
                           Console& console) {
  Session session(options.database);
  if (const auto failed = session.open(Needs::store, console)) return *failed;
  const auto& chosen = options.flags;
  const auto inbox = session.backend().inbox_operations();
  if (!chosen.ids.empty() && !chosen.dry_run)
    return change_messages(change, chosen.ids, chosen, *inbox, session, console);
  const auto selection = select_messages(chosen, *inbox, session);
  if (!selection) return console.fail(change.command, selection.error());
  const auto count = selection->ids.size();
  if (!chosen.json && count > 0 && (chosen.dry_run || !chosen.yes))
    console.print(messages_table(selection->first, console) + fmt::format("{} in total.\n", count));
  if (chosen.dry_run || count == 0) {
    if (chosen.json) {
      console.print(printed({{change.done, Json::array()}, {"matched", count}, {"changed", 0}}));
    } else if (count == 0) {
      console.print("No dead letters match.\n");
    }
    return ExitCode::ok;
  }
  const auto agreed = chosen.yes ? std::optional(true)
                                 : console.confirm(fmt::format("{} {} dead letter{}?", change.verb,
                                                               count, count == 1 ? "" : "s"));
  if (!agreed) {
    console.complain(change.command,
                     "cannot ask for confirmation without a terminal. Use --yes or --dry-run.");
    return ExitCode::usage;
  }
  if (*agreed) return change_messages(change, selection->ids, chosen, *inbox, session, console);
  console.note("Nothing was changed.\n");
  return ExitCode::ok;
}

}  // namespace

ExitCode run_inbox_status(const Call<InboxOptions>& options, Console& console) {
  Session session(options.database);
  if (const auto failed = session.open(Needs::store, console)) return *failed;
  auto tables = tables_of(session);
  const auto stored = count_stored_messages(tables);
  if (!stored) return console.fail("inbox status", stored.error());
  const auto reports = read_receiver_reports(tables);
  if (!reports) return console.fail("inbox status", reports.error());
  const auto consumers = array_of(*stored);
  const auto receivers = array_of(*reports);
  if (options.flags.json) {
    console.print(printed({{"consumers", consumers}, {"receivers", receivers}}));
    return ExitCode::ok;
  }
  console.print(table_of(consumers,
                         {{"consumer"},
                          {"source"},
                          {"queue"},
                          {"pending", true},
                          {"behind", true},
                          {"failed", true},
                          {"oldest_received_at"}},
                         console));
  if (receivers.empty()) return ExitCode::ok;
  console.print("\n" + table_of(receivers,
                                {{"consumer"},
                                 {"queue"},
                                 {"process"},
                                 {"state"},
                                 {"lag", true},
                                 {"processed", true},
                                 {"mean_duration_ms", true},
                                 {"detail"}},
                                console));
  return ExitCode::ok;
}

ExitCode run_inbox_list(const Call<InboxOptions>& options, Console& console) {
  Session session(options.database);
  if (const auto failed = session.open(Needs::store, console)) return *failed;
  const auto& chosen = options.flags;
  std::optional<InboxStatus> status;
  if (!chosen.status.empty())
    status = chosen.status == "failed" ? InboxStatus::failed : InboxStatus::pending;
  auto tables = tables_of(session);
  const auto window = time_window_of(chosen.since, chosen.until, tables);
  if (!window) return console.fail("inbox list", window.error());
  const auto inbox = session.backend().inbox_operations();
  const auto page =
      MessageSearch(chosen, status, *window, *inbox, session).page(chosen.after, chosen.limit);
  if (!page) return console.fail("inbox list", page.error());
  if (chosen.json) {
    console.print(printed({{"messages", array_of(page->rows)},
                           {"next", page->next ? Json(std::to_string(*page->next)) : Json()}}));
    return ExitCode::ok;
  }
  console.print(messages_table(page->rows, console));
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
  return select_and_change({"inbox retry", "retry", "due", &InboxOperations::retry}, options,
                           console);
}

ExitCode run_inbox_discard(const Call<InboxOptions>& options, Console& console) {
  return select_and_change({"inbox discard", "discard", "discarded", &InboxOperations::discard},
                           options, console);
}

}  // namespace postrider::cli
