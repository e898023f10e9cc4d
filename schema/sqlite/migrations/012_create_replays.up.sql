-- Replays: requests to send retained events to one route again, and their progress.
--
-- Locks: creates a new table only.

-- A replay has handled every event up to done_seq, and ends at last_seq. An empty type or
-- aggregate_id selects all. The with_* columns and skip_failed are 0 or 1. The relay that sends a
-- replay holds a lease on it, and token counts the leases so that an earlier holder cannot write.
CREATE TABLE {prefix}outbox_replays (
  id INTEGER NOT NULL,
  route TEXT NOT NULL,
  state TEXT NOT NULL,
  since_at TEXT NOT NULL,
  until_at TEXT NOT NULL,
  type TEXT NOT NULL,
  aggregate_type TEXT NOT NULL,
  aggregate_id TEXT NOT NULL,
  with_archive INTEGER NOT NULL,
  with_discarded INTEGER NOT NULL,
  with_empty INTEGER NOT NULL,
  skip_failed INTEGER NOT NULL,
  rate INTEGER NOT NULL,
  done_seq INTEGER NOT NULL,
  last_seq INTEGER NOT NULL,
  total INTEGER NOT NULL,
  sent INTEGER NOT NULL,
  failed INTEGER NOT NULL,
  detail TEXT NOT NULL,
  relay TEXT NOT NULL,
  token INTEGER NOT NULL,
  leased_until TEXT NOT NULL,
  created_by TEXT NOT NULL,
  reason TEXT NOT NULL,
  created_at TEXT NOT NULL,
  updated_at TEXT NOT NULL,
  PRIMARY KEY (id),
  CONSTRAINT replay_state_is_known CHECK (state IN ('running', 'completed', 'failed', 'cancelled')),
  CONSTRAINT replay_rate_is_positive CHECK (rate > 0)
) STRICT;
