-- Jobs lose their fairness keys, and no longer expire.
--
-- Locks: outbox_deliveries against writes, while it is rebuilt.
ALTER TABLE {prefix}outbox_deliveries
  DROP KEY IF EXISTS {prefix}outbox_jobs_fairness_idx,
  DROP KEY IF EXISTS {prefix}outbox_jobs_expiry_idx;

ALTER TABLE {prefix}outbox_deliveries
  DROP COLUMN IF EXISTS pending_fairness_key,
  DROP COLUMN IF EXISTS pending_expires_at;

ALTER TABLE {prefix}outbox_deliveries
  DROP COLUMN IF EXISTS fairness_key,
  DROP COLUMN IF EXISTS expires_at;
