-- Records which events have been erased, and up to which time the purge has deleted receipts.
--
-- Oldest version: 0.7.0
-- Locks: outbox_events, for a moment.

ALTER TABLE {schema}{prefix}outbox_events ADD COLUMN erased_at timestamptz;

-- A row has the newest times among the receipts of one source that the purge has deleted, in
-- milliseconds since 1970. id_time_ms is the time in a UUIDv7, and received_ms is for other ids.
CREATE TABLE {schema}{prefix}inbox_horizons (
  consumer text NOT NULL,
  source text NOT NULL,
  id_time_ms bigint NOT NULL,
  received_ms bigint NOT NULL,
  CONSTRAINT {prefix}inbox_horizons_pkey PRIMARY KEY (consumer, source)
);

-- Whoever reads receipts reads the new table, and whoever purges them writes it. Whoever erases the
-- errors of jobs also clears the details of their failures.
DO $$
DECLARE
  wanted record;
BEGIN
  FOR wanted IN
    SELECT DISTINCT w.privilege, w.target,
      CASE WHEN g.grantee = 0 THEN 'PUBLIC' ELSE g.grantee::regrole::text END AS grantee
    FROM pg_catalog.pg_class AS c, pg_catalog.aclexplode(c.relacl) AS g, (VALUES
      ('inbox_receipts', 'SELECT', 'inbox_horizons', 'SELECT'),
      ('inbox_receipts', 'DELETE', 'inbox_horizons', 'INSERT, UPDATE'),
      ('outbox_job_errors', 'DELETE', 'outbox_job_failures', 'UPDATE'))
      AS w (model, held, target, privilege)
    WHERE c.oid = ('{schema}{prefix}' || w.model)::regclass
      AND g.privilege_type = w.held
  LOOP
    EXECUTE pg_catalog.format(
      'GRANT %s ON {schema}{prefix}%s TO %s', wanted.privilege, wanted.target, wanted.grantee);
  END LOOP;
END
$$;
