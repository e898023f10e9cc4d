-- Shutting out the daemons of older versions.

-- name: upgrade_state
-- The oldest version that every partition allows. It reads the 64 partitions at most.
SELECT min(coalesce(oldest_version, 0))
FROM {schema}{prefix}outbox_partitions;

-- name: upgrade_granted
-- No row for a role that was granted before these tables existed. The catalog.
SELECT 1
WHERE {may_read outbox_owed}
  AND {may_read outbox_route_leases}
  AND {may_read outbox_stored_routes};

-- name: upgrade_older_relays
-- Reads all partitions.
SELECT DISTINCT p.owner
FROM {schema}{prefix}outbox_partitions AS p
WHERE p.leased_until > {now}
  AND (p.signed_token <> p.token OR p.owner_version < CAST(:version AS {integer}))
ORDER BY p.owner;

-- name: upgrade_lock_partitions
-- Waits for running settles, and keeps all leases as they are. Primary key.
SELECT p.token
FROM {schema}{prefix}outbox_partitions AS p {by_primary_key}
ORDER BY p.partition
{for_no_key_update};

-- name: upgrade_end_older_leases
-- These have run out, but their owners could still renew them. Reads all partitions.
UPDATE {schema}{prefix}outbox_partitions
SET owner = NULL, leased_until = NULL, session_lock = NULL, token = token + 1
WHERE owner IS NOT NULL
  AND (signed_token <> token OR owner_version < CAST(:version AS {integer}));

-- name: upgrade_end_older_leases_sqlite
-- SQLite has no sessions. Reads its one partition.
UPDATE {prefix}outbox_partitions
SET owner = NULL, leased_until = NULL, token = token + 1
WHERE owner IS NOT NULL
  AND (signed_token <> token OR owner_version < CAST(:version AS {integer}));

-- name: upgrade_refuse_leases
-- The new generation tells the owners. Reads all partitions.
UPDATE {schema}{prefix}outbox_partitions
SET oldest_version = CAST(:version AS {integer}),
  generation = generation + CASE WHEN owner IS NULL THEN 0 ELSE 1 END
WHERE coalesce(oldest_version, 0) < CAST(:version AS {integer});

-- name: upgrade_refuse_starts
-- Raises the oldest version of the last step of 0.4.0. Its daemons check every step with a
-- positive number, but its clients check only steps that they do not know. Primary key.
UPDATE {schema}{prefix}postrider_schema
SET number = 28, name = :name
WHERE number IN (-28, 28);

-- name: upgrade_stop_purges
-- A registration that keeps events forever, which an older worker or receiver obeys when it wakes up.
-- Primary key.
INSERT INTO {schema}{prefix}outbox_housekeeping (
  id, process, name, dead_after_ms, events_ms, archives, schedules, live_until, purger, version)
VALUES ('upgrade', 'upgrade', '', 0, 0, 0, '', :until, '', CAST(:version AS {integer}))
{or_update id} version = CAST(:version AS {integer});
