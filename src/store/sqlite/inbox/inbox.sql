-- Receipts: which messages a consumer has processed.

-- name: inbox_purge
-- Deletes the oldest. Index: inbox_receipts_age, then the primary key.
DELETE FROM {prefix}inbox_receipts
WHERE (consumer, source, message_id) IN (
  SELECT r.consumer, r.source, r.message_id
  FROM {prefix}inbox_receipts AS r
  WHERE r.received_at <= :before
  ORDER BY r.received_at
  LIMIT :limit);
