-- Jobs, and the workers that take them. Fetching is in job_fetch.sql.
--
-- Where a row is found by its id, the status that it must have comes out of a subquery (`OFFSET 0`):
-- written as a constant it would open the partial indexes of running rows to the planner, which
-- takes them for empty while statistics are young, and then reads all that runs for each row.
--
-- Rows are joined by LATERAL with OFFSET 0, or by `= ANY (ARRAY[…])`. A plain `=` would offer the
-- planner a scan of a whole index, which it prefers for a table that was analysed while it
-- was empty.

-- name: jobs_reroute
-- Moves up to $4 jobs of route $1 and queue $2 to the transport $3, as `JobStore::reroute` says. To
-- assign the status wakes the workers. Indexes: outbox_jobs_hand_out_idx and
-- outbox_deliveries_running_idx, or outbox_jobs_take_idx; then the primary key.
WITH found AS MATERIALIZED (
  (
    SELECT d.id, d.status
    FROM {schema}{prefix}outbox_deliveries AS d
    WHERE $3::text = 'database'
      AND d.route = $1::text
      AND d.status = 'pending'
      AND d.transport = 'broker'
    ORDER BY d.available_at, d.id
    LIMIT $4::bigint)
  UNION ALL
  (
    SELECT d.id, d.status
    FROM {schema}{prefix}outbox_deliveries AS d
    WHERE $3::text = 'database'
      AND d.status = 'dispatched'
      AND d.route = $1::text
      AND d.transport = 'broker'
      AND d.worker IS NULL
      AND d.cancel_requested_at IS NULL
    ORDER BY d.delivery_timeout_at
    LIMIT $4::bigint)
  UNION ALL
  (
    SELECT d.id, d.status
    FROM {schema}{prefix}outbox_deliveries AS d
    WHERE $3::text = 'broker'
      AND d.queue = $2::text
      AND d.status = 'pending'
      AND d.transport = 'database'
      AND d.route = $1::text
      AND NOT EXISTS (
        SELECT 1
        FROM {schema}{prefix}outbox_workers AS w
        WHERE w.state IN ('running', 'quiet', 'stopping')
          AND strpos(w.queues, to_json($2::text)::text) > 0)
    ORDER BY d.priority, d.available_at, d.id
    LIMIT $4::bigint)
  LIMIT $4::bigint),
locked AS MATERIALIZED (
  SELECT l.id
  FROM found AS f
    CROSS JOIN LATERAL (
      SELECT d.id
      FROM {schema}{prefix}outbox_deliveries AS d
      WHERE d.id = f.id
        AND d.status IS NOT DISTINCT FROM f.status
        AND d.worker IS NULL
        AND d.cancel_requested_at IS NULL
      FOR NO KEY UPDATE OF d SKIP LOCKED) AS l)
UPDATE {schema}{prefix}outbox_deliveries AS d
SET transport = $3::text,
  status = 'pending',
  deaths = d.deaths - (d.status = 'dispatched')::integer,
  dispatched_at = NULL,
  delivery_timeout_at = NULL,
  serial_slot = NULL
WHERE d.id = ANY (ARRAY(SELECT l.id FROM locked AS l));

-- name: jobs_start
-- Gives the dispatch $4 of delivery $3, of job $5, to worker $2, and returns it as a task; with $6
-- also when that worker has started it already. With $7 it skips a locked row. No row: see
-- jobs_get. Primary key.
-- Only here: works on sets; SQLite goes row by row.
WITH started AS (
  UPDATE {schema}{prefix}outbox_deliveries AS d
  SET worker = $2::uuid
  FROM (
    SELECT coalesce($1::timestamptz, clock_timestamp()) AS now, 'dispatched' AS status
    OFFSET 0) AS c
  WHERE d.id = $3::uuid
    AND d.status = c.status
    AND d.dispatch_id = $4::uuid
    AND d.job = $5::text
    AND (d.worker IS NULL OR ($6::boolean AND d.worker = $2::uuid))
    AND (NOT $7::boolean OR {{row_is_free}})
    AND EXISTS (
      SELECT 1
      FROM {schema}{prefix}outbox_workers AS w
      WHERE w.id = $2::uuid
        AND w.state IN ('running', 'quiet', 'stopping'))
  RETURNING {{job_columns}}, c.now, d.delivery_timeout_at, d.checkpoint)
SELECT {{task_columns}}
FROM started AS d
  {{join_event}};

