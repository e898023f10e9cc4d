-- The listener that the stores of a database share. No statement locks a store's tables or needs a
-- privilege on them, so one store cannot hold up the wake-ups of the others.

-- name: listener_find_tables
-- Returns a row for each table in $2, whose schemas are in $1. Its
-- oid is null if the table is missing. Catalogs only.
-- Only here: no other database has notifications.
SELECT
  (
    SELECT c.oid::bigint
    FROM pg_class AS c
    WHERE c.relname = t.table_name::name
      AND c.relnamespace = (
        SELECT n.oid FROM pg_namespace AS n WHERE n.nspname = t.schema_name::name)) AS table_oid,
  'postrider_jobs_' || md5(t.schema_name || '.' || t.table_name) AS jobs_channel,
  current_setting('max_prepared_transactions') <> '0' AS may_prepare
FROM (
  SELECT coalesce(nullif(g.schema_name, ''), current_schema()) AS schema_name, g.table_name, g.place
  FROM unnest($1::text[], $2::text[]) WITH ORDINALITY AS g (schema_name, table_name, place)) AS t
ORDER BY t.place;

-- name: listener_ask
-- Does what wakeup_ask does for each oid in $1, and returns those whose lock it got. No table.
-- Only here: no other database has notifications.
SELECT
  t.table_oid,
  CASE
    WHEN current_setting('idle_session_timeout', true) IS NOT NULL
      THEN set_config('idle_session_timeout', '30s', false)
  END
FROM unnest($1::bigint[]) AS t (table_oid)
WHERE pg_try_advisory_lock(1349743998, t.table_oid::oid::integer);

-- name: listener_stop_asking
-- Releases the locks of listener_ask. No table.
-- Only here: no other database has notifications.
SELECT pg_advisory_unlock(1349743998, t.table_oid::oid::integer)
FROM unnest($1::bigint[]) AS t (table_oid);
