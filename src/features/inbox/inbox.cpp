#include <algorithm>

#include <fmt/format.h>

#include "cli/bulk_change.hpp"
#include "cli/session.hpp"
#include "features/common/error_view.hpp"
#include "features/common/fields.hpp"
#include "features/common/time_window.hpp"
#include "features/inbox/commands.hpp"
#include "features/inbox/inbox_backlog.hpp"
#include "registry/registry.hpp"
#include "runtime/receiver/receiver_reports.hpp"
#include "values/type_pattern.hpp"

namespace postrider::cli {
namespace {

using Json = nlohmann::ordered_json;

constexpr std::size_t search_page = 1'000;
constexpr std::size_t max_selected = 1'000'000;  // This bounds the memory of one command.
constexpr std::size_t shown_matches = 20;

Fields report_fields(const runtime::ReceiverReport& report) {
  Fields fields;
  fields.add("consumer", report.consumer);
  fields.add("queue", report.queue);
  fields.add("process", report.process);
  fields.add("state", report.state);
  fields.add("state_age_ms", report.state_age);
  fields.add("lag", report.lag);
  fields.add("processed", report.processed);
  fields.add("duplicates", report.duplicates);
  fields.add("failed", report.failed);
  fields.add("mean_duration_ms", report.mean_duration_ms);
  fields.add("detail", report.detail);
  return fields;
}

Fields stored_count_fields(const StoredCounts& counts) {
  Fields fields;
  fields.add("consumer", counts.consumer);
  fields.add("source", counts.source);
  fields.add("pending", counts.pending);
  fields.add("failed", counts.failed);
  fields.add("oldest_received_at", counts.oldest_received_at);
  fields.add("queue", counts.queue);
  fields.add("behind", counts.behind);
  return fields;
}

Fields entry_fields(const InboxEntry& entry) {
  const auto& place = entry.place;
  Fields fields;
  fields.add_serial("id", entry.id);
  fields.add("consumer", entry.consumer);
  fields.add("source", entry.source);
  fields.add("message_id", entry.message_id);
  fields.add("type", entry.type);
  fields.add_or_null("ordering_key", place.ordering_key);
  fields.add("version", place.version).null_if(place.version == InboxPlace::unchecked);
  fields.add("status", entry.status);
  fields.add("attempts", entry.attempts);
  fields.add("failure_code", entry.failure_code);
  fields.add("available_at", entry.available_at).null_if(entry.status != InboxStatus::pending);
  fields.add("received_at", entry.received_at);
  fields.add("queue", place.queue);
  fields.add("failure_detail", entry.failure_detail);
  return fields;
}

/// Never the value of a header, which may be a secret.
Fields message_fields(const StoredMessage& stored, bool with_payload) {
  std::vector<std::string> header_names;
  for (const auto& header : stored.message.headers)
    header_names.push_back(harmless(header.first));
  const auto& payload = stored.message.body;
  auto fields = entry_fields(stored.entry);
  fields.add("topic", harmless(stored.message.topic));
  fields.add("header_names", header_names);
  fields.add("payload_bytes", payload.size());
  if (with_payload) fields.add_payload(payload);
  return fields;
}

constexpr const char* no_messages = "There are no stored messages to show.\n";

std::string messages_table(const std::vector<InboxEntry>& entries, const Console& console) {
  if (entries.empty()) return no_messages;
  return rows_table(entries, entry_fields,
                    {"id", "consumer", "type", "ordering_key", "status", "attempts", "failure_code",
                     "failure_detail"},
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
    return numbered_page<InboxEntry>(
        after, limit, chosen_.has_filter(),
        [this](const InboxEntry& entry) { return matches(entry); },
        [this](std::int64_t next, std::size_t step) {
          return inbox_.list({chosen_.consumer, status_, next, step}, session_.deadline());
        });
  }

 private:
  [[nodiscard]] bool matches(const InboxEntry& entry) const {
    return window_.contains(entry.received_at) &&
           (!chosen_.type || type_matches(*chosen_.type, entry.type)) &&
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
    const auto stored = POSTRIDER_TRY(inbox.get(id, session.deadline()));
    add(stored.entry);
  }
  if (!chosen.ids.empty()) return selection;
  auto tables = tables_of(session);
  const auto window = POSTRIDER_TRY(time_window_of(chosen.since, chosen.until, tables));
  MessageSearch search(chosen, InboxStatus::failed, window, inbox, session);
  const auto wanted =
      std::min(max_selected, static_cast<std::size_t>(chosen.change_limit.value_or(max_selected)));
  for (std::optional<std::int64_t> after = 0; after && selection.ids.size() < wanted;) {
    const auto page =
        POSTRIDER_TRY(search.page(*after, std::min(search_page, wanted - selection.ids.size())));
    std::ranges::for_each(page.rows, add);
    after = page.next;
  }
  return selection;
}

/// What tells `inbox retry` from `inbox discard`.
struct MessageChange {
  std::string verb;
  std::string done;
  decltype(&InboxOperations::retry) apply;
};

/// Stops at the first id that fails, and has then printed those that were changed.
class MessagesChange final : public BulkChange {
 public:
  MessagesChange(const MessageChange& change, const InboxOptions& chosen, const Session& session,
                 Console& console)
      : change_(change), chosen_(chosen), session_(session), console_(console) {}

