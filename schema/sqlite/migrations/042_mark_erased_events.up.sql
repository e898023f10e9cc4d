-- Marks the events that earlier versions have erased. Those left no mark, so an event counts as erased
-- if it has no content and the audit log has a later erasure that could have selected it.
--
-- Oldest version: 0.7.0
-- Locks: the database, while it runs. It reads outbox_events only if `erase` has ever run.

UPDATE {prefix}outbox_events
SET erased_at = (SELECT max(a.at) FROM {prefix}postrider_audit AS a WHERE a.action = 'erase')
WHERE EXISTS (SELECT 1 FROM {prefix}postrider_audit AS a WHERE a.action = 'erase')
  AND payload IS NULL AND payload_bytes IS NULL AND headers IS NULL
  AND created_at <= (SELECT max(a.at) FROM {prefix}postrider_audit AS a WHERE a.action = 'erase')
  AND (
    created_at <= (
      SELECT max(a.at) FROM {prefix}postrider_audit AS a WHERE a.action = 'erase' AND a.object = 'events')
    OR aggregate_type || '/' || aggregate_id IN (
      SELECT a.object FROM {prefix}postrider_audit AS a WHERE a.action = 'erase'));
