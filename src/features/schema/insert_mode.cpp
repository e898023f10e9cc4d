// `postrider insert-mode`: shows or switches how PostgreSQL numbers new events.
#include <string>
#include <string_view>
#include <variant>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <postrider/saga/store.hpp>

#include "base/try.hpp"
#include "cli/json_text.hpp"
#include "cli/session.hpp"
#include "features/schema/commands.hpp"
#include "features/schema/giving_way.hpp"

namespace postrider::cli {
namespace {

constexpr std::string_view read_insert_mode = R"(
SELECT CASE WHEN a.atthasdef THEN 'direct' ELSE 'trigger' END
FROM pg_attribute AS a
WHERE a.attrelid = CAST('{schema}{prefix}outbox_events' AS regclass) AND a.attname = 'seq')";

constexpr std::string_view set_insert_mode = R"(
INSERT INTO {schema}{prefix}postrider_audit (at, who, action, object, reason)
SELECT clock_timestamp(), :who, 'insert_mode', :mode, :reason
FROM {schema}{prefix}outbox_set_insert_mode(:mode))";

Error insert_mode_refused(std::string message) {
  return {ErrorCode::schema_mismatch, Disposition::stop, std::move(message), "insert-mode", ""};
}

/// Returns the mode from now on.
Result<std::string> apply_insert_mode(Tables& tables, const SourceCommandOptions& wanted) {
  if (tables.dialect() != SqlDialect::postgres) {
    return insert_mode_refused(
        "Only PostgreSQL has a choice of insert modes. SQLite and MariaDB always use a trigger, "
        "and "
        "MySQL never does.");
  }
  const auto now =
      POSTRIDER_TRY(tables.run({"insert_mode_read", read_insert_mode, {}, {SqlType::text}}));
  const auto mode = std::get<std::string>(now.rows.at(0).at(0));
  if (wanted.name.empty() || wanted.name == mode) return mode;
  POSTRIDER_TRY(tables.limit_lock_wait());
  POSTRIDER_TRY(tables.run({"insert_mode_set",
                            set_insert_mode,
                            {{":who", operator_name(wanted.operator_name)},
                             {":mode", wanted.name},
                             {":reason", wanted.reason}},
                            {}}));
  return wanted.name;
}

}  // namespace

CommandResult run_insert_mode(const Call<SourceCommandOptions>& options, Console& console) {
  const auto session = POSTRIDER_TRY(open_session(options, console));
  std::string mode;
  POSTRIDER_TRY(giving_way(console, [&] {
    return session.backend().database()->transact(
        session.deadline(), [&](const SagaTransaction& transaction) -> Result<void> {
          Tables tables(transaction.session());
          mode = POSTRIDER_TRY(apply_insert_mode(tables, options.flags));
          return {};
        });
  }));
  console.print(text_or_json(options.flags.json, fmt::format("The insert mode is {}.\n", mode),
                             {{"mode", mode}}));
  return ExitCode::ok;
}

}  // namespace postrider::cli