  Result<std::size_t> find() override {
    if (!is_named()) selection_ = POSTRIDER_TRY(select_messages(chosen_, *inbox_, session_));
    return selection_.ids.size();
  }

  Result<std::string> preview() override {
    return messages_table(selection_.first, console_) +
           fmt::format("{} in total.\n", selection_.ids.size());
  }

  [[nodiscard]] std::string question() const override {
    return fmt::format("{} {}?", change_.verb, counted(std::ssize(selection_.ids), "dead letter"));
  }

  Result<std::size_t> change_from(std::size_t first) override {
    const auto id = selection_.ids[first];
    const Operator who{operator_name(chosen_.operator_name), chosen_.reason};
    const auto done = (*inbox_.*change_.apply)(id, who, session_.deadline());
    // Another command may have resolved it since the search.
    if (!done && (is_named() || done.error().code != ErrorCode::not_found)) return done.error();
    if (done) changed_.push_back(std::to_string(id));
    return std::size_t{1};
  }

  CliResult<void> report(BulkEnd end) override {
    if (chosen_.json) {
      Json json{{change_.done, changed_}};
      if (!is_named())
        json.update({{"matched", selection_.ids.size()}, {"changed", changed_.size()}});
      console_.print(printed(json));
    } else if (is_named()) {
      for (const auto& id : changed_)
        console_.print(fmt::format("Message {} is {}.\n", id, change_.done));
    } else if (end == BulkEnd::no_match) {
      console_.print("No dead letters match.\n");
    } else if (end != BulkEnd::dry_run) {
      console_.print(
          fmt::format("Dead letters that are {} now: {}.\n", change_.done, changed_.size()));
    }
    return {};
  }

 private:
  [[nodiscard]] bool is_named() const { return !chosen_.ids.empty() && !chosen_.dry_run; }

