-- Lets writers of events commit in groups, and adds the function that the clients' emit calls.
--
-- Oldest version: 0.3.0
-- Locks: outbox_events, for a moment. No row is read. Jobs have a step of their own, because locking
-- both tables could deadlock with the application.

-- Version 0.3.0 does not see the later steps that allow it, so it would roll its own steps back
-- underneath them.
CREATE OR REPLACE FUNCTION {schema}{prefix}postrider_keep_step_order()
RETURNS trigger
LANGUAGE plpgsql
AS $$
BEGIN
  IF EXISTS (SELECT FROM {schema}{prefix}postrider_schema AS s WHERE s.number < 0) THEN
    RAISE 'a newer Postrider has added steps, so roll back with its `postrider migrate`'
      USING ERRCODE = 'PR002';
  END IF;
  RETURN NULL;
END
$$;

DROP TRIGGER IF EXISTS {prefix}postrider_schema_step_order ON {schema}{prefix}postrider_schema;

CREATE TRIGGER {prefix}postrider_schema_step_order
  AFTER DELETE ON {schema}{prefix}postrider_schema
  FOR EACH ROW WHEN (OLD.number = 23)
  EXECUTE FUNCTION {schema}{prefix}postrider_keep_step_order();

-- The same as in step 018, without the notification.
CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_next_seq()
RETURNS bigint
LANGUAGE plpgsql
AS $$
BEGIN
  IF pg_catalog.pg_current_xact_id() IS NOT NULL
    AND pg_catalog.current_setting('synchronous_commit') = 'off' THEN
    PERFORM pg_catalog.set_config('synchronous_commit', 'local', true);
  END IF;
  RETURN pg_catalog.nextval('{schema}{prefix}outbox_events_seq'::regclass);
END
$$;

-- Two optional objects also notify: a default of seq from step 013, and the trigger of the source
-- `notify`. They come first, because they need the stronger lock.
DO $$
BEGIN
  IF EXISTS (
    SELECT
    FROM pg_catalog.pg_attrdef AS d
    WHERE d.adrelid = '{schema}{prefix}outbox_events'::regclass
      AND pg_catalog.strpos(pg_catalog.pg_get_expr(d.adbin, d.adrelid), 'pg_notify') > 0) THEN
    PERFORM {schema}{prefix}outbox_set_insert_mode('direct');
  END IF;
  IF EXISTS (
    SELECT
    FROM pg_catalog.pg_trigger AS t
    WHERE t.tgrelid = '{schema}{prefix}outbox_events'::regclass
      AND t.tgname = '{prefix}outbox_events_notify') THEN
    DROP TRIGGER {prefix}outbox_events_notify ON {schema}{prefix}outbox_events;
    CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_notify_relays()
    RETURNS trigger
    LANGUAGE plpgsql
    AS $body$
    DECLARE
      done boolean := CASE
        WHEN NEW.routed_at IS NOT NULL
          THEN true
        WHEN pg_catalog.pg_try_advisory_xact_lock(1349743993, TG_RELID::integer)
          THEN pg_catalog.pg_notify('postrider_events_' || TG_RELID, '') IS NULL
        WHEN pg_catalog.pg_try_advisory_xact_lock(1349743994, TG_RELID::integer)
          THEN pg_catalog.pg_notify('postrider_events_' || TG_RELID, '*') IS NULL
      END;
    BEGIN
      RETURN NULL;
    END
    $body$;
    CREATE CONSTRAINT TRIGGER {prefix}outbox_events_notify
      AFTER INSERT ON {schema}{prefix}outbox_events
      DEFERRABLE INITIALLY DEFERRED
      FOR EACH ROW
      WHEN (
        pg_catalog.pg_try_advisory_lock_shared(
          1349743995, '{schema}{prefix}outbox_events'::regclass::integer)
        AND pg_catalog.pg_advisory_unlock_shared(
          1349743995, '{schema}{prefix}outbox_events'::regclass::integer))
      EXECUTE FUNCTION {schema}{prefix}outbox_notify_relays();
  END IF;
END
$$;

-- NOTIFY holds a lock of the whole server until the commit is durable, so transactions that notify
-- commit one by one. Therefore at most two of them notify at a time, and the others stay silent. The
-- second one sends `*`, which tells listeners to poll again for the silent ones. This runs at the
-- commit, so a transaction that stays open or rolls back silences nobody. It names none of our
-- objects, because the role that commits may have no privileges on them.
CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_wake_relay()
RETURNS trigger
LANGUAGE plpgsql
AS $$
DECLARE
  done boolean := CASE
    WHEN NEW.routed_at IS NOT NULL
      THEN true
    WHEN pg_catalog.pg_try_advisory_xact_lock(1349743993, TG_RELID::integer)
      THEN pg_catalog.pg_notify('postrider_events_' || TG_RELID, '') IS NULL
    WHEN pg_catalog.pg_try_advisory_xact_lock(1349743994, TG_RELID::integer)
      THEN pg_catalog.pg_notify('postrider_events_' || TG_RELID, '*') IS NULL
  END;
BEGIN
  RETURN NULL;
END
$$;

