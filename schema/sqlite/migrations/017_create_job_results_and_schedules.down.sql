-- Deletes the results of jobs, and the schedules that applications have defined.
--
-- Locks: those tables only.
DROP TABLE {prefix}outbox_job_results;

DROP TABLE {prefix}outbox_job_schedules;
