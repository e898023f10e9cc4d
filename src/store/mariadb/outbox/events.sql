-- Events: written once, read in the order of seq, marked once, deleted after their retention.
--
-- A payload stands in one of two columns. Statements that return an event give the columns from seq
-- to slot in the order of `read_event_columns`.

-- name: events_insert
-- Writes events in the order given, a tuple each; the database gives each its seq. Unique: id,
-- aggregate's version.
INSERT INTO {prefix}outbox_events (
  id, aggregate_type, aggregate_id, aggregate_version, type, payload, payload_bytes, content_type,
  headers, available_at, created_at)
VALUES (
  :id, :aggregate_type, :aggregate_id, :aggregate_version, :type, :payload, NULL, :content_type,
  :headers, :available_at, coalesce(:created_at, utc_timestamp(6)));

-- name: events_lock_aggregates
-- Takes the locks of several aggregates in one order, as two writers that take them in the order of
-- their events would wait for each other; a tuple each. What the trigger asks for later is then held
-- already, which @postrider_aggregates tells it. Primary key.
-- Only here: SQLite lets one transaction write at a time.
INSERT INTO {prefix}outbox_aggregates (aggregate_hash)
VALUES (unhex(left(
  @postrider_aggregates := left(
    concat_ws(',', cast(md5(:name) AS BINARY), @postrider_aggregates), 4224),
  32)))
ON DUPLICATE KEY UPDATE aggregate_hash = VALUES(aggregate_hash);

-- name: events_lock_aggregates_direct
-- The same on MySQL, where no trigger takes the lock. It must be a statement of its own, because an
-- INSERT reserves its numbers before it waits. Primary key.
-- Only here: SQLite lets one transaction write at a time.
INSERT INTO {prefix}outbox_aggregates (aggregate_hash)
VALUES (unhex(left(sha2(:name, 256), 32)))
ON DUPLICATE KEY UPDATE aggregate_hash = aggregate_hash;

-- name: events_claim
-- The next events, with payload and headers of at most :share bytes: of a larger row the length
-- alone comes, and the caller fetches what fits by events_get.
--
-- One statement, so one snapshot, in three parts told apart by the first column:
--   0  one row, always there: the time, and as its length the step between two numbers;
--   1  rows whose numbers were missing when the position went over them;
--   2  rows above the position, whether wanted or not, so that the position moves over those of
--      others and missing numbers are seen.
-- Wanted are rows of the caller's partitions that are neither routed nor held. Mostly nothing is
-- held, so part 2 asks that once, in place of a lookup for each row. Primary key; with :interleaved,
-- part 1 returns only wanted rows, by outbox_events_unrouted_idx.
SELECT
  0 AS part,
  0 AS wanted,
  /*M! 1 */ /*!80000 @@global.auto_increment_increment */ AS length,
  0 AS seq,
  NULL AS id,
  NULL AS aggregate_type,
  NULL AS aggregate_id,
  NULL AS aggregate_version,
  NULL AS type,
  NULL AS payload,
  NULL AS content_type,
  NULL AS headers,
  CAST(coalesce(:now, utc_timestamp(6)) AS DATETIME(6)) AS created_at,
  NULL AS available_at,
  NULL AS slot
