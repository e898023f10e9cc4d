-- Every job of a batch is checked again, and failures and results get their foreign keys back.
--
-- Locks: outbox_deliveries, outbox_job_failures and outbox_job_results exclusively, while the last
-- two are checked against the first.
ALTER TABLE {schema}{prefix}outbox_deliveries
  DROP CONSTRAINT IF EXISTS state_is_valid,
  ADD CONSTRAINT state_is_valid CHECK (
    {schema}{prefix}outbox_check_delivery_state(
      status, route, current, finished_at, delivery_timeout_at, dispatch_id, dispatched_at,
      serial_limit, serial_slot, least(attempts, deaths, snoozes, interruptions))
    AND (worker IS NULL OR job IS NOT NULL)) NOT VALID;

DROP TRIGGER IF EXISTS {prefix}outbox_deliveries_check_new ON {schema}{prefix}outbox_deliveries;

CREATE TRIGGER {prefix}outbox_deliveries_check_new
  BEFORE INSERT ON {schema}{prefix}outbox_deliveries
  FOR EACH ROW
  EXECUTE FUNCTION {schema}{prefix}outbox_check_delivery();

DROP FUNCTION IF EXISTS {schema}{prefix}outbox_delete_job_rows() CASCADE;

DROP FUNCTION IF EXISTS {schema}{prefix}outbox_check_job_rows() CASCADE;

ALTER TABLE {schema}{prefix}outbox_job_failures
  DROP CONSTRAINT IF EXISTS {prefix}outbox_job_failures_delivery_id_fkey,
  ADD CONSTRAINT {prefix}outbox_job_failures_delivery_id_fkey FOREIGN KEY (delivery_id)
    REFERENCES {schema}{prefix}outbox_deliveries (id) ON DELETE CASCADE;

ALTER TABLE {schema}{prefix}outbox_job_results
  DROP CONSTRAINT IF EXISTS {prefix}outbox_job_results_delivery_id_fkey,
  ADD CONSTRAINT {prefix}outbox_job_results_delivery_id_fkey FOREIGN KEY (delivery_id)
    REFERENCES {schema}{prefix}outbox_deliveries (id) ON DELETE CASCADE;

-- The function of step 018.
CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_events_before_insert()
RETURNS trigger
LANGUAGE plpgsql
AS $$
DECLARE
  name text := NEW.aggregate_type || '/' || NEW.aggregate_id;
  broken_rule text;
  held text;
  entry text;
  done boolean;
