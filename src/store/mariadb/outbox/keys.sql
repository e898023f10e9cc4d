-- Idempotency keys: which event a request wrote.

-- name: keys_purge
-- Deletes the oldest that are not locked. Index: outbox_keys_age_idx, then the primary key.
DELETE k
FROM (
    SELECT o.scope, o.`key`
    FROM {prefix}outbox_keys AS o FORCE INDEX ({prefix}outbox_keys_age_idx)
    WHERE o.created_at <= :before
    ORDER BY o.created_at
    LIMIT :limit
    FOR UPDATE SKIP LOCKED) AS oldest
  STRAIGHT_JOIN {prefix}outbox_keys AS k FORCE INDEX (PRIMARY)
    ON k.scope = oldest.scope AND k.`key` = oldest.`key`;
