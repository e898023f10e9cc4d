-- Fetching jobs for a worker, and handing them to a broker; see postgres_job_fetcher.hpp. The rules
-- at the top of jobs.sql apply here too, and words such as {lane_name} are those of `fetch_words`.
-- A lane's index is outbox_jobs_take_idx for a queue, and outbox_jobs_hand_out_idx for a route.

-- piece: lanes
-- The given lanes, each with the place before which nothing is read. With :finds_priorities, they
-- stand behind the last priority of their queues, and the real ones follow. Such probes read an
-- index from its end, because the entries of finished jobs gather at the front. In FROM, unnest would
-- build a table for each array.
lanes (name, priority, available_at, id) AS (
  SELECT unnest(:lane_names), unnest(:lane_priorities::smallint[]),
    unnest(:lane_times::timestamptz[]), unnest(:lane_ids)
  UNION ALL
  SELECT l.name, h.priority, l.available_at, l.id
  FROM lanes AS l, LATERAL (
    SELECT d.priority FROM {schema}{prefix}outbox_deliveries AS d
    WHERE d.status = 'pending' AND d.transport = 'database'
      AND d.queue = l.name AND d.priority < l.priority
    ORDER BY d.priority DESC LIMIT 1) AS h
  WHERE :finds_priorities = 1)

-- piece: pending_in_lane
FROM {schema}{prefix}outbox_deliveries AS d
WHERE d.status = 'pending' AND d.transport = {lane_transport}
  AND {lane_name} = l.name {and_priority l.priority}

-- piece: from_start_of_lane
AND (d.available_at, d.id) >= (l.available_at, l.id) ORDER BY d.available_at, d.id

-- piece: next_due_at
SELECT d.available_at {{pending_in_lane}} AND d.available_at > c.now ORDER BY 1 LIMIT 1

-- piece: worker_lives
EXISTS (
  SELECT FROM {schema}{prefix}outbox_workers AS w
  WHERE w.id = :worker AND w.state IN ('running', 'quiet', 'stopping'))

-- piece: has_keys
-- Whether an open job of the queue `a` has a key.
-- Indexes: outbox_jobs_serial_idx, outbox_jobs_fairness_idx.
:finds_keys = 1 AND coalesce((
  SELECT d.serial_key FROM {schema}{prefix}outbox_deliveries AS d
  WHERE d.queue = a.queue AND d.status IN ('pending', 'dispatched') AND d.serial_key IS NOT NULL
  ORDER BY d.serial_key DESC LIMIT 1), (
  SELECT d.fairness_key FROM {schema}{prefix}outbox_deliveries AS d
  WHERE d.queue = a.queue AND d.status = 'pending' AND d.fairness_key IS NOT NULL
  ORDER BY d.fairness_key DESC LIMIT 1)) IS NOT NULL

-- piece: event_bytes
-- octet_length does not read a toasted value.
coalesce(octet_length(e.payload), octet_length(e.payload_bytes), 0)
  + coalesce(octet_length(e.headers), 0)

-- piece: begin_attempt
-- The caller makes the dispatch ids, so that it knows them if the answer to COMMIT is lost.
UPDATE {schema}{prefix}outbox_deliveries AS d
SET status = 'dispatched', dispatch_id = (:dispatch_ids)[p.place], dispatched_at = p.now,
  delivery_timeout_at = p.now + d.timeout_ms * interval '1 ms', worker = :worker,
  deaths = d.deaths + 1, result = NULL

-- piece: holders
-- The jobs `u` that hold a slot of the serial key `k`. Index: outbox_jobs_serial_slot_key.
FROM {schema}{prefix}outbox_deliveries AS u
WHERE u.queue = k.queue AND u.serial_key = k.serial_key AND u.serial_slot IS NOT NULL