-- True while a relay holds the lock (1349743998, oid of outbox_events). The writer only tests that
-- lock, so an open transaction never keeps a relay from taking it.
CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_relay_listens()
RETURNS boolean
LANGUAGE plpgsql
AS $$
BEGIN
  RETURN NOT (
    pg_catalog.pg_try_advisory_lock_shared(
      1349743998, '{schema}{prefix}outbox_events'::regclass::integer)
    AND pg_catalog.pg_advisory_unlock_shared(
      1349743998, '{schema}{prefix}outbox_events'::regclass::integer));
END
$$;

DROP TRIGGER IF EXISTS {prefix}outbox_events_wake_relay ON {schema}{prefix}outbox_events;

CREATE CONSTRAINT TRIGGER {prefix}outbox_events_wake_relay
  AFTER INSERT ON {schema}{prefix}outbox_events
  DEFERRABLE INITIALLY DEFERRED
  FOR EACH ROW
  WHEN ({schema}{prefix}outbox_relay_listens())
  EXECUTE FUNCTION {schema}{prefix}outbox_wake_relay();

-- An adopted table also forwards its rows where session_replication_role is replica.
ALTER TABLE {schema}{prefix}outbox_events ENABLE ALWAYS TRIGGER {prefix}outbox_events_wake_relay;

-- The same as in step 023, without the notification and with fewer expressions for the usual event.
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

-- The same as in step 018, for a transaction that has written events too.
CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_set_insert_mode(mode text)
RETURNS void
LANGUAGE plpgsql
AS $$
BEGIN
  -- A table with pending trigger events cannot be altered.
  SET CONSTRAINTS {schema}{prefix}outbox_events_wake_relay IMMEDIATE;
  SET CONSTRAINTS {schema}{prefix}outbox_events_wake_relay DEFERRED;
  IF mode = 'direct' THEN
    ALTER TABLE {schema}{prefix}outbox_events
      DISABLE TRIGGER {prefix}outbox_events_before_insert,
      DISABLE TRIGGER {prefix}outbox_events_before_forward,
      ALTER slot DROP NOT NULL,
      ALTER xid SET DEFAULT pg_catalog.pg_current_xact_id(),
      ALTER seq SET DEFAULT {schema}{prefix}outbox_next_seq();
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

-- True in the insert mode `direct`. IMMUTABLE makes the planner evaluate it, so it costs a cached
-- insert nothing. That is right only in a statement on outbox_events, which is planned anew when the
-- mode changes. A snapshot that may be older than that change also gives true.
CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_writer_must_lock()
RETURNS boolean
LANGUAGE plpgsql
IMMUTABLE
AS $$
BEGIN
  RETURN NOT EXISTS (
    SELECT
    FROM pg_catalog.pg_trigger AS t
    WHERE t.tgrelid = '{schema}{prefix}outbox_events'::regclass
      AND t.tgname = '{prefix}outbox_events_before_insert'
      AND t.tgenabled <> 'D'
      AND t.xmax = 0);
END
$$;

-- Writes one JSON event. A session keeps this function's plans, also for a driver that prepares
-- nothing. A client without a schema calls the one in public, and sets by_search_path.
CREATE OR REPLACE FUNCTION {schema}{prefix}postrider_emit(
  id uuid,
  type text,
  aggregate_type text,
  aggregate_id text,
  aggregate_version bigint,
  payload text,
  headers text,
  by_search_path boolean)
RETURNS void
LANGUAGE plpgsql
AS $$
BEGIN
  IF by_search_path AND pg_catalog.current_schema() IS DISTINCT FROM 'public' THEN
    IF 'public' = ANY (pg_catalog.current_schemas(false))
      AND pg_catalog.to_regclass('{prefix}outbox_events')
        <> pg_catalog.to_regclass('public.{prefix}outbox_events') THEN
      -- The clients recognise this message with its quotes.
      RAISE EXCEPTION '"The search path has two sets of Postrider tables"'
      USING ERRCODE = 'undefined_object';
    END IF;
    INSERT INTO {prefix}outbox_events (
      id, type, aggregate_type, aggregate_id, aggregate_version, payload, headers)
    SELECT $1, $2, $3, $4, $5, $6, $7
    WHERE $3 IS NULL
      OR {prefix}outbox_lock_aggregate(pg_catalog.hashtext($3 || '/' || $4)) IS NOT NULL;
    RETURN;
  END IF;
  INSERT INTO {schema}{prefix}outbox_events (
    id, type, aggregate_type, aggregate_id, aggregate_version, payload, headers)
  SELECT $1, $2, $3, $4, $5, $6, $7
  WHERE NOT {schema}{prefix}outbox_writer_must_lock()
    OR $3 IS NULL
    OR {schema}{prefix}outbox_lock_aggregate(pg_catalog.hashtext($3 || '/' || $4)) IS NOT NULL;
END
$$;

-- Existing writers must be able to call these, also where new functions are not public. They run
-- with the caller's privileges.
GRANT EXECUTE ON FUNCTION
  {schema}{prefix}outbox_relay_listens,
  {schema}{prefix}outbox_writer_must_lock,
  {schema}{prefix}postrider_emit
TO PUBLIC;
