-- The reads of lane_reads.hpp. They need the column fairness_key.

-- piece: waiting_job_columns
-- In the order of `read_waiting_job`.
d.available_at, d.id, d.queue, d.serial_key, d.serial_limit, d.fairness_key, d.timeout_ms,
  d.status, d.transport, d.priority, d.route

-- piece: lane_of_queue
FROM {schema}{prefix}outbox_deliveries AS d {only_by_index outbox_jobs_take}
WHERE d.status = 'pending'
  AND d.transport = 'database'
  AND d.queue = :name
  AND d.priority = :priority

-- piece: lane_of_route
FROM {schema}{prefix}outbox_deliveries AS d {only_by_index outbox_jobs_hand_out}
WHERE d.status = 'pending'
  AND d.transport = 'broker'
  AND d.route = :name

-- piece: due_from_place kind
{{lane_of_{{kind}}}}
  AND d.available_at <= :now
  AND {from_place}
ORDER BY d.available_at, d.id

-- piece: keyless_in_slice kind
-- The slice ends by a count, because PostgreSQL reads past a place while the times are equal.
SELECT s.*
FROM (
  SELECT {{waiting_job_columns}}
  {{due_from_place {{kind}}}}
  LIMIT :jobs) AS s
WHERE s.serial_key IS NULL
  AND s.fairness_key IS NULL
ORDER BY s.available_at, s.id
LIMIT :limit

-- piece: with_serial_key
FROM {schema}{prefix}outbox_deliveries AS d {only_by_index outbox_jobs_serial}
WHERE d.queue = :queue
  AND {has_open_serial_key}

-- piece: with_fairness_key
FROM {schema}{prefix}outbox_deliveries AS d {only_by_index outbox_jobs_fairness}
WHERE d.queue = :queue
  AND {has_pending_fairness_key}

-- piece: first_of_fairness_key key
SELECT {{waiting_job_columns}}
{{with_fairness_key}}
  AND d.{pending_fairness_key} = {{key}}
  AND d.transport = :transport
  AND d.priority = :priority
  AND d.available_at <= :now
ORDER BY d.available_at, d.id
LIMIT :limit

-- piece: distinct_keys kind
-- Jumps from one key to the next.
WITH RECURSIVE found AS (
  SELECT :after AS name, 0 AS nth
  UNION ALL
  SELECT n.name, f.nth + 1
  FROM found AS f
    CROSS JOIN LATERAL (
      SELECT d.{{kind}}_key AS name
      {{with_{{kind}}_key}}
        AND d.{{kind}}_key > f.name
      ORDER BY d.{{kind}}_key
      LIMIT 1) AS n
  WHERE f.nth < :limit)
SELECT f.name
FROM found AS f
WHERE f.nth > 0
ORDER BY f.nth

-- name: turns_front_of_queue
-- The first due jobs of a queue and priority. Index: outbox_jobs_take.
SELECT {{waiting_job_columns}}
{{due_from_place queue}}
LIMIT :limit;

-- name: turns_front_of_route
-- The same for a broker route. Index: outbox_jobs_hand_out.
SELECT {{waiting_job_columns}}
{{due_from_place route}}
LIMIT :limit;

-- name: turns_place_in_queue
-- The place behind so many due jobs. Covering index: outbox_jobs_take.
SELECT d.available_at, d.id
{{due_from_place queue}}
LIMIT 1 OFFSET :jobs;

-- name: turns_place_in_route
-- The same for a broker route. Covering index: outbox_jobs_hand_out.
SELECT d.available_at, d.id
{{due_from_place route}}
LIMIT 1 OFFSET :jobs;

-- name: turns_keyless_in_queue
-- The first jobs without a key among so many due jobs. Index: outbox_jobs_take.
{{keyless_in_slice queue}};

-- name: turns_keyless_in_route
-- The same for a broker route. Index: outbox_jobs_hand_out.
{{keyless_in_slice route}};

-- name: turns_serial_keys
-- The next serial keys of a queue, once for each open job. Index: outbox_jobs_serial.
SELECT d.{open_serial_key}
{{with_serial_key}}
  AND d.{open_serial_key} > :after
ORDER BY d.{open_serial_key}
LIMIT :limit;

-- name: turns_serial_keys_postgres
-- The same, with each key once.
{{distinct_keys serial}};

-- name: turns_fairness_keys
-- The next fairness keys of a queue, once for each pending job. Index: outbox_jobs_fairness.
SELECT d.{pending_fairness_key}
{{with_fairness_key}}
  AND d.{pending_fairness_key} > :after
ORDER BY d.{pending_fairness_key}
LIMIT :limit;

-- name: turns_fairness_keys_postgres
-- The same, with each key once.
{{distinct_keys fairness}};

-- name: turns_serial_jobs
-- The first open jobs of a serial key, whatever their lane. Index: outbox_jobs_serial.
SELECT {{waiting_job_columns}}
{{with_serial_key}}
  AND d.{open_serial_key} = :key
ORDER BY d.event_seq, d.id
LIMIT :limit;

-- name: turns_serial_jobs_postgres
-- The same for several keys. For BETWEEN, see the piece open_of_key of PostgreSQL's store.
SELECT j.*
FROM unnest(:keys) AS k (name)
  CROSS JOIN LATERAL (
    SELECT {{waiting_job_columns}}
    {{with_serial_key}}
      AND d.serial_key BETWEEN k.name AND k.name
    ORDER BY d.serial_key, d.event_seq, d.id
    LIMIT :limit) AS j;

-- name: turns_fairness_jobs
-- The first due jobs of a fairness key. Index: outbox_jobs_fairness.
{{first_of_fairness_key :key}};

-- name: turns_fairness_jobs_postgres
-- The same for several keys.
SELECT j.*
FROM unnest(:keys) AS k (name)
  CROSS JOIN LATERAL ({{first_of_fairness_key k.name}}) AS j;

-- name: turns_queue_has_keys
-- Whether any open job of a queue has a key. Indexes: outbox_jobs_serial, outbox_jobs_fairness.
SELECT
  CASE
    WHEN EXISTS (SELECT 1 {{with_serial_key}}) OR EXISTS (SELECT 1 {{with_fairness_key}}) THEN 1
    ELSE 0
  END;