-- piece: open_of_key
-- The last job that the serial key `k` admits, if it has so many. With `=` in place of BETWEEN, the
-- planner walks an index of event_seq when one key has most rows. Index: outbox_jobs_serial_idx.
FROM {schema}{prefix}outbox_deliveries AS h
WHERE h.queue = k.queue AND h.serial_key BETWEEN k.serial_key AND k.serial_key
  AND h.status IN ('pending', 'dispatched') AND {has_its_place h}
ORDER BY h.serial_key, h.event_seq, h.id OFFSET k.serial_limit - 1 LIMIT 1

-- piece: name_of_key
concat_ws(' ', k.queue, k.serial_limit, k.serial_key)

-- piece: asked_queues
-- Each queue `a` that is not paused and has pending jobs, with its row `q` and its lanes `n`.
FROM clock AS c
  CROSS JOIN unnest(:names, :shares) WITH ORDINALITY AS a (queue, at_most, place)
  LEFT JOIN {schema}{prefix}outbox_queues AS q ON q.queue = a.queue
  CROSS JOIN LATERAL (
    SELECT count(*) AS lanes, min(({{next_due_at}})) AS next_at
    FROM lanes AS l WHERE l.name = a.queue AND l.priority <= 100) AS n
WHERE q.paused_at IS NULL AND n.lanes > 0
ORDER BY a.place

-- piece: picked_columns
SELECT p.job_table, p.job_row, e.tableoid AS event_table, e.ctid AS event_row, p.now,
  row_number() OVER so_far AS place,
  :max_bytes = 0 OR sum(e.bytes) OVER so_far - coalesce(e.bytes, 0) < :max_bytes IS NOT FALSE AS fits

-- piece: events_of_picked
  LEFT JOIN LATERAL (
    SELECT e.tableoid, e.ctid, p.bytes + {{event_bytes}} AS bytes
    FROM {schema}{prefix}outbox_events AS e
    WHERE e.seq = p.event_seq AND e.id IS NOT DISTINCT FROM p.event_id
    OFFSET 0) AS e ON true
WINDOW so_far AS (ROWS UNBOUNDED PRECEDING)
LIMIT 1000

-- piece: where_picked
FROM picked AS p
WHERE d.ctid = p.job_row AND d.tableoid IS NOT DISTINCT FROM p.job_table AND p.fits
RETURNING {{job_columns}}, p.now, d.delivery_timeout_at, d.checkpoint, p.place,
  p.event_table, p.event_row

-- piece: taken_with_events
LEFT JOIN taken AS d ON true
LEFT JOIN {schema}{prefix}outbox_events AS e
  ON e.ctid = d.event_row AND e.tableoid IS NOT DISTINCT FROM d.event_table

-- piece: has_fairness_keys
(
  SELECT d.fairness_key FROM {schema}{prefix}outbox_deliveries AS d
  WHERE d.queue = a.queue AND d.status = 'pending' AND d.fairness_key IS NOT NULL
  ORDER BY d.fairness_key DESC LIMIT 1) IS NOT NULL

-- piece: due_in_only_lane
FROM {schema}{prefix}outbox_deliveries AS d
WHERE d.status = 'pending' AND d.transport = 'database' AND d.queue = a.queue
  AND d.priority = a.priority AND d.available_at <= a.now
ORDER BY d.available_at, d.id

-- piece: before_lanes_in_turn
-- This piece and the next enclose a query for the lanes of the queue `a`, in the order of their turns.
WITH RECURSIVE {{lanes}},
clock AS MATERIALIZED (SELECT {fetch_time} AS now),
asked AS MATERIALIZED (
  SELECT a.queue, a.at_most, c.now, q.rate_limit IS NULL AND NOT ({{has_keys}}) AS simple, n.*
  {{asked_queues}}),
