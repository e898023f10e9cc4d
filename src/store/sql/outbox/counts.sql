-- The counts of `status`; see counts.hpp. Failures of which a person made a next generation count no
-- more as dead, but their attempts were made.

-- name: counts_all
-- Reads the table once.
SELECT {status_counts}
FROM {schema}{prefix}outbox_deliveries AS d
GROUP BY d.route, d.queue, d.job;

-- name: counts_open
-- Open rows and dead letters. Each part has the condition of one partial index.
SELECT {status_counts}
FROM (
  SELECT {counted_columns}
  FROM {schema}{prefix}outbox_deliveries AS d {only_by_index outbox_deliveries_held}
  WHERE status = 'held'
  UNION ALL
  SELECT {counted_columns}
  FROM {schema}{prefix}outbox_deliveries AS d {only_by_index outbox_deliveries_pending}
  WHERE status = 'pending' AND kind = 'publish' AND current = {true}
  UNION ALL
  SELECT {counted_columns}
  FROM {schema}{prefix}outbox_deliveries AS d {only_by_index outbox_jobs_take}
  WHERE status = 'pending' AND transport = 'database'
  UNION ALL
  SELECT {counted_columns}
  FROM {schema}{prefix}outbox_deliveries AS d {only_by_index outbox_jobs_hand_out}
  WHERE status = 'pending' AND transport = 'broker'
  UNION ALL
  SELECT {counted_columns}
  FROM {schema}{prefix}outbox_deliveries AS d {only_by_index outbox_deliveries_dispatched}
  WHERE status = 'dispatched'
  UNION ALL
  SELECT {counted_columns}
  FROM {schema}{prefix}outbox_deliveries AS d {only_by_index outbox_deliveries_dead}
  WHERE status = 'failed' AND current = {true}) AS d
GROUP BY d.route, d.queue, d.job;

-- name: counts_open_mariadb
-- Index: outbox_deliveries_status_idx.
SELECT {status_counts}
FROM {prefix}outbox_deliveries AS d {by_index outbox_deliveries_status_idx}
WHERE d.status IN ('held', 'pending', 'dispatched')
  OR (d.status = 'failed' AND d.current = {true})
GROUP BY d.route, d.queue, d.job;

-- name: counts_old_deliveries
-- The first and the last event of the rows that are not among the :newest. Unique index on
-- (event_seq, route, generation).
SELECT (SELECT min(event_seq) FROM {schema}{prefix}outbox_deliveries), d.event_seq
FROM {schema}{prefix}outbox_deliveries AS d {by_index outbox_deliveries_generation_key}
ORDER BY d.event_seq DESC
LIMIT 1 OFFSET :newest;

-- name: counts_finished_after
-- The upper bound tells a planner that the range is small. Unique index on (event_seq, route,
-- generation).
SELECT {status_counts}
FROM {schema}{prefix}outbox_deliveries AS d {by_index outbox_deliveries_generation_key}
WHERE d.event_seq > :last
  AND d.event_seq < 9223372036854775807
  AND (d.status IN ('completed', 'discarded', 'cancelled') OR d.current IS NOT TRUE)
GROUP BY d.route, d.queue, d.job;

-- name: counts_finished_sample
-- Unique index on (event_seq, route, generation).
SELECT {status_counts}
FROM {schema}{prefix}outbox_deliveries AS d {by_index outbox_deliveries_generation_key}
WHERE d.event_seq {in :seqs}
  AND (d.status IN ('completed', 'discarded', 'cancelled') OR d.current IS NOT TRUE)
GROUP BY d.route, d.queue, d.job;

-- name: counts_prefer_indexes_postgres
-- For the rest of the transaction, whatever the statistics say. No table.
SELECT set_config('enable_seqscan', 'off', true), set_config('jit', 'off', true);

-- name: counts_old_events
-- The first and the last of the events that are not among the :newest. Primary key.
SELECT (SELECT min(seq) FROM {schema}{prefix}outbox_events {by_seq}), e.seq
FROM {schema}{prefix}outbox_events AS e {by_seq}
ORDER BY e.seq DESC
LIMIT 1 OFFSET :newest;

-- name: counts_events_sample
-- Like events_count, but the first column counts only a sample. Primary key; index:
-- outbox_events_unrouted.
SELECT
  (SELECT count(*) FROM {schema}{prefix}outbox_events {by_seq} WHERE seq {in :seqs}),
  u.number,
  (SELECT {waits_since} FROM {schema}{prefix}outbox_events AS e {by_seq} WHERE e.seq = u.oldest)
FROM (
  SELECT count(*) AS number, min(seq) AS oldest
  FROM {schema}{prefix}outbox_events {only_by_index outbox_events_unrouted}
  WHERE routed_at IS NULL) AS u;
