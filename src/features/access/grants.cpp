#include "features/access/grants.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/session/roles.hpp"
#include "store/common/sql_names.hpp"

namespace postrider::maintenance {
namespace {

using runtime::Right;
using runtime::Rights;

Error grants_refused(ErrorCode code, std::string message) {
  return {code, Disposition::stop, std::move(message), "grants", ""};
}

Rights without(const Rights& rights, const Rights& others) {
  Rights rest;
  std::ranges::set_difference(rights, others, std::inserter(rest, rest.end()));
  return rest;
}

/// By table: "SELECT, UPDATE (routed_at)".
std::map<std::string, std::string> privilege_lists(const Rights& rights) {
  std::map<std::pair<std::string, std::string>, std::vector<std::string>> grouped;
  for (const auto& right : rights)
    grouped[{right.table, right.privilege}].push_back(right.column);
  std::map<std::string, std::string> lists;
  for (const auto& [key, columns] : grouped) {
    auto& list = lists[key.first];
    list.append(list.empty() ? "" : ", ").append(key.second);
    if (!columns.front().empty()) list += fmt::format(" ({})", fmt::join(columns, ", "));
  }
  return lists;
}

class GrantPlanner {
 public:
  GrantPlanner(Tables& database, std::string table_prefix)
      : database_(database), table_prefix_(std::move(table_prefix)) {}

  Result<GrantPlan> plan(const std::string& role_prefix) {
    if (auto read = read_tables(); !read) return read.error();
    const auto mysql = database_.values<std::int64_t>("grants_without_triggers");
    if (!mysql) return mysql.error();
    mysql_ = !mysql->empty();
    for (const auto name : runtime::role_names) {
      auto planned = plan_role(role_prefix + std::string(name), needed_by(name));
      if (!planned) return planned.error();
    }
    const auto everybodys = held_by("PUBLIC");
    if (!everybodys) return everybodys.error();
    report("PUBLIC", {}, *everybodys);
    return plan_;
  }

 private:
  Result<void> read_tables() {
    const auto found = database_.select<std::string, std::string>("grants_tables");
    if (!found) return found.error();
    std::set<std::string> ours;
    for (const auto name : runtime::role_names) {
      for (const auto& right : runtime::rights_needed(name, database_.dialect()))
        ours.insert(table_prefix_ + right.table);
    }
    for (const auto& [table, schema] : *found) {
      if (ours.contains(table)) tables_.insert(table);
      schema_ = schema;
    }
    if (tables_.empty()) {
      return grants_refused(ErrorCode::config_invalid,
                            "there are no tables to grant privileges on. Run `postrider migrate`.");
    }
    if (schema_.find(':') == std::string::npos) return {};  // It would be read as a parameter.
    return grants_refused(ErrorCode::unsupported, "the schema's name has a colon. Rename it.");
  }

  [[nodiscard]] Rights needed_by(std::string_view name) const {
    Rights needed;
    auto rights = runtime::rights_needed(name, database_.dialect());
    if (mysql_) rights.merge(runtime::rights_needed_on_mysql(name));
    for (auto right : rights) {
      right.table.insert(0, table_prefix_);
      if (tables_.contains(right.table)) needed.insert(std::move(right));
    }
    return needed;
  }

  Result<Rights> held_by(const std::string& role) {
    const auto found =
        database_.select<std::string, std::string, std::string>("grants_held", {{":role", role}});
    if (!found) return found.error();
    Rights held;
    for (const auto& [table, privilege, column] : *found) {
      Right right{table, privilege, column};
      if (right.table.empty() || tables_.contains(right.table)) held.insert(std::move(right));
    }
    return held;
  }

  Result<void> plan_role(const std::string& role, const Rights& needed) {
    const auto found = database_.values<std::string>("grants_role", {{":role", role}});
    if (!found) return found.error();
    const auto held = held_by(role);
    if (!held) return held.error();
    plan_.roles.push_back(role);
    if (found->empty()) {
      plan_.statements.push_back("CREATE ROLE " + role);
      plan_.findings.push_back(
          {"role_missing", FindingSeverity::error, role, "there is no such role.",
           "Its privileges cannot be granted to any user.", "postrider migrate --grants"});
    } else {
      report(role, needed, *held);
    }
    add_statements(role, needed, *held);
    return {};
  }

