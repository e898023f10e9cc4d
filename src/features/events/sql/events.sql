-- Searching and following events. The words in braces are defined in sql_words.hpp.

-- name: events_bounds
-- The lowest and the highest seq, or NULL in an empty table. Primary key.
SELECT
  (SELECT min(seq) FROM {schema}{prefix}outbox_events),
  (SELECT max(seq) FROM {schema}{prefix}outbox_events);

-- name: events_newest_up_to
-- Lets a search jump over a gap in the numbers. Primary key.
SELECT seq
FROM {schema}{prefix}outbox_events
WHERE seq <= :high
ORDER BY seq DESC
LIMIT 1;

-- name: events_seq_of
-- The unique index on id.
SELECT seq
FROM {schema}{prefix}outbox_events
WHERE id = {id};

-- name: events_headers
-- Primary key.
SELECT headers, erased_at
FROM {schema}{prefix}outbox_events
WHERE seq = :seq;

-- name: events_numbers
-- The numbers that are visible in a range. Primary key.
SELECT seq
FROM {schema}{prefix}outbox_events
WHERE seq > :low
  AND seq <= :high
ORDER BY seq
LIMIT :limit;

-- name: events_search
-- The candidates in one range of numbers. Primary key.
SELECT {event_columns}
FROM {schema}{prefix}outbox_events AS e
WHERE e.seq > :low
  AND e.seq <= :high
  AND {event_conditions}
ORDER BY e.seq DESC
LIMIT :limit;

-- name: events_search_aggregate
-- The same, with a condition that an index on the aggregate can serve if there is one.
SELECT {event_columns}
FROM {schema}{prefix}outbox_events AS e
WHERE e.aggregate_id = :aggregate_id
  AND e.aggregate_type = :aggregate_type
  AND e.seq > :low
  AND e.seq <= :high
  AND {event_conditions}
ORDER BY e.seq DESC
LIMIT :limit;

-- name: events_search_held
-- The same for held events. The index of held deliveries, then the primary key.
SELECT {event_columns}
FROM {schema}{prefix}outbox_deliveries AS h
  JOIN {schema}{prefix}outbox_events AS e ON e.seq = h.event_seq
WHERE h.status = 'held'
  AND h.event_seq > :low
  AND h.event_seq <= :high
  AND {event_conditions}
ORDER BY h.event_seq DESC
LIMIT :limit;

-- name: events_index_postgres
-- Printed for an administrator. CONCURRENTLY lets writers continue, and cannot run in a transaction.
CREATE INDEX CONCURRENTLY IF NOT EXISTS {prefix}outbox_events_aggregate_idx
  ON {schema}{prefix}outbox_events (aggregate_type, aggregate_id, seq);

-- name: events_index_sqlite
-- Printed for an administrator. SQLite adds seq to every index by itself.
CREATE INDEX IF NOT EXISTS {prefix}outbox_events_aggregate
  ON {prefix}outbox_events (aggregate_type, aggregate_id);
