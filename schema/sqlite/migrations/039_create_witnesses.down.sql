-- Forgets the witnesses, and which losses were accepted.
--
-- Locks: the database for writing, for a moment.
DROP TRIGGER IF EXISTS {prefix}outbox_job_schedules_end_witness;
DROP TABLE {prefix}outbox_witnesses;
