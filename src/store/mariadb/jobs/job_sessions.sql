-- What jobs need beside the statements of store/sql/jobs, as many write at once here.

-- name: jobs_lock_takes
-- The lock is the row of the migration that made jobs: it is always there, and unlike a named lock
-- it ends with the transaction. Primary key.
SELECT s.number
FROM {prefix}postrider_schema AS s
WHERE s.number = 4
FOR UPDATE;

-- name: jobs_lock_all_free
-- Locks the rows that nobody else has locked, and reads the clock. Primary key.
SELECT d.id, d.job, d.unique_key IS NOT NULL, utc_timestamp(6)
FROM {prefix}outbox_deliveries AS d FORCE INDEX (PRIMARY)
WHERE d.id IN :ids
FOR UPDATE SKIP LOCKED;

-- name: jobs_server_uptime
-- For how many seconds the server has been running, in the second column. No table.
SHOW GLOBAL STATUS LIKE 'Uptime';
