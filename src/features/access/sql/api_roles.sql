-- What PUBLIC and the roles of a data API may do with our tables. Only PostgreSQL has these roles.

-- name: api_roles_open_tables
-- Each role that can use one of the relations in :names: their number, their names, and whether
-- `migrate` would revoke its privileges. The catalog.
SELECT r.name, count(*), string_agg(CAST(CAST(c.oid AS regclass) AS text), ', ' ORDER BY c.relname),
  CAST(CAST(r.has_all_tables AS integer) AS bigint)
FROM {schema}{prefix}postrider_api_roles() AS r
  CROSS JOIN unnest(string_to_array(:names, ',')) AS n (name)
  INNER JOIN pg_class AS c ON c.oid = to_regclass('{schema}{prefix}' || n.name)
WHERE (n.name <> 'outbox' OR pg_get_viewdef(c.oid) LIKE '%outbox_events%')
  AND has_schema_privilege(r.name, c.relnamespace, 'USAGE')
  AND CASE c.relkind
    WHEN 'S' THEN has_sequence_privilege(r.name, c.oid, 'USAGE, SELECT, UPDATE')
    ELSE has_any_column_privilege(r.name, c.oid, 'SELECT, INSERT, UPDATE')
      OR has_table_privilege(r.name, c.oid, 'DELETE, TRUNCATE, TRIGGER')
  END
GROUP BY r.name, r.has_all_tables
ORDER BY r.name;

-- name: api_roles_with_all_tables
-- The roles that were granted all tables of the schema. The catalog.
SELECT r.name
FROM {schema}{prefix}postrider_api_roles() AS r
WHERE r.has_all_tables;

-- name: api_roles_revoke
-- Returns the roles that have lost privileges. The catalog.
SELECT DISTINCT r.name
FROM {schema}{prefix}postrider_revoke_api_privileges(string_to_array(:names, ',')) AS r (name)
ORDER BY r.name;
