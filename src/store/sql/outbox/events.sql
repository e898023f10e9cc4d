-- Events as operators list them and as the purger deletes them.

-- name: clock_now
-- One reading for all statements of a transaction. No table.
SELECT {now};

-- name: events_get_one
-- The event of a delivery. Primary key.
SELECT {event_columns}
FROM {schema}{prefix}outbox_events AS e
WHERE e.seq = :seq;

-- name: events_count
-- For `status`. Index: outbox_events_unrouted. PostgreSQL has a variant that estimates.
SELECT
  (SELECT count(*) FROM {schema}{prefix}outbox_events),
  (SELECT count(*) FROM {schema}{prefix}outbox_events WHERE routed_at IS NULL),
  (
    SELECT {waits_since}
    FROM {schema}{prefix}outbox_events AS e
    WHERE e.routed_at IS NULL
    ORDER BY e.seq
    LIMIT 1);

-- name: events_slice
-- How far the next events reach, how many they are, and whether one of them is old enough to look
-- further: no event is older than its own insert. Primary key; never touches a payload.
SELECT coalesce(max(s.seq), :after),
  count(*),
  coalesce(min({least}(s.created_at, coalesce(s.routed_at, s.created_at))) <= :before, 0)
FROM (
  SELECT e.seq, e.created_at, e.routed_at
  FROM {schema}{prefix}outbox_events AS e {by_seq}
  WHERE e.seq > :after
  ORDER BY e.seq
  LIMIT :limit) AS s;

-- name: events_purgeable
-- Which events of a slice are routed, completed long enough ago, and have nothing open or dead.
-- Primary key; per event the unique key on (event_seq, route, generation). MySQL would turn NOT EXISTS
-- into a join that reads all deliveries, if it believed them to be few.
SELECT e.seq
FROM {schema}{prefix}outbox_events AS e {by_seq}
WHERE e.seq > :after
  AND e.seq <= :last
  AND e.routed_at <= :before
  AND (
    SELECT 1
    FROM {schema}{prefix}outbox_deliveries AS d {by_index outbox_deliveries_generation_key}
    WHERE d.event_seq = e.seq
      AND (
        d.status IN ('held', 'pending', 'dispatched')
        OR (d.status = 'failed' AND d.current = 1)
        OR d.finished_at > :before)
    LIMIT 1) IS NULL
ORDER BY e.seq;

-- name: events_lock
-- Locks events that are about to be deleted, and skips those that are locked. Primary key.
SELECT e.seq
FROM {schema}{prefix}outbox_events AS e {by_seq}
WHERE e.seq {in :seqs}
ORDER BY e.seq
{skip_locked};

-- name: deliveries_delete
-- All generations of the events that are deleted. Unique index on (event_seq, route, generation).
DELETE FROM {schema}{prefix}outbox_deliveries
WHERE event_seq {in :seqs};

-- name: events_delete
-- Runs after deliveries_delete. Primary key.
DELETE FROM {schema}{prefix}outbox_events
WHERE seq {in :seqs};

-- name: events_find
-- The number of an event. Unique index on id.
SELECT e.seq
FROM {schema}{prefix}outbox_events AS e
WHERE e.id = :id;

-- name: events_bound
-- The last row that a search for people looks at: the one :examine rows behind :after. Primary key.
SELECT e.seq
FROM {schema}{prefix}outbox_events AS e {by_seq}
WHERE e.seq < :after
ORDER BY e.seq DESC
LIMIT 1 OFFSET :examine;

-- name: events_list
-- For people: rows below :after and from :floor on that meet every condition given, newest first.
-- With :routed given (0 or 1) held ones are left out. Primary key.
SELECT {event_summary},
  EXISTS (
    SELECT 1
    FROM {schema}{prefix}outbox_deliveries AS d
    WHERE d.event_seq = e.seq
      AND d.status = 'held') AS held
FROM {schema}{prefix}outbox_events AS e {by_seq}
WHERE e.seq < :after
  AND e.seq >= :floor
  AND (:type IS NULL OR e.type = :type)
  AND (
    :aggregate_type IS NULL
    OR (e.aggregate_type = :aggregate_type AND e.aggregate_id = :aggregate_id))
  AND (:since IS NULL OR e.created_at >= :since)
  AND (:until IS NULL OR e.created_at <= :until)
  AND (
    :routed IS NULL
    OR (({routed_at} IS NOT NULL) = (:routed = 1)
      AND NOT EXISTS (
        SELECT 1
        FROM {schema}{prefix}outbox_deliveries AS d
        WHERE d.event_seq = e.seq
          AND d.status = 'held')))
ORDER BY e.seq DESC
LIMIT :limit;

-- name: events_list_held
-- The same for held events. Index: that of held deliveries, then the primary key.
SELECT {event_summary},
  1 AS held
FROM {schema}{prefix}outbox_deliveries AS d
  INNER JOIN {events_of_deliveries} AS e ON e.seq = d.event_seq
WHERE d.status = 'held'
  AND d.event_seq < :after
  AND d.event_seq >= :floor
  AND (:type IS NULL OR e.type = :type)
  AND (
    :aggregate_type IS NULL
    OR (e.aggregate_type = :aggregate_type AND e.aggregate_id = :aggregate_id))
  AND (:since IS NULL OR e.created_at >= :since)
  AND (:until IS NULL OR e.created_at <= :until)
ORDER BY d.event_seq DESC
LIMIT :limit;

-- name: events_show
-- One event; its payload only when it is asked for. Unique index on id.
SELECT {event_summary},
  EXISTS (
    SELECT 1
    FROM {schema}{prefix}outbox_deliveries AS d
    WHERE d.event_seq = e.seq
      AND d.status = 'held') AS held,
  e.headers,
  CASE WHEN :with_payload = 1 THEN e.payload END,
  CASE WHEN :with_payload = 1 THEN e.payload_bytes END
FROM {schema}{prefix}outbox_events AS e
WHERE e.id = :id;
