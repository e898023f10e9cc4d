-- name: identity_set
-- Primary key.
UPDATE {schema}{prefix}postrider_schema
SET name = :name
WHERE number = 0;

-- name: identity_set_adoption
-- A relay that has read the earlier mapping gets no further turn with it. Primary key.
UPDATE {schema}{prefix}outbox_adoptions
SET mapping = :mapping
WHERE table_name = :table;
