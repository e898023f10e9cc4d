-- Makes batches of jobs and the purge cheaper under the same rules, and refuses an event whose
-- payload is the number of a large object.
--
-- Locks: outbox_deliveries, outbox_job_failures and outbox_job_results exclusively, for a moment. No
-- row is read. Writers of events do not wait.

-- While postrider_enqueue_jobs copies a job that has passed every check, it sets
-- postrider.copying_job, and the copies are not checked again. This statement also takes the first
-- lock, in the order in which workers do.
ALTER TABLE {schema}{prefix}outbox_deliveries
  DROP CONSTRAINT IF EXISTS state_is_valid,
  ADD CONSTRAINT state_is_valid CHECK (
    (pg_catalog.current_setting('postrider.copying_job', true) = 'on') IS TRUE
    OR {schema}{prefix}outbox_check_delivery_state(
      status, route, current, finished_at, delivery_timeout_at, dispatch_id, dispatched_at,
      serial_limit, serial_slot, least(attempts, deaths, snoozes, interruptions))
    AND (worker IS NULL OR job IS NOT NULL)) NOT VALID;

DROP TRIGGER IF EXISTS {prefix}outbox_deliveries_check_new ON {schema}{prefix}outbox_deliveries;

CREATE TRIGGER {prefix}outbox_deliveries_check_new
  BEFORE INSERT ON {schema}{prefix}outbox_deliveries
  FOR EACH ROW
  WHEN (pg_catalog.current_setting('postrider.copying_job', true) IS DISTINCT FROM 'on')
  EXECUTE FUNCTION {schema}{prefix}outbox_check_delivery();

-- The same as in step 018, with a short way for those copies and the check for large objects.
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
    AND pg_catalog.ascii(NEW.payload) IN (123, 91) -- An object or an array.
    AND NEW.payload_bytes IS NULL
    AND NEW.available_at IS NULL) IS NOT TRUE THEN
    -- A copy of a checked job brings its slot and its numbers. Only its payload is new.
    IF NEW.xid IS NOT NULL THEN
      IF pg_catalog.current_setting('postrider.copying_job', true) = 'on'
        AND pg_catalog.octet_length(NEW.payload) <= 67108864
        AND pg_catalog.ascii(NEW.payload) <> 92 THEN
        RETURN NEW;
      END IF;
    END IF;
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
    -- For a field with JPA's @Lob, the driver creates a large object and inserts its number, which
    -- is at least 16384. Only the insert can tell that from a payload that is a number: the object
    -- is no older than its transaction.
    IF pg_catalog.octet_length(NEW.payload) <= 10
      AND NEW.payload COLLATE "C" ~ '^[1-9][0-9][0-9][0-9][0-9]+$' THEN
      IF EXISTS (
        SELECT
        FROM pg_catalog.pg_largeobject_metadata AS l
        WHERE l.oid = least(NEW.payload::bigint, 4294967295)::oid
          AND pg_catalog.age(l.xmin) <= 0) THEN
        RAISE EXCEPTION
          'this event could not be delivered: its payload is the number of a large object'
        USING ERRCODE = 'check_violation', CONSTRAINT = 'payload_is_not_a_large_object',
          TABLE = TG_TABLE_NAME,
          HINT = 'Insert the payload itself. With JPA, remove @Lob from the field. For an adopted '
            'table, repeat the adoption with --map payload=lob:COLUMN.';
      END IF;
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

-- The same as in step 017, with a short way for jobs that have the same options.
CREATE OR REPLACE FUNCTION {schema}{prefix}postrider_enqueue_jobs(jobs jsonb, options jsonb DEFAULT '{}')
RETURNS TABLE (id uuid, outcome text)
LANGUAGE plpgsql
AS $$
DECLARE
  fields jsonb;
  has_keys boolean := false;
  has_headers boolean;
  variants integer := 0;
  first_id uuid;
  model record;
