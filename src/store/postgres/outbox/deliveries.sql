-- Deliveries: what is still open, and what is dead.
--
-- Statements that return a delivery give its columns in the order of `read_delivery_columns`.

-- name: deliveries_delete_displaced
-- Deletes rows whose event is gone and whose seq and route a new delivery needs. They would make the
-- insert a duplicate, and the new event would be routed without its delivery. $1 to $3 are seq, event
-- id and route of the new deliveries. Usually one probe shows that none of their events has a row.
-- Unique index on (event_seq, route, generation).
DELETE FROM {schema}{prefix}outbox_deliveries AS d
WHERE d.id = ANY (ARRAY(
  SELECT o.id
  FROM unnest($1::bigint[], $2::uuid[], $3::text[]) AS n (event_seq, event_id, route)
    CROSS JOIN LATERAL (
      SELECT o.id
      FROM {schema}{prefix}outbox_deliveries AS o
      WHERE o.event_seq = n.event_seq
        AND o.route = n.route
        AND o.event_id <> n.event_id
        AND (SELECT e.id FROM {schema}{prefix}outbox_events AS e WHERE e.seq = o.event_seq)
          = n.event_id
      OFFSET 0) AS o
  WHERE (
    SELECT true
    FROM (SELECT min(s) AS low, max(s) AS high FROM unnest($1::bigint[]) AS s) AS b, LATERAL (
      SELECT FROM {schema}{prefix}outbox_deliveries AS a
      WHERE a.event_seq BETWEEN b.low AND b.high ORDER BY a.event_seq LIMIT 1) AS a)));

-- name: deliveries_insert
-- Stores open deliveries, before events_set_routed marks their events in the same transaction: so
-- where `only_unrouted` says so, one of an event that was routed before is not stored. Repeatable: a
-- row with this id, or one for the same event, route and generation, is left alone. Primary key of
-- events; unique indexes.
INSERT INTO {schema}{prefix}outbox_deliveries (
  id, event_seq, event_id, slot, route, ordering_key, status, attempts, retry_delays, timeout_ms,
  on_failed, dispatch_id, available_at, dispatched_at, delivery_timeout_at, finished_at,
  failure_code, failure_detail, ambiguous)
SELECT
  n.id, n.event_seq, n.event_id,
  coalesce(
    e.slot,
    ('x' || md5(coalesce(e.aggregate_type || '/' || e.aggregate_id, e.id::text)))::bit(14)::integer),
  n.route, n.ordering_key, n.status, n.attempts,
  n.retry_delays, n.timeout_ms, n.on_failed, n.dispatch_id,
  c.now + CASE WHEN n.status = 'pending' THEN n.available_in_ms ELSE 0 END * interval '1 ms',
  CASE WHEN n.status = 'dispatched' THEN c.now END,
  CASE WHEN n.status = 'dispatched' THEN c.now + n.timeout_ms * interval '1 ms' END,
  CASE WHEN n.status IN ('completed', 'failed', 'discarded', 'cancelled') THEN c.now END,
  n.failure_code, n.failure_detail, n.ambiguous
FROM unnest(
    $2::uuid[], $3::bigint[], $4::uuid[], $5::text[], $6::text[], $7::text[], $8::bigint[],
    $9::text[], $10::bigint[], $11::text[], $12::uuid[], $13::bigint[], $14::text[], $15::text[],
    $16::boolean[], $17::boolean[]) AS n (
    id, event_seq, event_id, route, ordering_key, status, attempts, retry_delays, timeout_ms,
    on_failed, dispatch_id, available_in_ms, failure_code, failure_detail, ambiguous,
    only_unrouted)
  INNER JOIN LATERAL (
    SELECT e.* FROM {schema}{prefix}outbox_events AS e WHERE e.seq = n.event_seq
    OFFSET 0) AS e ON e.id = n.event_id
  CROSS JOIN (SELECT coalesce($1::timestamptz, clock_timestamp()) AS now) AS c
WHERE NOT n.only_unrouted
  OR (
    e.routed_at IS NULL
    AND NOT EXISTS (SELECT FROM {schema}{prefix}outbox_routed_range(e.seq, e.seq)))
ON CONFLICT DO NOTHING;

-- piece: insert_jobs
-- Stores jobs, before events_set_routed marks their events in the same transaction: one of an event
-- that was routed before is not stored. Each event of $27 and $28 is read once, and $26 says which
-- one a job has. Its slot is -1 if it is gone or routed. Primary key of events.
WITH events AS MATERIALIZED (
  SELECT coalesce($1::timestamptz, clock_timestamp()) AS now, ARRAY(
    SELECT coalesce((
      SELECT coalesce(
        e.slot,
        ('x' || md5(coalesce(e.aggregate_type || '/' || e.aggregate_id, e.id::text)))::bit(14)::integer)
      FROM {schema}{prefix}outbox_events AS e
      WHERE e.seq = a.seq AND e.id IS NOT DISTINCT FROM a.id AND coalesce(e.routed_at IS NULL, false)
        AND NOT EXISTS (SELECT FROM {schema}{prefix}outbox_routed_range(e.seq, e.seq))), -1)
    FROM unnest($27::bigint[], $28::uuid[]) WITH ORDINALITY AS a (seq, id, place)
    ORDER BY a.place) AS slots)
INSERT INTO {schema}{prefix}outbox_deliveries (
  id, event_seq, event_id, slot, kind, route, status, retry_delays, timeout_ms, on_failed,
  available_at, finished_at, failure_code, failure_detail, job, queue, transport, priority,
  serial_key, serial_limit, unique_key, on_worker_death, max_deaths, timeout_limit_ms, hooks,
  fairness_key, expires_at)
