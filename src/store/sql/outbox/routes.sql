-- Routes that wait, the partitions of relays, and the audit log.

-- name: routes_list
-- Primary key.
SELECT r.route
FROM {schema}{prefix}outbox_routes AS r
ORDER BY r.route;

-- name: routes_stored
-- Primary key.
SELECT routes, states
FROM {schema}{prefix}outbox_stored_routes
WHERE id = 1;

-- name: routes_pause
-- Lets a route wait; one that waits already stays as it is. Primary key.
INSERT INTO {schema}{prefix}outbox_routes (route, kind, paused_by, reason, paused_at)
VALUES (:route, :kind, :paused_by, :reason, :now)
{if_absent};

-- name: routes_resume
-- Lets a route go on, whoever made it wait. Primary key.
DELETE FROM {schema}{prefix}outbox_routes
WHERE route = :route;

-- name: throttles_list
-- Those that are not over. Primary key; there is one row per route at most.
SELECT t.route, t.throttled_until
FROM {schema}{prefix}outbox_throttles AS t
WHERE t.throttled_until > :now
ORDER BY t.route;

-- name: throttles_extend
-- Never shortens a wait. Primary key.
INSERT INTO {schema}{prefix}outbox_throttles (route, throttled_until)
VALUES (:route, :throttled_until)
{or_update route}
  throttled_until = {greatest}({prefix}outbox_throttles.throttled_until, :throttled_until);

-- name: throttles_end
-- Ends a wait before its time. Primary key.
DELETE FROM {schema}{prefix}outbox_throttles
WHERE route = :route
  AND throttled_until > :now;

-- name: partitions_count
-- How many partitions the schema has. Primary key.
SELECT count(*)
FROM {schema}{prefix}outbox_partitions;

-- name: partitions_status
-- An idle relay renews only one of its rows, which counts for all of them. Primary key.
SELECT p.partition, p.owner, max(p.leased_until) OVER (PARTITION BY p.owner), p.crashes, p.probe_seq
FROM {schema}{prefix}outbox_partitions AS p
ORDER BY p.partition;

-- name: partitions_lock
-- Locks all rows in their order: what a person's change of deliveries begins with, as a settle
-- locks these rows before deliveries too. Primary key.
SELECT p.partition
FROM {schema}{prefix}outbox_partitions AS p {by_primary_key}
ORDER BY p.partition
{for_no_key_update};

-- name: audit_insert
-- One line, in the transaction of the change. No index.
INSERT INTO {schema}{prefix}postrider_audit (at, who, action, object, reason, detail)
VALUES (:now, :who, :action, :object, :reason, :detail);

-- name: audit_list
-- One page, newest first. Index: the primary key.
SELECT id, at, who, action, object, reason, detail
FROM {schema}{prefix}postrider_audit
WHERE id < :below
ORDER BY id DESC
LIMIT :limit;

-- name: partitions_set_suspicion
-- How often owners died in a row, and which event is being sent alone. The fence holds these rows
-- already. Primary key.
UPDATE {schema}{prefix}outbox_partitions
SET crashes = :crashes,
  probe_seq = :probe_seq
WHERE {prefix}outbox_partitions.partition = :partition;
