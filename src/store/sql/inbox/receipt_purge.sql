-- Deleting old receipts.

-- The statements that find rows by a list of ids do so one by one. With IN or ANY, the servers may read
-- all rows of the source, and MariaDB then also waits for the receipts of running handlers.

-- piece: receipt_ids_mariadb
json_table(json_array :ids, '$[*]' COLUMNS (id VARCHAR(255) CHARACTER SET utf8mb4 PATH '$')) AS i

-- piece: locked_receipts_postgres
-- The key is checked too, because the partitions of a table repeat each other's positions. These
-- conditions cannot use an index, so the rows are still found by their positions.
ctid = ANY (ARRAY(
  SELECT found.ctid
  FROM unnest(:ids) AS i (id), LATERAL (
    SELECT r.ctid
    FROM {schema}{prefix}inbox_receipts AS r
    WHERE r.consumer = :consumer AND r.source = :source AND r.message_id = i.id
    LIMIT 1) AS found))
  AND consumer IS NOT DISTINCT FROM :consumer
  AND source IS NOT DISTINCT FROM :source
  AND array_position(:ids, message_id) > 0

-- name: receipts_oldest
-- It skips those that another transaction has locked. Index: inbox_receipts_age.
SELECT r.consumer, r.source, r.message_id, r.received_at
FROM {schema}{prefix}inbox_receipts AS r {by_index inbox_receipts_age_idx}
WHERE r.received_at <= :before
ORDER BY r.received_at
LIMIT :limit
{skip_locked};

-- name: receipts_of_jobs
-- The receipt of a subscriber's job has the job's id, and that of any other job has its event's. The
-- unique indexes on the two ids; per event the index on (event_seq, route, generation).
SELECT CAST(d.id AS CHAR(36))
FROM {schema}{prefix}outbox_deliveries AS d {by_id}
WHERE d.id {in :ids}
UNION ALL
SELECT CAST(e.id AS CHAR(36))
FROM {schema}{prefix}outbox_events AS e
WHERE e.id {in :ids}
  AND (
    SELECT count(*)
    FROM {schema}{prefix}outbox_deliveries AS j
    WHERE j.event_seq = e.seq AND j.kind = 'job') > 0;

-- name: receipts_next_source
-- A stored message can have another source than its receipt. Index: inbox_messages_identity.
SELECT m.source
FROM {schema}{prefix}inbox_messages AS m {only_by_index inbox_messages_identity}
WHERE m.consumer = :consumer
  AND m.source > :after
ORDER BY m.source
LIMIT 1;

-- name: receipts_next_source_mariadb
-- The same. With `=`, MySQL would filter all messages of the consumer instead of seeking.
SELECT m.source
FROM {prefix}inbox_messages AS m {only_by_index inbox_messages_identity}
WHERE m.consumer IN (:consumer, '')
  AND m.source > :after
ORDER BY m.consumer, m.source
LIMIT 1;

-- name: receipts_of_messages
-- A handler can commit its receipt and fail afterwards. Index: inbox_messages_identity.
SELECT m.message_id
FROM {schema}{prefix}inbox_messages AS m {only_by_index inbox_messages_identity}
WHERE m.consumer = :consumer
  AND m.source = :source
  AND m.message_id {in :ids};

-- name: receipts_of_messages_postgres
-- The same. BETWEEN and the order choose that index even without statistics.
SELECT i.id
FROM unnest(:ids) AS i (id), LATERAL (
  SELECT 1
  FROM {schema}{prefix}inbox_messages AS m
  WHERE m.consumer = :consumer
    AND m.source = :source
    AND m.message_id BETWEEN i.id AND i.id
  ORDER BY m.message_id
  LIMIT 1) AS found;

-- name: receipts_of_messages_mariadb
-- The same.
SELECT m.message_id
FROM {{receipt_ids_mariadb}}
  STRAIGHT_JOIN {prefix}inbox_messages AS m {only_by_index inbox_messages_identity}
    ON m.consumer = :consumer AND m.source = :source AND m.message_id = i.id;

-- name: receipts_renew
-- Primary key.
UPDATE {schema}{prefix}inbox_receipts
SET received_at = :now
WHERE consumer = :consumer
  AND source = :source
  AND message_id {in :ids};

-- name: receipts_renew_postgres
-- The same.
UPDATE {schema}{prefix}inbox_receipts
SET received_at = :now
WHERE {{locked_receipts_postgres}};

-- name: receipts_delete
-- Primary key.
DELETE FROM {schema}{prefix}inbox_receipts
WHERE consumer = :consumer
  AND source = :source
  AND message_id {in :ids};

-- name: receipts_delete_mariadb
-- The same.
DELETE r
FROM {{receipt_ids_mariadb}}
  STRAIGHT_JOIN {prefix}inbox_receipts AS r {by_primary_key}
    ON r.consumer = :consumer AND r.source = :source AND r.message_id = i.id;

-- name: receipts_delete_postgres
-- The same.
DELETE FROM {schema}{prefix}inbox_receipts
WHERE {{locked_receipts_postgres}};

-- name: receipts_raise_horizon
-- Primary key.
INSERT INTO {schema}{prefix}inbox_horizons (consumer, source, id_time_ms, received_ms)
VALUES (:consumer, :source, :id_time_ms, :received_ms)
{or_update consumer, source}
  id_time_ms = {greatest}({prefix}inbox_horizons.id_time_ms, :id_time_ms),
  received_ms = {greatest}({prefix}inbox_horizons.received_ms, :received_ms);
