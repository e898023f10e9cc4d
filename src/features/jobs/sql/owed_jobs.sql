-- The subscribers' jobs that have no row yet, as operators see them.

-- piece: owed_jobs
-- It has the columns of a job that {job_conditions} asks for. A condition on `o` has to follow.
SELECT e.seq AS event_seq, s.route, 'job' AS kind, {true} AS current, s.queue, s.job, s.on_failed,
  CASE WHEN r.worker IS NULL THEN 'pending' ELSE 'dispatched' END AS status, '' AS failure_code,
  0 AS attempts, nullif(s.job, s.job) AS unique_key,
  CASE WHEN s.is_ordered = 1 THEN {subscriber_key} END AS serial_key,
  {greatest}(
    coalesce(e.routed_at, e.created_at), coalesce({event_available_at}, s.history_at), s.history_at)
    AS available_at,
  r.reserved_at AS dispatched_at, nullif(s.history_at, s.history_at) AS finished_at, r.worker,
  e.id AS event_id, e.type, e.aggregate_type, e.aggregate_id, e.created_at
FROM {schema}{prefix}outbox_owed AS o
  INNER JOIN {schema}{prefix}outbox_subscribers AS s ON s.route = o.route
  INNER JOIN {schema}{prefix}outbox_events AS e {by_seq}
    ON e.seq BETWEEN o.first_seq AND o.first_seq + 59 AND ((o.bits >> {bit_of_event}) & 1) = 1
  LEFT JOIN {schema}{prefix}outbox_reservations AS r
    ON r.route = o.route AND r.first_seq = o.first_seq
      AND ((r.open_bits >> {bit_of_event}) & 1) = 1

-- piece: owed_job_details
-- In the order of `OwedRow`.
d.event_seq, d.route, CAST(d.event_id AS CHAR(36)), d.type, d.aggregate_type, d.aggregate_id,
  d.created_at, d.available_at, d.dispatched_at, CAST(d.worker AS CHAR(36)),
  (SELECT w.name FROM {schema}{prefix}outbox_workers AS w WHERE w.id = d.worker),
  (SELECT w.host FROM {schema}{prefix}outbox_workers AS w WHERE w.id = d.worker)

-- piece: listed_owed_jobs
{{owed_jobs}}
WHERE o.first_seq {in :start_seq_list} AND e.seq {in :seq_list}

-- name: owed_jobs_bounds
-- The index on first_seq.
SELECT
  (SELECT min(first_seq) FROM {schema}{prefix}outbox_owed),
  (SELECT max(first_seq) + 59 FROM {schema}{prefix}outbox_owed);

-- name: owed_jobs_down
-- Where a slice of :rows rows of outbox_owed ends. The same index.
SELECT first_seq
FROM {schema}{prefix}outbox_owed
WHERE first_seq <= :start
ORDER BY first_seq DESC
LIMIT 1 OFFSET :rows;

-- name: owed_jobs_slice
-- Those of one slice that meet all conditions. The same index, and primary keys.
SELECT {{owed_job_details}}
FROM ({{owed_jobs}} WHERE o.first_seq >= :first_start AND o.first_seq <= :high) AS d
WHERE {job_conditions};

-- name: owed_jobs_matching
-- Those of some events that meet all conditions. The same.
SELECT {{owed_job_details}}
FROM ({{listed_owed_jobs}}) AS d
WHERE {job_conditions};

-- name: owed_jobs_of_events
-- The same without conditions.
SELECT {{owed_job_details}}
FROM ({{listed_owed_jobs}}) AS d;

-- name: owed_jobs_of_aggregate
-- Reads the subscriber's backlog up to :seq.
SELECT d.event_seq
FROM ({{owed_jobs}} WHERE o.route = :route AND o.first_seq <= :seq) AS d
WHERE d.event_seq <= :seq
  AND d.aggregate_type = :aggregate_type
  AND d.aggregate_id = :aggregate_id
LIMIT 1001;
