-- Messages that receivers have stored, and the versions of aggregates that they have processed.

-- The column `source` includes the queue; see values/inbox_source.hpp. A message that waits
-- behind another is parked: it is due in a century, so that no scan reads it, until it is woken.

-- name: inbox_messages_line
-- Whether this message is stored ('own'), and the first row of its line ('head'), in its queue and
-- among the rows without a queue. BETWEEN and the order make PostgreSQL use the first index even
-- without statistics; with `=` or IN it reads all rows of the consumer. The last row says which
-- receipts were purged. Indexes: inbox_messages_identity, inbox_messages_line, a primary key.
SELECT 'own', o.id, o.version, o.available_at, o.received_at
FROM (
  SELECT m.id, m.version, m.available_at, m.received_at
  FROM {schema}{prefix}inbox_messages AS m
  WHERE m.consumer = :consumer
    AND m.source = :source
    AND m.message_id BETWEEN :message_id AND :message_id
    AND m.content_hash = :content_hash
  ORDER BY m.message_id
  LIMIT 1) AS o
UNION ALL
SELECT 'own', o.id, o.version, o.available_at, o.received_at
FROM (
  SELECT m.id, m.version, m.available_at, m.received_at
  FROM {schema}{prefix}inbox_messages AS m
  WHERE m.consumer = :consumer
    AND m.source = :queue_source
    AND m.message_id BETWEEN :message_id AND :message_id
    AND m.content_hash = :content_hash
  ORDER BY m.message_id
  LIMIT 1) AS o
UNION ALL
SELECT 'head', h.id, h.version, h.available_at, h.received_at
FROM (
  SELECT m.id, m.version, m.available_at, m.received_at
  FROM {schema}{prefix}inbox_messages AS m {by_index inbox_messages_line_idx}
  WHERE m.consumer = :consumer
    AND m.source = :queue_source
    AND m.ordering_key = :ordering_key
    AND length(:ordering_key) > 0
    AND (m.status = 'pending' OR :halt = 1)
  ORDER BY m.version, m.id
  LIMIT 1) AS h
UNION ALL
SELECT 'head', h.id, h.version, h.available_at, h.received_at
FROM (
  SELECT m.id, m.version, m.available_at, m.received_at
  FROM {schema}{prefix}inbox_messages AS m {by_index inbox_messages_line_idx}
  WHERE m.consumer = :consumer
    AND m.source = :source
    AND m.ordering_key = :ordering_key
    AND length(:ordering_key) > 0
    AND (m.status = 'pending' OR :halt = 1)
  ORDER BY m.version, m.id
  LIMIT 1) AS h
UNION ALL
SELECT 'horizon', z.id_time_ms, z.received_ms, NULL, NULL
FROM {schema}{prefix}inbox_horizons AS z
WHERE z.consumer = :consumer
  AND z.source = :receipt_source;

-- name: inbox_messages_heads
-- The first row of a line under one source. Index: inbox_messages_line.
SELECT m.ordering_key, m.id, m.version, m.available_at, m.received_at
FROM {prefix}inbox_messages AS m {only_by_index inbox_messages_line}
WHERE m.consumer = :consumer
  AND m.source = :source
  AND m.ordering_key = :ordering_key
  AND (m.status = 'pending' OR :halt = 1)
ORDER BY m.version, m.id
LIMIT 1;

-- name: inbox_messages_heads_postgres
-- The same for several lines.
SELECT k.name, h.*
FROM unnest(:keys) AS k (name), LATERAL (
  SELECT m.id, m.version, m.available_at, m.received_at
  FROM {schema}{prefix}inbox_messages AS m
  WHERE m.consumer = :consumer
    AND m.source = :source
    AND m.ordering_key = k.name
    AND (m.status = 'pending' OR :halt = 1)
  ORDER BY m.version, m.id
  LIMIT 1) AS h;

