-- What `status` and the metrics read of jobs, besides their counts.

-- name: jobs_last_failure
-- The newest failed job of a queue. Index: that of failed deliveries, backwards.
SELECT d.job, d.failure_code
FROM {schema}{prefix}outbox_deliveries AS d
WHERE d.status = 'failed'
  AND {current}
  AND d.queue = :queue
ORDER BY d.event_seq DESC
LIMIT 1;
