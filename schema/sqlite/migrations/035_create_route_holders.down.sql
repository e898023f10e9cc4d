-- Forgets which process has which route, and the former names of routes.
--
-- Locks: the database for writing, for a moment.
DROP TABLE {prefix}outbox_route_holders;
ALTER TABLE {prefix}outbox_stored_routes DROP COLUMN states;
