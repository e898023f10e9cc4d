-- Replays: requests to send retained events to one route again, and their progress.
--
-- Locks: creates a new table only.

-- A replay has handled every event up to done_seq, and ends at last_seq. An empty type or
-- aggregate_id selects all. The with_* columns and skip_failed are 0 or 1. The relay that sends a
-- replay holds a lease on it, and token counts the leases so that an earlier holder cannot write.
CREATE TABLE IF NOT EXISTS {prefix}outbox_replays (
  id BIGINT NOT NULL,
  route VARCHAR(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  state VARCHAR(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  since_at DATETIME(6) NOT NULL,
  until_at DATETIME(6) NOT NULL,
  type VARCHAR(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  aggregate_type VARCHAR(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  aggregate_id VARCHAR(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  with_archive BIGINT NOT NULL,
  with_discarded BIGINT NOT NULL,
  with_empty BIGINT NOT NULL,
  skip_failed BIGINT NOT NULL,
  rate BIGINT NOT NULL,
  done_seq BIGINT NOT NULL,
  last_seq BIGINT NOT NULL,
  total BIGINT NOT NULL,
  sent BIGINT NOT NULL,
  failed BIGINT NOT NULL,
  detail TEXT CHARACTER SET utf8mb4 NOT NULL,
  relay TEXT CHARACTER SET utf8mb4 NOT NULL,
  token BIGINT NOT NULL,
  leased_until DATETIME(6) NOT NULL,
  created_by TEXT CHARACTER SET utf8mb4 NOT NULL,
  reason TEXT CHARACTER SET utf8mb4 NOT NULL,
  created_at DATETIME(6) NOT NULL,
  updated_at DATETIME(6) NOT NULL,
  PRIMARY KEY (id),
  CONSTRAINT replay_state_is_known CHECK (state IN ('running', 'completed', 'failed', 'cancelled')),
  CONSTRAINT replay_rate_is_positive CHECK (rate > 0)
) ENGINE = InnoDB;
