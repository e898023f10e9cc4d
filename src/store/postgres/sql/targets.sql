-- Targets that are dead, moved or throttled.

-- name: targets_find
-- Before messages are sent. Primary key.
SELECT t.destination, t.target, t.state, t.reason, t.event_id, t.moved_to, t.throttled_until,
  t.since, c.now
FROM {schema}{prefix}outbox_targets AS t,
  (SELECT coalesce($1::timestamptz, clock_timestamp())) AS c (now)
WHERE (t.throttled_until IS NULL OR t.throttled_until > c.now)
  AND t.destination = $2::text
  AND t.target = ANY ($3::text[]);

-- name: targets_list
-- For people. No index: it is rare, and one would be paid for with every record.
SELECT t.destination, t.target, t.state, t.reason, t.event_id, t.moved_to, t.throttled_until,
  t.since, c.now
FROM {schema}{prefix}outbox_targets AS t,
  (SELECT coalesce($1::timestamptz, clock_timestamp())) AS c (now)
WHERE (t.throttled_until IS NULL OR t.throttled_until > c.now)
ORDER BY t.since DESC, t.destination, t.target
LIMIT $2::bigint;

-- name: targets_put
-- The destination's latest word counts. Primary key.
INSERT INTO {schema}{prefix}outbox_targets
  (destination, target, state, reason, event_id, moved_to, throttled_until, since)
SELECT $2::text, $3::text, $4::text, $5::text, $6::text, $7::text,
  c.now + $8::bigint * interval '1 millisecond', c.now
FROM (SELECT coalesce($1::timestamptz, clock_timestamp())) AS c (now)
ON CONFLICT (destination, target) DO UPDATE
SET state = excluded.state,
  reason = excluded.reason,
  event_id = excluded.event_id,
  moved_to = excluded.moved_to,
  throttled_until = excluded.throttled_until,
  since = excluded.since;

-- name: targets_delete
-- Revives a target. Primary key.
DELETE FROM {schema}{prefix}outbox_targets
WHERE destination = $1::text
  AND target = $2::text
RETURNING target;

-- name: targets_reserve
-- Adds a turn of $4 ms to a shared pace, and tells when it ends. Primary key.
INSERT INTO {schema}{prefix}outbox_targets AS t
  (destination, target, state, reason, event_id, moved_to, throttled_until, since)
SELECT $2::text, $3::text, 'throttled', 'paced', '', '',
  c.now + $4::bigint * interval '1 millisecond', c.now
FROM (SELECT coalesce($1::timestamptz, clock_timestamp())) AS c (now)
ON CONFLICT (destination, target) DO UPDATE
SET throttled_until =
    greatest(t.throttled_until, excluded.since) + $4::bigint * interval '1 millisecond',
  since = excluded.since
RETURNING t.throttled_until, t.since;