UNION ALL
(
  SELECT
    1 AS part,
    e.routed_at IS NULL
      AND e.slot MOD :partition_count IN :partitions
      AND NOT EXISTS (
        SELECT 1
        FROM {prefix}outbox_deliveries AS h
        WHERE h.event_seq = e.seq
          AND h.event_id = e.id
          AND h.status = 'held') AS wanted,
    coalesce(octet_length(e.payload), octet_length(e.payload_bytes), 0)
      + coalesce(octet_length(e.headers), 0) AS length,
    e.seq, e.id, e.aggregate_type, e.aggregate_id, e.aggregate_version, e.type,
    IF(coalesce(octet_length(e.payload), octet_length(e.payload_bytes), 0)
      + coalesce(octet_length(e.headers), 0) <= :share,
      coalesce(e.payload, e.payload_bytes), NULL) AS payload,
    e.content_type,
    IF(coalesce(octet_length(e.payload), octet_length(e.payload_bytes), 0)
      + coalesce(octet_length(e.headers), 0) <= :share, e.headers, NULL) AS headers,
    e.created_at, e.available_at,
    e.slot
  FROM {prefix}outbox_events AS e FORCE INDEX (:index)
  WHERE :missing
    AND (NOT :interleaved OR e.routed_at IS NULL)
  HAVING NOT :interleaved OR wanted
  ORDER BY e.seq
  LIMIT :limit
)
UNION ALL
(
  SELECT
    2 AS part,
    e.routed_at IS NULL
      AND e.slot MOD :partition_count IN :partitions
      AND (
        NOT EXISTS (
          SELECT 1
          FROM {prefix}outbox_deliveries AS a FORCE INDEX ({prefix}outbox_deliveries_status_idx)
          WHERE a.status = 'held')
        OR NOT EXISTS (
          SELECT 1
          FROM {prefix}outbox_deliveries AS h
          WHERE h.event_seq = e.seq
            AND h.event_id = e.id
            AND h.status = 'held')) AS wanted,
    coalesce(octet_length(e.payload), octet_length(e.payload_bytes), 0)
      + coalesce(octet_length(e.headers), 0) AS length,
    e.seq, e.id, e.aggregate_type, e.aggregate_id, e.aggregate_version, e.type,
    IF(coalesce(octet_length(e.payload), octet_length(e.payload_bytes), 0)
      + coalesce(octet_length(e.headers), 0) <= :share,
      coalesce(e.payload, e.payload_bytes), NULL) AS payload,
    e.content_type,
    IF(coalesce(octet_length(e.payload), octet_length(e.payload_bytes), 0)
      + coalesce(octet_length(e.headers), 0) <= :share, e.headers, NULL) AS headers,
    e.created_at, e.available_at,
    e.slot
  FROM {prefix}outbox_events AS e FORCE INDEX (PRIMARY)
  WHERE e.seq > :position
  ORDER BY e.seq
  LIMIT :limit
);

-- name: events_any_unread
-- The time, and whether events_claim could find a row. It costs a fraction of that statement. Index:
-- as above.
-- Only here: PostgreSQL compares snapshots, and SQLite's claim is cheap.
SELECT utc_timestamp(6),
  coalesce((SELECT max(seq) FROM {prefix}outbox_events), 0) > :position OR EXISTS (
    SELECT 1
    FROM {prefix}outbox_events AS e FORCE INDEX (:index)
    WHERE :missing
      AND (NOT :interleaved OR e.routed_at IS NULL));

-- name: events_probe
-- Whether anybody writes a row with one of these numbers at this moment: then it is locked, and the
-- answer is the error of a lock that is held. Rows that are there are returned. Index: as above.
-- Only here: PostgreSQL knows transactions by their xid, and SQLite has one writer.
SELECT e.seq
FROM {prefix}outbox_events AS e FORCE INDEX (:index)
WHERE e.seq BETWEEN :first AND :last
  AND (NOT :interleaved OR e.routed_at IS NULL)
ORDER BY e.seq
LIMIT 1
/*M! LOCK IN SHARE MODE */ /*!80000 FOR SHARE */ NOWAIT;

-- name: events_owed
-- These events with their lengths. Those of over :max_bytes, and those of other partitions, come
-- without payload and headers. Primary key.
SELECT e.seq, e.id, e.aggregate_type, e.aggregate_id, e.aggregate_version, e.type,
  IF(e.wanted AND e.length <= :max_bytes, coalesce(e.payload, e.payload_bytes), NULL),
  e.content_type, IF(e.wanted AND e.length <= :max_bytes, e.headers, NULL), e.created_at,
  e.available_at, e.slot, e.length
FROM (
  SELECT e.*, e.slot MOD :partition_count IN :partitions AS wanted,
    coalesce(octet_length(e.payload), octet_length(e.payload_bytes), 0)
      + coalesce(octet_length(e.headers), 0) AS length
  FROM {prefix}outbox_events AS e FORCE INDEX (PRIMARY)
  WHERE e.seq IN :seqs) AS e