BEGIN
  IF pg_catalog.num_nulls(NEW.id, NEW.created_at) > 0 THEN
    NEW.id := coalesce(NEW.id, {schema}{prefix}outbox_uuidv7());
    NEW.created_at := coalesce(NEW.created_at, pg_catalog.clock_timestamp());
  END IF;

  -- A null anywhere makes this test unknown, which leads to the full check.
  IF (NEW.content_type = 'application/json'
    AND NEW.type <> '' AND NEW.aggregate_type <> '' AND NEW.aggregate_id <> ''
    AND pg_catalog.octet_length(NEW.type || name) <= 255
    AND (NEW.type || name) COLLATE "C" !~ '[\x01-\x1f\x7f]'
    AND pg_catalog.octet_length(NEW.payload) <= 67108864
    AND pg_catalog.ascii(NEW.payload) <> 92
    AND NEW.payload_bytes IS NULL
    AND NEW.available_at IS NULL) IS NOT TRUE THEN
    NEW.content_type := coalesce(NEW.content_type, 'application/json');
    -- Drivers send JSON that was bound as bytes in the form \x7b…, and no JSON text begins so.
    IF pg_catalog.starts_with(NEW.payload, '\x') AND NEW.content_type = 'application/json' THEN
      IF NEW.payload COLLATE "C" ~ '^\\x(7b|5b|22)([0-9a-f][0-9a-f])*$' THEN
        NEW.payload := pg_catalog.convert_from(NEW.payload::bytea, 'UTF8');
      END IF;
    END IF;
    broken_rule := CASE
      WHEN (NEW.aggregate_type IS NULL) <> (NEW.aggregate_id IS NULL)
        THEN 'aggregate_has_type_and_id_or_neither'
      WHEN name IS NULL AND NEW.aggregate_version IS NOT NULL
        THEN 'aggregate_version_needs_an_aggregate'
      WHEN '' IN (NEW.type, NEW.content_type, NEW.aggregate_type, NEW.aggregate_id)
        OR greatest(
          pg_catalog.octet_length(NEW.type),
          pg_catalog.octet_length(NEW.content_type),
          pg_catalog.octet_length(NEW.aggregate_type),
          pg_catalog.octet_length(NEW.aggregate_id)) > 255
        THEN 'names_have_1_to_255_bytes'
      WHEN (NEW.type || NEW.content_type || coalesce(name, '')) COLLATE "C" ~ '[\x01-\x1f\x7f]'
        THEN 'names_have_no_control_characters'
      WHEN NEW.payload IS NOT NULL AND NEW.payload_bytes IS NOT NULL
        THEN 'payload_stands_in_one_column'
      WHEN coalesce(
        pg_catalog.octet_length(NEW.payload), pg_catalog.octet_length(NEW.payload_bytes)) > 67108864
        THEN 'payload_has_at_most_64_mib'
      WHEN NOT pg_catalog.isfinite(NEW.available_at)
        THEN 'available_at_is_a_time'
    END;
    IF broken_rule IS NOT NULL THEN
      RAISE EXCEPTION 'this event could not be delivered: %', broken_rule
      USING ERRCODE = 'check_violation', CONSTRAINT = broken_rule, TABLE = TG_TABLE_NAME;
    END IF;
  END IF;

  IF NEW.headers IS NOT NULL THEN
    IF pg_catalog.starts_with(NEW.headers, '\x7b') THEN
      NEW.headers := pg_catalog.convert_from(NEW.headers::bytea, 'UTF8');
    END IF;
    -- The text itself is kept, never what a cast would make of it.
    IF pg_catalog.json_typeof(NEW.headers::json) <> 'object' THEN
      RAISE EXCEPTION 'this event could not be delivered: headers_are_a_json_object'
      USING ERRCODE = 'check_violation', CONSTRAINT = 'headers_are_a_json_object',
        TABLE = TG_TABLE_NAME;
    END IF;
  END IF;

  IF name IS NULL THEN
    name := NEW.id::text;
  ELSIF pg_catalog.concat(
    pg_catalog.current_setting('postrider.locked_aggregates', true),
    pg_catalog.current_setting('postrider.ordering', true)) = '' THEN
    done := pg_catalog.pg_advisory_xact_lock(1349743988, pg_catalog.hashtext(name)) IS NULL
      OR pg_catalog.set_config(
        'postrider.locked_aggregates', (pg_catalog.hashtext(name) - 6000000000)::text, true)
        IS NULL;
  ELSIF pg_catalog.current_setting('postrider.locked_aggregates', true)
    IS DISTINCT FROM (pg_catalog.hashtext(name) - 6000000000)::text THEN
    -- This repeats outbox_lock_aggregate, which a writer may lack the privilege to call.
    held := coalesce(pg_catalog.current_setting('postrider.locked_aggregates', true), '');
    entry := (pg_catalog.hashtext(name) - 6000000000)::text;
    done := pg_catalog.strpos(held, entry) > 0
      OR pg_catalog.length(held) >= 11 * 512
      OR pg_catalog.current_setting('postrider.ordering', true) IS NOT DISTINCT FROM 'off'
      OR pg_catalog.pg_advisory_xact_lock(1349743988, pg_catalog.hashtext(name)) IS NULL
      OR pg_catalog.set_config('postrider.locked_aggregates', held || entry, true) IS NULL;
  END IF;
  NEW.slot := ('x' || pg_catalog.md5(name))::bit(14)::integer;

  IF NEW.seq IS NULL THEN
    NEW.xid := pg_catalog.pg_current_xact_id();
    NEW.seq := pg_catalog.nextval('{schema}{prefix}outbox_events_seq'::regclass);
  ELSIF NEW.seq > 0 AND NEW.xid IS NOT NULL AND pg_catalog.current_setting('search_path') = '' THEN
    -- A restored row keeps its number. A dump of this table alone does not set the sequence.
    NEW.xid := pg_catalog.pg_current_xact_id();
    IF NEW.seq > coalesce(
      pg_catalog.pg_sequence_last_value('{schema}{prefix}outbox_events_seq'::regclass), 0) THEN
      PERFORM pg_catalog.setval('{schema}{prefix}outbox_events_seq'::regclass, NEW.seq);
    END IF;
  ELSE
    NEW.xid := pg_catalog.pg_current_xact_id();
    IF pg_catalog.current_setting('postrider.import', true) IS DISTINCT FROM 'on' THEN
      NEW.seq := pg_catalog.nextval('{schema}{prefix}outbox_events_seq'::regclass);
    ELSIF NEW.seq < 1 THEN
      RAISE EXCEPTION 'a number is positive'
      USING ERRCODE = 'check_violation', CONSTRAINT = 'seq_is_positive', TABLE = TG_TABLE_NAME;
    END IF;
  END IF;

  -- An event that a relay has sent must not vanish in a crash.
  IF pg_catalog.current_setting('synchronous_commit') = 'off' THEN
    PERFORM pg_catalog.set_config('synchronous_commit', 'local', true);
  END IF;
  IF NOT pg_catalog.pg_try_advisory_xact_lock_shared(1349743998, TG_RELID::integer) THEN
    done := pg_catalog.pg_notify('postrider_events_' || TG_RELID, '') IS NULL;
  END IF;
  RETURN NEW;
