-- The columns fairness_key and expires_at. Only these statements and those of fetch.sql name them,
-- so that all others work on a database that has not been migrated.

-- name: jobs_have_late_options
-- A row if the columns exist. Reads the whole table, which has one row for each migration.
SELECT 1
WHERE {has_step 'add_fairness_and_expiry'};

-- name: jobs_set_late_options
-- Follows the insert of a job in its transaction. Primary key.
UPDATE {schema}{prefix}outbox_deliveries
SET fairness_key = :fairness_key,
  expires_at = :expires_at
WHERE id = :id;

-- name: jobs_get_late_options
-- Primary key.
SELECT d.fairness_key, d.expires_at
FROM {schema}{prefix}outbox_deliveries AS d
WHERE d.id = :id;

-- name: jobs_inherited_late_options
-- What the previous generations of these jobs had. Primary key, and the unique index on (event_seq,
-- route, generation).
SELECT p.fairness_key, p.expires_at, d.id
FROM {schema}{prefix}outbox_deliveries AS d {by_primary_key}
  INNER JOIN {schema}{prefix}outbox_deliveries AS p
    ON p.event_seq = d.event_seq AND p.route = d.route AND p.generation = d.generation - 1
WHERE d.id {in :ids}
  AND (p.fairness_key IS NULL AND p.expires_at IS NULL) IS NOT TRUE;

-- name: jobs_get_dispatched_with_expiry
-- The same as jobs_get_dispatched, with one more column. Primary key.
SELECT {{dispatched_job_columns}}, d.expires_at
{{current_dispatch}};

-- name: jobs_expired
-- Pending jobs whose time has passed, except locked ones. Index: outbox_jobs_expiry.
SELECT d.id
FROM {schema}{prefix}outbox_deliveries AS d {only_by_index outbox_jobs_expiry}
WHERE d.status = 'pending'
  AND d.{pending_expires_at} <= :now
ORDER BY d.{pending_expires_at}
LIMIT :limit
{skip_locked};

-- name: jobs_describe_expired
-- What hooks and logs say of these jobs. Primary keys.
SELECT d.id, d.event_seq, d.event_id, d.route, d.job, d.queue, d.attempts, d.retry_delays, d.hooks,
  e.type, e.aggregate_type, e.aggregate_id, CASE WHEN d.hooks IS NOT NULL THEN e.headers END,
  d.failure_code, d.interruptions, d.deaths, {first_job_id}
FROM {schema}{prefix}outbox_deliveries AS d {by_primary_key}
  LEFT JOIN {events_of_deliveries} AS e ON e.seq = d.event_seq
WHERE d.id {in :ids}
ORDER BY d.expires_at, d.id;

-- name: jobs_lock_expired
-- Locks those of these jobs that nobody else has locked. Primary key.
SELECT d.id, d.status
FROM {schema}{prefix}outbox_deliveries AS d {by_primary_key}
WHERE d.id {in :ids}
{skip_locked};

-- name: jobs_expire
-- Cancels pending jobs that jobs_lock_expired has locked. Primary key.
UPDATE {schema}{prefix}outbox_deliveries {by_primary_key}
SET status = 'cancelled',
  finished_at = :now,
  failure_code = :code,
  failure_detail = :detail
WHERE id {in :ids};
