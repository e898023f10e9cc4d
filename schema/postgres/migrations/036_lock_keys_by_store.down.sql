-- Gives all stores of a database the same advisory locks again.

-- The block keeps the lock until the end, also if a tool runs the step without a transaction.
DO $$
BEGIN
LOCK TABLE {schema}{prefix}outbox_events IN SHARE MODE;

CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_lock_aggregate(lock_key integer)
RETURNS void
LANGUAGE plpgsql
AS $inner$
DECLARE
  held text;
  entry text;
BEGIN
  IF pg_catalog.concat(
    pg_catalog.current_setting('postrider.locked_aggregates', true),
    pg_catalog.current_setting('postrider.ordering', true)) = '' THEN
    held := pg_catalog.set_config(
      'postrider.locked_aggregates',
      pg_catalog.concat(
        lock_key - 6000000000, pg_catalog.pg_advisory_xact_lock(1349743988, lock_key)),
      true);
    RETURN;
  END IF;
  held := coalesce(pg_catalog.current_setting('postrider.locked_aggregates', true), '');
  entry := (lock_key - 6000000000)::text;
  IF pg_catalog.strpos(held, entry) = 0
     AND pg_catalog.length(held) < 11 * 512
     AND pg_catalog.current_setting('postrider.ordering', true) IS DISTINCT FROM 'off' THEN
    held := pg_catalog.set_config(
      'postrider.locked_aggregates',
      held || entry || pg_catalog.pg_advisory_xact_lock(1349743988, lock_key)::text,
      true);
  END IF;
END
$inner$;

CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_events_before_insert()
RETURNS trigger
LANGUAGE plpgsql
AS $inner$
DECLARE
  name text := NEW.aggregate_type || '/' || NEW.aggregate_id;
  broken_rule text;
  held text;
  entry text;
  done boolean;
