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
#include "runtime/stores/open_work.hpp"
#include "store/adoption/plan.hpp"
#include "store/adoption/row_sql.hpp"
#include "store/adoption/statements.hpp"
#include "tables/store_identity.hpp"
#include "tables/table_check.hpp"
#include "tables/tables.hpp"

namespace postrider::cli {
namespace {

// Open work is counted and discarded in whole tables.
constexpr auto open_work_timeout = std::chrono::minutes(30);

struct IdentityReport {
  StoreIdentity identity;
  std::vector<std::string> earlier_adoptions = {};  ///< tables whose ids do not follow it
  bool has_plain_steps = false;
};

Result<void> set_awaits_answer(Tables& tables, bool awaits) {
  return tables.execute_queued("identity_set_awaits_answer",
                               {{":awaits", std::int64_t{awaits ? 1 : 0}}});
}

Result<bool> read_plain_steps(Tables& tables) {
  const auto plain = POSTRIDER_TRY(tables.first<std::int64_t>("identity_plain_steps"));
  return plain == 1;
}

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
  auto detail = "was " + before.id + (wanted.with_adoptions ? ", with adoptions" : "");
  if (!wanted.step_header.empty()) {
    const SqlParameters plain{{":plain", std::int64_t{wanted.step_header == "plain" ? 1 : 0}}};
    POSTRIDER_TRY(tables.execute("identity_set_plain_steps", plain));
    detail += ", step header " + wanted.step_header;
  }
  if (!wanted.open_work.empty()) detail += ", " + wanted.open_work + " open work";
  if (wanted.open_work == "discard") POSTRIDER_TRY(runtime::discard_open_work(tables));
  if (wanted.action == "renew" || wanted.action == "claim")
    POSTRIDER_TRY(set_awaits_answer(tables, wanted.open_work == "hold"));
  const Operator who{operator_name(wanted.operator_name), wanted.reason};
  POSTRIDER_TRY(tables.audit(who, "identity_" + wanted.action, after.id, detail));
  return after;
}

/// An empty table, as in the clone of a template, has no row whose id could change.
Result<bool> follows_identity(Tables& tables, const std::string& name,
                              const IdentityOptions& wanted) {
  if (wanted.with_adoptions || wanted.action != "renew") return wanted.with_adoptions;
  const auto adopted = adoption::AdoptedTable::read(tables, name);
  if (!adopted && adoption::is_refusal(adopted.error())) return false;
  if (!adopted) return adopted.error();
  const auto rows = POSTRIDER_TRY(adoption::count_rows(
      tables,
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
  report.has_plain_steps = POSTRIDER_TRY(read_plain_steps(tables));
  const auto in_keys = report.identity.is_in_keys ? report.identity.id : "";
  auto records = POSTRIDER_TRY(adoption::list_adoptions(tables));
  for (auto& record : records) {
    if (record.method == adoption::AdoptionMethod::trigger || record.store == in_keys) continue;
    const bool follows = POSTRIDER_TRY(follows_identity(tables, record.table, wanted));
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
  auto tables = tables_of(session).until(session.deadline());
  return apply_identity(tables, {}, {});
}

std::string identity_text(const IdentityReport& report) {
  const auto& [id, is_in_keys] = report.identity;
  auto text =
      fmt::format("The store's identity is {}.\nThe keys of new sagas and adoptions {}.\n", id,
                  is_in_keys ? "include it" : "lack it until you run `postrider identity enable`");
  if (is_in_keys && !report.has_plain_steps)
    text += "New sagas append it to the header saga-step.\n";
  for (const auto& name : report.earlier_adoptions) {
    text += fmt::format(
        "The adopted table {} keeps its earlier ids, which another store may share. To change "
        "them, run `postrider identity {} --with-adoptions`.\n",
        harmless(name), is_in_keys ? "enable" : "disable");
  }
  return text;
}

/// Migrating to step 0 applies nothing, but repairs what still names the original's schema.
Result<void> prepare_identity_tables(const Session& session, const std::string& action) {
  auto tables = tables_of(session);
  auto usable = check_tables(tables);
  if (usable || (action != "renew" && action != "claim")) return usable;
  POSTRIDER_TRY(session.backend().migrator()->up(0, Deadline::after(open_work_timeout)));
  return check_tables(tables);
}

/// Counts the open work, and asks what becomes of it unless `wanted` says so. From the question to
/// its answer, no process starts on the store. Without an answer, `open_work` becomes "hold".
Result<runtime::OpenWork> decide_open_work(const Session& session, IdentityOptions& wanted,
                                           Console& console) {
  auto reading = tables_of(session);
  // A restored store gets its own identity back with --id, so the work is its own.
  if (wanted.id && wanted.open_work.empty() && check_chosen_store(session) &&
      check_tables_may_run(reading))
    wanted.open_work = "keep";
  const auto count = [&](Tables& tables) {
    auto found = runtime::count_open_work(tables);
    if (!found || found->empty() || !wanted.open_work.empty()) return found;
    if (auto set = set_awaits_answer(tables, true); !set) found = set.error();
    return found;
  };
  auto work = transact(*session.backend().database(), Deadline::after(open_work_timeout), count);
  if (!work || work->empty() || !wanted.open_work.empty()) return work;
  const auto fact =
      fmt::format("store has open work that its original may also do: {}.", work->text());
  if (console.confirm("The " + fact + " Discard it here?").value_or(false)) {
    wanted.open_work = "discard";
  } else if (console.confirm("Keep it, so that it runs here?").value_or(false)) {
    wanted.open_work = "keep";
  } else {
    wanted.open_work = "hold";
    console.note("postrider: warning: the " + fact +
                 " No relay, worker or receiver starts on it until you repeat this command with "
                 "--open-work discard or --open-work keep.\n");
  }
  return work;
}

std::string identity_json(const IdentityReport& report, const runtime::OpenWork& work) {
  nlohmann::ordered_json json{{"id", report.identity.id},
                              {"enabled", report.identity.is_in_keys},
                              {"earlier_adoptions", report.earlier_adoptions},
                              {"step_header", report.has_plain_steps ? "plain" : "qualified"}};
  if (!work.empty()) {
    json["open_work"] = {{"events", work.events},
                         {"jobs", work.jobs},
                         {"sagas", work.sagas},
                         {"messages", work.messages},
                         {"replays", work.replays}};
  }
  return printed(json);
}

}  // namespace

CommandResult run_identity(const Call<IdentityOptions>& options, Console& console) {
  Session session(options.database);
  // `open` would refuse the copies that this command repairs.
  POSTRIDER_TRY(session.load(Needs::store, console));
  POSTRIDER_TRY(session.open_loaded(Needs::store, console));
  const auto& store = session.settings().store_name;
  auto wanted = options.flags;
  POSTRIDER_TRY(prepare_identity_tables(session, wanted.action));
  const auto work = POSTRIDER_TRY(
      wanted.action == "renew" ? decide_open_work(session, wanted, console) : runtime::OpenWork());
  const bool discards = wanted.open_work == "discard";
  const auto report = POSTRIDER_TRY(
      wanted.action == "show"
          ? show_identity(session)
          : transact(*session.backend().database(),
                     discards ? Deadline::after(open_work_timeout) : session.deadline(),
                     [&](Tables& tables) { return apply_identity(tables, wanted, store); }));
  if (!wanted.json && !work.empty() && wanted.open_work != "hold")
    console.print(
        fmt::format("{} the open work: {}.\n", discards ? "Discarded" : "Kept", work.text()));
  console.print(wanted.json ? identity_json(report, work) : identity_text(report));
  return wanted.open_work == "hold" ? ExitCode::config : ExitCode::ok;
}

}  // namespace postrider::cli
