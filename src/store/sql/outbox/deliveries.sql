-- Deliveries as operators list and change them, and the release of a held event.

-- piece: dead_letter_conditions
d.status = 'failed'
  AND d.current = {true}
  AND d.event_seq >= :after_seq
  AND (d.event_seq > :after_seq OR d.route > :after_route)
  AND (:route IS NULL OR d.route = :route)
  AND (:event_type IS NULL OR {type_matches :event_type})
  AND (:failure_code IS NULL OR d.failure_code = :failure_code)
  AND (:ambiguous IS NULL OR d.ambiguous = (:ambiguous = 1))

-- name: deliveries_dead
-- Dead letters behind a place that meet every condition given, oldest first. Index:
-- that of failed deliveries, from that place on.
SELECT {delivery_columns}, e.type, e.aggregate_type, e.aggregate_id
FROM {schema}{prefix}outbox_deliveries AS d
  LEFT JOIN {schema}{prefix}outbox_events AS e ON e.seq = d.event_seq AND e.id = d.event_id
WHERE {{dead_letter_conditions}}
ORDER BY d.event_seq, d.route
LIMIT :limit;

-- name: deliveries_dead_by_id
-- The same among these rows. The sum keeps PostgreSQL from reading all dead letters in their order.
-- Primary key.
SELECT {delivery_columns}, e.type, e.aggregate_type, e.aggregate_id
FROM {schema}{prefix}outbox_deliveries AS d {by_id}
  LEFT JOIN {schema}{prefix}outbox_events AS e ON e.seq = d.event_seq AND e.id = d.event_id
WHERE d.id {in :ids}
  AND {{dead_letter_conditions}}
ORDER BY d.event_seq + 0, d.route
LIMIT :limit;

-- name: deliveries_retriable
-- These dead letters, oldest first, without the jobs whose unique key an open job or an earlier one
-- of them has. Primary key, outbox_jobs_unique.
SELECT a.id
FROM (
    SELECT d.id, d.event_seq, d.route, d.job, d.unique_key,
      row_number() OVER (PARTITION BY d.job, d.unique_key ORDER BY d.event_seq, d.route) AS place
    FROM {schema}{prefix}outbox_deliveries AS d {by_id}
    WHERE d.id {in :ids}) AS a
WHERE a.unique_key IS NULL
  OR (a.place = 1 AND (
    SELECT count(*)
    FROM {schema}{prefix}outbox_deliveries AS o
    WHERE o.job = a.job
      AND o.{open_unique_key} = a.unique_key
      AND o.unique_key IS NOT NULL
      AND o.status IN ('pending', 'dispatched')) = 0)
ORDER BY a.event_seq, a.route;

-- name: deliveries_supersede
-- Makes dead letters history before their next generations are stored, because only one row of an
-- event and route is the current one. Primary key.
UPDATE {schema}{prefix}outbox_deliveries {by_id}
SET current = {not_current}
WHERE id {in :ids}
  AND status = 'failed';

-- name: deliveries_insert_generation
-- The next generations of superseded rows: the same event, route, key and policy, due at once; a
-- job has its checkpoint, too. Delays and timeouts that are given replace the old ones. The oldest
-- gets the first of :new_ids. Primary key.
INSERT INTO {schema}{prefix}outbox_deliveries (
  id, event_seq, event_id, kind, route, ordering_key, status, retry_delays, timeout_ms, on_failed,
  available_at, generation, job, queue, transport, priority, serial_key, serial_limit, unique_key,
  on_worker_death, max_deaths, timeout_limit_ms, checkpoint, hooks, fairness_key,
  expires_at{and_slot slot})
SELECT {new_id row_number() OVER (ORDER BY d.event_seq, d.route)},
  d.event_seq, d.event_id, d.kind, d.route, d.ordering_key, 'pending',
  coalesce(:retry_delays, d.retry_delays), coalesce(:timeout_ms, d.timeout_ms), d.on_failed, :now,
  d.generation + 1, d.job, d.queue, d.transport,
  d.priority, d.serial_key, d.serial_limit, d.unique_key, d.on_worker_death, d.max_deaths,
  CASE d.kind WHEN 'job' THEN coalesce(:timeout_limit_ms, d.timeout_limit_ms) END, d.checkpoint,
  d.hooks, d.fairness_key, d.expires_at{and_slot d.slot}
FROM {schema}{prefix}outbox_deliveries AS d {by_id}
WHERE d.id {in :ids};