-- name: jobs_get
-- What became of these deliveries: who has what. Primary key.
-- Only here: works on sets; SQLite goes row by row.
SELECT d.id, d.status, d.dispatch_id, d.job, d.worker, d.result,
  d.cancel_requested_at IS NOT NULL AS cancel_requested
FROM {schema}{prefix}outbox_deliveries AS d
WHERE d.id = ANY ($1::uuid[]);

-- name: jobs_record
-- Ends the dispatches that are still running, and no others (compare-and-set): returns those.
-- Pending again, a row keeps its dispatch and its result, so that the same end told twice is known;
-- one that a person wants cancelled does not become pending. With $14 it skips locked rows.
-- A negative delay keeps the due time. $13 ends only a job that no worker has started. The arrays are
-- read in place, because unnest in FROM would build a table for each.
-- Locking first costs a tenth more, and is left out for a row that only its own, committed writer has
-- ever locked. The caller handles a lock that is taken in between. Primary key.
-- Only here: works on sets; SQLite goes row by row.
UPDATE {schema}{prefix}outbox_deliveries AS d
SET status = n.status,
  attempts = ($5::integer[])[n.place],
  deaths = ($6::integer[])[n.place],
  snoozes = ($7::integer[])[n.place],
  interruptions = ($8::integer[])[n.place],
  available_at = CASE
    WHEN n.status = 'pending' AND ($9::bigint[])[n.place] >= 0
      THEN n.now + ($9::bigint[])[n.place] * interval '1 ms'
    ELSE d.available_at
  END,
  dispatched_at = CASE WHEN n.status <> 'pending' THEN d.dispatched_at END,
  delivery_timeout_at = NULL,
  finished_at = CASE WHEN n.status <> 'pending' THEN n.now END,
  worker = CASE WHEN n.status <> 'pending' THEN d.worker END,
  serial_slot = NULL,
  failure_code = n.failure_code,
  failure_detail = n.failure_detail,
  result = n.result
FROM (
  SELECT generate_series(1, cardinality($2::uuid[])) AS place,
    unnest($4::text[]) AS status, unnest($10::text[]) AS failure_code,
    unnest($11::text[]) AS failure_detail, unnest($12::text[]) AS result,
    (SELECT coalesce($1::timestamptz, clock_timestamp())) AS now) AS n
WHERE d.id = ANY (ARRAY[($2::uuid[])[n.place]])
  AND d.status IS NOT DISTINCT FROM 'dispatched'
  AND d.dispatch_id IS NOT DISTINCT FROM ($3::uuid[])[n.place]
  AND (d.worker IS NULL OR NOT ($13::boolean[])[n.place])
  AND (d.cancel_requested_at IS NULL OR n.status <> 'pending')
  AND (NOT $14::boolean OR d.xmax = '0' OR d.xmax = d.xmin OR {{row_is_free}})
RETURNING d.dispatch_id;

-- name: jobs_release_unique_keys
-- A job of $1 that its dispatch $2 has made a halting dead letter gives up its unique key. If
-- jobs_record named that column, a trigger would check every job. Primary key.
-- Only here: the other stores do this in jobs_record.
UPDATE {schema}{prefix}outbox_deliveries AS d
SET unique_key = NULL
FROM unnest($1::uuid[], $2::uuid[]) AS n (id, dispatch_id)
WHERE d.id = ANY (ARRAY[n.id])
  AND d.dispatch_id IS NOT DISTINCT FROM n.dispatch_id
  AND d.status IS NOT DISTINCT FROM 'failed'
  AND d.on_failed = 'halt'
  AND num_nulls(d.serial_key, d.unique_key) = 0;

-- name: jobs_keep_results
-- Stores the results $3 of those jobs $1 that their dispatch $2 has completed. It follows jobs_record
-- in its transaction. Primary key.
INSERT INTO {schema}{prefix}outbox_job_results (delivery_id, result)
SELECT n.id, n.result
FROM unnest($1::uuid[], $2::uuid[], $3::text[]) AS n (id, dispatch_id, result)
WHERE (
  SELECT d.dispatch_id = n.dispatch_id AND d.status = 'completed'
  FROM {schema}{prefix}outbox_deliveries AS d
  WHERE d.id = n.id)
ON CONFLICT DO NOTHING;

