-- The rows of partitions: lease, token, mark, generation, suspicion. Judged by clock_timestamp(), as
-- now() stands still while a transaction waits for a lock.
--
-- A relay's leases all end at the latest leased_until among its rows. A relay therefore usually
-- renews only one row, which keeps the WAL small.

-- name: partitions_lease
-- Renews what the owner holds, takes free partitions and those whose lease ran out until there are
-- $4 altogether, and returns all rows as they are then. Rows that another relay is taking at this
-- moment are passed over. A lease of the owner that ran out and that nobody took goes on under its
-- token, unless $6: the owner had it from another server; then it is gained anew. A token that is
-- gained is above $7, too. A lease that ends later than any may last (10 min) was written before the
-- clock was set back, and has run out. $5 is the key of the advisory lock that this session holds,
-- if it holds one: whoever can share the lock of an owner knows that its session is gone. Taking
-- what was not released counts a crash of its owner. A trigger signs each lease with the version $8.
-- Primary key.
-- Only here: a set of partitions; SQLite has one.
WITH clock AS MATERIALIZED (
  SELECT coalesce($1::timestamptz, clock_timestamp()) AS now,
    set_config('postrider.version', $8::bigint::text, true) AS version),
held AS MATERIALIZED (
  SELECT p.partition, $6::boolean AS gained
  FROM {schema}{prefix}outbox_partitions AS p
  WHERE p.owner = $2::text
  ORDER BY p.partition
  FOR NO KEY UPDATE),
gone AS MATERIALIZED (
  SELECT o.session_lock
  FROM (
    SELECT DISTINCT p.session_lock
    FROM {schema}{prefix}outbox_partitions AS p
    WHERE p.owner <> $2::text
      AND p.session_lock IS NOT NULL
      AND p.session_lock IS DISTINCT FROM $5::integer
      AND $4::integer > 0) AS o
  WHERE pg_try_advisory_xact_lock_shared(1349743990, o.session_lock)),
living AS MATERIALIZED (
  SELECT DISTINCT p.owner
  FROM {schema}{prefix}outbox_partitions AS p
  WHERE p.leased_until > (SELECT c.now FROM clock AS c)
    AND p.leased_until <= (SELECT c.now + interval '10 min' FROM clock AS c)),
free AS MATERIALIZED (
  SELECT p.partition, true AS gained
  FROM {schema}{prefix}outbox_partitions AS p
  WHERE p.owner IS NULL
    OR (
      p.owner <> $2::text
      AND (
        (
          p.leased_until <= (SELECT c.now FROM clock AS c)
          AND p.owner <> ALL (ARRAY(SELECT v.owner FROM living AS v)))
        OR p.leased_until > (SELECT c.now + interval '10 min' FROM clock AS c)
        OR p.session_lock IN (SELECT g.session_lock FROM gone AS g)))
  ORDER BY p.partition
  LIMIT greatest($4::integer - (SELECT count(*) FROM held), 0)
  FOR NO KEY UPDATE SKIP LOCKED),
wanted AS MATERIALIZED (
  -- If this were part of the update's join, the server would skip rows that it has waited for.
  SELECT h.partition, h.gained
  FROM held AS h
  UNION ALL
  SELECT f.partition, f.gained
  FROM free AS f),
leased AS (
  UPDATE {schema}{prefix}outbox_partitions AS p
  SET owner = $2::text,
    token = CASE WHEN n.gained THEN greatest(p.token, $7::bigint) + 1 ELSE p.token END,
    leased_until = (SELECT c.now FROM clock AS c) + $3::bigint * interval '1 ms',
    crashes = p.crashes + CASE WHEN n.gained AND p.owner <> $2::text THEN 1 ELSE 0 END,
    session_lock = $5::integer
  FROM wanted AS n
  WHERE p.partition = n.partition
  RETURNING p.partition, p.owner, p.token, p.leased_until, p.position, p.in_flight,
    p.server_identity, p.generation, p.crashes, p.probe_seq, n.gained)
