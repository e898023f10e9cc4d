-- The record of migrations. Each store has its own schema_create, schema_exists and schema_objects.

-- name: schema_drop
-- After the last migration was taken back.
DROP TABLE {schema}{prefix}postrider_schema;

-- name: schema_applied
-- The steps that the database has. Primary key.
SELECT number, name
FROM {schema}{prefix}postrider_schema
ORDER BY number;

-- name: schema_insert
-- Records a step, after its last statement.
INSERT INTO {schema}{prefix}postrider_schema (number, name)
VALUES (:number, :name);

-- name: schema_delete
-- Forgets a step that was taken back.
DELETE FROM {schema}{prefix}postrider_schema
WHERE number = :number;

-- name: schema_messages_at_risk
-- Retries and dead letters of receivers, of which no broker has a copy. Reads the whole table.
SELECT count(*)
FROM {schema}{prefix}inbox_messages;

-- name: schema_parts_at_risk
-- Only MySQL and MariaDB store messages in parts.
SELECT 0;

-- name: schema_parts_at_risk_mariadb
-- Primary key.
SELECT count(DISTINCT inbox_id)
FROM {schema}{prefix}inbox_parts;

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

-- name: schema_jobs_at_risk
-- Jobs that are open or are dead letters. Reads the whole table.
SELECT count(*)
FROM {schema}{prefix}outbox_deliveries AS d
WHERE d.kind = 'job'
  AND d.current = {true}
  AND d.status IN ('pending', 'dispatched', 'failed');

-- name: schema_events_at_risk
-- Events that have not left. Index: outbox_events_unrouted.
SELECT count(*)
FROM {unrouted_events};

-- name: schema_deliveries_at_risk
-- Deliveries that are open or are dead letters. Reads the whole table.
SELECT count(*)
FROM {schema}{prefix}outbox_deliveries AS d
WHERE d.current = {true}
  AND d.status IN ('held', 'pending', 'dispatched', 'failed');
