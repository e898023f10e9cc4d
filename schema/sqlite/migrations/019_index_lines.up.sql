-- Lets a poll for due deliveries skip those that are blocked or due later.
--
-- Locks: the database for writing, while outbox_deliveries is read once: about a second per million
-- rows.
CREATE INDEX IF NOT EXISTS {prefix}outbox_deliveries_pending_time
  ON {prefix}outbox_deliveries (route, available_at, event_seq)
  WHERE status = 'pending' AND kind = 'publish';
