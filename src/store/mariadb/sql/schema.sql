-- Which migrations have run.

-- name: schema_lock
-- Lets one migration run at a time: MariaDB commits each statement of one by itself. A lock of the
-- session, by the name of the database.
-- Only here: the others migrate in a transaction.
SELECT get_lock(concat('postrider_', left(
  /*M! md5( */ /*!80400 sha2( */ concat(database(), '{prefix}') /*!80400 , 256 */), 32)), :seconds);

-- name: schema_unlock
-- Only here: the others migrate in a transaction.
SELECT release_lock(concat('postrider_', left(
  /*M! md5( */ /*!80400 sha2( */ concat(database(), '{prefix}') /*!80400 , 256 */), 32)));

-- name: schema_create
-- Made before the first migration.
CREATE TABLE IF NOT EXISTS {prefix}postrider_schema (
  number INT NOT NULL,
  name VARCHAR(100) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  applied_at DATETIME(6) NOT NULL DEFAULT (utc_timestamp(6)),
  PRIMARY KEY (number)
) ENGINE = InnoDB;

-- name: schema_drop
-- After the last migration was taken back.
DROP TABLE {prefix}postrider_schema;

-- name: schema_exists
-- Whether any migration ever ran. The server's own table of tables.
SELECT 1
FROM information_schema.tables
WHERE table_schema = database()
  AND table_name = '{prefix}postrider_schema';

-- name: schema_objects
-- The objects with the names that migrations use, and their columns, as SchemaObjects reads them.
SELECT table_name, if(table_type = 'SEQUENCE', 'sequence', 'table'), ''
FROM information_schema.tables
WHERE table_schema = database()
  AND table_type <> 'VIEW'
  AND find_in_set(table_name, :names)
UNION ALL
SELECT table_name, 'view', view_definition
FROM information_schema.views
WHERE table_schema = database()
  AND find_in_set(table_name, :names)
UNION ALL
SELECT table_name, 'column', column_name
FROM information_schema.columns
WHERE table_schema = database()
  AND find_in_set(table_name, :names);

-- name: schema_applied
-- The steps that the database has. Primary key.
SELECT number, name
FROM {prefix}postrider_schema
ORDER BY number;

-- name: schema_insert
-- Records a step, behind its last statement.
INSERT INTO {prefix}postrider_schema (number, name)
VALUES (:number, :name);

-- name: schema_delete
-- Forgets a step, behind the last statement that took it back.
DELETE FROM {prefix}postrider_schema
WHERE number = :number;

-- name: schema_messages_at_risk
-- Retries and dead letters of receivers, of which no broker has a copy. Reads the whole table.
SELECT count(*)
FROM {prefix}inbox_messages;

-- name: schema_sagas_at_risk
-- Sagas that have not finished. Reads the whole table.
SELECT count(*)
FROM {prefix}saga_instances
WHERE finished_at IS NULL;

-- name: schema_rows_at_risk
-- How much would be lost: events that have not left, and deliveries that are open. Indexes:
-- outbox_events_unrouted_idx and outbox_deliveries_status_idx.
SELECT
  (SELECT count(*) FROM {prefix}outbox_events WHERE routed_at IS NULL),
  (
    SELECT count(*)
    FROM {prefix}outbox_deliveries
    WHERE status IN ('held', 'pending', 'dispatched'));

-- name: schema_engines
-- Tables of ours whose engine has no transactions: somebody has converted them. The server's own
-- table of tables.
-- Only here: the others have one engine.
SELECT table_name
FROM information_schema.tables
WHERE table_schema = database()
  AND engine <> 'InnoDB'
  AND table_name IN (
    '{prefix}outbox_events', '{prefix}outbox_deliveries', '{prefix}outbox_partitions',
    '{prefix}outbox_throttles', '{prefix}outbox_targets',
    '{prefix}outbox_keys', '{prefix}outbox_routes', '{prefix}outbox_aggregates',
    '{prefix}outbox_workers', '{prefix}outbox_queues', '{prefix}outbox_job_failures',
    '{prefix}outbox_schedules', '{prefix}outbox_schedule_slots',
    '{prefix}inbox_receipts', '{prefix}inbox_messages', '{prefix}inbox_versions',
    '{prefix}saga_instances', '{prefix}saga_keys', '{prefix}saga_locks', '{prefix}saga_barrier')
ORDER BY table_name;

-- name: schema_galera
-- Returns a row when the server is a node of a Galera cluster. The server's own table of variables.
-- Only here: only MariaDB has Galera.
SELECT 1
FROM information_schema.global_variables AS g
WHERE g.variable_name = 'WSREP_ON'
  AND g.variable_value = 'ON';
