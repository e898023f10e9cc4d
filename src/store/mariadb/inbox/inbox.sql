-- Receipts: which messages a consumer has processed.

-- name: inbox_purge
-- Deletes the oldest that are not locked. Index: inbox_receipts_age_idx, then the primary key.
DELETE r
FROM (
    SELECT o.consumer, o.source, o.message_id
    FROM {prefix}inbox_receipts AS o FORCE INDEX ({prefix}inbox_receipts_age_idx)
    WHERE o.received_at <= :before
    ORDER BY o.received_at
    LIMIT :limit
    FOR UPDATE SKIP LOCKED) AS oldest
  STRAIGHT_JOIN {prefix}inbox_receipts AS r FORCE INDEX (PRIMARY)
    ON r.consumer = oldest.consumer AND r.source = oldest.source
      AND r.message_id = oldest.message_id;
