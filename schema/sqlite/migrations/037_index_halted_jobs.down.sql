-- Locks: the database for writing, for a moment.
DROP INDEX IF EXISTS {prefix}outbox_jobs_halted;