picked AS MATERIALIZED (
  {{picked_columns}}
  FROM (
    SELECT t.*, a.now
    FROM asked AS a, LATERAL (
      SELECT j.*
      FROM (

-- piece: after_lanes_in_turn
      ) AS l, LATERAL (
        SELECT d.tableoid AS job_table, d.ctid AS job_row, d.event_seq, d.event_id,
          coalesce(octet_length(d.checkpoint), 0) AS bytes
        {{pending_in_lane}} AND d.available_at <= a.now AND d.serial_key IS NULL
          {{from_start_of_lane}} LIMIT a.at_most
        FOR NO KEY UPDATE OF d SKIP LOCKED) AS j
      LIMIT a.at_most) AS t
    WHERE NOT EXISTS (SELECT FROM asked AS o WHERE NOT o.simple) AND {{worker_lives}}
    LIMIT :max_jobs) AS p
    {{events_of_picked}}),
taken AS (
  {{begin_attempt}}
  {{where_picked}})
SELECT {{task_columns}},
  EXISTS (SELECT FROM picked AS p WHERE NOT p.fits) AS cut, a.*, d.place
FROM (
  SELECT coalesce(bool_and(a.simple), true) AS simple, min(a.now) AS now, min(a.next_at) AS next_at
  FROM asked AS a) AS a
  {{taken_with_events}}

-- name: jobs_take_simple_postgres
-- A whole fetch, unless a queue has a rate or a key: then it takes nothing, and `simple` is false.
-- If it takes no job, it returns one row without an id. The lanes' index. It finds a job and its event
-- once, and returns to them by their addresses. These include the table, which may be a partition;
-- comparing it with `=` would offer the planner a join. The caller sorts the wide rows by `place`.
-- Only here: no other database updates and reads in one statement.
{{before_lanes_in_turn}}
  SELECT l.*
  FROM lanes AS l LEFT JOIN LATERAL (
    SELECT d.available_at AS due_at {{pending_in_lane}} AND d.available_at <= a.now
      AND :ageing_ms > 0 AND a.lanes > 1
      {{from_start_of_lane}} LIMIT 1) AS h ON true
  WHERE l.name = a.queue AND l.priority <= 100
  ORDER BY l.priority - coalesce(
    floor(date_part('epoch', a.now - h.due_at) * 1000 / :ageing_ms), 0), h.due_at, l.priority
{{after_lanes_in_turn}};

-- name: jobs_take_by_priority_postgres
-- jobs_take_simple without ageing. The server would set up its probes for each fetch, even if they
-- never run.
-- Only here: no other database updates and reads in one statement.
{{before_lanes_in_turn}}
  SELECT l.* FROM lanes AS l WHERE l.name = a.queue AND l.priority <= 100 ORDER BY l.priority
{{after_lanes_in_turn}};

-- name: jobs_take_ordered_postgres
-- Like jobs_take_simple, but it also takes the first jobs of serial keys, among the `front` of each
-- queue. It is not `simple` if a queue has a rate, a fairness key, several priorities or a serial limit
-- above 1. Nor is it if it gets too few among many blocked jobs: those would be read by each fetch, and
-- may hide others. The indexes of jobs_dispatch.
-- Only here: no other database updates and reads in one statement.
WITH RECURSIVE {{lanes}},
clock AS MATERIALIZED (SELECT {fetch_time} AS now),
asked AS MATERIALIZED (
  SELECT a.queue, a.at_most, 8 * a.at_most + 64 AS front, c.now, n.*,
    (SELECT min(l.priority) FROM lanes AS l WHERE l.name = a.queue) AS priority,
    q.rate_limit IS NULL AND n.lanes = 1 AND NOT ({{has_fairness_keys}}) AS simple
  {{asked_queues}}),
