-- Removes the health and the history of routes. Events and deliveries stay.
--
-- Locks: the two tables.
DROP TABLE {schema}{prefix}outbox_route_history;

DROP TABLE {schema}{prefix}outbox_route_health;
