-- The orchestrator's statements, the same for every database. The words in braces are those of
-- store/common/dialect_texts.cpp.

-- name: saga_now
-- The clock that judges timers. No table.
SELECT {now};

-- name: saga_receipt_claim
-- Records a start event or a signal. Primary key.
INSERT INTO {schema}{prefix}inbox_receipts (consumer, source, message_id, content_hash)
VALUES ('postrider.sagas', :saga, :message_id, :content_hash)
{if_absent};

-- name: saga_definition_insert
-- Primary key.
INSERT INTO {schema}{prefix}saga_definitions (fingerprint, saga, version, graph)
VALUES (:fingerprint, :saga, :version, :graph)
{if_absent};

-- name: saga_definition_get
-- Primary key.
SELECT graph
FROM {schema}{prefix}saga_definitions
WHERE fingerprint = :fingerprint;

-- name: saga_definition_fingerprints
-- Reads the table, which has one row for each definition.
SELECT fingerprint
FROM {schema}{prefix}saga_definitions
WHERE saga = :saga
  AND version = :version;

-- name: saga_versions
-- For operators. Reads all instances.
SELECT d.graph, coalesce(i.total - i.finished, 0), coalesce(i.finished, 0)
FROM {schema}{prefix}saga_definitions AS d
  LEFT JOIN (
    SELECT fingerprint, count(*) AS total, count(finished_at) AS finished
    FROM {schema}{prefix}saga_instances
    GROUP BY fingerprint) AS i ON i.fingerprint = d.fingerprint
ORDER BY d.saga, d.version, d.fingerprint;

-- name: saga_key_claim
-- The primary key lets one of two concurrent starts through.
INSERT INTO {schema}{prefix}saga_keys (saga, saga_key, instance_id)
VALUES (:saga, :key, :id)
{if_absent};

-- name: saga_key_lock
-- Primary key.
SELECT instance_id
FROM {schema}{prefix}saga_keys
WHERE saga = :saga
  AND saga_key = :key
{for_full_update};

-- name: saga_key_reuse
-- Primary key.
UPDATE {schema}{prefix}saga_keys
SET instance_id = :id
WHERE saga = :saga
  AND saga_key = :key;

-- name: saga_key_delete
-- Leaves a key that a newer instance has taken. Primary key.
DELETE FROM {schema}{prefix}saga_keys
WHERE saga = :saga
  AND saga_key = :key
  AND instance_id = :id;

-- name: saga_insert
-- Primary key.
INSERT INTO {schema}{prefix}saga_instances (
  id, saga, version, fingerprint, saga_key, state, saga_data, progress, failure_code, stuck_reason,
  row_version, started_at, updated_at, finished_at, next_timer_at, parent_id)
VALUES (
  :id, :saga, :version, :fingerprint, :key, :state, :saga_data, :progress, :failure_code,
  :stuck_reason, 1, :started_at, :updated_at, :finished_at, :next_timer_at, :parent_id);

-- name: saga_update
-- Compare and set. Primary key.
UPDATE {schema}{prefix}saga_instances
SET version = :version, fingerprint = :fingerprint, state = :state, saga_data = :saga_data,
  progress = :progress, failure_code = :failure_code, stuck_reason = :stuck_reason,
  updated_at = :updated_at, finished_at = :finished_at, next_timer_at = :next_timer_at,
  row_version = row_version + 1
WHERE id = :id
  AND row_version = :row_version;

-- name: saga_delete
-- Compare and delete. Primary key.
DELETE FROM {schema}{prefix}saga_instances
WHERE id = :id
  AND row_version = :row_version;

-- name: saga_get
-- Primary key.
SELECT {instance}
FROM {schema}{prefix}saga_instances
WHERE id = :id;

-- name: saga_lock
-- Messages of one instance queue here. Primary key.
SELECT {instance}
FROM {schema}{prefix}saga_instances
WHERE id = :id
{for_full_update};

