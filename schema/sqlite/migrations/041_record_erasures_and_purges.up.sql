-- Records which events have been erased, and up to which time the purge has deleted receipts.
--
-- Oldest version: 0.7.0
-- Locks: the database, for a moment.

ALTER TABLE {prefix}outbox_events ADD COLUMN erased_at TEXT;

-- A row has the newest times among the receipts of one source that the purge has deleted, in
-- milliseconds since 1970. id_time_ms is the time in a UUIDv7, and received_ms is for other ids.
CREATE TABLE {prefix}inbox_horizons (
  consumer TEXT NOT NULL,
  source TEXT NOT NULL,
  id_time_ms INTEGER NOT NULL,
  received_ms INTEGER NOT NULL,
  PRIMARY KEY (consumer, source)
) STRICT, WITHOUT ROWID;
