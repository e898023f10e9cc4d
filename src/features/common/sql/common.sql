-- What several features run.

-- name: clock
-- The time of the database. No table.
SELECT {now};

-- name: audit_append
-- In the transaction of the change. No index.
INSERT INTO {schema}{prefix}postrider_audit (at, who, action, object, reason, detail)
VALUES (:now, :who, :action, :object, :reason, :detail);
