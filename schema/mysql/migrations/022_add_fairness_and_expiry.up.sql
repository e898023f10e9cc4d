-- A job's fairness key, under which it takes turns with others, and the time at which it expires.
--
-- Locks: outbox_deliveries for a moment at the start and the end of each statement. Reads and writes
-- go on while the indexes are built.
ALTER TABLE {prefix}outbox_deliveries
  ADD COLUMN fairness_key VARCHAR(255) CHARACTER SET utf8mb4
    COLLATE utf8mb4_0900_bin NULL,
  ADD COLUMN expires_at DATETIME(6) NULL;

-- These two have the value as long as the job is pending.
ALTER TABLE {prefix}outbox_deliveries
  ADD COLUMN pending_fairness_key VARCHAR(255) CHARACTER SET utf8mb4
    COLLATE utf8mb4_0900_bin AS (IF(status = 'pending', fairness_key, NULL)) VIRTUAL,
  ADD COLUMN pending_expires_at DATETIME(6)
    AS (IF(status = 'pending', expires_at, NULL)) VIRTUAL;

ALTER TABLE {prefix}outbox_deliveries
  ADD KEY {prefix}outbox_jobs_fairness_idx
    (queue, pending_fairness_key, transport, priority, available_at, id),
  ADD KEY {prefix}outbox_jobs_expiry_idx (pending_expires_at);
