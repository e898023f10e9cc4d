-- The sweep, which looks for unrouted events behind a read position. See store/common/finders/sweep.hpp.

-- name: events_numbering
-- Returns the last number that was drawn and the highest seq. SQLite's own table; primary key.
SELECT
  (SELECT coalesce(max(s.seq), 0) FROM sqlite_sequence AS s WHERE s.name = '{prefix}outbox_events'),
  (SELECT coalesce(max(e.seq), 0) FROM {prefix}outbox_events AS e NOT INDEXED);

-- name: events_sweep
-- Examines the newest unrouted rows of a slice, and returns the columns of `SweptRows`. Index:
-- outbox_events_unrouted, backwards; for the held rows outbox_deliveries_held.
SELECT
  count(*),
  coalesce(min(s.seq), 0),
  coalesce(sum(s.passed_over), 0),
  coalesce(min(CASE WHEN s.passed_over THEN s.seq END), 0)
FROM (
  SELECT e.seq,
    NOT EXISTS (
      SELECT 1
      FROM {prefix}outbox_deliveries AS d
      WHERE d.event_seq = e.seq
        AND d.event_id = e.id
        AND d.status = 'held') AS passed_over
  FROM {prefix}outbox_events AS e INDEXED BY {prefix}outbox_events_unrouted
  WHERE e.seq > :above
    AND e.seq <= :up_to
    AND e.routed_at IS NULL
  ORDER BY e.seq DESC
  LIMIT :limit) AS s;
