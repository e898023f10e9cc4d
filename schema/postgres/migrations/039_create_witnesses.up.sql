-- Lets Postrider notice that another table has lost its rows, and records the losses that are accepted.
--
-- Oldest version: 0.6.0
-- Locks: outbox_job_schedules against writers, for a moment.

-- A row names one row of another table, which cannot end without leaving a trace. `subject` says which
-- table, and what `item` and `detail` mean. See docs/internals/integrity.md.
CREATE TABLE {schema}{prefix}outbox_witnesses (
  subject text NOT NULL,
  name text NOT NULL,
  first_seq bigint NOT NULL,
  last_seq bigint NOT NULL,
  item text NOT NULL,
  detail text NOT NULL,
  noted_at timestamptz NOT NULL,
  is_lost integer NOT NULL,
  CONSTRAINT {prefix}outbox_witnesses_pkey PRIMARY KEY (subject, name)
);

-- Applications delete a schedule with a plain DELETE, which leaves no other trace. They need no
-- privilege on the new table for that.
CREATE FUNCTION {schema}{prefix}outbox_end_witness() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  DELETE FROM {schema}{prefix}outbox_witnesses WHERE subject = 'schedules' AND item = OLD.name;
  RETURN NULL;
END
$$;

REVOKE ALL ON FUNCTION {schema}{prefix}outbox_end_witness() FROM PUBLIC;

CREATE TRIGGER {prefix}outbox_job_schedules_end_witness
  AFTER DELETE ON {schema}{prefix}outbox_job_schedules
  FOR EACH ROW
  EXECUTE FUNCTION {schema}{prefix}outbox_end_witness();

-- Daemons and operators may delete from outbox_housekeeping, and monitors may only read it.
DO $$
DECLARE
  wanted record;
BEGIN
  FOR wanted IN
    SELECT DISTINCT w.privilege,
      CASE WHEN g.grantee = 0 THEN 'PUBLIC' ELSE g.grantee::regrole::text END AS grantee
    FROM pg_catalog.pg_class AS c, pg_catalog.aclexplode(c.relacl) AS g, (VALUES
      ('SELECT', 'SELECT'),
      ('DELETE', 'INSERT, UPDATE, DELETE')) AS w (held, privilege)
    WHERE c.oid = '{schema}{prefix}outbox_housekeeping'::regclass
      AND g.privilege_type = w.held
  LOOP
    EXECUTE pg_catalog.format(
      'GRANT %s ON {schema}{prefix}outbox_witnesses TO %s', wanted.privilege, wanted.grantee);
  END LOOP;
END
$$;
