-- Comparisons of the tables with each other. Each verdict comes from one statement, and so from one
-- snapshot. See docs/internals/integrity.md.

-- name: integrity_access
-- In the order of `Evidence`. The catalog, and the partitions.
SELECT {now},
  CASE WHEN {may_read outbox_witnesses} THEN 1 ELSE 0 END,
  CASE WHEN {may_read outbox_events} AND {may_read outbox_deliveries} THEN 1 ELSE 0 END,
  CASE WHEN {may_read outbox_owed} AND {may_read outbox_stored_routes}
    AND {may_read outbox_events} THEN 1 ELSE 0 END,
  CASE WHEN {may_read saga_instances} AND {may_read saga_history} AND {may_read saga_barrier}
    THEN 1 ELSE 0 END,
  CASE WHEN EXISTS (SELECT 1 FROM {schema}{prefix}outbox_partitions AS p WHERE p.token > 0)
    THEN 1 ELSE 0 END;

-- name: schema_faults
-- The partitions, and the catalog.
{schema_faults};

-- name: integrity_last_seq
-- Primary key.
SELECT max(seq)
FROM {schema}{prefix}outbox_events;

-- name: integrity_page
-- The size and the end of the next page of events. Primary key.
SELECT count(*), max(s.seq)
FROM (
  SELECT e.seq
  FROM {schema}{prefix}outbox_events AS e {by_seq}
  WHERE e.seq > :after
    AND e.seq <= :last
  ORDER BY e.seq
  LIMIT :rows) AS s;

-- name: integrity_slice
-- The same for a purge, with a time that no event of the slice was routed before, and a checksum of
-- the events that look like those of enqueued jobs. Primary key.
SELECT count(*), max(s.seq), min(s.routed_at), {now}, CAST(sum(s.checksum) AS {integer})
FROM (
  SELECT e.seq, coalesce(e.routed_at, e.created_at) AS routed_at,
    CASE WHEN e.aggregate_id IS NULL AND {stored_as_routed}
      THEN e.seq % 1000000007 + 1000000007 ELSE 0 END AS checksum
  FROM {schema}{prefix}outbox_events AS e {by_seq}
  WHERE e.seq > :after
  ORDER BY e.seq
  LIMIT :rows) AS s;

-- name: integrity_enqueued_checksum
-- That checksum for the enqueued jobs. If both agree, a purge needs no integrity_bare_events,
-- which costs five times as much. The index on (event_seq, route, generation).
SELECT CAST(sum(d.event_seq % 1000000007 + 1000000007) AS {integer})
FROM {schema}{prefix}outbox_deliveries AS d {by_index outbox_deliveries_generation_key}
WHERE d.event_seq > :after
  AND d.event_seq <= :last
  AND d.route = '@enqueue';

-- name: integrity_sample
-- The events before the first that has a delivery. If that table was emptied, they are the last that
-- lost theirs. Primary key; the index on (event_seq, route, generation).
SELECT min(s.seq), max(s.seq)
FROM (
  SELECT e.seq
  FROM {schema}{prefix}outbox_events AS e {by_seq}
  WHERE e.seq < coalesce(
    (SELECT min(d.event_seq) FROM {schema}{prefix}outbox_deliveries AS d), 9223372036854775807)
  ORDER BY e.seq DESC
  LIMIT :rows) AS s;

-- name: integrity_may_be_tidied
-- 1 if deliveries remain, and a worker may have finished others. The index on (event_seq, route,
-- generation), and one row of the workers.
SELECT CASE
  WHEN (SELECT max(d.event_seq) FROM {schema}{prefix}outbox_deliveries AS d) IS NOT NULL
    AND EXISTS (SELECT 1 FROM {schema}{prefix}outbox_workers) THEN 1 ELSE 0 END;

-- name: integrity_bare_events
-- Events that were stored as routed, as those of enqueued jobs are, and have no delivery. One that
-- has been erased was finished. The same indexes.
SELECT e.seq, CAST(e.id AS CHAR(36)), e.type, e.created_at, e.routed_at
FROM {schema}{prefix}outbox_events AS e {by_seq}
WHERE e.seq > :after
  AND e.seq <= :last
  AND {stored_as_routed}
  AND e.aggregate_id IS NULL
  AND e.payload IS NOT NULL
  AND (
    SELECT 1
    FROM {schema}{prefix}outbox_deliveries AS d
    WHERE d.event_seq = e.seq
    LIMIT 1) IS NULL
ORDER BY e.seq;

-- piece: is_bare
-- The event `e` has no enqueued job `d`, but looks as if it had one.
d.event_seq IS NULL AND e.aggregate_id IS NULL AND {stored_as_routed}

