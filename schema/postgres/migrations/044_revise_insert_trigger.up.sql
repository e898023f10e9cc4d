-- Refuses headers that a relay cannot decode, keeps the order of a transaction with more than 512
-- aggregates, and lets postrider_emit_events take created_at.
--
-- Oldest version: 0.7.0
-- Locks: none.

-- A row is a lock on an aggregate that needs no room in the server's lock table. It is deleted before
-- its transaction commits, and until then a second insert waits at the primary key.
CREATE TABLE {schema}{prefix}outbox_aggregate_claims (
  aggregate_hash bigint NOT NULL,
  CONSTRAINT {prefix}outbox_aggregate_claims_pkey PRIMARY KEY (aggregate_hash)
);

CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_end_claim()
RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER
SET search_path = pg_catalog, pg_temp
SET enable_seqscan = off
AS $$
BEGIN
  DELETE FROM {schema}{prefix}outbox_aggregate_claims WHERE aggregate_hash = NEW.aggregate_hash;
  RETURN NULL;
END
$$;

REVOKE ALL ON FUNCTION {schema}{prefix}outbox_end_claim() FROM PUBLIC;

CREATE CONSTRAINT TRIGGER outbox_aggregate_claims_end
AFTER INSERT ON {schema}{prefix}outbox_aggregate_claims
DEFERRABLE INITIALLY DEFERRED
FOR EACH ROW EXECUTE FUNCTION {schema}{prefix}outbox_end_claim();

ALTER TABLE {schema}{prefix}outbox_aggregate_claims
  ENABLE ALWAYS TRIGGER outbox_aggregate_claims_end;

-- A transaction that has used up its advisory locks claims each further aggregate, and shows that by
-- sharing the lock 1349743992. While one does so, every other writer claims its aggregates too. Those
-- that have locked earlier have not, so it also takes the advisory locks that they held at that time.
CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_claim_aggregate(name text, is_locked boolean)
RETURNS void
LANGUAGE plpgsql SECURITY DEFINER
SET search_path = pg_catalog, pg_temp
SET enable_seqscan = off
AS $$
DECLARE
  store integer := '{schema}{prefix}outbox_events'::regclass::integer;
  own_key integer := hashtext(name) # store;
  hash bigint := hashtextextended(name, 0);
  setting text := 'postrider.earlier_locks_' || store::oid;
  earlier text := current_setting(setting, true);
BEGIN
  IF pg_trigger_depth() = 0 THEN
    RAISE EXCEPTION 'permission denied: only an insert into the outbox calls this function'
    USING ERRCODE = 'insufficient_privilege';
  END IF;
  IF is_locked THEN
    -- The caller may only have met another writer's look at that lock.
    IF pg_try_advisory_lock(1349743992, store) AND pg_advisory_unlock(1349743992, store) THEN
      RETURN;
    END IF;
  ELSE
    IF (earlier <> '') IS NOT TRUE THEN
      PERFORM pg_advisory_xact_lock_shared(1349743992, store);
      SELECT set_config(setting, concat(' ', string_agg(l.objid::integer || ' ', '')), true)
      INTO earlier
      FROM pg_locks AS l
      WHERE l.locktype = 'advisory'
        AND l.classid = 1349743988
        AND l.pid IS DISTINCT FROM pg_backend_pid();
    END IF;
    IF strpos(earlier, concat(' ', own_key, ' ')) > 0 THEN
      PERFORM pg_advisory_xact_lock(1349743988, own_key);
    END IF;
  END IF;
  INSERT INTO {schema}{prefix}outbox_aggregate_claims (aggregate_hash)
  SELECT hash
  WHERE NOT EXISTS (
    SELECT FROM {schema}{prefix}outbox_aggregate_claims AS c WHERE c.aggregate_hash = hash);
END
$$;

-- Every writer's insert may call it. It refuses to run outside a trigger.
GRANT EXECUTE ON FUNCTION {schema}{prefix}outbox_claim_aggregate TO PUBLIC;

DO $$
BEGIN
  PERFORM {schema}{prefix}postrider_revoke_api_privileges(ARRAY['outbox_aggregate_claims']);
END
$$;

-- The same as in step 036, except for the claims and the headers. Those come first, so that no job
-- skips the check.
CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_events_before_insert()
RETURNS trigger
LANGUAGE plpgsql
AS $$
DECLARE
  name text := NEW.aggregate_type || '/' || NEW.aggregate_id;
  own_key integer := pg_catalog.hashtext(name) # '{schema}{prefix}outbox_events'::regclass::integer;
  broken_rule text;
  held text;
  entry text;
  is_locked boolean;