-- name: saga_list
-- For operators. With :after, :until is the start of that instance. Index:
-- saga_instances_started_idx, read until the limit is reached.
SELECT {instance}
FROM {schema}{prefix}saga_instances
WHERE (saga = :saga OR length(:saga) = 0)
  AND (saga_key = :key OR length(:key) = 0)
  AND (state = :state OR length(:state) = 0)
  AND (next_timer_at < :overdue OR stuck_reason <> '' OR :overdue IS NULL)
  AND (started_at >= :since OR :since IS NULL)
  AND (started_at <= :until OR :until IS NULL)
  AND (length(:after) = 0 OR started_at < :until OR id < :after)
ORDER BY started_at DESC, id DESC
LIMIT :limit;

-- name: saga_list_unqueued
-- The stuck ones of `saga_list`, with those that keep crashing, and without those that only wait in
-- a queue. The role `saga` may not read jobs, so this runs only where there are sagas as code.
SELECT {instance}
FROM {schema}{prefix}saga_instances
WHERE (saga = :saga OR length(:saga) = 0)
  AND (saga_key = :key OR length(:key) = 0)
  AND (state = :state OR length(:state) = 0)
  AND (stuck_reason <> '' OR (next_timer_at < :overdue AND saga NOT IN ({queued_sagas}))
    OR (finished_at IS NULL AND id IN ({{crashing_sagas}})))
  AND (started_at >= :since OR :since IS NULL)
  AND (started_at <= :until OR :until IS NULL)
  AND (length(:after) = 0 OR started_at < :until OR id < :after)
ORDER BY started_at DESC, id DESC
LIMIT :limit;

-- name: saga_command_departure
-- When an event was routed, when a stored delivery last sent it at the first attempt, and how many
-- routes have yet to try it. Unique indexes, and that of outbox_owed.
SELECT {routed_at},
  (
    SELECT max(d.finished_at)
    FROM {schema}{prefix}outbox_deliveries AS d
    WHERE d.event_seq = e.seq AND d.kind = 'publish' AND d.status = 'completed' AND d.attempts = 0),
  {routes_owed_event} + (
    SELECT count(*)
    FROM {schema}{prefix}outbox_deliveries AS d
    WHERE d.event_seq = e.seq AND d.kind = 'publish' AND d.status = 'pending' AND d.attempts = 0)
FROM {schema}{prefix}outbox_events AS e
WHERE e.id = {id};

-- name: saga_expired
-- A parent may still undo its finished child, and a late undo that has failed needs an operator.
-- Index: saga_instances_finished_idx.
SELECT {instance}
FROM {schema}{prefix}saga_instances AS i
WHERE finished_at <= :before
  AND stuck_reason <> 'late_undo_failed'
  AND NOT EXISTS (SELECT 1 FROM {schema}{prefix}saga_instances AS p WHERE p.id = i.parent_id)
ORDER BY finished_at
LIMIT :limit;

-- name: saga_history_insert
-- Primary key.
INSERT INTO {schema}{prefix}saga_history (instance_id, seq, recorded_at, what, step, note, actor)
VALUES (:id, :seq, :at, :what, :step, :note, :actor);

-- name: saga_history_get
-- Bounded above, so that it matches the row of the instance that was read before. Primary key.
SELECT seq, recorded_at, what, step, note, actor
FROM {schema}{prefix}saga_history
WHERE instance_id = :id
  AND seq > :after
  AND seq <= :last
ORDER BY seq;

-- name: saga_history_delete
-- Primary key.
DELETE FROM {schema}{prefix}saga_history
WHERE instance_id = :id;

-- name: saga_resource_claim
-- Takes a semantic lock. Primary key.
INSERT INTO {schema}{prefix}saga_locks (resource, instance_id, since)
VALUES (:resource, :id, :since)
{if_absent};

-- name: saga_resource_release
-- Primary key.
DELETE FROM {schema}{prefix}saga_locks
WHERE resource = :resource
  AND instance_id = :id;

-- name: saga_resources
-- For operators. Reads all locks.
SELECT resource, instance_id, since
FROM {schema}{prefix}saga_locks
ORDER BY since, resource
LIMIT :limit;
