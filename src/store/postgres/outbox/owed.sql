-- Owed events and route leases, in the pipeline of a settle and with the columns of a claim. The
-- other statements are in store/sql/outbox/owed.sql.

-- name: events_owed
-- The events $1 with their lengths. Those of over $2 bytes, and those outside the partitions $3 of
-- $4, come without payload and headers. Primary key.
SELECT
  e.seq, e.id, e.aggregate_type, e.aggregate_id, e.aggregate_version, e.type,
  CASE WHEN f.fits THEN e.payload END AS payload,
  CASE WHEN f.fits THEN e.payload_bytes END AS payload_bytes,
  e.content_type,
  CASE WHEN f.fits THEN e.headers END AS headers,
  e.created_at, e.available_at, e.slot, s.length
FROM {schema}{prefix}outbox_events AS e
  CROSS JOIN LATERAL (
    SELECT coalesce(octet_length(e.payload), octet_length(e.payload_bytes), 0)::bigint
      + coalesce(octet_length(e.headers), 0) AS length) AS s
  CROSS JOIN LATERAL (
    SELECT s.length <= $2::bigint
      AND get_bit($3::bytea, (e.slot % $4::integer)::bigint) IS DISTINCT FROM 0 AS fits) AS f
WHERE e.seq = ANY ($1::bigint[])
ORDER BY e.seq;

-- name: settle_owe
-- Sets the bits $3 in the row $2 of the route $1, before their events are marked. It does nothing in
-- a repeated settle, whose events are all routed. Primary keys.
-- Only here: the other stores know the stale events before they write.
INSERT INTO {schema}{prefix}outbox_owed AS o (route, first_seq, bits, newest_at)
SELECT $1::text, $2::bigint, $3::bigint, $4::timestamptz
FROM (
  SELECT
  FROM {schema}{prefix}outbox_unrouted AS e
  WHERE e.seq BETWEEN $5::bigint AND $2::bigint + 59
    AND ($3::bigint >> (e.seq % 60)::integer) & 1 = 1
  ORDER BY e.seq
  LIMIT 1) AS unrouted
ON CONFLICT (route, first_seq) DO UPDATE
SET bits = o.bits | excluded.bits,
  newest_at = greatest(o.newest_at, excluded.newest_at);

-- name: settle_wake_subscribers
-- Tells the workers of the subscribers $1, as the trigger of a new job would. Primary key.
-- Only here: only PostgreSQL has notifications.
SELECT pg_notify(
  'postrider_jobs_' || md5(replace('{schema}{prefix}outbox_deliveries', '"', '')), s.queue)
FROM {schema}{prefix}outbox_subscribers AS s
WHERE s.route = ANY ($1::text[])
  AND s.may_reserve = 1;

-- name: settle_clear_owed
-- Keeps only the bits $3, and deletes a row that has none left. Primary key.
-- Only here: one statement for what takes the other stores two.
WITH locked AS MATERIALIZED (
  SELECT o.bits & $3::bigint AS bits
  FROM {schema}{prefix}outbox_owed AS o
  WHERE o.route = $1::text AND o.first_seq = $2::bigint
  FOR UPDATE),
deleted AS (
  DELETE FROM {schema}{prefix}outbox_owed AS o
  WHERE o.route = $1::text AND o.first_seq = $2::bigint
    AND (SELECT l.bits FROM locked AS l) = 0)
UPDATE {schema}{prefix}outbox_owed AS o
SET bits = o.bits & $3::bigint
WHERE o.route = $1::text AND o.first_seq = $2::bigint
  AND (SELECT l.bits FROM locked AS l) <> 0;

-- name: settle_fence_route
-- Locks the lease of the route $1. If its token is not $2, the fence of the partitions is given the
-- lease's number $3. No partition has that, so it ends the transaction and names it. Primary key.
-- Only here: the other stores read the answer before they go on.
SELECT {schema}{prefix}outbox_fence(ARRAY[$3::integer], ARRAY[$2::bigint], false)
WHERE NOT EXISTS (
  SELECT
  FROM {schema}{prefix}outbox_route_leases AS l
  WHERE l.route = $1::text AND l.token = $2::bigint AND l.owner IS NOT NULL
  FOR NO KEY UPDATE);

-- name: settle_route_suspicion
-- The fence holds the row already. Primary key.
-- Only here: route_leases_set_suspicion for the pipeline.
UPDATE {schema}{prefix}outbox_route_leases
SET crashes = $2::integer, probe_seq = $3::bigint
WHERE route = $1::text;
