-- Spares a job that commits with its own event the check of the foreign key.
--
-- Oldest version: 0.4.0
-- Locks: outbox_events and outbox_deliveries, for a moment. No row is read.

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

-- The key moves to a copy of event_seq, which such jobs and all existing rows leave null. Whoever
-- sees their event sees them too, so one query for each DELETE protects them. A row that is added to
-- an older event still needs the key, because only the server can look past an old snapshot. The key
-- also guides TRUNCATE and pg_dump. RESTRICT would be cheaper, but PostgreSQL 18 then reports another
-- error code than foreign_key_violation, which applications catch.
ALTER TABLE {schema}{prefix}outbox_deliveries
  DROP CONSTRAINT IF EXISTS {prefix}outbox_deliveries_event_seq_fkey,
  ADD CONSTRAINT {prefix}outbox_deliveries_event_seq_fkey FOREIGN KEY (referenced_seq)
    REFERENCES {schema}{prefix}outbox_events (seq) NOT VALID;

CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_keep_events()
RETURNS trigger
LANGUAGE plpgsql
SECURITY DEFINER
SET search_path = pg_catalog, pg_temp
SET enable_seqscan = off
SET jit = off
AS $$
BEGIN
  IF TG_OP = 'UPDATE' THEN
    UPDATE {schema}{prefix}outbox_deliveries SET referenced_seq = event_seq WHERE id = NEW.id;
  ELSIF EXISTS (
    SELECT
    FROM deleted AS e, LATERAL (
      SELECT FROM {schema}{prefix}outbox_deliveries AS d WHERE d.event_seq = e.seq LIMIT 1) AS d)
  THEN
    RAISE EXCEPTION 'deleting this event violates the foreign key of its job or delivery: delete '
      'events with postrider purge'
    USING ERRCODE = 'foreign_key_violation', TABLE = '{prefix}outbox_deliveries',
      CONSTRAINT = '{prefix}outbox_deliveries_event_seq_fkey';
  END IF;
  RETURN NULL;
END
$$;

REVOKE ALL ON FUNCTION {schema}{prefix}outbox_keep_events() FROM PUBLIC;

DROP TRIGGER IF EXISTS {prefix}outbox_events_keep_used ON {schema}{prefix}outbox_events;

CREATE TRIGGER {prefix}outbox_events_keep_used
  AFTER DELETE ON {schema}{prefix}outbox_events
  REFERENCING OLD TABLE AS deleted
  FOR EACH STATEMENT
  EXECUTE FUNCTION {schema}{prefix}outbox_keep_events();

DROP TRIGGER IF EXISTS {prefix}outbox_deliveries_follow_event ON {schema}{prefix}outbox_deliveries;

CREATE TRIGGER {prefix}outbox_deliveries_follow_event
  AFTER UPDATE OF event_seq ON {schema}{prefix}outbox_deliveries
  FOR EACH ROW
  EXECUTE FUNCTION {schema}{prefix}outbox_keep_events();

-- It now sets the copy. Its trigger skips exactly the jobs that need none.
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
  NEW.referenced_seq := NEW.event_seq;
  RETURN NEW;
END
$$;

-- Only a writer that has a relay to wake now prepares the second expression.
CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_must_wake_relay(routed_at timestamptz)
RETURNS boolean
LANGUAGE plpgsql
AS $$
DECLARE
  must_defer boolean; -- Returning a variable needs no expression, and a trigger takes null for false.
BEGIN
  IF routed_at IS NULL
    AND NOT (
      pg_catalog.pg_try_advisory_lock_shared(
        1349743998, '{schema}{prefix}outbox_events'::regclass::integer)
      AND pg_catalog.pg_advisory_unlock_shared(
        1349743998, '{schema}{prefix}outbox_events'::regclass::integer)) THEN
    must_defer := NOT pg_catalog.pg_try_advisory_xact_lock(
        1349743993, '{schema}{prefix}outbox_events'::regclass::integer)
      OR pg_catalog.pg_notify(
        'postrider_events_' || '{schema}{prefix}outbox_events'::regclass::oid, '') IS NULL;
  END IF;
  RETURN must_defer;
