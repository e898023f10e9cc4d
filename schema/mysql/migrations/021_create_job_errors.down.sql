-- Deletes the messages and the stack traces of failed attempts.
--
-- Locks: that table, and outbox_job_failures for a moment.
DROP TABLE IF EXISTS {prefix}outbox_job_errors;
