-- Jobs as an application reads and locks them.

-- name: job_read
-- The latest generation. Primary keys, and the unique index on (event_seq, route, generation).
SELECT {job_info}
FROM {schema}{prefix}outbox_deliveries AS asked
  INNER JOIN {schema}{prefix}outbox_deliveries AS d
    ON d.event_seq = asked.event_seq AND d.route = asked.route
  LEFT JOIN {schema}{prefix}outbox_events AS e ON e.seq = d.event_seq
  LEFT JOIN {schema}{prefix}outbox_job_results AS r ON r.delivery_id = d.id
WHERE asked.id = :id
  AND asked.kind = 'job'
ORDER BY d.generation DESC
LIMIT 1;

-- name: job_list
-- Newest first, behind a cursor. Unique index on (event_seq, route, generation).
SELECT {job_info}
FROM {schema}{prefix}outbox_deliveries AS d
  LEFT JOIN {schema}{prefix}outbox_events AS e ON e.seq = d.event_seq
  LEFT JOIN {schema}{prefix}outbox_job_results AS r ON r.delivery_id = d.id
WHERE d.kind = 'job'
  AND d.current = {true}
  AND d.event_seq <= :seq
  AND (d.event_seq < :seq OR d.route < :route)
  AND (d.job = :job OR (:job IS NULL AND substr(d.job, 1, 5) <> 'saga.'))
  AND (:queue IS NULL OR d.queue = :queue)
  AND (:status IS NULL OR d.status = :status)
  AND (:key IS NULL OR d.unique_key = :key OR d.serial_key = :key)
ORDER BY d.event_seq DESC, d.route DESC
LIMIT :limit;

-- name: job_errors_readable_postgres
-- Returns a row if job_errors can run. No table.
SELECT 1
WHERE has_table_privilege(to_regclass('{schema}{prefix}outbox_job_failures'), 'SELECT')
  AND has_table_privilege(to_regclass('{schema}{prefix}outbox_job_errors'), 'SELECT');

-- name: job_errors
-- The caller sorts them, because MySQL can run out of memory when it sorts long texts. Primary keys.
SELECT g.id, f.attempt, f.failed_at, f.code, f.detail, x.type, x.message, x.stack
FROM {schema}{prefix}outbox_deliveries AS g
  INNER JOIN {schema}{prefix}outbox_deliveries AS d
    ON d.event_seq = g.event_seq AND d.route = g.route
  INNER JOIN {schema}{prefix}outbox_job_failures AS f ON f.delivery_id = d.id
  LEFT JOIN {schema}{prefix}outbox_job_errors AS x
    ON x.delivery_id = f.delivery_id AND x.dispatch_id = f.dispatch_id
WHERE g.id {in :ids};

-- name: job_of_event
-- A job from postrider_enqueue has another id than its event. Unique indexes.
SELECT d.id
FROM {schema}{prefix}outbox_events AS e
  INNER JOIN {schema}{prefix}outbox_deliveries AS d ON d.event_seq = e.seq
WHERE e.id = :id
ORDER BY d.generation;

-- name: job_first_id
-- The id by which callers know a job that an operator has retried. Primary key.
SELECT {first_job_id}
FROM {schema}{prefix}outbox_deliveries AS d
WHERE d.id = :id;

-- name: job_lock
-- Precedes a change, because MySQL's count of rows leaves out an unchanged one. Primary key.
SELECT d.status, {now}
FROM {schema}{prefix}outbox_deliveries AS d {by_primary_key}
WHERE d.id = :id
  AND d.kind = 'job'
{for_no_key_update};

-- name: job_lock_visible_mariadb
-- The open job with a unique key, if the snapshot has one. The subquery locks no gap, whereas an
-- insert that meets the key would lock the end of the table. Index: outbox_jobs_unique.
SELECT d.id, d.status, d.event_id, d.dispatch_id IS NOT NULL OR d.generation > 1
FROM {prefix}outbox_deliveries AS d {by_primary_key}
WHERE d.id = (
    SELECT id FROM {prefix}outbox_deliveries WHERE job = :job AND open_unique_key = :unique_key)
  AND d.status IN ('pending', 'dispatched')
FOR UPDATE;
