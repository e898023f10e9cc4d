-- Removes the stored routes. After a second upgrade, each app stores its own again when it starts.
--
-- Locks: other writers of the file wait for its one short transaction.
DROP TABLE {prefix}outbox_stored_routes;
