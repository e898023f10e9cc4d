#include "runtime/session/privilege_check.hpp"

#include <map>
#include <ranges>
#include <set>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/try.hpp"
#include "runtime/session/roles.hpp"

namespace postrider::runtime {
namespace {

using PrivilegesByTable = std::map<std::string, std::set<std::string>>;

constexpr std::size_t max_tables_named = 5;

/// The sequence is no table, and `outbox_wal` may be created after the grants.
bool is_checked(const Right& right, SqlDialect dialect) {
  if (right.table == "outbox_events_seq" || right.table == "outbox_wal") return false;
  if (dialect == SqlDialect::postgres) return true;
  return right.privilege != "DELETE" && right.table != "outbox_unrouted" &&
         right.table != "outbox_routed_ranges";
}

/// Removes the privileges that the user has.
Result<void> remove_held(Tables& tables, PrivilegesByTable& needed) {
  const auto names = fmt::format("{}", fmt::join(std::views::keys(needed), ","));
  const auto held = POSTRIDER_TRY(
      tables.select<std::string, std::string>("privileges_held", {{":tables", names}}));
  for (const auto& [table, privileges] : held) {
    // To MySQL, a table that was dropped looks like one that is not granted. The user who may
    // migrate lacks nothing, and should get the error of the missing table.
    if (tables.dialect() != SqlDialect::postgres && table == "postrider_schema" &&
        privileges.contains("INSERT")) {
      needed.clear();
      break;
    }
    std::erase_if(needed[table], [&](const auto& each) { return privileges.contains(each); });
  }
  std::erase_if(needed, [](const auto& each) { return each.second.empty(); });
  return {};
}

}  // namespace

Result<void> check_privileges(const Session& session, std::string_view role, Deadline deadline) {
  Tables tables(session.backend().database(), deadline.remaining());
  const auto dialect = tables.dialect();
  if (dialect == SqlDialect::sqlite) return {};
  PrivilegesByTable missing;
  for (const auto& right : rights_needed(role, dialect)) {
    if (is_checked(right, dialect)) missing[right.table].insert(right.privilege);
  }
  POSTRIDER_TRY(remove_held(tables, missing));
  if (missing.empty()) return {};

  std::vector<std::string> named;
  for (const auto& [table, privileges] : missing | std::views::take(max_tables_named)) {
    named.push_back(fmt::format("{} on {}{}", fmt::join(privileges, ", "),
                                session.settings().names.prefix, table));
  }
  if (missing.size() > named.size()) named.emplace_back("and more");
  return Error{ErrorCode::permission_denied, Disposition::stop,
               fmt::format("this user lacks privileges of the role {0}: {1}. Run `postrider "
                           "migrate --grants` as the owner of the tables, and give the user the "
                           "role {2}{0}.",
                           role, fmt::join(named, "; "), session.settings().security.role_prefix),
               "grants", ""};
}

}  // namespace postrider::runtime
