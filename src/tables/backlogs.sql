-- The jobs that subscribers have without rows. See docs/internals/reservations.md.

-- piece: subscriber_columns
-- In the order of `read_front`.
s.route, s.job, s.queue, s.is_ordered, s.retry_delays, s.timeout_ms, s.timeout_limit_ms,
  s.on_failed, s.on_worker_death, s.max_deaths, s.rebuilt_at, s.history_at, s.may_reserve, {now}

-- piece: is_ready
s.may_reserve = 1
  AND (SELECT count(*) FROM {schema}{prefix}outbox_routes AS p WHERE p.route = s.route) = 0

-- piece: pending_rows
FROM {schema}{prefix}outbox_deliveries AS d {only_by_index outbox_jobs_take}
WHERE d.status = 'pending' AND d.transport = 'database' AND d.queue = q.queue

-- piece: in_fetch_order
ORDER BY d.priority, d.available_at
LIMIT 1

-- name: backlog_peek
-- A row for each queue of a subscriber, and then one for each of :routes. Primary keys, and the
-- index of the fetch.
SELECT '', q.queue, {now}, 0,
  coalesce(
    (
      SELECT d.available_at {{pending_rows}} AND d.priority < 0
        AND d.available_at <= {statement_time}
      {{in_fetch_order}}),
    (SELECT d.available_at {{pending_rows}} AND d.priority < 0 {{in_fetch_order}})),
  (SELECT d.available_at {{pending_rows}} AND d.priority = 0 {{in_fetch_order}}),
  (SELECT d.priority {{pending_rows}} AND d.priority > 0 {{in_fetch_order}}),
  (SELECT d.available_at {{pending_rows}} AND d.priority > 0 {{in_fetch_order}})
FROM (
  SELECT DISTINCT s.queue
  FROM {schema}{prefix}outbox_subscribers AS s
  WHERE s.route {in :routes}) AS q
UNION ALL
SELECT s.route, s.queue, {now},
  CASE WHEN {{is_ready}} AND (
    SELECT min(o.first_seq) FROM {schema}{prefix}outbox_owed AS o {by_primary_key}
    WHERE o.route = s.route) IS NOT NULL THEN 1 ELSE 0 END,
  NULL, NULL, NULL, NULL
FROM {schema}{prefix}outbox_subscribers AS s
WHERE s.route {in :routes};

-- name: backlog_lock_ready
-- The last column tells whether the queue is paused or has a rate. Primary keys.
SELECT {{subscriber_columns}}, (
  SELECT count(*)
  FROM {schema}{prefix}outbox_queues AS q
  WHERE q.queue = s.queue AND (q.paused_at IS NOT NULL OR q.rate_limit IS NOT NULL))
FROM {schema}{prefix}outbox_subscribers AS s
WHERE s.route {in :routes}
  AND {{is_ready}}
  AND (SELECT w.state FROM {schema}{prefix}outbox_workers AS w WHERE w.id = :worker)
    IN ('running', 'quiet', 'stopping')
{skip_locked};

-- name: backlog_lock_all
-- The table is small.
SELECT {{subscriber_columns}}, 0
FROM {schema}{prefix}outbox_subscribers AS s
ORDER BY s.route
{for_update};

-- name: backlog_subscribers
-- The same.
SELECT {{subscriber_columns}}, 0
FROM {schema}{prefix}outbox_subscribers AS s
ORDER BY s.route;

-- name: backlog_count_fetch_mariadb
-- A cluster compares only changed rows, so this makes fetches on two nodes conflict. Primary key.
UPDATE {prefix}outbox_subscribers
SET fetches = fetches + 1
WHERE route {in :routes};

-- name: backlog_delete_subscriber
-- Primary key.
DELETE FROM {schema}{prefix}outbox_subscribers
WHERE route = :route;

