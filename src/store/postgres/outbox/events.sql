-- Events: written once, read in the order of seq, marked once, deleted after their retention.
--
-- A payload stands in one of two columns. Statements that return an event give the columns from seq
-- to slot in the order of `read_event_columns`.

-- name: events_insert
-- Writes events in the order given. It locks their aggregates first, as the insert mode `direct` has
-- no trigger that would. Unique: id, aggregate's version.
INSERT INTO {schema}{prefix}outbox_events (
  id, aggregate_type, aggregate_id, aggregate_version, type, payload, payload_bytes, content_type,
  headers, available_at, created_at)
SELECT n.id, n.aggregate_type, n.aggregate_id, n.aggregate_version, n.type, n.payload,
  n.payload_bytes, n.content_type, n.headers, n.available_at,
  coalesce(n.created_at, clock_timestamp())
FROM unnest(
    $1::uuid[], $2::text[], $3::text[], $4::bigint[], $5::text[], $6::text[], $7::bytea[],
    $8::text[], $9::text[], $10::timestamptz[], $11::timestamptz[])
  WITH ORDINALITY AS n (
    id, aggregate_type, aggregate_id, aggregate_version, type, payload, payload_bytes,
    content_type, headers, available_at, created_at, position)
WHERE n.aggregate_type IS NULL
  OR {schema}{prefix}outbox_lock_aggregate(hashtext(n.aggregate_type || '/' || n.aggregate_id))
    IS NOT NULL
ORDER BY n.position;

-- name: events_lock_aggregates
-- Takes the locks of several aggregates in one order, as two writers that take them in the order of
-- their events would wait for each other. What the trigger asks for later is then held already.
-- Only here: works on sets; SQLite goes row by row.
SELECT {schema}{prefix}outbox_lock_aggregate(n.lock_key)
FROM (
  SELECT DISTINCT hashtext(a.name) AS lock_key
  FROM unnest($1::text[]) AS a (name)
  ORDER BY lock_key) AS n;

-- name: events_held
-- Events that wait for a valid route, with the id of the row that holds them. Index:
-- outbox_deliveries_held_idx, then the primary key. The first row is the time.
SELECT
  0 AS part,
  NULL::bigint AS seq,
  NULL::uuid AS id,
  NULL::text AS aggregate_type,
  NULL::text AS aggregate_id,
  NULL::bigint AS aggregate_version,
  NULL::text AS type,
  NULL::text AS payload,
  NULL::bytea AS payload_bytes,
  NULL::text AS content_type,
  NULL::text AS headers,
  coalesce($4::timestamptz, clock_timestamp()) AS created_at,
  NULL::timestamptz AS available_at,
  NULL::smallint AS slot,
  NULL::uuid AS delivery_id,
  NULL::boolean AS cut_by_bytes
UNION ALL
(
  SELECT 1 AS part, e.seq, e.id, e.aggregate_type, e.aggregate_id, e.aggregate_version, e.type,
    e.payload, e.payload_bytes, e.content_type, e.headers, e.created_at, e.available_at, e.slot,
    e.delivery_id, e.total > $6::bigint AS cut_by_bytes
  FROM (
    SELECT e.*, sum(e.length) OVER (ORDER BY e.seq ROWS UNBOUNDED PRECEDING) AS total
    FROM (
      SELECT e.*, d.id AS delivery_id,
        coalesce(octet_length(e.payload), octet_length(e.payload_bytes), 0)
          + coalesce(octet_length(e.headers), 0) AS length
      FROM {schema}{prefix}outbox_deliveries AS d
        INNER JOIN LATERAL (
          SELECT e.* FROM {schema}{prefix}outbox_events AS e WHERE e.seq = d.event_seq
          OFFSET 0) AS e ON e.id = d.event_id
      WHERE d.status = 'held'
        AND d.event_seq > $1::bigint
        AND get_bit($2::bytea, (d.slot % $3::integer)::bigint) = 1
      ORDER BY d.event_seq
      LIMIT $5::integer) AS e) AS e
  WHERE e.total - e.length <= $6::bigint
  ORDER BY e.seq
);

-- name: events_last_seq
-- The last number given out; asked when a mark comes from another server. The sequence.
SELECT CASE WHEN s.is_called THEN s.last_value ELSE 0 END
FROM {schema}{prefix}outbox_events_seq AS s;

