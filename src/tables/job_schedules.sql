-- The schedules that applications define in code.

-- name: job_schedules_list
-- One page of those whose name contains :part. Primary key.
SELECT s.name, s.cron, s.time_zone, s.job, s.queue, s.next_at, s.declared_until, s.paused_at,
  s.last_slot_at, s.last_job_id, s.problem
FROM {schema}{prefix}outbox_job_schedules AS s
WHERE length(:part) = 0
  OR {find}(lower(s.name), lower(:part)) > 0
ORDER BY s.name
LIMIT :limit OFFSET :skipped;

-- name: job_schedules_state
-- Primary key.
SELECT s.name, s.cron, s.time_zone, s.job, s.queue, s.next_at, s.declared_until, s.paused_at,
  s.last_slot_at, s.last_job_id, s.problem
FROM {schema}{prefix}outbox_job_schedules AS s
WHERE s.name = :name;

-- name: job_schedules_troubled
-- Those that have a problem or are late. One that no running worker declares has been removed from
-- the code, unless no worker serves its queue. Reads the table.
SELECT s.name, s.cron, s.time_zone, s.job, s.queue, s.next_at, s.declared_until, s.paused_at,
  s.last_slot_at, s.last_job_id, s.problem
FROM {schema}{prefix}outbox_job_schedules AS s
WHERE s.paused_at IS NULL
  AND (s.problem IS NOT NULL OR s.next_at < :before)
  AND (
    s.declared_until IS NULL
    OR s.declared_until > :before
    OR NOT EXISTS (
      SELECT 1
      FROM {schema}{prefix}outbox_workers AS w
      WHERE w.state IN ('running', 'quiet', 'stopping')
        AND w.last_seen_at > :before
        AND replace(w.queues, replace('"q"', 'q', s.queue), '') <> w.queues))
ORDER BY s.next_at, s.name
LIMIT 20;

-- name: job_schedules_upcoming
-- Those that are due by :before, earliest first. Index: outbox_job_schedules_next.
SELECT s.name, s.next_at, s.declared_until
FROM {schema}{prefix}outbox_job_schedules AS s
WHERE s.next_at <= :before
ORDER BY s.next_at, s.name
LIMIT 10000;

-- name: job_schedules_upcoming_mariadb
-- The same. After many schedules have moved on, the optimizer would read the table.
SELECT s.name, s.next_at, s.declared_until
FROM {prefix}outbox_job_schedules AS s FORCE INDEX ({prefix}outbox_job_schedules_next_idx)
WHERE s.next_at <= :before
ORDER BY s.next_at, s.name
LIMIT 10000;

-- name: job_schedules_any_upcoming
-- A row if any is due within :within_ms. Index: outbox_job_schedules_next.
SELECT 1
FROM (SELECT CAST(:within_ms AS {integer}) AS ms) AS w
WHERE (SELECT min(s.next_at) FROM {schema}{prefix}outbox_job_schedules AS s)
  <= {now_plus_ms w.ms};

-- name: job_schedules_get
-- Primary key.
SELECT s.name, s.cron, s.time_zone, s.job, s.queue, s.options, s.payload
FROM {schema}{prefix}outbox_job_schedules AS s
WHERE s.name = :name;

-- name: job_schedules_lock
-- No row if another worker or an application has it. Primary key.
SELECT s.name, s.cron, s.time_zone, s.job, s.queue, s.options, s.payload, s.decided_until,
  s.next_at, s.paused_at
FROM {schema}{prefix}outbox_job_schedules AS s
WHERE s.name = :name
{skip_locked};

-- name: job_schedules_limit_waits_postgres
-- An application may hold a schedule's row, or the unique key of its job. No table.
SELECT set_config('lock_timeout', '250', true);

-- name: job_schedules_limit_waits_mariadb
-- The same, for the session. MySQL has no shorter limit.
SET SESSION innodb_lock_wait_timeout = 1;

-- name: job_schedules_advance
-- In the transaction that has locked the row and enqueued the job. Primary key.
UPDATE {schema}{prefix}outbox_job_schedules
SET decided_until = :decided_until,
  next_at = :next_at,
  last_slot_at = coalesce(:slot_at, last_slot_at),
  last_job_id = coalesce(:job_id, last_job_id),
  problem = NULL
WHERE name = :name;

-- name: job_schedules_postpone
-- For a paused schedule, which resuming makes due again. Primary key.
UPDATE {schema}{prefix}outbox_job_schedules
SET next_at = :next_at
WHERE name = :name;

-- name: job_schedules_set_problem
-- The slot stays undecided, so it runs once the problem is solved. Primary key.
UPDATE {schema}{prefix}outbox_job_schedules
SET problem = :problem,
  next_at = :next_at
WHERE name = :name;

-- name: job_schedules_renew
-- Finds a row only if it has exactly this declaration. Primary key.
UPDATE {schema}{prefix}outbox_job_schedules
SET declared_until = CASE WHEN declared_until > :until THEN declared_until ELSE :until END
WHERE name = :name
  AND declared_until IS NOT NULL
  AND cron = :cron
  AND time_zone = :time_zone
  AND job = :job
  AND queue = :queue
  AND options = :options
  AND payload = :payload;

-- name: job_schedules_insert
-- No slot of the past runs. Primary key.
INSERT INTO {schema}{prefix}outbox_job_schedules (
  name, cron, time_zone, job, queue, options, payload, decided_until, next_at, declared_until)
VALUES (:name, :cron, :time_zone, :job, :queue, :options, :payload, :now, :now, :until)
{or_keep problem};

-- name: job_schedules_redefine
-- With other times than before, no slot of the past runs. MariaDB assigns from left to right, so
-- that comes first. Primary key.
UPDATE {schema}{prefix}outbox_job_schedules
SET decided_until = CASE
    WHEN decided_until > :now OR (cron = :cron AND time_zone = :time_zone) THEN decided_until
    ELSE :now
  END,
  cron = :cron,
  time_zone = :time_zone,
  job = :job,
  queue = :queue,
  options = :options,
  payload = :payload,
  next_at = :now,
  declared_until = :until,
  problem = NULL
WHERE name = :name
  AND (:replacing = 'any' OR declared_until < :now);

-- name: job_schedules_pause
-- Primary key.
UPDATE {schema}{prefix}outbox_job_schedules
SET paused_at = :now
WHERE name = :name
  AND paused_at IS NULL;

-- name: job_schedules_resume
-- The slots that have passed meanwhile are skipped. Primary key.
UPDATE {schema}{prefix}outbox_job_schedules
SET paused_at = NULL,
  decided_until = :now,
  next_at = :now
WHERE name = :name
  AND paused_at IS NOT NULL;

-- name: job_schedules_delete
-- Primary key.
DELETE FROM {schema}{prefix}outbox_job_schedules
WHERE name = :name;

-- name: job_schedules_delete_undeclared
-- Unless a worker has declared it again meanwhile. Primary key.
DELETE FROM {schema}{prefix}outbox_job_schedules
WHERE name = :name
  AND declared_until < :before
  AND paused_at IS NULL;
