-- Jobs lose their fairness keys, and no longer expire.
--
-- Locks: the database for writing, while the deliveries are written anew.
DROP INDEX IF EXISTS {prefix}outbox_jobs_expiry;
DROP INDEX IF EXISTS {prefix}outbox_jobs_fairness;

ALTER TABLE {prefix}outbox_deliveries DROP COLUMN expires_at;
ALTER TABLE {prefix}outbox_deliveries DROP COLUMN fairness_key;
