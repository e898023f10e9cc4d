-- Replays: requests to send retained events to one route again, and their progress.
--
-- Locks: creates a new table only.

-- A replay has handled every event up to done_seq, and ends at last_seq. An empty type or
-- aggregate_id selects all. The with_* columns and skip_failed are 0 or 1. The relay that sends a
-- replay holds a lease on it, and token counts the leases so that an earlier holder cannot write.
CREATE TABLE {schema}{prefix}outbox_replays (
  id bigint NOT NULL,
  route text NOT NULL,
  state text NOT NULL,
  since_at timestamptz NOT NULL,
  until_at timestamptz NOT NULL,
  type text NOT NULL,
  aggregate_type text NOT NULL,
  aggregate_id text NOT NULL,
  with_archive bigint NOT NULL,
  with_discarded bigint NOT NULL,
  with_empty bigint NOT NULL,
  skip_failed bigint NOT NULL,
  rate bigint NOT NULL,
  done_seq bigint NOT NULL,
  last_seq bigint NOT NULL,
  total bigint NOT NULL,
  sent bigint NOT NULL,
  failed bigint NOT NULL,
  detail text NOT NULL,
  relay text NOT NULL,
  token bigint NOT NULL,
  leased_until timestamptz NOT NULL,
  created_by text NOT NULL,
  reason text NOT NULL,
  created_at timestamptz NOT NULL,
  updated_at timestamptz NOT NULL,
  CONSTRAINT {prefix}outbox_replays_pkey PRIMARY KEY (id),
  CONSTRAINT replay_state_is_known CHECK (state IN ('running', 'completed', 'failed', 'cancelled')),
  CONSTRAINT replay_rate_is_positive CHECK (rate > 0)
) WITH (fillfactor = 50);