END
$$;

-- The further jobs of a batch now call no function.
DROP TRIGGER IF EXISTS {prefix}outbox_jobs_tell_of_new ON {schema}{prefix}outbox_deliveries;

CREATE CONSTRAINT TRIGGER {prefix}outbox_jobs_tell_of_new
  AFTER INSERT ON {schema}{prefix}outbox_deliveries
  DEFERRABLE INITIALLY DEFERRED
  FOR EACH ROW
  WHEN (pg_catalog.current_setting('postrider.told_queue', true) IS DISTINCT FROM NEW.queue
    AND {schema}{prefix}outbox_must_wake_workers(
    NEW.queue, NEW.transport, NEW.status, NEW.available_at))
  EXECUTE FUNCTION {schema}{prefix}outbox_wake_workers();

-- It now writes its event as a batch does.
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
$$;

-- It no longer searches a table that is empty, as that of results often is.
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
    DELETE FROM {schema}{prefix}outbox_job_failures
    WHERE delivery_id = ANY (ids) AND EXISTS (SELECT FROM {schema}{prefix}outbox_job_failures);
    DELETE FROM {schema}{prefix}outbox_job_results
    WHERE delivery_id = ANY (ids) AND EXISTS (SELECT FROM {schema}{prefix}outbox_job_results);
  END LOOP;
  RETURN NULL;
END
$$;

-- The same as in step 024, with fewer expressions for the usual event and for each job of a batch.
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
$$;

-- The server copies the conditions of all triggers for each INSERT, so this long one becomes a
-- function. A routed event may lose its payload and its headers, and nothing else may change.
CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_allow_only_erasure()
RETURNS trigger
LANGUAGE plpgsql
AS $$
BEGIN
  IF coalesce(OLD.routed_at, {schema}{prefix}outbox_routed_at(OLD.seq)) IS NULL
    OR pg_catalog.num_nonnulls(NEW.payload, NEW.payload_bytes, NEW.headers) > 0
    OR (NEW.seq, NEW.xid, NEW.id, NEW.aggregate_type, NEW.aggregate_id, NEW.aggregate_version,
        NEW.type, NEW.content_type, NEW.slot, NEW.available_at, NEW.created_at)
      IS DISTINCT FROM
      (OLD.seq, OLD.xid, OLD.id, OLD.aggregate_type, OLD.aggregate_id, OLD.aggregate_version,
        OLD.type, OLD.content_type, OLD.slot, OLD.available_at, OLD.created_at) THEN
    RAISE EXCEPTION 'events are immutable: write a new event instead'
    USING ERRCODE = 'PR002', TABLE = TG_TABLE_NAME;
  END IF;
  RETURN NULL;
END
$$;

DROP TRIGGER IF EXISTS {prefix}outbox_events_are_immutable ON {schema}{prefix}outbox_events;

CREATE TRIGGER {prefix}outbox_events_are_immutable
  AFTER UPDATE OF seq, xid, id, aggregate_type, aggregate_id, aggregate_version, type, payload,
    payload_bytes, content_type, headers, slot, available_at, created_at
  ON {schema}{prefix}outbox_events
  FOR EACH ROW
  EXECUTE FUNCTION {schema}{prefix}outbox_allow_only_erasure();

-- A fetch fills these pages with a second version of each key. Merging the versions takes a
-- twentieth of the time for running a job, and saves only about 35 bytes.
ALTER INDEX IF EXISTS {schema}{prefix}outbox_deliveries_pkey SET (deduplicate_items = off);
ALTER INDEX IF EXISTS {schema}{prefix}outbox_deliveries_event_route_generation_key
  SET (deduplicate_items = off);
