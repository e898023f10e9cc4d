-- What receivers report about themselves, and what they have stored.

-- name: receiver_report_put
-- Primary key.
INSERT INTO {schema}{prefix}inbox_receivers (
  id, consumer, queue, process, state, detail, since, undelivered, processed, duplicates, failed,
  mean_duration_ms, reported_at)
VALUES (
  :id, :consumer, :queue, :process, :state, :detail, :since, :lag, :processed, :duplicates, :failed,
  :mean_duration_ms, :now)
{or_update id}
  state = :state, detail = :detail, since = :since, undelivered = :lag, processed = :processed,
  duplicates = :duplicates, failed = :failed, mean_duration_ms = :mean_duration_ms,
  reported_at = :now;

-- name: receiver_report_delete
-- Primary key.
DELETE FROM {schema}{prefix}inbox_receivers
WHERE id = :id;

-- name: receiver_reports
-- Reads the table, which has one row for each receiver.
SELECT id, consumer, queue, process, state, detail, since, undelivered, processed, duplicates,
  failed, mean_duration_ms, reported_at
FROM {schema}{prefix}inbox_receivers
ORDER BY consumer, queue, reported_at;

-- name: inbox_stored_counts
-- Reads all stored messages. A message that waits behind another is not due.
SELECT consumer, source,
  count(CASE WHEN status = 'pending' THEN 1 END),
  count(CASE WHEN status = 'failed' THEN 1 END),
  count(CASE WHEN status = 'pending' AND failure_code = 'behind' THEN 1 END),
  min(received_at),
  min(CASE WHEN status = 'pending' AND available_at <= :now THEN available_at END),
  max(CASE WHEN status = 'failed' THEN id END)
FROM {schema}{prefix}inbox_messages
GROUP BY consumer, source
ORDER BY consumer, source;

-- name: inbox_failure_code
-- Primary key.
SELECT failure_code
FROM {schema}{prefix}inbox_messages
WHERE id = :id;
