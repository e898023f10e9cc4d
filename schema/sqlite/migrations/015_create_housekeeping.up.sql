-- Housekeeping: the settings with which processes share job recovery, schedules and retention.
--
-- Locks: creates a new table only.

-- One row per configuration, whose hash is the id. A period is NULL if the configuration does not
-- state it, and 0 for "off". `archives` is 0 or 1, and `schedules` has the hashes of their
-- definitions. The times say until when a process of this configuration is taken to run, and to do
-- each kind of work. `purger` is the one of them that applies retention.
CREATE TABLE {prefix}outbox_housekeeping (
  id TEXT NOT NULL,
  process TEXT NOT NULL,
  name TEXT NOT NULL,
  dead_after_ms INTEGER NOT NULL,
  events_ms INTEGER,
  keys_ms INTEGER,
  receipts_ms INTEGER,
  workers_ms INTEGER,
  archives INTEGER NOT NULL,
  schedules TEXT NOT NULL,
  live_until TEXT NOT NULL,
  recovers_until TEXT,
  fires_until TEXT,
  purger TEXT NOT NULL,
  purges_until TEXT,
  PRIMARY KEY (id)
) STRICT;
