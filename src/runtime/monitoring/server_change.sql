-- What a process asks a new server after a failover or a move.

-- name: receipts_newest_before
-- Index inbox_receipts_age_idx.
SELECT max(received_at)
FROM {schema}{prefix}inbox_receipts
WHERE received_at < :time;
