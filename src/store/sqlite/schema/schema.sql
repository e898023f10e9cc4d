-- Which migrations have run.

-- name: schema_create
-- Made before the first migration, in its transaction.
CREATE TABLE IF NOT EXISTS {prefix}postrider_schema (
  number INTEGER NOT NULL PRIMARY KEY,
  name TEXT NOT NULL,
  applied_at TEXT NOT NULL DEFAULT (strftime('%Y-%m-%dT%H:%M:%f', 'now') || '000Z')
) STRICT;

-- name: schema_exists
-- Whether any migration ever ran. SQLite's own table of tables.
SELECT 1
FROM sqlite_master
WHERE type = 'table'
  AND name = '{prefix}postrider_schema';

-- name: schema_objects
-- The objects with the names that migrations use, and their columns, as SchemaObjects reads them.
SELECT lower(name), type, iif(type IN ('index', 'trigger'), lower(tbl_name), coalesce(sql, ''))
FROM sqlite_master
WHERE instr(',' || :names || ',', ',' || lower(name) || ',') > 0
UNION ALL
SELECT lower(t.name), 'column', c.name
FROM sqlite_master AS t
  CROSS JOIN pragma_table_xinfo(t.name) AS c
WHERE t.type = 'table'
  AND instr(',' || :names || ',', ',' || lower(t.name) || ',') > 0;
