-- Locks: outbox_deliveries exclusively, for a moment.
DROP INDEX IF EXISTS {schema}{prefix}outbox_jobs_halted_idx;
