-- Purging outbox_aggregates. See mariadb_purger.cpp.

-- name: aggregates_sample
-- The next hashes from :start on, and the first 32 bits of each. After the highest one it goes on
-- with the lowest. Primary key.
SELECT hex(s.aggregate_hash), cast(conv(hex(left(s.aggregate_hash, 4)), 16, 10) AS UNSIGNED)
FROM (
  (
    SELECT 0 AS lap, a.aggregate_hash
    FROM {prefix}outbox_aggregates AS a
    WHERE a.aggregate_hash >= unhex(:start)
    ORDER BY a.aggregate_hash
    LIMIT :limit)
  UNION ALL
  (
    SELECT 1 AS lap, a.aggregate_hash
    FROM {prefix}outbox_aggregates AS a
    WHERE a.aggregate_hash < unhex(:start)
    ORDER BY a.aggregate_hash
    LIMIT :limit)) AS s
ORDER BY s.lap, s.aggregate_hash
LIMIT :limit;

-- name: aggregates_recent
-- The hashes and numbers of the newest events. Primary key.
SELECT upper(/*M! md5(n.name) */ /*!80000 left(sha2(n.name, 256), 32) */), n.seq
FROM (
  SELECT e.seq, concat(cast(e.aggregate_type AS BINARY), '/', cast(e.aggregate_id AS BINARY)) AS name
  FROM {prefix}outbox_events AS e FORCE INDEX (PRIMARY)
  ORDER BY e.seq DESC
  LIMIT :limit) AS n;

-- name: aggregates_unlocked
-- Locks those of these rows that no writer holds. Primary key.
SELECT hex(a.aggregate_hash)
FROM {prefix}outbox_aggregates AS a FORCE INDEX (PRIMARY)
WHERE a.aggregate_hash IN (:hashes)
FOR UPDATE SKIP LOCKED;

-- name: aggregates_delete
-- Deletes a row that aggregates_unlocked has locked. For a list, the optimizer may scan the index,
-- and so wait for the writers of other rows. Primary key.
DELETE FROM {prefix}outbox_aggregates
WHERE aggregate_hash = unhex(:hash);
