-- The job fetch; see fetch_plan.hpp. A FetchSession runs these statements and has their own words.
-- A lane's index is outbox_jobs_take for a queue, and outbox_jobs_hand_out for a broker route.
-- PostgreSQL shares the finder's reads, and has its own peek and dispatch.

-- piece: pending_in_lane
FROM {schema}{prefix}outbox_deliveries AS d {by_lane}
WHERE d.status = 'pending' AND d.transport = {lane_transport}
  AND {lane_name} = :name {and_priority :priority}

-- piece: due_from_place
{{pending_in_lane}}
  AND d.available_at <= :now
  AND {from_place}

-- piece: lowest_priority
SELECT min(d.priority)
FROM {prefix}outbox_deliveries AS d {only_by_index outbox_jobs_take}
WHERE d.status = 'pending' AND d.transport = 'database' AND d.queue = :queue

-- piece: with_serial_key
FROM {schema}{prefix}outbox_deliveries AS d {only_by_index outbox_jobs_serial}
WHERE d.queue = :queue AND {has_open_serial_key}

-- piece: with_fairness_key
FROM {schema}{prefix}outbox_deliveries AS d {only_by_index outbox_jobs_fairness}
WHERE d.queue = :queue AND {has_pending_fairness_key}

-- piece: waiting_job_columns
-- In the order of `read_waiting_job`.
d.available_at, d.id, d.queue, d.serial_key, d.serial_limit, d.fairness_key,
  d.timeout_ms, d.status, d.transport, d.priority, d.route, d.event_seq, d.on_failed, d.job

-- piece: slice_of_lane
-- It ends by a count, because PostgreSQL reads past a place while the times are equal.
SELECT {{waiting_job_columns}}
{{due_from_place}}
ORDER BY d.available_at, d.id
LIMIT :jobs

-- piece: is_not_passed
(s.route {in :passed_routes} OR s.job {in :passed_names}) IS NOT TRUE

-- piece: first_of_fairness_key
-- With a constant for the transport, PostgreSQL may read the whole lane in place of the key.
AND d.transport = :transport AND d.priority = :priority AND d.available_at <= :now
ORDER BY d.available_at, d.id
LIMIT :limit

-- piece: locked_job_columns
-- A subquery locks nothing.
{{waiting_job_columns}},
  coalesce(length(d.checkpoint), 0) + coalesce((
    SELECT coalesce({byte_length e.payload}, length(e.payload_bytes), 0)
      + coalesce({byte_length e.headers}, 0)
    FROM {prefix}outbox_events AS e {by_seq}
    WHERE e.seq = d.event_seq), 0),
  (
    SELECT q.paused_at IS NOT NULL OR q.rate_limit IS NOT NULL
    FROM {prefix}outbox_queues AS q
    WHERE q.queue = d.queue)

-- name: fetch_peek
-- One lane in the order of `PeekColumn`. The lane's index and those of the keys.
SELECT h.available_at, h.id, h.queue, h.serial_key, h.serial_limit,
  :name AS name, :priority AS priority, {fetch_time} AS now,
  :worker IS NULL OR EXISTS (
    SELECT 1
    FROM {prefix}outbox_workers AS w
    WHERE w.id = :worker AND w.state IN ('running', 'quiet', 'stopping')) AS may_fetch,
  (
    SELECT count(*)
    FROM (SELECT 1 {{pending_in_lane}} AND d.available_at <= {fetch_time} LIMIT :limit) AS c) AS due,
  z.available_at AS last_due_at, z.queue AS last_due_queue,
  (SELECT min(d.available_at) {{pending_in_lane}} AND d.available_at > {fetch_time}) AS next_due_at,
  EXISTS (SELECT 1 {{with_serial_key}}) OR EXISTS (SELECT 1 {{with_fairness_key}}) AS has_keys,
  q.paused_at, q.rate_limit, q.rate_period_ms, q.tokens, q.refilled_at,
  ({{lowest_priority}}) AS first_priority,
  ({{lowest_priority}} AND d.priority > :priority) AS next_priority
