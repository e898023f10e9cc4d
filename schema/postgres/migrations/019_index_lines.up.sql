-- Lets a poll for due deliveries skip those that are blocked, due later or of another route.
--
-- Locks: outbox_deliveries against writes, while it is read twice: about a second per million rows.
-- Relays, workers and applications that enqueue jobs wait for that long; writers of events do not.
-- Nobody waits if you first run both statements yourself, with CREATE INDEX CONCURRENTLY.
--
-- The planner cannot look into coalesce or `+ 0`. So the statements that repeat these expressions
-- can use no other index, and no other statement can use these, whatever the statistics say.
CREATE INDEX IF NOT EXISTS {prefix}outbox_deliveries_line_idx
  ON {schema}{prefix}outbox_deliveries (
    route, (coalesce(ordering_key, '') COLLATE "C"), (event_seq + 0))
  WHERE coalesce(
    kind = 'publish'
    AND current
    AND (status IN ('pending', 'dispatched') OR (status = 'failed' AND on_failed = 'halt')),
    false);

CREATE INDEX IF NOT EXISTS {prefix}outbox_deliveries_time_idx
  ON {schema}{prefix}outbox_deliveries (
    route, coalesce(delivery_timeout_at, available_at), event_seq)
  WHERE coalesce(kind = 'publish' AND status IN ('pending', 'dispatched'), false);