  const MessageChange& change_;
  const InboxOptions& chosen_;
  const Session& session_;
  Console& console_;
  std::unique_ptr<InboxOperations> inbox_ = session_.backend().inbox_operations();
  Selection selection_{chosen_.ids, {}};
  std::vector<std::string> changed_;
};

CommandResult select_and_change(const MessageChange& change, const Call<InboxOptions>& options,
                                Console& console) {
  const auto session = POSTRIDER_TRY(open_session(options, console));
  const auto& chosen = options.flags;
  MessagesChange messages(change, chosen, session, console);
  return run_bulk_change(messages, {!chosen.yes && chosen.ids.empty(), chosen.dry_run, chosen.json},
                         console);
}

}  // namespace

CommandResult run_inbox_status(const Call<InboxOptions>& options, Console& console) {
  const auto session = POSTRIDER_TRY(open_session(options, console));
  auto tables = tables_of(session);
  const auto stored = POSTRIDER_TRY(count_stored_messages(tables));
  const auto reports = POSTRIDER_TRY(runtime::read_receiver_reports(tables));
  if (options.flags.json) {
    console.print(printed({{"consumers", rows_json(stored, stored_count_fields)},
                           {"receivers", rows_json(reports, report_fields)}}));
    return ExitCode::ok;
  }
  const Fields::Columns counts{
      "consumer", "source", "queue", "pending", "behind", "failed", "oldest_received_at"};
  console.print(stored.empty() ? no_messages
                               : rows_table(stored, stored_count_fields, counts, console));
  if (reports.empty()) return ExitCode::ok;
  console.print("\n" + rows_table(reports, report_fields,
                                  {"consumer", "queue", "process", "state", "lag", "processed",
                                   "mean_duration_ms", "detail"},
                                  console));
  return ExitCode::ok;
}

CommandResult run_inbox_list(const Call<InboxOptions>& options, Console& console) {
  const auto session = POSTRIDER_TRY(open_session(options, console));
  const auto& chosen = options.flags;
  std::optional<InboxStatus> status;
  if (!chosen.status.empty())
    status = chosen.status == "failed" ? InboxStatus::failed : InboxStatus::pending;
  auto tables = tables_of(session);
  const auto window = POSTRIDER_TRY(time_window_of(chosen.since, chosen.until, tables));
  const auto inbox = session.backend().inbox_operations();
  const auto page = POSTRIDER_TRY(
      MessageSearch(chosen, status, window, *inbox, session).page(chosen.after, chosen.limit));
  if (chosen.json) {
    console.print(printed({{"messages", rows_json(page.rows, entry_fields)},
                           {"next", page.next ? Json(std::to_string(*page.next)) : Json()}}));
    return ExitCode::ok;
  }
  console.print(messages_table(page.rows, console));
  if (page.next)
    console.note(fmt::format("There may be more messages. For the next page, use --after {}.\n",
                             *page.next));
  return ExitCode::ok;
}

CommandResult run_inbox_show(const Call<InboxOptions>& options, Console& console) {
  const auto session = POSTRIDER_TRY(open_session(options, console));
  const auto stored = POSTRIDER_TRY(
      session.backend().inbox_operations()->get(options.flags.id, session.deadline()));
  const auto fields = message_fields(stored, options.flags.payload);
  console.print(options.flags.json ? printed(fields.json()) : fields.details(console));
  // The API always asks for JSON, which a viewer may read, so that has no error text.
  if (!options.flags.json && !stored.error.empty())
    console.print("\n" + error_text({"The latest error:", {}, stored.error}, console));
  return ExitCode::ok;
}

CommandResult run_inbox_errors(const Call<InboxOptions>& options, Console& console) {
  const auto session = POSTRIDER_TRY(open_session(options, console));
  const auto stored = POSTRIDER_TRY(
      session.backend().inbox_operations()->get(options.flags.id, session.deadline()));
  const auto id = std::to_string(options.flags.id);
  POSTRIDER_TRY(audit_error_view("inbox " + id, options, console));
  std::vector<ShownError> errors;
  if (!stored.error.empty()) errors.push_back({"The latest error:", {}, stored.error});
  print_errors(id, errors, options.flags.json, console);
  return ExitCode::ok;
}

CommandResult run_inbox_retry(const Call<InboxOptions>& options, Console& console) {
  return select_and_change({"retry", "due", &InboxOperations::retry}, options, console);
}

CommandResult run_inbox_discard(const Call<InboxOptions>& options, Console& console) {
  return select_and_change({"discard", "discarded", &InboxOperations::discard}, options, console);
}

}  // namespace postrider::cli