BEGIN
  IF pg_catalog.jsonb_typeof(jobs) IS DISTINCT FROM 'array'
    OR pg_catalog.jsonb_typeof(options) IS DISTINCT FROM 'object' THEN
    RAISE EXCEPTION 'jobs must be a JSON array, and options a JSON object.'
    USING ERRCODE = 'invalid_parameter_value';
  END IF;
  FOR fields, has_headers IN
    SELECT j - ARRAY['id', 'payload', 'headers'], pg_catalog.bool_or(j -> 'headers' IS NOT NULL)
    FROM (SELECT pg_catalog.jsonb_array_elements(jobs) AS j) AS a
    GROUP BY 1
  LOOP
    variants := variants + 1;
    fields := options || fields;
    PERFORM {schema}{prefix}outbox_check_job_options(fields);
    has_keys := has_keys OR fields ->> 'unique_key' IS NOT NULL;
  END LOOP;

  -- If the jobs differ only in id and payload, the first one passes every check, and the others are
  -- copies of its rows. A due time that counts from now advances with the clock, to keep the order.
  IF variants = 1 AND NOT has_keys AND NOT has_headers AND jobs -> 1 IS NOT NULL THEN
    first_id := {schema}{prefix}outbox_insert_jobs(
      pg_catalog.jsonb_build_array(jobs -> 0), options);
    RETURN QUERY SELECT first_id, 'inserted';
    SELECT d.*, e.headers, e.routed_at, (options || (jobs -> 0)) ->> 'run_at' IS NULL AS is_relative
    INTO STRICT model
    FROM {schema}{prefix}outbox_deliveries AS d
      INNER JOIN {schema}{prefix}outbox_events AS e ON e.seq = d.event_seq
    WHERE d.id = first_id;
    PERFORM pg_catalog.set_config('postrider.copying_job', 'on', true);
    RETURN QUERY
    WITH events AS (
      INSERT INTO {schema}{prefix}outbox_events AS e (
        id, type, payload, headers, routed_at, slot, xid, seq)
      SELECT g.id, model.job, g.payload, model.headers, pg_catalog.clock_timestamp(),
        ('x' || pg_catalog.md5(g.id::text))::bit(14)::integer, pg_catalog.pg_current_xact_id(),
        pg_catalog.nextval('{schema}{prefix}outbox_events_seq'::regclass)
      FROM (
        SELECT coalesce((j ->> 'id')::uuid, {schema}{prefix}outbox_uuidv7()) AS id,
          coalesce(j ->> 'payload', '{}') AS payload
        FROM (SELECT pg_catalog.jsonb_array_elements(jobs) AS j OFFSET 1) AS a
        OFFSET 0) AS g
      RETURNING e.id, e.seq, e.slot,
        CASE WHEN model.is_relative THEN e.routed_at - model.routed_at ELSE '0' END AS later)
    INSERT INTO {schema}{prefix}outbox_deliveries AS d (
      id, event_seq, event_id, slot, route, status, kind, transport, on_failed, job, queue,
      priority, available_at, retry_delays, timeout_ms, timeout_limit_ms, on_worker_death,
      max_deaths, serial_key, serial_limit, hooks, fairness_key, expires_at)
    SELECT e.id, e.seq, e.id, e.slot, model.route, model.status, model.kind, model.transport,
      model.on_failed, model.job, model.queue, model.priority, model.available_at + e.later,
      model.retry_delays, model.timeout_ms, model.timeout_limit_ms, model.on_worker_death,
      model.max_deaths, model.serial_key, model.serial_limit, model.hooks, model.fairness_key,
      model.expires_at + e.later
    FROM events AS e
    RETURNING d.id, 'inserted'::text;
    PERFORM pg_catalog.set_config('postrider.copying_job', '', true);
    RETURN;
  END IF;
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

-- A foreign key runs a query for each deleted row, although few jobs have a failure or a result. So
-- triggers take the place of these two keys, and a delete runs its queries once per statement.
ALTER TABLE {schema}{prefix}outbox_job_failures
  DROP CONSTRAINT IF EXISTS {prefix}outbox_job_failures_delivery_id_fkey;

ALTER TABLE {schema}{prefix}outbox_job_results
  DROP CONSTRAINT IF EXISTS {prefix}outbox_job_results_delivery_id_fkey;

-- Deletes the failures and results of deleted jobs, in parts that bound its memory. Like a foreign
-- key, it has the privileges of the owner. A plan that was made for an empty table must not scan it.
CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_delete_job_rows()
RETURNS trigger
LANGUAGE plpgsql
SECURITY DEFINER
SET search_path = pg_catalog, pg_temp
SET enable_seqscan = off
SET jit = off
AS $$
DECLARE
  ids uuid[];