-- name: queues_return_token
-- Gives back a token for each of the jobs $1, which were fetched and have not started. The queues are
-- locked in the order of a fetch. Primary keys.
WITH returned AS MATERIALIZED (
  SELECT q.queue, r.jobs
  FROM (
    SELECT d.queue, count(*) AS jobs
    FROM {schema}{prefix}outbox_deliveries AS d
    WHERE d.id = ANY ($1::uuid[])
    GROUP BY d.queue) AS r
    INNER JOIN {schema}{prefix}outbox_queues AS q ON q.queue = r.queue
  WHERE q.rate_limit IS NOT NULL
  ORDER BY q.queue
  FOR NO KEY UPDATE OF q)
UPDATE {schema}{prefix}outbox_queues AS q
SET tokens = least(q.tokens + r.jobs, q.rate_limit)
FROM returned AS r
WHERE q.queue = r.queue;

-- name: jobs_keep_failures
-- Joins failures to the histories of their jobs, of which the latest $8 stay. $2 delivery, $3
-- dispatch, $4 attempt, $5 code, $6 detail, $7 worker of each. In the transaction in which jobs_record
-- has applied these ends, and these only. Primary key.
WITH kept AS (
  INSERT INTO {schema}{prefix}outbox_job_failures (
    delivery_id, dispatch_id, attempt, failed_at, code, detail, worker)
  SELECT n.delivery_id, n.dispatch_id, n.attempt, c.now, n.code, n.detail, n.worker
  FROM unnest($2::uuid[], $3::uuid[], $4::integer[], $5::text[], $6::text[], $7::uuid[]) AS n (
      delivery_id, dispatch_id, attempt, code, detail, worker)
    CROSS JOIN (SELECT coalesce($1::timestamptz, clock_timestamp()) AS now) AS c
  RETURNING delivery_id, attempt)
DELETE FROM {schema}{prefix}outbox_job_failures AS f
USING kept AS k
WHERE f.delivery_id = ANY (ARRAY[k.delivery_id])
  AND f.attempt <= k.attempt - $8::integer;

-- name: jobs_keep_errors
-- The texts of failures that jobs_keep_failures has just stored. $1 delivery, $2 dispatch, $3 type,
-- $4 message, $5 stack of each. Primary key.
INSERT INTO {schema}{prefix}outbox_job_errors (delivery_id, dispatch_id, type, message, stack)
SELECT n.delivery_id, n.dispatch_id, n.type, n.message, n.stack
FROM unnest($1::uuid[], $2::uuid[], $3::text[], $4::text[], $5::text[]) AS n (
  delivery_id, dispatch_id, type, message, stack);

-- name: jobs_tell_unordered
-- Events of hooks take no lock of their aggregate in this transaction: an application that holds it
-- would keep the ends of all jobs of a worker from being recorded. No table.
-- Only here: SQLite has one writer at a time.
SELECT set_config('postrider.ordering', 'off', true);

-- name: jobs_touch
-- Writes what a running attempt says, while it is current. An extension counts from now, ends at the
-- route's limit and takes no time away. $2 delivery, $3 dispatch, $4 extension in milliseconds, $5
-- percent, $6 note, $7 checkpoint; null leaves as it is. With $8 it skips a locked row. Primary key.
-- Only here: works on sets; SQLite goes row by row.
UPDATE {schema}{prefix}outbox_deliveries AS d
SET delivery_timeout_at = {{extended_deadline}},
  percent = coalesce($5::integer, d.percent),
  note = coalesce($6::text, d.note),
  checkpoint = coalesce($7::bytea, d.checkpoint)
FROM (
    SELECT coalesce($1::timestamptz, clock_timestamp()) AS now, 'dispatched' AS status
    OFFSET 0) AS c
WHERE d.id = $2::uuid
  AND d.status = c.status
  AND d.dispatch_id = $3::uuid
  AND (NOT $8::boolean OR {{row_is_free}})
RETURNING d.cancel_requested_at IS NOT NULL AS cancel_requested, d.delivery_timeout_at, c.now;

-- name: jobs_attempt
-- The same answer for an attempt that only asks, or whose row is locked.
-- Only here: works on sets; SQLite goes row by row.
SELECT d.cancel_requested_at IS NOT NULL AS cancel_requested, {{extended_deadline}}, c.now
FROM {schema}{prefix}outbox_deliveries AS d
  CROSS JOIN (
    SELECT coalesce($1::timestamptz, clock_timestamp()) AS now, 'dispatched' AS status
    OFFSET 0) AS c
WHERE d.id = $2::uuid
  AND d.status = c.status
  AND d.dispatch_id = $3::uuid;

