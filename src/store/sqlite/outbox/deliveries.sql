-- Deliveries: what is still open, and what is dead.

-- name: deliveries_delete_displaced
-- Deletes rows whose event is gone and whose seq and route a new delivery needs. They would make the
-- insert a duplicate, and the new event would be routed without its delivery. Unique index on
-- (event_seq, route, generation).
DELETE FROM {prefix}outbox_deliveries
WHERE event_seq = :event_seq
  AND route = :route
  AND event_id <> :event_id
  AND (SELECT e.id FROM {prefix}outbox_events AS e WHERE e.seq = :event_seq) = :event_id;

-- name: deliveries_insert
-- Stores an open delivery. Repeatable: a row with this id, or one for the same event, route and
-- generation, is left alone. A held row only joins an event that is not routed. Unique indexes.
INSERT INTO {prefix}outbox_deliveries (
  id, event_seq, event_id, route, ordering_key, status, attempts, retry_delays, timeout_ms,
  on_failed, dispatch_id, available_at, dispatched_at, delivery_timeout_at, finished_at,
  failure_code, failure_detail, ambiguous)
SELECT :id, :event_seq, :event_id, :route, :ordering_key, :status, :attempts, :retry_delays,
  :timeout_ms, :on_failed, :dispatch_id, :available_at, :dispatched_at, :delivery_timeout_at,
  :finished_at, :failure_code, :failure_detail, :ambiguous
WHERE :status <> 'held'
  OR EXISTS (
    SELECT 1
    FROM {prefix}outbox_events AS e
    WHERE e.seq = :event_seq
      AND e.id = :event_id
      AND e.routed_at IS NULL)
ON CONFLICT DO NOTHING;

-- name: deliveries_insert_jobs
-- Stores a job. Left alone is a row that an earlier try has stored, a job that this event has made
-- in this queue, and one whose unique key an open job has. Unique indexes.
INSERT INTO {prefix}outbox_deliveries (
  id, event_seq, event_id, kind, route, status, retry_delays, timeout_ms, on_failed, available_at,
  finished_at, failure_code, failure_detail, job, queue, transport, priority, serial_key,
  serial_limit, unique_key, on_worker_death, max_deaths, timeout_limit_ms, hooks,
  fairness_key, expires_at)
VALUES (
  :id, :event_seq, :event_id, 'job', :route, :status, :retry_delays, :timeout_ms, :on_failed,
  :available_at, :finished_at, :failure_code, :failure_detail, :job, :queue, :transport, :priority,
  :serial_key, :serial_limit, :unique_key, :on_worker_death, :max_deaths, :timeout_limit_ms,
  :hooks, :fairness_key, :expires_at)
ON CONFLICT DO NOTHING;

-- name: deliveries_exists
-- Whether a row with this id is there. Primary key.
-- Only here: row by row; PostgreSQL works on sets.
SELECT 1
FROM {prefix}outbox_deliveries
WHERE id = :id;

-- name: deliveries_timeout
-- How long an attempt of this delivery may stay unanswered. Primary key.
-- Only here: row by row; PostgreSQL works on sets.
SELECT timeout_ms
FROM {prefix}outbox_deliveries
WHERE id = :id;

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
  delivery_timeout_at = :delivery_timeout_at,
  finished_at = :finished_at,
  failure_code = :failure_code,
  failure_detail = :failure_detail,
  ambiguous = :ambiguous,
  ordering_key = coalesce(:ordering_key, ordering_key)
WHERE id = :id
  AND status = :expected_status
  AND dispatch_id IS :expected_dispatch_id;

-- name: deliveries_get
-- One delivery. Primary key.
SELECT {delivery_columns}
FROM {prefix}outbox_deliveries AS d
WHERE d.id = :id;

-- name: deliveries_list_status
-- The same for a status that has an index of its own; their rows are sorted. Indexes:
-- outbox_deliveries_pending, outbox_jobs_take and outbox_jobs_hand_out; outbox_deliveries_dispatched,
-- _held and _dead.
-- Only here: PostgreSQL makes its plan when it knows the values.
WITH of_status (id) AS (
  SELECT id
  FROM {prefix}outbox_deliveries
  WHERE :status = 'pending'
    AND status = 'pending'
    AND kind = 'publish'
  UNION ALL
  SELECT id
  FROM {prefix}outbox_deliveries
  WHERE :status = 'pending'
    AND status = 'pending'
    AND transport = 'database'
  UNION ALL
  SELECT id
  FROM {prefix}outbox_deliveries
  WHERE :status = 'pending'
    AND status = 'pending'
    AND transport = 'broker'
  UNION ALL
  SELECT id
  FROM {prefix}outbox_deliveries
  WHERE :status = 'dispatched'
    AND status = 'dispatched'
  UNION ALL
  SELECT id
  FROM {prefix}outbox_deliveries
  WHERE :status = 'held'
    AND status = 'held'
  UNION ALL
  SELECT id
  FROM {prefix}outbox_deliveries
  WHERE :status = 'failed'
    AND status = 'failed'
    AND current = 1)
SELECT {delivery_columns}, d.current, e.type, e.aggregate_type, e.aggregate_id
FROM of_status AS s
  CROSS JOIN {prefix}outbox_deliveries AS d ON d.id = s.id
  LEFT JOIN {prefix}outbox_events AS e ON e.seq = d.event_seq AND e.id = d.event_id
WHERE d.event_seq >= :first
  AND d.event_seq <= :last
  AND (
    :after_route IS NULL
    OR (d.event_seq, d.route, d.generation) < (:last, :after_route, :after_generation))
  AND (:route IS NULL OR d.route = :route)
  AND (
    :aggregate_type IS NULL
    OR (e.aggregate_type = :aggregate_type AND e.aggregate_id = :aggregate_id))
  AND (:due_by IS NULL OR (d.status = 'pending' AND d.available_at <= :due_by))
  AND (:history OR d.current = 1)
  AND (:hide_jobs = 0 OR (d.kind <> 'job' AND coalesce(substr(e.type, 1, 5), '') <> 'saga.'))
ORDER BY d.event_seq DESC, d.route DESC, d.generation DESC
LIMIT :limit;