SELECT
  c.now,
  p.partition,
  coalesce(l.owner, p.owner) AS owner,
  coalesce(l.token, p.token) AS token,
  coalesce(l.leased_until, max(p.leased_until) OVER (PARTITION BY p.owner)) AS leased_until,
  CASE WHEN l.partition IS NULL THEN p.position ELSE l.position END AS position,
  CASE WHEN l.partition IS NULL THEN p.in_flight ELSE l.in_flight END AS in_flight,
  CASE WHEN l.partition IS NULL THEN p.server_identity ELSE l.server_identity END
    AS server_identity,
  coalesce(l.generation, p.generation) AS generation,
  l.gained,
  l.crashes,
  l.probe_seq
FROM {schema}{prefix}outbox_partitions AS p
  CROSS JOIN clock AS c
  LEFT JOIN leased AS l ON l.partition = p.partition
ORDER BY p.partition;

-- name: partitions_renew_idle
-- Renews the lowest partition of the owner $1 for $2 ms, and returns the columns of partitions_lease.
-- It needs no transaction, and waits for no row. It returns nothing if partitions_lease has more to
-- do: a partition is free, the session lock is not $3, the paused routes are not $4, or a route is
-- throttled. Primary keys.
-- Only here: the other databases need no transaction for their ordinary renewal, or have no server.
WITH clock AS MATERIALIZED (
  SELECT clock_timestamp() AS now),
stored AS MATERIALIZED (
  SELECT p.partition, p.owner, p.token, p.position, p.in_flight, p.server_identity, p.generation,
    p.crashes, p.probe_seq, p.session_lock,
    max(p.leased_until) OVER (PARTITION BY p.owner) AS leased_until
  FROM {schema}{prefix}outbox_partitions AS p),
calm AS MATERIALIZED (
  SELECT c.now, (SELECT min(s.partition) FROM stored AS s WHERE s.owner = $1::text) AS lowest
  FROM clock AS c
  WHERE NOT EXISTS (
      SELECT 1
      FROM stored AS s
      WHERE CASE
        WHEN s.owner IS NULL OR s.leased_until <= c.now THEN true
        WHEN s.owner = $1::text
          THEN s.session_lock IS DISTINCT FROM $3::integer
            OR s.leased_until > c.now + $2::bigint * interval '1 ms'
        ELSE s.leased_until > c.now + interval '10 min'
          OR pg_try_advisory_xact_lock_shared(1349743990, s.session_lock)
      END)
    AND ARRAY(SELECT r.route FROM {schema}{prefix}outbox_routes AS r ORDER BY r.route) = $4::text[]
    AND NOT EXISTS (
      SELECT 1
      FROM {schema}{prefix}outbox_throttles AS t
      WHERE t.throttled_until > c.now)),
renewed AS (
  UPDATE {schema}{prefix}outbox_partitions AS p
  SET leased_until = (SELECT c.now FROM clock AS c) + $2::bigint * interval '1 ms'
  WHERE p.partition = (
    SELECT o.partition
    FROM {schema}{prefix}outbox_partitions AS o
    WHERE o.partition = (SELECT c.lowest FROM calm AS c)
      AND o.owner = $1::text
    FOR NO KEY UPDATE SKIP LOCKED)
  RETURNING p.partition)
SELECT c.now, s.partition, s.owner, s.token, s.leased_until, s.position, s.in_flight,
  s.server_identity, s.generation, CASE WHEN s.owner = $1::text THEN false END AS gained,
  s.crashes, s.probe_seq
FROM calm AS c
  CROSS JOIN stored AS s
WHERE c.lowest IS NULL
  OR EXISTS (SELECT 1 FROM renewed)
ORDER BY s.partition;

-- name: partitions_extend_unlocked
-- Extends the owner's leases from a second connection, and detaches them from the session of the
-- first. It passes over the rows that a settle has locked, which nobody can take meanwhile.
-- Primary key.
-- Only here: the other databases do this with their statements for a renewal.
UPDATE {schema}{prefix}outbox_partitions AS p
SET leased_until = coalesce($1::timestamptz, clock_timestamp()) + $3::bigint * interval '1 ms',
  session_lock = NULL