-- name: jobs_lost
-- Attempts that nobody will end, $2 at most: of dead workers, then overdue ones. `holders` jumps
-- from worker to worker in outbox_deliveries_running_idx, so that those that live cost one probe each,
-- however many jobs they run. Overdue ones: outbox_deliveries_running_idx. $3 and $4 are the cutoffs
-- of deadline and dispatch, or null. See worker_version.hpp for workers that wait for a lock.
-- Only here: works on sets; SQLite goes row by row.
WITH RECURSIVE clock AS MATERIALIZED (
  SELECT coalesce($1::timestamptz, clock_timestamp()) AS now),
holders AS (
  (
    SELECT d.worker
    FROM {schema}{prefix}outbox_deliveries AS d
    WHERE d.worker IS NOT NULL
      AND d.delivery_timeout_at IS NOT NULL
    ORDER BY d.worker
    LIMIT 1)
  UNION ALL
  SELECT n.worker
  FROM holders AS h
    CROSS JOIN LATERAL (
      SELECT d.worker
      FROM {schema}{prefix}outbox_deliveries AS d
      WHERE d.worker > h.worker
        AND d.delivery_timeout_at IS NOT NULL
      ORDER BY d.worker
      LIMIT 1) AS n),
gone AS MATERIALIZED (
  SELECT h.worker
  FROM holders AS h
  WHERE NOT EXISTS (
    SELECT 1
    FROM {schema}{prefix}outbox_workers AS w
    WHERE w.id = h.worker
      AND w.state <> 'dead')),
orphans AS MATERIALIZED (
  SELECT j.id
  FROM gone AS g
    CROSS JOIN LATERAL (
      SELECT d.id
      FROM {schema}{prefix}outbox_deliveries AS d
      WHERE d.worker = g.worker
        AND d.delivery_timeout_at IS NOT NULL
      LIMIT $2::bigint) AS j
  LIMIT $2::bigint),
overdue AS MATERIALIZED (
  SELECT d.id
  FROM {schema}{prefix}outbox_deliveries AS d
  WHERE d.status = 'dispatched'
    AND d.delivery_timeout_at <= (SELECT least(c.now, $3::timestamptz) FROM clock AS c)
    AND d.kind = 'job'
    AND (d.worker IS NULL OR d.dispatched_at >= coalesce($4::timestamptz, '-infinity'))
    AND (d.worker IS NULL OR d.worker NOT IN (SELECT g.worker FROM gone AS g))
    AND NOT EXISTS (
      SELECT 1
      FROM {schema}{prefix}outbox_workers AS w
      WHERE w.id = d.worker
        AND w.state IN ('running', 'quiet', 'stopping')
        AND w.version LIKE '%+locked%'
      OFFSET 0)
  ORDER BY d.delivery_timeout_at
  LIMIT $2::bigint),
lost AS MATERIALIZED (
  SELECT l.id, l.worker_died
  FROM (
    SELECT o.id, true AS worker_died
    FROM orphans AS o
    UNION ALL
    SELECT v.id, false AS worker_died
    FROM overdue AS v) AS l
  LIMIT $2::bigint)
SELECT
  {{job_columns}},
  d.worker, l.worker_died, e.type, e.aggregate_type, e.aggregate_id, e.headers
FROM lost AS l
  INNER JOIN {schema}{prefix}outbox_deliveries AS d ON d.id = ANY (ARRAY[l.id])
  {{join_event}}
ORDER BY l.worker_died DESC, d.delivery_timeout_at, d.id;

-- name: jobs_need_reaper
-- The columns of jobs_server_clock, and whether a job is running, a job expires within ten seconds,
-- or a worker has been silent since $1. Indexes: outbox_deliveries_running_idx,
-- outbox_jobs_expiry_idx and outbox_workers_alive_idx.
-- Only here: the other databases have no notifications, so they are polled anyway.
SELECT
  clock_timestamp() AS now,
  pg_postmaster_start_time() AS started_at,
  coalesce(
    (
      SELECT true
      FROM {schema}{prefix}outbox_deliveries AS d
      WHERE d.status = 'dispatched'
        AND d.delivery_timeout_at <= 'infinity'
      ORDER BY d.delivery_timeout_at DESC
      LIMIT 1),
    (
      SELECT true
      FROM {schema}{prefix}outbox_deliveries AS d
      WHERE d.status = 'pending'
        AND d.expires_at <= now() + interval '10 s'
      ORDER BY d.expires_at
      LIMIT 1),
    EXISTS (
      SELECT 1
      FROM {schema}{prefix}outbox_workers AS w
      WHERE w.state IN ('running', 'quiet', 'stopping')
        AND w.last_seen_at <= $1::timestamptz)) AS needed;

