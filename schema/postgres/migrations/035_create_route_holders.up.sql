-- Records which process has which definition of a route.
--
-- Oldest version: 0.5.0
-- Locks: outbox_stored_routes, for a moment.

-- `process` is the name under which the process takes leases. It counts as running until `ended_at` is
-- set, for as long as it holds a lease or `expires_at` has not passed. `destination` is only a digest.
CREATE TABLE {schema}{prefix}outbox_route_holders (
  process text NOT NULL,
  route text NOT NULL,
  destination text NOT NULL,
  definition text NOT NULL,
  started_at timestamptz NOT NULL,
  last_seen_at timestamptz NOT NULL,
  expires_at timestamptz NOT NULL,
  ended_at timestamptz,
  CONSTRAINT {prefix}outbox_route_holders_pkey PRIMARY KEY (process, route)
);

-- A JSON object with what has to be remembered of each route, such as its former names. It is not a
-- part of `routes`, from which version 0.5.0 drops the fields that it does not know.
ALTER TABLE {schema}{prefix}outbox_stored_routes ADD COLUMN states text;

-- The grants of outbox_route_absences tell the roles apart: relays insert there, operators delete too,
-- and monitors only read. A rename moves a pause, and an operator may run a pass of the relay.
DO $$
DECLARE
  wanted record;
BEGIN
  FOR wanted IN
    SELECT DISTINCT w.privilege, w.target,
      CASE WHEN g.grantee = 0 THEN 'PUBLIC' ELSE g.grantee::regrole::text END AS grantee
    FROM pg_catalog.pg_class AS c, pg_catalog.aclexplode(c.relacl) AS g, (VALUES
      ('SELECT', 'SELECT', '{schema}{prefix}outbox_route_holders'::regclass),
      ('SELECT', 'SELECT', '{schema}{prefix}outbox_stored_routes'::regclass),
      ('INSERT', 'DELETE', '{schema}{prefix}outbox_routes'::regclass),
      ('DELETE', 'INSERT, UPDATE, DELETE', '{schema}{prefix}outbox_route_holders'::regclass),
      ('DELETE', 'INSERT, UPDATE', '{schema}{prefix}outbox_route_absences'::regclass),
      ('DELETE', 'INSERT, UPDATE', '{schema}{prefix}outbox_route_leases'::regclass),
      ('DELETE', 'INSERT', '{schema}{prefix}outbox_owed'::regclass)) AS w (held, privilege, target)
    WHERE c.oid = '{schema}{prefix}outbox_route_absences'::regclass
      AND g.privilege_type = w.held
    UNION
    -- A purge cuts the ranges of its events itself, which a trigger has done for it.
    SELECT 'SELECT, INSERT, DELETE', '{schema}{prefix}outbox_routed_ranges'::regclass,
      CASE WHEN g.grantee = 0 THEN 'PUBLIC' ELSE g.grantee::regrole::text END
    FROM pg_catalog.pg_class AS c, pg_catalog.aclexplode(c.relacl) AS g
    WHERE c.oid = '{schema}{prefix}outbox_events'::regclass
      AND g.privilege_type = 'DELETE'
  LOOP
    EXECUTE pg_catalog.format('GRANT %s ON %s TO %s', wanted.privilege, wanted.target, wanted.grantee);
  END LOOP;
END
$$;
