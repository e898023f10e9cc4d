-- Fetching jobs for a worker, and handing them to a broker. The shared pieces are in job_pieces.sql,
-- and the rules at the top of jobs.sql apply here too.

-- name: jobs_take
-- Dispatches due jobs to a worker and returns them as tasks, in order: up to its share of each queue,
-- and $max_jobs altogether. The caller makes the dispatch ids, so that it knows them when the answer
-- to COMMIT is lost (jobs_taken). Two workers with old snapshots may want one serial slot. The unique
-- index then ends one of them, and its caller fetches again (see jobs_take_turns).
-- Index: outbox_jobs_take_idx, which has a queue's pending jobs by priority and due time.
-- Only here: works on sets; SQLite goes row by row.
PARAMETERS ({{take_parameters}}, {{lane_parameters}})
{{take_statement take_from_lane}};

-- piece: take_parameters
now timestamptz, worker uuid, queues text[], shares bigint[], ageing_ms bigint, max_jobs bigint,
dispatch_ids uuid[], max_bytes bigint, {{backlog_parameters}}

-- piece: take_statement source
-- `source` is the piece that gives the jobs of one lane.
WITH RECURSIVE clock AS MATERIALIZED (SELECT {{now}} AS now),
{{take_asked}},
{{take_full_keys}},
{{take_lanes}},
{{take_wide_keys}},
{{skipped_and_fronts 'database'}},
{{take_picked {{source}}}},
{{fitting}},
{{slotted fitting}},
taken AS (
  UPDATE {schema}{prefix}outbox_deliveries AS d
  SET status = 'dispatched',
    dispatch_id = ($dispatch_ids)[s.place],
    dispatched_at = c.now,
    delivery_timeout_at = c.now + d.timeout_ms * interval '1 ms',
    worker = $worker,
    serial_slot = s.slot,
    deaths = d.deaths + 1,
    result = NULL
  FROM slotted AS s
    CROSS JOIN clock AS c
  WHERE d.id = ANY (ARRAY[s.id])
    AND (s.slot IS NOT NULL OR NOT s.serial)
  RETURNING {{job_columns}}, c.now, d.delivery_timeout_at, d.checkpoint, s.place, s.serial),
{{charged}}
{{select_tasks}}

-- piece: take_asked
-- How many jobs each queue may give: none if it is paused or the worker is dead, and no more than it
-- has tokens. Workers of a queue with a rate wait for each other at the bucket, not at the jobs.
taker AS MATERIALIZED (
  SELECT w.id
  FROM {schema}{prefix}outbox_workers AS w
  WHERE w.id = $worker
    AND w.state IN ('running', 'quiet', 'stopping')),
buckets AS MATERIALIZED (
  SELECT
    q.queue,
    {{tokens}} AS tokens
  FROM {schema}{prefix}outbox_queues AS q
    CROSS JOIN clock AS c
  WHERE q.queue = ANY ($queues)
    AND q.rate_limit IS NOT NULL
    AND q.paused_at IS NULL
    AND EXISTS (SELECT 1 FROM taker)
  ORDER BY q.queue
  FOR NO KEY UPDATE OF q),
asked AS MATERIALIZED (
  -- A token that lacks a billionth by rounding is one.
  SELECT
    a.queue,
    least(a.at_most, floor(b.tokens + 1e-9))::bigint AS at_most,
    a.place
  FROM unnest($queues, $shares) WITH ORDINALITY AS a (queue, at_most, place)
    LEFT JOIN buckets AS b ON b.queue = a.queue
  WHERE EXISTS (SELECT 1 FROM taker)
    AND {{not_paused a q}})

