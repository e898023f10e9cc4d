-- Removes the stored routes. After a second upgrade, each app stores its own again when it starts.
--
-- Locks: this table only.
DROP TABLE IF EXISTS {prefix}outbox_stored_routes;
