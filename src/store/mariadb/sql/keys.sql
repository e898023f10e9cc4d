-- Idempotency keys: which event a request wrote.

-- name: keys_purge
-- Deletes the oldest. Index: outbox_keys_age_idx.
DELETE FROM {prefix}outbox_keys
WHERE created_at <= :before
ORDER BY created_at
LIMIT :limit;
