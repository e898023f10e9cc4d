-- Locks: outbox_events and outbox_deliveries, while the key is checked against all deliveries.

-- Writers lock the two tables in one order, and workers in the other. So this never waits long for
-- one while it holds the other, or the server would end somebody's transaction as a deadlock.
DO $$
DECLARE
  usual text := pg_catalog.current_setting('lock_timeout');
  tables text[] := ARRAY['{schema}{prefix}outbox_events', '{schema}{prefix}outbox_deliveries'];
  has_first boolean;
BEGIN
  FOR try IN 0..100 LOOP
    has_first := false;
    BEGIN
      EXECUTE 'LOCK TABLE ' || tables[1 + try % 2];
      has_first := true;
      PERFORM pg_catalog.set_config('lock_timeout', '20ms', true);
      EXECUTE 'LOCK TABLE ' || tables[2 - try % 2];
      PERFORM pg_catalog.set_config('lock_timeout', usual, true);
      EXIT;
    EXCEPTION WHEN lock_not_available THEN
      IF try = 100 OR NOT has_first THEN
        RAISE;
      END IF;
    END;
  END LOOP;
END
$$;

ALTER TABLE {schema}{prefix}outbox_deliveries
  DROP CONSTRAINT {prefix}outbox_deliveries_event_seq_fkey,
  ADD CONSTRAINT {prefix}outbox_deliveries_event_seq_fkey FOREIGN KEY (event_seq)
    REFERENCES {schema}{prefix}outbox_events (seq);

DROP TRIGGER {prefix}outbox_events_keep_used ON {schema}{prefix}outbox_events;

DROP TRIGGER {prefix}outbox_deliveries_follow_event ON {schema}{prefix}outbox_deliveries;

DROP FUNCTION {schema}{prefix}outbox_keep_events();

CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_check_delivery()
RETURNS trigger
LANGUAGE plpgsql
AS $$
DECLARE
  broken_rule text := CASE
    WHEN NEW.slot NOT BETWEEN 0 AND 16383
      THEN 'slot_has_14_bits'
    WHEN pg_catalog.json_typeof(NEW.retry_delays::json) <> 'array'
      THEN 'retry_delays_are_a_json_array'
    WHEN NEW.timeout_ms < 0
      THEN 'timeout_is_not_negative'
    WHEN NEW.on_failed <> ALL ('{skip,halt,stop}')
      THEN 'on_failed_is_known'
    WHEN NEW.generation < 1
      THEN 'generation_is_positive'
    WHEN NEW.kind <> ALL ('{job,publish}')
      THEN 'kind_is_known'
    WHEN CASE NEW.kind
        WHEN 'job' THEN (
          NEW.job <> '' AND NEW.queue <> ''
          AND NEW.transport = ANY ('{database,broker}')
          AND NEW.priority BETWEEN -100 AND 100
          AND NEW.on_worker_death = ANY ('{retry,fail}')
          AND NEW.max_deaths BETWEEN 0 AND 100
          AND NEW.timeout_limit_ms >= NEW.timeout_ms
          AND NEW.ordering_key IS NULL) IS NOT TRUE
        ELSE pg_catalog.num_nonnulls(
          NEW.job, NEW.queue, NEW.transport, NEW.priority, NEW.serial_key, NEW.unique_key,
          NEW.on_worker_death, NEW.max_deaths, NEW.timeout_limit_ms, NEW.worker,
          NEW.cancel_requested_at, NEW.hooks) > 0
      END
      THEN 'jobs_are_whole'
    WHEN (NEW.serial_key IS NULL) <> (NEW.serial_limit IS NULL)
      OR NEW.serial_limit NOT BETWEEN 1 AND 1000
      THEN 'serial_jobs_have_a_key_and_a_limit'
    WHEN pg_catalog.json_typeof(NEW.hooks::json) <> 'object'
      THEN 'hooks_are_a_json_object'
    WHEN NEW.percent NOT BETWEEN 0 AND 100
      THEN 'percent_is_up_to_100'
    WHEN pg_catalog.octet_length(NEW.checkpoint) > 65536
      THEN 'checkpoint_has_at_most_64_kib'
    WHEN NEW.attempts > 1 AND NEW.attempts > pg_catalog.json_array_length(NEW.retry_delays::json) + 1
      THEN 'attempts_fit_the_delays'
    WHEN NOT {schema}{prefix}outbox_check_delivery_state(
      NEW.status, NEW.route, NEW.current, NEW.finished_at, NEW.delivery_timeout_at, NEW.dispatch_id,
      NEW.dispatched_at, NEW.serial_limit, NEW.serial_slot,
      least(NEW.attempts, NEW.deaths, NEW.snoozes, NEW.interruptions))
      THEN 'state_is_valid'
  END;
