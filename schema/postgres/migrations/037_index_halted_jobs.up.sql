-- Finds the dead letters that hold up their serial keys.
--
-- Oldest version: 0.6.0
-- Locks: outbox_deliveries against writes, while it is read once to build an empty index: less than a
-- second per million rows. Relays, workers and applications that enqueue jobs wait for that long.
-- Nobody waits if you first run the statement yourself, with CREATE INDEX CONCURRENTLY.
CREATE INDEX IF NOT EXISTS {prefix}outbox_jobs_halted_idx
  ON {schema}{prefix}outbox_deliveries (serial_key, queue, event_seq)
  WHERE coalesce(status = 'failed' AND on_failed = 'halt' AND current AND serial_key IS NOT NULL, false);
