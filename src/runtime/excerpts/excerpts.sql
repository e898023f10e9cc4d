-- Excerpts of failed attempts: the latest one for each event and route.

-- name: excerpts_forget
-- Primary key.
DELETE FROM {schema}{prefix}outbox_excerpts
WHERE event_seq = :seq
  AND route = :route;

-- name: excerpts_add
-- After excerpts_forget, in the same transaction.
INSERT INTO {schema}{prefix}outbox_excerpts (event_seq, route, event_id, failed_at, code, excerpt)
VALUES (:seq, :route, :id, :now, :code, :excerpt);

-- name: excerpts_of_event
-- The id guards against a number that was used again. Primary key.
SELECT route, failed_at, code, excerpt
FROM {schema}{prefix}outbox_excerpts
WHERE event_seq = :seq
  AND event_id = :id
ORDER BY route;

-- name: excerpts_delete_orphans
-- Scans the excerpts, and looks up each event by its primary key.
DELETE FROM {schema}{prefix}outbox_excerpts
WHERE NOT EXISTS (
  SELECT 1
  FROM {schema}{prefix}outbox_events AS e
  WHERE e.seq = event_seq);
