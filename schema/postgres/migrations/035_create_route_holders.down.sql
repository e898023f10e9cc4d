-- Forgets which process has which route, and the former names of routes.
--
-- Locks: outbox_stored_routes, for a moment.
DROP TABLE {schema}{prefix}outbox_route_holders;
ALTER TABLE {schema}{prefix}outbox_stored_routes DROP COLUMN states;
