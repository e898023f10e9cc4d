-- A job's fairness key, under which it takes turns with others, and the time at which it expires.
--
-- Locks: the database for writing, while outbox_deliveries is read three times: about two seconds per
-- million rows.
ALTER TABLE {prefix}outbox_deliveries ADD COLUMN fairness_key TEXT;

-- Times are compared as strings, so they must have one form.
ALTER TABLE {prefix}outbox_deliveries ADD COLUMN expires_at TEXT
  CONSTRAINT expires_at_is_a_utc_time CHECK (expires_at GLOB '????-??-??T??:??:??.??????Z');

CREATE INDEX IF NOT EXISTS {prefix}outbox_jobs_fairness
  ON {prefix}outbox_deliveries (queue, fairness_key, transport, priority, available_at, id)
  WHERE fairness_key IS NOT NULL AND status = 'pending';

CREATE INDEX IF NOT EXISTS {prefix}outbox_jobs_expiry
  ON {prefix}outbox_deliveries (expires_at)
  WHERE expires_at IS NOT NULL AND status = 'pending';
