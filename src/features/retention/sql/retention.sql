-- Erasure. An event is finished when it is routed and owed to no route, and none of its deliveries is
-- open or a dead letter. MySQL would take a space for an empty string, so lengths are compared.

-- name: erasure_slice_end
-- NULL behind the last event. Primary key.
SELECT max(s.seq)
FROM (
    SELECT seq
    FROM {schema}{prefix}outbox_events
    WHERE seq > :after
    ORDER BY seq
    LIMIT :limit) AS s;

-- piece: passes_erasure_filter
-- The conditions on the event `e`, apart from its aggregate.
length(:by_filter) > 0
    AND (length(:by_time) = 0 OR e.created_at <= :before)
    AND (length(:type) = 0 OR {type_matches :type})
    AND (
      length(:text) = 0
      OR {find}(e.payload, :text) > 0 OR {find}(e.headers, :text) > 0 OR {find_in_bytes :text} > 0
      OR (
        length(:escaped_text) > 0
        AND (
          {find}(e.payload, :escaped_text) > 0 OR {find}(e.headers, :escaped_text) > 0
          OR {find_in_bytes :escaped_text} > 0)))

-- name: erasure_candidates
-- The events of a slice that may be selected, each with what keeps it from being finished. The caller
-- compares the headers. A saga's timer can outlast its saga by days, and has only the saga's id.
-- Primary keys; per event the index on (event_seq, route, generation).
SELECT e.seq, CAST(e.id AS CHAR(36)), e.type, {routed_at},
  CASE WHEN {{passes_erasure_filter}} THEN 1 ELSE 0 END,
  CASE WHEN e.aggregate_type = :aggregate_type AND e.aggregate_id = :aggregate_id THEN 1 ELSE 0 END,
  CASE WHEN length(:aggregate_id) > 0 OR length(:by_saga) > 0 THEN e.headers END,
  CASE WHEN e.payload IS NULL AND e.payload_bytes IS NULL AND e.headers IS NULL THEN 0 ELSE 1 END,
  (SELECT count(*) FROM {schema}{prefix}outbox_excerpts AS x WHERE x.event_seq = e.seq) + (
    SELECT count(*)
    FROM {schema}{prefix}outbox_deliveries AS o
    WHERE o.event_seq = e.seq
      AND (
        length(o.failure_detail) > 0 OR o.note IS NOT NULL OR o.checkpoint IS NOT NULL
        OR o.result IS NOT NULL
        OR (
          e.erased_at IS NOT NULL
          AND (o.unique_key <> 'erased' OR o.serial_key <> 'erased' OR o.fairness_key <> 'erased'))
        OR (
          SELECT count(*) FROM {schema}{prefix}outbox_job_results AS r WHERE r.delivery_id = o.id) > 0
        OR (
          SELECT count(*) FROM {schema}{prefix}outbox_job_errors AS r WHERE r.delivery_id = o.id) > 0
        OR (
          SELECT count(*)
          FROM {schema}{prefix}outbox_job_failures AS r
          WHERE r.delivery_id = o.id AND length(r.detail) > 0) > 0)),
  CASE WHEN d.status IS NULL AND {routes_owed_event} > 0 THEN 'pending' ELSE d.status END,
  CAST(d.id AS CHAR(36))
FROM {schema}{prefix}outbox_events AS e
  LEFT JOIN {schema}{prefix}outbox_deliveries AS d
    ON d.event_seq = e.seq
      AND d.current
      AND d.status IN ('held', 'pending', 'dispatched', 'failed')
WHERE e.seq > :after
  AND e.seq <= :last
  AND CASE
    WHEN d.status = 'pending' AND e.type LIKE 'saga.%'
      AND (e.type LIKE '%.timer' OR (d.route = '@enqueue' AND d.serial_key IS NULL))
    THEN 0 ELSE 1 END = 1
  AND (
    (length(:by_saga) > 0 AND {find}(e.headers, 'saga-id') > 0)
    OR (
      (
        length(:aggregate_id) = 0
        OR (e.aggregate_type = :aggregate_type AND e.aggregate_id = :aggregate_id)
        OR {find}(e.headers, 'postrider-cause') > 0)
      AND {{passes_erasure_filter}}))
ORDER BY e.seq;

-- name: erasure_clear_events
-- The one change of a routed event that its triggers allow. Primary key.
UPDATE {schema}{prefix}outbox_events {by_primary_key}
SET payload = NULL, payload_bytes = NULL, headers = NULL, erased_at = {now}
WHERE seq {in :seq_list};

-- name: erasure_clear_deliveries
-- An operator may just have reopened one. Index on (event_seq, route, generation).
UPDATE {schema}{prefix}outbox_deliveries {by_index outbox_deliveries_generation_key}
SET failure_detail = '', note = NULL, checkpoint = NULL, result = NULL
WHERE event_seq {in :seq_list}
  AND finished_at IS NOT NULL;

