#include <limits>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cli/commands.hpp"
#include "cli/json_text.hpp"
#include "cli/session.hpp"
#include "cli/table.hpp"

namespace postrider::cli {
namespace {

std::string audit_json(const std::vector<AuditRecord>& records, bool more) {
  using Json = nlohmann::ordered_json;
  Json json{{"records", Json::array()}, {"next", nullptr}};
  for (const auto& record : records) {
    json["records"].push_back({{"id", std::to_string(record.id)},
                               {"at", json_if(record.at)},
                               {"who", record.who},
                               {"action", record.action},
                               {"object", record.object},
                               {"reason", record.reason},
                               {"detail", record.detail}});
  }
  if (more) json["next"] = std::to_string(records.back().id);
  return printed(json);
}

std::string audit_text(const std::vector<AuditRecord>& records, const Console& console) {
  if (records.empty()) return "No audit records.\n";
  Table table({{"id", true}, {"at"}, {"who"}, {"action"}, {"object"}, {"reason"}, {"detail"}});
  for (const auto& record : records) {
    table.add({{std::to_string(record.id)},
               {text_if(record.at)},
               {record.who},
               {record.action},
               {record.object},
               {record.reason},
               {record.detail}});
  }
  return table.text(console);
}

}  // namespace

ExitCode run_audit(const Options& options, Console& console) {
  const auto& chosen = options.audit;
  Session session(options.database);
  if (const auto failed = session.open(Needs::store, console)) return *failed;
  const auto limit = static_cast<std::size_t>(chosen.limit);
  const auto records = session.backend().operations()->audit_records(
      chosen.after.value_or(std::numeric_limits<std::int64_t>::max()), limit, session.deadline());
  if (!records) return console.fail("audit", records.error());
  const bool more = records->size() == limit;
  console.print(chosen.json ? audit_json(*records, more) : audit_text(*records, console));
  if (more && !chosen.json)
    console.note(fmt::format("Go on with --after {}.\n", records->back().id));
  return ExitCode::ok;
}

}  // namespace postrider::cli
