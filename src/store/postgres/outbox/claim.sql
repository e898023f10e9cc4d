-- One look of a claim: statements that share a snapshot. See postgres_claim.hpp.
--
-- Those that return events want the rows of the caller's partitions that are neither routed nor
-- held. OFFSET 0 keeps the planner from hashing all held rows for the sake of one. Their columns are
-- those of `read_event_columns`, then `left_out`: not null when the row comes without its payload.
--
-- $1 partitions, one bit each, $2 number of partitions, $3 rows, $4 bytes, $5 position.

-- name: events_look
-- The snapshot, the time, and how far a look from $1 to $2 gets: to just before the next event, over
-- any gap, or to the last one. Primary key.
-- Only here: no other store reads by snapshots.
SELECT
  pg_current_snapshot()::text AS snapshot,
  coalesce($3::timestamptz, clock_timestamp()) AS now,
  coalesce(
    (
      SELECT e.seq - 1
      FROM {schema}{prefix}outbox_events AS e
      WHERE e.seq > $2::bigint
      ORDER BY e.seq
      LIMIT 1),
    (
      SELECT e.seq
      FROM {schema}{prefix}outbox_events AS e
      WHERE e.seq > $1::bigint
      ORDER BY e.seq DESC
      LIMIT 1),
    $1::bigint) AS reach;

-- name: events_claim
-- Rows above the position and up to $6. One with over $4 bytes of payload and headers is left out,
-- and the caller turns to events_claim_weighed: so a batch has a bound in memory for free. Primary key.
SELECT
  e.seq, e.id, e.aggregate_type, e.aggregate_id, e.aggregate_version, e.type,
  CASE WHEN octet_length(e.payload) <= $4::bigint THEN e.payload END AS payload,
  CASE WHEN octet_length(e.payload_bytes) <= $4::bigint THEN e.payload_bytes END AS payload_bytes,
  e.content_type,
  CASE WHEN octet_length(e.headers) <= $4::bigint THEN e.headers END AS headers,
  e.created_at, e.available_at, e.slot,
  CASE
    WHEN coalesce(octet_length(e.payload), octet_length(e.payload_bytes), 0)
      + coalesce(octet_length(e.headers), 0) > $4::bigint THEN true
  END AS left_out
FROM {schema}{prefix}outbox_unrouted AS e
WHERE e.seq > $5::bigint
  AND e.seq <= $6::bigint
  AND get_bit($1::bytea, (e.slot % $2::integer)::bigint) = 1
  AND (
    e.seq > coalesce(
      (
        SELECT h.event_seq
        FROM {schema}{prefix}outbox_deliveries AS h
        WHERE h.status = 'held'
        ORDER BY h.event_seq DESC
        LIMIT 1),
      0)
    OR NOT EXISTS (
      SELECT 1
      FROM {schema}{prefix}outbox_deliveries AS h
      WHERE h.status = 'held'
        AND h.event_seq = e.seq
        AND h.event_id = e.id
      OFFSET 0))
ORDER BY e.seq
LIMIT $3::integer;

-- name: events_claim_weighed
-- As events_claim for large payloads: they come until together they exceed $4 bytes; the first one
-- comes whatever it weighs. Dearer by a window over the batch. Primary key.
-- Only here: works on sets; SQLite goes row by row.
SELECT
  w.seq, w.id, w.aggregate_type, w.aggregate_id, w.aggregate_version, w.type,
  CASE WHEN w.fits THEN w.payload END AS payload,
  CASE WHEN w.fits THEN w.payload_bytes END AS payload_bytes,
  w.content_type,
  CASE WHEN w.fits THEN w.headers END AS headers,
  w.created_at, w.available_at, w.slot,
  CASE WHEN NOT w.fits THEN true END AS left_out
FROM (
  SELECT
    e.*,
    sum(e.length) OVER (ORDER BY e.seq ROWS UNBOUNDED PRECEDING) <= greatest(e.length, $4::bigint)
      AS fits
  FROM (
    SELECT e.*,
      coalesce(octet_length(e.payload), octet_length(e.payload_bytes), 0)
        + coalesce(octet_length(e.headers), 0) AS length
    FROM {schema}{prefix}outbox_unrouted AS e
    WHERE e.seq > $5::bigint
      AND e.seq <= $6::bigint
      AND get_bit($1::bytea, (e.slot % $2::integer)::bigint) = 1
      AND (
        e.seq > coalesce(
          (
            SELECT h.event_seq
            FROM {schema}{prefix}outbox_deliveries AS h
            WHERE h.status = 'held'
            ORDER BY h.event_seq DESC
            LIMIT 1),
          0)
        OR NOT EXISTS (
          SELECT 1
          FROM {schema}{prefix}outbox_deliveries AS h
          WHERE h.status = 'held'
            AND h.event_seq = e.seq
            AND h.event_id = e.id
          OFFSET 0))
    ORDER BY e.seq
    LIMIT $3::integer) AS e) AS w
ORDER BY w.seq;

-- name: events_claim_late
-- Rows at or below the position whose transaction was in flight when it was reached, weighed as
-- above. $6 floor, $7 to $9 the in-flight list: from, to and floor of each entry. Index:
-- outbox_events_xid_idx; `seq + 0` keeps the primary key out of a nested loop over it.
-- Only here: no other store reads by snapshots.
SELECT
  w.seq, w.id, w.aggregate_type, w.aggregate_id, w.aggregate_version, w.type,
  CASE WHEN w.fits THEN w.payload END AS payload,
  CASE WHEN w.fits THEN w.payload_bytes END AS payload_bytes,
  w.content_type,
  CASE WHEN w.fits THEN w.headers END AS headers,
  w.created_at, w.available_at, w.slot,
  CASE WHEN NOT w.fits THEN true END AS left_out
FROM (
  SELECT
    e.*,
    sum(e.length) OVER (ORDER BY e.seq ROWS UNBOUNDED PRECEDING) <= greatest(e.length, $4::bigint)
      AS fits
  FROM (
    SELECT e.*,
      coalesce(octet_length(e.payload), octet_length(e.payload_bytes), 0)
        + coalesce(octet_length(e.headers), 0) AS length
    FROM unnest($7::xid8[], $8::xid8[], $9::bigint[]) AS f (first_xid, last_xid, floor)
      CROSS JOIN LATERAL (
        SELECT e.*
        FROM {schema}{prefix}outbox_unrouted AS e
        WHERE e.xid BETWEEN f.first_xid AND f.last_xid
          AND e.seq + 0 <= $5::bigint
          AND e.seq + 0 > greatest(f.floor, $6::bigint)
          AND get_bit($1::bytea, (e.slot % $2::integer)::bigint) = 1
          AND (
            e.seq > coalesce(
              (
                SELECT h.event_seq
                FROM {schema}{prefix}outbox_deliveries AS h
                WHERE h.status = 'held'
                ORDER BY h.event_seq DESC
                LIMIT 1),
              0)
            OR NOT EXISTS (
              SELECT 1
              FROM {schema}{prefix}outbox_deliveries AS h
              WHERE h.status = 'held'
                AND h.event_seq = e.seq
                AND h.event_id = e.id
              OFFSET 0))
        OFFSET 0) AS e
    ORDER BY e.seq
    LIMIT $3::integer) AS e) AS w
ORDER BY w.seq;
