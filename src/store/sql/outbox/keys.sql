-- Idempotency keys and the receipts of consumers.

-- name: keys_claim
-- Takes the key for an event that is about to be written, unless it is taken. Waits for a
-- transaction that is taking it. Primary key.
INSERT INTO {schema}{prefix}outbox_keys (scope, {key_column}, event_id, content_hash)
VALUES (:scope, :key, :event_id, :content_hash)
{if_absent};

-- name: keys_get
-- The event that took the key, and whether it had the same content. Locked, so that the row is seen
-- that was in the way, and not an older snapshot of the caller's. Primary key.
SELECT k.event_id,
  CASE k.content_hash WHEN :content_hash THEN 'same' ELSE 'other' END AS content
FROM {schema}{prefix}outbox_keys AS k
WHERE k.scope = :scope
  AND k.{key_column} = :key
{latest_version};

-- name: keys_purgeable
-- How many are older, as far as they are counted. Index alone: outbox_keys_age.
SELECT count(*)
FROM (
  SELECT 1
  FROM {schema}{prefix}outbox_keys AS k
  WHERE k.created_at <= :before
  LIMIT :limit) AS o;

-- name: inbox_claim
-- Records a message, unless it was recorded before. Primary key.
INSERT INTO {schema}{prefix}inbox_receipts (consumer, source, message_id, content_hash)
VALUES (:consumer, :source, :message_id, :content_hash)
{if_absent};

-- name: inbox_get
-- Whether the message that was recorded had the same content. Locked, as in keys_get. Primary key.
SELECT CASE r.content_hash WHEN :content_hash THEN 'same' ELSE 'other' END AS content
FROM {schema}{prefix}inbox_receipts AS r
WHERE r.consumer = :consumer
  AND r.source = :source
  AND r.message_id = :message_id
{latest_version};

-- name: inbox_purgeable
-- How many are older, as far as they are counted. Index alone: inbox_receipts_age.
SELECT count(*)
FROM (
  SELECT 1
  FROM {schema}{prefix}inbox_receipts AS r
  WHERE r.received_at <= :before
  LIMIT :limit) AS o;
