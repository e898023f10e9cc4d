-- The message and the stack trace of a job's failed attempts.
--
-- Locks: creates a new table only.

-- The text can quote a payload, so it is not in outbox_job_failures, which the role `monitor` can
-- read. A row is deleted with its failure, so purging a job that never failed does not look here.
CREATE TABLE {prefix}outbox_job_errors (
  delivery_id TEXT NOT NULL,
  dispatch_id TEXT NOT NULL,
  type TEXT NOT NULL,
  message TEXT NOT NULL,
  stack TEXT NOT NULL,
  PRIMARY KEY (delivery_id, dispatch_id),
  FOREIGN KEY (delivery_id, dispatch_id)
    REFERENCES {prefix}outbox_job_failures (delivery_id, dispatch_id) ON DELETE CASCADE
) STRICT;
