-- Owed events, as operators and the purger see them.

-- name: owed_totals
-- Reads a row for up to 60 owed events.
{owed_totals};

-- name: owed_in_slice
-- The events that a purge must leave. The test for any owed event is outside of the slice, or else
-- SQLite would try it on every later event. Primary key; index on first_seq.
SELECT e.seq
FROM (
  SELECT seq
  FROM {schema}{prefix}outbox_events {by_seq}
  WHERE seq > :after
  ORDER BY seq
  LIMIT :limit) AS e
WHERE (SELECT max(first_seq) FROM {schema}{prefix}outbox_owed) + 59 > :after
  AND {rows_keeping_event} > 0
ORDER BY e.seq;

-- name: owed_list_starts
-- Where the next rows begin, in falling order. Primary key, or the index on first_seq.
SELECT o.first_seq
FROM {schema}{prefix}outbox_owed AS o
WHERE o.first_seq > :first - 60
  AND o.first_seq <= :last
  AND (:route IS NULL OR o.route = :route)
ORDER BY o.first_seq DESC
LIMIT 16;

-- name: owed_list_events
-- The owed ones among :seqs that meet every condition given. Primary key; index on first_seq.
SELECT o.route, e.seq, e.id, e.type, e.aggregate_type, e.aggregate_id,
  coalesce({event_available_at}, e.created_at)
FROM {schema}{prefix}outbox_events AS e {by_seq}
  INNER JOIN {schema}{prefix}outbox_owed AS o ON {owes_event}
WHERE e.seq {in :seqs}
  AND o.first_seq {in :starts}
  AND (:route IS NULL OR o.route = :route)
  AND (
    :aggregate_type IS NULL
    OR (e.aggregate_type = :aggregate_type AND e.aggregate_id = :aggregate_id));

-- name: schema_owed_at_risk
-- Reads the whole table.
SELECT CAST(sum(events) AS {integer})
FROM {schema}{prefix}outbox_owed;
