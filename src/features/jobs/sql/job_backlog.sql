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

-- piece: waiting_refused
-- Jobs that have come back with a reason, and have used no attempt. A job's own snooze has no code.
-- The result of a snooze ends with its milliseconds, and one of less than a second only yields, as
-- a long saga does. The three codes have checks of their own, which count them in any case.
SELECT d.job, d.failure_code, d.queue,
  d.snoozes + CASE WHEN d.failure_code = 'database_failed' OR d.result = 'interrupted'
    THEN d.interruptions ELSE 0 END AS releases
FROM {schema}{prefix}outbox_deliveries AS d
WHERE d.status = 'pending'
  AND d.available_at > :since
  AND d.available_at < :until
  AND d.failure_code NOT IN ('', 'interrupted')
  AND (d.result = 'interrupted'
    OR (d.result LIKE 'snooze%' AND length(d.result) >= length('snooze 1000'))
    OR d.failure_code IN ('no_handler', 'invalid_payload', 'database_failed'))

-- name: jobs_refused
-- Jobs that a worker has just refused or released, by name and code, with their number and the most
-- releases of one. Such a job is due again within a minute, so an index of pending jobs rules out
-- nearly all other rows. One that loses the database may spend most of its time with a worker.
SELECT r.job, r.failure_code, min(r.queue), count(*), max(r.releases)
FROM (
  {{waiting_refused}} AND d.transport = 'database'
  UNION ALL
  {{waiting_refused}} AND d.transport = 'broker'
  UNION ALL
  SELECT d.job, d.failure_code, d.queue, d.snoozes + d.interruptions
  FROM {schema}{prefix}outbox_deliveries AS d
  WHERE d.status = 'dispatched'
    AND d.worker IS NOT NULL
    AND d.delivery_timeout_at IS NOT NULL
    AND d.failure_code = 'database_failed') AS r
GROUP BY r.job, r.failure_code
ORDER BY r.job, r.failure_code
LIMIT 20;

-- name: jobs_refused_type
-- One of those jobs whose subscriber runs, but lacks the event's type. The same index, and the
-- primary key of events.
SELECT d.route, e.type
FROM {schema}{prefix}outbox_deliveries AS d
  INNER JOIN {events_of_deliveries} AS e ON e.seq = d.event_seq
WHERE d.status = 'pending'
  AND d.transport = 'database'
  AND d.available_at > :since
  AND d.available_at < :until
  AND d.job = :job
  AND d.failure_code = 'no_handler'
  AND d.failure_detail LIKE 'only another version of this subscriber%'
LIMIT 1;

-- name: workers_live_queues
-- The workers that still fetch jobs, with their queues. Reads the table of workers.
SELECT w.queues, w.name, w.version
FROM {schema}{prefix}outbox_workers AS w
WHERE w.state = 'running'
  AND w.last_seen_at >= :since;

-- name: jobs_due_by_queue
-- The jobs that a worker could fetch now. The workers of a broker's queue are not registered under
-- its name, so its jobs are left out. Index: that of the fetch.
SELECT w.queue, CAST(sum(w.jobs) AS {integer}), min(w.oldest)
FROM (
  SELECT d.queue, count(*) AS jobs, min(d.available_at) AS oldest
  FROM {schema}{prefix}outbox_deliveries AS d
  WHERE d.status = 'pending'
    AND d.transport = 'database'
    AND d.available_at <= :now
  GROUP BY d.queue
  UNION ALL
  SELECT s.queue, o.events, {greatest}(o.newest_at, s.history_at)
  FROM {schema}{prefix}outbox_subscribers AS s
    INNER JOIN {schema}{prefix}outbox_owed AS o ON o.route = s.route
  WHERE s.may_reserve = 1) AS w
WHERE w.queue NOT IN (
  SELECT q.queue FROM {schema}{prefix}outbox_queues AS q WHERE q.paused_at IS NOT NULL)
GROUP BY w.queue
ORDER BY w.queue;

-- piece: waiting_after_failures
SELECT d.job, d.attempts, d.failure_code
FROM {schema}{prefix}outbox_deliveries AS d
WHERE d.status = 'pending'
  AND d.available_at > :since
  AND d.available_at < :until
  AND d.attempts >= CAST(:attempts AS {integer})

-- name: jobs_failing
-- Jobs that keep failing and have retries left, by name. An index of pending jobs limits the search
-- to those that are due within the longest default delay.
SELECT r.job, count(*), max(r.attempts), max(r.failure_code)
FROM (
  {{waiting_after_failures}} AND d.transport = 'database'
  UNION ALL
  {{waiting_after_failures}} AND d.transport = 'broker') AS r
GROUP BY r.job
ORDER BY r.job
LIMIT 20;