FROM (
  SELECT o.partition
  FROM {schema}{prefix}outbox_partitions AS o
  WHERE o.owner = $2::text
  ORDER BY o.partition
  FOR NO KEY UPDATE SKIP LOCKED) AS held
WHERE p.partition = held.partition;

-- name: partitions_extend_locked
-- Waits for the rows that partitions_extend_unlocked has passed over, to be first in line when the
-- settle ends. Those are the rows that still have a session, or less than half a lease time left.
-- Primary key.
-- Only here: the other databases do this with their statements for a renewal.
UPDATE {schema}{prefix}outbox_partitions AS p
SET leased_until = coalesce($1::timestamptz, clock_timestamp()) + $3::bigint * interval '1 ms',
  session_lock = NULL
FROM (
  SELECT o.partition
  FROM {schema}{prefix}outbox_partitions AS o
  WHERE o.owner = $2::text
    AND (
      o.session_lock IS NOT NULL
      OR o.leased_until
        < coalesce($1::timestamptz, clock_timestamp()) + $3::bigint / 2 * interval '1 ms')
  ORDER BY o.partition
  FOR NO KEY UPDATE) AS held
WHERE p.partition = held.partition;

-- name: partitions_release
-- Ends leases; tokens and marks stay, and nobody has died. The rows are locked in their order. A
-- lease is known by its owner in $3, or by its token if that is empty. Primary key.
UPDATE {schema}{prefix}outbox_partitions AS p
SET owner = NULL,
  leased_until = NULL,
  crashes = 0,
  probe_seq = NULL,
  session_lock = NULL
FROM (
  SELECT o.partition
  FROM {schema}{prefix}outbox_partitions AS o
    INNER JOIN unnest($1::integer[], $2::bigint[], $3::text[]) AS n (partition, token, owner)
      ON n.partition = o.partition
  WHERE CASE WHEN n.owner = '' THEN o.token = n.token ELSE o.owner = n.owner END
  ORDER BY o.partition
  FOR NO KEY UPDATE OF o) AS held
WHERE p.partition = held.partition;

-- name: partitions_fence
-- Locks the rows of a settle and ends its transaction with PR001 when one of them is not the
-- caller's any more. $3: the transaction will write to these rows. Primary key.
-- Only here: a set of partitions; SQLite has one.
SELECT {schema}{prefix}outbox_fence($1::integer[], $2::bigint[], $3::boolean);

-- name: partitions_lost
-- Those of a claim's leases that have another token. As in the fence, the index is read backwards,
-- where the newest version of a row usually comes first. Primary key.
-- Only here: a set of partitions; SQLite has one.
SELECT l.partition
FROM unnest($1::integer[], $2::bigint[]) AS l (partition, token)
WHERE l.token IS DISTINCT FROM (
  SELECT p.token
  FROM {schema}{prefix}outbox_partitions AS p
  WHERE p.partition BETWEEN l.partition AND l.partition
  ORDER BY p.partition DESC
  LIMIT 1)
ORDER BY l.partition;

-- name: partitions_store_mark
-- How far everything is settled. The fence holds these rows already. Primary key.
UPDATE {schema}{prefix}outbox_partitions
SET position = $2::bigint,
  in_flight = $3::text,
  server_identity = $4::text
WHERE partition = ANY ($1::integer[]);

-- name: partitions_bump_postgres
-- Tells the owners of these deliveries that an operator has changed them. partitions_lock holds the
-- rows. Primary keys.
UPDATE {schema}{prefix}outbox_partitions AS p
SET generation = p.generation + 1
WHERE p.partition IN (
  SELECT d.slot % :partition_count
  FROM {schema}{prefix}outbox_deliveries AS d
  WHERE d.id = ANY (:ids));

-- name: partitions_set_suspicion
-- How often owners died in a row, and which event is being sent alone. The fence holds these rows
-- already. Primary key.
UPDATE {schema}{prefix}outbox_partitions AS p
SET crashes = s.crashes,
  probe_seq = s.probe_seq
FROM unnest($1::integer[], $2::integer[], $3::bigint[]) AS s (partition, crashes, probe_seq)
WHERE p.partition = s.partition;