-- name: deliveries_discard
-- Gives dead letters up. Primary key.
UPDATE {schema}{prefix}outbox_deliveries {by_id}
SET status = 'discarded',
  finished_at = :now
WHERE id {in :ids}
  AND status = 'failed';

-- name: deliveries_audit
-- A line for each of these rows, with the id of its next generation if it has one. Primary key, and
-- the unique index on (event_seq, route, generation).
INSERT INTO {schema}{prefix}postrider_audit (at, who, action, object, reason, detail)
SELECT :now, :who, :action, CAST(d.id AS CHAR(36)), :reason, coalesce(CAST(n.id AS CHAR(36)), '')
FROM {schema}{prefix}outbox_deliveries AS d {by_id}
  LEFT JOIN {schema}{prefix}outbox_deliveries AS n
    ON n.event_seq = d.event_seq AND n.route = d.route AND n.generation = d.generation + 1
WHERE d.id {in :ids}
ORDER BY d.event_seq, d.route;

-- name: deliveries_find
-- Where a delivery stands in the order of the list. Primary key.
SELECT d.event_seq, d.route, d.generation
FROM {schema}{prefix}outbox_deliveries AS d
WHERE d.id = :id;

-- name: deliveries_bound
-- The last event whose deliveries a search for people looks at, :examine rows behind the events up
-- to :last (:after_route and :after_generation as in deliveries_list), and the last of its
-- deliveries in the order of the list. Unique index on (event_seq, route, generation).
SELECT d.id, d.event_seq
FROM {schema}{prefix}outbox_deliveries AS d
WHERE d.event_seq = (
  SELECT b.event_seq
  FROM {schema}{prefix}outbox_deliveries AS b
  WHERE b.event_seq <= :last
    AND (
      :after_route IS NULL
      OR (b.event_seq, b.route, b.generation) < (:last, :after_route, :after_generation))
  ORDER BY b.event_seq DESC, b.route DESC, b.generation DESC
  LIMIT 1 OFFSET :examine)
ORDER BY d.route, d.generation
LIMIT 1;

-- name: deliveries_list
-- For people: deliveries of the events from :first to :last that meet every condition given, in
-- falling order. :after_route and :after_generation leave out what stands before them in the event
-- :last. Unique index on (event_seq, route, generation), or that of the status.
SELECT {delivery_columns}, d.current, e.type, e.aggregate_type, e.aggregate_id
FROM {schema}{prefix}outbox_deliveries AS d
  LEFT JOIN {events_of_deliveries} AS e ON e.seq = d.event_seq AND e.id = d.event_id
WHERE d.event_seq >= :first
  AND d.event_seq <= :last
  AND (:id IS NULL OR d.id = :id)
  AND (:status IS NULL OR d.status = :status)
  AND (
    :after_route IS NULL
    OR (d.event_seq, d.route, d.generation) < (:last, :after_route, :after_generation))
  AND (:route IS NULL OR d.route = :route)
  AND (
    :aggregate_type IS NULL
    OR (e.aggregate_type = :aggregate_type AND e.aggregate_id = :aggregate_id))
  AND (:due_by IS NULL OR (d.status = 'pending' AND d.available_at <= :due_by))
  AND (:history = 1 OR d.current = {true})
  AND (:hide_jobs = 0 OR (d.kind <> 'job' AND coalesce(substr(e.type, 1, 5), '') <> 'saga.'))
ORDER BY d.event_seq DESC, d.route DESC, d.generation DESC
LIMIT :limit;

-- name: deliveries_release
-- Takes away the row that held an event, in the transaction that routes it. Primary key.
DELETE FROM {schema}{prefix}outbox_deliveries
WHERE id = :id
  AND status = 'held';

-- name: doctor_deep
-- Rows that contradict each other: held ones of events that are routed, others of events that are
-- not, and those whose event is gone. Reads the table of deliveries once.
SELECT
  count(CASE WHEN d.status = 'held' AND e.seq IS NOT NULL AND {routed_at} IS NOT NULL THEN 1 END),
  count(CASE WHEN d.status <> 'held' AND e.seq IS NOT NULL AND {routed_at} IS NULL THEN 1 END),
  count(CASE WHEN e.seq IS NULL THEN 1 END)
FROM {schema}{prefix}outbox_deliveries AS d
  LEFT JOIN {schema}{prefix}outbox_events AS e ON e.seq = d.event_seq AND e.id = d.event_id;
