#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/timestamp_text.hpp"
#include "cli/json_text.hpp"
#include "cli/session.hpp"
#include "cli/table.hpp"
#include "features/routes/commands.hpp"

namespace postrider::cli {
namespace {

std::string state_text(const TargetRecord& record) {
  if (record.state == TargetState::moved) return "moved to " + record.moved_to;
  if (record.state == TargetState::throttled) return "throttled for " + age_text(record.remaining);
  return "dead: " + record.reason;
}

std::string list_text(const std::vector<TargetRecord>& records, const Console& console) {
  if (records.empty()) return "No target is dead, moved or throttled.\n";
  Table table({{"destination"}, {"target"}, {"state"}, {"since"}});
  for (const auto& record : records) {
    table.add({{record.destination},
               {record.target},
               {state_text(record)},
               {timestamp_text(record.since)}});
  }
  return table.text(console);
}

nlohmann::ordered_json list_json(const std::vector<TargetRecord>& records) {
  auto json = nlohmann::ordered_json::array();
  for (const auto& record : records) {
    json.push_back({{"destination", record.destination},
                    {"target", record.target},
                    {"state", std::string(to_string(record.state))},
                    {"reason", record.reason},
                    {"event_id", record.event_id},
                    {"moved_to", record.moved_to},
                    {"remaining_ms", record.remaining.count()},
                    {"since", timestamp_text(record.since)}});
  }
  return json;
}

}  // namespace

ExitCode run_target_list(const Call<TargetOptions>& options, Console& console) {
  const auto& chosen = options.flags;
  Session session(options.database);
  if (const auto failed = session.open(Needs::store, console)) return *failed;
  const auto needed = static_cast<std::size_t>(chosen.paging.rows_needed(chosen.limit));
  auto records = session.backend().target_store()->list(needed, std::nullopt, session.deadline());
  if (!records) return console.fail("target list", records.error());
  const auto next = chosen.paging.cut(*records, chosen.limit);
  console.print(chosen.json ? page_json("targets", list_json(*records), next, chosen.paging.page)
                            : list_text(*records, console));
  note_next_page(next, console);
  return ExitCode::ok;
}

ExitCode run_target_revive(const Call<TargetOptions>& options, Console& console) {
  const auto& chosen = options.flags;
  Session session(options.database);
  if (const auto failed = session.open(Needs::store, console)) return *failed;
  const Operator who{operator_name(chosen.operator_name), chosen.reason};
  const auto revived = session.backend().target_store()->revive(
      chosen.destination, chosen.target, who, std::nullopt, session.deadline());
  if (!revived) return console.fail("target revive", revived.error());
  console.print(fmt::format(
      "{} {}\n", harmless(chosen.target),
      *revived ? "receives messages again. Retry its dead letters with `postrider dead retry`."
               : "has no record at this destination. See `postrider target list`."));
  return ExitCode::ok;
}

}  // namespace postrider::cli
