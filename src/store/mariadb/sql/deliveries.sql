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
  serial_limit, unique_key, on_worker_death, max_deaths, timeout_limit_ms, hooks, slot)
VALUES (
  :id, :event_seq, :event_id, 'job', :route, :status, :retry_delays, :timeout_ms, :on_failed,
  :available_at, :finished_at, :failure_code, :failure_detail, :job, :queue, :transport, :priority,
  :serial_key, :serial_limit, :unique_key, :on_worker_death, :max_deaths, :timeout_limit_ms, :hooks,
  :slot)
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
  ambiguous = :ambiguous
WHERE id = :id
  AND status = :expected_status
  AND dispatch_id <=> :expected_dispatch_id;

-- name: deliveries_due
-- What may be attempted now, in the order of events, and what is overdue; no payload, only its
-- length. A key's pending rows come if the first of them is due, up to a row that is dispatched or
-- dead. `waits` marks those that are not due, or of a partition that is not asked for, and the reader
-- ends the key's run there. No index has such rows alone, so a search for them here would read all
-- earlier rows of the key once for every row.
-- Index: outbox_deliveries_status_idx; for what stands before, outbox_deliveries_heads_idx. Each
-- subquery names one status, because the server would otherwise read the key's completed rows too.
-- Only here: works on sets; SQLite goes row by row.
SELECT
  d.id, d.event_seq, d.event_id, d.route, d.ordering_key, d.status, d.attempts,
  d.retry_delays, d.timeout_ms, d.on_failed, d.dispatch_id, d.available_at, d.dispatched_at,
  d.delivery_timeout_at, d.finished_at, d.failure_code, d.failure_detail, d.ambiguous,
  d.generation,
  coalesce(octet_length(e.payload), octet_length(e.payload_bytes), 0)
    + coalesce(octet_length(e.headers), 0) AS length,
  d.slot,
  (d.status = 'pending'
    AND (d.available_at > :now OR d.slot MOD :partition_count NOT IN :partitions)) AS waits
FROM {prefix}outbox_deliveries AS d
  LEFT JOIN {prefix}outbox_events AS e ON e.seq = d.event_seq AND e.id = d.event_id
WHERE d.current = 1
  AND d.kind = 'publish'
  AND d.route IN :routes
  AND (d.slot MOD :partition_count IN :partitions OR (d.status = 'pending' AND d.ordering_key = '*'))
  AND (d.ordering_key IN :skipped_keys) IS NOT TRUE
  AND (
    (d.status = 'dispatched' AND d.delivery_timeout_at <= :now)
    OR (d.status = 'pending' AND d.ordering_key IS NULL AND d.available_at <= :now)
    OR (d.status = 'pending' AND d.ordering_key IS NOT NULL
      AND (
        SELECT b.available_at <= :now AND b.slot MOD :partition_count IN :partitions
        FROM {prefix}outbox_deliveries AS b FORCE INDEX ({prefix}outbox_deliveries_heads_idx)
        WHERE b.ordering_key = d.ordering_key AND b.status = 'pending'
          AND b.route = d.route AND b.current = 1 AND b.kind = 'publish'
        ORDER BY b.ordering_key, b.status, b.event_seq
        LIMIT 1)
      AND NOT EXISTS (
        SELECT 1
        FROM {prefix}outbox_deliveries AS b FORCE INDEX ({prefix}outbox_deliveries_heads_idx)
        WHERE b.ordering_key = d.ordering_key AND b.status = 'dispatched'
          AND b.route = d.route AND b.current = 1 AND b.kind = 'publish'
          AND b.event_seq < d.event_seq)
      AND NOT EXISTS (
        SELECT 1
        FROM {prefix}outbox_deliveries AS b FORCE INDEX ({prefix}outbox_deliveries_heads_idx)
        WHERE b.ordering_key = d.ordering_key AND b.status = 'failed'
          AND b.route = d.route AND b.current = 1 AND b.kind = 'publish'
          AND b.event_seq < d.event_seq AND b.on_failed = 'halt')))
ORDER BY d.event_seq, d.route
LIMIT :limit;

-- name: deliveries_next_due
-- When the next delivery becomes due: pending ones that wait for their time alone, and deadlines of
-- dispatched ones. Indexes as in deliveries_due.
-- Only here: works on sets; SQLite goes row by row.
SELECT min(IF(d.status = 'pending', d.available_at, d.delivery_timeout_at))
FROM {prefix}outbox_deliveries AS d /*!80400 FORCE INDEX ({prefix}outbox_deliveries_status_idx) */
WHERE d.current = 1
  AND d.kind = 'publish'
  AND d.route IN :routes
  AND d.slot MOD :partition_count IN :partitions
  AND (
    (d.status = 'dispatched' AND d.delivery_timeout_at > :now)
    OR (d.status = 'pending'
      AND d.available_at > :now
      AND (
        d.ordering_key IS NULL
        OR NOT EXISTS (
          SELECT 1
          FROM {prefix}outbox_deliveries AS b FORCE INDEX ({prefix}outbox_deliveries_heads_idx)
          WHERE b.ordering_key = d.ordering_key AND b.status = 'dispatched'
            AND b.route = d.route AND b.current = 1 AND b.kind = 'publish'
            AND b.event_seq < d.event_seq)
        AND NOT EXISTS (
          SELECT 1
          FROM {prefix}outbox_deliveries AS b FORCE INDEX ({prefix}outbox_deliveries_heads_idx)
          WHERE b.ordering_key = d.ordering_key AND b.status = 'failed'
            AND b.route = d.route AND b.current = 1 AND b.kind = 'publish'
            AND b.event_seq < d.event_seq AND b.on_failed = 'halt')
        AND NOT EXISTS (
          SELECT 1
          FROM {prefix}outbox_deliveries AS b FORCE INDEX ({prefix}outbox_deliveries_heads_idx)
          WHERE b.ordering_key = d.ordering_key AND b.status = 'pending'
            AND b.route = d.route AND b.current = 1 AND b.kind = 'publish'
            AND b.event_seq < d.event_seq
            AND (b.available_at > :now OR b.slot MOD :partition_count NOT IN :partitions)))));

-- name: deliveries_delete_mariadb
-- As events_delete_mariadb. Unique index on (event_seq, route, generation).
DELETE d
FROM {prefix}outbox_deliveries AS d FORCE INDEX ({prefix}outbox_deliveries_generation_key)
WHERE d.event_seq IN :seqs;
