-- What names the subjects of problems, and makes their advice exact.

-- name: advice_retired_types
-- The types that a subscriber has failed for want of a handler, each with the number of its events
-- and their range of times. The index of dead letters, then the primary key.
SELECT e.type, count(*), min(e.created_at), max(e.created_at)
FROM {schema}{prefix}outbox_deliveries AS d {by_failed_index}
  INNER JOIN {events_of_deliveries} AS e ON e.seq = d.event_seq
WHERE d.status = 'failed'
  AND {current}
  AND d.route = :route
  AND d.failure_code = 'handler_retired'
GROUP BY e.type;

-- name: problems_dead_letters
-- The dead letters of each route and job name, with the keys that they block. The index of dead
-- letters.
SELECT d.route, d.queue, d.job, count(*),
  count(DISTINCT CASE WHEN d.on_failed = 'halt' THEN d.serial_key END)
    + count(DISTINCT CASE WHEN d.on_failed = 'halt' AND d.serial_key IS NULL THEN d.ordering_key END)
FROM {schema}{prefix}outbox_deliveries AS d {by_failed_index}
WHERE d.status = 'failed'
  AND {current}
GROUP BY d.route, d.queue, d.job
ORDER BY count(*) DESC, d.route, d.queue, d.job
LIMIT 100;

-- name: problems_paused_schedules
-- Reads the table of schedules.
SELECT s.name
FROM {schema}{prefix}outbox_schedules AS s
WHERE s.paused_at IS NOT NULL
ORDER BY s.name;

-- name: problems_silent_workers
-- Reads the table of workers.
SELECT w.name, w.host, w.last_seen_at
FROM {schema}{prefix}outbox_workers AS w
WHERE w.state IN ('running', 'quiet', 'stopping')
  AND w.last_seen_at < :since
ORDER BY w.last_seen_at, w.name
LIMIT 20;
