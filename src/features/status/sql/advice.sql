-- What makes the advice of `check` exact.

-- name: advice_retired_types
-- The types that a subscriber has failed for want of a handler, each with the number of its events
-- and their range of times. The index of dead letters, then the primary key.
SELECT e.type, count(*), min(e.created_at), max(e.created_at)
FROM {schema}{prefix}outbox_deliveries AS d {by_failed_index}
  INNER JOIN {events_of_deliveries} AS e ON e.seq = d.event_seq
WHERE d.status = 'failed'
  AND {current}
  AND d.route = :route
  AND d.failure_code = 'handler_retired'
GROUP BY e.type;
