-- Receipts: which messages a consumer has processed.

-- name: inbox_claim
-- Records a message; writes nothing when it was recorded before. Waits for an open transaction that
-- has recorded it. Primary key.
INSERT INTO {schema}{prefix}inbox_receipts (consumer, source, message_id, content_hash)
VALUES ($1::text, $2::text, $3::text, $4::bytea)
ON CONFLICT (consumer, source, message_id) DO NOTHING;

-- name: inbox_get
-- Whether the message that was recorded had the same content. Primary key.
SELECT CASE r.content_hash WHEN $4::bytea THEN 'same' ELSE 'other' END AS content
FROM {schema}{prefix}inbox_receipts AS r
WHERE r.consumer = $1::text
  AND r.source = $2::text
  AND r.message_id = $3::text;

-- name: inbox_purge_postgres
-- Deletes the oldest, and skips those that another purge has locked. Index: inbox_receipts_age_idx.
-- The rows are then found by their place, which costs half as much as the primary key.
WITH chosen AS MATERIALIZED (
  SELECT o.tableoid AS relation, o.ctid AS place
  FROM {schema}{prefix}inbox_receipts AS o
  WHERE o.received_at <= :before
  ORDER BY o.received_at
  LIMIT :limit
  FOR UPDATE SKIP LOCKED)
DELETE FROM {schema}{prefix}inbox_receipts AS r
WHERE {{is_chosen}};
