// `postrider identity`: shows or changes the store's identity.
#include <string>
#include <vector>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cli/identity_holder.hpp"
#include "cli/json_text.hpp"
#include "cli/session.hpp"
#include "cli/table.hpp"
#include "features/identity/commands.hpp"
#include "runtime/adoption/reading_session.hpp"
#include "store/adoption/plan.hpp"
#include "store/adoption/row_sql.hpp"
#include "store/adoption/statements.hpp"
#include "tables/store_identity.hpp"

namespace postrider::cli {
namespace {

struct IdentityReport {
  StoreIdentity identity;
  std::vector<std::string> earlier_adoptions = {};  ///< tables whose ids do not follow it
};

Result<StoreIdentity> change_identity(Tables& tables, const StoreIdentity& before,
                                      const IdentityOptions& wanted) {
  StoreIdentity after{before.id,
                      wanted.action == "claim" ? before.is_in_keys : wanted.action != "disable"};
  if (wanted.action == "renew") {
    const auto random = system_random();
    after.id = (wanted.id ? *Uuid::parse(*wanted.id) : IdGenerator(system_clock(), *random).next())
                   .to_string();
  }
  const SqlParameters row{{":name", after.id + (after.is_in_keys ? " keys" : " tasks")}};
  POSTRIDER_TRY(tables.execute("identity_set", row));
  const Operator who{operator_name(wanted.operator_name), wanted.reason};
  POSTRIDER_TRY(
      tables.audit(who, "identity_" + wanted.action, after.id,
                   "was " + before.id + (wanted.with_adoptions ? ", with adoptions" : "")));
  return after;
}

/// An empty table, as in the clone of a template, has no row whose id could change.
Result<bool> follows_identity(SqlSession& session, const std::string& name,
                              const IdentityOptions& wanted) {
  if (wanted.with_adoptions || wanted.action != "renew") return wanted.with_adoptions;
  const auto adopted = adoption::AdoptedTable::read(session, name);
  if (!adopted && adoption::is_refusal(adopted.error())) return false;
  if (!adopted) return adopted.error();
  const auto rows = POSTRIDER_TRY(adoption::count_rows(
      session,
      fmt::format("(SELECT 1 AS one FROM {} LIMIT 1) AS r", adoption::RowSql(*adopted).from())));
  return rows == 0 && adopted->row_security() != adoption::RowSecurity::hides_rows;
}

Result<IdentityReport> apply_identity(Tables& tables, const IdentityOptions& wanted,
                                      const std::string& store) {
  const auto found = POSTRIDER_TRY(read_store_identity(tables));
  if (!found) {
    return Error{ErrorCode::schema_mismatch, Disposition::stop,
                 "the store has no identity yet. Run `postrider migrate`.", "identity", ""};
  }
  IdentityReport report{*found};
  if (wanted.action != "show")
    report.identity = POSTRIDER_TRY(change_identity(tables, *found, wanted));
  // An identity that is given with --id may belong to another store.
  if (!store.empty() && (wanted.action == "claim" || (wanted.action == "renew" && !wanted.id)))
    POSTRIDER_TRY(hold_identity(tables, store));
  const auto in_keys = report.identity.is_in_keys ? report.identity.id : "";
  auto records = POSTRIDER_TRY(adoption::list_adoptions(tables.session()));
  for (auto& record : records) {
    if (record.method == adoption::AdoptionMethod::trigger || record.store == in_keys) continue;
    const bool follows = POSTRIDER_TRY(follows_identity(tables.session(), record.table, wanted));
    if (follows) {
      record.store = in_keys;
      const SqlParameters row{{":mapping", record.stored_mapping()}, {":table", record.table}};
      POSTRIDER_TRY(tables.execute("identity_set_adoption", row));
    } else {
      report.earlier_adoptions.push_back(record.table);
    }
  }
  return report;
}

/// It takes no write lock.
Result<IdentityReport> show_identity(const Session& session) {
  const auto reader = session.backend().table_reader();
  adoption::ReadingSession reading(*reader, session.deadline());
  Tables tables(reading);
  return apply_identity(tables, {}, {});
}

std::string identity_text(const IdentityReport& report) {
  const auto& [id, is_in_keys] = report.identity;
  auto text =
      fmt::format("The store's identity is {}.\nThe keys of new sagas and adoptions {}.\n", id,
                  is_in_keys ? "include it" : "lack it until you run `postrider identity enable`");
  for (const auto& name : report.earlier_adoptions) {
    text += fmt::format(
        "The adopted table {} keeps its earlier ids, which another store may share. To change "
        "them, run `postrider identity {} --with-adoptions`.\n",
        harmless(name), is_in_keys ? "enable" : "disable");
  }
  return text;
}

}  // namespace

ExitCode run_identity(const Call<IdentityOptions>& options, Console& console) {
  Session session(options.database);
  // `open` would refuse the copies that this command repairs.
  if (const auto failed = session.load(Needs::store, console)) return *failed;
  if (const auto failed = session.open_loaded(Needs::store, console)) return *failed;
  const auto& store = session.settings().store_name;
  if (options.flags.action == "claim" && store.empty()) {
    console.complain("usage", "claim needs one of the [stores]. Choose it with --store NAME.");
    return ExitCode::usage;
  }
  const auto report =
      options.flags.action == "show"
          ? show_identity(session)
          : transact(*session.backend().saga_store(), session.deadline(),
                     [&](Tables& tables) { return apply_identity(tables, options.flags, store); });
  if (!report) return console.fail(options.command, report.error());
  console.print(options.flags.json ? printed({{"id", report->identity.id},
                                              {"enabled", report->identity.is_in_keys},
                                              {"earlier_adoptions", report->earlier_adoptions}})
                                   : identity_text(*report));
  return ExitCode::ok;
}

}  // namespace postrider::cli
