-- What keeps on_failed = "halt" from working for jobs.

-- name: halting_has_index
-- Reads the table of migrations, which is small.
SELECT 1
WHERE {has_step 'index_halted_jobs'};

-- name: halting_older_relays
-- The older owners of partitions, and an empty name if an older relay is registered, which may stand
-- by. It reads both tables, which are small.
SELECT p.owner
FROM {schema}{prefix}outbox_partitions AS p
WHERE p.leased_until > {now}
  AND (p.signed_token <> p.token OR p.owner_version < CAST(:version AS {integer}))
UNION
SELECT ''
FROM {schema}{prefix}outbox_housekeeping AS h
WHERE h.process = 'relay'
  AND h.live_until > {now}
  AND h.version < CAST(:version AS {integer});

-- name: halting_dead_jobs
-- The queues of the halting jobs among the first dead letters. The index of dead letters.
SELECT DISTINCT sampled.queue, sampled.transport
FROM (
  SELECT d.queue, d.transport, d.on_failed, d.serial_key
  FROM {schema}{prefix}outbox_deliveries AS d {by_failed_index}
  WHERE d.status = 'failed'
    AND {current}
  ORDER BY d.event_seq
  LIMIT :rows) AS sampled
WHERE sampled.on_failed = 'halt'
  AND sampled.serial_key IS NOT NULL;

-- name: halting_open_jobs
-- The same among the first open jobs that have a serial key. The index on the serial key.
SELECT DISTINCT sampled.queue, sampled.transport
FROM (
  SELECT d.queue, d.transport, d.on_failed
  FROM {schema}{prefix}outbox_deliveries AS d
  WHERE {has_open_serial_key}
    AND d.status IN ('pending', 'dispatched')
  LIMIT :rows) AS sampled
WHERE sampled.on_failed = 'halt';
