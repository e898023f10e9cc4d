#include "features/adoption/adopt.hpp"

#include <chrono>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "cli/table.hpp"
#include "features/adoption/adoption_view.hpp"
#include "features/adoption/preview.hpp"
#include "features/common/time_window.hpp"
#include "store/common/schema_change.hpp"
#include "tables/tables.hpp"

namespace postrider::cli {
namespace {

// Copying the rows of a large table takes longer than any call of a relay.
Deadline adoption_deadline() {
  return Deadline::after(store::max_schema_change_time);
}

Operator adoption_operator(const AdoptOptions& options) {
  return {operator_name(options.operator_name), options.reason};
}

bool has_debezium_route(const config::Settings& settings) {
  for (const auto& route : settings.routes) {
    for (const auto& [key, value] : route.destination_values) {
      const auto* text = std::get_if<std::string>(&value);
      if (key.ends_with(".format") && text != nullptr && *text == "debezium") return true;
    }
  }
  return false;
}

Result<adoption::AdoptionRequest> adoption_request_of(const AdoptOptions& options,
                                                      const Session& session) {
  auto tables = tables_of(session);
  const auto window = POSTRIDER_TRY(time_window_of(options.since, "", tables));
  std::optional<bool> with_rows;
  if (options.with_rows || options.without_rows) with_rows = options.with_rows;
  return adoption::AdoptionRequest{.table = options.adopt.value_or(""),
                                   .mapping = fmt::format("{}", fmt::join(options.map, ",")),
                                   .with_rows = with_rows,
                                   .delete_rows = options.delete_rows,
                                   .since = window.since,
                                   .renamed_from = options.renamed_from,
                                   .has_debezium_route = has_debezium_route(session.settings())};
}

/// Runs `change` in a transaction that gives way to writers. Each attempt must plan anew, because
/// MySQL and MariaDB may have committed a part of the one before.
Result<void> change_adoption(const Session& session, Console& console,
                             const std::function<Result<void>(Tables&)>& change) {
  const auto attempt = [&] {
    // A new connection also drops a table lock that the attempt before has left.
    return transact(*session.backend().database(), adoption_deadline(), [&](Tables& open) {
      const auto limited = open.limit_lock_wait();
      return limited ? change(open) : limited;
    });
  };
  return store::retry_schema_change(attempt, {.report = [&](std::string_view text) {
                                      console.note(fmt::format("postrider: note: {}\n", text));
                                    }});
}

/// Fails unless the operator goes on in spite of the concerns.
CliResult<void> accept_concerns(const AdoptOptions& options,
                                const std::vector<std::string>& concerns, Console& console) {
  for (const auto& concern : concerns)
    console.note(fmt::format("postrider: warning: {}\n", harmless(concern)));
  if (concerns.empty() || options.yes || options.print) return {};
  if (!options.dry_run && console.confirm("Adopt the table anyway?").value_or(false)) return {};
  return Failure(
      ExitCode::data,
      fmt::format("{} Follow the advice above, or add --yes to accept it.",
                  options.dry_run ? "this adoption would be refused." : "nothing was changed."));
}

}  // namespace

CommandResult adopt_table(const AdoptOptions& options, const Session& session,
                          const std::function<CommandResult()>& migrate_up, Console& console) {
  const auto& names = session.settings().names;
  const auto request = POSTRIDER_TRY(adoption_request_of(options, session));
  const auto reader = session.backend().database();
  Tables reading(*reader, adoption_deadline());
  const auto plan = POSTRIDER_TRY(adoption::plan_adoption(reading, names, request));
  const auto preview = POSTRIDER_TRY(adoption::preview_adoption(reading, request, plan));

  if (!options.print) console.print(adoption_preview_text(plan, preview));
  POSTRIDER_TRY(accept_concerns(options, preview.concerns, console));
  if (options.print) {
    auto statements = plan.statements;
    statements.insert(statements.end(), plan.bookkeeping.begin(), plan.bookkeeping.end());
    console.print(adoption_script(reading.dialect(), statements));
    return ExitCode::ok;
  }
  if (options.dry_run) {
    console.print("Nothing was changed.\n" + adoption_index_text(preview));
    return ExitCode::ok;
  }
  POSTRIDER_TRY(migrate_up());
  POSTRIDER_TRY(change_adoption(session, console, [&](Tables& open) -> Result<void> {
    const auto current = POSTRIDER_TRY(adoption::plan_adoption(open, names, request));
    return adoption::apply_adoption(open, current, adoption_operator(options));
  }));
  console.print(adoption_result_text(plan) + adoption_index_text(preview));
  return ExitCode::ok;
}

CommandResult release_table(const AdoptOptions& options, const Session& session, Console& console) {
  const auto table = options.release.value_or("");
  const auto& names = session.settings().names;
  POSTRIDER_TRY(change_adoption(session, console, [&](Tables& open) -> Result<void> {
    const auto plan = POSTRIDER_TRY(adoption::plan_release(open, names, table));
    if (!options.print) return adoption::apply_release(open, plan, adoption_operator(options));
    console.print(adoption_script(open.dialect(), plan.statements));
    return {};
  }));
  if (!options.print) {
    console.print(
        fmt::format("{} was released. Its rows no longer become events.\n", harmless(table)));
  }
  return ExitCode::ok;
}

Result<void> check_nothing_adopted(const Session& session) {
  const auto reader = session.backend().database();
  Tables reading(*reader, session.deadline());
  const auto records = POSTRIDER_TRY(adoption::list_adoptions(reading));
  const auto triggers = POSTRIDER_TRY(adoption::list_forwarding_triggers(reading));
  for (const auto& record : records) {
    const auto* trigger = adoption::trigger_on(triggers, record.table);
    if (trigger != nullptr && trigger->needs_no_record()) continue;
    return adoption::adoption_refused(
        fmt::format("{0} is adopted. Run `postrider migrate --release {0}` first.", record.table),
        ErrorCode::conflict);
  }
  return {};
}

}  // namespace postrider::cli
