-- The session that has waited longest for an aggregate's lock: the milliseconds, its id, and the id
-- of the lock's holder if that is known. SQLite has no such locks.

-- name: longest_lock_wait_postgres
-- Every role may read pg_locks. PostgreSQL 13 lacks its column waitstart, so the statement's start
-- is used there. Reads the server's locks once.
WITH locks AS (
  SELECT l.pid, l.objid, l.granted,
    CASE WHEN NOT l.granted THEN to_jsonb(l) END AS wait
  FROM pg_catalog.pg_locks AS l
  JOIN pg_catalog.pg_database AS d ON d.oid = l.database
  WHERE l.locktype = 'advisory' AND l.classid = 1349743988 AND l.objsubid = 2
    AND d.datname = current_database())
SELECT CAST(1000 * extract(epoch FROM {now} - coalesce(
    CAST(w.wait ->> 'waitstart' AS timestamptz), a.query_start, {now})) AS bigint) AS waited_ms,
  CAST(w.pid AS bigint), CAST(h.pid AS bigint)
FROM locks AS w
LEFT JOIN locks AS h ON h.granted AND h.objid = w.objid
LEFT JOIN pg_catalog.pg_stat_activity AS a ON a.pid = w.pid
WHERE NOT w.granted
ORDER BY waited_ms DESC
LIMIT 1;

-- name: longest_lock_wait_mariadb
-- The lock is an insert, which takes no time unless it waits. The process list shows it also within
-- a trigger and, unlike InnoDB's tables of locks, needs no privilege for the user's own sessions.
SELECT CAST(p.time * 1000 AS SIGNED), CAST(p.id AS SIGNED), CAST(NULL AS SIGNED)
FROM information_schema.processlist AS p
WHERE p.db = database() AND p.time > 0
  AND left(p.info, 1000) REGEXP 'INTO +([^ ]+[.])?`?{prefix}outbox_aggregates'
ORDER BY p.time DESC
LIMIT 1;