ORDER BY e.seq;

-- name: events_get
-- Events by their numbers, with all of their payloads. Primary key.
-- Only here: PostgreSQL weighs payloads inside the server; SQLite goes row by row.
SELECT
    e.seq, e.id, e.aggregate_type, e.aggregate_id, e.aggregate_version, e.type,
    coalesce(e.payload, e.payload_bytes) AS payload, e.content_type, e.headers, e.created_at, e.available_at,
    e.slot
FROM {prefix}outbox_events AS e FORCE INDEX (PRIMARY)
WHERE e.seq IN :seqs
ORDER BY e.seq;

-- name: events_held
-- Events that wait for a valid route, with the id of the row that holds them. Index:
-- outbox_deliveries_status_idx, then the primary key.
SELECT
    e.seq, e.id, e.aggregate_type, e.aggregate_id, e.aggregate_version, e.type,
    coalesce(e.payload, e.payload_bytes) AS payload, e.content_type, e.headers, e.created_at, e.available_at,
    e.slot,
    w.id AS delivery_id, w.total > :bytes AS cut_by_bytes
FROM (
  SELECT h.id, h.event_seq, h.length, sum(h.length) OVER (ORDER BY h.event_seq) AS total
  FROM (
    SELECT d.id, d.event_seq,
      coalesce(octet_length(e.payload), octet_length(e.payload_bytes), 0)
        + coalesce(octet_length(e.headers), 0) AS length
    FROM {prefix}outbox_deliveries AS d
      INNER JOIN {prefix}outbox_events AS e ON e.seq = d.event_seq AND e.id = d.event_id
    WHERE d.status = 'held'
      AND d.event_seq > :after
      AND d.slot MOD :partition_count IN :partitions
    ORDER BY d.event_seq
    LIMIT :limit) AS h) AS w
  STRAIGHT_JOIN {prefix}outbox_events AS e ON e.seq = w.event_seq
WHERE w.total - w.length <= :bytes
ORDER BY w.event_seq;

-- name: events_last_seq
-- How far the table reaches; 0 when it is empty. Primary key.
SELECT coalesce(max(seq), 0)
FROM {prefix}outbox_events;

-- name: events_lock_unrouted
-- Locks these events and tells which of them are not routed yet. The primary key is forced: over the
-- index of unrouted ones it would wait for writers. Primary key.
-- Only here: PostgreSQL tells by RETURNING; SQLite goes row by row.
SELECT e.seq, e.id
FROM {prefix}outbox_events AS e FORCE INDEX (PRIMARY)
WHERE e.seq IN :seqs
  AND e.routed_at IS NULL
ORDER BY e.seq
FOR UPDATE;

-- name: events_set_routed
-- Marks events that events_lock_unrouted has found and locked. No CHECK constraint reads routed_at,
-- and MariaDB would evaluate them all for each row. Primary key.
/*M! SET STATEMENT check_constraint_checks = 0 FOR */
UPDATE {prefix}outbox_events FORCE INDEX (PRIMARY)
SET routed_at = :now
WHERE seq IN :seqs
  AND routed_at IS NULL;

-- name: events_set_run_routed
-- Marks a run of :count consecutive numbers without reading it first. :ids holds the 36 characters
-- of each event's id, so a number that belongs to another event is left alone. The limit ends the
-- scan at the last row: under innodb_snapshot_isolation, MariaDB would wait for the writer of the
-- next one. Primary key.
-- Only here: the other stores mark runs in events_set_routed.
/*M! SET STATEMENT check_constraint_checks = 0 FOR */
UPDATE {prefix}outbox_events FORCE INDEX (PRIMARY)
SET routed_at = :now
WHERE seq BETWEEN :first AND :last
  AND routed_at IS NULL
  AND id = substr(:ids, (seq - :first) * 36 + 1, 36)
LIMIT :count;

-- name: events_delete_mariadb
-- A scan of a small table would wait for the locks of writers. Primary key.
DELETE e
FROM {prefix}outbox_events AS e FORCE INDEX (PRIMARY)
WHERE e.seq IN :seqs;
