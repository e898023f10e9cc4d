-- name: saga_errors
-- The latest error of each step of a saga that is written as code, oldest first. No row means that
-- there is no such saga. Primary keys.
SELECT b.step, b.created_at, b.reply
FROM {schema}{prefix}saga_instances AS i
  LEFT JOIN {schema}{prefix}saga_barrier AS b ON b.saga_id = i.id AND b.step LIKE 'local/error/%'
WHERE i.id = :id
ORDER BY b.created_at, b.step;
