-- Routes that wait.

-- name: routes_list
-- Primary key.
SELECT r.route
FROM {prefix}outbox_routes AS r
ORDER BY r.route;

-- name: routes_pause
-- Lets a route wait; for one that waits already the caller is told that the key is taken. Primary
-- key.
INSERT INTO {prefix}outbox_routes (route, kind, paused_by, reason, paused_at)
VALUES (:route, :kind, :paused_by, :reason, :now);

-- name: routes_resume
-- Lets a route go on, whoever made it wait. Primary key.
DELETE FROM {prefix}outbox_routes
WHERE route = :route;

-- name: throttles_list
-- Those that are not over. Primary key; there is one row per route at most.
SELECT t.route, t.throttled_until
FROM {prefix}outbox_throttles AS t
WHERE t.throttled_until > :now
ORDER BY t.route;

-- name: throttles_extend
-- Never shortens a wait. Primary key.
INSERT INTO {prefix}outbox_throttles (route, throttled_until)
VALUES (:route, :throttled_until)
ON DUPLICATE KEY UPDATE throttled_until = greatest(throttled_until, :throttled_until);

-- name: throttles_end
-- Ends a wait before its time. Primary key.
DELETE FROM {prefix}outbox_throttles
WHERE route = :route
  AND throttled_until > :now;