BEGIN
  IF broken_rule IS NOT NULL THEN
    RAISE EXCEPTION 'this delivery breaks the rule %', broken_rule
    USING ERRCODE = 'check_violation', CONSTRAINT = broken_rule, TABLE = TG_TABLE_NAME;
  END IF;
  RETURN NEW;
END
$$;

CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_must_wake_relay(routed_at timestamptz)
RETURNS boolean
LANGUAGE plpgsql
AS $$
BEGIN
  RETURN routed_at IS NULL
    AND NOT (
      pg_catalog.pg_try_advisory_lock_shared(
        1349743998, '{schema}{prefix}outbox_events'::regclass::integer)
      AND pg_catalog.pg_advisory_unlock_shared(
        1349743998, '{schema}{prefix}outbox_events'::regclass::integer))
    AND (
      NOT pg_catalog.pg_try_advisory_xact_lock(
        1349743993, '{schema}{prefix}outbox_events'::regclass::integer)
      OR pg_catalog.pg_notify(
        'postrider_events_' || '{schema}{prefix}outbox_events'::regclass::oid, '') IS NULL);
END
$$;

DROP TRIGGER IF EXISTS {prefix}outbox_jobs_tell_of_new ON {schema}{prefix}outbox_deliveries;

CREATE CONSTRAINT TRIGGER {prefix}outbox_jobs_tell_of_new
  AFTER INSERT ON {schema}{prefix}outbox_deliveries
  DEFERRABLE INITIALLY DEFERRED
  FOR EACH ROW
  WHEN ({schema}{prefix}outbox_must_wake_workers(
    NEW.queue, NEW.transport, NEW.status, NEW.available_at))
  EXECUTE FUNCTION {schema}{prefix}outbox_wake_workers();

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
AS $$
#variable_conflict use_column
DECLARE
  given_type ALIAS FOR $2;
  given_key text := nullif($5, '');
  given_id ALIAS FOR $10;
  delays text := '[1000,5000,30000,120000,600000]';
  new_seq bigint;
  new_event uuid := coalesce(given_id, {schema}{prefix}outbox_uuidv7());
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

  -- The event is stored as routed, because no relay has to route it.
  INSERT INTO {schema}{prefix}outbox_events AS e (id, type, payload, headers, routed_at)
  VALUES (new_event, given_type, $3, $9::text, pg_catalog.clock_timestamp())
  ON CONFLICT (id) DO NOTHING
  RETURNING e.seq INTO new_seq;
  IF NOT FOUND THEN
    RETURN (
      SELECT d.id
      FROM {schema}{prefix}outbox_events AS e
        INNER JOIN {schema}{prefix}outbox_deliveries AS d ON d.event_seq = e.seq
      WHERE e.id = new_event AND d.kind = 'job'
      ORDER BY d.generation, d.id DESC
      LIMIT 1);
  END IF;

  -- Each value is a constant or was checked above.
  setting := pg_catalog.set_config('postrider.copying_job', 'on', true);
  INSERT INTO {schema}{prefix}outbox_deliveries AS d (
    id, event_seq, event_id, slot, route, status, retry_delays, timeout_ms, on_failed, available_at,
    kind, job, queue, transport, priority, serial_key, serial_limit, unique_key, on_worker_death,
    max_deaths, timeout_limit_ms)
  VALUES (
    {schema}{prefix}outbox_uuidv7(), new_seq, new_event,
    ('x' || pg_catalog.md5(new_event::text))::bit(14)::integer, '@enqueue', 'pending', delays,
    600000, 'skip', coalesce($4, pg_catalog.clock_timestamp()), 'job', given_type, $1, 'database',
    coalesce($7, 0), nullif($6, ''), CASE WHEN $6 <> '' THEN 1 END, given_key, 'retry', 2, 86400000)
  RETURNING d.id INTO job_id;
  setting := pg_catalog.set_config('postrider.copying_job', '', true);
  RETURN job_id;
