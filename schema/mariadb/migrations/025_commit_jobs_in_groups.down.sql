-- Restores the index of step 004.
ALTER TABLE {prefix}outbox_deliveries
  DROP KEY {prefix}outbox_jobs_unique_key,
  ADD UNIQUE KEY {prefix}outbox_jobs_unique_key (job, open_unique_key),
  ALGORITHM = INPLACE, LOCK = NONE;
