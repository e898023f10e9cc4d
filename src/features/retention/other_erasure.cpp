#include "features/retention/other_erasure.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <string>

#include <fmt/format.h>

#include "cli/table.hpp"
#include "runtime/replay/event_record.hpp"
#include "tables/tables.hpp"
#include "values/cause.hpp"
#include "values/type_pattern.hpp"

namespace postrider::cli {
namespace {

using maintenance::ErasureFilter;

bool has_erased_text(const ErasureFilter& filter, const std::string& payload,
                     const Headers& headers) {
  return filter.finds_text_in(payload) || std::ranges::any_of(headers, [&](const auto& header) {
           return filter.finds_text_in(header.second);
         });
}

Result<bool> selects_message(const ErasureFilter& filter, const InboxEntry& entry,
                             InboxOperations& inbox, Deadline deadline) {
  if (entry.received_at > filter.before.value_or(entry.received_at)) return false;
  if (!filter.type.empty() && !type_matches(filter.type, entry.type)) return false;
  if (!filter.aggregate && filter.text.empty()) return true;
  const auto stored = inbox.get(entry.id, deadline);
  if (!stored && stored.error().code == ErrorCode::not_found) return false;
  if (!stored) return stored.error();
  if (!has_erased_text(filter, stored->message.body, stored->message.headers)) return false;
  if (!filter.aggregate) return true;
  const auto key = aggregate_key(*filter.aggregate);
  if (entry.place.ordering_key == key || stored->former_key == key) return true;
  const auto event = decode_message(stored->message);
  return event && event->aggregate == filter.aggregate;
}

Result<std::int64_t> count_archived(const std::string& path, const ErasureFilter& filter) {
  std::int64_t count = 0;
  std::error_code ignored;
  if (!std::filesystem::exists(path, ignored)) return count;
  std::ifstream file(path, std::ios::binary);
  for (std::string line; std::getline(file, line);) {
    const auto event = runtime::parse_event_record(line);
    if (!event || (!filter.type.empty() && !type_matches(filter.type, event->type))) continue;
    if (event->payload.empty() && event->headers.empty()) continue;
    if (filter.aggregate && cause_of(event->headers, event->aggregate) != filter.cause()) continue;
    if (has_erased_text(filter, event->payload, event->headers)) ++count;
  }
  if (file.eof()) return count;
  return Error{ErrorCode::permission_denied, Disposition::stop,
               fmt::format("the archive file {} cannot be read. Check its permissions.", path),
               "erase", ""};
}

}  // namespace

Result<maintenance::ErasureCounts> erase_messages(const Session& session,
                                                  const ErasureFilter& filter, bool discards_dead,
                                                  const std::optional<Operator>& who) {
  const auto inbox = session.backend().inbox_operations();
  maintenance::ErasureCounts counts;
  InboxFilter page;
  page.limit = 1000;
  while (true) {
    const auto entries = POSTRIDER_TRY(inbox->list(page, session.deadline()));
    if (entries.empty()) return counts;
    page.after = entries.back().id;
    for (const auto& entry : entries) {
      if (!POSTRIDER_TRY(selects_message(filter, entry, *inbox, session.deadline()))) continue;
      const bool goes = discards_dead && entry.status == InboxStatus::failed;
      if (goes && who) POSTRIDER_TRY(inbox->discard(entry.id, *who, session.deadline()));
      (goes ? counts.erased : counts.left)
          .add(fmt::format("{} (consumer {}, {})", entry.id, entry.consumer,
                           to_string(entry.status)));
    }
  }
}

Result<maintenance::NamedCount> find_other_copies(const Session& session,
                                                  const ErasureFilter& filter) {
  maintenance::NamedCount copies;
  if (!filter.aggregate && filter.text.empty()) return copies;
  const auto& path = session.settings().archive_file;
  if (const auto lines = POSTRIDER_TRY(count_archived(path, filter)); lines > 0)
    copies.add(fmt::format("{} of the archive {}. Remove them from that file.",
                           counted(lines, "line"), path));
  if (filter.aggregate || !filter.type.empty() || filter.before) return copies;
  const auto schedules = POSTRIDER_TRY(tables_of(session).values<std::string>(
      "erasure_schedules",
      {{":text", filter.text},
       {":escaped_text", filter.escaped_text.empty() ? filter.text : filter.escaped_text}}));
  for (const auto& name : schedules)
    copies.add(fmt::format("the payload of the schedule {}. Change or delete the schedule.", name));
  return copies;
}

}  // namespace postrider::cli
