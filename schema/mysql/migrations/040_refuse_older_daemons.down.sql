-- The daemons of 0.7.0 may start, take leases and purge again.
--
-- Locks: the rows of outbox_partitions, for a moment. Writers do not use them.
UPDATE {prefix}postrider_schema
SET name = 'create_stored_routes >=0.5.0'
WHERE number = 28;

UPDATE {prefix}outbox_partitions
SET oldest_version = 500;

UPDATE {prefix}outbox_housekeeping
SET version = 500
WHERE process = 'upgrade';
