-- The rows of partitions: lease, token, mark, generation, suspicion.
--
-- A relay's leases all end at the latest leased_until among its rows. An idle relay therefore renews
-- only one row, which keeps the binary log small.

-- name: partitions_list
-- The stored marks, for `postrider doctor`. Primary key.
-- Only here: PostgreSQL has them in partitions_marks.
SELECT p.`partition`, p.owner, p.token, p.leased_until, p.mark
FROM {prefix}outbox_partitions AS p
ORDER BY p.`partition`;

-- name: partitions_tokens
-- The fencing tokens, which a claim compares with its caller's leases. Reads all partitions.
-- Only here: it follows events_claim in the same round trip.
SELECT p.`partition`, p.token
FROM {prefix}outbox_partitions AS p;

-- name: partitions_with_leases
-- All rows, and whether the session of an owner is gone: the lock that it held is free. Each row also
-- has the time, and whether any route is paused or throttled. Primary keys.
-- Only here: PostgreSQL leases all partitions in one statement.
SELECT p.`partition`, p.owner, p.token,
  max(p.leased_until) OVER (PARTITION BY p.owner) AS leased_until,
  p.mark, p.generation, p.crashes, p.probe_seq,
  p.session_lock IS NOT NULL AND is_free_lock(concat('postrider_lease_', p.session_lock)) = 1
    AS gone,
  utc_timestamp(6) AS now,
  EXISTS (SELECT 1 FROM {prefix}outbox_routes)
    OR EXISTS (
      SELECT 1
      FROM {prefix}outbox_throttles AS t
      WHERE t.throttled_until > utc_timestamp(6)) AS routes_wait
FROM {prefix}outbox_partitions AS p
ORDER BY p.`partition`;

-- name: partitions_renew
-- Moves the ends of leases, also of those that ran out and that nobody took; the session may be
-- another one now. Rows above :up_to are only locked, which is not logged. Primary key.
-- Only here: PostgreSQL leases all partitions in one statement.
UPDATE {prefix}outbox_partitions FORCE INDEX (PRIMARY)
SET leased_until = if(`partition` <= :up_to, :leased_until, leased_until),
  session_lock = :session_lock
WHERE `partition` IN :partitions
  AND owner = :owner;

-- name: partitions_unlocked
-- The owner's rows that no settle has locked at this moment. Reads all partitions.
-- Only here: PostgreSQL finds and extends them in one statement.
SELECT p.`partition`
FROM {prefix}outbox_partitions AS p FORCE INDEX (PRIMARY)
WHERE p.owner = :owner
ORDER BY p.`partition`
FOR UPDATE SKIP LOCKED;

-- name: partitions_extend
-- Extends leases from a second connection, and detaches them from the session of the first. It may
-- have waited for a lock, so it never shortens one. Primary key.
-- Only here: PostgreSQL finds and extends them in one statement.
UPDATE {prefix}outbox_partitions FORCE INDEX (PRIMARY)
SET leased_until = greatest(leased_until, :leased_until),
  session_lock = NULL
WHERE `partition` IN :partitions
  AND owner = :owner;

-- name: partitions_free
-- Of these partitions, those that may be taken: no owner, a lease that ran out, or an owner whose
-- session is gone. A lease that ends later than any may last was written before the clock was set
-- back. Rows that another relay is taking or renewing at this moment are passed over. The caller
-- then compares with the owner's other rows. Primary key.
-- Only here: PostgreSQL leases all partitions in one statement.
SELECT p.`partition`
FROM {prefix}outbox_partitions AS p FORCE INDEX (PRIMARY)
WHERE p.`partition` IN :partitions
  AND (
    p.owner IS NULL
    OR p.leased_until <= :now
    OR p.leased_until > :latest_end
    OR (p.session_lock IS NOT NULL
      AND is_free_lock(concat('postrider_lease_', p.session_lock)) = 1))
ORDER BY p.`partition`
LIMIT :limit
FOR UPDATE SKIP LOCKED;

-- name: partitions_take
-- Gives partitions to an owner, each with its next token; partitions_free has locked them. One that
-- its last owner has not released counts a crash; it is asked for before owner is set, as MariaDB
-- assigns from left to right. Primary key.
-- Only here: PostgreSQL leases all partitions in one statement.
UPDATE {prefix}outbox_partitions FORCE INDEX (PRIMARY)
SET owner_version = :version,
  signed_token = token + 1,
  crashes = crashes + (owner IS NOT NULL),
  owner = :owner,
  token = token + 1,
  leased_until = :leased_until,
  session_lock = :session_lock
WHERE `partition` IN :partitions;

-- name: partitions_release
-- Ends the leases of an owner, or if that is empty, those given as pairs of partition and token.
-- Tokens and marks stay, and nobody has died. The rows are locked in their order. Primary key.
UPDATE {prefix}outbox_partitions FORCE INDEX (PRIMARY)
SET owner = NULL,
  leased_until = NULL,
  crashes = 0,
  probe_seq = NULL,
  session_lock = NULL
WHERE `partition` IN :partitions
  AND CASE WHEN :owner = '' THEN (`partition`, token) IN (:leases) ELSE owner = :owner END;

-- name: partitions_hold_session
-- Takes the lock that tells others that this session lives. Not while an earlier session of the same
-- relay still has it.
-- Only here: PostgreSQL does so in sql/session.sql.
SELECT get_lock(concat('postrider_lease_', :session_lock), 0);

-- name: partitions_fence
-- Locks the rows of a settle in their order, FOR UPDATE when it will write to them: two that share a
-- lock and then both want to write would wait for each other. Primary key.
-- Only here: a set of partitions; SQLite has one.
SELECT p.`partition`, p.token
FROM {prefix}outbox_partitions AS p FORCE INDEX (PRIMARY)
WHERE p.`partition` IN :partitions
  AND p.owner IS NOT NULL
ORDER BY p.`partition`
:lock;

-- name: partitions_touch
-- Changes the rows that the fence holds, so that a takeover on another node conflicts with the settle.
-- Primary key.
-- Only here: the others have one node that writes.
UPDATE {prefix}outbox_partitions FORCE INDEX (PRIMARY)
SET leased_until = leased_until + INTERVAL 1 MICROSECOND
WHERE `partition` IN :partitions;

-- name: partitions_store_mark
-- How far everything is settled. The row :holder gets the whole mark, and the others its short form.
-- The fence holds these rows already. Primary key.
UPDATE {prefix}outbox_partitions FORCE INDEX (PRIMARY)
SET mark = if(`partition` = :holder, :mark, :short_mark)
WHERE `partition` IN :partitions;

-- name: partitions_bump
-- Tells the owners of these deliveries that a person changed them. partitions_lock holds the rows.
-- Primary keys.
UPDATE {prefix}outbox_partitions
SET generation = generation + 1
WHERE `partition` IN (
  SELECT d.slot MOD :partition_count
  FROM {prefix}outbox_deliveries AS d
  WHERE d.id IN :ids);
