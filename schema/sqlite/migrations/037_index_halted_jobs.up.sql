-- Finds the dead letters that hold up their serial keys.
--
-- Oldest version: 0.6.0
-- Locks: the database for writing, while outbox_deliveries is read once: less than a second per million
-- rows.
CREATE INDEX IF NOT EXISTS {prefix}outbox_jobs_halted
  ON {prefix}outbox_deliveries (serial_key, queue, event_seq)
  WHERE status = 'failed' AND on_failed = 'halt' AND current = 1 AND serial_key IS NOT NULL;
