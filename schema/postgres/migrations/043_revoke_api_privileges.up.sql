-- Revokes what PUBLIC and the roles of a data API have got only because the tables are in their
-- schema. A later step that creates a table, a view or a sequence calls the second function for it.
--
-- Oldest version: 0.7.0
-- Locks: no table.

-- A data API such as PostgREST logs in as `authenticator`, and runs each request from the web as
-- another role. The role for an application's own servers bypasses row level security.
--
-- No application needs the audit table, so whoever has a privilege on it was granted all tables.
CREATE OR REPLACE FUNCTION {schema}{prefix}postrider_api_roles()
RETURNS TABLE (id oid, name text, has_all_tables boolean)
LANGUAGE sql STABLE
AS $$
  SELECT r.oid, r.rolname::text,
    r.oid IN (SELECT g.grantee FROM pg_catalog.aclexplode(audit.relacl) AS g)
  FROM pg_catalog.pg_class AS audit, (
    SELECT 0::oid AS oid, 'public' AS rolname
    UNION ALL
    SELECT r.oid, r.rolname
    FROM pg_catalog.pg_roles AS r
    WHERE NOT r.rolsuper AND NOT r.rolbypassrls AND r.rolname <> 'service_role'
      AND (r.rolname ~ '(^|_)(anon|anonymous|authenticated)$' OR (NOT r.rolcanlogin AND r.oid IN (
        SELECT m.roleid
        FROM pg_catalog.pg_auth_members AS m
        WHERE pg_catalog.pg_get_userbyid(m.member) ~ '(^|_)authenticator$')))) AS r
  WHERE audit.oid = pg_catalog.to_regclass('{schema}{prefix}postrider_audit')
    AND r.oid <> audit.relowner
$$;

-- `names` are without the prefix. A role loses its privileges on such a relation if it was granted all
-- tables, or if it has all that the default privileges give it. So a narrower grant stays.
--
-- Of the functions, only those with their owner's privileges give a caller anything. PUBLIC must be
-- able to call the others, because applications' roles do so through it.
CREATE OR REPLACE FUNCTION {schema}{prefix}postrider_revoke_api_privileges(names text[])
RETURNS SETOF text
LANGUAGE plpgsql
AS $$
DECLARE
  held record;
BEGIN
  FOR held IN
    SELECT 'TABLE ' || c.oid::regclass::text AS object, r.name
    FROM pg_catalog.unnest(names) AS n (name)
      INNER JOIN pg_catalog.pg_class AS c
        ON c.oid = pg_catalog.to_regclass('{schema}{prefix}' || n.name)
      CROSS JOIN {schema}{prefix}postrider_api_roles() AS r
    WHERE pg_catalog.pg_has_role(c.relowner, 'USAGE')
      -- The name `outbox` may be the application's.
      AND (n.name <> 'outbox' OR pg_catalog.pg_get_viewdef(c.oid) LIKE '%outbox_events%')
      AND r.id IN (SELECT g.grantee FROM pg_catalog.aclexplode(c.relacl) AS g)
      AND (r.has_all_tables OR EXISTS (
        SELECT
        FROM pg_catalog.pg_default_acl AS d, pg_catalog.unnest(d.defaclacl) AS a (item),
          pg_catalog.aclexplode(ARRAY[a.item]) AS g
        WHERE d.defaclrole = c.relowner
          AND d.defaclnamespace IN (0, c.relnamespace)
          AND d.defaclobjtype::text = CASE c.relkind WHEN 'S' THEN 'S' ELSE 'r' END
          AND g.grantee = r.id
          AND c.relacl @> a.item))
    UNION ALL
    SELECT 'FUNCTION ' || p.oid::regprocedure::text, r.name
    FROM pg_catalog.pg_proc AS p
      CROSS JOIN {schema}{prefix}postrider_api_roles() AS r
    WHERE p.prosecdef
      AND p.prorettype = 'pg_catalog.trigger'::regtype
      AND p.proname ~ '^{prefix}(outbox|postrider)_'
      AND p.pronamespace = (
        SELECT c.relnamespace
        FROM pg_catalog.pg_class AS c
        WHERE c.oid = pg_catalog.to_regclass('{schema}{prefix}postrider_audit'))
      AND pg_catalog.pg_has_role(p.proowner, 'USAGE')
      AND r.id IN (SELECT g.grantee FROM pg_catalog.aclexplode(p.proacl) AS g)
  LOOP
    EXECUTE pg_catalog.format('REVOKE ALL ON %s FROM %I CASCADE', held.object, held.name);
    RETURN NEXT held.name;
  END LOOP;
END
$$;

-- `doctor` and `migrate` call them under any role. They run with the caller's privileges.
GRANT EXECUTE ON FUNCTION
  {schema}{prefix}postrider_api_roles,
  {schema}{prefix}postrider_revoke_api_privileges
TO PUBLIC;

DO $$
BEGIN
  PERFORM {schema}{prefix}postrider_revoke_api_privileges(ARRAY[
    'inbox_horizons', 'inbox_messages', 'inbox_receipts', 'inbox_receivers', 'inbox_versions',
    'outbox', 'outbox_adoption_skips', 'outbox_adoptions', 'outbox_deliveries', 'outbox_events',
    'outbox_events_seq', 'outbox_excerpts', 'outbox_housekeeping', 'outbox_job_errors',
    'outbox_job_failures', 'outbox_job_results', 'outbox_job_schedules', 'outbox_keys',
    'outbox_owed', 'outbox_partitions', 'outbox_queues', 'outbox_replays', 'outbox_route_absences',
    'outbox_route_gaps', 'outbox_route_health', 'outbox_route_history', 'outbox_route_holders',
    'outbox_route_leases', 'outbox_routed_ranges', 'outbox_routes', 'outbox_schedule_slots',
    'outbox_schedules', 'outbox_service_failures', 'outbox_store_names', 'outbox_stored_routes',
    'outbox_targets', 'outbox_throttles', 'outbox_unrouted', 'outbox_wal', 'outbox_witnesses',
    'outbox_workers', 'postrider_audit', 'postrider_schema', 'saga_barrier', 'saga_definitions',
    'saga_history', 'saga_instances', 'saga_keys', 'saga_locks', 'inbox_messages_id_seq',
    'postrider_audit_id_seq']);
END
$$;