FROM (SELECT 1) AS one
  LEFT JOIN (
    SELECT d.available_at, d.id, d.queue, d.serial_key, d.serial_limit
    {{pending_in_lane}}
    ORDER BY d.available_at, d.id
    LIMIT 1) AS h ON {true}
  LEFT JOIN (
    SELECT d.available_at, d.queue
    {{pending_in_lane}} AND d.available_at <= {fetch_time}
    ORDER BY d.available_at DESC, d.id DESC
    LIMIT 1) AS z ON {true}
  LEFT JOIN {prefix}outbox_queues AS q ON q.queue = :queue;

-- name: fetch_front
-- The first due jobs. The lane's index.
{{slice_of_lane}};

-- name: fetch_place_after
-- The place behind so many due jobs. The lane's index covers it.
SELECT d.available_at, d.id
{{due_from_place}}
ORDER BY d.available_at, d.id
LIMIT 1 OFFSET :jobs;

-- name: fetch_keyless
-- The first jobs without a key among so many due jobs. The lane's index.
SELECT s.*
FROM ({{slice_of_lane}}) AS s
WHERE s.serial_key IS NULL AND s.fairness_key IS NULL AND {{is_not_passed}}
ORDER BY s.available_at, s.id
LIMIT :limit;

-- name: fetch_without_keys
-- The first jobs that are not halted and have none of these serial keys, among so many due jobs. The
-- lane's index, and outbox_jobs_halted.
SELECT s.*
FROM ({{slice_of_lane}}) AS s
WHERE CASE
  WHEN {{is_not_passed}} AND (s.queue = :queue AND s.serial_key {in_long_list :keys}) IS NOT TRUE
  THEN NOT ({is_halted s}) END
ORDER BY s.available_at, s.id
LIMIT :limit;

-- name: fetch_halt_checksum
-- It changes with the dead letters that halt the keys of a queue. Index: outbox_jobs_halted.
SELECT count(*), coalesce(sum(x.event_seq % 1000000007), 0)
FROM {prefix}outbox_deliveries AS x {only_by_index outbox_jobs_halted}
WHERE x.serial_key IS NOT NULL AND x.queue = :queue AND {halts_its_key x};

-- name: fetch_halt_checksum_postgres
-- The same. The order keeps the planner at that index.
SELECT count(*), CAST(coalesce(sum(h.event_seq % 1000000007), 0) AS bigint)
FROM (
  SELECT x.event_seq
  FROM {schema}{prefix}outbox_deliveries AS x
  WHERE x.queue = :queue
    AND coalesce(x.status = 'failed' AND x.on_failed = 'halt' AND x.current
      AND x.serial_key IS NOT NULL, false)
  ORDER BY x.serial_key, x.queue, x.event_seq) AS h;

-- name: fetch_halt_checksum_mariadb
-- The same.
SELECT count(*), CAST(coalesce(sum(x.event_seq % 1000000007), 0) AS SIGNED)
FROM {prefix}outbox_deliveries AS x {only_by_index outbox_jobs_halted}
WHERE x.halted_serial_key IS NOT NULL AND x.queue = :queue;

-- name: fetch_first_of_other_queue
-- For a route whose former queue is held. The lane's index, past all jobs of that queue.
SELECT {{waiting_job_columns}}
{{due_from_place}}
  AND d.queue <> :queue
  AND (SELECT q.paused_at FROM {schema}{prefix}outbox_queues AS q WHERE q.queue = d.queue) IS NULL
ORDER BY d.available_at, d.id
LIMIT 1;

-- name: fetch_serial_keys
-- The next serial keys of a queue, once for each of their jobs. Index: outbox_jobs_serial.
SELECT d.{open_serial_key}
{{with_serial_key}} AND d.{open_serial_key} > :after
ORDER BY d.{open_serial_key}
LIMIT :limit;

