-- Forgets which process has which route, and the former names of routes.
--
-- Locks: outbox_stored_routes, for a moment.
DROP TABLE IF EXISTS {prefix}outbox_route_holders;
ALTER TABLE {prefix}outbox_stored_routes DROP COLUMN states;
