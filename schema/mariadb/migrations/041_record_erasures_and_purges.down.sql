-- Forgets which events were erased, and which receipts were purged.
--
-- Locks: outbox_events, for a moment.
DROP TABLE IF EXISTS {prefix}inbox_horizons;

ALTER TABLE {prefix}outbox_events
  DROP COLUMN IF EXISTS erased_at;
