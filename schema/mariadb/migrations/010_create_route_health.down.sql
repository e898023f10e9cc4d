-- Removes the health and the history of routes. Events and deliveries stay.
--
-- Locks: the two tables.
DROP TABLE IF EXISTS {prefix}outbox_route_history;

DROP TABLE IF EXISTS {prefix}outbox_route_health;
