-- What `postrider verify` reads. Placeholders other than schema and prefix stand for what differs
-- between the databases; see table_scan.cpp.

-- name: verify_partitions
-- Leases and read marks. The whole table.
SELECT CAST(p.partition AS {integer}), {mark}, p.leased_until
FROM {schema}{prefix}outbox_partitions AS p
ORDER BY p.partition;

-- name: verify_bounds
-- The time, and the end of the scan, which would otherwise chase the writers. The last column is 1
-- on MySQL, which alone executes the comment. Primary key.
SELECT {now}, coalesce(max(e.seq), 0), CAST(0 /*!80000 + 1 */ AS {integer})
FROM {schema}{prefix}outbox_events AS e;

-- name: verify_sequence
-- No higher number has been drawn. No table.
SELECT coalesce(({last_seq}), 0);

-- name: verify_page_end
-- The last seq of the next page. Primary key.
SELECT max(page.seq)
FROM (
  SELECT e.seq
  FROM {schema}{prefix}outbox_events AS e
  WHERE e.seq > :after
  ORDER BY e.seq
  LIMIT :rows) AS page;

-- name: verify_events
-- A page of events with their deliveries, in one statement so that both are of one snapshot. Primary
-- key, and the unique index on (event_seq, route, generation).
SELECT
  e.seq, CAST(e.id AS CHAR(36)), e.aggregate_type, e.aggregate_id, {slot}, e.created_at,
  {routed_at}, {xid},
  d.route, CAST(d.event_id AS CHAR(36)), d.status,
  CAST(d.generation AS {integer}),
  CAST(CASE WHEN d.current THEN 1 ELSE 0 END AS {integer}),
  CAST(d.attempts AS {integer}),
  CAST({retries} AS {integer}),
  d.on_failed, d.ordering_key, d.dispatched_at, d.finished_at,
  d.queue,
  CASE WHEN d.serial_limit = 1 AND d.status IN ('failed', 'completed') THEN d.serial_key END
FROM {schema}{prefix}outbox_events AS e
  LEFT JOIN {schema}{prefix}outbox_deliveries AS d
    ON d.event_seq = e.seq AND d.event_seq > :after AND d.event_seq <= :last
WHERE e.seq > :after
  AND e.seq <= :last
ORDER BY e.seq, d.route, d.generation;

-- name: verify_orphan_deliveries
-- Deliveries of a page that have no event. The same indexes.
SELECT d.event_seq, d.route
FROM {schema}{prefix}outbox_deliveries AS d
WHERE d.event_seq > :after
  AND d.event_seq <= :last
  AND NOT EXISTS (
    SELECT 1
    FROM {schema}{prefix}outbox_events AS e
    WHERE e.seq = d.event_seq)
ORDER BY d.event_seq, d.route
LIMIT :rows;

-- name: verify_owed
-- The rows of owed events that begin in a page, each with the number of its events that do not exist
-- or are not the ones that it was written for. Index on first_seq; primary key of events.
SELECT o.route, o.first_seq, o.events - count(e.seq)
FROM {schema}{prefix}outbox_owed AS o
  LEFT JOIN {schema}{prefix}outbox_events AS e {by_seq}
    ON e.seq > :after AND e.seq < :end AND e.seq BETWEEN o.first_seq AND o.first_seq + 59
      AND {owes_event} AND e.created_at <= o.newest_at AND {routed_at} IS NOT NULL
WHERE o.first_seq > :after
  AND o.first_seq <= :last
GROUP BY o.route, o.first_seq, o.events
HAVING count(e.seq) < o.events
ORDER BY o.first_seq, o.route;

-- name: verify_next_owed
-- Index on first_seq.
SELECT min(first_seq)
FROM {schema}{prefix}outbox_owed
WHERE first_seq > :after;

-- name: verify_orphan_locks
-- Semantic locks that no running saga holds. The whole table, and the primary key of instances.
SELECT l.resource, l.instance_id
FROM {schema}{prefix}saga_locks AS l
WHERE NOT EXISTS (
    SELECT 1
    FROM {schema}{prefix}saga_instances AS i
    WHERE i.id = l.instance_id
      AND i.finished_at IS NULL)
ORDER BY l.resource
LIMIT :rows;
