-- Housekeeping: the settings with which processes share job recovery, schedules and retention.
--
-- Locks: creates a new table only.

-- One row per configuration, whose hash is the id. A period is NULL if the configuration does not
-- state it, and 0 for "off". `archives` is 0 or 1, and `schedules` has the hashes of their
-- definitions. The times say until when a process of this configuration is taken to run, and to do
-- each kind of work. `purger` is the one of them that applies retention.
CREATE TABLE IF NOT EXISTS {prefix}outbox_housekeeping (
  id VARCHAR(64) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  process VARCHAR(64) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  name TEXT CHARACTER SET utf8mb4 NOT NULL,
  dead_after_ms BIGINT NOT NULL,
  events_ms BIGINT,
  keys_ms BIGINT,
  receipts_ms BIGINT,
  workers_ms BIGINT,
  archives BIGINT NOT NULL,
  schedules MEDIUMTEXT CHARACTER SET utf8mb4 NOT NULL,
  live_until DATETIME(6) NOT NULL,
  recovers_until DATETIME(6),
  fires_until DATETIME(6),
  purger VARCHAR(64) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  purges_until DATETIME(6),
  PRIMARY KEY (id)
) ENGINE = InnoDB;
