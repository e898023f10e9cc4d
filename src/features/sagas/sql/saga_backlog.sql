-- What `status` and the metrics read of sagas.

-- name: sagas_backlog
-- The overdue timers and the stuck instances of each saga. Reads all instances, and only the
-- columns that the role `monitor` may read.
SELECT saga, count(CASE WHEN stuck_reason = '' THEN 1 END),
  min(CASE WHEN stuck_reason = '' THEN next_timer_at END),
  count(CASE WHEN stuck_reason <> '' THEN 1 END), max(stuck_reason)
FROM (
  SELECT saga, stuck_reason, next_timer_at
  FROM {schema}{prefix}saga_instances
  WHERE stuck_reason <> ''
    OR (next_timer_at < :overdue AND saga NOT IN ({queued_sagas}))
  UNION ALL
  SELECT c.saga, 'keeps_crashing', NULL FROM ({crashing_turns}) AS c) AS stuck
GROUP BY saga
ORDER BY saga;
