-- What a turn of a C++ function reads and writes; see docs/internals/saga-journal.md. These join
-- the statements of src/client, because they run on a connection of the application.

-- name: turn_instance
-- The last two columns are the identity for a saga without steps. Primary keys.
SELECT saga_key, parent_id, state, failure_code, stuck_reason, version, row_version, progress,
  saga_data,
  (
    SELECT substr(name, 1, 36)
    FROM {schema}{prefix}postrider_schema
    WHERE number = 0 AND substr(name, 38) = 'keys'),
  (SELECT plain_steps FROM {schema}{prefix}postrider_schema WHERE number = 0)
FROM {schema}{prefix}saga_instances
WHERE id = :id
  AND saga = :saga
  AND fingerprint = 'code';

-- name: turn_steps
-- Primary key.
SELECT step, reply, code, state
FROM {schema}{prefix}saga_barrier
WHERE saga_id = :id
  AND (step LIKE 'local/step/%' OR step LIKE 'local/input/%' OR step LIKE 'local/refusal/%'
    OR step LIKE 'local/failure/%');

-- name: turn_row
-- Primary key.
SELECT step, reply, code, state
FROM {schema}{prefix}saga_barrier
WHERE saga_id = :id
  AND step = :step;

-- name: turn_fence
-- The subquery depends on the instance, so MySQL takes its snapshot after the lock. Primary keys.
SELECT i.row_version,
  EXISTS (
    SELECT 1
    FROM {schema}{prefix}saga_barrier
    WHERE saga_id = i.id AND step IN ('local/cancel', 'local/undo')),
  i.next_timer_at <= {now}
FROM {schema}{prefix}saga_instances AS i
WHERE i.id = :id
{for_update};

-- name: turn_write
-- Its conditions are those of the fence. Primary keys.
UPDATE {schema}{prefix}saga_instances
SET version = :version, state = :state, progress = :progress, failure_code = :failure_code,
  stuck_reason = :stuck_reason, row_version = row_version + 1, updated_at = {now},
  next_timer_at = CASE WHEN :keeps_timer = 1 THEN next_timer_at ELSE {now_plus_ms :delay_ms} END,
  finished_at = CASE WHEN :is_finished = 1 THEN coalesce(finished_at, {now}) END
WHERE id = :id
  AND row_version = :row_version
  AND (:unless_cancelled = 0 OR NOT EXISTS (
    SELECT 1
    FROM {schema}{prefix}saga_barrier
    WHERE saga_id = :id AND step IN ('local/cancel', 'local/undo')));

-- name: turn_write_row
-- A step keeps the time at which it began, and an error gets a new one. Primary key.
INSERT INTO {schema}{prefix}saga_barrier (saga_id, step, state, round_no, code, reply, created_at)
VALUES (:id, :step, :state, 0, :code, :reply, {now})
{or_update saga_id, step}
  state = {inserted state}, code = {inserted code}, reply = {inserted reply},
  created_at = CASE
    WHEN {inserted step} LIKE 'local/error/%' THEN {now}
    ELSE {prefix}saga_barrier.created_at
  END;

-- name: turn_write_history
-- Primary key.
INSERT INTO {schema}{prefix}saga_history (instance_id, seq, recorded_at, what, step, note, actor)
VALUES (:id, :seq, {now}, :what, :step, :note, '');

-- name: turn_write_postgres
-- The three statements above in one round trip. It returns whether it has written. After a step's
-- own statements it fails instead, because the COMMIT may be on its way.
WITH written AS (
  UPDATE {schema}{prefix}saga_instances
  SET version = :version, state = :state, progress = :progress, failure_code = :failure_code,
    stuck_reason = :stuck_reason, row_version = row_version + 1, updated_at = {now},
    next_timer_at = CASE WHEN :keeps_timer = 1 THEN next_timer_at ELSE {now_plus_ms :delay_ms} END,
    finished_at = CASE WHEN :is_finished = 1 THEN coalesce(finished_at, {now}) END
  WHERE id = :id
    AND row_version = :row_version
    AND (:unless_cancelled = 0 OR NOT EXISTS (
      SELECT 1
      FROM {schema}{prefix}saga_barrier
      WHERE saga_id = :id AND step IN ('local/cancel', 'local/undo')))
  RETURNING id),
journal AS (
  INSERT INTO {schema}{prefix}saga_barrier AS b (
    saga_id, step, state, round_no, code, reply, created_at)
  SELECT id, step, state, 0, code, reply, {now}
  FROM written, unnest(:steps, :states, :codes, :replies) AS r (step, state, code, reply)
  ON CONFLICT (saga_id, step) DO UPDATE
  SET state = excluded.state, code = excluded.code, reply = excluded.reply,
    created_at = CASE WHEN b.step LIKE 'local/error/%' THEN {now} ELSE b.created_at END),
history AS (
  INSERT INTO {schema}{prefix}saga_history (instance_id, seq, recorded_at, what, step, note, actor)
  SELECT id, :last_seq + n, {statement_time}, what, step, note, ''
  FROM written, unnest(:whats, :subjects, :notes) WITH ORDINALITY AS h (what, step, note, n))
SELECT CASE
  WHEN EXISTS (SELECT 1 FROM written) THEN 1
  WHEN :has_user_code = 0 THEN 0
  ELSE length(current_setting('A step must not change the row of its own saga'))
END;

-- name: turn_touch
-- A mere lock would let a turn at REPEATABLE READ keep an older snapshot. Primary key.
UPDATE {schema}{prefix}saga_instances
SET updated_at = {now}
WHERE id = :id;

-- name: turn_progress
-- Primary key.
SELECT saga, progress
FROM {schema}{prefix}saga_instances
WHERE id = :id
{for_update};

-- name: turn_make_due
-- Primary key.
UPDATE {schema}{prefix}saga_instances
SET next_timer_at = {now}
WHERE id = :id
  AND next_timer_at > {now};

-- name: turn_signal
-- The oldest one that was sent in time. Primary keys.
SELECT step
FROM {schema}{prefix}saga_barrier
WHERE saga_id = :id
  AND step LIKE 'local/signal/%'
  AND state = 'open'
  AND code {in :names}
  AND (:has_timer = 0
    OR created_at <= (SELECT next_timer_at FROM {schema}{prefix}saga_instances WHERE id = :id))
ORDER BY created_at, step
LIMIT 1;

-- name: turn_take_signal
-- Primary key.
UPDATE {schema}{prefix}saga_barrier
SET state = 'done'
WHERE saga_id = :id
  AND step = :step;

-- name: turn_replies
-- Replies that no relay has passed on yet. Reads the newest events by their primary key.
SELECT headers, payload, payload_bytes
FROM {schema}{prefix}outbox_events
WHERE seq > (SELECT max(seq) FROM {schema}{prefix}outbox_events) - 100000
  AND type = :type
  AND headers LIKE :pattern
ORDER BY seq
LIMIT 10;

-- name: turn_children
-- It has only the size of each result. Primary keys.
SELECT i.id, i.state, i.failure_code, i.progress, {byte_length b.reply}
FROM {schema}{prefix}saga_instances AS i
  LEFT JOIN {schema}{prefix}saga_barrier AS b ON b.saga_id = i.id AND b.step = 'local/result'
WHERE i.id {in :ids};

-- name: turn_results
-- Primary key.
SELECT saga_id, reply
FROM {schema}{prefix}saga_barrier
WHERE saga_id {in :ids}
  AND step = 'local/result';
