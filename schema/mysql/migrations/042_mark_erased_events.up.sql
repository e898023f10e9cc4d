-- Marks the events that earlier versions have erased. Those left no mark, so an event counts as erased
-- if it has no content and the audit log has a later erasure that could have selected it.
--
-- Oldest version: 0.7.0
-- Locks: the events that it reads. It reads outbox_events only if `erase` has ever run.

SET @postrider_last_seq = (
  SELECT max(seq) FROM {prefix}outbox_events
  WHERE EXISTS (SELECT 1 FROM {prefix}postrider_audit AS a WHERE a.action = 'erase'));

-- The newest event comes separately, because a scan that reaches the end of the table blocks inserts.
UPDATE {prefix}outbox_events
SET erased_at = (SELECT max(a.at) FROM {prefix}postrider_audit AS a WHERE a.action = 'erase')
WHERE seq < @postrider_last_seq AND routed_at IS NOT NULL
  AND payload IS NULL AND payload_bytes IS NULL AND headers IS NULL
  AND created_at <= (SELECT max(a.at) FROM {prefix}postrider_audit AS a WHERE a.action = 'erase')
  AND (
    created_at <= (
      SELECT max(a.at) FROM {prefix}postrider_audit AS a WHERE a.action = 'erase' AND a.object = 'events')
    OR CAST(concat(aggregate_type, '/', aggregate_id) AS BINARY) IN (
      SELECT CAST(a.object AS BINARY) FROM {prefix}postrider_audit AS a WHERE a.action = 'erase'));

UPDATE {prefix}outbox_events
SET erased_at = (SELECT max(a.at) FROM {prefix}postrider_audit AS a WHERE a.action = 'erase')
WHERE seq = @postrider_last_seq AND routed_at IS NOT NULL
  AND payload IS NULL AND payload_bytes IS NULL AND headers IS NULL
  AND created_at <= (SELECT max(a.at) FROM {prefix}postrider_audit AS a WHERE a.action = 'erase')
  AND (
    created_at <= (
      SELECT max(a.at) FROM {prefix}postrider_audit AS a WHERE a.action = 'erase' AND a.object = 'events')
    OR CAST(concat(aggregate_type, '/', aggregate_id) AS BINARY) IN (
      SELECT CAST(a.object AS BINARY) FROM {prefix}postrider_audit AS a WHERE a.action = 'erase'));