-- name: jobs_server_clock
-- The time, and when the server started unless the time $1 is given. No table.
-- Only here: the other stores read their clock for every transaction.
SELECT
  coalesce($1::timestamptz, clock_timestamp()) AS now,
  CASE WHEN $1::timestamptz IS NULL THEN pg_postmaster_start_time() END AS started_at;

-- name: jobs_channel
-- On which channel the triggers tell of jobs; NOTIFY takes names of 63 bytes at most. No table.
-- Only here: SQLite tells by the file.
SELECT 'postrider_jobs_' || md5(n.nspname || '.' || c.relname) AS channel
FROM pg_class AS c
  INNER JOIN pg_namespace AS n ON n.oid = c.relnamespace
WHERE c.oid = '{schema}{prefix}outbox_deliveries'::regclass;

-- name: workers_beat
-- Registers worker $2, or says that it lives. Returns its attempts, or one row without any. `known`
-- is false if it has been declared dead, or had signed off. Primary key; outbox_deliveries_running_idx.
WITH beaten AS (
  INSERT INTO {schema}{prefix}outbox_workers AS w (
    id, name, host, pid, version, queues, state, started_at, last_seen_at)
  SELECT $2::uuid, $3::text, $4::text, $5::bigint, $6::text, to_json($7::text[])::text, $8::text,
    c.now, c.now
  FROM (SELECT coalesce($1::timestamptz, clock_timestamp()) AS now OFFSET 0) AS c
  ON CONFLICT (id) DO UPDATE
  SET version = excluded.version,
    queues = excluded.queues,
    state = excluded.state,
    last_seen_at = greatest(w.last_seen_at, excluded.last_seen_at)
  WHERE w.state IN ('running', 'quiet', 'stopping')
    OR (w.state = 'stopped' AND excluded.state = 'stopped')
  RETURNING w.id)
SELECT d.dispatch_id, d.cancel_requested_at IS NOT NULL AS cancel_requested, b.known
FROM (SELECT count(*) > 0 AS known FROM beaten) AS b
  LEFT JOIN {schema}{prefix}outbox_deliveries AS d
    ON d.worker = $2::uuid AND d.delivery_timeout_at IS NOT NULL;

-- name: workers_live
-- A row if worker $1 may run jobs. Primary key.
-- Only here: the other stores ask this before each start.
SELECT 1
FROM {schema}{prefix}outbox_workers AS w
WHERE w.id = $1::uuid
  AND w.state IN ('running', 'quiet', 'stopping');

-- name: jobs_running
-- Those of the dispatches $2 that worker $1 has, with the columns of jobs_lost. Index:
-- outbox_deliveries_running_idx.
SELECT
  {{job_columns}},
  d.worker, false AS worker_died, e.type, e.aggregate_type, e.aggregate_id, e.headers
FROM {schema}{prefix}outbox_deliveries AS d
  {{join_event}}
WHERE d.worker = $1::uuid
  AND d.delivery_timeout_at IS NOT NULL
  AND d.dispatch_id = ANY ($2::uuid[]);

-- name: workers_declare_dead
-- This start of a worker is gone. Primary key.
UPDATE {schema}{prefix}outbox_workers
SET state = 'dead'
WHERE id = $1::uuid
  AND state IN ('running', 'quiet', 'stopping')
RETURNING id;

-- name: workers_expire
-- Declares workers dead that said nothing for $2 milliseconds, and since the cutoff $3 if it is not
-- null. Index: outbox_workers_alive_idx.
UPDATE {schema}{prefix}outbox_workers AS w
SET state = 'dead'
FROM (SELECT coalesce($1::timestamptz, clock_timestamp()) AS now OFFSET 0) AS c
WHERE w.state IN ('running', 'quiet', 'stopping')
  AND w.last_seen_at <= least(c.now - $2::bigint * interval '1 ms', $3::timestamptz)
RETURNING w.id;

-- name: workers_on_host
-- Workers on host $1 that have not ended, one row for each of their queues, in order. Index:
-- outbox_workers_alive_idx, all of it.
SELECT w.id, w.name, w.host, w.pid, w.version, w.state, q.queue
FROM {schema}{prefix}outbox_workers AS w
  LEFT JOIN LATERAL json_array_elements_text(w.queues::json) WITH ORDINALITY AS q (queue, place)
    ON true
WHERE w.state IN ('running', 'quiet', 'stopping')
  AND w.host = $1::text
ORDER BY w.started_at, w.id, q.place;
