-- Messages that receivers have stored, and the versions of aggregates that they have processed.
-- Code that all databases share reads the results, so every column is text or bytea.

-- name: inbox_messages_line
-- Whether this message is stored ('own'), and the first row of its line ('head'). Indexes:
-- inbox_messages_identity_idx, inbox_messages_line_idx.
-- $6 is 1 when dead letters halt their line.
SELECT 'own', m.id::text, m.version::text
FROM {schema}{prefix}inbox_messages AS m
WHERE m.consumer = $1::text
  AND m.source = $2::text
  AND m.message_id = $3::text
  AND m.content_hash = $4::bytea
UNION ALL
SELECT 'head', h.id::text, h.version::text
FROM (
  SELECT m.id, m.version
  FROM {schema}{prefix}inbox_messages AS m
  WHERE m.consumer = $1::text
    AND m.source = $2::text
    AND m.ordering_key = $5::text
    AND $5::text <> ''
    AND (m.status = 'pending' OR $6::bigint = 1)
  ORDER BY m.version, m.id
  LIMIT 1) AS h;

-- name: inbox_messages_insert
-- Stores a message, unless it is there. Index: inbox_messages_identity_idx.
INSERT INTO {schema}{prefix}inbox_messages (
  consumer, source, message_id, content_hash, ordering_key, version, type, partition_key, headers,
  body, status, attempts, failure_code, available_at, received_at)
VALUES (
  $1::text, $2::text, $3::text, $4::bytea, $5::text, $6::bigint, $7::text, $8::bytea,
  $9::bytea, $10::bytea, $11::text, $12::bigint, $13::text,
  clock_timestamp() + $14::bigint * interval '1 ms',
  clock_timestamp())
ON CONFLICT (consumer, source, message_id, content_hash) DO NOTHING;

