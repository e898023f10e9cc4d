-- Which migrations have run.

-- name: schema_lock
-- Lets one migration run at a time; a second one waits. Ends with the transaction. The number is
-- our own, one above the class of aggregates' locks.
-- Only here: SQLite has one writer and no schemas.
SELECT pg_advisory_xact_lock(1349743989, 1);

-- name: schema_namespace_exists
-- Whether the schema that is named is there. The catalog.
-- Only here: SQLite has one writer and no schemas.
SELECT EXISTS (
  SELECT 1
  FROM pg_namespace AS n
  WHERE n.nspname = $1::text);

-- name: schema_create
-- Made before the first migration, in its transaction.
CREATE TABLE IF NOT EXISTS {schema}{prefix}postrider_schema (
  number integer NOT NULL,
  name text NOT NULL,
  applied_at timestamptz NOT NULL DEFAULT clock_timestamp(),
  CONSTRAINT {prefix}postrider_schema_pkey PRIMARY KEY (number)
);

-- name: schema_exists
-- Whether any migration ever ran. The catalog.
SELECT to_regclass('{schema}{prefix}postrider_schema') IS NOT NULL;

-- name: schema_objects_postgres
-- The objects with the names that migrations use, and their columns, as SchemaObjects reads them.
WITH objects AS (
  SELECT c.oid, c.relname, c.relkind
  FROM pg_class AS c
    INNER JOIN pg_namespace AS n ON n.oid = c.relnamespace
  WHERE '"' || n.nspname || '".' = '{schema}'
    AND c.relname = ANY (string_to_array(:names, ',')::name[]))
SELECT
  o.relname::text,
  CASE o.relkind
    WHEN 'r' THEN 'table' WHEN 'p' THEN 'table' WHEN 'v' THEN 'view' WHEN 'S' THEN 'sequence'
    WHEN 'i' THEN 'index' WHEN 'I' THEN 'index' ELSE 'relation'
  END,
  CASE o.relkind WHEN 'v' THEN pg_get_viewdef(o.oid) ELSE coalesce(t.relname::text, '') END
FROM objects AS o
  LEFT JOIN pg_index AS i ON i.indexrelid = o.oid
  LEFT JOIN pg_class AS t ON t.oid = i.indrelid
UNION ALL
SELECT p.proname::text, 'function', p.prosrc
FROM pg_proc AS p
  INNER JOIN pg_namespace AS n ON n.oid = p.pronamespace
WHERE '"' || n.nspname || '".' = '{schema}'
  AND p.proname = ANY (string_to_array(:names, ',')::name[])
UNION ALL
SELECT o.relname::text, 'column', a.attname::text
FROM objects AS o
  INNER JOIN pg_attribute AS a ON a.attrelid = o.oid;
