-- What several statements of job_fetch.sql and jobs.sql are built from. The build puts each piece in
-- the place of its name, as cmake/embed_sql_script.cmake describes.

-- piece: job_columns
-- A job `d`, in the order of `read_job_columns`. On a database that lacks the column expires_at,
-- that name means the column of `absent`.
d.id, d.event_seq, d.event_id, d.route, d.job, d.queue, d.attempts, d.retry_delays,
d.timeout_ms, d.timeout_limit_ms, d.on_worker_death, d.max_deaths, d.deaths, d.snoozes,
d.interruptions, d.cancel_requested_at IS NOT NULL AS cancel_requested, d.hooks, d.dispatch_id,
d.failure_code, d.serial_key IS NOT NULL AS has_serial_key,
CASE WHEN d.generation > 1 THEN (
  SELECT g.id
  FROM {schema}{prefix}outbox_deliveries AS g
  WHERE g.event_seq = d.event_seq AND g.route = d.route AND g.generation = 1) END AS first_id, (
  SELECT j.expires_at
  FROM (SELECT NULL::timestamptz AS expires_at) AS absent,
    LATERAL (SELECT expires_at FROM (SELECT d.*) AS own) AS j) AS expires_at

-- piece: task_columns
-- A task `t` and its event `e`, in the order of `read_task`.
t.id, t.event_seq, t.event_id, t.route, t.job, t.queue, t.attempts, t.retry_delays,
t.timeout_ms, t.timeout_limit_ms, t.on_worker_death, t.max_deaths, t.deaths, t.snoozes,
t.interruptions, t.cancel_requested, t.hooks, t.dispatch_id, t.failure_code, t.has_serial_key,
t.first_id, t.expires_at, t.now, t.delivery_timeout_at,
t.checkpoint, e.seq, e.id AS event_uuid, e.aggregate_type, e.aggregate_id, e.aggregate_version,
e.type, e.payload, e.payload_bytes, e.content_type, e.headers, e.created_at, e.available_at, e.slot

-- piece: join_event job
-- The event `e` of this job, or nulls if it is gone.
LEFT JOIN LATERAL (
  SELECT e.* FROM {schema}{prefix}outbox_events AS e WHERE e.seq = {{job}}.event_seq
  OFFSET 0) AS e ON e.id = {{job}}.event_id

-- piece: event_bytes job
-- octet_length does not read a toasted value.
SELECT coalesce(octet_length(e.payload), octet_length(e.payload_bytes), 0)
  + coalesce(octet_length(e.headers), 0)
FROM {schema}{prefix}outbox_events AS e
WHERE e.seq = {{job}}.event_seq

-- piece: now
coalesce($now, clock_timestamp())

-- piece: row_is_free
-- Locks the job `d`, unless another transaction has locked it.
EXISTS (
  SELECT 1
  FROM {schema}{prefix}outbox_deliveries AS l
  WHERE l.id = d.id
  FOR NO KEY UPDATE SKIP LOCKED)

-- piece: extended_deadline
-- The deadline of the job `d` after an extension of $4 milliseconds, which may be null.
greatest(
  d.delivery_timeout_at,
  least(
    c.now + $4::bigint * interval '1 ms',
    CASE
      WHEN $4::bigint IS NOT NULL THEN d.dispatched_at + d.timeout_limit_ms * interval '1 ms'
    END))

-- piece: pending transport
d.status = 'pending' AND d.transport = {{transport}}

-- piece: not_paused job alias
NOT EXISTS (
  SELECT 1
  FROM {schema}{prefix}outbox_queues AS {{alias}}
  WHERE {{alias}}.queue = {{job}}.queue
    AND {{alias}}.paused_at IS NOT NULL)

-- piece: first_of_route
-- The first due job of the route `a` from its lane `g` on whose queue is not paused. If the last due
-- job is paused too, the route has hardly any other queue, and the search ends early.
SELECT f.queue, f.available_at, f.id
FROM (
  SELECT d.queue, d.available_at, d.id
  FROM {schema}{prefix}outbox_deliveries AS d
  WHERE d.route = a.route
    AND {{pending 'broker'}}
    AND d.available_at <= c.now
    AND (d.available_at, d.id) >= (
      coalesce(g.available_at, '-infinity'),
      coalesce(g.id, '00000000-0000-0000-0000-000000000000'))
  ORDER BY d.available_at, d.id
  LIMIT (
    SELECT 64
    FROM {schema}{prefix}outbox_queues AS q
    WHERE q.paused_at IS NOT NULL
      AND q.queue = (
        SELECT d.queue
        FROM {schema}{prefix}outbox_deliveries AS d
        WHERE d.route = a.route
          AND {{pending 'broker'}}
          AND d.available_at <= c.now
          AND (d.available_at, d.id) >= (
            coalesce(g.available_at, '-infinity'),
            coalesce(g.id, '00000000-0000-0000-0000-000000000000'))
        ORDER BY d.available_at DESC, d.id DESC
        LIMIT 1))) AS f
