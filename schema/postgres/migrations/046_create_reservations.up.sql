-- A subscriber's waiting job is a bit in outbox_owed, which a worker reserves. Version 0.7.0 would make
-- a job of a reserved event, but step 040 has shut its daemons out.
--
-- Oldest version: 0.7.0
-- Locks: none.

-- The stored subscribers whose jobs need no rows, with the options of those jobs. Relays derive it from
-- outbox_stored_routes. A worker locks a row while it reserves, and on a cluster also counts `fetches`.
CREATE TABLE {schema}{prefix}outbox_subscribers (
  route text NOT NULL,
  job text NOT NULL,
  queue text NOT NULL,
  is_ordered integer NOT NULL,
  retry_delays text NOT NULL,
  timeout_ms bigint NOT NULL,
  timeout_limit_ms bigint NOT NULL,
  on_failed text NOT NULL,
  on_worker_death text NOT NULL,
  max_deaths integer NOT NULL,
  rebuilt_at timestamptz NOT NULL,
  history_at timestamptz NOT NULL,
  may_reserve integer NOT NULL,
  fetches bigint NOT NULL DEFAULT 0,
  CONSTRAINT {prefix}outbox_subscribers_pkey PRIMARY KEY (route)
);

CREATE TRIGGER {prefix}outbox_subscribers_tell_of_new
AFTER INSERT ON {schema}{prefix}outbox_subscribers
FOR EACH ROW EXECUTE FUNCTION {schema}{prefix}outbox_tell_workers();

-- A worker runs the jobs `open_bits` of a row of outbox_owed. It has reserved `bits`, and `key_hashes`
-- has eight hexadecimal digits for the serial key of each of those.
CREATE TABLE {schema}{prefix}outbox_reservations (
  route text NOT NULL,
  first_seq bigint NOT NULL,
  bits bigint NOT NULL,
  open_bits bigint NOT NULL,
  worker uuid NOT NULL,
  key_hashes text NOT NULL,
  reserved_at timestamptz NOT NULL,
  jobs integer GENERATED ALWAYS AS (length(replace(open_bits::bit(64)::text, '0', ''))) STORED,
  CONSTRAINT {prefix}outbox_reservations_pkey PRIMARY KEY (route, first_seq, bits)
);

-- Whoever manages jobs reads their backlog, and whoever changes a backlog writes the new tables.
DO $$
DECLARE
  wanted record;
BEGIN
  FOR wanted IN
    SELECT DISTINCT w.privilege, t.target,
      CASE WHEN g.grantee = 0 THEN 'PUBLIC' ELSE g.grantee::regrole::text END AS grantee
    FROM pg_catalog.pg_class AS c, pg_catalog.aclexplode(c.relacl) AS g, (VALUES
      ('outbox_job_schedules', 'INSERT', 'outbox_owed outbox_subscribers outbox_reservations', 'SELECT'),
      ('outbox_stored_routes', 'SELECT', 'outbox_subscribers outbox_reservations', 'SELECT'),
      ('outbox_owed', 'DELETE', 'outbox_subscribers outbox_reservations', 'INSERT, UPDATE, DELETE'))
      AS w (model, held, targets, privilege),
      pg_catalog.unnest(pg_catalog.string_to_array(w.targets, ' ')) AS t (target)
    WHERE c.oid = ('{schema}{prefix}' || w.model)::regclass
      AND g.privilege_type = w.held
  LOOP
    EXECUTE pg_catalog.format(
      'GRANT %s ON {schema}{prefix}%s TO %s', wanted.privilege, wanted.target, wanted.grantee);
  END LOOP;
  PERFORM {schema}{prefix}postrider_revoke_api_privileges(
    ARRAY['outbox_subscribers', 'outbox_reservations']);
END
$$;
