#pragma once
/// \file
/// Which schemas this build works on: none that is too old, and no copy that has not been repaired.

#include <string>
#include <string_view>

#include "base/utf8.hpp"
#include "store/common/dialect_texts.hpp"

namespace postrider::store {

/// The `native_code` with which `check_schema` reports that the tables are missing, and that the
/// database has a set which the configuration may have meant.
inline constexpr std::string_view tables_are_elsewhere = "tables_elsewhere";

[[nodiscard]] inline std::string old_schema_message(int last_applied, int newest) {
  return "the database is at schema " + std::to_string(last_applied) + " and this build needs " +
         std::to_string(newest) + ". Run `postrider migrate`.";
}

/// The other schema that our functions name on PostgreSQL, or our view on MySQL and MariaDB. It is
/// NULL if there is none. The functions come from different steps, of which a tool may have run
/// some since the move.
inline constexpr Placeholder former_schema_word{"{former_schema}", "NULL", R"sql((
  SELECT min(f.name)
  FROM pg_proc AS p,
    pg_catalog.substring(p.prosrc, '"([^"]+)"[.]{prefix}outbox_') AS f (name)
  WHERE p.oid IN (
      to_regproc('{schema}{prefix}outbox_events_before_insert'),
      to_regproc('{schema}{prefix}outbox_insert_jobs'),
      to_regproc('{schema}{prefix}outbox_fence'))
    AND '"' || f.name || '".' <> '{schema}'))sql",
                                                R"sql((
  SELECT substring_index(substring_index(v.view_definition, ' from `', -1), '`.`', 1)
  FROM information_schema.views AS v
  WHERE v.table_schema = database()
    AND v.table_name = '{prefix}outbox'
    AND v.view_definition LIKE '%`routed_at`% from `%`.`{prefix}outbox_events`'
    AND locate(CAST(lower(concat(' from `', v.table_schema, '`.')) AS BINARY),
      CAST(lower(v.view_definition) AS BINARY)) = 0))sql"};

/// Before the column's migration, its name means the column of `absent`.
inline constexpr std::string_view awaits_answer_sql = R"sql((
  SELECT CAST(coalesce(
    (SELECT awaits_answer FROM {schema}{prefix}postrider_schema WHERE number = 0), 0) AS {integer})
  FROM (SELECT 0 AS awaits_answer) AS absent))sql";

/// Returns why the store must not be served, or an empty string.
[[nodiscard]] inline std::string copied_store_fault(const std::string& former_schema,
                                                    bool awaits_answer) {
  if (!former_schema.empty()) {
    return "these tables were copied or renamed, and their functions or views still use those in " +
           clean_text(former_schema, 64) +
           ". Run `postrider identity renew` for a copy, and otherwise `postrider migrate`.";
  }
  if (!awaits_answer) return "";
  return "this store is a copy with open work of its original. Run `postrider identity renew` with "
         "--open-work discard or keep. If it is no copy, run `postrider identity claim`.";
}

}  // namespace postrider::store
