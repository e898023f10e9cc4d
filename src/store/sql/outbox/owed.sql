-- What a relay runs on owed events and route leases. See docs/internals/routes.md.

-- name: owed_next_route
-- The next route that is owed events. Primary key.
SELECT o.route
FROM {schema}{prefix}outbox_owed AS o {by_primary_key}
WHERE o.route > :route
ORDER BY o.route
LIMIT 1;

-- name: owed_blocks
-- Primary key.
SELECT o.first_seq, o.bits, o.newest_at
FROM {schema}{prefix}outbox_owed AS o {by_primary_key}
WHERE o.route = :route
  AND o.first_seq >= :first_seq
ORDER BY o.route, o.first_seq
LIMIT :limit;

-- name: owed_add
-- Primary key.
INSERT INTO {schema}{prefix}outbox_owed (route, first_seq, bits, newest_at)
VALUES (:route, :first_seq, :bits, :newest_at)
{or_update route, first_seq}
  bits = {prefix}outbox_owed.bits | :bits,
  newest_at = {greatest}({prefix}outbox_owed.newest_at, :newest_at);

-- name: owed_clear
-- Keeps only the bits :kept. Primary key.
UPDATE {schema}{prefix}outbox_owed
SET bits = bits & :kept
WHERE route = :route
  AND first_seq = :first_seq;

-- name: owed_clear_missing
-- The same, unless a settle has since owed a newer event, which may have one of the numbers.
-- Primary key.
UPDATE {schema}{prefix}outbox_owed
SET bits = bits & :kept
WHERE route = :route
  AND first_seq = :first_seq
  AND newest_at = :newest_at;

-- name: owed_delete_empty
-- Primary key.
DELETE FROM {schema}{prefix}outbox_owed
WHERE route = :route
  AND first_seq = :first_seq
  AND bits = 0;

-- name: route_leases_list
-- The time, a summary of the partitions, and the lease of each route. There is always one row. It
-- reads both tables, which are small.
SELECT {now}, s.version, s.total,
  l.route, l.lacked_by, l.crashes, l.probe_seq, l.owner, l.token, l.leased_until
FROM (
  SELECT count(*) AS total,
    CAST(sum(p.token + p.generation) AS {integer}) AS version
  FROM {schema}{prefix}outbox_partitions AS p) AS s
  LEFT JOIN {schema}{prefix}outbox_route_leases AS l ON l.route > '';

-- name: route_leases_lock
-- Waits for renewals and settles, which lock no partition. Primary key.
SELECT l.route
FROM {schema}{prefix}outbox_route_leases AS l
WHERE l.route > ''
ORDER BY l.route
{for_update};

-- name: route_leases_set
-- Primary key.
INSERT INTO {schema}{prefix}outbox_route_leases (route, lacked_by, owner, token, leased_until)
VALUES (:route, :lacked_by, :owner, :token, :leased_until)
{or_update route}
  lacked_by = :lacked_by, owner = :owner, token = :token, leased_until = :leased_until,
  crashes = :crashes, probe_seq = :probe_seq;

-- name: route_leases_renew
-- Primary key.
UPDATE {schema}{prefix}outbox_route_leases
SET leased_until = :leased_until
WHERE route {in :routes}
  AND owner = :owner;

-- name: route_leases_release
-- Primary key.
UPDATE {schema}{prefix}outbox_route_leases
SET owner = NULL, leased_until = NULL, crashes = 0, probe_seq = NULL
WHERE route = :route
  AND token = :token;

-- name: route_leases_fence
-- Finds the row only if the lease is still valid. Primary key.
UPDATE {schema}{prefix}outbox_route_leases
SET token = :token
WHERE route = :route
  AND token = :token
  AND owner IS NOT NULL;

-- name: route_leases_fence_mariadb
-- It changes the row, so that a takeover on another node conflicts with the settle. Primary key.
UPDATE {prefix}outbox_route_leases
SET leased_until = leased_until + INTERVAL 1 MICROSECOND
WHERE route = :route
  AND token = :token
  AND owner IS NOT NULL;

-- name: route_leases_set_suspicion
-- The fence holds the row already. Primary key.
UPDATE {schema}{prefix}outbox_route_leases
SET crashes = :crashes, probe_seq = :probe_seq
WHERE route = :route;

-- name: partitions_note_new_sender
-- Makes every relay search for due deliveries anew. All rows.
UPDATE {schema}{prefix}outbox_partitions
SET generation = generation + 1;

-- name: partitions_fence_others
-- The other relays keep their partitions, but cannot settle what they have read so far. All rows.
UPDATE {schema}{prefix}outbox_partitions
SET signed_token = signed_token + 1, token = token + 1
WHERE owner <> :owner;