-- piece: take_lanes
-- The first pending job of each priority. It jumps from one priority to the next, so what is delayed
-- in one costs one probe.
lanes AS (
  SELECT a.queue, h.priority, h.available_at, h.id, h.serial_key, h.serial_limit
  FROM asked AS a
    {{join_lanes a.queue}}
    CROSS JOIN LATERAL (
      SELECT d.priority, d.available_at, d.id, d.serial_key, d.serial_limit
      {{pending_in_queue}}
      ORDER BY d.priority, d.available_at, d.id
      LIMIT 1) AS h
  WHERE a.at_most > 0
  UNION ALL
  SELECT l.queue, h.priority, h.available_at, h.id, h.serial_key, h.serial_limit
  FROM lanes AS l
    CROSS JOIN LATERAL (
      SELECT d.priority, d.available_at, d.id, d.serial_key, d.serial_limit
      {{pending_in_later_priorities}}
      ORDER BY d.priority, d.available_at, d.id
      LIMIT 1) AS h
  WHERE cardinality($lane_names) = 0)

-- piece: take_full_keys
-- The serial keys whose slots are all taken. With lanes, `running` stays empty, and each job counts
-- the slots of its key.
running AS MATERIALIZED (
  SELECT
    u.queue,
    u.serial_key,
    u.serial_limit,
    sum(count(*)) OVER (PARTITION BY u.queue, u.serial_key) AS jobs_of_key
  FROM {schema}{prefix}outbox_deliveries AS u
  WHERE u.queue = ANY ($queues)
    AND u.serial_slot IS NOT NULL
    AND cardinality($lane_names) = 0
  GROUP BY u.queue, u.serial_key, u.serial_limit),
full_keys AS MATERIALIZED (
  SELECT r.queue, r.serial_key, r.serial_limit
  FROM running AS r
  WHERE r.jobs_of_key >= r.serial_limit)

-- piece: take_wide_keys
-- For keys with a limit above 1 of which something runs or stands in front: the last job that may
-- run. It is found once, because counting what stands before each job would cost the limit each time.
wide_keys AS MATERIALIZED (
  SELECT
    k.queue,
    k.serial_key,
    k.serial_limit,
    coalesce(f.event_seq, 9223372036854775807) AS event_seq,
    coalesce(f.id, 'ffffffff-ffff-ffff-ffff-ffffffffffff') AS id
  FROM (
    SELECT r.queue, r.serial_key, r.serial_limit
    FROM running AS r
    WHERE r.serial_limit > 1
    UNION
    SELECT l.queue, l.serial_key, l.serial_limit
    FROM lanes AS l
    WHERE l.serial_limit > 1) AS k
    LEFT JOIN LATERAL (
      SELECT h.event_seq, h.id
      {{open_of_key k}}
      OFFSET k.serial_limit - 1
      LIMIT 1) AS f ON true)

-- piece: take_picked source
-- The jobs to dispatch, locked and numbered: queue by queue, and in each queue lane by lane.
picked AS MATERIALIZED (
  SELECT p.*, row_number() OVER () AS place
  FROM (
    SELECT t.*
    FROM (
      SELECT a.queue, a.at_most
      FROM asked AS a
      WHERE a.at_most > 0
      ORDER BY a.place) AS a
      CROSS JOIN LATERAL (
        SELECT j.*
        FROM ({{take_lanes_by_urgency}}) AS l
          CROSS JOIN LATERAL ({{{{source}}}}) AS j
        LIMIT a.at_most) AS t
    LIMIT $max_jobs) AS p
  LIMIT 1000)

-- piece: take_lanes_by_urgency
-- The lanes of queue `a` that have a due job. A job gains one priority for each $ageing_ms (0: never).
SELECT
  l.priority,
  coalesce(s.available_at, l.available_at) AS skip_at,
  coalesce(s.id, l.id) AS skip_id
FROM lanes AS l
  LEFT JOIN skipped AS s ON s.name = l.queue AND s.priority = l.priority
    AND (s.available_at, s.id) > (l.available_at, l.id)
  CROSS JOIN clock AS c
WHERE l.queue = a.queue
  AND l.available_at <= c.now
ORDER BY
  l.priority - CASE
    WHEN $ageing_ms > 0
      THEN floor(date_part('epoch', c.now - l.available_at) * 1000 / $ageing_ms)
    ELSE 0
  END,
  l.available_at,
  l.priority

