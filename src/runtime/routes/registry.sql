-- The registry of routes. See docs/internals/deployments.md.

-- name: registry_head
-- Primary keys.
SELECT {now}, (SELECT max(seq) FROM {schema}{prefix}outbox_events),
  (SELECT routes FROM {schema}{prefix}outbox_stored_routes WHERE id = 1),
  (SELECT states FROM {schema}{prefix}outbox_stored_routes WHERE id = 1),
  (SELECT count(*) FROM {schema}{prefix}outbox_subscribers);

-- name: registry_set_states
-- Primary key.
UPDATE {schema}{prefix}outbox_stored_routes
SET states = :states
WHERE id = 1;

-- name: registry_note_loss
-- `check` fails, and the purge waits, until an operator has accepted the loss. Primary key.
INSERT INTO {schema}{prefix}outbox_witnesses (
  subject, name, first_seq, last_seq, item, detail, noted_at, is_lost)
VALUES ('routes', '', 0, 0, '', '', {now}, 1)
{or_update subject, name} is_lost = 1;

-- name: registry_leases
-- The owners of partitions, whose route is empty, and the routes that one of them lacks. It reads
-- both tables, which are small.
SELECT '', p.owner
FROM {schema}{prefix}outbox_partitions AS p
WHERE p.leased_until > {now}
  AND p.owner IS NOT NULL
GROUP BY p.owner
UNION ALL
SELECT l.route, CASE WHEN l.leased_until > {now} THEN l.owner END
FROM {schema}{prefix}outbox_route_leases AS l
WHERE l.lacked_by IS NOT NULL;

-- name: registry_revoke_lease
-- Primary key.
UPDATE {schema}{prefix}outbox_route_leases
SET owner = NULL, leased_until = NULL, token = token + 1
WHERE route = :route;

-- name: registry_end_lease
-- Primary key.
UPDATE {schema}{prefix}outbox_route_leases
SET lacked_by = NULL, owner = NULL, leased_until = NULL, token = token + 1
WHERE route = :route;

-- name: registry_add_pause
-- Primary key.
INSERT INTO {schema}{prefix}outbox_routes (route, kind, paused_by, reason, paused_at)
VALUES (:route, :kind, :paused_by, :reason, :paused_at);

-- name: registry_end_pause
-- Primary key.
DELETE FROM {schema}{prefix}outbox_routes
WHERE route = :route;

-- name: registry_rename_replays
-- Reads the table, which is small.
UPDATE {schema}{prefix}outbox_replays
SET route = :route, token = token + 1
WHERE route = :former
  AND state = 'running';

-- name: registry_first_unrouted
-- It leaves out the held events. The index of unrouted events, and that of deliveries by event.
SELECT u.seq
FROM (SELECT seq FROM {unrouted_events}) AS u
WHERE NOT EXISTS (
  SELECT 1 FROM {schema}{prefix}outbox_deliveries AS d WHERE d.event_seq = u.seq AND d.route = '')
ORDER BY u.seq
LIMIT 1;

-- piece: unread_events
-- The unrouted events `u` that are not held.
FROM {schema}{prefix}outbox_unrouted AS u
WHERE NOT EXISTS (
  SELECT FROM {schema}{prefix}outbox_deliveries AS d WHERE d.event_seq = u.seq AND d.route = ''
  OFFSET 0)

-- name: registry_first_unrouted_postgres
-- No index has only the unrouted events, so it looks where a relay would go on: above the read
-- marks, and in their transactions in flight. See postgres_read_mark.hpp. Primary key, and the index
-- on xid.
WITH in_flight AS MATERIALIZED (
  SELECT DISTINCT string_to_array(split_part(t.entry, '@', 1), '-')::xid8[] AS ends
  FROM {schema}{prefix}outbox_partitions AS p,
    unnest(string_to_array(split_part(p.in_flight, '|', 2), ',')) AS t (entry))
SELECT n.seq
FROM (
  (
    SELECT u.seq
    {{unread_events}}
      AND u.seq > (
        SELECT coalesce(min(coalesce(p.position, 0)), 0) FROM {schema}{prefix}outbox_partitions AS p)
    ORDER BY u.seq
    LIMIT 1)
  UNION ALL
  SELECT l.seq
  FROM in_flight AS f, LATERAL (
    SELECT u.seq
    {{unread_events}}
      AND u.xid BETWEEN f.ends[1] AND f.ends[cardinality(f.ends)]
    OFFSET 0) AS l) AS n
ORDER BY n.seq
LIMIT 1;

-- name: holders_list
-- The table has a row for each route of each running process.
SELECT process, destination, definition, started_at, expires_at,
  CASE WHEN ended_at IS NULL THEN 0 ELSE 1 END
FROM {schema}{prefix}outbox_route_holders
ORDER BY started_at, process, route;

-- name: holders_set
-- Primary key.
INSERT INTO {schema}{prefix}outbox_route_holders (
  process, route, destination, definition, started_at, last_seen_at, expires_at)
VALUES (:process, :route, :destination, :definition, :started_at, {now}, :expires_at)
{or_update process, route} last_seen_at = {now}, expires_at = :expires_at;

-- name: holders_renew
-- Primary key.
UPDATE {schema}{prefix}outbox_route_holders
SET last_seen_at = {now}, expires_at = {now_plus_ms :term_ms}
WHERE process = :process
  AND expires_at > {now};

-- name: holders_end
-- Primary key.
UPDATE {schema}{prefix}outbox_route_holders
SET last_seen_at = {now}, ended_at = {now}
WHERE process = :process;

-- name: holders_delete
-- A row that has been renewed since it was read stays. Primary key.
DELETE FROM {schema}{prefix}outbox_route_holders
WHERE process = :process
  AND route = :route
  AND expires_at <= :expires_at;

-- name: absences_list
-- The table has a row for each route at most.
SELECT route, absent_ms, counted_at
FROM {schema}{prefix}outbox_route_absences
ORDER BY route;

-- name: absences_set
-- Primary key.
INSERT INTO {schema}{prefix}outbox_route_absences (route, absent_ms, counted_at)
VALUES (:route, :absent_ms, :now)
{or_update route} absent_ms = :absent_ms, counted_at = :now;

-- name: absences_delete
-- Primary key.
DELETE FROM {schema}{prefix}outbox_route_absences
WHERE route = :route;
