-- The messages that receivers have stored.

-- name: inbox_stored_counts
-- Reads all stored messages. A message that waits behind another is not due.
SELECT consumer, source,
  count(CASE WHEN status = 'pending' THEN 1 END),
  count(CASE WHEN status = 'failed' THEN 1 END),
  count(CASE WHEN status = 'pending' AND failure_code = 'behind' THEN 1 END),
  min(received_at),
  min(CASE WHEN status = 'pending' AND available_at <= :now THEN available_at END),
  max(CASE WHEN status = 'failed' THEN id END),
  max(CASE
    WHEN status = 'pending'
      AND failure_code NOT IN ('', 'behind', 'redelivered', 'snoozed', 'unfinished')
      AND (received_at <= :failing OR (failure_code = 'no_handler' AND received_at <= :deployed))
    THEN id END)
FROM {schema}{prefix}inbox_messages
GROUP BY consumer, source
ORDER BY consumer, source;

-- name: inbox_failure_code
-- Primary key.
SELECT failure_code
FROM {schema}{prefix}inbox_messages
WHERE id = :id;