-- name: backlog_add_subscriber
-- Primary key.
INSERT INTO {schema}{prefix}outbox_subscribers (
  route, job, queue, is_ordered, retry_delays, timeout_ms, timeout_limit_ms, on_failed,
  on_worker_death, max_deaths, rebuilt_at, history_at, may_reserve)
VALUES (
  :route, :job, :queue, CAST(:is_ordered AS {integer}), :retry_delays, :timeout_ms,
  :timeout_limit_ms, :on_failed, :on_worker_death, CAST(:max_deaths AS {integer}), :rebuilt_at,
  :history_at, CAST(:may_reserve AS {integer}));

-- piece: reservation_columns
-- In the order of `read_reservation`.
route, first_seq, bits, open_bits, worker, key_hashes, reserved_at

-- name: backlog_reservations
-- Primary key.
SELECT {{reservation_columns}}
FROM {schema}{prefix}outbox_reservations
WHERE route {in :routes};

-- name: backlog_lock_reservations
-- Primary key.
SELECT {{reservation_columns}}
FROM {schema}{prefix}outbox_reservations {blocks ,}
WHERE {is_block} AND bits = {row in_bits}
{for_full_update};

-- name: backlog_reserve
-- Primary key.
INSERT INTO {schema}{prefix}outbox_reservations ({{reservation_columns}})
SELECT {row in_route}, {row in_start}, {row in_bits}, {row in_bits}, :worker, {row in_hashes}, :now
{blocks FROM};

-- name: backlog_shrink_reservations
-- Primary key.
UPDATE {schema}{prefix}outbox_reservations
SET open_bits = {row in_rest}
{blocks FROM}
WHERE {is_block} AND bits = {row in_bits};

-- name: backlog_delete_reservations
-- Primary key.
DELETE FROM {schema}{prefix}outbox_reservations
{blocks USING}
WHERE {is_block} AND bits = {row in_bits};

-- name: backlog_clear
-- Primary key.
UPDATE {schema}{prefix}outbox_owed
SET bits = bits & {row in_rest}
{blocks FROM}
WHERE {is_block};

-- name: backlog_delete_empty
-- Primary key.
DELETE FROM {schema}{prefix}outbox_owed
{blocks USING}
WHERE {is_block} AND bits = 0;

-- piece: owed_job_columns
-- In the order of `read_owed_job`. An event can have a job only once in a queue, whatever the route.
-- The unique indexes on event_seq, and those of open and of halted serial keys.
e.id, e.aggregate_type, e.aggregate_id, e.created_at, {event_available_at}, e.routed_at,
  {payload_size} + {headers_size}, o.newest_at,
  coalesce(
    (
      SELECT 1
      FROM {schema}{prefix}outbox_deliveries AS d {by_index outbox_deliveries_generation_key}
      WHERE d.event_seq = e.seq AND d.route = s.route
      LIMIT 1),
    (
      SELECT 1
      FROM {schema}{prefix}outbox_deliveries AS d {by_index outbox_jobs_event_key}
      WHERE d.event_seq = e.seq AND d.job = s.job AND d.queue = s.queue AND d.generation = 1
        AND d.kind = 'job' AND d.route <> '@enqueue'
      LIMIT 1)),
  CASE WHEN s.is_ordered = 1 THEN coalesce(
    (
      SELECT 1
      FROM {schema}{prefix}outbox_deliveries AS d {only_by_index outbox_jobs_serial}
      WHERE d.queue = s.queue AND {has_open_serial_key} AND d.{open_serial_key} = {subscriber_key}
      LIMIT 1),
    (
      SELECT 1
      FROM {schema}{prefix}outbox_deliveries AS d {only_by_index outbox_jobs_halted}
      WHERE d.queue = s.queue AND {halts_subscriber_key}
      LIMIT 1)) END

-- name: backlog_jobs
-- Those of the events that the subscriber is owed. Primary keys.
SELECT s.route, e.seq, {{owed_job_columns}}
FROM {schema}{prefix}outbox_subscribers AS s
  CROSS JOIN {schema}{prefix}outbox_events AS e {by_seq}
  CROSS JOIN {schema}{prefix}outbox_owed AS o {by_primary_key}