END
$$;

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
  IF NEW.id IS NULL OR NEW.created_at IS NULL THEN
    NEW.id := coalesce(NEW.id, {schema}{prefix}outbox_uuidv7());
    NEW.created_at := coalesce(NEW.created_at, pg_catalog.clock_timestamp());
  END IF;

  -- A null anywhere makes this test unknown, which leads to the full check.
  IF (NEW.content_type = 'application/json'
    AND least(NEW.type, NEW.aggregate_type, NEW.aggregate_id COLLATE "C") <> ''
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

  -- The short way for a transaction's first aggregate, at the default settings.
  IF name IS NOT NULL AND NEW.seq IS NULL
    AND (pg_catalog.current_setting('postrider.locked_aggregates', true) <> '') IS NOT TRUE
    AND pg_catalog.current_setting('postrider.ordering', true) IS NULL
    AND pg_catalog.current_setting('synchronous_commit') <> 'off' THEN
    NEW.xid := CASE
      WHEN pg_catalog.pg_advisory_xact_lock(1349743988, pg_catalog.hashtext(name)) IS NOT NULL
        AND pg_catalog.set_config(
          'postrider.locked_aggregates', (pg_catalog.hashtext(name) - 6000000000)::text, true)
          IS NOT NULL
        THEN pg_catalog.pg_current_xact_id()
    END;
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
$$;

DROP TRIGGER IF EXISTS {prefix}outbox_events_are_immutable ON {schema}{prefix}outbox_events;

CREATE TRIGGER {prefix}outbox_events_are_immutable
  AFTER UPDATE OF seq, xid, id, aggregate_type, aggregate_id, aggregate_version, type, payload,
    payload_bytes, content_type, headers, slot, available_at, created_at
  ON {schema}{prefix}outbox_events
  FOR EACH ROW
  WHEN (coalesce(OLD.routed_at, {schema}{prefix}outbox_routed_at(OLD.seq)) IS NULL
    OR pg_catalog.num_nonnulls(NEW.payload, NEW.payload_bytes, NEW.headers) > 0
    OR (NEW.seq, NEW.xid, NEW.id, NEW.aggregate_type, NEW.aggregate_id, NEW.aggregate_version,
        NEW.type, NEW.content_type, NEW.slot, NEW.available_at, NEW.created_at)
      IS DISTINCT FROM
      (OLD.seq, OLD.xid, OLD.id, OLD.aggregate_type, OLD.aggregate_id, OLD.aggregate_version,
        OLD.type, OLD.content_type, OLD.slot, OLD.available_at, OLD.created_at))
  EXECUTE FUNCTION {schema}{prefix}outbox_refuse_change(
    'events are immutable: write a new event instead');

DROP FUNCTION IF EXISTS {schema}{prefix}outbox_allow_only_erasure();

ALTER INDEX IF EXISTS {schema}{prefix}outbox_deliveries_pkey RESET (deduplicate_items);
ALTER INDEX IF EXISTS {schema}{prefix}outbox_deliveries_event_route_generation_key
  RESET (deduplicate_items);
