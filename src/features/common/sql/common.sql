-- What several features run.

-- name: clock
-- The time of the database. No table.
SELECT {now};

-- name: audit_append
-- In the transaction of the change. No index.
INSERT INTO {schema}{prefix}postrider_audit (at, who, action, object, reason, detail)
VALUES (:now, :who, :action, :object, :reason, :detail);

-- name: migration_number
-- A row if the migration has been applied. Reads the record of migrations.
SELECT number
FROM {schema}{prefix}postrider_schema
WHERE name = :name;

-- name: overwrite_freed_pages_sqlite
-- Without it, erased bytes stay in the file until their page is used again.
PRAGMA secure_delete = ON;
