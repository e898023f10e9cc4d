#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/try.hpp"
#include "cli/identity_holder.hpp"
#include "cli/json_text.hpp"
#include "cli/session.hpp"
#include "features/schema/commands.hpp"
#include "features/schema/giving_way.hpp"

namespace postrider::cli {
namespace {

/// A new slot waits for every transaction of the server that is writing.
constexpr milliseconds slot_patience = std::chrono::minutes(5);

struct SourceChange {
  Result<bool> (SourceSetup::*apply)(EventSource, const Operator&, Deadline);
  std::string_view changed;
  std::string_view unchanged;
};

CommandResult change_source(const Call<SourceCommandOptions>& options, Console& console,
                            const SourceChange& change) {
  const auto& chosen = options.flags;
  Session session(options.database);
  // `open` would refuse an old schema, whose rollback may be waiting for the slot to be dropped.
  POSTRIDER_TRY(session.load(Needs::store, console));
  POSTRIDER_TRY(session.open_loaded(Needs::store, console));
  POSTRIDER_TRY(about("store", check_chosen_store(session)));
  if (!session.backend().source_setup) {
    return Failure(ExitCode::config,
                   "only PostgreSQL needs database objects for an event source. On SQLite, set "
                   "source = \"notify\". On MySQL and MariaDB, source = \"wal\" needs only the "
                   "privileges that `postrider doctor` names.");
  }
  const auto source = parse_event_source(chosen.name).value();
  const Operator who{operator_name(chosen.operator_name), chosen.reason};
  const auto setup = session.backend().source_setup();
  bool changed = false;
  POSTRIDER_TRY(giving_way(console, [&]() -> Result<void> {
    const auto deadline =
        source == EventSource::wal ? Deadline::after(slot_patience) : session.deadline();
    changed = POSTRIDER_TRY((*setup.*change.apply)(source, who, deadline));
    return {};
  }));
  console.print(text_or_json(
      chosen.json,
      fmt::format("Source {} {}.\n", chosen.name, changed ? change.changed : change.unchanged),
      {{"source", chosen.name}, {"changed", changed}}));
  return ExitCode::ok;
}

}  // namespace

CommandResult run_source_create(const Call<SourceCommandOptions>& options, Console& console) {
  return change_source(options, console, {&SourceSetup::create, "was created", "already exists"});
}

CommandResult run_source_drop(const Call<SourceCommandOptions>& options, Console& console) {
  return change_source(options, console, {&SourceSetup::drop, "was dropped", "does not exist"});
}

}  // namespace postrider::cli
