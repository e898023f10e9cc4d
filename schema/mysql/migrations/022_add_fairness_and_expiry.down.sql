-- Jobs lose their fairness keys, and no longer expire.
--
-- Locks: outbox_deliveries, for a moment.
ALTER TABLE {prefix}outbox_deliveries
  DROP KEY {prefix}outbox_jobs_fairness_idx,
  DROP KEY {prefix}outbox_jobs_expiry_idx;

ALTER TABLE {prefix}outbox_deliveries
  DROP COLUMN pending_fairness_key,
  DROP COLUMN pending_expires_at;

ALTER TABLE {prefix}outbox_deliveries
  DROP COLUMN fairness_key,
  DROP COLUMN expires_at;
