-- Forgets which events were erased, and which receipts were purged.
--
-- Locks: outbox_events and all other tables, while it rewrites the events.
DROP TABLE {prefix}inbox_horizons;

ALTER TABLE {prefix}outbox_events DROP COLUMN erased_at;
