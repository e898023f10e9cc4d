-- What a route that is no longer stored may have left.

-- name: route_has_work
-- A row if the name is paused, is owed events, or has a dead letter or a waiting delivery. Primary
-- keys, and the indexes of dead letters and of pending deliveries.
SELECT 1
WHERE EXISTS (SELECT 1 FROM {schema}{prefix}outbox_routes AS r WHERE r.route = :route)
  OR EXISTS (SELECT 1 FROM {schema}{prefix}outbox_owed AS o WHERE o.route = :route)
  OR EXISTS (
    SELECT 1
    FROM {schema}{prefix}outbox_deliveries AS d {by_failed_index}
    WHERE d.status = 'failed' AND {current} AND d.route = :route)
  OR EXISTS (
    SELECT 1
    FROM {schema}{prefix}outbox_deliveries AS d
    WHERE d.status = 'pending' AND d.kind = 'publish' AND d.route = :route);
