-- Messages that receivers have stored, and the versions of aggregates that they have processed.
-- For SQLite and MariaDB, whose CMakeLists.txt fill in the words that differ. In MariaDB the names
-- of indexes end in _idx.

-- name: inbox_messages_line
-- Whether this message is stored ('own'), and the first row of its line ('head'). Indexes:
-- inbox_messages_identity, inbox_messages_line.
SELECT 'own', m.id, m.version
FROM {prefix}inbox_messages AS m
WHERE m.consumer = :consumer
  AND m.source = :source
  AND m.message_id = :message_id
  AND m.content_hash = :content_hash
UNION ALL
SELECT 'head', h.id, h.version
FROM (
  SELECT m.id, m.version
  FROM {prefix}inbox_messages AS m
  WHERE m.consumer = :consumer
    AND m.source = :source
    AND m.ordering_key = :ordering_key
    AND :ordering_key <> ''
    AND (m.status = 'pending' OR :halt = 1)
  ORDER BY m.version, m.id
  LIMIT 1) AS h;

-- name: inbox_messages_insert
-- Stores a message, unless it is there. Index: inbox_messages_identity.
INSERT INTO {prefix}inbox_messages (
  consumer, source, message_id, content_hash, ordering_key, version, type, partition_key, headers,
  body, status, attempts, failure_code, available_at, received_at)
VALUES (
  :consumer, :source, :message_id, :content_hash, :ordering_key, :version, :type, :partition_key,
  :headers, :body, :status, :attempts, :failure_code,
  @after_delay@,
  @now@)
@on_duplicate@ attempts = attempts;

-- name: inbox_messages_due
-- Due rows that are first in their line. Indexes: inbox_messages_due, inbox_messages_line.
SELECT m.id, m.consumer, m.source, m.message_id, m.type, m.ordering_key,
  m.version, m.status, m.attempts, m.failure_code,
  @format_time@(m.available_at@time_format@),
  @format_time@(m.received_at@time_format@)
FROM {prefix}inbox_messages AS m
WHERE m.consumer = :consumer
  AND m.source = :source
  AND m.status = 'pending'
  AND m.available_at <= @now@
  AND (m.ordering_key = '' OR m.id = (
    SELECT h.id
    FROM {prefix}inbox_messages AS h
    WHERE h.consumer = m.consumer
      AND h.source = m.source
      AND h.ordering_key = m.ordering_key
      AND (h.status = 'pending' OR :halt = 1)
    ORDER BY h.version, h.id
    LIMIT 1))
ORDER BY m.available_at
LIMIT :limit;

-- name: inbox_messages_take
-- A row, if it is due and no other receiver is processing it. Primary key.
SELECT m.id, m.consumer, m.source, m.message_id, m.type, m.ordering_key,
  m.version, m.status, m.attempts, m.failure_code,
  @format_time@(m.available_at@time_format@),
  @format_time@(m.received_at@time_format@),
  CASE WHEN m.version_waived THEN '1' ELSE '0' END, m.partition_key, m.headers, m.body
FROM {prefix}inbox_messages AS m
WHERE m.id = :id
  AND m.status = 'pending'
  AND m.available_at <= @now@
@skip_locked@;

-- name: inbox_messages_update
-- Records an attempt, unless another receiver has begun a later one. Primary key.
UPDATE {prefix}inbox_messages
SET status = :status, attempts = :attempts, failure_code = :failure_code,
  available_at = @after_delay@
WHERE id = :id
  AND attempts = :expected_attempts;

-- name: inbox_messages_leave_line
-- For a dead letter that must not halt its aggregate. Primary key.
UPDATE {prefix}inbox_messages
SET ordering_key = '', version = -1
WHERE id = :id;

-- name: inbox_messages_delete
-- Primary key.
DELETE FROM {prefix}inbox_messages
WHERE id = :id;

-- name: inbox_messages_wake
-- Makes a row due that has waited for a missing version. Primary key.
UPDATE {prefix}inbox_messages
SET available_at = @now@, attempts = 0
WHERE id = :id
  AND status = 'pending'
  AND failure_code = 'version_gap';

-- name: inbox_versions_get
-- Primary key.
SELECT v.version
FROM {prefix}inbox_versions AS v
WHERE v.consumer = :consumer
  AND v.source = :source
  AND v.ordering_key = :ordering_key;

-- name: inbox_versions_advance
-- A version never goes back. Primary key.
INSERT INTO {prefix}inbox_versions (consumer, source, ordering_key, version)
VALUES (:consumer, :source, :ordering_key, :version)
@on_duplicate@ version = @greatest@(version, :version);

-- name: inbox_messages_count
-- For `inbox status`. Reads the whole table.
SELECT m.consumer, m.source,
  count(CASE m.status WHEN 'pending' THEN 1 END),
  count(CASE m.status WHEN 'failed' THEN 1 END),
  @format_time@(min(m.received_at)@time_format@)
FROM {prefix}inbox_messages AS m
GROUP BY m.consumer, m.source
ORDER BY m.consumer, m.source;

-- name: inbox_messages_list
-- One page for people; an empty filter matches all. Primary key.
SELECT m.id, m.consumer, m.source, m.message_id, m.type, m.ordering_key,
  m.version, m.status, m.attempts, m.failure_code,
  @format_time@(m.available_at@time_format@),
  @format_time@(m.received_at@time_format@)
FROM {prefix}inbox_messages AS m
WHERE m.id > :after
  AND (:consumer = '' OR m.consumer = :consumer)
  AND (:status = '' OR m.status = :status)
ORDER BY m.id
LIMIT :limit;

-- name: inbox_messages_get
-- Primary key.
SELECT m.id, m.consumer, m.source, m.message_id, m.type, m.ordering_key,
  m.version, m.status, m.attempts, m.failure_code,
  @format_time@(m.available_at@time_format@),
  @format_time@(m.received_at@time_format@),
  CASE WHEN m.version_waived THEN '1' ELSE '0' END, m.partition_key, m.headers, m.body
FROM {prefix}inbox_messages AS m
WHERE m.id = :id;

-- name: inbox_messages_lock
-- A row that a person is about to change. Primary key.
SELECT m.id, m.consumer, m.source, m.message_id, m.type, m.ordering_key,
  m.version, m.status, m.attempts, m.failure_code,
  @format_time@(m.available_at@time_format@),
  @format_time@(m.received_at@time_format@)
FROM {prefix}inbox_messages AS m
WHERE m.id = :id
@for_update@;

-- name: inbox_messages_retry
-- Whoever retries a message that failed the version check overrules that check. Primary key.
UPDATE {prefix}inbox_messages
SET version_waived = (version_waived OR failure_code IN ('version_gap', 'version_stale')),
  status = 'pending', attempts = 0, available_at = @now@
WHERE id = :id;

-- name: inbox_messages_write_receipt
-- For a discarded message, so that a later copy of it is a duplicate. Primary keys.
INSERT INTO {prefix}inbox_receipts (consumer, source, message_id, content_hash)
SELECT m.consumer, m.source, m.message_id, m.content_hash
FROM {prefix}inbox_messages AS m
WHERE m.id = :id
@on_duplicate@ consumer = {prefix}inbox_receipts.consumer;

-- name: inbox_messages_audit
-- One line, in the transaction of the change. No index.
INSERT INTO {prefix}postrider_audit (at, who, action, object, reason, detail)
VALUES (@now@, :who, :action, :object, :reason, :detail);
