-- Sagas that are functions, as an application starts, signals and reads them.

-- name: saga_add_instance
-- Until a worker runs the saga, its start counts as a timer, which can be overdue. Primary key.
INSERT INTO {schema}{prefix}saga_instances (
  id, saga, version, fingerprint, saga_key, parent_id, state, saga_data, progress, failure_code,
  stuck_reason, row_version, started_at, updated_at, next_timer_at)
VALUES (
  :id, :saga, :version, 'code', :key, :parent_id, 'running', :input, :progress, '', '', 1, {now},
  {now}, {now})
{if_absent};

-- name: saga_input
-- The saga that has prevented an insert, also if the snapshot lacks it. Primary key.
SELECT saga_data, progress
FROM {schema}{prefix}saga_instances
WHERE id = :id
{latest_version};

-- name: saga_add_row
-- A signal, a cancellation, or a parent's request to undo. Primary key.
INSERT INTO {schema}{prefix}saga_barrier (saga_id, step, state, round_no, code, reply, created_at)
VALUES (:id, :step, :state, 0, :code, :reply, {now})
{if_absent};

-- name: saga_find
-- Primary key.
SELECT progress, finished_at
FROM {schema}{prefix}saga_instances
WHERE id = :id;

-- name: saga_read
-- Primary keys.
SELECT i.id, i.saga, i.saga_key, i.state, i.version, i.finished_at, i.failure_code, i.stuck_reason,
  i.progress, b.reply
FROM {schema}{prefix}saga_instances AS i
  LEFT JOIN {schema}{prefix}saga_barrier AS b
    ON b.saga_id = i.id AND b.step = 'local/result' AND i.state = 'completed'
WHERE i.id = :id;

-- name: saga_page
-- Index: saga_instances_started_idx, read until the limit is reached.
SELECT id, saga, saga_key, state, version, finished_at, failure_code, stuck_reason, progress, NULL
FROM {schema}{prefix}saga_instances
WHERE fingerprint = 'code'
  AND (:saga IS NULL OR saga = :saga)
  AND (:state IS NULL OR state = :state)
  AND (:stuck = 0 OR stuck_reason <> '')
  AND (:after IS NULL OR (
    started_at <= (SELECT a.started_at FROM {schema}{prefix}saga_instances AS a WHERE a.id = :after)
    AND (id < :after OR started_at < (
      SELECT a.started_at FROM {schema}{prefix}saga_instances AS a WHERE a.id = :after))))
ORDER BY started_at DESC, id DESC
LIMIT :limit;