-- name: inbox_messages_traces_postgres
-- Which of these ids (0) have a receipt or a row, and which of these keys (1) have a row. Unlike
-- EXISTS, a subquery with LIMIT never becomes a join that reads all rows of the consumer.
-- Indexes: the primary key of the receipts, inbox_messages_identity, inbox_messages_line.
-- The row 2 has the time up to which receipts were purged.
SELECT 2, CAST({greatest}(z.id_time_ms, z.received_ms) AS text)
FROM {schema}{prefix}inbox_horizons AS z
WHERE z.consumer = :consumer
  AND z.source = :receipt_source
UNION ALL
SELECT 0, i.id
FROM unnest(:ids) AS i (id), LATERAL (
  SELECT 1
  FROM {schema}{prefix}inbox_receipts AS r
  WHERE r.consumer = :consumer
    AND r.source = :receipt_source
    AND r.message_id = i.id
  LIMIT 1) AS found
UNION ALL
SELECT 0, i.id
FROM unnest(:ids) AS i (id), (VALUES (:source), (:queue_source)) AS s (source), LATERAL (
  SELECT 1
  FROM {schema}{prefix}inbox_messages AS m
  WHERE m.consumer = :consumer
    AND m.source = s.source
    AND m.message_id BETWEEN i.id AND i.id
  ORDER BY m.message_id
  LIMIT 1) AS found
UNION ALL
SELECT 1, k.name
FROM unnest(:keys) AS k (name), (VALUES (:source), (:queue_source)) AS s (source), LATERAL (
  SELECT 1
  FROM {schema}{prefix}inbox_messages AS m
  WHERE m.consumer = :consumer
    AND m.source = s.source
    AND m.ordering_key = k.name
  ORDER BY m.version, m.id
  LIMIT 1) AS found;

-- name: inbox_messages_traces_sqlite
-- The same.
SELECT 2, CAST({greatest}(z.id_time_ms, z.received_ms) AS TEXT)
FROM {schema}{prefix}inbox_horizons AS z
WHERE z.consumer = :consumer
  AND z.source = :receipt_source
UNION ALL
SELECT 0, i.value
FROM json_each(:ids) AS i
WHERE EXISTS (
    SELECT 1
    FROM {prefix}inbox_receipts AS r
    WHERE r.consumer = :consumer
      AND r.source = :receipt_source
      AND r.message_id = i.value)
  OR EXISTS (
    SELECT 1
    FROM {prefix}inbox_messages AS m {only_by_index inbox_messages_identity}
    WHERE m.consumer = :consumer
      AND m.source IN (:source, :queue_source)
      AND m.message_id = i.value)
UNION ALL
SELECT 1, k.value
FROM json_each(:keys) AS k
WHERE EXISTS (
  SELECT 1
  FROM {prefix}inbox_messages AS m {only_by_index inbox_messages_line}
  WHERE m.consumer = :consumer
    AND m.source IN (:source, :queue_source)
    AND m.ordering_key = k.value);

-- name: inbox_messages_traces_mariadb
-- The same, but a long line can hide others. The caller then asks again without its key.
SELECT 2, CAST({greatest}(z.id_time_ms, z.received_ms) AS BINARY)
FROM {schema}{prefix}inbox_horizons AS z
WHERE z.consumer = :consumer
  AND z.source = :receipt_source
UNION ALL
SELECT 0, CAST(r.message_id AS BINARY)
FROM {prefix}inbox_receipts AS r {by_primary_key}
WHERE r.consumer = :consumer
  AND r.source = :receipt_source
  AND r.message_id {in :ids}
UNION ALL (
  SELECT 0, m.message_id
  FROM {prefix}inbox_messages AS m {only_by_index inbox_messages_identity}
  WHERE m.consumer = :consumer
    AND m.source IN (:source, :queue_source)
    AND m.message_id {in :ids}
  LIMIT :limit)
UNION ALL (
  SELECT 1, m.ordering_key
  FROM {prefix}inbox_messages AS m {only_by_index inbox_messages_line}
  WHERE m.consumer = :consumer
    AND m.source IN (:source, :queue_source)
    AND m.ordering_key {in :keys}
  LIMIT :limit);

-- name: inbox_messages_equal_receipt
-- Primary key.
SELECT 1
FROM {schema}{prefix}inbox_receipts AS r
WHERE r.consumer = :consumer
  AND r.source = :source
  AND r.message_id = :message_id
  AND r.content_hash = :content_hash;

