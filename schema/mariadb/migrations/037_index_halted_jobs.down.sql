-- Locks: outbox_deliveries, for a moment.
ALTER TABLE {prefix}outbox_deliveries
  DROP KEY IF EXISTS {prefix}outbox_jobs_halted_idx,
  ALGORITHM = INPLACE, LOCK = NONE;

ALTER TABLE {prefix}outbox_deliveries
  DROP COLUMN IF EXISTS halted_serial_key,
  LOCK = NONE;
