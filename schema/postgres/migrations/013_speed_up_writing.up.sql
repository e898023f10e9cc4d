-- A cheaper row mark, a cheaper insert trigger that can wake a relay, the insert mode without that
-- trigger, and a function that enqueues a job.
--
-- Locks: the view outbox_unrouted, for a moment. Writers do not wait.

-- A page needs room for a second version of all its rows, or marking them writes to every index.
-- Settings that an operator has changed stay.
DO $$
BEGIN
  IF (
    SELECT reloptions FROM pg_catalog.pg_class
    WHERE oid = '{schema}{prefix}outbox_events'::regclass)
    = '{fillfactor=60,autovacuum_vacuum_scale_factor=0.02}' THEN
    ALTER TABLE {schema}{prefix}outbox_events
      SET (fillfactor = 48, autovacuum_vacuum_scale_factor = 0.02);
  END IF;
END
$$;

-- The same as in step 001, with a cheaper entry in the list: a minus sign and ten digits.
CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_lock_aggregate(lock_key integer)
RETURNS void
LANGUAGE plpgsql
AS $$
DECLARE
  held text := coalesce(pg_catalog.current_setting('postrider.locked_aggregates', true), '');
  entry text := (lock_key - 6000000000)::text;
BEGIN
  IF pg_catalog.strpos(held, entry) = 0
     AND pg_catalog.length(held) < 11 * 512
     AND pg_catalog.current_setting('postrider.ordering', true) IS DISTINCT FROM 'off' THEN
    held := pg_catalog.set_config(
      'postrider.locked_aggregates',
      held || entry || pg_catalog.pg_advisory_xact_lock(1349743988, lock_key)::text,
      true);
  END IF;
END
$$;

-- Checks the event, takes its aggregate's lock, and then assigns the xid and the number, as in steps
-- 001 and 008. The server prepares each expression anew in every transaction that reaches it, and
-- that costs more than evaluating it. So the usual event passes one short test, and the rest
-- stands in branches that it does not enter.
--
-- A relay that wants to be woken holds the advisory lock (1349743998, oid of outbox_events).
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
  ELSIF pg_catalog.current_setting('postrider.locked_aggregates', true) <> ''
    OR pg_catalog.current_setting('postrider.ordering', true) = 'off' THEN
    -- This repeats outbox_lock_aggregate, which a writer may lack the privilege to call.
    held := coalesce(pg_catalog.current_setting('postrider.locked_aggregates', true), '');
    entry := (pg_catalog.hashtext(name) - 6000000000)::text;
    done := pg_catalog.strpos(held, entry) > 0
      OR pg_catalog.length(held) >= 11 * 512
      OR pg_catalog.current_setting('postrider.ordering', true) IS NOT DISTINCT FROM 'off'
      OR pg_catalog.pg_advisory_xact_lock(1349743988, pg_catalog.hashtext(name)) IS NULL
      OR pg_catalog.set_config('postrider.locked_aggregates', held || entry, true) IS NULL;
  ELSE
    done := pg_catalog.pg_advisory_xact_lock(1349743988, pg_catalog.hashtext(name)) IS NULL
      OR pg_catalog.set_config(
        'postrider.locked_aggregates', (pg_catalog.hashtext(name) - 6000000000)::text, true) IS NULL;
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

-- Events of the insert mode `direct` have no slot, so it is computed when they are read.
CREATE OR REPLACE VIEW {schema}{prefix}outbox_unrouted AS
SELECT
  e.seq, e.xid, e.id, e.aggregate_type, e.aggregate_id, e.aggregate_version, e.type, e.payload,
  e.payload_bytes, e.content_type, e.headers,
  coalesce(
    e.slot,
    ('x' || md5(coalesce(e.aggregate_type || '/' || e.aggregate_id, e.id::text)))
      ::bit(14)::integer::smallint) AS slot,
  e.available_at, e.created_at, e.routed_at
FROM {schema}{prefix}outbox_events AS e
WHERE e.routed_at IS NULL
  AND (
    e.seq > (SELECT coalesce(max(r.last_seq), 0) FROM {schema}{prefix}outbox_routed_ranges AS r)
    OR NOT EXISTS (SELECT FROM {schema}{prefix}outbox_routed_range(e.seq, e.seq)));

-- Switches between the insert modes `trigger` and `direct`. It waits for the transactions that have
-- written events, so no transaction sees both modes. Only the table's owner can run it.
--
-- In direct mode the default of seq does what readers rely on, in this order: it assigns the xid,
-- makes the commit durable, wakes a relay that asks for it, and draws the number.
CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_set_insert_mode(mode text)
RETURNS void
LANGUAGE plpgsql
AS $$
BEGIN
  IF mode = 'direct' THEN
    ALTER TABLE {schema}{prefix}outbox_events
      DISABLE TRIGGER {prefix}outbox_events_before_insert,
      DISABLE TRIGGER {prefix}outbox_events_before_forward,
      ALTER slot DROP NOT NULL,
      ALTER xid SET DEFAULT pg_catalog.pg_current_xact_id(),
      ALTER seq SET DEFAULT CASE
        WHEN pg_catalog.pg_current_xact_id() IS NOT NULL
          AND (
            pg_catalog.current_setting('synchronous_commit') <> 'off'
            OR pg_catalog.set_config('synchronous_commit', 'local', true) IS NOT NULL)
          AND (
            pg_catalog.pg_try_advisory_xact_lock_shared(
              1349743998, '{schema}{prefix}outbox_events'::regclass::integer)
            OR pg_catalog.pg_notify(
              'postrider_events_' || '{schema}{prefix}outbox_events'::regclass::oid, '') IS NOT NULL)
          THEN pg_catalog.nextval('{schema}{prefix}outbox_events_seq'::regclass)
      END;
  ELSIF mode = 'trigger' THEN
    ALTER TABLE {schema}{prefix}outbox_events
      ENABLE TRIGGER {prefix}outbox_events_before_insert,
      ENABLE REPLICA TRIGGER {prefix}outbox_events_before_forward,
      ALTER xid DROP DEFAULT,
      ALTER seq DROP DEFAULT;
  ELSE
    RAISE EXCEPTION 'The insert mode must be ''trigger'' or ''direct''.'
    USING ERRCODE = 'invalid_parameter_value';
  END IF;
END
$$;

-- Enqueues a job in the caller's transaction and returns the job's id. `type` names both the job and
-- its event, and `id` is the event's. If an open job has the unique key, or an event has the id,
-- nothing is written and the id of that job is returned.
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
BEGIN
  IF ($1 COLLATE "C" ~ '^[a-z0-9_.-]{1,64}$'
    AND given_type COLLATE "C" ~ '^[A-Za-z0-9_.-]{1,64}$') IS NOT TRUE THEN
    RAISE EXCEPTION 'The names of a queue and of a job must have 1 to 64 letters, digits, dots, '
      'hyphens or underscores, and a queue''s letters must be lower case.'
    USING ERRCODE = 'invalid_parameter_value';
  END IF;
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

  IF given_key IS NOT NULL THEN
    -- Callers with the same key take turns, so the second one sees the job of the first.
    PERFORM pg_catalog.pg_advisory_xact_lock(
      1349743999, pg_catalog.hashtext(given_type || ' ' || given_key));
    SELECT d.id INTO job_id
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
      ORDER BY d.id DESC
      LIMIT 1);
  END IF;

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
  RETURN job_id;
END
$$;