-- name: inbox_messages_insert
-- Stores a message, unless it is there. Index: inbox_messages_identity.
INSERT INTO {schema}{prefix}inbox_messages (
  consumer, source, message_id, content_hash, ordering_key, version, type, partition_key, headers,
  body, status, attempts, failure_code, available_at, received_at)
VALUES (
  :consumer, :source, :message_id, :content_hash, :ordering_key, :version, :type, :partition_key,
  :headers, :body, :status, :attempts, :failure_code,
  {now_plus_ms :delay_ms},
  {now})
{or_keep attempts};

-- name: inbox_messages_due
-- The longest due rows from a time on, each with the first row of its line. Indexes:
-- inbox_messages_due, inbox_messages_line.
SELECT {inbox_entry}, CASE WHEN m.ordering_key = '' THEN m.id ELSE (
  SELECT h.id
  FROM {schema}{prefix}inbox_messages AS h {by_index inbox_messages_line_idx}
  WHERE h.consumer = m.consumer
    AND h.source = m.source
    AND h.ordering_key = m.ordering_key
    AND (h.status = 'pending' OR :halt = 1)
  ORDER BY h.version, h.id
  LIMIT 1) END
FROM (
  SELECT {inbox_entry}
  FROM {schema}{prefix}inbox_messages AS m {by_index inbox_messages_due_idx}
  WHERE m.consumer = :consumer
    AND m.source = :source
    AND m.status = 'pending'
    AND m.available_at >= :since
    AND m.available_at <= {statement_time}
  ORDER BY m.available_at
  LIMIT :limit) AS m
ORDER BY m.available_at;

-- name: inbox_messages_lock_free
-- Locks those of these rows that no handler's transaction has locked. Primary key.
SELECT m.id
FROM {schema}{prefix}inbox_messages AS m {by_primary_key}
WHERE m.id {in :ids}
{skip_locked};

-- name: inbox_messages_park
-- For due rows that are not first in their lines. Primary key.
UPDATE {schema}{prefix}inbox_messages {by_primary_key}
SET available_at = {now_plus_ms :delay_ms}
WHERE id {in :ids}
  AND available_at <= {now};

-- name: inbox_messages_lines
-- The rows of the lines that follow a key, in order. Index: inbox_messages_line.
SELECT m.ordering_key, m.status, m.available_at, m.received_at
FROM {schema}{prefix}inbox_messages AS m {by_index inbox_messages_line_idx}
WHERE m.consumer = :consumer
  AND m.source = :source
  AND m.ordering_key > :after
ORDER BY m.ordering_key, m.version, m.id
LIMIT :limit;

-- name: inbox_messages_take
-- A row, if it is due and no other receiver is processing it. Primary key.
SELECT {inbox_entry}, m.version_waived, m.partition_key, m.headers, m.body
FROM {schema}{prefix}inbox_messages AS m
WHERE m.id = :id
  AND m.status = 'pending'
  AND m.available_at <= {statement_time}
{skip_locked};

-- name: inbox_messages_update
-- Records an attempt, unless another receiver has begun a later one. Primary key.
UPDATE {schema}{prefix}inbox_messages
SET status = :status, attempts = :attempts, failure_code = :failure_code,
  available_at = {now_plus_ms :delay_ms}
WHERE id = :id
  AND attempts = :expected_attempts;

-- name: inbox_messages_get_envelope
-- Primary key.
SELECT m.headers
FROM {schema}{prefix}inbox_messages AS m
WHERE m.id = :id;

-- name: inbox_messages_set_envelope
-- Primary key.
UPDATE {schema}{prefix}inbox_messages
SET headers = :headers
WHERE id = :id;

-- name: inbox_messages_leave_line
-- For a message that must not halt its aggregate. Primary key.
UPDATE {schema}{prefix}inbox_messages
SET ordering_key = '', version = -1
WHERE id = :id;

-- name: inbox_messages_join_line
-- For such a message when it is retried. Primary key.
UPDATE {schema}{prefix}inbox_messages
SET ordering_key = :ordering_key
WHERE id = :id;