  void report(const std::string& role, const Rights& needed, const Rights& held) {
    for (const auto& [table, list] : privilege_lists(without(needed, held))) {
      plan_.findings.push_back(
          {"right_missing", FindingSeverity::error, table,
           fmt::format("role {} lacks {}.", role, list),
           "A program that uses this role fails when it first needs the privilege.",
           "postrider migrate --grants"});
    }
    for (const auto& [table, list] : privilege_lists(without(held, needed))) {
      const bool by_hand = table.empty() || role == "PUBLIC";
      plan_.findings.push_back({"right_excessive", FindingSeverity::warning,
                                table.empty() ? role : table,
                                fmt::format("role {} has {}.", role, list),
                                "Whoever steals its credentials can do more than Postrider needs.",
                                by_hand ? "Revoke it, unless something else relies on it."
                                        : "postrider migrate --grants"});
    }
  }

  // A REVOKE takes the rights on columns with it, so everything is granted again behind it.
  void add_statements(const std::string& role, const Rights& needed, const Rights& held) {
    auto& statements = plan_.statements;
    const auto qualifier = schema_.empty() ? "" : schema_ + ".";
    if (!schema_.empty())
      statements.push_back(fmt::format("GRANT USAGE ON SCHEMA {} TO {}", schema_, role));
    for (const auto& [table, list] : privilege_lists(without(held, needed))) {
      if (table.empty()) continue;
      statements.push_back(fmt::format("REVOKE ALL ON {}{} FROM {}", qualifier, table, role));
    }
    for (const auto& [table, list] : privilege_lists(needed))
      statements.push_back(fmt::format("GRANT {} ON {}{} TO {}", list, qualifier, table, role));
  }

  Tables& database_;
  const std::string table_prefix_;
  std::string schema_;            // quoted by the server; empty on MariaDB
  std::set<std::string> tables_;  // ours that exist
  bool mysql_ = false;
  GrantPlan plan_;
};

}  // namespace

Result<GrantPlan> plan_grants(Database& database, const SchemaNames& names,
                              const std::string& role_prefix, Deadline deadline) {
  SchemaNames roles;
  roles.prefix = role_prefix;
  if (role_prefix.empty() || !store::validate(roles, store::SchemaSupport::none)) {
    return grants_refused(ErrorCode::config_invalid,
                          fmt::format("the role prefix must be an identifier of 1 to {} characters "
                                      "of a-z, 0-9 and '_'. Choose another.",
                                      store::most_prefix_bytes));
  }
  return transact(database, deadline, [&](Tables& tables) {
    if (tables.dialect() != SqlDialect::sqlite)
      return GrantPlanner(tables, names.prefix).plan(role_prefix);
    return Result<GrantPlan>(grants_refused(
        ErrorCode::unsupported, "SQLite has no roles. Set the owner and mode of its file."));
  });
}

Result<void> apply_grants(std::unique_ptr<Database> database, const GrantPlan& plan,
                          Deadline deadline) {
  return database->transact(deadline, [&](const SagaTransaction& open) -> Result<void> {
    for (std::size_t i = 0; i < plan.statements.size(); ++i) {
      const auto name = fmt::format("grants_{}", i + 1);
      const auto done = Tables(open.session()).run({name, plan.statements[i], {}, {}});
      if (done) continue;
      auto error = done.error();
      if (error.code == ErrorCode::permission_denied) {
        error.message =
            "this user may not create the roles or grant their privileges. Use the owner of the "
            "tables, with CREATEROLE on PostgreSQL, and with CREATE ROLE and GRANT OPTION on "
            "MySQL. "
            "`postrider migrate --grants --print` writes the statements for an administrator.";
      }
      return error;
    }
    return {};
  });
}

}  // namespace postrider::maintenance