-- piece: take_from_lane
-- The jobs of lane `l` that may run: those of `fronts`, and then those behind its known backlog. It
-- stops when it has enough or has read too many, and passes over jobs that another worker has locked.
SELECT x.*
FROM (
  SELECT f.*
  FROM fronts AS f
  WHERE f.queue = a.queue
    AND f.priority = l.priority
    AND (f.available_at, f.id) < (l.skip_at, l.skip_id)
  ORDER BY f.available_at, f.id) AS f
  CROSS JOIN LATERAL ({{lock_front}}) AS x
UNION ALL
SELECT x.*
FROM (
  SELECT {{admission_columns}}
  FROM (
    SELECT {{admission_columns}}
    FROM {schema}{prefix}outbox_deliveries AS d
    WHERE d.queue = a.queue
      AND d.priority = l.priority
      AND {{pending 'database'}}
      AND d.available_at <= (SELECT c.now FROM clock AS c)
      AND (d.available_at, d.id) >= (l.skip_at, l.skip_id)
    ORDER BY d.available_at, d.id
    LIMIT a.at_most + {{max_passed a.queue l.priority}}) AS d
  WHERE {{take_admits}}
  OFFSET 0) AS f
  CROSS JOIN LATERAL ({{lock_front}}) AS x

-- piece: take_admits
(d.serial_key IS NULL OR ({{take_key_admits}}))

-- piece: take_key_admits
-- A job with a serial key may run when a slot is free, and fewer open jobs than its limit stand before
-- it. Stepping over a job of a full key costs 2 us, measured. A job that waits for a delayed one of
-- its key costs a probe.
(d.queue, d.serial_key, d.serial_limit) NOT IN (
  SELECT f.queue, f.serial_key, f.serial_limit
  FROM full_keys AS f)
AND (
  cardinality($lane_names) = 0
  OR d.serial_limit > (SELECT count(*) {{holders d}}))
AND coalesce(
  (
    SELECT (d.event_seq, d.id) <= (k.event_seq, k.id)
    FROM wide_keys AS k
    WHERE k.queue = d.queue
      AND k.serial_key = d.serial_key
      AND k.serial_limit = d.serial_limit),
  ({{count_ahead d}}) < d.serial_limit)

-- name: jobs_take_simple
-- Does the work of jobs_take and jobs_next_due at about half their fixed cost, unless a queue has a
-- rate, a key or several priorities: then it takes nothing, and `simple` is false. If it takes
-- no job, it returns one row without an id. Each queue has at most one lane, whose first job has no
-- serial key. Index: outbox_jobs_take_idx. The probes read it from the end, because the entries of
-- finished jobs gather at the front.
-- Only here: works on sets; SQLite goes row by row.
PARAMETERS (
  now timestamptz, worker uuid, queues text[], shares bigint[], max_jobs bigint,
  dispatch_ids uuid[], max_bytes bigint, {{lane_parameters}})
WITH asked AS MATERIALIZED (
  SELECT a.queue, a.at_most, c.now, p.priority,
    coalesce(($lane_times)[p.lane], '-infinity') AS from_at,
    coalesce(($lane_ids)[p.lane], '00000000-0000-0000-0000-000000000000') AS from_id,
    q.rate_limit IS NULL AND (p.lane IS NOT NULL OR (
      SELECT d.priority FROM {schema}{prefix}outbox_deliveries AS d
      WHERE d.queue = a.queue AND {{pending 'database'}}
        AND d.priority < p.priority
      ORDER BY d.priority DESC LIMIT 1) IS NULL AND NOT ({{has_keys a}})) AS simple, (
      SELECT d.available_at FROM {schema}{prefix}outbox_deliveries AS d
      WHERE d.queue = a.queue AND {{pending 'database'}}
        AND d.priority = p.priority AND d.available_at > c.now
      ORDER BY d.available_at LIMIT 1) AS next_at
  FROM (SELECT {{now}} AS now OFFSET 0) AS c
    CROSS JOIN unnest($queues, $shares) WITH ORDINALITY AS a (queue, at_most, place)
    LEFT JOIN {schema}{prefix}outbox_queues AS q ON q.queue = a.queue
    CROSS JOIN LATERAL (
      SELECT array_position($lane_names, a.queue) AS lane,
        coalesce(($lane_priorities)[array_position($lane_names, a.queue)], (
          SELECT d.priority FROM {schema}{prefix}outbox_deliveries AS d
          WHERE d.queue = a.queue AND {{pending 'database'}}
          ORDER BY d.priority DESC LIMIT 1)) AS priority
      OFFSET 0) AS p
  WHERE q.paused_at IS NULL AND p.priority IS NOT NULL
  ORDER BY a.place),
