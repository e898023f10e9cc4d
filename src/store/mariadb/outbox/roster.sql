-- The roster of relays that share partitions. Each member's session holds one of 256 named locks.

-- name: roster_attend
-- The server ends this session, and so frees its lock, when it has been silent for this long.
SET SESSION wait_timeout = :seconds;

-- name: roster_count
-- For each lock, whether this session holds it; NULL where nobody does. No table.
WITH RECURSIVE numbers (number) AS (
  SELECT 0
  UNION ALL
  SELECT number + 1
  FROM numbers
  WHERE number + 1 < :places)
SELECT number, is_used_lock(concat(
    'postrider_roster_', left(sha2(concat(database(), '.{prefix}'), 256), 32), '_', number))
  = connection_id() AS own
FROM numbers
ORDER BY number;

-- name: roster_join
-- Takes a lock without waiting for it. No table.
-- Only here: on PostgreSQL all members share one lock.
SELECT get_lock(concat(
  'postrider_roster_', left(sha2(concat(database(), '.{prefix}'), 256), 32), '_', :number), 0);
