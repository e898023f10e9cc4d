-- What jobs need beside the statements of store/sql/jobs, as many write at once here.

-- name: jobs_lock_takes
-- The lock is the row of the migration that made jobs: it is always there, and unlike a named lock
-- it ends with the transaction. Primary key.
SELECT s.number
FROM {prefix}postrider_schema AS s
WHERE s.number = 4
FOR UPDATE;

-- name: jobs_server_uptime
-- For how many seconds the server has been running, in the second column. No table.
SHOW GLOBAL STATUS LIKE 'Uptime';
