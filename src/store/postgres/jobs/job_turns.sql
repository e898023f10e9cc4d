-- What lets keys take turns in the fetches of job_fetch.sql; see postgres_job_turns.hpp.

-- piece: has_keys job
-- Whether an open job of this job's queue has a key. The probes read from the end, because the
-- entries of finished jobs gather at the front. On a database that lacks the column fairness_key,
-- that name means the column of `absent`. Indexes: outbox_jobs_serial_idx, outbox_jobs_fairness_idx.
coalesce(
  (
    SELECT d.serial_key FROM {schema}{prefix}outbox_deliveries AS d
    WHERE d.queue = {{job}}.queue AND d.status IN ('pending', 'dispatched')
      AND d.serial_key IS NOT NULL
    ORDER BY d.serial_key DESC LIMIT 1),
  (
    SELECT k.name
    FROM (SELECT NULL::text AS fairness_key) AS absent,
      LATERAL (
        SELECT fairness_key AS name FROM {schema}{prefix}outbox_deliveries AS d
        WHERE d.queue = {{job}}.queue AND d.status = 'pending' AND fairness_key IS NOT NULL
        ORDER BY 1 DESC LIMIT 1) AS k)) IS NOT NULL

-- piece: route_has_keys
-- The same for the queue of the last pending job of the route `a`.
EXISTS (
  SELECT
  FROM (
    SELECT d.queue
    FROM {schema}{prefix}outbox_deliveries AS d
    WHERE d.route = a.route
      AND {{pending 'broker'}}
    ORDER BY d.available_at DESC, d.id DESC
    LIMIT 1) AS z
  WHERE {{has_keys z}})

-- piece: turn_parameters
-- The jobs that a fetch tries first, in order, each with its lane.
turn_names text[], turn_priorities integer[], turn_ids uuid[]

-- piece: turns_of_lane name priority
SELECT t.id, 'pending' AS status
FROM unnest($turn_names, $turn_priorities, $turn_ids) AS t (name, priority, id)
WHERE t.name = {{name}}
  AND t.priority = {{priority}}
OFFSET 0

-- piece: lock_turn transport admits
-- Locks the job `t` if it may still start, unless somebody else has it.
SELECT {{candidate_columns}}
FROM {schema}{prefix}outbox_deliveries AS d
WHERE d.id = t.id
  AND (d.status, d.transport) IS NOT DISTINCT FROM (t.status, {{transport}})
  AND d.available_at <= (SELECT c.now FROM clock AS c)
  AND {{{{admits}}}}
FOR NO KEY UPDATE OF d SKIP LOCKED

-- piece: take_from_lane_in_turn
-- The chosen jobs of lane `l`, and then the others by due time.
SELECT x.*
FROM ({{turns_of_lane a.queue l.priority}}) AS t
  CROSS JOIN LATERAL ({{lock_turn 'database' take_admits}}) AS x
UNION ALL
SELECT y.*
FROM ({{take_from_lane}}) AS y
WHERE y.id <> ALL ($turn_ids)

-- piece: hand_out_from_route_in_turn
-- The same for the route `a`.
SELECT x.*
FROM ({{turns_of_lane a.route 0}}) AS t
  CROSS JOIN LATERAL ({{lock_turn 'broker' hand_out_admits}}) AS x
UNION ALL
SELECT y.*
FROM ({{hand_out_from_route}}) AS y
WHERE y.id <> ALL ($turn_ids)

-- name: jobs_take_in_turn
-- The same as jobs_take, with chosen jobs.
-- Only here: works on sets; SQLite goes row by row.
PARAMETERS ({{take_parameters}}, {{turn_parameters}}, {{lane_parameters}})
{{take_statement take_from_lane_in_turn}};

-- name: jobs_hand_out_in_turn
-- The same as jobs_hand_out, with chosen jobs.
-- Only here: works on sets; SQLite goes row by row.
PARAMETERS ({{hand_out_parameters}}, {{turn_parameters}}, {{lane_parameters}})
{{hand_out_statement hand_out_from_route_in_turn}};

-- name: jobs_keyed_queues
-- The queues that have keys, or all of them unless $looks_for_keys. Each has a row for every lane
-- with more than one due job, which says where that begins, or else one row without a lane.
-- Index: outbox_jobs_take_idx, two probes for each priority.
-- Only here: works on sets; SQLite goes row by row.
PARAMETERS (now timestamptz, queues text[], looks_for_keys boolean, {{lane_parameters}})
WITH RECURSIVE asked AS MATERIALIZED (
  SELECT a.queue, 1 AS at_most
  FROM unnest($queues) AS a (queue)
  WHERE {{not_paused a q}}
    AND (NOT $looks_for_keys OR {{has_keys a}})),
{{take_lanes}}
SELECT a.queue, l.priority, l.available_at, l.id, c.now
FROM asked AS a
  CROSS JOIN (SELECT {{now}} AS now OFFSET 0) AS c
  LEFT JOIN lanes AS l ON l.queue = a.queue AND c.now >= (
    SELECT d.available_at
    FROM {schema}{prefix}outbox_deliveries AS d
    WHERE d.queue = l.queue
      AND d.priority = l.priority
      AND {{pending 'database'}}
      AND (d.available_at, d.id) > (l.available_at, l.id)
    ORDER BY d.available_at, d.id
    LIMIT 1)
ORDER BY a.queue, l.priority;

-- name: jobs_keyed_routes
-- The same for broker routes. Index: outbox_jobs_hand_out_idx.
-- Only here: works on sets; SQLite goes row by row.
PARAMETERS (now timestamptz, routes text[], looks_for_keys boolean, {{lane_parameters}})
SELECT a.route, l.priority, l.available_at, l.id, c.now
FROM unnest($routes) AS a (route)
  {{join_lanes a.route}}
  CROSS JOIN (SELECT {{now}} AS now OFFSET 0) AS c
  LEFT JOIN LATERAL (
    SELECT 0::smallint AS priority, h.available_at, h.id
    FROM ({{first_of_route}}) AS h) AS l ON true
WHERE NOT $looks_for_keys
  OR {{route_has_keys}};