picked AS MATERIALIZED (
  SELECT p.id, p.now, row_number() OVER earlier AS place, sum(p.bytes) OVER earlier AS bytes_before
  FROM (
    SELECT j.id, a.now, j.bytes
    FROM asked AS a
      CROSS JOIN LATERAL (
        SELECT d.id, coalesce(octet_length(d.checkpoint), 0) + ({{event_bytes d}}) AS bytes
        FROM {schema}{prefix}outbox_deliveries AS d
        WHERE d.queue = a.queue AND {{pending 'database'}}
          AND d.priority = a.priority AND d.available_at <= a.now AND d.serial_key IS NULL
          AND (d.available_at, d.id) >= (a.from_at, a.from_id)
        ORDER BY d.available_at, d.id LIMIT a.at_most
        FOR NO KEY UPDATE OF d SKIP LOCKED) AS j
    WHERE NOT EXISTS (SELECT FROM asked AS o WHERE NOT o.simple)
      AND EXISTS (
        SELECT FROM {schema}{prefix}outbox_workers AS w
        WHERE w.id = $worker AND w.state IN ('running', 'quiet', 'stopping'))
    LIMIT $max_jobs) AS p
  WINDOW earlier AS (ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING)
  LIMIT 1000),
taken AS (
  UPDATE {schema}{prefix}outbox_deliveries AS d
  SET status = 'dispatched', dispatch_id = ($dispatch_ids)[p.place], dispatched_at = p.now,
    delivery_timeout_at = p.now + d.timeout_ms * interval '1 ms', worker = $worker,
    deaths = d.deaths + 1, result = NULL
  FROM picked AS p
  WHERE d.id = ANY (ARRAY[p.id])
    AND ($max_bytes = 0 OR coalesce(p.bytes_before, 0) < $max_bytes)
  RETURNING {{job_columns}}, p.now, d.delivery_timeout_at, d.checkpoint, p.place)
SELECT
  {{task_columns}},
  false AS serial, (SELECT count(*) FROM taken) < (SELECT count(*) FROM picked) AS cut, a.*
FROM (
  SELECT min(a.now) AS now, min(a.next_at) AS next_at, coalesce(bool_and(a.simple), true) AS simple
  FROM asked AS a) AS a
  LEFT JOIN taken AS t ON true
  {{join_event t}}
ORDER BY t.place;

-- name: jobs_take_turns
-- Before jobs_take, in its transaction and with a snapshot of its own: where one of the queues has a
-- rate, or a key with a limit above 1 in front, takers come one after the other, until COMMIT.
-- They would want the same slots, wait for each other at the unique index and end there, or in a
-- deadlock; or wait at the bucket and then look at rows that are taken. Lock class: that of
-- outbox_lock_aggregate and 1. Index: outbox_jobs_take_idx, a probe per queue.
-- Only here: SQLite has one writer.
PARAMETERS (queues text[], {{lane_parameters}})
SELECT pg_advisory_xact_lock(
  1349743989,
  hashtext('{schema}{prefix}outbox_deliveries ' || q.queue))