SELECT
  n.id, n.event_seq, n.event_id, c.slots[n.event], 'job', n.route, n.status, n.retry_delays,
  n.timeout_ms, n.on_failed,
  c.now + CASE WHEN n.status = 'pending' THEN n.available_in_ms ELSE 0 END * interval '1 ms',
  CASE WHEN n.status <> 'pending' THEN c.now END,
  n.failure_code, n.failure_detail, n.job, n.queue, n.transport, n.priority, n.serial_key,
  CASE WHEN n.serial_key IS NOT NULL THEN n.serial_limit END,
  n.unique_key, n.on_worker_death, n.max_deaths, n.timeout_limit_ms, n.hooks, n.fairness_key,
  n.expires_at
FROM events AS c, unnest(
    $2::uuid[], $3::bigint[], $4::uuid[], $5::text[], $6::text[], $7::text[], $8::bigint[],
    $9::text[], $10::bigint[], $11::text[], $12::text[], $13::text[], $14::text[], $15::text[],
    $16::integer[], $17::text[], $18::integer[], $19::text[], $20::text[], $21::integer[],
    $22::bigint[], $23::text[], $24::text[], $25::timestamptz[], $26::integer[]) AS n (
    id, event_seq, event_id, route, status, retry_delays, timeout_ms, on_failed, available_in_ms,
    failure_code, failure_detail, job, queue, transport, priority, serial_key, serial_limit,
    unique_key, on_worker_death, max_deaths, timeout_limit_ms, hooks, fairness_key, expires_at, event)
WHERE c.slots[n.event] >= 0

-- name: deliveries_free_running_keys
-- $1 jobs, $2 unique keys, $3 the events of the new jobs, for which jobs that have begun make room.
-- Only here: it works on sets. Index: outbox_jobs_unique_key.
UPDATE {schema}{prefix}outbox_deliveries AS d
SET unique_key = NULL
FROM unnest($1::text[], $2::text[], $3::bigint[]) AS n (job, unique_key, event_seq)
WHERE d.job = n.job
  AND d.unique_key = n.unique_key
  AND d.unique_key IS NOT NULL
  AND d.status IN ('pending', 'dispatched')
  AND (d.dispatch_id IS NOT NULL OR d.generation > 1)
  AND d.event_seq <> n.event_seq;

-- name: deliveries_insert_jobs
-- Left alone is a row that an earlier try has stored, a job that this event has made in this queue,
-- and one whose unique key an open job has. In one order of keys, so that two settles do not wait for
-- each other. Unique indexes.
{{insert_jobs}}
ORDER BY n.job, n.unique_key, n.event_seq
ON CONFLICT DO NOTHING;

-- name: deliveries_insert_new_jobs
-- For jobs that should meet no other row. If one does, the settle is repeated with the statement above.
-- Only here: ON CONFLICT searches each unique index once more.
{{insert_jobs}};

-- name: deliveries_get
-- Which of these rows are there. Primary key.
SELECT d.id
FROM {schema}{prefix}outbox_deliveries AS d
WHERE d.id = ANY ($1::uuid[]);

-- name: deliveries_update
-- Changes the rows that the relay believes to see, and no others (compare-and-set). Pending again, a
-- row forgets its dispatch; a final one keeps its time as history. ANY and coalesce keep the planner
-- from reading the whole batch for each row of a table that was analysed nearly empty. Primary key.
UPDATE {schema}{prefix}outbox_deliveries AS d
SET status = n.status,
  attempts = n.attempts,
  dispatch_id = n.dispatch_id,
  available_at = CASE
    WHEN n.status = 'pending' THEN c.now + n.available_in_ms * interval '1 ms'
    ELSE d.available_at
  END,
  dispatched_at = CASE n.status
    WHEN 'pending' THEN NULL
    WHEN 'dispatched' THEN c.now
    ELSE d.dispatched_at
  END,
  delivery_timeout_at = CASE
    WHEN n.status = 'dispatched' THEN c.now + d.timeout_ms * interval '1 ms'
  END,
  finished_at = CASE
    WHEN n.status IN ('completed', 'failed', 'discarded', 'cancelled') THEN c.now
  END,
  failure_code = n.failure_code,
  failure_detail = n.failure_detail,
  ambiguous = n.ambiguous,
  ordering_key = coalesce(n.ordering_key, d.ordering_key)
FROM unnest(
    $2::uuid[], $3::text[], $4::uuid[], $5::text[], $6::bigint[], $7::uuid[], $8::bigint[],
    $9::text[], $10::text[], $11::boolean[], $12::text[]) AS n (
    id, expected_status, expected_dispatch_id, status, attempts, dispatch_id, available_in_ms,
    failure_code, failure_detail, ambiguous, ordering_key)
  CROSS JOIN (SELECT coalesce($1::timestamptz, clock_timestamp()) AS now) AS c
WHERE d.id = ANY (ARRAY[n.id])
  AND coalesce(d.current, false)
  AND d.status = n.expected_status
  AND d.dispatch_id IS NOT DISTINCT FROM n.expected_dispatch_id
RETURNING d.id;

-- name: deliveries_release
-- Takes away the rows that held events, in the transaction that routes these. Primary key, and
-- coalesce keeps the planner from reading all held rows instead.
DELETE FROM {schema}{prefix}outbox_deliveries
WHERE id = ANY ($1::uuid[])
  AND coalesce(status = 'held', false);
