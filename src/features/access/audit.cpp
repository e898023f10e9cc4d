#include <charconv>
#include <limits>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/digest.hpp"
#include "cli/session.hpp"
#include "features/access/commands.hpp"
#include "features/common/fields.hpp"
#include "features/common/time_window.hpp"

namespace postrider::cli {
namespace {

Fields audit_fields(const AuditRecord& record) {
  Fields fields;
  fields.add_serial("id", record.id);
  fields.add("at", record.at);
  fields.add("who", record.who);
  fields.add("action", record.action);
  fields.add("object", record.object);
  fields.add("reason", record.reason);
  fields.add("detail", record.detail);
  return fields;
}

std::string audit_json(const std::vector<AuditRecord>& records, std::optional<std::int64_t> next) {
  nlohmann::ordered_json json{{"records", rows_json(records, audit_fields)}, {"next", nullptr}};
  if (next) json["next"] = std::to_string(*next);
  return printed(json);
}

std::string audit_text(const std::vector<AuditRecord>& records, const Console& console) {
  if (records.empty()) return "No audit records.\n";
  return rows_table(records, audit_fields,
                    {"id", "at", "who", "action", "object", "reason", "detail"}, console);
}

// Seals are kept for years: this encoding must not change.
std::string chained_hash(const std::string& before, const AuditRecord& record) {
  auto text = fmt::format("{} {}", record.id, record.at.time_since_epoch().count());
  for (const auto& field : {record.who, record.action, record.object, record.reason, record.detail})
    text += fmt::format(" {}:{}", field.size(), field);
  return fmt::format("{:02x}", fmt::join(sha256({before, text}), ""));
}

/// BOUND:HASH, of the records whose ids are less than `below`, and so less than BOUND.
Result<std::string> audit_seal(const Session& session, std::int64_t below) {
  constexpr std::size_t page = 1000;
  const auto operations = session.backend().operations();
  std::int64_t bound = 0;
  std::string hash(64, '0');
  while (true) {
    const auto records = POSTRIDER_TRY(operations->audit_records(below, page, session.deadline()));
    if (records.empty()) return fmt::format("{}:{}", bound, hash);
    if (bound == 0) bound = records.front().id + 1;
    for (const auto& record : records)
      hash = chained_hash(hash, record);
    below = records.back().id;
  }
}

CommandResult print_seal(const Session& session, Console& console) {
  const auto seal = POSTRIDER_TRY(audit_seal(session, std::numeric_limits<std::int64_t>::max()));
  console.print(seal + "\n");
  return ExitCode::ok;
}

CommandResult verify_seal(const std::string& given, const Session& session, Console& console) {
  std::int64_t bound = 0;
  const auto [end, fault] = std::from_chars(given.data(), given.data() + given.size(), bound);
  if (fault != std::errc() || *end != ':') {
    return Failure(ExitCode::usage,
                   "this is not a valid seal. Pass the output of `postrider audit --seal`.");
  }
  const auto seal = POSTRIDER_TRY(audit_seal(session, bound));
  console.print(seal == given ? "The sealed records are unchanged.\n"
                              : "Sealed records were changed, added or removed.\n");
  return seal == given ? ExitCode::ok : ExitCode::exceeded;
}

}  // namespace

CommandResult run_audit(const Call<AuditOptions>& options, Console& console) {
  const auto& chosen = options.flags;
  const auto session = POSTRIDER_TRY(open_session(options, console));
  if (chosen.seal) return print_seal(session, console);
  if (chosen.verify) return verify_seal(*chosen.verify, session, console);
  auto tables = tables_of(session);
  const auto window = POSTRIDER_TRY(time_window_of(chosen.since, chosen.until, tables));
  const auto operations = session.backend().operations();
  const auto page = POSTRIDER_TRY(numbered_page<AuditRecord>(
      chosen.after.value_or(std::numeric_limits<std::int64_t>::max()),
      static_cast<std::size_t>(chosen.limit), !window.is_open(),
      [&](const AuditRecord& record) { return window.contains(record.at); },
      [&](std::int64_t below, std::size_t limit) {
        return operations->audit_records(below, limit, session.deadline());
      }));
  console.print(chosen.json ? audit_json(page.rows, page.next) : audit_text(page.rows, console));
  if (page.next && !chosen.json)
    console.note(fmt::format("For the next page, use --after {}.\n", *page.next));
  return ExitCode::ok;
}

}  // namespace postrider::cli
