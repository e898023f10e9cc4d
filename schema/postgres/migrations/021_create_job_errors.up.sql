-- The message and the stack trace of a job's failed attempts.
--
-- Locks: creates a new table, and locks outbox_job_failures for a moment to add the foreign key.

-- The text can quote a payload, so it is not in outbox_job_failures, which the role `monitor` can
-- read. A row is deleted with its failure, so purging a job that never failed does not look here.
CREATE TABLE {schema}{prefix}outbox_job_errors (
  delivery_id uuid NOT NULL,
  dispatch_id uuid NOT NULL,
  type text NOT NULL,
  message text NOT NULL,
  stack text NOT NULL,
  CONSTRAINT {prefix}outbox_job_errors_pkey PRIMARY KEY (delivery_id, dispatch_id),
  CONSTRAINT {prefix}outbox_job_errors_failure_fkey FOREIGN KEY (delivery_id, dispatch_id)
    REFERENCES {schema}{prefix}outbox_job_failures (delivery_id, dispatch_id) ON DELETE CASCADE
);
