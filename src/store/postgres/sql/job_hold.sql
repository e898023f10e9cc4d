-- A fetch that only locks its jobs, and the updates that end its transaction. The rules at the top
-- of jobs.sql apply here too.

-- name: jobs_prepare_hold
-- Takes the table lock of the updates at once. Otherwise an index build could get in between, and
-- its migration would deadlock with the hold.
-- Only here: no other store holds a fetch.
LOCK TABLE {schema}{prefix}outbox_deliveries IN ROW EXCLUSIVE MODE;

-- name: jobs_limit_hold
-- The server ends this transaction if its worker is silent for $1 milliseconds. No table.
-- Only here: no other store holds a fetch.
SELECT set_config('idle_in_transaction_session_timeout', $1::text, true);

-- name: jobs_hold
-- Locks the jobs that jobs_take_simple would dispatch, and returns the same columns. It adds each
-- row's place, and whether the job has neither a unique key nor an expiry time. With lanes, it looks
-- for keys only if $probes_keys is set. Index: outbox_jobs_take_idx.
-- Only here: no other store holds a fetch.
PARAMETERS (
  now timestamptz, worker uuid, queues text[], shares bigint[], max_jobs bigint, max_bytes bigint,
  probes_keys boolean, {{lane_parameters}})
WITH {{simple_asked}}
SELECT {{task_job_columns}}, t.seq, t.event_uuid, t.aggregate_type, t.aggregate_id,
  t.aggregate_version, t.type, t.payload, t.payload_bytes, t.content_type, t.headers, t.created_at,
  t.available_at, t.slot, false AS serial, $max_bytes > 0 AND t.bytes_so_far >= $max_bytes AS cut,
  s.*, t.place::text, t.unique_key IS NULL AND t.expires_at IS NULL AS is_plain
FROM (
  SELECT min(a.now) AS now, min(a.next_at) AS next_at,
    coalesce(bool_and(a.simple AND NOT ($probes_keys AND {{has_keys a}})), true) AS simple
  FROM asked AS a) AS s
  LEFT JOIN LATERAL (
    SELECT p.*, sum(p.bytes) OVER (ROWS UNBOUNDED PRECEDING) AS bytes_so_far
    FROM (
      SELECT j.*, a.now, a.now + j.timeout_ms * interval '1 ms' AS delivery_timeout_at,
        {{task_event_columns}},
        coalesce(octet_length(j.checkpoint), 0) + coalesce(octet_length(e.headers), 0)
          + coalesce(octet_length(e.payload), octet_length(e.payload_bytes), 0) AS bytes
      FROM asked AS a
        CROSS JOIN LATERAL (
          SELECT {{job_columns}}, d.checkpoint, d.unique_key, d.ctid AS place
          {{lock_due_in_lane}}) AS j
        {{join_event j}}
      WHERE s.simple AND {{worker_lives}}
      LIMIT $max_jobs) AS p) AS t ON $max_bytes = 0 OR t.bytes_so_far - t.bytes < $max_bytes;

-- piece: held_parameters
worker uuid, fetched_at timestamptz, ids uuid[], places text[], dispatch_ids uuid[]

-- piece: is_held_row
-- A locked row cannot move. The id is compared in a way that offers the planner no index.
d.ctid = n.place::tid AND d.id IS NOT DISTINCT FROM n.id

-- name: jobs_complete_held
-- Leaves these held jobs as a fetch and jobs_record of a success would. By place.
-- Only here: no other store holds a fetch.
PARAMETERS ({{held_parameters}}, results text[], now timestamptz)
UPDATE {schema}{prefix}outbox_deliveries AS d
SET status = 'completed', dispatch_id = n.dispatch_id, dispatched_at = $fetched_at,
  finished_at = (SELECT {{now}}), worker = $worker, failure_code = '', failure_detail = '',
  result = n.result
FROM unnest($ids, $places, $dispatch_ids, $results) AS n (id, place, dispatch_id, result)
WHERE {{is_held_row}};

-- name: jobs_dispatch_held
-- Leaves these held jobs as jobs_take_simple would. By place.
-- Only here: no other store holds a fetch.
PARAMETERS ({{held_parameters}})
UPDATE {schema}{prefix}outbox_deliveries AS d
SET status = 'dispatched', dispatch_id = n.dispatch_id, dispatched_at = $fetched_at,
  delivery_timeout_at = $fetched_at + d.timeout_ms * interval '1 ms', worker = $worker,
  deaths = d.deaths + 1, result = NULL
FROM unnest($ids, $places, $dispatch_ids) AS n (id, place, dispatch_id)
WHERE {{is_held_row}};

-- name: jobs_await_hold
-- Waits for the lock on the pending job $1, unless its dispatch $2 has ended. Primary key.
-- Only here: no other store holds a fetch.
SELECT 1
FROM {schema}{prefix}outbox_deliveries AS d
WHERE d.id = $1::uuid
  AND d.status IS NOT DISTINCT FROM 'pending'
  AND d.dispatch_id IS DISTINCT FROM $2::uuid
FOR SHARE;