FROM (
  SELECT DISTINCT a.queue
  FROM unnest($queues) AS a (queue)
    {{join_lanes a.queue}}
  WHERE (
    SELECT d.serial_limit
    {{pending_in_queue}}
    ORDER BY d.priority, d.available_at
    LIMIT 1) > 1
    OR EXISTS (
      SELECT 1
      FROM {schema}{prefix}outbox_queues AS r
      WHERE r.queue = a.queue
        AND r.rate_limit IS NOT NULL
        AND r.paused_at IS NULL)
  ORDER BY a.queue) AS q;

-- name: jobs_taken
-- What of these dispatches the worker has, as tasks: after a take of which nobody knows whether it
-- was committed. Index: outbox_jobs_worker_idx.
-- Only here: only a server can lose the answer to COMMIT.
PARAMETERS (now timestamptz, worker uuid, dispatch_ids uuid[])
SELECT
  {{job_columns}},
  c.now, d.delivery_timeout_at, d.checkpoint,
  e.seq, e.id AS event_uuid, e.aggregate_type, e.aggregate_id, e.aggregate_version, e.type,
  e.payload, e.payload_bytes, e.content_type, e.headers, e.created_at, e.available_at, e.slot
FROM {schema}{prefix}outbox_deliveries AS d
  {{join_event d}}
  CROSS JOIN (SELECT {{now}} AS now OFFSET 0) AS c
WHERE d.worker = $worker
  AND d.delivery_timeout_at IS NOT NULL
  AND d.dispatch_id = ANY ($dispatch_ids)
ORDER BY array_position($dispatch_ids, d.dispatch_id);

-- name: jobs_next_due
-- When another job of the queues becomes due after now, or a token of a queue with due jobs is
-- there, and the time now. Without lanes, also whether a queue has keys. Index:
-- outbox_jobs_take_idx, one or two probes for each priority.
-- Only here: works on sets; SQLite goes row by row.
PARAMETERS (now timestamptz, queues text[], {{lane_parameters}})
WITH RECURSIVE clock AS MATERIALIZED (SELECT {{now}} AS now),
asked AS MATERIALIZED (
  SELECT
    a.queue,
    CASE
      WHEN q.refilled_at IS NOT NULL THEN {{next_token_at}}
    END AS token_at
  FROM unnest($queues) AS a (queue)
    LEFT JOIN {schema}{prefix}outbox_queues AS q ON q.queue = a.queue
  WHERE q.paused_at IS NULL),
lanes AS (
  SELECT a.queue, a.token_at, h.priority, h.available_at
  FROM asked AS a
    {{join_lanes a.queue}}
    CROSS JOIN LATERAL (
      SELECT d.priority, d.available_at
      {{pending_in_queue}}
      ORDER BY d.priority, d.available_at
      LIMIT 1) AS h
  UNION ALL
  SELECT l.queue, l.token_at, h.priority, h.available_at
  FROM lanes AS l
    CROSS JOIN LATERAL (
      SELECT d.priority, d.available_at
      {{pending_in_later_priorities}}
      ORDER BY d.priority, d.available_at
      LIMIT 1) AS h
  WHERE cardinality($lane_names) = 0)
SELECT
  c.now,
  (
    SELECT min(
      CASE
        WHEN l.available_at > c.now THEN greatest(l.available_at, l.token_at)
        WHEN l.token_at > c.now THEN l.token_at
        ELSE (
          SELECT d.available_at
          FROM {schema}{prefix}outbox_deliveries AS d
          WHERE d.queue = l.queue
            AND d.priority = l.priority
            AND {{pending 'database'}}
            AND d.available_at > c.now
          ORDER BY d.available_at
          LIMIT 1)
      END)
    FROM lanes AS l) AS next_at,
  cardinality($lane_names) = 0
    AND EXISTS (SELECT FROM asked AS a WHERE {{has_keys a}}) AS has_keys
FROM clock AS c;

-- name: jobs_hand_out
-- Dispatches due jobs of the routes that go to a broker, and returns them as tasks: by route, due
-- time and id. Serial keys and rates as in jobs_take: a route gives no more than its queue has
-- tokens. A route has one queue unless its configuration was changed; then the queue of its first due
-- row counts (`heads`), and rows of others that have a rate of their own wait until they come first,
-- as a walk over all that a rate holds back would cost more than it finds.
-- Index: outbox_jobs_hand_out_idx.
-- Only here: works on sets; SQLite goes row by row.
PARAMETERS ({{hand_out_parameters}}, {{lane_parameters}})
{{hand_out_statement hand_out_from_route}};