found AS MATERIALIZED (
  SELECT t.*, a.now
  FROM asked AS a, LATERAL (
    SELECT j.*
    FROM (
      SELECT k.*
      FROM (
        SELECT d.tableoid AS job_table, d.ctid AS job_row, d.id, d.queue, d.serial_key,
          d.serial_limit, d.event_seq, d.on_failed
        {{due_in_only_lane}} LIMIT a.front) AS k
      WHERE CASE
        WHEN k.serial_key IS NULL OR k.serial_limit > 1 THEN true
        WHEN k.id <> (SELECT h.id {{open_of_key}}) OR ({is_halted k}) THEN false
        ELSE (SELECT true {{holders}} LIMIT 1) IS NULL END
      OFFSET 0) AS k, LATERAL (
      SELECT d.tableoid AS job_table, d.ctid AS job_row, d.queue, d.serial_limit, d.event_seq,
        d.event_id, coalesce(octet_length(d.checkpoint), 0) AS bytes
      FROM {schema}{prefix}outbox_deliveries AS d
      WHERE d.ctid = k.job_row AND d.tableoid IS NOT DISTINCT FROM k.job_table
        AND d.status IS NOT DISTINCT FROM 'pending'
      FOR NO KEY UPDATE OF d SKIP LOCKED) AS j
    LIMIT a.at_most) AS t
  WHERE NOT EXISTS (SELECT FROM asked AS o WHERE NOT o.simple) AND {{worker_lives}}
  LIMIT :max_jobs),
verdict AS MATERIALIZED (
  SELECT coalesce(bool_and(a.simple AND (t.jobs = a.at_most
      OR (SELECT true {{due_in_only_lane}} OFFSET 2 * t.jobs + 64 LIMIT 1) IS NULL)), true)
    AND NOT EXISTS (SELECT FROM found AS f WHERE f.serial_limit > 1) AS simple,
    min(a.now) AS now, min(a.next_at) AS next_at
  FROM asked AS a, LATERAL (SELECT count(*) AS jobs FROM found AS f WHERE f.queue = a.queue) AS t),
picked AS MATERIALIZED (
  {{picked_columns}}
  FROM (SELECT * FROM found WHERE (SELECT v.simple FROM verdict AS v) OFFSET 0) AS p
    {{events_of_picked}}),
taken AS (
  {{begin_attempt}}, serial_slot = d.serial_limit - 1
  {{where_picked}}, d.available_at, d.priority, d.serial_key)
SELECT {{task_columns}},
  EXISTS (SELECT FROM picked AS p WHERE NOT p.fits) AS cut, a.*, d.place, d.available_at, d.priority,
  d.serial_key
FROM verdict AS a
  {{taken_with_events}};

-- name: jobs_peek_postgres
-- The rows of fetch_peek for all lanes. The lanes' index.
-- Only here: it jumps from one priority to the next.
WITH RECURSIVE {{lanes}}
SELECT a.*, l.name, l.priority, c.now, :worker IS NULL OR {{worker_lives}},
  (
    SELECT count(*)
    FROM (
      SELECT {{pending_in_lane}} AND d.available_at <= c.now
        AND (d.available_at, d.id) >= (a.available_at, a.id)
      ORDER BY d.available_at, d.id LIMIT :limit) AS counted),
  z.*, ({{next_due_at}}), {{has_keys}},
  q.paused_at, q.rate_limit, q.rate_period_ms, q.tokens, q.refilled_at
FROM (SELECT {fetch_time} AS now OFFSET 0) AS c
  CROSS JOIN lanes AS l
  CROSS JOIN LATERAL (
    SELECT d.available_at, d.id, d.queue, d.serial_key, d.serial_limit
    {{pending_in_lane}} {{from_start_of_lane}} LIMIT 1) AS a
  LEFT JOIN LATERAL (
    SELECT d.available_at, d.queue
    {{pending_in_lane}} AND d.available_at BETWEEN a.available_at AND c.now
    ORDER BY d.available_at DESC, d.id DESC LIMIT 1) AS z ON true
  LEFT JOIN {schema}{prefix}outbox_queues AS q ON q.queue = a.queue
WHERE l.priority <= 100;