END
$$;

-- The function of step 017.
CREATE OR REPLACE FUNCTION {schema}{prefix}postrider_enqueue_jobs(jobs jsonb, options jsonb DEFAULT '{}')
RETURNS TABLE (id uuid, outcome text)
LANGUAGE plpgsql
AS $$
DECLARE
  fields jsonb;
  has_keys boolean := false;
BEGIN
  IF pg_catalog.jsonb_typeof(jobs) IS DISTINCT FROM 'array'
    OR pg_catalog.jsonb_typeof(options) IS DISTINCT FROM 'object' THEN
    RAISE EXCEPTION 'jobs must be a JSON array, and options a JSON object.'
    USING ERRCODE = 'invalid_parameter_value';
  END IF;
  FOR fields IN
    SELECT DISTINCT j - ARRAY['id', 'payload', 'headers']
    FROM pg_catalog.jsonb_array_elements(jobs) AS j
  LOOP
    fields := options || fields;
    PERFORM {schema}{prefix}outbox_check_job_options(fields);
    has_keys := has_keys OR fields ->> 'unique_key' IS NOT NULL;
  END LOOP;
  IF NOT has_keys THEN
    RETURN QUERY
    SELECT i, 'inserted' FROM {schema}{prefix}outbox_insert_jobs(jobs, options) AS i;
    RETURN;
  END IF;

  -- Callers with the same key take turns. A large batch would fill the server's table of locks, so
  -- it relies on the unique index alone.
  IF pg_catalog.jsonb_array_length(jobs) <= 50 THEN
    PERFORM pg_catalog.pg_advisory_xact_lock(1349743999, k.hash)
    FROM (
      SELECT DISTINCT pg_catalog.hashtext(
        ((options || j) ->> 'job') || ' ' || ((options || j) ->> 'unique_key')) AS hash
      FROM pg_catalog.jsonb_array_elements(jobs) AS j
      ORDER BY 1) AS k;
  END IF;
  FOR fields IN SELECT options || j FROM pg_catalog.jsonb_array_elements(jobs) AS j LOOP
    IF fields ->> 'unique_key' IS NULL THEN
      RETURN QUERY SELECT {schema}{prefix}outbox_insert_jobs('[{}]', fields), 'inserted';
    ELSE
      RETURN QUERY SELECT * FROM {schema}{prefix}outbox_insert_unique_job(fields);
    END IF;
  END LOOP;
END
$$;
