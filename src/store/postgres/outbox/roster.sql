-- The relays that share an outbox: the sessions that share the advisory lock (1349743996, oid of
-- outbox_partitions).

-- name: roster_attend
-- Takes the lock, or counts it up once more. The server ends this session when it has been silent
-- for $1 ms. No row before version 14, which cannot do that. No table.
-- Only here: no other store spreads partitions.
SELECT
  set_config('idle_session_timeout', $1::text, false),
  pg_advisory_lock_shared(1349743996, '{schema}{prefix}outbox_partitions'::regclass::integer)
WHERE current_setting('idle_session_timeout', true) IS NOT NULL;

-- name: roster_count
-- How many other members there are, and how many of them stand before this one. No table.
-- Only here: no other store spreads partitions.
SELECT count(*) FILTER (WHERE l.pid < pg_backend_pid()) AS rank, count(*) AS others
FROM pg_locks AS l
  INNER JOIN pg_database AS d ON d.oid = l.database
WHERE l.locktype = 'advisory'
  AND d.datname = current_database()
  AND l.classid = 1349743996
  AND l.objid = '{schema}{prefix}outbox_partitions'::regclass
  AND l.objsubid = 2
  AND l.pid <> pg_backend_pid();
