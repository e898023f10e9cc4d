#include "store/sql/schema_repair.hpp"

#include <cstdint>
#include <string_view>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "store/common/dialect_texts.hpp"

namespace postrider::store {
namespace {

// Views, triggers, the foreign key and the sequence all stay with a table that is renamed.
constexpr std::string_view postgres_reattachment = R"sql(
DO $$
DECLARE
  former regclass := {replaced_events};
  own regclass := '{schema}{prefix}outbox_events';
  found_row record;
BEGIN
  IF former IS NULL THEN
    RETURN;
  END IF;
  EXECUTE format('LOCK TABLE %s, %s IN SHARE ROW EXCLUSIVE MODE', former, own);
  FOR found_row IN
    SELECT t.tgname, t.tgenabled, n.oid IS NULL AS is_missing,
      regexp_replace(pg_get_triggerdef(t.oid), ' ON ("[^"]*"|[^ "])+ ', ' ON ' || own || ' ')
        AS body
    FROM pg_trigger AS t
      LEFT JOIN pg_trigger AS n ON n.tgrelid = own AND n.tgname = t.tgname
    WHERE t.tgrelid = former AND starts_with(t.tgname, '{prefix}outbox_')
  LOOP
    IF found_row.is_missing THEN
      EXECUTE found_row.body;
    END IF;
    EXECUTE format('ALTER TABLE %s %s TRIGGER %I', own, CASE found_row.tgenabled
      WHEN 'D' THEN 'DISABLE' WHEN 'R' THEN 'ENABLE REPLICA' WHEN 'A' THEN 'ENABLE ALWAYS'
      ELSE 'ENABLE' END, found_row.tgname);
  END LOOP;
  FOR found_row IN
    SELECT DISTINCT v.oid::regclass AS name, v.reloptions,
      replace(
        replace(pg_get_viewdef(v.oid), 'FROM ' || former, 'FROM ' || own),
        quote_ident(f.relname) || '.', '{prefix}outbox_events.') AS body
    FROM pg_class AS v
      INNER JOIN pg_rewrite AS r ON r.ev_class = v.oid
      INNER JOIN pg_depend AS d ON d.classid = 'pg_rewrite'::regclass AND d.objid = r.oid
      INNER JOIN pg_class AS f ON f.oid = d.refobjid AND f.oid = former
    WHERE v.oid IN (
      to_regclass('{schema}{prefix}outbox'), to_regclass('{schema}{prefix}outbox_unrouted'))
  LOOP
    EXECUTE format('CREATE OR REPLACE VIEW %s %s AS %s', found_row.name,
      'WITH (' || array_to_string(found_row.reloptions, ', ') || ')', found_row.body);
  END LOOP;
  FOR found_row IN
    SELECT c.conname
    FROM pg_constraint AS c
    WHERE c.conrelid = '{schema}{prefix}outbox_deliveries'::regclass AND c.confrelid = former
  LOOP
    EXECUTE format('ALTER TABLE {schema}{prefix}outbox_deliveries DROP CONSTRAINT %I',
      found_row.conname);
    BEGIN
      EXECUTE format('ALTER TABLE {schema}{prefix}outbox_deliveries ADD CONSTRAINT %I '
        'FOREIGN KEY (referenced_seq) REFERENCES %s (seq) NOT VALID', found_row.conname, own);
    EXCEPTION WHEN invalid_foreign_key OR duplicate_object THEN
      NULL; -- A table that is partitioned by time has no unique index on seq.
    END;
  END LOOP;
  ALTER SEQUENCE {schema}{prefix}outbox_events_seq OWNED BY {schema}{prefix}outbox_events.seq;
  -- The relays have read the former table, so they start again.
  UPDATE {schema}{prefix}outbox_partitions
  SET position = NULL, in_flight = NULL, server_identity = NULL,
    signed_token = signed_token + 1, token = token + 1
  WHERE token > 0;
  -- Writers that use the view have gone on writing to the former table.
  EXECUTE format(
    'INSERT INTO %2$s (%3$s) SELECT %3$s FROM %1$s AS f WHERE f.routed_at IS NULL '
    'AND {schema}{prefix}outbox_routed_at(f.seq) IS NULL '
    'AND NOT EXISTS (SELECT FROM %2$s AS e WHERE e.id = f.id) ORDER BY f.seq',
    former, own, 'id, aggregate_type, aggregate_id, aggregate_version, type, payload, '
    'payload_bytes, content_type, headers, available_at, created_at');
END
$$;
)sql";

std::string partitions_script(Dialect dialect, std::int64_t count) {
  std::vector<std::int64_t> numbers;
  for (std::int64_t number = 0; number < count; ++number)
    numbers.push_back(number);
  const bool needs_quotes = dialect == Dialect::mariadb || dialect == Dialect::mysql;
  return fmt::format(
      "INSERT INTO {{schema}}{{prefix}}outbox_partitions ({})\nVALUES ({})\n{{or_keep token}};\n",
      needs_quotes ? "`partition`" : "partition", fmt::join(numbers, "), ("));
}

}  // namespace

Result<std::string> repair_script(Connection& connection) {
  std::string script;
  auto row = connection.named("schema_faults");
  if (row.next()) {
    // Missing rows at the end look like a store that was created with fewer partitions.
    const auto wanted = row.integer(0) == 0 ? connection.partitions() : row.integer(1);
    if (row.integer(0) < wanted) script = partitions_script(connection.dialect(), wanted);
    if (!row.is_null(2) && connection.dialect() == Dialect::postgres)
      script += postgres_reattachment;
  }
  const auto read = row.result();
  if (!read && read.error().code != ErrorCode::permission_denied &&
      read.error().code != ErrorCode::schema_mismatch)
    return read.error();
  return fill_words(script, connection.dialect(), {});
}

}  // namespace postrider::store
