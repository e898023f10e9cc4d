-- Routes that wait.

-- name: routes_list
-- Primary key.
SELECT r.route
FROM {schema}{prefix}outbox_routes AS r
ORDER BY r.route;

-- name: routes_pause
-- Lets routes wait; one that waits already stays as it is. Returns the others. Primary key.
INSERT INTO {schema}{prefix}outbox_routes (route, kind, paused_by, reason, paused_at)
SELECT DISTINCT n.route, $2::text, $3::text, $4::text, coalesce($5::timestamptz, clock_timestamp())
FROM unnest($1::text[]) AS n (route)
ORDER BY n.route
ON CONFLICT (route) DO NOTHING
RETURNING route;

-- name: throttles_list
-- Those that are not over. Primary key; there is one row per route at most.
SELECT t.route, t.throttled_until, c.now
FROM {schema}{prefix}outbox_throttles AS t,
  (SELECT coalesce($1::timestamptz, clock_timestamp())) AS c (now)
WHERE t.throttled_until > c.now
ORDER BY t.route;

-- name: throttles_extend
-- Never shortens a wait. Primary key.
INSERT INTO {schema}{prefix}outbox_throttles AS t (route, throttled_until)
SELECT n.route, coalesce($1::timestamptz, clock_timestamp()) + n.ms * interval '1 millisecond'
FROM unnest($2::text[], $3::bigint[]) AS n (route, ms)
ORDER BY n.route
ON CONFLICT (route) DO UPDATE
SET throttled_until = greatest(t.throttled_until, excluded.throttled_until);
