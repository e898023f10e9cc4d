-- How many events a slice of the purge may have.

-- name: purge_deliveries_of_slice
-- How many deliveries the next events have, up to a limit, and the event of the last one. Primary
-- key, and the index on (event_seq, route, generation) alone.
SELECT count(*), coalesce(max(s.event_seq), 0)
FROM (
  SELECT d.event_seq
  FROM {schema}{prefix}outbox_deliveries AS d {by_index outbox_deliveries_generation_key}
  WHERE d.event_seq > :after
    AND d.event_seq <= (
      SELECT max(n.seq)
      FROM (
        SELECT e.seq
        FROM {schema}{prefix}outbox_events AS e {by_seq}
        WHERE e.seq > :after
        ORDER BY e.seq
        LIMIT :events) AS n)
  ORDER BY d.event_seq
  LIMIT :rows) AS s;

-- name: purge_events_before
-- The events of a slice that precede one of them. Primary key.
SELECT count(*)
FROM {schema}{prefix}outbox_events AS e {by_seq}
WHERE e.seq > :after
  AND e.seq < :last;
