-- Forgets which events were erased, and which receipts were purged.
--
-- Locks: outbox_events, for a moment at the start and the end.
DROP TABLE IF EXISTS {prefix}inbox_horizons;

ALTER TABLE {prefix}outbox_events
  DROP COLUMN erased_at;