WHERE s.route = :route
  AND e.seq {in :seqs}
  AND o.route = :route
  AND {owes_event};

-- name: backlog_jobs_postgres
-- The same, in the only order of joins that does not read the whole backlog.
SELECT s.route, e.seq, {{owed_job_columns}}
FROM {schema}{prefix}outbox_subscribers AS s, {schema}{prefix}outbox_events AS e, LATERAL (
  SELECT newest_at
  FROM {schema}{prefix}outbox_owed
  WHERE route = s.route AND {owes_event}
  OFFSET 0) AS o
WHERE s.route = :route
  AND e.seq {in :seqs};

-- name: backlog_front_postgres
-- The first :window events of each route that are not reserved. The other databases need two
-- statements for that. The series covers only the bits from the first to the last. Primary keys.
SELECT s.route, o.seq, {{owed_job_columns}}
FROM {schema}{prefix}outbox_subscribers AS s
  CROSS JOIN LATERAL (
    SELECT b.first_seq + n.place AS seq, b.newest_at
    FROM (
      SELECT w.first_seq, w.newest_at, w.bits & ~coalesce((
        SELECT bit_or(r.open_bits)
        FROM {schema}{prefix}outbox_reservations AS r
        WHERE r.route = w.route AND r.first_seq = w.first_seq), 0) AS free
      FROM {schema}{prefix}outbox_owed AS w
      WHERE w.route = s.route
      ORDER BY w.first_seq
      OFFSET 0) AS b, LATERAL (
      SELECT generate_series(
        60 - length(rtrim(b.free::bit(60)::text, '0')),
        length(ltrim(b.free::bit(60)::text, '0')) - 1) AS place) AS n
    WHERE (b.free >> n.place) & 1 = 1
    LIMIT :window) AS o
  LEFT JOIN LATERAL (
    SELECT * FROM {schema}{prefix}outbox_events WHERE seq = o.seq OFFSET 0) AS e ON true
WHERE s.route {in :routes};

-- name: backlog_events
-- In the order of `read_whole_event`. Primary key.
SELECT e.seq, e.id, e.aggregate_type, e.aggregate_id, e.aggregate_version, e.type, e.payload,
  e.payload_bytes, e.content_type, e.headers, e.created_at, {event_available_at}
FROM {schema}{prefix}outbox_events AS e {by_seq}
WHERE e.seq {in :seqs};

-- piece: insert_first_rows
-- A running job counts as a crash until its result is recorded.
INSERT INTO {schema}{prefix}outbox_deliveries (
  id, event_seq, event_id, route, status, kind, transport, job, queue, priority, retry_delays,
  timeout_ms, timeout_limit_ms, on_failed, on_worker_death, max_deaths, serial_key, serial_limit,
  serial_slot, available_at, worker, dispatch_id, dispatched_at, delivery_timeout_at, deaths,
  finished_at, result{and_slot slot})
SELECT n.in_id, e.seq, e.id, s.route, n.in_status, 'job', 'database', s.job, s.queue, 0,
  s.retry_delays, s.timeout_ms, s.timeout_limit_ms, s.on_failed, s.on_worker_death, s.max_deaths,
  CASE WHEN length(n.in_key) > 0 THEN n.in_key END,
  CASE WHEN length(n.in_key) > 0 THEN 1 END,
  CASE WHEN length(n.in_key) > 0 AND n.in_status = 'dispatched' THEN 0 END,
  n.in_due,
  CASE WHEN n.in_status <> 'pending' THEN n.in_worker END,
  CASE WHEN n.in_status <> 'pending' THEN n.in_dispatch END,
  CASE WHEN n.in_status <> 'pending' THEN n.in_began END,
  CASE WHEN n.in_status = 'dispatched' THEN n.in_timeout END,
  CASE WHEN n.in_status = 'dispatched' THEN 1 ELSE 0 END,
  CASE WHEN n.in_status = 'completed' THEN {statement_time} END,
  CASE WHEN n.in_status = 'completed' THEN 'done' END{and_event_slot}