-- name: erasure_clear_keys
-- A key is often taken from the payload. It stays visible that the job had one, which the search for
-- lost jobs relies on. An event that never had content can be rerun, and so keeps its keys. The same
-- index, and the primary key of events.
UPDATE {schema}{prefix}outbox_deliveries {by_index outbox_deliveries_generation_key}
SET unique_key = CASE WHEN unique_key IS NOT NULL THEN 'erased' END,
  serial_key = CASE WHEN serial_key IS NOT NULL THEN 'erased' END,
  fairness_key = CASE WHEN fairness_key IS NOT NULL THEN 'erased' END
WHERE event_seq {in :seq_list}
  AND finished_at IS NOT NULL
  AND (unique_key IS NOT NULL OR serial_key IS NOT NULL OR fairness_key IS NOT NULL)
  AND (SELECT e.erased_at FROM {schema}{prefix}outbox_events AS e WHERE e.seq = event_seq) IS NOT NULL;

-- name: erasure_clear_failures
-- The index on (event_seq, route, generation), and the primary key.
UPDATE {schema}{prefix}outbox_job_failures
SET detail = ''
WHERE delivery_id IN (
  SELECT d.id FROM {schema}{prefix}outbox_deliveries AS d WHERE d.event_seq {in :seq_list});

-- name: erasure_clear_failures_mariadb
-- The same. With a subquery, the server would read the whole table.
UPDATE {prefix}outbox_deliveries AS d {by_index outbox_deliveries_generation_key}
  STRAIGHT_JOIN {prefix}outbox_job_failures AS r {by_primary_key} ON r.delivery_id = d.id
SET r.detail = ''
WHERE d.event_seq {in :seq_list};

-- name: erasure_delete_results
-- The index on (event_seq, route, generation), and the primary key.
DELETE FROM {schema}{prefix}outbox_job_results
WHERE delivery_id IN (
  SELECT d.id FROM {schema}{prefix}outbox_deliveries AS d WHERE d.event_seq {in :seq_list});

-- name: erasure_delete_results_mariadb
-- The same. With a subquery, the server would read the whole table.
DELETE r
FROM {prefix}outbox_deliveries AS d {by_index outbox_deliveries_generation_key}
  STRAIGHT_JOIN {prefix}outbox_job_results AS r {by_primary_key} ON r.delivery_id = d.id
WHERE d.event_seq {in :seq_list};

-- name: erasure_delete_errors
-- The index on (event_seq, route, generation), and the primary key.
DELETE FROM {schema}{prefix}outbox_job_errors
WHERE delivery_id IN (
  SELECT d.id FROM {schema}{prefix}outbox_deliveries AS d WHERE d.event_seq {in :seq_list});

-- name: erasure_delete_errors_mariadb
-- The same. With a subquery, the server would read the whole table.
DELETE r
FROM {prefix}outbox_deliveries AS d {by_index outbox_deliveries_generation_key}
  STRAIGHT_JOIN {prefix}outbox_job_errors AS r {by_primary_key} ON r.delivery_id = d.id
WHERE d.event_seq {in :seq_list};

-- name: erasure_delete_excerpts
-- Primary key.
DELETE FROM {schema}{prefix}outbox_excerpts
WHERE event_seq {in :seq_list};

-- name: erasure_sagas
-- The next sagas in the order of their start, each with whether it has the text, and with its progress
-- if that names a cause. Index: saga_instances_started_idx; per saga the primary key of its rows.
SELECT i.id, i.started_at,
  CASE
    WHEN length(:text) = 0 OR {find}(i.saga_data, :text) > 0 OR {find}(i.saga_data, :escaped_text) > 0
      OR (
        SELECT count(*)
        FROM {schema}{prefix}saga_barrier AS b
        WHERE b.saga_id = i.id
          AND ({find}(b.reply, :text) > 0 OR {find}(b.reply, :escaped_text) > 0)) > 0
    THEN 1 ELSE 0
  END,
  CASE WHEN {find}(i.progress, '"cause"') > 0 THEN i.progress END
FROM {schema}{prefix}saga_instances AS i
WHERE i.started_at >= :since
  AND (i.started_at > :since OR i.id > :after)
ORDER BY i.started_at, i.id
LIMIT :limit;

-- name: erasure_schedules
-- The schedules that would write the text again. It reads all of them.
SELECT s.name
FROM {schema}{prefix}outbox_job_schedules AS s
WHERE {find}(s.payload, :text) > 0 OR {find}(s.payload, :escaped_text) > 0
ORDER BY s.name;
