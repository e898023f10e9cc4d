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

-- name: sagas_failing
-- The sagas whose step or undo has failed at least six times, and waits for its retry. Reads all
-- instances, and the last entries in the history of those that run.
SELECT i.saga, count(*)
FROM {schema}{prefix}saga_instances AS i
WHERE i.state IN ('running', 'compensating')
  AND i.stuck_reason = ''
  AND i.next_timer_at > :overdue
  AND (
    SELECT CASE WHEN h.what IN ('error', 'undo_error') AND substr(h.note, 1, 8) = 'attempt '
      THEN substr(h.note, 9, 2) END
    FROM {schema}{prefix}saga_history AS h
    WHERE h.instance_id = i.id AND h.what <> 'sent'
    ORDER BY h.seq DESC
    LIMIT 1) NOT IN ('1:', '2:', '3:', '4:', '5:')
GROUP BY i.saga
ORDER BY i.saga;
