-- What several features run.

-- name: clock
-- The time of the database. No table.
SELECT {now};

-- name: audit_append
-- In the transaction of the change. No index.
INSERT INTO {schema}{prefix}postrider_audit (at, who, action, object, reason, detail)
VALUES (:now, :who, :action, :object, :reason, :detail);

-- name: has_job_results_and_schedules
-- A row if migration 017 has been applied. Reads the record of migrations.
SELECT number
FROM {schema}{prefix}postrider_schema
WHERE name = 'create_job_results_and_schedules';