-- name: events_set_routed
-- Marks events, each once: what is not returned was marked before. $1 and $2 are the first and last
-- of each run of consecutive numbers: looking up a run costs as much as looking up one event.
-- $5 holds the ids of all runs, and $4 the index at which each run begins. An event with another id
-- was given its number after a restore or a reset, and has not been sent. Primary key.
UPDATE {schema}{prefix}outbox_events AS e
SET routed_at = coalesce($3::timestamptz, clock_timestamp())
FROM unnest($1::bigint[], $2::bigint[], $4::integer[]) AS r (first_seq, last_seq, first_id)
WHERE e.seq BETWEEN r.first_seq AND r.last_seq
  AND ($5::uuid[])[r.first_id + (e.seq - r.first_seq)::integer]
    IN (e.id, '00000000-0000-0000-0000-000000000000')
  AND e.routed_at IS NULL
RETURNING e.seq;

-- name: events_count_postgres
-- For `status`. Exact up to 200,000 rows. Of a larger table a bounded part is read: held events,
-- and from 100,000 numbers below the stored positions, for late commits, to 100,000 rows above them.
-- Each number beyond counts as an unrouted event, unless those rows were all jobs, which need no
-- relay: then the last 100,000 numbers are read. The total is the server's estimate. History that
-- would have to be looked up in ranges is left out of a small table too. Primary key.
WITH known AS MATERIALIZED (
  SELECT
    (
      SELECT c.reltuples::bigint
      FROM pg_class AS c
      WHERE c.oid = '{schema}{prefix}outbox_events'::regclass
        AND c.reltuples > 200000) AS estimate,
    (SELECT max(r.last_seq) FROM {schema}{prefix}outbox_routed_ranges AS r) AS last_in_range,
    (SELECT max(e.seq) FROM {schema}{prefix}outbox_events AS e) AS last_seq,
    min(coalesce(p.position, 0)) AS least_position,
    max(coalesce(p.position, 0)) AS greatest_position
  FROM {schema}{prefix}outbox_partitions AS p),
bounds AS MATERIALIZED (
  SELECT k.estimate, k.last_seq, k.greatest_position,
    CASE
      WHEN k.estimate IS NULL AND k.last_in_range IS NULL THEN 0
      ELSE k.least_position - 100000
    END AS floor,
    coalesce(
      (
        SELECT e.seq
        FROM {schema}{prefix}outbox_events AS e
        WHERE k.estimate IS NOT NULL
          AND e.seq > greatest(k.greatest_position, k.last_in_range)
        ORDER BY e.seq
        OFFSET 100000
        LIMIT 1),
      k.last_seq) AS ceiling
  FROM known AS k)
SELECT
  greatest(
    coalesce(b.estimate, (SELECT count(*) FROM {schema}{prefix}outbox_events)),
    u.number + rest.number) AS total,
  u.number + rest.number AS unrouted,
  least(u.oldest, rest.oldest) AS oldest_unrouted
FROM bounds AS b
  CROSS JOIN LATERAL (
    SELECT count(*) AS number, min({waits_since}) AS oldest,
      coalesce(max(e.seq) > b.greatest_position, false) AS has_backlog
    FROM (
      SELECT e.seq, e.created_at, e.available_at
      FROM {schema}{prefix}outbox_unrouted AS e
      WHERE e.seq > b.floor
        AND e.seq <= b.ceiling
      UNION ALL
      SELECT e.seq, e.created_at, e.available_at
      FROM {schema}{prefix}outbox_events AS e
      WHERE e.seq = ANY (ARRAY(
        SELECT d.event_seq
        FROM {schema}{prefix}outbox_deliveries AS d
        WHERE d.status = 'held'
          AND d.event_seq <= b.floor))) AS e) AS u
  CROSS JOIN LATERAL (
    SELECT CASE WHEN u.has_backlog THEN b.last_seq - b.ceiling ELSE count(*) END AS number,
      min({waits_since}) AS oldest
    FROM {schema}{prefix}outbox_unrouted AS e
    WHERE NOT u.has_backlog
      AND b.ceiling < b.last_seq
      AND e.seq > greatest(b.ceiling, b.last_seq - 100000)
      AND e.seq <= b.last_seq) AS rest;
