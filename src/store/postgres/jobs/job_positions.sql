-- Where the lanes of jobs begin; see postgres_job_positions.hpp.
--
-- The server counts the entries that a session reads in each index, those of dead rows included. The
-- count can be reset between transactions, so only differences within one have a meaning.

-- name: jobs_entries_read
-- The count for the index of broker routes if $1, or else for that of queues. No table.
-- Only here: no other database keeps old versions of rows in its indexes in this way.
SELECT pg_stat_get_xact_tuples_returned(to_regclass(
  CASE
    WHEN $1::boolean THEN '{schema}{prefix}outbox_jobs_hand_out_idx'
    ELSE '{schema}{prefix}outbox_jobs_take_idx'
  END));

-- name: jobs_queue_lanes
-- The first pending job of each lane in some ranges of the index. A range is a queue $2, the priority
-- $3, time $4 and id $5 at which it starts, and its last priority $6. First comes one row for each
-- range, in order, with the count of entries after its probe, and without a job if it is empty. The
-- rows of further lanes follow. $1 time. Index: outbox_jobs_take_idx.
-- Only here: no other database keeps old versions of rows in its indexes in this way.
WITH RECURSIVE lanes AS (
  SELECT r.queue, r.last_priority, h.priority, h.available_at, h.id, h.serial_key,
    pg_stat_get_xact_tuples_returned(
      (SELECT to_regclass('{schema}{prefix}outbox_jobs_take_idx'))) AS entries
  FROM unnest($2::text[], $3::integer[], $4::timestamptz[], $5::uuid[], $6::integer[]) AS r (
      queue, priority, available_at, id, last_priority)
    LEFT JOIN LATERAL (
      SELECT d.priority, d.available_at, d.id, d.serial_key
      FROM {schema}{prefix}outbox_deliveries AS d
      WHERE d.queue = r.queue
        AND d.status = 'pending'
        AND d.transport = 'database'
        AND (d.priority, d.available_at, d.id)
          >= (r.priority, coalesce(r.available_at, '-infinity'), r.id)
        AND d.priority <= r.last_priority
      ORDER BY d.priority, d.available_at, d.id
      LIMIT 1) AS h ON true
  UNION ALL
  SELECT l.queue, l.last_priority, h.priority, h.available_at, h.id, h.serial_key, NULL
  FROM lanes AS l
    CROSS JOIN LATERAL (
      SELECT d.priority, d.available_at, d.id, d.serial_key
      FROM {schema}{prefix}outbox_deliveries AS d
      WHERE d.queue = l.queue
        AND d.status = 'pending'
        AND d.transport = 'database'
        AND d.priority > l.priority
        AND d.priority <= l.last_priority
      ORDER BY d.priority, d.available_at, d.id
      LIMIT 1) AS h
  WHERE l.priority < l.last_priority)
SELECT l.queue, l.priority, l.available_at, l.id, l.serial_key IS NOT NULL AS has_serial_key,
  l.entries, (SELECT coalesce($1::timestamptz, clock_timestamp())) AS now
FROM lanes AS l;

-- name: jobs_route_lanes
-- The same for broker routes, each of which is one lane with the priority 0. Index:
-- outbox_jobs_hand_out_idx.
-- Only here: no other database keeps old versions of rows in its indexes in this way.
SELECT r.route, h.priority, h.available_at, h.id, h.serial_key IS NOT NULL AS has_serial_key,
  pg_stat_get_xact_tuples_returned(
    (SELECT to_regclass('{schema}{prefix}outbox_jobs_hand_out_idx'))) AS entries,
  (SELECT coalesce($1::timestamptz, clock_timestamp())) AS now
FROM unnest($2::text[], $3::integer[], $4::timestamptz[], $5::uuid[], $6::integer[]) AS r (
    route, priority, available_at, id, last_priority)
  LEFT JOIN LATERAL (
    SELECT 0::smallint AS priority, d.available_at, d.id, d.serial_key
    FROM {schema}{prefix}outbox_deliveries AS d
    WHERE d.route = r.route
      AND d.status = 'pending'
      AND d.transport = 'broker'
      AND (d.available_at, d.id) >= (coalesce(r.available_at, '-infinity'), r.id)
    ORDER BY d.available_at, d.id
    LIMIT 1) AS h ON true;
