-- What a settle runs under mark = "cursor".

-- name: events_insert_ranges
-- In place of events_set_routed, with the same parameters; returns the ranges that it has stored. A
-- run of which some events are routed already, as in a repeated settle, is taken event by event.
-- routed_at is not asked, so that the index can answer alone: only a relay with another mark could
-- have set it since the claim, and then the token would be another one. For the same reason only the
-- ids at both ends of a run are compared: a restore replaces its end, and a reset its beginning.
-- Requires the exclusive fence: no row lock keeps two tries of a settle apart. Primary keys.
-- Only here: no other store has ranges.
WITH runs AS MATERIALIZED (
  SELECT r.first_seq, r.last_seq, r.first_id,
    NOT EXISTS (SELECT FROM {schema}{prefix}outbox_routed_range(r.first_seq, r.last_seq))
    AND r.last_seq - r.first_seq + 1 = (
      SELECT count(*)
      FROM {schema}{prefix}outbox_events AS e
      WHERE e.seq BETWEEN r.first_seq AND r.last_seq)
    AND NOT EXISTS (
      SELECT
      FROM {schema}{prefix}outbox_events AS e
      WHERE e.seq = ANY (ARRAY[r.first_seq, r.last_seq])
        AND ($5::uuid[])[r.first_id + (e.seq - r.first_seq)::integer]
          NOT IN (e.id, '00000000-0000-0000-0000-000000000000')) AS whole
  FROM unnest($1::bigint[], $2::bigint[], $4::integer[]) AS r (first_seq, last_seq, first_id))
INSERT INTO {schema}{prefix}outbox_routed_ranges (first_seq, last_seq, routed_at)
SELECT n.first_seq, n.last_seq, coalesce($3::timestamptz, clock_timestamp())
FROM (
  SELECT r.first_seq, r.last_seq
  FROM runs AS r
  WHERE r.whole
  UNION ALL
  SELECT e.seq, e.seq
  FROM runs AS r
    CROSS JOIN LATERAL (
      SELECT e.seq
      FROM {schema}{prefix}outbox_unrouted AS e
      WHERE e.seq BETWEEN r.first_seq AND r.last_seq
        AND ($5::uuid[])[r.first_id + (e.seq - r.first_seq)::integer]
          IN (e.id, '00000000-0000-0000-0000-000000000000')
      OFFSET 0) AS e
  WHERE NOT r.whole) AS n
RETURNING first_seq, last_seq;

-- name: ranges_check
-- The newest $2 ranges that end at or below $1, and whether the events contradict each of them.
-- An event that is missing does, and so does one that was written after its range. A writer may
-- supply created_at, and a restore changes xmin and leaves xid meaningless, so all three must say so.
-- A restore or a reset replaces one end of a range, so only the ends are read. Primary keys.
-- Only here: no other store has ranges.
SELECT r.last_seq,
  (
    SELECT count(*)
    FROM {schema}{prefix}outbox_events AS e
    WHERE e.seq = ANY (ARRAY[r.first_seq, r.last_seq])
      AND NOT (e.created_at > r.routed_at AND age(e.xmin) < r.age AND age(e.xid::xid) < r.age))
  < least(r.last_seq - r.first_seq + 1, 2) AS stale
FROM (
  SELECT r.first_seq, r.last_seq, r.routed_at, age(r.xmin) AS age
  FROM {schema}{prefix}outbox_routed_ranges AS r
  WHERE r.last_seq <= $1::bigint
  ORDER BY r.last_seq DESC
  LIMIT $2::bigint) AS r
ORDER BY r.last_seq DESC;

-- name: ranges_lock
-- The lock under which the trigger outbox_events_cut_ranges cuts ranges. No table.
-- Only here: no other store has ranges.
SELECT pg_advisory_xact_lock(1349743997, '{schema}{prefix}outbox_events'::regclass::oid::integer);

-- name: ranges_repair
-- Replaces the ranges that end at $1 by their parts that the events confirm. Primary keys.
-- Only here: no other store has ranges.
WITH removed AS (
  DELETE FROM {schema}{prefix}outbox_routed_ranges AS r
  WHERE r.last_seq = ANY ($1::bigint[])
  RETURNING r.first_seq, r.last_seq, r.routed_at, age(r.xmin) AS age),
confirmed AS (
  SELECT r.last_seq, r.routed_at, e.seq,
    e.seq - row_number() OVER (PARTITION BY r.last_seq ORDER BY e.seq) AS run
  FROM removed AS r
    CROSS JOIN LATERAL (
      SELECT e.seq
      FROM {schema}{prefix}outbox_events AS e
      WHERE e.seq BETWEEN r.first_seq AND r.last_seq
        AND NOT (e.created_at > r.routed_at AND age(e.xmin) < r.age AND age(e.xid::xid) < r.age)
      OFFSET 0) AS e)
INSERT INTO {schema}{prefix}outbox_routed_ranges (first_seq, last_seq, routed_at)
SELECT min(c.seq), max(c.seq), c.routed_at
FROM confirmed AS c
GROUP BY c.last_seq, c.run, c.routed_at;
