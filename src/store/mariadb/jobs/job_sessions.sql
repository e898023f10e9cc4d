-- What jobs need beside the statements of store/sql/jobs on a server.

-- name: jobs_server_uptime
-- For how many seconds the server has been running, in the second column. No table.
SHOW GLOBAL STATUS LIKE 'Uptime';