-- piece: hand_out_parameters
now timestamptz, routes text[], max_jobs bigint, max_bytes bigint, {{backlog_parameters}}

-- piece: hand_out_statement source
-- `source` is the piece that gives the jobs of one route.
WITH clock AS MATERIALIZED (SELECT {{now}} AS now),
heads AS MATERIALIZED (
  SELECT a.route, a.place, h.queue, h.available_at, h.id
  FROM unnest($routes) WITH ORDINALITY AS a (route, place)
    {{join_lanes a.route}}
    CROSS JOIN clock AS c
    CROSS JOIN LATERAL (
      {{first_of_route}}) AS h),
buckets AS MATERIALIZED (
  SELECT
    q.queue,
    {{tokens}} AS tokens
  FROM {schema}{prefix}outbox_queues AS q
    CROSS JOIN clock AS c
  WHERE q.queue IN (SELECT h.queue FROM heads AS h)
    AND q.rate_limit IS NOT NULL
    AND q.paused_at IS NULL
  ORDER BY q.queue
  FOR NO KEY UPDATE OF q),
asked AS MATERIALIZED (
  -- A token that lacks a billionth by rounding is one.
  SELECT h.route, h.place, h.available_at, h.id,
    least($max_jobs, floor(b.tokens + 1e-9))::bigint AS at_most
  FROM heads AS h
    LEFT JOIN buckets AS b ON b.queue = h.queue),
{{skipped_and_fronts 'broker'}},
picked AS MATERIALIZED (
  SELECT p.*, row_number() OVER () AS place
  FROM (
    SELECT j.*
    FROM (
      SELECT
        a.route,
        a.at_most,
        coalesce(s.available_at, a.available_at) AS skip_at,
        coalesce(s.id, a.id) AS skip_id
      FROM asked AS a
        LEFT JOIN skipped AS s ON s.name = a.route
          AND (s.available_at, s.id) > (a.available_at, a.id)
      WHERE a.at_most > 0
      ORDER BY a.place) AS a
      CROSS JOIN LATERAL ({{{{source}}}} LIMIT a.at_most) AS j
    LIMIT $max_jobs) AS p
  LIMIT 1000),
{{fitting}},
admitted AS MATERIALIZED (
  SELECT r.id, r.queue, r.serial_key, r.serial_limit, r.event_seq, r.place
  FROM (
    SELECT p.*, row_number() OVER (PARTITION BY p.queue ORDER BY p.place) AS nth
    FROM fitting AS p) AS r
    LEFT JOIN {schema}{prefix}outbox_queues AS q
      ON q.queue = r.queue AND q.rate_limit IS NOT NULL
    LEFT JOIN buckets AS b ON b.queue = r.queue
  WHERE q.queue IS NULL
    OR r.nth <= floor(b.tokens + 1e-9)),
{{slotted admitted}},
taken AS (
  UPDATE {schema}{prefix}outbox_deliveries AS d
  SET status = 'dispatched',
    dispatch_id = gen_random_uuid(),
    dispatched_at = c.now,
    delivery_timeout_at = c.now + d.timeout_ms * interval '1 ms',
    serial_slot = s.slot,
    deaths = d.deaths + 1,
    result = NULL
  FROM slotted AS s
    CROSS JOIN clock AS c
  WHERE d.id = ANY (ARRAY[s.id])
    AND (s.slot IS NOT NULL OR NOT s.serial)
  RETURNING {{job_columns}}, c.now, d.delivery_timeout_at, d.checkpoint, s.place, s.serial),
{{charged}}
{{select_tasks}}

