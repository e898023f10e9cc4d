-- Targets that are dead, moved or throttled.

-- name: targets_find
-- Before messages are sent. Primary key.
SELECT t.destination, t.target, t.state, t.reason, t.event_id, t.moved_to, t.throttled_until,
  t.since
FROM {schema}{prefix}outbox_targets AS t
WHERE (t.throttled_until IS NULL OR t.throttled_until > :now)
  AND t.destination = :destination
  AND t.target {in :targets};

-- name: targets_list
-- For people. No index: it is rare, and one would be paid for with every record.
SELECT t.destination, t.target, t.state, t.reason, t.event_id, t.moved_to, t.throttled_until,
  t.since
FROM {schema}{prefix}outbox_targets AS t
WHERE (t.throttled_until IS NULL OR t.throttled_until > :now)
ORDER BY t.since DESC, t.destination, t.target
LIMIT :limit;

-- name: targets_put
-- The destination's latest word counts. Primary key.
INSERT INTO {schema}{prefix}outbox_targets
  (destination, target, state, reason, event_id, moved_to, throttled_until, since)
VALUES (:destination, :target, :state, :reason, :event_id, :moved_to, :throttled_until, :since)
{or_update destination, target} state = :state,
  reason = :reason,
  event_id = :event_id,
  moved_to = :moved_to,
  throttled_until = :throttled_until,
  since = :since;

-- name: targets_delete
-- Revives a target. Primary key.
DELETE FROM {schema}{prefix}outbox_targets
WHERE destination = :destination
  AND target = :target;

-- name: targets_lock
-- Locks the row of a shared pace, creating it if necessary. Primary key.
INSERT INTO {schema}{prefix}outbox_targets
  (destination, target, state, reason, event_id, moved_to, throttled_until, since)
VALUES (:destination, :target, 'throttled', 'paced', '', '', :now, :now)
{or_update destination, target} since = :now;

-- name: targets_get_turn
-- When the last turn of a shared pace ends. Primary key.
SELECT t.throttled_until
FROM {schema}{prefix}outbox_targets AS t
WHERE t.destination = :destination
  AND t.target = :target;
