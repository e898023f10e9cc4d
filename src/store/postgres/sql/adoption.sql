-- Tables in Debezium's outbox layout. In the scripts, {table} is the table as adoption_inspect
-- quotes it; {column}, {cast} and {content_type} follow from the type of its payload.

-- name: adoption_inspect
-- No row when there is no such table. Catalogs only.
-- Only here: no other store adopts tables.
SELECT format('%I.%I', n.nspname, c.relname) AS name,
  (
    SELECT string_agg(w.name, ', ' ORDER BY w.name)
    FROM (VALUES
      ('id', '{uuid,text,varchar,bpchar}'::regtype[]),
      ('aggregatetype', NULL),
      ('aggregateid', NULL),
      ('type', NULL),
      ('payload', '{jsonb,json,text,varchar,bytea}')) AS w (name, types)
      LEFT JOIN pg_attribute AS a ON a.attrelid = c.oid AND a.attname = w.name
    WHERE a.attname IS NULL
      OR a.atttypid::regtype <> ALL (w.types)) AS unfit_columns,
  EXISTS (
    SELECT FROM pg_attribute AS a
    WHERE a.attrelid = c.oid
      AND a.attname = 'payload'
      AND a.atttypid = 'bytea'::regtype) AS has_bytes,
  EXISTS (
    SELECT FROM pg_trigger AS t
    WHERE t.tgrelid = c.oid
      AND t.tgname = '{prefix}postrider_forward') AS adopted
FROM pg_class AS c
  JOIN pg_namespace AS n ON n.oid = c.relnamespace
WHERE c.oid = to_regclass($1::text)
  AND c.relkind IN ('r', 'p');

-- name: adoption_forward
-- SECURITY DEFINER: the application's role needs no new grant, so its inserts do not begin to fail
-- when this commits. AFTER: a row that ON CONFLICT or another trigger drops makes no event. The
-- first lock only proves that our table is there. ALWAYS: also in replica sessions.
-- Only here: no other store adopts tables.
LOCK TABLE {schema}{prefix}outbox_events IN ACCESS SHARE MODE;
CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_forward_{cast}()
RETURNS trigger
LANGUAGE plpgsql
SECURITY DEFINER
SET search_path = pg_catalog, pg_temp
AS $$
BEGIN
  INSERT INTO {schema}{prefix}outbox_events
    (id, aggregate_type, aggregate_id, type, {column}, content_type)
  VALUES (NEW.id::uuid, NEW.aggregatetype::text, NEW.aggregateid::text, NEW.type::text,
    NEW.payload::{cast}, '{content_type}');
  RETURN NULL;
END
$$;
REVOKE ALL ON FUNCTION {schema}{prefix}outbox_forward_{cast}() FROM PUBLIC;
CREATE TRIGGER {prefix}postrider_forward
  AFTER INSERT ON {table}
  FOR EACH ROW
  EXECUTE FUNCTION {schema}{prefix}outbox_forward_{cast}();
ALTER TABLE {table} ENABLE ALWAYS TRIGGER {prefix}postrider_forward;

-- name: adoption_copy
-- Under the lock, every row is either copied or forwarded. The layout has no column of order; the
-- writing transaction's age and the row's place are the best there is. Reads the whole table.
-- Only here: no other store adopts tables.
LOCK TABLE {table} IN SHARE ROW EXCLUSIVE MODE;
INSERT INTO {schema}{prefix}outbox_events
  (id, aggregate_type, aggregate_id, type, {column}, content_type)
SELECT o.id::uuid, o.aggregatetype::text, o.aggregateid::text, o.type::text,
  o.payload::{cast}, '{content_type}'
FROM {table} AS o
ORDER BY age(o.xmin) DESC, o.ctid
ON CONFLICT (id) DO NOTHING;
