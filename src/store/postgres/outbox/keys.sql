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

-- piece: is_chosen
-- The row `r` is one of `chosen`. A place repeats between the partitions of a table, so the relation
-- has to match too. The pairs are never compared in a table without partitions.
r.ctid = ANY (ARRAY(SELECT c.place FROM chosen AS c))
  AND (
    r.tableoid = ALL (ARRAY(SELECT DISTINCT c.relation FROM chosen AS c))
    OR (r.tableoid, r.ctid) IN (SELECT c.relation, c.place FROM chosen AS c))

-- name: keys_purge_postgres
-- Deletes the oldest, and skips those that another purge has locked. Index: outbox_keys_age_idx.
-- The rows are then found by their place, which costs half as much as the primary key.
WITH chosen AS MATERIALIZED (
  SELECT o.tableoid AS relation, o.ctid AS place
  FROM {schema}{prefix}outbox_keys AS o
  WHERE o.created_at <= :before
  ORDER BY o.created_at
  LIMIT :limit
  FOR UPDATE SKIP LOCKED)
DELETE FROM {schema}{prefix}outbox_keys AS r
WHERE {{is_chosen}};