-- piece: hand_out_from_route
-- The jobs of the route `a` that may run, as in take_from_lane.
SELECT x.*
FROM (
  SELECT f.*
  FROM fronts AS f
  WHERE f.route = a.route
    AND {{not_paused f q}}
    AND (f.available_at, f.id) < (a.skip_at, a.skip_id)
  ORDER BY f.available_at, f.id) AS f
  CROSS JOIN LATERAL ({{lock_front}}) AS x
UNION ALL
SELECT x.*
FROM (
  SELECT {{admission_columns}}
  FROM (
    SELECT {{admission_columns}}
    FROM {schema}{prefix}outbox_deliveries AS d
    WHERE d.route = a.route
      AND {{pending 'broker'}}
      AND d.available_at <= (SELECT c.now FROM clock AS c)
      AND (d.available_at, d.id) >= (a.skip_at, a.skip_id)
    ORDER BY d.available_at, d.id
    LIMIT a.at_most + {{max_passed a.route 0}}) AS d
  WHERE {{hand_out_admits}}
  OFFSET 0) AS f
  CROSS JOIN LATERAL ({{lock_front}}) AS x

-- piece: hand_out_admits
{{not_paused d q}}
AND (
  d.serial_key IS NULL
  OR (
    ({{count_ahead d}}) < d.serial_limit
    AND (SELECT count(*) {{holders d}}) < d.serial_limit))

-- name: jobs_next_hand_out
-- When another job of the routes becomes due after now, or a token of the queue of what is due
-- first is there, and the time now. Without lanes, also whether a route has keys. Index:
-- outbox_jobs_hand_out_idx, three probes for each route.
-- Only here: works on sets; SQLite goes row by row.
PARAMETERS (now timestamptz, routes text[], {{lane_parameters}})
SELECT
  c.now,
  (
    SELECT min(n.next_at)
    FROM unnest($routes) AS a (route)
      {{join_lanes a.route}}
      CROSS JOIN LATERAL (
        (
          SELECT d.available_at AS next_at
          FROM {schema}{prefix}outbox_deliveries AS d
          WHERE d.route = a.route
            AND {{pending 'broker'}}
            AND d.available_at > c.now
          ORDER BY d.available_at
          LIMIT 1)
        UNION ALL
        SELECT {{next_token_at}}
        FROM (
          {{first_of_route}}) AS h
          INNER JOIN {schema}{prefix}outbox_queues AS q ON q.queue = h.queue
        WHERE q.rate_limit IS NOT NULL) AS n
    WHERE n.next_at > c.now) AS next_at,
  cardinality($lane_names) = 0
    AND EXISTS (SELECT FROM unnest($routes) AS a (route) WHERE {{route_has_keys}}) AS has_keys
FROM (SELECT {{now}} AS now OFFSET 0) AS c;

-- name: jobs_backlogs
-- Runs after a take or a hand-out and reads on behind the backlogs that are known. For each lane it
-- returns the first row of each serial key and the last row that it read, in order, and says whether
-- that key is blocked and whether it has many jobs. After $max_keys rows it leaves out the blocked
-- keys. $names are queues, or broker routes with $by_route. $skip_* say where to start in a lane,
-- and $rows how many to read there. The last three are those of serial_backlog.hpp.
-- Index: outbox_jobs_take_idx or outbox_jobs_hand_out_idx.
-- Only here: works on sets; SQLite goes row by row.
PARAMETERS (
  now timestamptz, by_route boolean, names text[], skip_names text[], skip_priorities integer[],
  skip_times timestamptz[], skip_ids uuid[], rows bigint[], min_jobs bigint, min_age_ms bigint,
  max_keys bigint, {{lane_parameters}})
WITH RECURSIVE priorities AS (
  SELECT
    a.name, coalesce(g.priority, CASE WHEN $by_route THEN 0 ELSE -101 END) AS priority,
    g.available_at, g.id
  FROM unnest($names) AS a (name)
    {{join_lanes a.name}}
  UNION ALL
  SELECT p.name, h.priority::integer, NULL, NULL
  FROM priorities AS p
    CROSS JOIN LATERAL (
      SELECT d.priority
      FROM {schema}{prefix}outbox_deliveries AS d
      WHERE d.queue = p.name
        AND d.priority > p.priority
        AND {{pending 'database'}}
      ORDER BY d.priority, d.available_at
      LIMIT 1) AS h
  WHERE NOT $by_route
    AND cardinality($lane_names) = 0),
