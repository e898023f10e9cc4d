-- The sweep, which looks for unrouted events behind a read position. See store/common/finders/sweep.hpp.

-- name: events_numbering
-- Returns the last number that was drawn, and the highest seq if that number is below the position
-- $1. Otherwise the highest seq is not needed, and looking for it could walk over many deleted rows.
-- A role that may not read the sequence gets $1 for both. The sequence, then the primary key.
SELECT
  s.drawn,
  CASE
    WHEN s.drawn >= $1::bigint THEN $1::bigint
    ELSE (SELECT coalesce(max(e.seq), 0) FROM {schema}{prefix}outbox_events AS e)
  END AS highest
FROM (
  SELECT
    CASE
      WHEN has_sequence_privilege('{schema}{prefix}outbox_events_seq'::regclass, 'SELECT, USAGE')
        THEN coalesce(pg_sequence_last_value('{schema}{prefix}outbox_events_seq'::regclass), 0)
      ELSE $1::bigint
    END AS drawn
  OFFSET 0) AS s;

-- name: events_sweep
-- Examines the newest $3 rows above $1 and up to $2, and returns the columns of `SweptRows`. $4 the
-- partitions as bits, $5 their number, $6 and $7 the ranges of transactions whose rows a claim still
-- expects. It counts the rows in the primary key, and tests only those in the gaps between the routed
-- ranges. Primary keys.
WITH slice AS MATERIALIZED (
  SELECT count(*) AS examined, min(s.seq) AS low, max(s.seq) AS high
  FROM (
    SELECT e.seq
    FROM {schema}{prefix}outbox_events AS e
    WHERE e.seq > $1::bigint
      AND e.seq <= $2::bigint
    ORDER BY e.seq DESC
    LIMIT $3::bigint) AS s),
gaps AS (
  SELECT lag(r.last_seq + 1, 1, s.low) OVER (ORDER BY r.last_seq) AS low, r.first_seq - 1 AS high
  FROM slice AS s
    CROSS JOIN LATERAL (
      SELECT r.first_seq, r.last_seq
      FROM {schema}{prefix}outbox_routed_ranges AS r
      WHERE r.last_seq >= s.low
        AND r.last_seq < s.high
      UNION ALL
      SELECT coalesce(min(t.first_seq), s.high + 1), s.high
      FROM {schema}{prefix}outbox_routed_range(s.high, s.high) AS t) AS r)
SELECT
  (SELECT s.examined FROM slice AS s) AS examined,
  (SELECT coalesce(s.low, 0) FROM slice AS s) AS lowest_examined,
  count(*) AS found,
  coalesce(min(p.seq), 0) AS lowest_found
FROM gaps AS g
  CROSS JOIN LATERAL (
    SELECT e.seq
    FROM {schema}{prefix}outbox_events AS e
    WHERE e.seq BETWEEN g.low AND g.high
      AND e.routed_at IS NULL
      AND get_bit(
        $4::bytea,
        (
          coalesce(
            e.slot, (SELECT u.slot FROM {schema}{prefix}outbox_unrouted AS u WHERE u.seq = e.seq), 0)
          % $5::integer)::bigint) = 1
      AND NOT EXISTS (
        SELECT 1
        FROM {schema}{prefix}outbox_deliveries AS h
        WHERE h.status = 'held'
          AND h.event_seq = e.seq
          AND h.event_id = e.id
        OFFSET 0)
      AND NOT EXISTS (
        SELECT 1
        FROM unnest($6::xid8[], $7::xid8[]) AS f (first_xid, last_xid)
        WHERE e.xid BETWEEN f.first_xid AND f.last_xid)
    OFFSET 0) AS p
WHERE g.low <= g.high;

-- name: partitions_marks
-- The stored marks, for `postrider doctor`. Primary key.
-- Only here: the other stores have the mark in partitions_list.
SELECT p.partition, p.position, p.in_flight, p.server_identity
FROM {schema}{prefix}outbox_partitions AS p
WHERE p.position IS NOT NULL
ORDER BY p.partition;
