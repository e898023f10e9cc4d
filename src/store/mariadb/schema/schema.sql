-- Which migrations have run.

-- name: schema_lock
-- Lets one migration run at a time: MariaDB commits each statement of one by itself. A lock of the
-- session, by the name of the database.
-- Only here: the others migrate in a transaction.
SELECT get_lock(concat('postrider_', left(
  /*M! md5( */ /*!80000 sha2( */ concat(database(), '{prefix}') /*!80000 , 256 */), 32)), :seconds);

-- name: schema_unlock
-- Only here: the others migrate in a transaction.
SELECT release_lock(concat('postrider_', left(
  /*M! md5( */ /*!80000 sha2( */ concat(database(), '{prefix}') /*!80000 , 256 */), 32)));

-- name: schema_node_create
-- Where several nodes accept writes, its one row names the node on which a migration runs.
-- Only here: the others have one node that writes.
CREATE TABLE IF NOT EXISTS {prefix}postrider_migration_lock (
  id INT NOT NULL,
  node VARBINARY(300) NOT NULL,
  PRIMARY KEY (id)
) ENGINE = InnoDB;

-- name: schema_node_identify
-- The row names the node, or the session where no named lock keeps the node's sessions apart.
-- Only here: the others have one node that writes.
SET @postrider_migrator = if(
  :by_session,
  concat_ws('/', @@hostname, @@port, current_user(), connection_id()),
  concat(@@hostname, ':', @@port));

-- name: schema_node_recover
-- Removes the row of a session that has ended. A user sees only its own sessions on this node.
-- Only here: the others have one node that writes.
DELETE FROM {prefix}postrider_migration_lock
WHERE instr(node, concat_ws('/', @@hostname, @@port, current_user(), '')) = 1
  AND CAST(substring_index(node, '/', -1) AS UNSIGNED) NOT IN (
    SELECT p.id FROM information_schema.processlist AS p);

-- name: schema_node_lock
-- Only here: the others have one node that writes.
INSERT IGNORE INTO {prefix}postrider_migration_lock (id, node)
VALUES (1, @postrider_migrator);

-- name: schema_node_holder
-- The node that has the row, and whether it is this one.
-- Only here: the others have one node that writes.
SELECT l.node, l.node = @postrider_migrator
FROM {prefix}postrider_migration_lock AS l;

-- name: schema_node_unlock
-- Only here: the others have one node that writes.
DELETE FROM {prefix}postrider_migration_lock
WHERE node = @postrider_migrator;

-- name: schema_create
-- Made before the first migration.
CREATE TABLE IF NOT EXISTS {prefix}postrider_schema (
  number INT NOT NULL,
  name VARCHAR(100) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  applied_at DATETIME(6) NOT NULL DEFAULT (utc_timestamp(6)),
  PRIMARY KEY (number)
) ENGINE = InnoDB;

-- name: schema_exists
-- Whether any migration ever ran. The server's own table of tables.
SELECT 1
FROM information_schema.tables
WHERE table_schema = database()
  AND table_name = '{prefix}postrider_schema';

-- name: schema_objects
-- The objects with the names that migrations use, and their columns, as SchemaObjects reads them.
-- With a condition on trigger_schema, MariaDB would open the tables of every database.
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
SELECT trigger_name, 'trigger', event_object_table
FROM information_schema.triggers
WHERE event_object_schema = database()
  AND find_in_set(trigger_name, :names)
UNION ALL
SELECT table_name, 'column', column_name
FROM information_schema.columns
WHERE table_schema = database()
  AND find_in_set(table_name, :names);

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
    '{prefix}inbox_horizons', '{prefix}outbox_subscribers', '{prefix}outbox_reservations',
    '{prefix}saga_instances', '{prefix}saga_keys', '{prefix}saga_locks', '{prefix}saga_barrier')
ORDER BY table_name;

-- name: schema_galera
-- Returns a row when the server is a node of a Galera cluster. The server's own table of variables.
-- Only here: only MariaDB has Galera.
SELECT 1
FROM information_schema.global_variables AS g
WHERE g.variable_name = 'WSREP_ON'
  AND g.variable_value = 'ON';
