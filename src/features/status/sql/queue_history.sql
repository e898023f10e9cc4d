-- The data of the charts of queues.

-- name: queue_history
-- Completed jobs, failed jobs and failed attempts, by the Unix time at which their interval begins.
-- A failure still counts after its job has been retried or discarded. An empty :queue means all.
-- No index has these times, so it reads the deliveries and the failures of jobs once.
SELECT b.begins, count(CASE b.outcome WHEN 1 THEN 1 END), count(CASE b.outcome WHEN 2 THEN 1 END),
  count(CASE b.outcome WHEN 3 THEN 1 END)
FROM (
  SELECT r.outcome, r.seconds - r.seconds % CAST(:step AS {integer}) AS begins
  FROM (
    SELECT CASE d.status WHEN 'completed' THEN 1 ELSE 2 END AS outcome,
      {unix_seconds d.finished_at} AS seconds
    FROM {schema}{prefix}outbox_deliveries AS d
    WHERE d.finished_at >= :since
      AND d.kind = 'job'
      AND d.status IN ('completed', 'failed', 'discarded')
      AND (:queue = '' OR d.queue = :queue)
    UNION ALL
    SELECT 3, {unix_seconds f.failed_at}
    FROM {schema}{prefix}outbox_job_failures AS f
      INNER JOIN {schema}{prefix}outbox_deliveries AS d ON d.id = f.delivery_id
    WHERE f.failed_at >= :since
      AND (:queue = '' OR d.queue = :queue)) AS r) AS b
GROUP BY b.begins
ORDER BY b.begins;
