-- Searching jobs. A search reads the deliveries in slices of event numbers, so that no statement
-- takes long. Those that end in _failed read only dead letters. The words in braces are defined in
-- sql_words.hpp.

-- name: job_search_bounds
-- The lowest and the highest event that has a delivery. Index on (event_seq, route, generation).
SELECT
  (SELECT min(event_seq) FROM {schema}{prefix}outbox_deliveries),
  (SELECT max(event_seq) FROM {schema}{prefix}outbox_deliveries);

-- name: job_search_down
-- Where a slice of :rows rows ends. Index on (event_seq, route, generation).
SELECT d.event_seq
FROM {schema}{prefix}outbox_deliveries AS d
WHERE d.event_seq <= :start
ORDER BY d.event_seq DESC
LIMIT 1 OFFSET :rows;

-- name: job_search_up
-- The same in the other direction.
SELECT d.event_seq
FROM {schema}{prefix}outbox_deliveries AS d
WHERE d.event_seq >= :start
ORDER BY d.event_seq
LIMIT 1 OFFSET :rows;

-- name: job_search_down_failed
-- The index of dead letters.
SELECT d.event_seq
FROM {schema}{prefix}outbox_deliveries AS d {by_failed_index}
WHERE d.event_seq <= :start
  AND d.status = 'failed'
  AND {current}
ORDER BY d.event_seq DESC
LIMIT 1 OFFSET :rows;

-- name: job_search_up_failed
-- The index of dead letters.
SELECT d.event_seq
FROM {schema}{prefix}outbox_deliveries AS d {by_failed_index}
WHERE d.event_seq >= :start
  AND d.status = 'failed'
  AND {current}
ORDER BY d.event_seq
LIMIT 1 OFFSET :rows;

-- name: job_search_slice
-- The jobs of one slice that meet all conditions. Index on (event_seq, route, generation).
SELECT {found_job}
FROM {schema}{prefix}outbox_deliveries AS d
WHERE {job_conditions};

-- name: job_search_slice_failed
-- The index of dead letters.
SELECT {found_job}
FROM {schema}{prefix}outbox_deliveries AS d {by_failed_index}
WHERE d.status = 'failed'
  AND {job_conditions};

-- name: job_search_ids
-- Those of the jobs with these ids that meet all conditions. Primary key, and the index on
-- (event_seq, route, generation).
SELECT DISTINCT {found_job}
FROM {schema}{prefix}outbox_deliveries AS asked {by_id}
  CROSS JOIN {schema}{prefix}outbox_deliveries AS d {by_index outbox_deliveries_generation_key}
WHERE asked.id {in :id_list}
  AND d.event_seq = asked.event_seq
  AND d.route = asked.route
  AND (length(:is_counted) = 0 OR d.generation = asked.generation)
  AND {job_conditions};

-- name: job_search_errors
-- Those of a slice's rows whose failures mention a text. Index on (event_seq, route, generation), and
-- the primary key of the errors.
SELECT CAST(d.id AS CHAR(36))
FROM {schema}{prefix}outbox_deliveries AS d
WHERE {job_error_conditions};

-- name: job_search_errors_failed
-- The index of dead letters, and the primary key of the errors.
SELECT CAST(d.id AS CHAR(36))
FROM {schema}{prefix}outbox_deliveries AS d {by_failed_index}
WHERE d.status = 'failed'
  AND {job_error_conditions};

-- name: job_causes
-- Why the failed jobs of one slice have failed. The index of dead letters.
SELECT CAST(d.id AS CHAR(36)), d.job, d.failure_code, d.failure_detail
FROM {schema}{prefix}outbox_deliveries AS d {by_failed_index}
WHERE d.event_seq BETWEEN :low AND :high
  AND d.status = 'failed'
  AND d.kind = 'job'
  AND {current};

-- name: job_cause_messages
-- The beginnings of their latest messages, which not every role may read. The index of dead letters,
-- and primary keys.
SELECT
  CAST(d.id AS CHAR(36)),
  (
    SELECT substr(r.message, 1, 400)
    FROM {schema}{prefix}outbox_job_failures AS f
      LEFT JOIN {schema}{prefix}outbox_job_errors AS r
        ON r.delivery_id = f.delivery_id AND r.dispatch_id = f.dispatch_id
    WHERE f.delivery_id = d.id
    ORDER BY f.attempt DESC
    LIMIT 1)
FROM {schema}{prefix}outbox_deliveries AS d {by_failed_index}
WHERE d.event_seq BETWEEN :low AND :high
  AND d.status = 'failed'
  AND d.kind = 'job'
  AND {current};

-- name: job_search_place
-- Where the job with this id, of any generation, stands in the order of a search. Primary key.
SELECT d.event_seq, d.route
FROM {schema}{prefix}outbox_deliveries AS d
WHERE d.id = {id}
  AND d.kind = 'job';

-- name: job_errors
-- The stored errors of all generations of a job. Index on (event_seq, route, generation), and the
-- primary key of the errors.
SELECT CAST(r.dispatch_id AS CHAR(36)), r.type, r.message, r.stack
FROM {schema}{prefix}outbox_deliveries AS d
  INNER JOIN {schema}{prefix}outbox_job_errors AS r ON r.delivery_id = d.id
WHERE d.event_seq = :seq
  AND d.route = :route;

-- name: job_latest_error_message
-- The beginning of the message of a row's latest failure. Primary keys.
SELECT substr(r.message, 1, 200)
FROM {schema}{prefix}outbox_job_failures AS f
  LEFT JOIN {schema}{prefix}outbox_job_errors AS r
    ON r.delivery_id = f.delivery_id AND r.dispatch_id = f.dispatch_id
WHERE f.delivery_id = {id}
ORDER BY f.attempt DESC
LIMIT 1;