-- name: fetch_serial_keys_postgres
-- The same, jumping from one key to the next.
WITH RECURSIVE found AS (
  SELECT :after AS name, 0 AS nth
  UNION ALL
  SELECT (SELECT d.serial_key {{with_serial_key}} AND d.serial_key > f.name ORDER BY 1 LIMIT 1),
    f.nth + 1
  FROM found AS f
  WHERE f.nth < :limit AND f.name IS NOT NULL)
SELECT f.name FROM found AS f WHERE f.nth > 0 AND f.name IS NOT NULL ORDER BY f.nth;

-- name: fetch_jump_to_serial_key_mariadb
-- One such jump, from :after or else from the previous one. Index: outbox_jobs_serial.
SELECT min(k.name) INTO @postrider_key
FROM (
  SELECT d.open_serial_key AS name
  {{with_serial_key}} AND d.open_serial_key > coalesce(:after, @postrider_key)
  ORDER BY d.open_serial_key
  LIMIT 1) AS k;

-- name: fetch_fairness_keys
-- The next fairness keys of a queue, once for each of their jobs. Index: outbox_jobs_fairness.
SELECT d.{pending_fairness_key}
{{with_fairness_key}} AND d.{pending_fairness_key} > :after
ORDER BY d.{pending_fairness_key}
LIMIT :limit;

-- name: fetch_fairness_keys_postgres
-- The same, jumping from one key to the next.
WITH RECURSIVE found AS (
  SELECT :after AS name, 0 AS nth
  UNION ALL
  SELECT (SELECT d.fairness_key {{with_fairness_key}} AND d.fairness_key > f.name ORDER BY 1 LIMIT 1),
    f.nth + 1
  FROM found AS f
  WHERE f.nth < :limit AND f.name IS NOT NULL)
SELECT f.name FROM found AS f WHERE f.nth > 0 AND f.name IS NOT NULL ORDER BY f.nth;

-- name: fetch_jump_to_fairness_key_mariadb
-- One such jump, from :after or else from the previous one. Index: outbox_jobs_fairness.
SELECT min(k.name) INTO @postrider_key
FROM (
  SELECT d.pending_fairness_key AS name
  {{with_fairness_key}} AND d.pending_fairness_key > coalesce(:after, @postrider_key)
  ORDER BY d.pending_fairness_key
  LIMIT 1) AS k;

-- name: fetch_reached_key_mariadb
-- Where the previous jump has ended. No table.
SELECT @postrider_key;

-- name: fetch_serial_jobs
-- The first open jobs of a serial key, whatever their lane. Indexes: outbox_jobs_serial,
-- outbox_jobs_halted.
SELECT {{waiting_job_columns}}, {is_halted d}
{{with_serial_key}} AND d.{open_serial_key} = :key AND {has_its_place d}
ORDER BY d.event_seq, d.id
LIMIT :limit;

-- name: fetch_serial_jobs_postgres
-- The same for several keys. For BETWEEN, see the piece open_of_key of PostgreSQL's store.
SELECT j.*, {is_halted j}
FROM unnest(:keys) AS k (name)
  CROSS JOIN LATERAL (
    SELECT {{waiting_job_columns}}
    {{with_serial_key}} AND d.serial_key BETWEEN k.name AND k.name AND {has_its_place d}
    ORDER BY d.serial_key, d.event_seq, d.id
    LIMIT :limit) AS j;

-- name: fetch_open_jobs_mariadb
-- The open jobs of several serial keys; see key_lists.hpp. Indexes: outbox_jobs_serial,
-- outbox_jobs_halted.
SELECT {{waiting_job_columns}}, {is_halted d}, d.serial_slot
{{with_serial_key}} AND d.open_serial_key {in :keys} AND {has_its_place d}
ORDER BY d.open_serial_key, d.event_seq, d.id
LIMIT :limit;

-- name: fetch_fairness_jobs
-- The first due jobs of a fairness key. Index: outbox_jobs_fairness.
SELECT {{waiting_job_columns}}
{{with_fairness_key}} AND d.{pending_fairness_key} = :key
  {{first_of_fairness_key}};