-- name: jobs_lock_parallel_keys
-- Precedes jobs_dispatch for the queues $1, in which it meets a serial limit above 1. Fetches would
-- want the same slots there, so they come one after the other.
-- Lock class: that of outbox_lock_aggregate and 1. No table.
-- Only here: no other database has locks that are named and end with the transaction.
SELECT pg_advisory_xact_lock(1349743989, hashtext('{schema}{prefix}outbox_deliveries ' || q.queue))
FROM (SELECT DISTINCT a.queue FROM unnest($1::text[]) AS a (queue) ORDER BY a.queue) AS q;

-- name: jobs_dispatch_postgres
-- Carries out a FetchPlan, and returns the tasks in order. The lanes' index, then the primary key.
--   parallel_keys  what each key with a limit above 1 admits, found once for all of its jobs
--   picked         the jobs that their keys admit and that nobody else has locked, up to the limit
--   buckets        the tokens of their queues, for which fetches wait for each other
--   admitted       those of `picked` that fit the byte limit and the tokens
--   slotted        the same with their serial slots, which the first job of each key finds for all
-- No two lists of jobs or keys are joined. The planner expects one row in each, and would compare
-- every pair. So `parallel_keys` is one JSON object, in which a key is found by binary search.
-- Only here: no other database updates and reads in one statement.
WITH clock AS MATERIALIZED (SELECT {fetch_time} AS now),
parallel_keys AS MATERIALIZED (
  SELECT jsonb_object_agg({{name_of_key}}, jsonb_build_array(
    k.serial_limit > (SELECT count(*) {{holders}}), z.event_seq, z.id)) AS by_name
  FROM unnest(:key_queues, :key_names, :key_limits) AS k (queue, serial_key, serial_limit)
    LEFT JOIN LATERAL (SELECT h.event_seq, h.id {{open_of_key}}) AS z ON true),
picked AS MATERIALIZED (
  SELECT p.*, row_number() OVER earlier AS place,
    :max_bytes = 0 OR coalesce(sum(p.bytes) OVER earlier, 0) < :max_bytes AS fits
  FROM (
    SELECT t.*, c.now
    FROM clock AS c, unnest(:names, :shares) AS a (name, at_most), LATERAL (
      SELECT k.*, x.bytes, l.selection
      FROM unnest(:lane_names, :lane_priorities, :lane_times::timestamptz[], :lane_ids, :ranges)
        WITH ORDINALITY AS l (name, priority, available_at, id, jobs, selection), LATERAL (
        SELECT k.*
        FROM (
          SELECT d.id, d.status, d.transport, d.available_at, d.queue, d.serial_key, d.serial_limit,
            d.event_seq, d.on_failed {{pending_in_lane}} AND d.available_at <= c.now
            {{from_start_of_lane}} LIMIT greatest(l.jobs, 1)) AS k
        WHERE CASE l.jobs WHEN 0 THEN k.id = l.id ELSE k.id NOT IN (SELECT unnest(:chosen_ids::uuid[])) END
          AND (k.serial_key IS NULL OR NOT ({is_halted k}) AND coalesce((
            SELECT (y.w ->> 0)::boolean
              AND ((k.event_seq, k.id) > ((y.w ->> 1)::bigint, (y.w ->> 2)::uuid)) IS NOT TRUE
            FROM (SELECT (SELECT by_name FROM parallel_keys) -> {{name_of_key}} OFFSET 0) AS y (w)
            WHERE k.serial_limit > 1),
            k.serial_limit > (SELECT count(*) {{holders}})
              AND ((k.event_seq, k.id) > (SELECT h.event_seq, h.id {{open_of_key}})) IS NOT TRUE))
        OFFSET 0) AS k, LATERAL (
        SELECT coalesce(octet_length(d.checkpoint), 0) + (
          SELECT {{event_bytes}}
          FROM {schema}{prefix}outbox_events AS e WHERE e.seq = d.event_seq) AS bytes
        FROM {schema}{prefix}outbox_deliveries AS d
        WHERE d.id = k.id AND (d.status, d.transport, d.available_at, d.queue)
          IS NOT DISTINCT FROM (k.status, k.transport, k.available_at, k.queue)
        FOR NO KEY UPDATE OF d SKIP LOCKED) AS x
      WHERE l.name = a.name LIMIT a.at_most) AS t
    LIMIT :max_jobs) AS p
  WINDOW earlier AS (ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING) LIMIT 1000),