BEGIN
  IF NEW.headers IS NOT NULL THEN
    IF pg_catalog.starts_with(NEW.headers, '\x7b') THEN
      NEW.headers := pg_catalog.convert_from(NEW.headers::bytea, 'UTF8');
    END IF;
    -- The text itself is kept, never what a cast would make of it.
    IF pg_catalog.json_typeof(NEW.headers::json) <> 'object' THEN
      broken_rule := 'headers_are_a_json_object';
    -- Short headers without a number need no more, and neither does a restored row.
    ELSIF (pg_catalog.octet_length(NEW.headers) > 4194304
        OR NEW.headers COLLATE "C" ~ '[,:[][[:space:]-]*[0-9]')
      AND (NEW.seq IS NULL OR pg_catalog.current_setting('search_path') <> '') THEN
      IF pg_catalog.octet_length(NEW.headers) > 4194304 THEN
        broken_rule := 'headers_have_at_most_4_mib';
      ELSIF EXISTS (
        SELECT
        FROM pg_catalog.regexp_matches(
          pg_catalog.regexp_replace(NEW.headers COLLATE "C", '"[^"\\]*(?:\\.[^"\\]*)*"', '', 'g'),
          '[0-9][0-9.eE+-]*', 'g') AS n (digits)
        WHERE n.digits[1]::numeric > 1.7976931348623158e308) THEN
        broken_rule := 'numbers_in_headers_fit_a_double';
      END IF;
    END IF;
    IF broken_rule IS NOT NULL THEN
      RAISE EXCEPTION 'this event could not be delivered: %', broken_rule
      USING ERRCODE = 'check_violation', CONSTRAINT = broken_rule, TABLE = TG_TABLE_NAME;
    END IF;
  END IF;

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

  -- The short way for a transaction's first aggregate, at the default settings.
  IF NEW.seq IS NULL
    AND (pg_catalog.current_setting('postrider.aggregate_locks', true) <> '') IS NOT TRUE
    AND pg_catalog.current_setting('postrider.ordering', true) IS NULL
    AND pg_catalog.current_setting('synchronous_commit') <> 'off'
    -- Without an aggregate, this takes no lock and is null.
    AND pg_catalog.pg_advisory_xact_lock(1349743988, own_key) IS NOT NULL
    AND pg_catalog.set_config(
      'postrider.aggregate_locks', (own_key - 6000000000)::text, true)
      IS NOT NULL
    AND pg_catalog.pg_try_advisory_lock(1349743992, TG_RELID::integer)
    AND pg_catalog.pg_advisory_unlock(1349743992, TG_RELID::integer) THEN
    NEW.xid := pg_catalog.pg_current_xact_id();
    NEW.slot := ('x' || pg_catalog.md5(name))::bit(14)::integer::smallint;
    NEW.seq := pg_catalog.nextval('{schema}{prefix}outbox_events_seq'::regclass);
    RETURN NEW;
  END IF;

  IF name IS NULL THEN
    name := NEW.id::text;
  ELSIF pg_catalog.current_setting('postrider.ordering', true) IS DISTINCT FROM 'off' THEN
    -- This repeats outbox_lock_aggregate, which a writer may lack the privilege to call.
    held := coalesce(pg_catalog.current_setting('postrider.aggregate_locks', true), '');
    entry := (own_key - 6000000000)::text;
    is_locked := pg_catalog.strpos(held, entry) > 0
      OR (pg_catalog.length(held) < 11 * 512
        AND pg_catalog.pg_advisory_xact_lock(1349743988, own_key) IS NOT NULL
        AND pg_catalog.set_config('postrider.aggregate_locks', held || entry, true) IS NOT NULL);
    IF NOT (is_locked
      AND pg_catalog.pg_try_advisory_lock(1349743992, TG_RELID::integer)
      AND pg_catalog.pg_advisory_unlock(1349743992, TG_RELID::integer)) THEN
      PERFORM {schema}{prefix}outbox_claim_aggregate(name, is_locked);
    END IF;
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

-- The same as in step 017, with created_at.
CREATE OR REPLACE FUNCTION {schema}{prefix}postrider_emit_events(events jsonb)
RETURNS bigint
LANGUAGE plpgsql
AS $$
DECLARE
  written bigint;
BEGIN
  PERFORM {schema}{prefix}outbox_lock_aggregate(a.hash)
  FROM (
    SELECT DISTINCT pg_catalog.hashtext(
      (e ->> 'aggregate_type') || '/' || (e ->> 'aggregate_id')) AS hash
    FROM pg_catalog.jsonb_array_elements(events) AS e
    WHERE e ->> 'aggregate_id' IS NOT NULL
    ORDER BY 1) AS a;
  INSERT INTO {schema}{prefix}outbox_events (
    id, type, aggregate_type, aggregate_id, aggregate_version, content_type, headers, payload,
    payload_bytes, available_at, created_at)
  SELECT coalesce(e.id, {schema}{prefix}outbox_uuidv7()), e.type, e.aggregate_type, e.aggregate_id,
    e.aggregate_version, coalesce(e.content_type, 'application/json'), e.headers, e.payload,
    pg_catalog.decode(e.payload_base64, 'base64'),
    coalesce(e.available_at, pg_catalog.clock_timestamp() + e.delay_ms * interval '1 ms'),
    coalesce(e.created_at, pg_catalog.clock_timestamp())
  FROM pg_catalog.jsonb_array_elements(events) WITH ORDINALITY AS j (fields, place),
    pg_catalog.jsonb_to_record(j.fields) AS e (
      id uuid, type text, aggregate_type text, aggregate_id text, aggregate_version bigint,
      content_type text, headers text, payload text, payload_base64 text, available_at timestamptz,
      delay_ms bigint, created_at timestamptz)
  ORDER BY j.place;
  GET DIAGNOSTICS written = ROW_COUNT;
  RETURN written;
END
$$;
