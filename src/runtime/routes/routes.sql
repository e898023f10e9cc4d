-- The state, the health and the history of routes. All these tables are small.

-- name: partitions_leased
-- Reads all partitions.
SELECT count(*)
FROM {schema}{prefix}outbox_partitions
WHERE leased_until > :now;

-- name: routes_paused
-- Primary key.
SELECT route, kind, paused_by, reason, paused_at
FROM {schema}{prefix}outbox_routes
ORDER BY route;

-- name: routes_throttled
-- Primary key.
SELECT route, throttled_until
FROM {schema}{prefix}outbox_throttles
WHERE throttled_until > :now
ORDER BY route;

-- name: health_list
-- Primary key.
SELECT route, state, code, detail, address, relay, since, next_probe_at, reported_at
FROM {schema}{prefix}outbox_route_health
ORDER BY route;

-- name: health_routes
-- Primary key.
SELECT route, relay
FROM {schema}{prefix}outbox_route_health
ORDER BY route;

-- name: health_leases
-- The partitions, whose route is empty, and the route leases. Only a route lease that is in use may
-- look released, so the others get an owner that no relay has. Reads both tables.
SELECT '', CAST(p.partition AS {integer}), p.owner, p.token,
  CASE WHEN p.leased_until > {now} THEN 1 ELSE 0 END
FROM {schema}{prefix}outbox_partitions AS p
UNION ALL
SELECT l.route, 0, CASE WHEN l.lacked_by IS NULL THEN '-' ELSE l.owner END, l.token,
  CASE WHEN l.leased_until > {now} THEN 1 ELSE 0 END
FROM {schema}{prefix}outbox_route_leases AS l;

-- piece: no_takeover
-- No lease has changed hands since health_leases; see report_fence.hpp.
(SELECT sum(p.token) FROM {schema}{prefix}outbox_partitions AS p)
  + (SELECT coalesce(sum(l.token), 0) FROM {schema}{prefix}outbox_route_leases AS l)
  = CAST(:tokens AS {integer})

-- name: health_set
-- Keeps `since`, so that an outage keeps its start when a relay restarts. Primary key.
INSERT INTO {schema}{prefix}outbox_route_health (
  route, state, code, detail, address, relay, since, next_probe_at, reported_at)
SELECT :route, :state, :code, :detail, :address, :relay, :since, :next_probe_at, :reported_at
WHERE {{no_takeover}}
{or_update route} state = :state, code = :code, detail = :detail, address = :address,
  relay = :relay, next_probe_at = :next_probe_at, reported_at = :reported_at;

-- name: health_delete
-- Primary key.
DELETE FROM {schema}{prefix}outbox_route_health
WHERE route = :route
  AND {{no_takeover}};

-- name: history_at
-- The configuration that was in force at a time. Primary key.
SELECT started_at, routes
FROM {schema}{prefix}outbox_route_history
WHERE started_at <= :at
ORDER BY started_at DESC
LIMIT 1;

-- name: history_insert
-- Primary key.
INSERT INTO {schema}{prefix}outbox_route_history (started_at, relay, routes)
SELECT :started_at, :relay, :routes
WHERE {{no_takeover}};

-- name: history_first_expired
-- The newest row that is not among the latest :kept. Primary key.
SELECT started_at
FROM {schema}{prefix}outbox_route_history
ORDER BY started_at DESC
LIMIT 1 OFFSET :kept;

-- name: history_delete
-- Primary key.
DELETE FROM {schema}{prefix}outbox_route_history
WHERE started_at <= :at
  AND {{no_takeover}};

-- name: stored_routes_granted
-- 0 for roles such as `worker`, which have no privilege on the table. The catalog.
SELECT CASE WHEN {may_read outbox_stored_routes} THEN 1 ELSE 0 END;

-- name: stored_routes_get
-- Primary key.
SELECT routes
FROM {schema}{prefix}outbox_stored_routes
WHERE id = 1;

-- name: route_ages_former
-- The second time is later only if the clock was put back. Primary keys.
SELECT {now},
  (SELECT {routed_at} FROM {schema}{prefix}outbox_events AS e ORDER BY e.seq DESC LIMIT 1),
  (SELECT routes FROM {schema}{prefix}outbox_stored_routes WHERE id = 1);

-- name: stored_routes_set
-- Primary key.
INSERT INTO {schema}{prefix}outbox_stored_routes (id, routes)
VALUES (1, :routes)
{or_update id} routes = :routes;

-- name: stored_routes_lock
-- Waits for other changes and for settles, in the order in which relays lock. Primary key.
SELECT p.token
FROM {schema}{prefix}outbox_partitions AS p
ORDER BY p.partition
{for_update};

-- name: stored_routes_fence
-- Each relay keeps its partitions, but cannot settle what it has read so far. Free rows change too,
-- because only a write conflicts with a relay that takes them on another primary. The token 0
-- tells housekeeping that no relay has ever run. All rows.
UPDATE {schema}{prefix}outbox_partitions
SET signed_token = signed_token + 1, token = token + 1
WHERE token > 0;
