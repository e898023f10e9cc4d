-- Idempotency keys: which event a request wrote.

-- name: keys_purge
-- Deletes the oldest. Index: outbox_keys_age, then the primary key.
DELETE FROM {prefix}outbox_keys
WHERE (scope, key) IN (
  SELECT k.scope, k.key
  FROM {prefix}outbox_keys AS k
  WHERE k.created_at <= :before
  ORDER BY k.created_at
  LIMIT :limit);