WHERE (SELECT q.paused_at FROM {schema}{prefix}outbox_queues AS q WHERE q.queue = f.queue) IS NULL
ORDER BY f.available_at, f.id
LIMIT 1

-- piece: lane_parameters
-- A lane is a queue and a priority, or a broker route. If these arrays are not empty, they list the
-- lanes that have due jobs and where each begins, and the statement reads nothing before these
-- positions. See postgres_job_positions.hpp.
lane_names text[], lane_priorities integer[], lane_times timestamptz[], lane_ids uuid[]

-- piece: join_lanes name
LEFT JOIN unnest($lane_names, $lane_priorities, $lane_times, $lane_ids) AS g (
  name, priority, available_at, id) ON g.name = {{name}}

-- piece: pending_in_queue
-- The pending jobs `d` of the queue `a`, from the start of its lane `g` if it has one.
FROM {schema}{prefix}outbox_deliveries AS d
WHERE d.queue = a.queue
  AND {{pending 'database'}}
  AND (d.priority, d.available_at, d.id) >= (
    coalesce(g.priority, -100), coalesce(g.available_at, '-infinity'),
    coalesce(g.id, '00000000-0000-0000-0000-000000000000'))
  AND d.priority <= coalesce(g.priority, 100)

-- piece: pending_in_later_priorities
-- The pending jobs `d` of the lanes that follow lane `l` in its queue.
FROM {schema}{prefix}outbox_deliveries AS d
WHERE d.queue = l.queue
  AND d.priority > l.priority
  AND {{pending 'database'}}

-- piece: holders job
-- The jobs `u` that hold a slot of this job's serial key. Index: outbox_jobs_serial_slot_key.
FROM {schema}{prefix}outbox_deliveries AS u
WHERE u.queue = {{job}}.queue
  AND u.serial_key = {{job}}.serial_key
  AND u.serial_slot IS NOT NULL

-- piece: open_of_key job
-- The open jobs `h` of this job's serial key, in order. With `=` in place of BETWEEN, the planner
-- walks an index of event_seq when one key has most of the rows. Index: outbox_jobs_serial_idx.
FROM {schema}{prefix}outbox_deliveries AS h
WHERE h.queue = {{job}}.queue
  AND h.serial_key BETWEEN {{job}}.serial_key AND {{job}}.serial_key
  AND h.status IN ('pending', 'dispatched')
ORDER BY h.serial_key, h.event_seq, h.id

-- piece: count_ahead job
-- How many open jobs of its serial key stand before this job, counted up to its limit.
SELECT count(*)
FROM (SELECT h.event_seq, h.id {{open_of_key {{job}}}} LIMIT {{job}}.serial_limit) AS h
WHERE (h.event_seq, h.id) < ({{job}}.event_seq, {{job}}.id)

-- piece: tokens
-- What the token bucket of the queue `q` holds at `c.now`.
least(
  q.rate_limit,
  CASE
    WHEN q.refilled_at IS NULL THEN q.rate_limit
    ELSE q.tokens
      + greatest(date_part('epoch', c.now - q.refilled_at), 0) * 1000 * q.rate_limit
        / q.rate_period_ms
  END)::double precision

-- piece: next_token_at
q.refilled_at + greatest(1 - q.tokens, 0) * q.rate_period_ms / q.rate_limit * interval '1 ms'

-- piece: charged
-- Takes a token from `buckets` for each job in `taken`.
charged AS (
  UPDATE {schema}{prefix}outbox_queues AS q
  SET tokens = b.tokens - t.jobs,
    refilled_at = c.now
  FROM buckets AS b
    INNER JOIN (
      SELECT taken.queue, count(*) AS jobs
      FROM taken
      GROUP BY taken.queue) AS t ON t.queue = b.queue
    CROSS JOIN clock AS c
  WHERE q.queue = b.queue)

-- piece: backlog_parameters
-- Where the known backlog of each lane ends, how many blocked jobs a fetch steps over behind it and
-- in other lanes, and the backlog's serial keys. See postgres_job_backlogs.hpp.
skip_names text[], skip_priorities integer[], skip_times timestamptz[], skip_ids uuid[],
skip_max_passed bigint[], max_passed bigint,
key_queues text[], key_names text[], key_limits bigint[]

