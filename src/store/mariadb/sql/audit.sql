-- The audit: what people did.

-- name: audit_insert
-- One line, in the transaction of the change. No index.
INSERT INTO {prefix}postrider_audit (at, who, action, object, reason, detail)
VALUES (:now, :who, :action, :object, :reason, :detail);

-- name: audit_list
-- One page, newest first. Index: the primary key.
SELECT id, at, who, action, object, reason, detail
FROM {prefix}postrider_audit
WHERE id < :below
ORDER BY id DESC
LIMIT :limit;
