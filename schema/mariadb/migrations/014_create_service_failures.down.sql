-- Removes the list of failing background work. Relays still log those failures.
--
-- Locks: the table.
DROP TABLE IF EXISTS {prefix}outbox_service_failures;