buckets AS MATERIALIZED (
  SELECT q.queue, greatest(c.now, q.refilled_at) AS refilled_at,
    CASE WHEN q.paused_at IS NOT NULL THEN 0 WHEN q.refilled_at IS NULL THEN q.rate_limit
      ELSE least(q.rate_limit, q.tokens + q.rate_limit
        * greatest(date_part('epoch', c.now - q.refilled_at), 0) * 1000 / q.rate_period_ms)
    END AS tokens
  FROM {schema}{prefix}outbox_queues AS q, clock AS c
  WHERE q.queue = ANY (ARRAY(SELECT p.queue FROM picked AS p))
    AND (q.rate_limit IS NOT NULL OR q.paused_at IS NOT NULL)
  ORDER BY q.queue FOR NO KEY UPDATE OF q),
admitted AS MATERIALIZED (
  SELECT p.*, row_number() OVER (PARTITION BY p.queue, p.serial_key ORDER BY p.event_seq) AS of_key
  FROM (SELECT *, row_number() OVER (PARTITION BY queue ORDER BY place) AS nth FROM picked) AS p
    LEFT JOIN buckets AS b ON b.queue = p.queue
  WHERE p.fits AND (b.queue IS NULL OR p.nth <= b.tokens + 1e-6)),
slotted AS MATERIALIZED (
  SELECT k.*, (first_value(CASE
      WHEN k.of_key > 1 OR k.serial_key IS NULL THEN NULL
      WHEN k.slots = 1 THEN ARRAY[0]
      ELSE ARRAY(
        SELECT generate_series(0, k.slots - 1) EXCEPT SELECT u.serial_slot {{holders}} ORDER BY 1)
    END) OVER (PARTITION BY k.queue, k.serial_key ORDER BY k.of_key))[k.of_key] AS free_slot
  FROM (
    SELECT p.*, max(p.serial_limit) OVER (PARTITION BY p.queue, p.serial_key) AS slots
    FROM admitted AS p) AS k),
taken AS (
  {{begin_attempt}}, serial_slot = p.free_slot
  FROM slotted AS p
  WHERE d.id = ANY (ARRAY[p.id]) AND (p.serial_key IS NULL OR p.free_slot < p.serial_limit)
  RETURNING {{job_columns}}, p.now, d.delivery_timeout_at, d.checkpoint, p.place, p.selection),
charged AS (
  UPDATE {schema}{prefix}outbox_queues AS q
  SET tokens = greatest(b.tokens - t.jobs, 0), refilled_at = b.refilled_at
  FROM buckets AS b, (SELECT queue, count(*) AS jobs FROM taken GROUP BY queue) AS t
  WHERE q.queue = b.queue AND t.queue = b.queue)
SELECT {{task_columns}},
  EXISTS (SELECT FROM picked AS p WHERE NOT p.fits) AS cut, d.selection
FROM taken AS d {{join_event}}
ORDER BY d.place;

-- name: jobs_taken
-- Which of the dispatches $3 the worker $2 has, as tasks, after a fetch whose commit is in doubt.
-- $1 time. Index: outbox_deliveries_running_idx.
-- Only here: only a server can lose the answer to COMMIT.
SELECT {{task_columns}}
FROM (
  SELECT {{job_columns}},
    coalesce($1::timestamptz, clock_timestamp()) AS now, d.delivery_timeout_at, d.checkpoint
  FROM {schema}{prefix}outbox_deliveries AS d
  WHERE d.worker = $2::uuid
    AND d.delivery_timeout_at IS NOT NULL
    AND d.dispatch_id = ANY ($3::uuid[])) AS d
  {{join_event}}
ORDER BY array_position($3::uuid[], d.dispatch_id);
