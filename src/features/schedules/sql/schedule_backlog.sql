-- What `status` and the metrics read of schedules.

-- name: schedules_backlog
-- The schedules that are not paused. Reads the table.
SELECT name, definition_hash, decided_until
FROM {schema}{prefix}outbox_schedules
WHERE paused_at IS NULL;
