-- What the connected user may do, also through its roles. Tables are named without their prefix.

-- name: privileges_held_postgres
-- A row for each privilege on the listed tables. One that does not exist has all. The catalog.
SELECT t.name, p.name
FROM unnest(string_to_array(CAST(:tables AS text), ',')) AS t (name),
  to_regclass('{schema}{prefix}' || t.name) AS r (id),
  unnest(ARRAY['SELECT', 'INSERT', 'UPDATE', 'DELETE']) AS p (name)
WHERE CASE WHEN p.name = 'DELETE' THEN has_table_privilege(r.id, p.name)
  ELSE has_any_column_privilege(r.id, p.name) END IS NOT FALSE;

-- name: privileges_held_mariadb
-- A row for each list of privileges that a column of the listed tables has. The catalog.
SELECT DISTINCT substring(c.table_name, length('{prefix}') + 1), upper(c.privileges)
FROM information_schema.columns AS c
WHERE c.table_schema = database()
  AND left(c.table_name, length('{prefix}')) = '{prefix}'
  AND find_in_set(CAST(substring(c.table_name, length('{prefix}') + 1) AS BINARY),
    CAST(:tables AS BINARY)) > 0;