BEGIN
  IF TG_OP = 'TRUNCATE' THEN
    DELETE FROM {schema}{prefix}outbox_job_failures WHERE true;
    DELETE FROM {schema}{prefix}outbox_job_results WHERE true;
    RETURN NULL;
  END IF;
  FOR ids IN
    SELECT array_agg(d.id)
    FROM (SELECT id, row_number() OVER () / 10000 AS part FROM deleted) AS d
    GROUP BY d.part
  LOOP
    DELETE FROM {schema}{prefix}outbox_job_failures WHERE delivery_id = ANY (ids);
    DELETE FROM {schema}{prefix}outbox_job_results WHERE delivery_id = ANY (ids);
  END LOOP;
  RETURN NULL;
END
$$;

-- Refuses a failure or a result without a job. The lock keeps the job until the commit.
CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_check_job_rows()
RETURNS trigger
LANGUAGE plpgsql
SECURITY DEFINER
SET search_path = pg_catalog, pg_temp
SET enable_seqscan = off
AS $$
BEGIN
  IF TG_TABLE_NAME = '{prefix}outbox_deliveries' THEN
    PERFORM
    WHERE NOT EXISTS (SELECT FROM {schema}{prefix}outbox_job_failures WHERE delivery_id = OLD.id)
      AND NOT EXISTS (SELECT FROM {schema}{prefix}outbox_job_results WHERE delivery_id = OLD.id);
  ELSE
    PERFORM FROM {schema}{prefix}outbox_deliveries WHERE id = NEW.delivery_id FOR KEY SHARE;
  END IF;
  IF NOT FOUND THEN
    RAISE EXCEPTION 'a failure or a result must belong to a row of {prefix}outbox_deliveries'
    USING ERRCODE = 'foreign_key_violation', TABLE = TG_TABLE_NAME;
  END IF;
  RETURN NULL;
END
$$;

-- A trigger fires without this privilege, and nobody else may attach these functions to a table.
REVOKE ALL ON FUNCTION {schema}{prefix}outbox_delete_job_rows() FROM PUBLIC;

REVOKE ALL ON FUNCTION {schema}{prefix}outbox_check_job_rows() FROM PUBLIC;

DROP TRIGGER IF EXISTS {prefix}outbox_job_rows_follow_delete ON {schema}{prefix}outbox_deliveries;

CREATE TRIGGER {prefix}outbox_job_rows_follow_delete
  AFTER DELETE ON {schema}{prefix}outbox_deliveries
  REFERENCING OLD TABLE AS deleted
  FOR EACH STATEMENT
  EXECUTE FUNCTION {schema}{prefix}outbox_delete_job_rows();

DROP TRIGGER IF EXISTS {prefix}outbox_job_rows_follow_truncate ON {schema}{prefix}outbox_deliveries;

CREATE TRIGGER {prefix}outbox_job_rows_follow_truncate
  AFTER TRUNCATE ON {schema}{prefix}outbox_deliveries
  FOR EACH STATEMENT
  EXECUTE FUNCTION {schema}{prefix}outbox_delete_job_rows();

DROP TRIGGER IF EXISTS {prefix}outbox_job_rows_keep_id ON {schema}{prefix}outbox_deliveries;

CREATE TRIGGER {prefix}outbox_job_rows_keep_id
  AFTER UPDATE OF id ON {schema}{prefix}outbox_deliveries
  FOR EACH ROW
  WHEN (NEW.id <> OLD.id)
  EXECUTE FUNCTION {schema}{prefix}outbox_check_job_rows();

DROP TRIGGER IF EXISTS {prefix}outbox_job_rows_check_failure ON {schema}{prefix}outbox_job_failures;

CREATE TRIGGER {prefix}outbox_job_rows_check_failure
  AFTER INSERT OR UPDATE OF delivery_id ON {schema}{prefix}outbox_job_failures
  FOR EACH ROW
  EXECUTE FUNCTION {schema}{prefix}outbox_check_job_rows();

DROP TRIGGER IF EXISTS {prefix}outbox_job_rows_check_result ON {schema}{prefix}outbox_job_results;

CREATE TRIGGER {prefix}outbox_job_rows_check_result
  AFTER INSERT OR UPDATE OF delivery_id ON {schema}{prefix}outbox_job_results
  FOR EACH ROW
  EXECUTE FUNCTION {schema}{prefix}outbox_check_job_rows();
