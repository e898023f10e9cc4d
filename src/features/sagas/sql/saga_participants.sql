-- name: participants_page
-- The next sagas in the barrier, each with the time of its latest row. Primary key.
SELECT saga_id, max(created_at)
FROM {schema}{prefix}saga_barrier
WHERE saga_id > :after
GROUP BY saga_id
ORDER BY saga_id
LIMIT :limit;

-- name: participants_delete
-- Spares journals, and the rows of a saga that this database still has. Primary keys.
DELETE FROM {schema}{prefix}saga_barrier
WHERE saga_id = :id
  AND created_at <= :before
  AND step NOT LIKE 'local/%'
  AND NOT EXISTS (SELECT 1 FROM {schema}{prefix}saga_instances WHERE id = :id);
