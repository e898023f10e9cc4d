-- What each running receiver says about itself.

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
