-- The message and the stack trace of a job's failed attempts.
--
-- Locks: creates a new table, and locks outbox_job_failures for a moment to add the foreign key.

-- The text can quote a payload, so it is not in outbox_job_failures, which the role `monitor` can
-- read. A row is deleted with its failure, so purging a job that never failed does not look here.
CREATE TABLE IF NOT EXISTS {prefix}outbox_job_errors (
  delivery_id CHAR(36) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  dispatch_id CHAR(36) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  type TEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  message TEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  stack TEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  PRIMARY KEY (delivery_id, dispatch_id),
  CONSTRAINT {prefix}outbox_job_errors_failure_fkey FOREIGN KEY (delivery_id, dispatch_id)
    REFERENCES {prefix}outbox_job_failures (delivery_id, dispatch_id) ON DELETE CASCADE
) ENGINE = InnoDB;
