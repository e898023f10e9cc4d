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

-- name: jobs_without_handler
-- Names that a worker has just refused, with the number of jobs and the most refusals of one. Such a
-- job is due again within seconds, so an index of pending jobs rules out nearly all other rows.
SELECT d.job, min(d.queue), count(*), max(d.snoozes)
FROM {schema}{prefix}outbox_deliveries AS d
WHERE d.status = 'pending'
  AND d.transport = 'database'
  AND d.available_at > :since
  AND d.available_at < :until
  AND d.failure_code = 'no_handler'
GROUP BY d.job
ORDER BY d.job
LIMIT 20;
