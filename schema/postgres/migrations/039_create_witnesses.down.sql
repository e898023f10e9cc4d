-- Forgets the witnesses, and which losses were accepted.
--
-- Locks: outbox_job_schedules, for a moment.
DROP TRIGGER IF EXISTS {prefix}outbox_job_schedules_end_witness ON {schema}{prefix}outbox_job_schedules;
DROP FUNCTION {schema}{prefix}outbox_end_witness();
DROP TABLE {schema}{prefix}outbox_witnesses;