-- name: integrity_type
-- Counts the events of a type, those with an enqueued job, and those whose job has a unique key. Then
-- the others that were routed no later than, together with, and exactly at their creation. The same
-- indexes.
SELECT count(*), count(d.event_seq), count(d.unique_key),
  count(CASE WHEN {{is_bare}} THEN 1 END),
  count(CASE WHEN {{is_bare}} AND {routed_when_created} THEN 1 END),
  count(CASE WHEN {{is_bare}} AND e.routed_at = e.created_at THEN 1 END)
FROM {schema}{prefix}outbox_events AS e {by_seq}
  LEFT JOIN {schema}{prefix}outbox_deliveries AS d
    ON d.event_seq = e.seq AND d.event_seq > :after AND d.event_seq <= :last
      AND d.route = '@enqueue' AND d.generation = 1
WHERE e.seq > :after
  AND e.seq <= :last
  AND e.type = :type;

-- name: integrity_taken_events
-- The events that a relay has routed, with the routes that have a row for them or are owed them. That
-- leaves out the copies that `job rerun` has made for one route. Those of version 0.6.0 are known by
-- their job, which has the event's id. Long headers are not read. The same indexes, and the index on
-- first_seq.
SELECT e.seq, CAST(e.id AS CHAR(36)), e.aggregate_type, e.aggregate_id, e.type,
  CASE WHEN {headers_size} <= 1024 THEN e.headers END, e.created_at, {routed_at},
  CASE WHEN d.id = d.event_id THEN '@enqueue' ELSE d.route END, o.route
FROM {schema}{prefix}outbox_events AS e {by_seq}
  LEFT JOIN {schema}{prefix}outbox_deliveries AS d
    ON d.event_seq = e.seq AND d.event_seq > :after AND d.event_seq <= :last AND d.generation = 1
  LEFT JOIN {schema}{prefix}outbox_owed AS o
    ON {owes_event} AND o.first_seq + 60 > :after AND o.first_seq <= :last
WHERE e.seq > :after
  AND e.seq <= :last
  AND {routed_at} IS NOT NULL
  AND ({stored_as_routed}) IS NOT TRUE
ORDER BY e.seq;

-- name: integrity_orphans
-- The open ones among the newest deliveries that have no event. The same indexes.
SELECT n.event_seq
FROM (
  SELECT d.event_seq, d.status
  FROM {schema}{prefix}outbox_deliveries AS d
  ORDER BY d.event_seq DESC
  LIMIT :rows) AS n
WHERE n.status IN ('pending', 'dispatched')
  AND (SELECT 1 FROM {schema}{prefix}outbox_events AS e WHERE e.seq = n.event_seq) IS NULL
ORDER BY n.event_seq;

-- name: integrity_histories
-- The next sagas that have a history, each with whether it exists. Primary keys.
SELECT h.instance_id, min(h.recorded_at),
  (SELECT count(*) FROM {schema}{prefix}saga_instances AS i WHERE i.id = h.instance_id)
FROM (
  SELECT instance_id, recorded_at
  FROM {schema}{prefix}saga_history
  WHERE instance_id > :after
  ORDER BY instance_id
  LIMIT :rows) AS h
GROUP BY h.instance_id
ORDER BY h.instance_id;

-- name: integrity_sagas
-- The next sagas, newest first. An unfinished one comes with its progress and its steps if it is
-- code, and otherwise with whether its key is gone. Index: saga_instances_started_idx; primary keys.
SELECT i.id, i.started_at,
  CASE WHEN i.finished_at IS NULL AND i.fingerprint = 'code' THEN i.progress END,
  CASE WHEN i.finished_at IS NULL AND i.fingerprint = 'code' THEN (
    SELECT count(*)
    FROM {schema}{prefix}saga_barrier AS b
    WHERE b.saga_id = i.id AND b.step LIKE 'local/step/%') END,
  CASE WHEN i.finished_at IS NULL AND i.fingerprint <> 'code' AND i.parent_id IS NULL
    AND length(i.saga_key) > 0
    AND (
      SELECT 1
      FROM {schema}{prefix}saga_keys AS k
      WHERE k.saga = i.saga AND k.saga_key = i.saga_key) IS NULL THEN 1 ELSE 0 END
FROM {schema}{prefix}saga_instances AS i
WHERE i.started_at <= :until
  AND (length(:after) = 0 OR i.started_at < :until OR i.id < :after)
ORDER BY i.started_at DESC, i.id DESC
LIMIT :rows;

-- name: integrity_requeue
-- The job has the default options, because its own were in the row that is gone. Primary key.
INSERT INTO {schema}{prefix}outbox_deliveries (
  id, event_seq, event_id, route, status, kind, transport, on_failed, job, queue, priority,
  available_at, retry_delays, timeout_ms, timeout_limit_ms, on_worker_death, max_deaths{and_slot slot})
SELECT e.id, e.seq, e.id, '@enqueue', 'pending', 'job', 'database', 'skip', e.type, :queue, 0,
  {now}, :retry_delays, 600000, 86400000, 'retry', 2{and_event_slot}
FROM {schema}{prefix}outbox_events AS e
WHERE e.seq = :seq
{or_keep route};
