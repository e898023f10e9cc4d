-- Receipts: which messages a consumer has processed.

-- name: inbox_purge
-- Deletes the oldest. Index: inbox_receipts_age_idx.
DELETE FROM {prefix}inbox_receipts
WHERE received_at <= :before
ORDER BY received_at
LIMIT :limit;
