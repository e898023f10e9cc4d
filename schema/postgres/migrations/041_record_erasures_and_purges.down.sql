-- Forgets which events were erased, and which receipts were purged.
--
-- Locks: outbox_events, for a moment.
DROP TABLE {schema}{prefix}inbox_horizons;

ALTER TABLE {schema}{prefix}outbox_events DROP COLUMN erased_at;