-- name: inbox_messages_delete
-- Primary key.
DELETE FROM {schema}{prefix}inbox_messages
WHERE id = :id;

-- name: inbox_messages_wake
-- Makes rows due that are parked, or have waited for a missing version. IS TRUE keeps the planner from
-- the index of pending rows. Primary key.
UPDATE {schema}{prefix}inbox_messages {by_seq}
SET available_at = {statement_time},
  attempts = CASE failure_code WHEN 'version_gap' THEN 0 ELSE attempts END
WHERE id {in :ids}
  AND (status = 'pending') IS TRUE
  AND (failure_code = 'version_gap' OR available_at > {now_plus_ms :parked_after_ms});

-- name: inbox_parts_owner_mariadb
-- The row of a message that has no parts yet. Index: inbox_messages_identity.
SELECT m.id
FROM {schema}{prefix}inbox_messages AS m
WHERE m.consumer = :consumer
  AND m.source = :source
  AND m.message_id = :message_id
  AND m.content_hash = :content_hash
  AND NOT EXISTS (SELECT 1 FROM {schema}{prefix}inbox_parts AS p WHERE p.inbox_id = m.id)
FOR UPDATE;

-- name: inbox_parts_insert_mariadb
-- Primary key.
INSERT INTO {schema}{prefix}inbox_parts (inbox_id, number, field, bytes)
VALUES (:id, :number, :field, :bytes);

-- name: inbox_parts_get_mariadb
-- Primary key.
SELECT p.field, p.bytes
FROM {schema}{prefix}inbox_parts AS p
WHERE p.inbox_id = :id
ORDER BY p.number;

-- name: inbox_versions_get
-- Primary key.
SELECT v.version
FROM {schema}{prefix}inbox_versions AS v
WHERE v.consumer = :consumer
  AND v.source = :source
  AND v.ordering_key = :ordering_key;

-- name: inbox_versions_advance
-- A version never goes back. Primary key.
INSERT INTO {schema}{prefix}inbox_versions (consumer, source, ordering_key, version)
VALUES (:consumer, :source, :ordering_key, :version)
{or_update consumer, source, ordering_key}
  version = {greatest}({prefix}inbox_versions.version, :version);

-- name: inbox_messages_count
-- For `inbox status`. Reads the whole table.
SELECT m.consumer, m.source,
  count(CASE m.status WHEN 'pending' THEN 1 END),
  count(CASE m.status WHEN 'failed' THEN 1 END),
  min(m.received_at)
FROM {schema}{prefix}inbox_messages AS m
GROUP BY m.consumer, m.source
ORDER BY m.consumer, m.source;

-- name: inbox_messages_list
-- One page for people; an empty filter matches all. Primary key.
SELECT {inbox_entry}, m.headers
FROM {schema}{prefix}inbox_messages AS m
WHERE m.id > :after
  AND (:consumer = '' OR m.consumer = :consumer)
  AND (:status = '' OR m.status = :status)
ORDER BY m.id
LIMIT :limit;

-- name: inbox_messages_get
-- Primary key.
SELECT {inbox_entry}, m.version_waived, m.partition_key, m.headers, m.body
FROM {schema}{prefix}inbox_messages AS m
WHERE m.id = :id;

-- name: inbox_messages_lock
-- A row that a person is about to change. Primary key.
SELECT {inbox_entry}
FROM {schema}{prefix}inbox_messages AS m
WHERE m.id = :id
{for_update};

-- name: inbox_messages_retry
-- Whoever retries a message that failed the version check overrules that check. Primary key.
UPDATE {schema}{prefix}inbox_messages
SET version_waived = (version_waived OR failure_code IN ('version_gap', 'version_stale')),
  status = 'pending', attempts = 0, available_at = {now}
WHERE id = :id;

-- name: inbox_messages_write_receipt
-- For a discarded message, so that a later copy of it is a duplicate. Primary keys.
INSERT INTO {schema}{prefix}inbox_receipts (consumer, source, message_id, content_hash)
SELECT m.consumer, :source, m.message_id, m.content_hash
FROM {schema}{prefix}inbox_messages AS m
WHERE m.id = :id
{if_absent};
