-- Deletes the messages and the stack traces of failed attempts.
--
-- Locks: that table.
DROP TABLE {prefix}outbox_job_errors;
