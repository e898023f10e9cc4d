-- Deliveries: what is still open, and what is dead.
--
-- Statements that return a delivery all give the columns of `read_delivery_columns`, in its order.

-- name: deliveries_displaced
-- The rows with these seqs that belong to another event than the one which has the seq now. Unique
-- index on (event_seq, route, generation); primary key of events.
-- Only here: a DELETE with this join would lock the rows that it leaves alone.
SELECT d.id, d.event_seq, d.route
FROM {prefix}outbox_deliveries AS d FORCE INDEX ({prefix}outbox_deliveries_generation_key)
  STRAIGHT_JOIN {prefix}outbox_events AS e ON e.seq = d.event_seq
WHERE d.event_seq IN :seqs
  AND d.event_id <> e.id;

-- name: deliveries_delete_displaced
-- Deletes rows whose event is gone and whose seq and route a new delivery needs. They would make the
-- insert a duplicate, and the new event would be routed without its delivery. Primary key.
DELETE FROM {prefix}outbox_deliveries
WHERE id IN :ids;

-- name: deliveries_insert
-- Stores open deliveries, a tuple each. Repeatable: a row with this id, or one for the same event,
-- route and generation, is left alone. Only slot MOD the number of partitions is ever read, so the
-- partition serves as the slot where no trigger copies the event's. Unique indexes.
INSERT INTO {prefix}outbox_deliveries (
  id, event_seq, event_id, route, ordering_key, status, attempts, retry_delays, timeout_ms,
  on_failed, dispatch_id, available_at, dispatched_at, delivery_timeout_at, finished_at,
  failure_code, failure_detail, ambiguous, slot)
VALUES (
  :id, :event_seq, :event_id, :route, :ordering_key, :status, :attempts, :retry_delays,
  :timeout_ms, :on_failed, :dispatch_id, :available_at, :dispatched_at, :delivery_timeout_at,
  :finished_at, :failure_code, :failure_detail, :ambiguous, :slot)
ON DUPLICATE KEY UPDATE id = {prefix}outbox_deliveries.id;

-- name: deliveries_insert_jobs
-- Stores jobs, a tuple each. Left alone is a row that an earlier try has stored, a job that this
-- event has made in this queue, and one whose unique key an open job has. Unique indexes.
INSERT INTO {prefix}outbox_deliveries (
  id, event_seq, event_id, kind, route, status, retry_delays, timeout_ms, on_failed, available_at,
  finished_at, failure_code, failure_detail, job, queue, transport, priority, serial_key,
  serial_limit, unique_key, on_worker_death, max_deaths, timeout_limit_ms, hooks,
  fairness_key, expires_at, slot)
VALUES (
  :id, :event_seq, :event_id, 'job', :route, :status, :retry_delays, :timeout_ms, :on_failed,
  :available_at, :finished_at, :failure_code, :failure_detail, :job, :queue, :transport, :priority,
  :serial_key, :serial_limit, :unique_key, :on_worker_death, :max_deaths, :timeout_limit_ms, :hooks,
  :fairness_key, :expires_at, :slot)
ON DUPLICATE KEY UPDATE id = {prefix}outbox_deliveries.id;

-- name: deliveries_get
-- Which of these rows are there, as MariaDB does not tell which ones an INSERT has left alone. Primary
-- key.
SELECT d.id
FROM {prefix}outbox_deliveries AS d
WHERE d.id IN :ids;

-- name: deliveries_update
-- Changes the row that the relay believes to see, and no other (compare-and-set). Pending again, a
-- row forgets its dispatch; a final one keeps its time as history. Primary key.
UPDATE {prefix}outbox_deliveries
SET status = :status,
  attempts = :attempts,
  dispatch_id = :dispatch_id,
  available_at = coalesce(:available_at, available_at),
  dispatched_at = CASE
    WHEN :status = 'pending' THEN NULL
    ELSE coalesce(:dispatched_at, dispatched_at)
  END,
  delivery_timeout_at = :dispatched_at + INTERVAL timeout_ms * 1000 MICROSECOND,
  finished_at = :finished_at,
  failure_code = :failure_code,
  failure_detail = :failure_detail,
  ambiguous = :ambiguous,
  ordering_key = coalesce(:ordering_key, ordering_key)
WHERE id = :id
  AND status = :expected_status
  AND dispatch_id <=> :expected_dispatch_id;

-- name: deliveries_locked_jobs
-- Locks the jobs of these events, and returns the events of those that another transaction has
-- locked. Unique index on (event_seq, route, generation), then the primary key.
-- Only here: it is a part of events_purge on PostgreSQL, and SQLite has one writer.
SELECT d.event_seq
FROM {prefix}outbox_deliveries AS d FORCE INDEX ({prefix}outbox_deliveries_generation_key)
WHERE d.event_seq IN :seqs
  AND d.kind = 'job'
  AND (
    SELECT l.status
    FROM {prefix}outbox_deliveries AS l FORCE INDEX (PRIMARY)
    WHERE l.id = d.id
    FOR UPDATE SKIP LOCKED) IS NULL;

-- name: deliveries_delete_mariadb
-- As events_delete_mariadb. Without the join, MySQL 9 reads the whole table if its statistics are
-- stale, although the index is forced. Primary key; unique index on (event_seq, route, generation).
DELETE d
FROM {prefix}outbox_events AS e FORCE INDEX (PRIMARY)
  STRAIGHT_JOIN {prefix}outbox_deliveries AS d
    FORCE INDEX ({prefix}outbox_deliveries_generation_key) ON d.event_seq = e.seq
WHERE e.seq IN :seqs;
