-- What a settle runs under mark = "delete". Only events that it names are deleted: a range with
-- gaps could take a row that committed after it was read.

-- name: events_delete_routed
-- In place of events_set_routed, with the same parameters and result: deletes the events that have
-- no delivery and marks the rest. Primary key; the unique index on (event_seq, route, generation).
-- Only here: no other store deletes in a settle.
WITH runs AS MATERIALIZED (
  SELECT r.first_seq, r.last_seq, r.first_id
  FROM unnest($1::bigint[], $2::bigint[], $4::integer[]) AS r (first_seq, last_seq, first_id)),
kept AS MATERIALIZED (
  SELECT d.event_seq AS seq, ($5::uuid[])[r.first_id + (d.event_seq - r.first_seq)::integer] AS id
  FROM runs AS r
    CROSS JOIN LATERAL (
      SELECT d.event_seq
      FROM {schema}{prefix}outbox_deliveries AS d
      WHERE d.event_seq BETWEEN r.first_seq AND r.last_seq
      OFFSET 0) AS d),
marked AS (
  UPDATE {schema}{prefix}outbox_events AS e
  SET routed_at = coalesce($3::timestamptz, clock_timestamp())
  FROM kept AS k
  WHERE e.seq = ANY (ARRAY[k.seq])
    AND k.id IN (e.id, '00000000-0000-0000-0000-000000000000')
    AND e.routed_at IS NULL
  RETURNING e.seq),
deleted AS (
  DELETE FROM {schema}{prefix}outbox_events AS e
  USING runs AS r
  WHERE e.seq BETWEEN r.first_seq AND r.last_seq
    AND ($5::uuid[])[r.first_id + (e.seq - r.first_seq)::integer]
      IN (e.id, '00000000-0000-0000-0000-000000000000')
    AND e.routed_at IS NULL
    AND e.seq <> ALL (ARRAY(SELECT k.seq FROM kept AS k))
  RETURNING e.seq)
SELECT m.seq
FROM marked AS m
UNION ALL
SELECT d.seq
FROM deleted AS d;

-- name: events_delete_completed
-- Looks at the events of the deliveries $1, and at the events $2, whose bits were just cleared. It
-- deletes those with nothing owed or open, no dead letter and no job, with their deliveries. Primary
-- keys; the unique index on (event_seq, route, generation); outbox_owed_seq_idx.
-- Only here: no other store deletes in a settle.
WITH done AS MATERIALIZED (
  SELECT e.seq
  FROM {schema}{prefix}outbox_events AS e
  WHERE e.seq = ANY (ARRAY(
      SELECT d.event_seq
      FROM {schema}{prefix}outbox_deliveries AS d
      WHERE d.id = ANY ($1::uuid[])) || $2::bigint[])
    AND NOT EXISTS (
      SELECT 1
      FROM {schema}{prefix}outbox_owed AS o
      WHERE o.first_seq = e.seq - e.seq % 60
        AND (o.bits >> (e.seq % 60)::integer) & 1 = 1
      OFFSET 0)
    AND coalesce(e.routed_at, {schema}{prefix}outbox_routed_at(e.seq)) IS NOT NULL
    AND NOT EXISTS (
      SELECT 1
      FROM {schema}{prefix}outbox_deliveries AS d
      WHERE d.event_seq = e.seq
        AND (
          d.status IN ('held', 'pending', 'dispatched')
          OR (d.status = 'failed' AND d.current)
          OR d.kind = 'job')
      OFFSET 0)),
deliveries AS (
  DELETE FROM {schema}{prefix}outbox_deliveries AS d
  WHERE d.event_seq = ANY (ARRAY(SELECT o.seq FROM done AS o)))
DELETE FROM {schema}{prefix}outbox_events AS e
WHERE e.seq = ANY (ARRAY(SELECT o.seq FROM done AS o));