-- piece: skipped_and_fronts transport
-- `skipped` has the end of each known backlog, and `fronts` the only jobs of its keys that may run.
skipped AS MATERIALIZED (
  SELECT s.name, s.priority, s.available_at, s.id, s.max_passed
  FROM unnest($skip_names, $skip_priorities, $skip_times, $skip_ids, $skip_max_passed) AS s (
    name, priority, available_at, id, max_passed)),
fronts AS MATERIALIZED (
  SELECT f.id, f.status, f.transport, f.queue, f.route, f.priority, f.available_at
  FROM unnest($key_queues, $key_names, $key_limits) AS k (queue, serial_key, serial_limit)
    CROSS JOIN LATERAL (
      SELECT
        h.*,
        row_number() OVER (ORDER BY h.event_seq, h.id) AS nth,
        (SELECT count(*) {{holders k}}) AS running
      FROM (
        SELECT
          h.id, h.event_seq, h.status, h.transport, h.queue, h.route, h.priority, h.available_at,
          h.serial_limit
        {{open_of_key k}}
        LIMIT k.serial_limit) AS h) AS f
  WHERE f.status = 'pending'
    AND f.transport = {{transport}}
    AND f.available_at <= (SELECT c.now FROM clock AS c)
    AND f.nth <= f.serial_limit
    AND f.running < f.serial_limit)

-- piece: candidate_columns
d.id, d.queue, d.serial_key, d.serial_limit, d.event_seq,
octet_length(d.checkpoint) AS checkpoint_bytes

-- piece: admission_columns
-- What decides whether the job `d` may run, and what lock_front compares.
d.id, d.status, d.transport, d.available_at, d.queue, d.serial_key, d.serial_limit, d.event_seq

-- piece: max_passed name priority
coalesce(
  (SELECT s.max_passed FROM skipped AS s WHERE s.name = {{name}} AND s.priority = {{priority}}),
  $max_passed)

-- piece: lock_front
-- Locks the job `f`, unless it has changed or somebody else has it.
SELECT {{candidate_columns}}
FROM {schema}{prefix}outbox_deliveries AS d
WHERE d.id = f.id
  AND (d.status, d.transport, d.available_at, d.queue) IS NOT DISTINCT FROM
    (f.status, f.transport, f.available_at, f.queue)
FOR NO KEY UPDATE OF d SKIP LOCKED

-- piece: fitting
-- The jobs of `picked` up to the one that reaches the byte limit (0: none).
fitting AS MATERIALIZED (
  SELECT b.id, b.queue, b.serial_key, b.serial_limit, b.event_seq, b.place
  FROM (
    SELECT
      p.*,
      sum(
        coalesce(p.checkpoint_bytes, 0) + ({{event_bytes p}}))
        OVER (ORDER BY p.place ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING) AS bytes_before
    FROM picked AS p) AS b
  WHERE $max_bytes = 0
    OR coalesce(b.bytes_before, 0) < $max_bytes)

-- piece: slotted jobs
-- Gives a free slot of its key to each of these jobs that has a serial key, while there are any.
free_slots AS MATERIALIZED (
  SELECT
    k.queue,
    k.serial_key,
    ARRAY(
      SELECT n.slot
      FROM generate_series(0, k.serial_limit - 1) AS n (slot)
      EXCEPT
      SELECT u.serial_slot
      {{holders k}}
      ORDER BY slot
      LIMIT k.jobs) AS slots
  FROM (
    SELECT p.queue, p.serial_key, max(p.serial_limit) AS serial_limit, count(*) AS jobs
    FROM {{jobs}} AS p
    WHERE p.serial_key IS NOT NULL
    GROUP BY p.queue, p.serial_key) AS k),
slotted AS MATERIALIZED (
  SELECT n.id, n.place, n.serial_key IS NOT NULL AS serial, f.slots[n.nth] AS slot
  FROM (
    SELECT
      p.*,
      row_number() OVER (
        PARTITION BY p.queue, p.serial_key
        ORDER BY p.event_seq, p.id) AS nth
    FROM {{jobs}} AS p) AS n
    LEFT JOIN free_slots AS f ON f.queue = n.queue
      AND f.serial_key = n.serial_key
      AND f.slots[n.nth] < n.serial_limit)

-- piece: select_tasks
-- The jobs in `taken` as tasks, in order, and whether the byte limit left any behind.
SELECT
  {{task_columns}},
  t.serial, (SELECT count(*) FROM fitting) < (SELECT count(*) FROM picked) AS cut
FROM taken AS t
  {{join_event t}}
ORDER BY t.place
