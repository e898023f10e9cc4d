-- The participant's statements; see postrider/saga/participant.hpp.

-- name: barrier_open
-- Makes sure that there is a row to lock. Primary key.
INSERT INTO {schema}{prefix}saga_barrier (saga_id, step, state, round_no, code, reply, created_at)
VALUES (:saga_id, :step, 'open', 0, '', '', {now})
{or_keep step};

-- name: barrier_lock
-- An action and its undo queue here. Primary key.
SELECT state, round_no, code, reply
FROM {schema}{prefix}saga_barrier
WHERE saga_id = :saga_id
  AND step = :step
{for_full_update};

-- name: barrier_update
-- Primary key.
UPDATE {schema}{prefix}saga_barrier
SET state = :state, round_no = :round, code = :code, reply = :reply
WHERE saga_id = :saga_id
  AND step = :step;

-- name: barrier_decided
-- The rows of a step under its plain and its qualified name. Primary key.
SELECT step
FROM {schema}{prefix}saga_barrier
WHERE saga_id = :saga_id
  AND step IN (:step, :qualified)
  AND state <> 'open';

-- name: barrier_reply
-- A row if a participant of this database has lately answered a command. Primary key.
SELECT e.type
FROM (SELECT type, headers FROM {schema}{prefix}outbox_events ORDER BY seq DESC LIMIT 10000) AS e
WHERE e.type = :type
  AND e.headers LIKE :pattern
LIMIT 1;

-- name: barrier_mark
-- Primary key.
UPDATE {schema}{prefix}saga_barrier
SET code = :code
WHERE saga_id = :saga_id
  AND step = :step;

-- name: barrier_delete_local
-- Local steps cannot run without their instance, so their rows go with it. Primary key.
DELETE FROM {schema}{prefix}saga_barrier
WHERE saga_id = :id
  AND step LIKE 'local/%';

-- name: barrier_savepoint
-- A refusal promises that nothing was done, whatever the handler wrote before it refused.
SAVEPOINT postrider_barrier;

-- name: barrier_rollback
-- Takes back what the handler wrote.
ROLLBACK TO SAVEPOINT postrider_barrier;

-- name: barrier_release
-- Keeps savepoints from piling up in a transaction with many commands.
RELEASE SAVEPOINT postrider_barrier;
