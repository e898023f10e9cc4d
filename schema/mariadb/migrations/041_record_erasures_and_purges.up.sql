-- Records which events have been erased, and up to which time the purge has deleted receipts.
--
-- Oldest version: 0.7.0
-- Locks: outbox_events, for a moment.

ALTER TABLE {prefix}outbox_events
  ADD COLUMN IF NOT EXISTS erased_at DATETIME(6) NULL,
  ALGORITHM = INSTANT;

-- A row has the newest times among the receipts of one source that the purge has deleted, in
-- milliseconds since 1970. id_time_ms is the time in a UUIDv7, and received_ms is for other ids.
CREATE TABLE IF NOT EXISTS {prefix}inbox_horizons (
  consumer VARCHAR(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  source VARCHAR(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  id_time_ms BIGINT NOT NULL,
  received_ms BIGINT NOT NULL,
  PRIMARY KEY (consumer, source)
) ENGINE = InnoDB;