-- name: backlog_add_rows
-- Primary keys.
{{insert_first_rows}}
FROM (
    SELECT :in_id AS in_id, :in_status AS in_status, :in_key AS in_key, :in_worker AS in_worker,
      :in_dispatch AS in_dispatch, :in_due AS in_due, :in_began AS in_began,
      :in_timeout AS in_timeout) AS n
  CROSS JOIN {prefix}outbox_subscribers AS s CROSS JOIN {prefix}outbox_events AS e {by_seq}
WHERE s.route = :in_route
  AND e.seq = :in_seq;

-- name: backlog_add_rows_mariadb
-- The rows of one route, as `first_row_json` writes them. Primary keys.
{{insert_first_rows}}
FROM (
    SELECT j.in_id, j.in_seq, j.in_status, CONVERT(UNHEX(j.hex_key) USING utf8mb4) AS in_key,
      j.in_worker, j.in_dispatch,
      CAST('1970-01-01' AS DATETIME(6)) + INTERVAL j.due MICROSECOND AS in_due,
      CAST('1970-01-01' AS DATETIME(6)) + INTERVAL j.began MICROSECOND AS in_began,
      CAST('1970-01-01' AS DATETIME(6)) + INTERVAL j.deadline MICROSECOND AS in_timeout
    FROM JSON_TABLE(:rows, '$[*]' COLUMNS (
      in_id CHAR(36) CHARACTER SET ascii PATH '$[0]',
      in_seq BIGINT PATH '$[1]',
      in_status VARCHAR(16) CHARACTER SET ascii PATH '$[2]',
      hex_key VARCHAR(2048) CHARACTER SET ascii PATH '$[3]',
      in_worker CHAR(36) CHARACTER SET ascii PATH '$[4]',
      in_dispatch CHAR(36) CHARACTER SET ascii PATH '$[5]',
      due BIGINT PATH '$[6]',
      began BIGINT PATH '$[7]',
      deadline BIGINT PATH '$[8]')) AS j) AS n
  STRAIGHT_JOIN {prefix}outbox_events AS e {by_seq} ON e.seq = n.in_seq
  STRAIGHT_JOIN {prefix}outbox_subscribers AS s ON s.route = :route;

-- name: backlog_add_rows_postgres
-- The times come as microseconds. Finished rows need neither the check of each row, nor its search
-- for workers to wake, and their bits keep their events until the commit. Primary keys.
{{insert_first_rows}}
FROM (
    SELECT unnest(:in_id) AS in_id, unnest(:in_route) AS in_route, unnest(:in_seq) AS in_seq,
      unnest(:in_status) AS in_status, unnest(:in_key) AS in_key, unnest(:in_worker) AS in_worker,
      unnest(:in_dispatch) AS in_dispatch,
      timestamptz 'epoch' + unnest(:in_due) * interval '1 microsecond' AS in_due,
      timestamptz 'epoch' + unnest(:in_began) * interval '1 microsecond' AS in_began,
      timestamptz 'epoch' + unnest(:in_timeout) * interval '1 microsecond' AS in_timeout) AS n
  INNER JOIN {schema}{prefix}outbox_subscribers AS s ON s.route = n.in_route
  CROSS JOIN LATERAL (
    SELECT * FROM {schema}{prefix}outbox_events WHERE seq = n.in_seq OFFSET 0) AS e
WHERE (
  SELECT CASE WHEN 'completed' = ALL (:in_status)
    THEN set_config('postrider.copying_job', 'on', true)
      || set_config('postrider.told_queue', t.queue, true) ELSE '' END IS NOT NULL
  FROM {schema}{prefix}outbox_subscribers AS t
  WHERE t.route = (:in_route)[1]);
