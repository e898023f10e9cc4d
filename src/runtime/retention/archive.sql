-- Copying finished events to the archive before they are deleted.

-- name: archive_slice
-- The next events, each with its size and the number of deliveries that keep it. Primary key; per
-- event the index on (event_seq, route, generation).
SELECT
  e.seq, e.created_at, {routed_at},
  coalesce({byte_length e.payload}, length(e.payload_bytes), 0),
  (
    SELECT count(*)
    FROM {schema}{prefix}outbox_deliveries AS d
    WHERE d.event_seq = e.seq
      AND (
        d.status IN ('held', 'pending', 'dispatched')
        OR (d.status = 'failed' AND d.current)
        OR d.finished_at > :before))
  + {rows_keeping_event},
  CASE WHEN {carries_job} THEN 1 ELSE 0 END
FROM {schema}{prefix}outbox_events AS e
WHERE e.seq > :after
ORDER BY e.seq
LIMIT :limit;

-- name: archive_read
-- The payload of a job is no event. Primary key; the index on (event_seq, route, generation).
SELECT CAST(id AS CHAR(36)), aggregate_type, aggregate_id, type, payload, payload_bytes,
  content_type, headers, aggregate_version, created_at, available_at, seq, erased_at
FROM {schema}{prefix}outbox_events AS e {by_seq}
WHERE seq {in :seq_list}
  AND NOT {carries_job}
ORDER BY seq;

-- name: archive_delete_deliveries
-- Should one be open after all, it stays, and its foreign key keeps the event. Index on
-- (event_seq, route, generation).
DELETE FROM {schema}{prefix}outbox_deliveries
WHERE event_seq {in :seq_list}
  AND finished_at IS NOT NULL;

-- name: archive_delete_deliveries_mariadb
-- The same. A scan of a small table would wait for the locks of writers.
DELETE d
FROM {prefix}outbox_events AS e FORCE INDEX (PRIMARY)
  STRAIGHT_JOIN {prefix}outbox_deliveries AS d
    FORCE INDEX ({prefix}outbox_deliveries_generation_key) ON d.event_seq = e.seq
WHERE e.seq IN :seq_list
  AND d.finished_at IS NOT NULL;

-- name: archive_delete_events
-- Primary key.
DELETE FROM {schema}{prefix}outbox_events
WHERE seq {in :seq_list};

-- name: archive_delete_events_mariadb
-- The same, without a scan.
DELETE e
FROM {prefix}outbox_events AS e FORCE INDEX (PRIMARY)
WHERE e.seq IN :seq_list;
