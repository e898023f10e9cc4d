-- Housekeeping: the settings with which processes share job recovery, schedules and retention.
--
-- Locks: creates a new table only.

-- One row per configuration, whose hash is the id. A period is NULL if the configuration does not
-- state it, and 0 for "off". `archives` is 0 or 1, and `schedules` has the hashes of their
-- definitions. The times say until when a process of this configuration is taken to run, and to do
-- each kind of work. `purger` is the one of them that applies retention.
CREATE TABLE {schema}{prefix}outbox_housekeeping (
  id text NOT NULL,
  process text NOT NULL,
  name text NOT NULL,
  dead_after_ms bigint NOT NULL,
  events_ms bigint,
  keys_ms bigint,
  receipts_ms bigint,
  workers_ms bigint,
  archives bigint NOT NULL,
  schedules text NOT NULL,
  live_until timestamptz NOT NULL,
  recovers_until timestamptz,
  fires_until timestamptz,
  purger text NOT NULL,
  purges_until timestamptz,
  CONSTRAINT {prefix}outbox_housekeeping_pkey PRIMARY KEY (id)
) WITH (fillfactor = 50);
