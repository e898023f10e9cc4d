-- A job's fairness key, under which it takes turns with others, and the time at which it expires.
--
-- Locks: outbox_deliveries against writes while the first statement rebuilds it, because MariaDB
-- cannot add a column in place to a table with indexed virtual columns. Relays, workers and
-- applications that enqueue jobs wait for that long; writers of events do not.
ALTER TABLE {prefix}outbox_deliveries
  ADD COLUMN IF NOT EXISTS fairness_key VARCHAR(255) CHARACTER SET utf8mb4
    COLLATE utf8mb4_nopad_bin NULL,
  ADD COLUMN IF NOT EXISTS expires_at DATETIME(6) NULL;

-- These two have the value as long as the job is pending.
ALTER TABLE {prefix}outbox_deliveries
  ADD COLUMN IF NOT EXISTS pending_fairness_key VARCHAR(255) CHARACTER SET utf8mb4
    COLLATE utf8mb4_nopad_bin AS (IF(status = 'pending', fairness_key, NULL)) VIRTUAL,
  ADD COLUMN IF NOT EXISTS pending_expires_at DATETIME(6)
    AS (IF(status = 'pending', expires_at, NULL)) VIRTUAL;

ALTER TABLE {prefix}outbox_deliveries
  ADD KEY IF NOT EXISTS {prefix}outbox_jobs_fairness_idx
    (queue, pending_fairness_key, transport, priority, available_at, id),
  ADD KEY IF NOT EXISTS {prefix}outbox_jobs_expiry_idx (pending_expires_at);
