-- name: saga_values
-- The steps of a saga that is written as code, with their inputs and errors, and its result. No row
-- means that there is no such saga. Primary keys.
SELECT b.step, b.code, b.reply
FROM {schema}{prefix}saga_instances AS i
  LEFT JOIN {schema}{prefix}saga_barrier AS b ON b.saga_id = i.id
    AND (b.step LIKE 'local/step/%' OR b.step LIKE 'local/input/%' OR b.step LIKE 'local/error/%'
      OR b.step = 'local/result')
WHERE i.id = :id
ORDER BY b.step;

-- name: saga_open_signals
-- The names of the signals that no wait has taken yet. Primary key.
SELECT DISTINCT code
FROM {schema}{prefix}saga_barrier
WHERE saga_id = :id
  AND step LIKE 'local/signal/%'
  AND state = 'open';
