-- Counts for metrics that need no code of a store.

-- name: census_inbox
-- As `inbox status`, but without SQLite's write lock. Reads all stored messages.
SELECT consumer, source, count(CASE WHEN status = 'pending' THEN 1 END),
  count(CASE WHEN status = 'failed' THEN 1 END), min(received_at)
FROM {schema}{prefix}inbox_messages
GROUP BY consumer, source
ORDER BY consumer, source;

-- name: census_sagas
-- Reads all instances. The subquery is the word `queued_sagas` of the dialects.
SELECT saga, state,
  CASE WHEN stuck_reason = '' AND next_timer_at < :overdue AND saga NOT IN (
      SELECT substr(d.job, 6) FROM {schema}{prefix}outbox_deliveries AS d
      WHERE d.status = 'pending' AND d.transport = 'database' AND d.job LIKE 'saga.%'
        AND (d.serial_key IS NOT NULL OR d.available_at <= :overdue)
        AND d.failure_code <> 'no_handler'
        AND EXISTS (SELECT 1 FROM {schema}{prefix}outbox_workers AS w
          WHERE w.state = 'running' AND w.last_seen_at >= :overdue
            AND replace(w.queues, replace('"q"', 'q', d.queue), '') <> w.queues)
      UNION
      SELECT substr(d.job, 6) FROM {schema}{prefix}outbox_deliveries AS d
      WHERE d.status = 'dispatched' AND d.worker IS NOT NULL AND d.job LIKE 'saga.%'
        AND d.delivery_timeout_at >= :overdue) THEN 'timer_overdue'
    ELSE stuck_reason END AS reason,
  count(*)
FROM {schema}{prefix}saga_instances
GROUP BY saga, state, reason
ORDER BY saga, state, reason;

-- piece: census_turn_crashes
d.job LIKE 'saga.%' AND d.serial_key IS NOT NULL AND d.attempts >= 3
  AND d.failure_code IN ('worker_died', 'oom_killed', 'exited_without_result', 'timed_out',
    'crash_suspect', 'crash_suspect_again')

-- name: census_crashing
-- Counts the word `crashing_turns` of the dialects. Indexes: those of pending and of running jobs.
SELECT c.saga, count(*)
FROM (
  SELECT substr(d.job, 6) AS saga, d.serial_key AS id FROM {schema}{prefix}outbox_deliveries AS d
  WHERE d.status = 'pending' AND d.transport = 'database' AND {{census_turn_crashes}}
  UNION
  SELECT substr(d.job, 6), d.serial_key FROM {schema}{prefix}outbox_deliveries AS d
  WHERE d.status = 'dispatched' AND d.worker IS NOT NULL AND d.delivery_timeout_at IS NOT NULL
    AND {{census_turn_crashes}}) AS c
GROUP BY c.saga;

-- name: census_backlog
-- By partition. Reads the unrouted events.
SELECT slot % :partitions AS part, count(*)
FROM {schema}{prefix}outbox_events
WHERE routed_at IS NULL
GROUP BY part
ORDER BY part;

-- name: census_backlog_postgres
-- The same for the first 100,000 above the stored positions, because routed_at has no index there.
-- Primary key.
SELECT e.slot % CAST(:partitions AS bigint) AS part, count(*)
FROM (
  SELECT e.slot
  FROM {schema}{prefix}outbox_unrouted AS e
  WHERE e.seq > (SELECT min(coalesce(position, 0)) FROM {schema}{prefix}outbox_partitions)
  ORDER BY e.seq
  LIMIT 100000) AS e
GROUP BY part
ORDER BY part;
