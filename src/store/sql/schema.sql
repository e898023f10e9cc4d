-- The record of migrations. Each store has its own schema_create, schema_exists and schema_objects.

-- name: schema_applied
-- The steps that the database has. Primary key.
SELECT number, name
FROM {schema}{prefix}postrider_schema
WHERE number <> 0
ORDER BY number;

-- name: schema_former
-- See usable_schema.hpp. The catalog.
SELECT {former_schema};

-- name: schema_copied
-- The same, and whether the store is a copy that waits for an answer. Primary key.
SELECT {former_schema}, {awaits_answer};

-- name: schema_faults
-- The partitions, and the catalog.
{schema_faults};

-- name: schema_is_intact
-- 1 if neither schema_former nor schema_faults would find anything. The partitions, and the catalog.
SELECT CASE WHEN {former_schema} IS NULL AND {replaced_events} IS NULL
  AND count(*) = max(p.partition) + 1 THEN 1 ELSE 0 END
FROM {schema}{prefix}outbox_partitions AS p;

-- name: schema_identify
-- Gives the store an identity unless it has one. Primary key.
INSERT INTO {schema}{prefix}postrider_schema (number, name)
VALUES (0, :name)
{or_keep name};

-- name: schema_insert
-- Records a step, after its last statement.
INSERT INTO {schema}{prefix}postrider_schema (number, name)
VALUES (:number, :name);

-- name: schema_delete
-- Forgets a step that was rolled back.
DELETE FROM {schema}{prefix}postrider_schema
WHERE number = :number;

-- name: schema_messages_at_risk
-- Retries and dead letters of receivers, of which no broker has a copy. Reads the whole table.
SELECT count(*)
FROM {schema}{prefix}inbox_messages;

-- name: schema_keys_at_risk
-- Without them, a repeated request writes a second event. Reads the whole table.
SELECT count(*)
FROM {schema}{prefix}outbox_keys;

-- name: schema_receipts_at_risk
-- Without them, a repeated message takes effect again. Reads the whole table.
SELECT count(*)
FROM {schema}{prefix}inbox_receipts;

-- name: schema_answers_at_risk
-- Without them, a repeated command of a saga takes effect again. Reads the whole table.
SELECT count(*)
FROM {schema}{prefix}saga_barrier;

-- name: schema_sagas_at_risk
-- Sagas that have not finished. Reads the whole table.
SELECT count(*)
FROM {schema}{prefix}saga_instances
WHERE finished_at IS NULL;

-- name: schema_replays_at_risk
-- Replays that have events left to send. Reads the whole table.
SELECT count(*)
FROM {schema}{prefix}outbox_replays
WHERE state = 'running';

-- name: schema_job_schedules_at_risk
-- Workers declare their own schedules again, but nobody would set these. Reads the whole table.
SELECT count(*)
FROM {schema}{prefix}outbox_job_schedules
WHERE declared_until IS NULL;

-- name: schema_history_at_risk
-- Reads the whole table.
SELECT count(*)
FROM {schema}{prefix}outbox_events;

-- name: schema_erasures_at_risk
-- Reads the whole table.
SELECT count(*)
FROM {schema}{prefix}outbox_events
WHERE erased_at IS NOT NULL;

-- name: schema_horizons_at_risk
-- Without them, a message whose receipt was purged takes effect again. Reads the whole table.
SELECT count(*)
FROM {schema}{prefix}inbox_horizons;

-- name: schema_events_at_risk
-- Events that have not left. Index: outbox_events_unrouted.
SELECT count(*)
FROM {unrouted_events};

-- name: schema_deliveries_at_risk
-- Deliveries and jobs that are open or are dead letters. Reads the whole table.
SELECT count(*)
FROM {schema}{prefix}outbox_deliveries AS d
WHERE d.current = {true}
  AND d.status IN ('held', 'pending', 'dispatched', 'failed');

-- name: schema_other_sets_sqlite
-- The prefixes of further sets of our tables. SQLite's own table of tables.
SELECT substr(name, 1, length(name) - length('postrider_schema'))
FROM sqlite_master
WHERE type = 'table'
  AND name GLOB '*postrider_schema'
  AND name NOT GLOB '*[^a-z0-9_]*'
  AND name <> '{prefix}postrider_schema'
ORDER BY name;

-- name: schema_other_sets_postgres
-- The quoted schemas and the prefixes of further sets of our tables. The catalog.
SELECT quote_ident(n.nspname) || '.' || left(c.relname, -length('postrider_schema'))
FROM pg_class AS c
  INNER JOIN pg_namespace AS n ON n.oid = c.relnamespace
WHERE c.relkind = 'r'
  AND c.relname ~ '^([a-z_][a-z0-9_]*)?postrider_schema$'
  AND n.nspname ~ '^[-\w .]+$'
  AND '"' || n.nspname || '".' || c.relname <> '{schema}{prefix}postrider_schema'
ORDER BY n.nspname, c.relname;

-- name: schema_other_sets_mariadb
-- The prefixes of further sets of our tables. The server's own table of tables.
SELECT left(table_name, length(table_name) - length('postrider_schema'))
FROM information_schema.tables
WHERE table_schema = database()
  AND table_name REGEXP '^([a-z_][a-z0-9_]*)?postrider_schema$'
  AND table_name <> '{prefix}postrider_schema'
ORDER BY table_name;

-- piece: growing_tables
('{prefix}outbox_events', '{prefix}outbox_deliveries', '{prefix}outbox_keys', '{prefix}outbox_owed',
  '{prefix}outbox_job_results', '{prefix}inbox_receipts', '{prefix}inbox_messages',
  '{prefix}inbox_versions', '{prefix}saga_instances', '{prefix}saga_history', '{prefix}saga_keys',
  '{prefix}saga_barrier')

-- name: schema_partitioned_postgres
-- Those of our tables with work or its proof that have partitions or heirs. The catalog.
SELECT c.relname::text
FROM pg_class AS c
WHERE c.relname IN {{growing_tables}}
  AND c.oid = to_regclass('{schema}' || quote_ident(c.relname))
  AND (c.relkind = 'p' OR EXISTS (SELECT FROM pg_inherits AS i WHERE i.inhparent = c.oid))
ORDER BY 1;

-- name: schema_partitioned_mariadb
-- The same.
SELECT DISTINCT t.table_name
FROM information_schema.partitions AS t
WHERE t.table_schema = database()
  AND t.table_name IN {{growing_tables}}
  AND t.partition_name IS NOT NULL
ORDER BY 1;

-- name: schema_unseen_work
-- Whether jobs wait without a live worker, and events without a relay. It runs on another set's
-- tables. Indexes: outbox_jobs_take, outbox_events_unrouted.
SELECT
  CASE WHEN EXISTS (
    SELECT 1
    FROM {schema}{prefix}outbox_deliveries AS d
    WHERE d.status = 'pending'
      AND d.transport = 'database')
  AND NOT EXISTS (
    SELECT 1
    FROM {schema}{prefix}outbox_workers AS w
    WHERE w.state = 'running'
      AND w.last_seen_at > {now_plus_ms -60000}) THEN 1 ELSE 0 END,
  CASE WHEN NOT EXISTS (
    SELECT 1
    FROM {schema}{prefix}outbox_partitions AS p
    WHERE p.leased_until > {now})
  AND EXISTS (
    SELECT 1
    FROM {unrouted_events}) THEN 1 ELSE 0 END;