-- name: fetch_fairness_jobs_postgres
-- The same for several keys.
SELECT j.*
FROM unnest(:keys) AS k (name)
  CROSS JOIN LATERAL (
    SELECT {{waiting_job_columns}}
    {{with_fairness_key}} AND d.fairness_key = k.name
      {{first_of_fairness_key}}) AS j;

-- name: fetch_lock_chosen
-- Locks those of these jobs that nobody else has locked. Primary key.
SELECT {{locked_job_columns}}
FROM {prefix}outbox_deliveries AS d {by_id}
WHERE d.id {in :ids}
{skip_locked};

-- name: fetch_lock_range_mariadb
-- Locks the first free jobs among so many due ones. It locks by the primary key alone, because a
-- locking read of the lane's index would also keep the entries that it skips and the one behind the
-- lane. ORDER BY would lock all before it sorts them.
SELECT {{locked_job_columns}}
FROM (SELECT d.id {{due_from_place}} ORDER BY d.available_at, d.id LIMIT :jobs) AS s
  STRAIGHT_JOIN {prefix}outbox_deliveries AS d {by_id} ON d.id = s.id
WHERE d.status = 'pending'
LIMIT :limit
{skip_locked};

-- name: fetch_lock_range_sqlite
-- The same where nobody else holds a lock. The lane's index.
SELECT {{locked_job_columns}}
{{due_from_place}}
ORDER BY d.available_at, d.id
LIMIT min(:jobs, :limit);

-- name: fetch_serial_line
-- The first open jobs of a serial key that are not halted, and its slots that are in use. It is one
-- statement, so a job that fails or is retried meanwhile is seen as open or as a dead letter.
-- Indexes: outbox_jobs_serial, outbox_jobs_halted, outbox_jobs_serial_slot.
SELECT f.event_seq, f.id, NULL
FROM (
  SELECT d.event_seq, d.id, {is_halted d} AS is_halted
  {{with_serial_key}} AND d.{open_serial_key} = :key AND {has_its_place d}
  ORDER BY d.event_seq, d.id
  LIMIT :limit) AS f
WHERE NOT f.is_halted
UNION ALL
SELECT NULL, d.id, d.serial_slot
FROM {prefix}outbox_deliveries AS d {by_index outbox_jobs_serial_slot_key}
WHERE d.queue = :queue AND d.serial_key = :key AND d.serial_slot IS NOT NULL;

-- name: fetch_lock_limits
-- Fetches from a queue with a rate wait for each other here. Primary key.
SELECT q.paused_at, q.rate_limit, q.rate_period_ms, q.tokens, q.refilled_at
FROM {prefix}outbox_queues AS q
WHERE q.queue = :queue
{for_update};

-- name: fetch_store_tokens
-- Without :tokens, it only restarts the refill. Primary key.
UPDATE {schema}{prefix}outbox_queues
SET tokens = coalesce(:tokens, tokens), refilled_at = :now
WHERE queue = :queue;

-- name: fetch_dispatch
-- Begins attempts of locked jobs. Their last progress is dropped, and their checkpoints stay. In
-- :pairs, each job's id is followed by its dispatch id. It is given as bytes, because searching UTF-8
-- for each job took a fifth of MySQL's time. Primary key.
UPDATE {prefix}outbox_deliveries {by_id}
SET status = 'dispatched',
  dispatch_id = substr({as_text :pairs}, instr(:pairs, {as_bytes id}) + 36, 36),
  dispatched_at = :now,
  delivery_timeout_at = :delivery_timeout_at,
  worker = :worker,
  serial_slot = :serial_slot,
  deaths = deaths + 1,
  result = NULL,
  percent = NULL,
  note = NULL
WHERE id {in :ids};

-- name: fetch_tasks
-- Dispatched jobs with their events. Primary keys.
SELECT {{dispatched_job_columns}}, {event_columns}
FROM {prefix}outbox_deliveries AS d {by_id}
  LEFT JOIN {prefix}outbox_events AS e {by_seq} ON e.seq = d.event_seq
WHERE d.id {in :ids};
