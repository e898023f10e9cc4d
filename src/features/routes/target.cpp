#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/timestamp_text.hpp"
#include "cli/json_text.hpp"
#include "cli/session.hpp"
#include "cli/table.hpp"
#include "features/common/fields.hpp"
#include "features/routes/commands.hpp"

namespace postrider::cli {
namespace {

std::string state_text(const TargetRecord& record) {
  if (record.state == TargetState::moved) return "moved to " + record.moved_to;
  if (record.state == TargetState::throttled) return "throttled for " + age_text(record.remaining);
  return "dead: " + record.reason;
}

Fields target_fields(const TargetRecord& record) {
  Fields fields;
  fields.add("destination", record.destination);
  fields.add("target", record.target);
  fields.add("state", record.state).shown_as(state_text(record));
  fields.add("reason", record.reason);
  fields.add("event_id", record.event_id);
  fields.add("moved_to", record.moved_to);
  fields.add("remaining_ms", record.remaining);
  fields.add("since", timestamp_text(record.since));
  return fields;
}

std::string list_text(const std::vector<TargetRecord>& records, const Console& console) {
  if (records.empty()) return "No target is dead, moved or throttled.\n";
  return rows_table(records, target_fields, {"destination", "target", "state", "since"}, console);
}

}  // namespace

CommandResult run_target_list(const Call<TargetOptions>& options, Console& console) {
  const auto& chosen = options.flags;
  const auto session = POSTRIDER_TRY(open_session(options, console));
  const auto needed = static_cast<std::size_t>(chosen.paging.rows_needed(chosen.limit));
  auto records = POSTRIDER_TRY(
      session.backend().target_store()->list(needed, std::nullopt, session.deadline()));
  const auto next = chosen.paging.cut(records, chosen.limit);
  console.print(chosen.json ? page_json("targets", rows_json(records, target_fields), next,
                                        chosen.paging.page)
                            : list_text(records, console));
  note_next_page(next, console);
  return ExitCode::ok;
}

CommandResult run_target_revive(const Call<TargetOptions>& options, Console& console) {
  const auto& chosen = options.flags;
  const auto session = POSTRIDER_TRY(open_session(options, console));
  const Operator who{operator_name(chosen.operator_name), chosen.reason};
  const auto revived = POSTRIDER_TRY(session.backend().target_store()->revive(
      chosen.destination, chosen.target, who, std::nullopt, session.deadline()));
  const auto target = harmless(chosen.target);
  if (!revived) {
    return Failure(ExitCode::data,
                   target + " has no record at this destination. See `postrider target list`.");
  }
  console.print(text_or_json(
      chosen.json,
      target + " receives messages again. Retry its dead letters with `postrider dead retry`.\n",
      {{"destination", chosen.destination}, {"target", chosen.target}}));
  return ExitCode::ok;
}

}  // namespace postrider::cli