lanes AS MATERIALIZED (
  SELECT
    p.name,
    p.priority,
    coalesce(s.jobs, $min_jobs) AS jobs,
    {{now}} - $min_age_ms * interval '1 ms' AS old_at,
    coalesce(z.available_at, '-infinity') AS skip_at,
    coalesce(z.id, '00000000-0000-0000-0000-000000000000') AS skip_id
  FROM priorities AS p
    LEFT JOIN unnest($skip_names, $skip_priorities, $skip_times, $skip_ids, $rows) AS s (
      name, priority, available_at, id, jobs) ON s.name = p.name AND s.priority = p.priority
    CROSS JOIN LATERAL (
      VALUES (s.available_at, s.id), (p.available_at, p.id)
      ORDER BY 1 DESC NULLS LAST, 2 DESC
      LIMIT 1) AS z (available_at, id)
  WHERE p.priority >= -100)
SELECT
  l.name, l.priority, k.nth, k.available_at, k.id, k.queue, k.serial_key, k.max_limit::bigint,
  k.nth = k.jobs AS is_last, k.blocked,
  k.serial_key IS NOT NULL AND k.jobs_of_key >= $min_jobs AS has_many_jobs
FROM lanes AS l
  CROSS JOIN LATERAL (
    SELECT b.*
    FROM ({{first_rows_of_keys}}) AS b
    WHERE b.nth_key <= $max_keys
      OR b.nth = b.jobs
      OR NOT b.blocked
    LIMIT $max_keys + 1) AS k
ORDER BY l.name, l.priority, k.nth;

-- piece: first_rows_of_keys
-- Of the jobs that jobs_backlogs reads in lane `l`: the first of each key, and the last.
SELECT
  w.*,
  row_number() OVER (ORDER BY w.nth) AS nth_key,
  w.serial_key IS NOT NULL AND (
    w.serial_limit <= (SELECT count(*) {{holders w}})
    OR w.serial_limit <= ({{count_ahead w}})) AS blocked
FROM (
  SELECT
    r.*,
    min(r.nth) OVER same_key AS first_of_key,
    count(*) OVER same_key AS jobs_of_key,
    max(r.serial_limit) OVER same_key AS max_limit,
    count(*) OVER () AS jobs
  FROM (
    SELECT c.*, row_number() OVER (ORDER BY c.available_at, c.id) AS nth
    FROM (
      (
        SELECT d.available_at, d.id, d.queue, d.serial_key, d.serial_limit, d.event_seq
        FROM {schema}{prefix}outbox_deliveries AS d
        WHERE NOT $by_route
          AND d.transport = 'database'
          AND d.queue = l.name
          AND d.priority = l.priority
          AND d.status = 'pending'
          AND (d.available_at, d.id) >= (l.skip_at, l.skip_id)
          AND d.available_at <= l.old_at
        ORDER BY d.available_at, d.id
        LIMIT l.jobs)
      UNION ALL
      (
        SELECT d.available_at, d.id, d.queue, d.serial_key, d.serial_limit, d.event_seq
        FROM {schema}{prefix}outbox_deliveries AS d
        WHERE $by_route
          AND d.transport = 'broker'
          AND d.route = l.name
          AND d.status = 'pending'
          AND (d.available_at, d.id) >= (l.skip_at, l.skip_id)
          AND d.available_at <= l.old_at
        ORDER BY d.available_at, d.id
        LIMIT l.jobs)) AS c) AS r
  WINDOW same_key AS (PARTITION BY r.queue COLLATE "C", r.serial_key COLLATE "C")) AS w
WHERE w.jobs >= $min_jobs
  AND w.nth IN (w.first_of_key, w.jobs)
ORDER BY w.nth
