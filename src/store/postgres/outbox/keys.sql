-- Idempotency keys: which event a request wrote.

-- name: keys_claim
-- Takes the key for an event that is about to be written; writes and returns nothing when it is
-- taken. Waits for an open transaction that has taken it. Primary key.
INSERT INTO {schema}{prefix}outbox_keys (scope, key, event_id, content_hash)
VALUES ($1::text, $2::text, $3::uuid, $4::bytea)
ON CONFLICT (scope, key) DO NOTHING
RETURNING event_id;

-- name: keys_get
-- The event that took the key, and whether it had the same content. Primary key.
SELECT k.event_id::text,
  CASE k.content_hash WHEN $3::bytea THEN 'same' ELSE 'other' END AS content
FROM {schema}{prefix}outbox_keys AS k
WHERE k.scope = $1::text
  AND k.key = $2::text;

-- name: keys_purge_postgres
-- Deletes the oldest, and skips those that another purge has locked. Index: outbox_keys_age_idx.
-- The rows are then found by their place, which costs half as much as the primary key.
DELETE FROM {schema}{prefix}outbox_keys
WHERE ctid = ANY (ARRAY(
  SELECT o.ctid
  FROM {schema}{prefix}outbox_keys AS o
  WHERE o.created_at <= :before
  ORDER BY o.created_at
  LIMIT :limit
  FOR UPDATE SKIP LOCKED));