BEGIN
  -- A null anywhere makes this test unknown, which leads to the full check.
  IF (NEW.content_type = 'application/json'
    AND least(NEW.type, NEW.aggregate_type, NEW.aggregate_id COLLATE "C") <> ''
    AND pg_catalog.octet_length(NEW.type || name) <= 255
    AND (NEW.type || name) COLLATE "C" !~ '[\x01-\x1f\x7f]'
    AND pg_catalog.octet_length(NEW.payload) <= 67108864
    AND pg_catalog.ascii(NEW.payload) IN (123, 91) -- An object or an array.
    AND NEW.id IS NOT NULL
    AND NEW.created_at IS NOT NULL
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
    NEW.id := coalesce(NEW.id, {schema}{prefix}outbox_uuidv7());
    NEW.created_at := coalesce(NEW.created_at, pg_catalog.clock_timestamp());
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

  -- The short way for a transaction's first aggregate, at the default settings.
  IF NEW.seq IS NULL
    AND (pg_catalog.current_setting('postrider.locked_aggregates', true) <> '') IS NOT TRUE
    AND pg_catalog.current_setting('postrider.ordering', true) IS NULL
    AND pg_catalog.current_setting('synchronous_commit') <> 'off'
    -- Without an aggregate, this takes no lock and is null.
    AND pg_catalog.pg_advisory_xact_lock(1349743988, pg_catalog.hashtext(name)) IS NOT NULL
    AND pg_catalog.set_config(
      'postrider.locked_aggregates', (pg_catalog.hashtext(name) - 6000000000)::text, true)
      IS NOT NULL THEN
    NEW.xid := pg_catalog.pg_current_xact_id();
    NEW.slot := ('x' || pg_catalog.md5(name))::bit(14)::integer::smallint;
    NEW.seq := pg_catalog.nextval('{schema}{prefix}outbox_events_seq'::regclass);
    RETURN NEW;
  END IF;

  IF name IS NULL THEN
    name := NEW.id::text;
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
  RETURN NEW;
END
$inner$;

CREATE OR REPLACE FUNCTION {schema}{prefix}postrider_enqueue(
  queue text,
  type text,
  payload text,
  run_at timestamptz DEFAULT NULL,
  unique_key text DEFAULT NULL,
  serial_key text DEFAULT NULL,
  priority integer DEFAULT 0,
  max_attempts integer DEFAULT NULL,
  headers jsonb DEFAULT NULL,
  id uuid DEFAULT NULL)
RETURNS uuid
LANGUAGE plpgsql
AS $inner$
#variable_conflict use_column
DECLARE
  given_type ALIAS FOR $2;
  given_key text := nullif($5, '');
  given_id ALIAS FOR $10;
  delays text := '[1000,5000,30000,120000,600000]';
  new_seq bigint;
  new_event uuid := coalesce(given_id, {schema}{prefix}outbox_uuidv7());
  new_slot smallint := ('x' || pg_catalog.md5(new_event::text))::bit(14)::integer;
  job_id uuid;
  setting text;
BEGIN
  IF ($1 COLLATE "C" ~ '^[a-z0-9_.-]+$' AND pg_catalog.length($1) <= 64
    AND given_type COLLATE "C" ~ '^[A-Za-z0-9_.:-]+$'
    AND pg_catalog.length(given_type) <= 255) IS NOT TRUE THEN
    RAISE EXCEPTION 'A queue''s name must have 1 to 64 lower-case letters, digits, dots, hyphens '
      'or underscores. A job''s name can have 255, and also capitals and colons.'
    USING ERRCODE = 'invalid_parameter_value';
  END IF;
  IF $7 <> 0 OR NOT ($4, $5, $6, $8) IS NULL THEN
    IF $7 NOT BETWEEN -100 AND 100 OR $8 NOT BETWEEN 1 AND 65 OR NOT pg_catalog.isfinite($4)
      OR greatest(pg_catalog.octet_length($5), pg_catalog.octet_length($6)) > 255 THEN
      RAISE EXCEPTION 'A job needs a priority from -100 to 100, 1 to 65 attempts, a finite run_at, '
        'and keys of at most 255 bytes.'
      USING ERRCODE = 'invalid_parameter_value';
    END IF;
    IF $8 IS NOT NULL THEN
      delays := pg_catalog.to_json(ARRAY(
        SELECT (ARRAY[1000, 5000, 30000, 120000, 600000])[least(n, 5)]
        FROM pg_catalog.generate_series(1, $8 - 1) AS n));
    END IF;
  END IF;

  IF given_key IS NOT NULL THEN
    -- Callers with the same key take turns, so the second one sees the job of the first.
    PERFORM pg_catalog.pg_advisory_xact_lock(
      1349743999, pg_catalog.hashtext(given_type || ' ' || given_key));
    SELECT coalesce(
      (
        SELECT g.id
        FROM {schema}{prefix}outbox_deliveries AS g
        WHERE d.generation > 1
          AND g.event_seq = d.event_seq AND g.route = d.route AND g.generation = 1),
      d.id) INTO job_id
    FROM {schema}{prefix}outbox_deliveries AS d
    WHERE d.job = given_type AND d.unique_key = given_key AND d.status IN ('pending', 'dispatched');
    IF FOUND THEN
      RETURN job_id;
    END IF;
  END IF;

  -- Each value of the job is a constant or was checked above. The event skips its checks too if it
  -- brings its xid, so it does that only if its payload and its headers are the usual ones.
  setting := pg_catalog.set_config('postrider.copying_job', 'on', true);
  -- The event is stored as routed, because no relay has to route it.
  IF pg_catalog.ascii($3) = 123 AND ($9 IS NULL OR pg_catalog.jsonb_typeof($9) = 'object')
    AND pg_catalog.current_setting('synchronous_commit') <> 'off' THEN
    INSERT INTO {schema}{prefix}outbox_events AS e (
      id, type, payload, headers, routed_at, slot, xid, seq)
    VALUES (
      new_event, given_type, $3, $9::text, pg_catalog.clock_timestamp(), new_slot,
      pg_catalog.pg_current_xact_id(),
      pg_catalog.nextval('{schema}{prefix}outbox_events_seq'::regclass))
    ON CONFLICT (id) DO NOTHING
    RETURNING e.seq INTO new_seq;
  ELSE
    INSERT INTO {schema}{prefix}outbox_events AS e (id, type, payload, headers, routed_at)
    VALUES (new_event, given_type, $3, $9::text, pg_catalog.clock_timestamp())
    ON CONFLICT (id) DO NOTHING
    RETURNING e.seq INTO new_seq;
  END IF;
  IF NOT FOUND THEN
    setting := pg_catalog.set_config('postrider.copying_job', '', true);
    RETURN (
      SELECT d.id
      FROM {schema}{prefix}outbox_events AS e
        INNER JOIN {schema}{prefix}outbox_deliveries AS d ON d.event_seq = e.seq
      WHERE e.id = new_event AND d.kind = 'job'
      ORDER BY d.generation, d.id DESC
      LIMIT 1);
  END IF;

  INSERT INTO {schema}{prefix}outbox_deliveries AS d (
    id, event_seq, event_id, slot, route, status, retry_delays, timeout_ms, on_failed, available_at,
    kind, job, queue, transport, priority, serial_key, serial_limit, unique_key, on_worker_death,
    max_deaths, timeout_limit_ms)
  VALUES (
    {schema}{prefix}outbox_uuidv7(), new_seq, new_event, new_slot, '@enqueue', 'pending', delays,
    600000, 'skip', coalesce($4, pg_catalog.clock_timestamp()), 'job', given_type, $1, 'database',
    coalesce($7, 0), nullif($6, ''), CASE WHEN $6 <> '' THEN 1 END, given_key, 'retry', 2, 86400000)
  RETURNING d.id INTO job_id;
  setting := pg_catalog.set_config('postrider.copying_job', '', true);
  RETURN job_id;
END
$inner$;

CREATE OR REPLACE FUNCTION {schema}{prefix}postrider_enqueue_jobs(jobs jsonb, options jsonb DEFAULT '{}')
RETURNS TABLE (id uuid, outcome text)
LANGUAGE plpgsql
AS $inner$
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
$inner$;

CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_next_seq()
RETURNS bigint
LANGUAGE plpgsql
AS $inner$
BEGIN
  IF pg_catalog.pg_current_xact_id() IS NOT NULL
    AND pg_catalog.current_setting('synchronous_commit') = 'off' THEN
    PERFORM pg_catalog.set_config('synchronous_commit', 'local', true);
  END IF;
  RETURN pg_catalog.nextval('{schema}{prefix}outbox_events_seq'::regclass);
END
$inner$;

-- In the insert mode `direct`, a transaction may have locked its aggregates before this rollback,
-- and insert after it. It needs their former locks then.
DO $inner$
BEGIN
  IF EXISTS (
    SELECT
    FROM pg_catalog.pg_trigger AS t
    WHERE t.tgrelid = '{schema}{prefix}outbox_events'::regclass
      AND t.tgname = '{prefix}outbox_events_before_insert'
      AND t.tgenabled = 'D') THEN
    CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_next_seq()
    RETURNS bigint
    LANGUAGE plpgsql
    AS $body$
    BEGIN
      IF pg_catalog.current_setting('postrider.aggregate_locks', true) <> '' THEN
        PERFORM pg_catalog.pg_advisory_xact_lock(
          1349743988,
          (6000000000 - h.entry::bigint)::integer # '{schema}{prefix}outbox_events'::regclass::integer)
        FROM pg_catalog.unnest(pg_catalog.string_to_array(
          pg_catalog.current_setting('postrider.aggregate_locks'), '-')) AS h (entry)
        WHERE h.entry <> '';
      END IF;
      IF pg_catalog.pg_current_xact_id() IS NOT NULL
        AND pg_catalog.current_setting('synchronous_commit') = 'off' THEN
        PERFORM pg_catalog.set_config('synchronous_commit', 'local', true);
      END IF;
      RETURN pg_catalog.nextval('{schema}{prefix}outbox_events_seq'::regclass);
    END
    $body$;
  END IF;
END
$inner$;
END
$$;
