-- The journal of sagas that are written as code; see docs/internals/saga-journal.md.

-- name: journal_progress
-- Primary key.
SELECT progress
FROM {schema}{prefix}saga_instances
WHERE id = :id;

-- name: journal_steps
-- Primary key.
SELECT step, code, created_at
FROM {schema}{prefix}saga_barrier
WHERE saga_id = :id
  AND step LIKE 'local/step/%';

-- name: journal_reruns
-- The children of the steps that an operator has retried. Primary key.
SELECT step, reply
FROM {schema}{prefix}saga_barrier
WHERE saga_id = :id
  AND step LIKE 'local/children/%';

-- name: journal_state
-- Primary key.
SELECT state
FROM {schema}{prefix}saga_instances
WHERE id = :id;

-- name: journal_entry
-- Primary key.
SELECT code
FROM {schema}{prefix}saga_barrier
WHERE saga_id = :id
  AND step = :step;

-- name: journal_set_entry
-- Primary key.
UPDATE {schema}{prefix}saga_barrier
SET state = :state, code = :code
WHERE saga_id = :id
  AND step = :step;

-- name: journal_set_result
-- Primary key.
UPDATE {schema}{prefix}saga_barrier
SET reply = :reply
WHERE saga_id = :id
  AND step = :step;

-- name: journal_insert
-- A signal, a cancellation or a reply. Primary key.
INSERT INTO {schema}{prefix}saga_barrier (saga_id, step, state, round_no, code, reply, created_at)
VALUES (:id, :step, :state, 0, :code, :reply, {now})
{if_absent};

-- name: journal_update
-- The caller has locked the row. Primary key.
UPDATE {schema}{prefix}saga_instances
SET version = :version, state = :state, progress = :progress, stuck_reason = :stuck_reason,
  updated_at = :updated_at, finished_at = :finished_at, next_timer_at = :next_timer_at,
  row_version = row_version + 1
WHERE id = :id;

-- name: journal_versions
-- For operators. Reads all instances.
SELECT saga, version, count(*) - count(finished_at), count(finished_at)
FROM {schema}{prefix}saga_instances
WHERE fingerprint = 'code'
GROUP BY saga, version
ORDER BY saga, version;

-- name: journal_queued
-- Indexes: those of pending and of running jobs.
{queued_sagas};

-- name: journal_may_read_jobs
-- The role `saga` may not. No table.
SELECT CASE WHEN {may_read outbox_deliveries} THEN 1 ELSE 0 END;

-- piece: crashing_sagas
-- Those whose turn keeps crashing, or has become a dead letter for that and has no successor.
SELECT c.id FROM ({crashing_turns}) AS c
UNION
SELECT d.serial_key
FROM {schema}{prefix}outbox_deliveries AS d
  INNER JOIN {schema}{prefix}saga_instances AS s ON s.id = d.serial_key
WHERE d.status = 'failed' AND {current} AND {turn_keeps_crashing}
  AND s.updated_at <= d.finished_at

-- name: journal_crashing
-- Indexes: those of pending, running and failed jobs.
{{crashing_sagas}};

-- name: journal_page
-- The last saga among the next rows, and their number. Primary key.
SELECT coalesce(max(p.saga_id), ''), count(*)
FROM (
  SELECT saga_id
  FROM {schema}{prefix}saga_barrier
  WHERE saga_id > :after
  ORDER BY saga_id
  LIMIT :limit) AS p;

-- name: journal_orphans
-- The sagas of a page that got a signal or a cancellation, but never started. NOT EXISTS could
-- become a join that reads all instances. Primary keys.
SELECT DISTINCT b.saga_id
FROM {schema}{prefix}saga_barrier AS b
WHERE b.saga_id > :after
  AND b.saga_id <= :last
  AND b.step LIKE 'local/%'
  AND b.created_at <= :before
  AND (SELECT 1 FROM {schema}{prefix}saga_instances AS i WHERE i.id = b.saga_id) IS NULL
LIMIT :limit;

-- name: journal_delete_orphans
-- Primary key.
DELETE FROM {schema}{prefix}saga_barrier
WHERE saga_id = :id
  AND step LIKE 'local/%'
  AND created_at <= :before;

-- name: journal_children
-- The next children of any saga, in the order of their start. Index: saga_instances_started_idx.
SELECT id, parent_id, started_at
FROM {schema}{prefix}saga_instances
WHERE started_at >= :since
  AND (started_at > :since OR id > :after)
  AND parent_id IS NOT NULL
ORDER BY started_at, id
LIMIT :limit;

-- name: journal_finished
-- The next sagas that have finished. Index: saga_instances_finished_idx.
SELECT id, finished_at
FROM {schema}{prefix}saga_instances
WHERE finished_at >= :since
  AND (finished_at > :since OR id > :after)
  AND finished_at <= :before
ORDER BY finished_at, id
LIMIT :limit;

-- name: journal_erase_input
-- The caller has locked the row. Primary key.
UPDATE {schema}{prefix}saga_instances
SET saga_data = CASE WHEN fingerprint = 'code' THEN 'null' ELSE '{}' END, progress = :progress,
  row_version = row_version + 1
WHERE id = :id;

-- name: journal_erase_rows
-- The rows of other steps have the replies of participants in this database. Primary key.
UPDATE {schema}{prefix}saga_barrier
SET reply = CASE WHEN step LIKE 'local/%' THEN 'null' ELSE '{}' END
WHERE saga_id = :id
  AND length(reply) > 0;
