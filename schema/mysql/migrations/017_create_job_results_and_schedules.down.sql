-- Deletes the results of jobs, and the schedules that applications have defined.
--
-- Locks: those tables, and outbox_deliveries for a moment.
DROP TABLE IF EXISTS {prefix}outbox_job_results;

DROP TABLE IF EXISTS {prefix}outbox_job_schedules;
