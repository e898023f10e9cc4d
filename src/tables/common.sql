-- What several features run.

-- name: clock
-- The time of the database. No table.
SELECT {now};

-- name: audit_append
-- In the transaction of the change. No index.
INSERT INTO {schema}{prefix}postrider_audit (at, who, action, object, reason, detail)
VALUES ({now}, :who, :action, :object, :reason, :detail);

-- name: table_state
-- The last step, the schema that the tables have come from, and whether they are a copy that waits for
-- an answer. Reads the record of migrations, and the catalog.
SELECT CAST(coalesce(max(abs(number)), 0) AS {integer}), {former_schema}, {awaits_answer}
FROM {schema}{prefix}postrider_schema;

-- name: migration_records
-- Primary key.
SELECT number, name
FROM {schema}{prefix}postrider_schema
WHERE number <> 0
ORDER BY number;

-- name: store_identity
-- Primary key.
SELECT name
FROM {schema}{prefix}postrider_schema
WHERE number = 0;

-- name: identity_holder
-- The name of the store to which an identity belongs. Primary key.
SELECT name
FROM {schema}{prefix}outbox_store_names
WHERE id = :id;

-- name: identity_holder_set
-- Primary key.
INSERT INTO {schema}{prefix}outbox_store_names (id, name)
VALUES (:id, :name)
{or_update id} name = :name;

-- name: identity_set_plain_steps
-- Primary key.
UPDATE {schema}{prefix}postrider_schema
SET plain_steps = CAST(:plain AS {integer})
WHERE number = 0;

-- name: search_path_is_chosen_postgres
-- 1 if the URL or the role has a search path of its own, if the role has a schema of its own, or if
-- it may use no schema that has our tables. The server's settings and the catalog.
SELECT count(*)
FROM pg_settings
WHERE name = 'search_path'
  AND (
    source IN ('client', 'user', 'database user')
    OR NOT EXISTS (
      SELECT
      FROM pg_tables AS t
      WHERE t.tablename LIKE '%postrider_schema'
        AND CASE current_schema()
          WHEN current_user THEN t.schemaname = current_user
          ELSE has_schema_privilege(t.schemaname, 'USAGE')
        END));

-- name: job_exists
-- Any generation counts. Primary key.
SELECT 1
FROM {schema}{prefix}outbox_deliveries
WHERE id = {id}
  AND kind = 'job';

-- name: latest_rows_of_jobs
-- The latest generations of the jobs that had these ids. Primary key, and the index on
-- (event_seq, route, generation).
SELECT CAST(d.id AS CHAR(36))
FROM {schema}{prefix}outbox_deliveries AS asked {by_id}
  INNER JOIN {schema}{prefix}outbox_deliveries AS d
    ON d.event_seq = asked.event_seq AND d.route = asked.route AND d.generation > asked.generation
WHERE asked.id {in :id_list}
  AND asked.kind = 'job'
  AND {current};

-- name: event_start
-- The beginning of an event's payload and headers. Primary key.
SELECT substr(e.payload, 1, 800), substr(e.headers, 1, 8192)
FROM {schema}{prefix}outbox_events AS e
WHERE e.seq = :seq;

-- name: saga_if_unfinished
-- Primary key.
SELECT i.id
FROM {schema}{prefix}saga_instances AS i
WHERE i.id = :id
  AND i.finished_at IS NULL;

-- name: deliveries_on_mariadb_exist
-- One row if the server is MariaDB and the table is in use. Reads one row.
SELECT 1
FROM {schema}{prefix}outbox_deliveries
WHERE version() LIKE '%MariaDB%'
LIMIT 1;
