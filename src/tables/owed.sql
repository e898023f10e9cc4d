-- Owed events, as several features ask for them.

-- name: event_if_owed
-- Primary key; index on first_seq.
SELECT e.seq
FROM {schema}{prefix}outbox_events AS e
WHERE e.seq = :seq
  AND {routes_owed_event} > 0;