-- name: inbox_messages_due
-- Due rows that are first in their line. Indexes: inbox_messages_due_idx, inbox_messages_line_idx.
-- $3 is 1 when dead letters halt their line.
SELECT m.id::text, m.consumer, m.source, m.message_id, m.type, m.ordering_key,
  m.version::text, m.status, m.attempts::text, m.failure_code,
  to_char(m.available_at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"'),
  to_char(m.received_at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"')
FROM {schema}{prefix}inbox_messages AS m
WHERE m.consumer = $1::text
  AND m.source = $2::text
  AND m.status = 'pending'
  AND m.available_at <= statement_timestamp()
  AND (m.ordering_key = '' OR m.id = (
    SELECT h.id
    FROM {schema}{prefix}inbox_messages AS h
    WHERE h.consumer = m.consumer
      AND h.source = m.source
      AND h.ordering_key = m.ordering_key
      AND (h.status = 'pending' OR $3::bigint = 1)
    ORDER BY h.version, h.id
    LIMIT 1))
ORDER BY m.available_at
LIMIT $4::bigint;

-- name: inbox_messages_take
-- A row, if it is due and no other receiver is processing it. Primary key.
SELECT m.id::text, m.consumer, m.source, m.message_id, m.type, m.ordering_key,
  m.version::text, m.status, m.attempts::text, m.failure_code,
  to_char(m.available_at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"'),
  to_char(m.received_at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"'),
  CASE WHEN m.version_waived THEN '1' ELSE '0' END, m.partition_key, m.headers, m.body
FROM {schema}{prefix}inbox_messages AS m
WHERE m.id = $1::bigint
  AND m.status = 'pending'
  AND m.available_at <= statement_timestamp()
FOR UPDATE SKIP LOCKED;

-- name: inbox_messages_update
-- Records an attempt, unless another receiver has begun a later one. Primary key.
UPDATE {schema}{prefix}inbox_messages
SET status = $3::text, attempts = $4::bigint, failure_code = $5::text,
  available_at = clock_timestamp() + $6::bigint * interval '1 ms'
WHERE id = $1::bigint
  AND attempts = $2::bigint;

-- name: inbox_messages_leave_line
-- For a dead letter that must not halt its aggregate. Primary key.
UPDATE {schema}{prefix}inbox_messages
SET ordering_key = '', version = -1
WHERE id = $1::bigint;

-- name: inbox_messages_delete
-- Primary key.
DELETE FROM {schema}{prefix}inbox_messages
WHERE id = $1::bigint;

-- name: inbox_messages_wake
-- Makes a row due that has waited for a missing version. Primary key.
UPDATE {schema}{prefix}inbox_messages
SET available_at = statement_timestamp(), attempts = 0
WHERE id = $1::bigint
  AND status = 'pending'
  AND failure_code = 'version_gap';

-- name: inbox_versions_get
-- Primary key.
SELECT v.version::text
FROM {schema}{prefix}inbox_versions AS v
WHERE v.consumer = $1::text
  AND v.source = $2::text
  AND v.ordering_key = $3::text;

-- name: inbox_versions_advance
-- A version never goes back. Primary key.
INSERT INTO {schema}{prefix}inbox_versions AS v (consumer, source, ordering_key, version)
VALUES ($1::text, $2::text, $3::text, $4::bigint)
ON CONFLICT (consumer, source, ordering_key)
DO UPDATE SET version = greatest(v.version, excluded.version);

-- name: inbox_messages_count
-- For `inbox status`. Reads the whole table.
SELECT m.consumer, m.source,
  count(CASE m.status WHEN 'pending' THEN 1 END)::text,
  count(CASE m.status WHEN 'failed' THEN 1 END)::text,
  to_char(min(m.received_at) AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"')
FROM {schema}{prefix}inbox_messages AS m
GROUP BY m.consumer, m.source
ORDER BY m.consumer, m.source;

-- name: inbox_messages_list
-- One page for people; an empty filter matches all. Primary key.
SELECT m.id::text, m.consumer, m.source, m.message_id, m.type, m.ordering_key,
  m.version::text, m.status, m.attempts::text, m.failure_code,
  to_char(m.available_at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"'),
  to_char(m.received_at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"')
FROM {schema}{prefix}inbox_messages AS m
WHERE m.id > $1::bigint
  AND ($2::text = '' OR m.consumer = $2::text)
  AND ($3::text = '' OR m.status = $3::text)
ORDER BY m.id
LIMIT $4::bigint;

-- name: inbox_messages_get
-- Primary key.
SELECT m.id::text, m.consumer, m.source, m.message_id, m.type, m.ordering_key,
  m.version::text, m.status, m.attempts::text, m.failure_code,
  to_char(m.available_at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"'),
  to_char(m.received_at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"'),
  CASE WHEN m.version_waived THEN '1' ELSE '0' END, m.partition_key, m.headers, m.body
FROM {schema}{prefix}inbox_messages AS m
WHERE m.id = $1::bigint;

-- name: inbox_messages_lock
-- A row that a person is about to change. Primary key.
SELECT m.id::text, m.consumer, m.source, m.message_id, m.type, m.ordering_key,
  m.version::text, m.status, m.attempts::text, m.failure_code,
  to_char(m.available_at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"'),
  to_char(m.received_at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"')
FROM {schema}{prefix}inbox_messages AS m
WHERE m.id = $1::bigint
FOR UPDATE;

-- name: inbox_messages_retry
-- Whoever retries a message that failed the version check overrules that check. Primary key.
UPDATE {schema}{prefix}inbox_messages
SET version_waived = (version_waived OR failure_code IN ('version_gap', 'version_stale')),
  status = 'pending', attempts = 0, available_at = clock_timestamp()
WHERE id = $1::bigint;

-- name: inbox_messages_write_receipt
-- For a discarded message, so that a later copy of it is a duplicate. Primary keys.
INSERT INTO {schema}{prefix}inbox_receipts (consumer, source, message_id, content_hash)
SELECT m.consumer, m.source, m.message_id, m.content_hash
FROM {schema}{prefix}inbox_messages AS m
WHERE m.id = $1::bigint
ON CONFLICT (consumer, source, message_id) DO NOTHING;

-- name: inbox_messages_audit
-- One line, in the transaction of the change. No index.
INSERT INTO {schema}{prefix}postrider_audit (at, who, action, object, reason, detail)
VALUES (clock_timestamp(), $1::text, $2::text, $3::text, $4::text, $5::text);
