#include "features/access/api_roles.hpp"

#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/session/roles.hpp"

namespace postrider::maintenance {
namespace {

/// Returns the names of our tables, views and sequences, without the prefix and with commas.
SqlParameters own_relations() {
  // No role needs a privilege on these.
  std::set<std::string> names{"inbox_messages_id_seq", "outbox_aggregate_claims",
                              "postrider_audit_id_seq"};
  for (const auto role : runtime::role_names) {
    for (const auto& right : runtime::rights_needed(role, SqlDialect::postgres))
      names.insert(right.table);
  }
  return {{":names", fmt::to_string(fmt::join(names, ","))}};
}

}  // namespace

Result<std::vector<Finding>> find_open_tables(const runtime::Session& session) {
  std::vector<Finding> findings;
  auto tables = runtime::tables_of(session);
  if (tables.dialect() != SqlDialect::postgres) return findings;
  const auto found = tables.select<std::string, std::int64_t, std::string, std::int64_t>(
      "api_roles_open_tables", own_relations());
  if (!found) return found.error();
  for (const auto& [role, count, names, is_indiscriminate] : *found) {
    findings.push_back(
        {"tables_open", FindingSeverity::error, role,
         fmt::format("this role has privileges on {} of Postrider's tables.", count),
         "Every user of the database or of its data API may be able to read payloads or write "
         "events.",
         is_indiscriminate != 0
             ? "Run `postrider migrate` as the owner of the tables."
             : fmt::format("Revoke its privileges on {}, or the role from which it has them.",
                           names)});
  }
  return findings;
}

Result<std::vector<std::string>> close_open_tables(const runtime::Session& session) {
  auto reading = runtime::tables_of(session);
  if (reading.dialect() != SqlDialect::postgres) return std::vector<std::string>();
  // Most deployments have nothing to revoke, and may run without the right to write.
  auto roles = reading.values<std::string>("api_roles_with_all_tables");
  if (!roles || roles->empty()) return roles;
  return runtime::transact(session, [](Tables& tables) {
    return tables.values<std::string>("api_roles_revoke", own_relations());
  });
}

}  // namespace postrider::maintenance
