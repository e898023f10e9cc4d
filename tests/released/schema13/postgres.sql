--
-- PostgreSQL database dump
--


-- Dumped from database version 15.18 (Debian 15.18-0+deb12u1)
-- Dumped by pg_dump version 15.18 (Debian 15.18-0+deb12u1)

SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;

--
-- Name: inbox_receipts_before_insert(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.inbox_receipts_before_insert() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
  IF pg_catalog.current_setting('synchronous_commit') = 'off' THEN
    PERFORM pg_catalog.set_config('synchronous_commit', 'local', true);
  END IF;
  RETURN NEW;
END
$$;


--
-- Name: outbox_cut_ranges(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_cut_ranges() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
  IF TG_OP = 'TRUNCATE' THEN
    DELETE FROM "public".outbox_routed_ranges;
  ELSIF EXISTS (
    SELECT
    FROM (SELECT min(d.seq) AS low, max(d.seq) AS high FROM deleted AS d) AS b,
      "public".outbox_routed_range(b.low, b.high)) THEN
    PERFORM pg_catalog.pg_advisory_xact_lock(1349743997, TG_RELID::integer);
    WITH holes AS MATERIALIZED (
      SELECT d.seq, r.*
      FROM deleted AS d, "public".outbox_routed_range(d.seq, d.seq) AS r),
    removed AS (
      DELETE FROM "public".outbox_routed_ranges AS r
      WHERE r.last_seq = ANY (ARRAY(SELECT h.last_seq FROM holes AS h))
      RETURNING r.last_seq + 1 AS seq, r.*),
    pieces AS (
      SELECT
        lag(c.seq + 1, 1, c.first_seq) OVER (PARTITION BY c.last_seq ORDER BY c.seq) AS first_seq,
        c.seq - 1 AS last_seq,
        c.routed_at
      FROM (TABLE holes UNION ALL TABLE removed) AS c)
    INSERT INTO "public".outbox_routed_ranges (first_seq, last_seq, routed_at)
    SELECT p.first_seq, p.last_seq, p.routed_at
    FROM pieces AS p
    WHERE p.first_seq <= p.last_seq;
  END IF;
  RETURN NULL;
END
$$;


--
-- Name: outbox_events_before_insert(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_events_before_insert() RETURNS trigger
    LANGUAGE plpgsql
    AS $_$
DECLARE
  name text := NEW.aggregate_type || '/' || NEW.aggregate_id;
  broken_rule text;
  held text;
  entry text;
  done boolean;
BEGIN
  IF pg_catalog.num_nulls(NEW.id, NEW.created_at) > 0 THEN
    NEW.id := coalesce(NEW.id, "public".outbox_uuidv7());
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
    NEW.seq := pg_catalog.nextval('"public".outbox_events_seq'::regclass);
  ELSIF NEW.seq > 0 AND NEW.xid IS NOT NULL AND pg_catalog.current_setting('search_path') = '' THEN
    -- A restored row keeps its number. A dump of this table alone does not set the sequence.
    NEW.xid := pg_catalog.pg_current_xact_id();
    IF NEW.seq > coalesce(
      pg_catalog.pg_sequence_last_value('"public".outbox_events_seq'::regclass), 0) THEN
      PERFORM pg_catalog.setval('"public".outbox_events_seq'::regclass, NEW.seq);
    END IF;
  ELSE
    NEW.xid := pg_catalog.pg_current_xact_id();
    IF pg_catalog.current_setting('postrider.import', true) IS DISTINCT FROM 'on' THEN
      NEW.seq := pg_catalog.nextval('"public".outbox_events_seq'::regclass);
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
$_$;


--
-- Name: outbox_fence(integer[], bigint[], boolean); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_fence(partitions integer[], tokens bigint[], exclusive boolean) RETURNS void
    LANGUAGE plpgsql
    AS $$
DECLARE
  lost text;
BEGIN
  -- A row that had to be waited for is compared as it is after the wait.
  IF exclusive THEN
    SELECT pg_catalog.string_agg(l.partition::text, ',' ORDER BY l.partition)
    INTO lost
    FROM (
      SELECT l.partition, l.token
      FROM unnest(partitions, tokens) AS l (partition, token)
      ORDER BY l.partition) AS l
      LEFT JOIN LATERAL (
        SELECT p.token, p.owner
        FROM "public".outbox_partitions AS p
        WHERE p.partition BETWEEN l.partition AND l.partition
        ORDER BY p.partition DESC
        LIMIT 1
        FOR NO KEY UPDATE OF p) AS h ON true
    WHERE h.token IS DISTINCT FROM l.token
      OR h.owner IS NULL;
  ELSE
    SELECT pg_catalog.string_agg(l.partition::text, ',' ORDER BY l.partition)
    INTO lost
    FROM (
      SELECT l.partition, l.token
      FROM unnest(partitions, tokens) AS l (partition, token)
      ORDER BY l.partition) AS l
      LEFT JOIN LATERAL (
        SELECT p.token, p.owner
        FROM "public".outbox_partitions AS p
        WHERE p.partition BETWEEN l.partition AND l.partition
        ORDER BY p.partition DESC
        LIMIT 1
        FOR SHARE OF p) AS h ON true
    WHERE h.token IS DISTINCT FROM l.token
      OR h.owner IS NULL;
  END IF;
  IF lost IS NOT NULL THEN
    RAISE EXCEPTION 'partitions are leased to somebody else' USING ERRCODE = 'PR001', DETAIL = lost;
  END IF;
END
$$;


--
-- Name: outbox_lock_aggregate(integer); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_lock_aggregate(lock_key integer) RETURNS void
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


--
-- Name: outbox_refuse_change(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_refuse_change() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
  RAISE EXCEPTION '%', TG_ARGV[0] USING ERRCODE = 'PR002', TABLE = TG_TABLE_NAME;
END
$$;


--
-- Name: outbox_routed_at(bigint); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_routed_at(seq bigint) RETURNS timestamp with time zone
    LANGUAGE sql STABLE
    AS $$
  SELECT r.routed_at FROM "public".outbox_routed_range(seq, seq) AS r
$$;


SET default_tablespace = '';

SET default_table_access_method = heap;

--
-- Name: outbox_routed_ranges; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.outbox_routed_ranges (
    first_seq bigint NOT NULL,
    last_seq bigint NOT NULL,
    routed_at timestamp with time zone NOT NULL,
    CONSTRAINT range_is_not_empty CHECK ((first_seq <= last_seq))
);


--
-- Name: outbox_routed_range(bigint, bigint); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_routed_range(low bigint, high bigint) RETURNS SETOF public.outbox_routed_ranges
    LANGUAGE sql STABLE
    AS $$
  SELECT r.*
  FROM (
    SELECT r.*
    FROM "public".outbox_routed_ranges AS r
    WHERE r.last_seq >= low
    ORDER BY r.last_seq
    LIMIT 1) AS r
  WHERE r.first_seq <= high
$$;


--
-- Name: outbox_set_insert_mode(text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_set_insert_mode(mode text) RETURNS void
    LANGUAGE plpgsql
    AS $$
BEGIN
  IF mode = 'direct' THEN
    ALTER TABLE "public".outbox_events
      DISABLE TRIGGER outbox_events_before_insert,
      DISABLE TRIGGER outbox_events_before_forward,
      ALTER slot DROP NOT NULL,
      ALTER xid SET DEFAULT pg_catalog.pg_current_xact_id(),
      ALTER seq SET DEFAULT CASE
        WHEN pg_catalog.pg_current_xact_id() IS NOT NULL
          AND (
            pg_catalog.current_setting('synchronous_commit') <> 'off'
            OR pg_catalog.set_config('synchronous_commit', 'local', true) IS NOT NULL)
          AND (
            pg_catalog.pg_try_advisory_xact_lock_shared(
              1349743998, '"public".outbox_events'::regclass::integer)
            OR pg_catalog.pg_notify(
              'postrider_events_' || '"public".outbox_events'::regclass::oid, '') IS NOT NULL)
          THEN pg_catalog.nextval('"public".outbox_events_seq'::regclass)
      END;
  ELSIF mode = 'trigger' THEN
    ALTER TABLE "public".outbox_events
      ENABLE TRIGGER outbox_events_before_insert,
      ENABLE REPLICA TRIGGER outbox_events_before_forward,
      ALTER xid DROP DEFAULT,
      ALTER seq DROP DEFAULT;
  ELSE
    RAISE EXCEPTION 'The insert mode must be ''trigger'' or ''direct''.'
    USING ERRCODE = 'invalid_parameter_value';
  END IF;
END
$$;


--
-- Name: outbox_tell_workers(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_tell_workers() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
DECLARE
  told text := pg_catalog.left(coalesce(NEW.queue, OLD.queue), 255);
BEGIN
  PERFORM pg_catalog.set_config('postrider.told_queue', told, true);
  PERFORM pg_catalog.pg_notify(
    'postrider_jobs_' || pg_catalog.md5(TG_TABLE_SCHEMA || '.outbox_deliveries'), told);
  RETURN NEW;
END
$$;


--
-- Name: outbox_uuidv7(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_uuidv7() RETURNS uuid
    LANGUAGE sql PARALLEL SAFE
    AS $$
  SELECT pg_catalog.encode(
    pg_catalog.set_bit(
      pg_catalog.set_bit(
        pg_catalog.overlay(
          pg_catalog.uuid_send(pg_catalog.gen_random_uuid()),
          pg_catalog.substr(
            pg_catalog.int8send(
              pg_catalog.floor(
                pg_catalog.date_part('epoch', pg_catalog.clock_timestamp()) * 1000)::bigint),
            3),
          1, 6),
        52, 1),
      53, 1),
    'hex')::uuid
$$;


--
-- Name: postrider_enqueue(text, text, text, timestamp with time zone, text, text, integer, integer, jsonb, uuid); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.postrider_enqueue(queue text, type text, payload text, run_at timestamp with time zone DEFAULT NULL::timestamp with time zone, unique_key text DEFAULT NULL::text, serial_key text DEFAULT NULL::text, priority integer DEFAULT 0, max_attempts integer DEFAULT NULL::integer, headers jsonb DEFAULT NULL::jsonb, id uuid DEFAULT NULL::uuid) RETURNS uuid
    LANGUAGE plpgsql
    AS $_$
#variable_conflict use_column
DECLARE
  given_type ALIAS FOR $2;
  given_key text := nullif($5, '');
  given_id ALIAS FOR $10;
  delays text := '[1000,5000,30000,120000,600000]';
  new_seq bigint;
  new_event uuid := coalesce(given_id, "public".outbox_uuidv7());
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
    FROM "public".outbox_deliveries AS d
    WHERE d.job = given_type AND d.unique_key = given_key AND d.status IN ('pending', 'dispatched');
    IF FOUND THEN
      RETURN job_id;
    END IF;
  END IF;

  -- The event is stored as routed, because no relay has to route it.
  INSERT INTO "public".outbox_events AS e (id, type, payload, headers, routed_at)
  VALUES (new_event, given_type, $3, $9::text, pg_catalog.clock_timestamp())
  ON CONFLICT (id) DO NOTHING
  RETURNING e.seq INTO new_seq;
  IF NOT FOUND THEN
    RETURN (
      SELECT d.id
      FROM "public".outbox_events AS e
        INNER JOIN "public".outbox_deliveries AS d ON d.event_seq = e.seq
      WHERE e.id = new_event AND d.kind = 'job'
      ORDER BY d.id DESC
      LIMIT 1);
  END IF;

  INSERT INTO "public".outbox_deliveries AS d (
    id, event_seq, event_id, slot, route, status, retry_delays, timeout_ms, on_failed, available_at,
    kind, job, queue, transport, priority, serial_key, serial_limit, unique_key, on_worker_death,
    max_deaths, timeout_limit_ms)
  VALUES (
    "public".outbox_uuidv7(), new_seq, new_event,
    ('x' || pg_catalog.md5(new_event::text))::bit(14)::integer, '@enqueue', 'pending', delays,
    600000, 'skip', coalesce($4, pg_catalog.clock_timestamp()), 'job', given_type, $1, 'database',
    coalesce($7, 0), nullif($6, ''), CASE WHEN $6 <> '' THEN 1 END, given_key, 'retry', 2, 86400000)
  RETURNING d.id INTO job_id;
  RETURN job_id;
END
$_$;


--
-- Name: postrider_forward_5298ffee(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.postrider_forward_5298ffee() RETURNS trigger
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
BEGIN
INSERT INTO "public".outbox_events
  (id, aggregate_type, aggregate_id, type, payload, content_type, headers, available_at)
SELECT
  CASE WHEN lower(replace(CAST(NEW."id" AS text), '-', '')) ~ '^[0-9a-f]{32}$' THEN CAST(lower(replace(CAST(NEW."id" AS text), '-', '')) AS uuid) ELSE gen_random_uuid() END,
  CASE WHEN nullif(CAST(NULL AS text), '') IS NOT NULL THEN coalesce(nullif(CAST(NULL AS text), ''), 'triggered') END,
  nullif(CAST(NULL AS text), ''),
  CAST(NEW."event_type" AS text),
  CAST(NEW."payload" AS text),
  coalesce(nullif(CAST(NULL AS text), ''), 'application/json'),
  nullif(nullif(CAST(NULL AS text), ''), 'null'),
  NULL;
RETURN NULL;
END
$_$;


--
-- Name: deleted; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.deleted (
    id bigint NOT NULL,
    event_type text,
    payload text
);


--
-- Name: inbox_messages; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.inbox_messages (
    id bigint NOT NULL,
    consumer text NOT NULL,
    source text NOT NULL,
    message_id text NOT NULL,
    content_hash bytea NOT NULL,
    ordering_key text NOT NULL,
    version bigint NOT NULL,
    version_waived boolean DEFAULT false NOT NULL,
    type text NOT NULL,
    partition_key bytea NOT NULL,
    headers bytea NOT NULL,
    body bytea NOT NULL,
    status text NOT NULL,
    attempts integer NOT NULL,
    failure_code text NOT NULL,
    available_at timestamp with time zone NOT NULL,
    received_at timestamp with time zone NOT NULL,
    CONSTRAINT a_failure_has_its_code CHECK (((status <> 'failed'::text) OR (failure_code <> ''::text))),
    CONSTRAINT attempts_are_not_negative CHECK ((attempts >= 0)),
    CONSTRAINT status_is_known CHECK ((status = ANY (ARRAY['pending'::text, 'failed'::text])))
);


--
-- Name: inbox_messages_id_seq; Type: SEQUENCE; Schema: public; Owner: -
--

ALTER TABLE public.inbox_messages ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.inbox_messages_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);


--
-- Name: inbox_receipts; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.inbox_receipts (
    consumer text NOT NULL,
    source text NOT NULL,
    message_id text NOT NULL,
    content_hash bytea NOT NULL,
    received_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    CONSTRAINT consumer_has_1_to_255_bytes CHECK (((octet_length(consumer) >= 1) AND (octet_length(consumer) <= 255))),
    CONSTRAINT content_hash_has_32_bytes CHECK ((octet_length(content_hash) = 32)),
    CONSTRAINT message_id_has_1_to_255_bytes CHECK (((octet_length(message_id) >= 1) AND (octet_length(message_id) <= 255))),
    CONSTRAINT source_has_1_to_255_bytes CHECK (((octet_length(source) >= 1) AND (octet_length(source) <= 255)))
);


--
-- Name: inbox_versions; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.inbox_versions (
    consumer text NOT NULL,
    source text NOT NULL,
    ordering_key text NOT NULL,
    version bigint NOT NULL,
    CONSTRAINT version_is_not_negative CHECK ((version >= 0))
);


--
-- Name: marked; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.marked (
    id bigint NOT NULL,
    event_type text,
    payload text,
    sent boolean DEFAULT false NOT NULL
);


--
-- Name: outbox_events; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.outbox_events (
    seq bigint NOT NULL,
    xid xid8 NOT NULL,
    id uuid DEFAULT public.outbox_uuidv7() NOT NULL,
    aggregate_type text,
    aggregate_id text,
    aggregate_version bigint,
    type text NOT NULL,
    payload text,
    payload_bytes bytea,
    content_type text DEFAULT 'application/json'::text NOT NULL,
    headers text,
    slot smallint,
    available_at timestamp with time zone,
    created_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    routed_at timestamp with time zone
)
WITH (fillfactor='48', autovacuum_vacuum_scale_factor='0.02');


--
-- Name: outbox; Type: VIEW; Schema: public; Owner: -
--

CREATE VIEW public.outbox AS
 SELECT outbox_events.seq AS id,
    outbox_events.type AS event_type,
    outbox_events.payload,
    outbox_events.created_at,
    COALESCE(outbox_events.routed_at, public.outbox_routed_at(outbox_events.seq)) AS sent_at
   FROM public.outbox_events;


--
-- Name: outbox_adoption_skips; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.outbox_adoption_skips (
    table_name text NOT NULL,
    row_key text NOT NULL,
    problem text
);


--
-- Name: outbox_adoptions; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.outbox_adoptions (
    table_name text NOT NULL,
    method text NOT NULL,
    mapping text NOT NULL
);


--
-- Name: outbox_deliveries; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.outbox_deliveries (
    id uuid NOT NULL,
    event_seq bigint NOT NULL,
    event_id uuid NOT NULL,
    route text NOT NULL,
    slot smallint NOT NULL,
    ordering_key text,
    status text NOT NULL,
    attempts integer DEFAULT 0 NOT NULL,
    retry_delays text NOT NULL,
    timeout_ms bigint NOT NULL,
    on_failed text NOT NULL,
    dispatch_id uuid,
    available_at timestamp with time zone NOT NULL,
    dispatched_at timestamp with time zone,
    delivery_timeout_at timestamp with time zone,
    finished_at timestamp with time zone,
    failure_code text DEFAULT ''::text NOT NULL,
    failure_detail text DEFAULT ''::text NOT NULL,
    ambiguous boolean DEFAULT false NOT NULL,
    generation integer DEFAULT 1 NOT NULL,
    current boolean DEFAULT true NOT NULL,
    kind text DEFAULT 'publish'::text NOT NULL,
    job text,
    queue text,
    transport text,
    priority smallint,
    serial_key text,
    serial_limit smallint,
    serial_slot smallint,
    unique_key text,
    on_worker_death text,
    max_deaths smallint,
    timeout_limit_ms bigint,
    deaths integer DEFAULT 0 NOT NULL,
    snoozes integer DEFAULT 0 NOT NULL,
    interruptions integer DEFAULT 0 NOT NULL,
    worker uuid,
    cancel_requested_at timestamp with time zone,
    percent smallint,
    note text,
    checkpoint bytea,
    result text,
    hooks text,
    CONSTRAINT attempts_fit_the_delays CHECK (((attempts >= 0) AND (attempts <= (json_array_length((retry_delays)::json) + 1)))),
    CONSTRAINT checkpoint_has_at_most_64_kib CHECK ((octet_length(checkpoint) <= 65536)),
    CONSTRAINT dispatched_rows_have_a_dispatch_and_a_deadline CHECK ((((status = 'dispatched'::text) = (delivery_timeout_at IS NOT NULL)) AND ((status <> 'dispatched'::text) OR ((dispatch_id IS NOT NULL) AND (dispatched_at IS NOT NULL))))),
    CONSTRAINT finished_at_is_set_exactly_when_final CHECK (((finished_at IS NOT NULL) = (status = ANY (ARRAY['completed'::text, 'failed'::text, 'discarded'::text, 'cancelled'::text])))),
    CONSTRAINT generation_is_positive CHECK ((generation > 0)),
    CONSTRAINT hooks_are_a_json_object CHECK ((json_typeof((hooks)::json) = 'object'::text)),
    CONSTRAINT jobs_are_whole CHECK (
CASE kind
    WHEN 'job'::text THEN ((job <> ''::text) AND (job IS NOT NULL) AND (queue <> ''::text) AND (queue IS NOT NULL) AND (transport = ANY (ARRAY['database'::text, 'broker'::text])) AND (transport IS NOT NULL) AND ((priority >= '-100'::integer) AND (priority <= 100)) AND (priority IS NOT NULL) AND (on_worker_death = ANY (ARRAY['fail'::text, 'retry'::text])) AND (on_worker_death IS NOT NULL) AND ((max_deaths >= 0) AND (max_deaths <= 100)) AND (max_deaths IS NOT NULL) AND (timeout_limit_ms >= timeout_ms) AND (timeout_limit_ms IS NOT NULL) AND (ordering_key IS NULL))
    ELSE (num_nonnulls(job, queue, transport, priority, serial_key, unique_key, on_worker_death, max_deaths, timeout_limit_ms, worker, cancel_requested_at, hooks) = 0)
END),
    CONSTRAINT jobs_count_from_0 CHECK (((deaths >= 0) AND (snoozes >= 0) AND (interruptions >= 0))),
    CONSTRAINT kind_is_known CHECK ((kind = ANY (ARRAY['publish'::text, 'job'::text]))),
    CONSTRAINT on_failed_is_known CHECK ((on_failed = ANY (ARRAY['halt'::text, 'skip'::text, 'stop'::text]))),
    CONSTRAINT only_failed_rows_become_history CHECK ((current OR (status = 'failed'::text))),
    CONSTRAINT percent_is_up_to_100 CHECK (((percent >= 0) AND (percent <= 100))),
    CONSTRAINT retry_delays_are_a_json_array CHECK ((json_typeof((retry_delays)::json) = 'array'::text)),
    CONSTRAINT route_is_empty_exactly_while_held CHECK (((route = ''::text) = (status = 'held'::text))),
    CONSTRAINT serial_jobs_have_a_key_and_a_limit CHECK ((((serial_key IS NULL) = (serial_limit IS NULL)) AND ((serial_limit IS NULL) OR ((serial_limit >= 1) AND (serial_limit <= 1000))))),
    CONSTRAINT serial_jobs_run_in_a_slot CHECK ((((serial_slot IS NOT NULL) = ((serial_key IS NOT NULL) AND (status = 'dispatched'::text))) AND ((serial_slot IS NULL) OR ((serial_slot >= 0) AND (serial_slot <= (serial_limit - 1)))))),
    CONSTRAINT slot_has_14_bits CHECK (((slot >= 0) AND (slot <= 16383))),
    CONSTRAINT status_is_known CHECK ((status = ANY (ARRAY['held'::text, 'pending'::text, 'dispatched'::text, 'completed'::text, 'failed'::text, 'discarded'::text, 'cancelled'::text]))),
    CONSTRAINT timeout_is_not_negative CHECK ((timeout_ms >= 0))
)
WITH (fillfactor='80', autovacuum_vacuum_scale_factor='0.02');


--
-- Name: outbox_events_seq; Type: SEQUENCE; Schema: public; Owner: -
--

CREATE SEQUENCE public.outbox_events_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;


--
-- Name: outbox_excerpts; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.outbox_excerpts (
    event_seq bigint NOT NULL,
    route text NOT NULL,
    event_id text NOT NULL,
    failed_at timestamp with time zone NOT NULL,
    code text NOT NULL,
    excerpt text NOT NULL
);


--
-- Name: outbox_job_failures; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.outbox_job_failures (
    delivery_id uuid NOT NULL,
    dispatch_id uuid NOT NULL,
    attempt integer NOT NULL,
    failed_at timestamp with time zone NOT NULL,
    code text NOT NULL,
    detail text NOT NULL,
    worker uuid,
    CONSTRAINT attempts_count_from_1 CHECK ((attempt > 0))
);


--
-- Name: outbox_keys; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.outbox_keys (
    scope text NOT NULL,
    key text NOT NULL,
    event_id uuid NOT NULL,
    content_hash bytea NOT NULL,
    created_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    CONSTRAINT content_hash_has_32_bytes CHECK ((octet_length(content_hash) = 32)),
    CONSTRAINT key_has_1_to_255_bytes CHECK (((octet_length(key) >= 1) AND (octet_length(key) <= 255))),
    CONSTRAINT scope_has_1_to_255_bytes CHECK (((octet_length(scope) >= 1) AND (octet_length(scope) <= 255)))
);


--
-- Name: outbox_partitions; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.outbox_partitions (
    partition integer NOT NULL,
    owner text,
    token bigint DEFAULT 0 NOT NULL,
    leased_until timestamp with time zone,
    "position" bigint,
    in_flight text,
    server_identity text,
    generation bigint DEFAULT 0 NOT NULL,
    crashes integer DEFAULT 0 NOT NULL,
    probe_seq bigint,
    session_lock integer,
    CONSTRAINT a_mark_is_whole CHECK (((("position" IS NULL) = (in_flight IS NULL)) AND (("position" IS NULL) = (server_identity IS NULL)))),
    CONSTRAINT crashes_are_counted_from_0 CHECK ((crashes >= 0)),
    CONSTRAINT owner_and_end_of_lease_come_together CHECK (((owner IS NULL) = (leased_until IS NULL))),
    CONSTRAINT partition_is_not_negative CHECK ((partition >= 0)),
    CONSTRAINT session_lock_is_an_owners CHECK (((session_lock IS NULL) OR (owner IS NOT NULL)))
)
WITH (fillfactor='10', autovacuum_vacuum_threshold='500');


--
-- Name: outbox_queues; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.outbox_queues (
    queue text NOT NULL,
    paused_at timestamp with time zone,
    paused_by text,
    reason text DEFAULT ''::text NOT NULL,
    rate_limit integer,
    rate_period_ms bigint,
    tokens double precision DEFAULT 0 NOT NULL,
    refilled_at timestamp with time zone,
    CONSTRAINT a_rate_is_whole CHECK ((((rate_limit IS NULL) = (rate_period_ms IS NULL)) AND ((rate_limit IS NULL) OR ((rate_limit > 0) AND (rate_period_ms > 0))))),
    CONSTRAINT queue_is_not_empty CHECK ((queue <> ''::text)),
    CONSTRAINT somebody_paused_it CHECK (((paused_at IS NULL) = (paused_by IS NULL)))
);


--
-- Name: outbox_replays; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.outbox_replays (
    id bigint NOT NULL,
    route text NOT NULL,
    state text NOT NULL,
    since_at timestamp with time zone NOT NULL,
    until_at timestamp with time zone NOT NULL,
    type text NOT NULL,
    aggregate_type text NOT NULL,
    aggregate_id text NOT NULL,
    with_archive bigint NOT NULL,
    with_discarded bigint NOT NULL,
    with_empty bigint NOT NULL,
    skip_failed bigint NOT NULL,
    rate bigint NOT NULL,
    done_seq bigint NOT NULL,
    last_seq bigint NOT NULL,
    total bigint NOT NULL,
    sent bigint NOT NULL,
    failed bigint NOT NULL,
    detail text NOT NULL,
    relay text NOT NULL,
    token bigint NOT NULL,
    leased_until timestamp with time zone NOT NULL,
    created_by text NOT NULL,
    reason text NOT NULL,
    created_at timestamp with time zone NOT NULL,
    updated_at timestamp with time zone NOT NULL,
    CONSTRAINT replay_rate_is_positive CHECK ((rate > 0)),
    CONSTRAINT replay_state_is_known CHECK ((state = ANY (ARRAY['running'::text, 'completed'::text, 'failed'::text, 'cancelled'::text])))
)
WITH (fillfactor='50');


--
-- Name: outbox_route_health; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.outbox_route_health (
    route text NOT NULL,
    state text NOT NULL,
    code text NOT NULL,
    detail text NOT NULL,
    address text NOT NULL,
    relay text NOT NULL,
    since timestamp with time zone NOT NULL,
    next_probe_at timestamp with time zone,
    reported_at timestamp with time zone NOT NULL,
    CONSTRAINT route_health_state_is_known CHECK ((state = ANY (ARRAY['down'::text, 'failing'::text, 'throttled'::text])))
);


--
-- Name: outbox_route_history; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.outbox_route_history (
    started_at timestamp with time zone NOT NULL,
    relay text NOT NULL,
    routes text NOT NULL
);


--
-- Name: outbox_routes; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.outbox_routes (
    route text NOT NULL,
    kind text NOT NULL,
    paused_by text NOT NULL,
    reason text NOT NULL,
    paused_at timestamp with time zone NOT NULL,
    CONSTRAINT kind_is_known CHECK ((kind = ANY (ARRAY['paused'::text, 'stopped'::text]))),
    CONSTRAINT route_is_not_empty CHECK ((route <> ''::text))
);


--
-- Name: outbox_schedule_slots; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.outbox_schedule_slots (
    schedule text NOT NULL,
    slot_at timestamp with time zone NOT NULL,
    event_id uuid NOT NULL,
    fired_at timestamp with time zone NOT NULL
);


--
-- Name: outbox_schedules; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.outbox_schedules (
    name text NOT NULL,
    cron text NOT NULL,
    time_zone text NOT NULL,
    type text NOT NULL,
    missed text NOT NULL,
    most_missed integer NOT NULL,
    definition_hash text NOT NULL,
    decided_until timestamp with time zone NOT NULL,
    last_slot_at timestamp with time zone,
    last_event_id uuid,
    paused_at timestamp with time zone,
    paused_by text,
    reason text DEFAULT ''::text NOT NULL,
    created_at timestamp with time zone NOT NULL,
    CONSTRAINT a_run_has_its_event CHECK (((last_slot_at IS NULL) = (last_event_id IS NULL))),
    CONSTRAINT missed_is_known CHECK ((missed = ANY (ARRAY['skip'::text, 'one'::text, 'all'::text]))),
    CONSTRAINT most_missed_is_1_to_100 CHECK (((most_missed >= 1) AND (most_missed <= 100))),
    CONSTRAINT name_is_not_empty CHECK ((name <> ''::text)),
    CONSTRAINT somebody_paused_it CHECK (((paused_at IS NULL) = (paused_by IS NULL)))
)
WITH (fillfactor='50');


--
-- Name: outbox_targets; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.outbox_targets (
    destination text NOT NULL,
    target text NOT NULL,
    state text NOT NULL,
    reason text NOT NULL,
    event_id text NOT NULL,
    moved_to text NOT NULL,
    throttled_until timestamp with time zone,
    since timestamp with time zone NOT NULL,
    CONSTRAINT moved_to_is_set_exactly_when_moved CHECK (((moved_to <> ''::text) = (state = 'moved'::text))),
    CONSTRAINT only_a_throttle_ends CHECK (((throttled_until IS NOT NULL) = (state = 'throttled'::text))),
    CONSTRAINT state_is_known CHECK ((state = ANY (ARRAY['dead'::text, 'moved'::text, 'throttled'::text])))
);


--
-- Name: outbox_throttles; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.outbox_throttles (
    route text NOT NULL,
    throttled_until timestamp with time zone NOT NULL
);


--
-- Name: outbox_unrouted; Type: VIEW; Schema: public; Owner: -
--

CREATE VIEW public.outbox_unrouted AS
 SELECT e.seq,
    e.xid,
    e.id,
    e.aggregate_type,
    e.aggregate_id,
    e.aggregate_version,
    e.type,
    e.payload,
    e.payload_bytes,
    e.content_type,
    e.headers,
    COALESCE(e.slot, (((('x'::text || md5(COALESCE(((e.aggregate_type || '/'::text) || e.aggregate_id), (e.id)::text))))::bit(14))::integer)::smallint) AS slot,
    e.available_at,
    e.created_at,
    e.routed_at
   FROM public.outbox_events e
  WHERE ((e.routed_at IS NULL) AND ((e.seq > ( SELECT COALESCE(max(r.last_seq), (0)::bigint) AS "coalesce"
           FROM public.outbox_routed_ranges r)) OR (NOT (EXISTS ( SELECT
           FROM public.outbox_routed_range(e.seq, e.seq) outbox_routed_range(first_seq, last_seq, routed_at))))));


--
-- Name: outbox_workers; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.outbox_workers (
    id uuid NOT NULL,
    name text NOT NULL,
    host text NOT NULL,
    pid bigint NOT NULL,
    version text NOT NULL,
    queues text NOT NULL,
    state text NOT NULL,
    started_at timestamp with time zone NOT NULL,
    last_seen_at timestamp with time zone NOT NULL,
    CONSTRAINT queues_are_a_json_array CHECK ((json_typeof((queues)::json) = 'array'::text)),
    CONSTRAINT state_is_known CHECK ((state = ANY (ARRAY['running'::text, 'quiet'::text, 'stopping'::text, 'stopped'::text, 'dead'::text])))
)
WITH (fillfactor='50');


--
-- Name: postrider_audit; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.postrider_audit (
    id bigint NOT NULL,
    at timestamp with time zone NOT NULL,
    who text NOT NULL,
    action text NOT NULL,
    object text NOT NULL,
    reason text NOT NULL,
    detail text DEFAULT ''::text NOT NULL
);


--
-- Name: postrider_audit_id_seq; Type: SEQUENCE; Schema: public; Owner: -
--

ALTER TABLE public.postrider_audit ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.postrider_audit_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);


--
-- Name: postrider_schema; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.postrider_schema (
    number integer NOT NULL,
    name text NOT NULL,
    applied_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL
);


--
-- Name: saga_barrier; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.saga_barrier (
    saga_id text NOT NULL,
    step text NOT NULL,
    state text NOT NULL,
    round_no bigint NOT NULL,
    code text NOT NULL,
    reply text NOT NULL,
    created_at timestamp with time zone NOT NULL,
    CONSTRAINT barrier_state_is_known CHECK ((state = ANY (ARRAY['open'::text, 'done'::text, 'refused'::text, 'undone'::text])))
);


--
-- Name: saga_definitions; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.saga_definitions (
    fingerprint text NOT NULL,
    saga text NOT NULL,
    version bigint NOT NULL,
    graph text NOT NULL
);


--
-- Name: saga_history; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.saga_history (
    instance_id text NOT NULL,
    seq bigint NOT NULL,
    recorded_at timestamp with time zone NOT NULL,
    what text NOT NULL,
    step text NOT NULL,
    note text NOT NULL,
    actor text NOT NULL
);


--
-- Name: saga_instances; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.saga_instances (
    id text NOT NULL,
    saga text NOT NULL,
    version bigint NOT NULL,
    fingerprint text NOT NULL,
    saga_key text NOT NULL,
    parent_id text,
    state text NOT NULL,
    saga_data text NOT NULL,
    progress text NOT NULL,
    failure_code text NOT NULL,
    stuck_reason text NOT NULL,
    row_version bigint NOT NULL,
    started_at timestamp with time zone NOT NULL,
    updated_at timestamp with time zone NOT NULL,
    next_timer_at timestamp with time zone,
    finished_at timestamp with time zone,
    CONSTRAINT a_finished_saga_has_its_time CHECK (((state = ANY (ARRAY['completed'::text, 'compensated'::text, 'cancelled'::text, 'abandoned'::text])) = (finished_at IS NOT NULL))),
    CONSTRAINT a_finished_saga_has_no_timer CHECK (((finished_at IS NULL) OR (next_timer_at IS NULL))),
    CONSTRAINT saga_state_is_known CHECK ((state = ANY (ARRAY['running'::text, 'waiting'::text, 'compensating'::text, 'completed'::text, 'compensated'::text, 'undo_failed'::text, 'needs_decision'::text, 'needs_version'::text, 'cancelled'::text, 'abandoned'::text])))
)
WITH (fillfactor='70');


--
-- Name: saga_keys; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.saga_keys (
    saga text NOT NULL,
    saga_key text NOT NULL,
    instance_id text NOT NULL
);


--
-- Name: saga_locks; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.saga_locks (
    resource text NOT NULL,
    instance_id text NOT NULL,
    since timestamp with time zone NOT NULL
);


--
-- Name: triggered; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.triggered (
    id bigint NOT NULL,
    event_type text,
    payload text
);


--
-- Data for Name: deleted; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.deleted (id, event_type, payload) FROM stdin;
4	search.changed	"deleted 4"
\.


--
-- Data for Name: inbox_messages; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.inbox_messages (id, consumer, source, message_id, content_hash, ordering_key, version, version_waived, type, partition_key, headers, body, status, attempts, failure_code, available_at, received_at) FROM stdin;
1	billing	shop	B1	\\x91e3576f707909ac09ee04546d97f88ba7ed99f58785a847eab502499f56c570	order/B	1	f	order.changed	\\x	\\x32323a706f737472696465722d6167677265676174652d6964313a4232343a706f737472696465722d6167677265676174652d74797065353a6f7264657232373a706f737472696465722d6167677265676174652d76657273696f6e313a3131323a706f737472696465722d6964323a423131343a706f737472696465722d7479706531333a6f726465722e6368616e676564	\\x4231	failed	1	not_found	2026-12-26 21:06:28.780667+00	2026-12-26 21:06:28.780668+00
2	billing	shop	B2	\\xc21c5049a1a06f802f97f0bb1550e2f860ada6081c187a2cc0de6ea327cb991d	order/B	2	f	order.changed	\\x	\\x32323a706f737472696465722d6167677265676174652d6964313a4232343a706f737472696465722d6167677265676174652d74797065353a6f7264657232373a706f737472696465722d6167677265676174652d76657273696f6e313a3231323a706f737472696465722d6964323a423231343a706f737472696465722d7479706531333a6f726465722e6368616e676564	\\x4232	pending	0	behind	2026-12-26 21:06:28.782886+00	2026-12-26 21:06:28.782886+00
3	billing	shop	C1	\\xd8a79a5ac112d09cc541fe02a6b3eb561ebaf34b9d3ee736d662145e25baef37	order/C	1	f	order.changed	\\x	\\x32323a706f737472696465722d6167677265676174652d6964313a4332343a706f737472696465722d6167677265676174652d74797065353a6f7264657232373a706f737472696465722d6167677265676174652d76657273696f6e313a3131323a706f737472696465722d6964323a433131343a706f737472696465722d7479706531333a6f726465722e6368616e676564	\\x4331	pending	1	unavailable	2026-12-26 22:06:28.787439+00	2026-12-26 21:06:28.78744+00
\.


--
-- Data for Name: inbox_receipts; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.inbox_receipts (consumer, source, message_id, content_hash, received_at) FROM stdin;
postrider.sagas	trip	01a2b42c-bc02-7620-8422-0e6679a55b39	\\x4011572e4988f0f58b4ee4946bfed7260136bcac1cfb370252f9920c1b7ce490	2026-12-26 21:06:00.610277+00
postrider.sagas	trip	01a2b42c-c218-738f-87ce-1ff7238b9886	\\x66ab63cc28936559135e5537be14d4741bf61c19ebf262cde0a65d2e7b3eb7c9	2026-12-26 21:06:02.164971+00
postrider.sagas	trip	01a2b42c-c56c-776c-9ca3-f2da531f6932	\\xf2814c478f0f00bff8113d24ba377efa5c955c5615c73d079dc503584a00dcff	2026-12-26 21:06:02.943345+00
postrider.sagas	trip	01a2b42c-ce3a-75a3-b30f-e0120147ac14	\\xc63a26e7ac57d213c97133bf5961690a3d71edd6fd557d2c20892153a14ad0c1	2026-12-26 21:06:05.252658+00
postrider.sagas	trip	01a2b42c-d822-767d-a57c-77b06ac4deed	\\x4289ed749ce4dcf0fb9e67cd71cddbabd6e48e572f95c574114125c8fe3a91c6	2026-12-26 21:06:07.836633+00
postrider.sagas	trip	01a2b42c-e178-724b-9ff3-6e58ee22e978	\\x7c1f699bad4d5d2e801b32d9115a70d91b2844330c7fcf23d35d0f1f0e64954c	2026-12-26 21:06:10.118418+00
postrider.sagas	trip	01a2b42c-ec23-7545-a503-f29e068a293f	\\xba4917e30c6a0a39195927e47d1016515395391252a211e0ac082e54b071f6cc	2026-12-26 21:06:12.96789+00
postrider.sagas	trip	01a2b42c-f7d2-751d-8f6f-573e90211e95	\\x989eb8861777e054bdd6a7a7be00eb5543b4584dd8f94e54e80c6604a308bfb4	2026-12-26 21:06:15.904449+00
postrider.sagas	trip	01a2b42c-fbbb-7355-b30d-ec16a226c3d2	\\x91dc4d4c1e8e00a7a2509dd3037a5f5ab094e2de7fb47775b548528f0aea4e52	2026-12-26 21:06:16.90047+00
postrider.sagas	trip	01a2b42d-1154-7219-8f5d-45617ca322fa	\\x28e838a29bcc956b372b39b4890f011b8da3cf89395bbc70e043c51444a2849e	2026-12-26 21:06:22.419647+00
billing	shop	A1	\\x0828d0c1da8c8e2673985821519aa5fd15ffb6848322f06d81d0c43c43d5b735	2026-12-26 21:06:28.744168+00
billing	shop	A2	\\xc262ae00f1acc831aa387942c51b7ef1ecc623681d8e1861eaf14c38ae57b084	2026-12-26 21:06:28.762053+00
billing	shop	A3	\\xdff2013242dbdeb8b3d061470ff8f144525367765e9f09eee569ae02651104d3	2026-12-26 21:06:28.766037+00
\.


--
-- Data for Name: inbox_versions; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.inbox_versions (consumer, source, ordering_key, version) FROM stdin;
billing	shop	order/A	3
\.


--
-- Data for Name: marked; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.marked (id, event_type, payload, sent) FROM stdin;
1	search.changed	"marked 1"	f
2	\N	"marked 2"	f
3	search.changed	"marked 3"	t
4	search.changed	"marked 4"	f
\.


--
-- Data for Name: outbox_adoption_skips; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.outbox_adoption_skips (table_name, row_key, problem) FROM stdin;
public.marked	1	\N
public.marked	2	type is empty. Give it a name.
\.


--
-- Data for Name: outbox_adoptions; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.outbox_adoptions (table_name, method, mapping) FROM stdin;
public.marked	mark	key=id,id=id,type=event_type,payload=payload,sent=sent
public.deleted	delete	key=id,id=id,type=event_type,payload=payload
public.triggered	trigger	key=id,id=id,type=event_type,payload=payload
\.


--
-- Data for Name: outbox_deliveries; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.outbox_deliveries (id, event_seq, event_id, route, slot, ordering_key, status, attempts, retry_delays, timeout_ms, on_failed, dispatch_id, available_at, dispatched_at, delivery_timeout_at, finished_at, failure_code, failure_detail, ambiguous, generation, current, kind, job, queue, transport, priority, serial_key, serial_limit, serial_slot, unique_key, on_worker_death, max_deaths, timeout_limit_ms, deaths, snoozes, interruptions, worker, cancel_requested_at, percent, note, checkpoint, result, hooks) FROM stdin;
01a2b42c-b44f-7167-b2f5-56557f13a06c	5	01a2b42c-b38b-7769-b4a4-705b7cd82a0f		8771	\N	held	0	[]	0	halt	\N	2026-12-26 21:05:58.370501+00	\N	\N	\N			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42c-b44f-716e-8ebb-c7838efa44f9	2	01900000-0000-7000-8000-000000000001	paused	10373	order/1	pending	0	[1000,5000,30000,120000,600000]	30000	halt	\N	2026-12-26 21:05:58.371444+00	\N	\N	\N			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42c-b457-712d-b576-fcae966b8da1	2	01900000-0000-7000-8000-000000000001	recorded	10373	order/1	completed	0	[1000,5000,30000,120000,600000]	30000	halt	01a2b42c-b44f-716b-8e85-7b81d8690d32	2026-12-26 21:05:58.371641+00	\N	\N	2026-12-26 21:05:58.371641+00			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42c-b44f-716f-a1f3-7c9ad726f186	3	01900000-0000-7000-8000-000000000002	paused	5749	order/2	pending	0	[1000,5000,30000,120000,600000]	30000	halt	\N	2026-12-26 21:05:58.371877+00	\N	\N	\N			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42c-b457-712e-a995-00e24d8a374b	3	01900000-0000-7000-8000-000000000002	recorded	5749	order/2	completed	0	[1000,5000,30000,120000,600000]	30000	halt	01a2b42c-b44f-716c-bc99-0f222590912f	2026-12-26 21:05:58.37192+00	\N	\N	2026-12-26 21:05:58.37192+00			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42c-b459-741d-aad8-4e0550f7e7f6	3	01900000-0000-7000-8000-000000000002	orders	5749	order/2	failed	1	[1000,5000,30000,120000,600000]	30000	halt	01a2b42c-b44f-7169-938f-384c92a11c29	2026-12-26 21:05:58.371939+00	\N	\N	2026-12-26 21:05:58.371939+00	http_400	127.0.0.1:41101 answered 400. Ask the owner of the endpoint if this repeats.	f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42c-b44f-7170-a4e1-df350ba5a3a9	4	01900000-0000-7000-8000-000000000003	paused	11345	order/3	pending	0	[1000,5000,30000,120000,600000]	30000	halt	\N	2026-12-26 21:05:58.371961+00	\N	\N	\N			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42c-b457-712f-b05a-41a3ed298188	4	01900000-0000-7000-8000-000000000003	recorded	11345	order/3	completed	0	[1000,5000,30000,120000,600000]	30000	halt	01a2b42c-b44f-716d-b5ad-2a89f1d836a4	2026-12-26 21:05:58.37198+00	\N	\N	2026-12-26 21:05:58.37198+00			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42c-b459-741e-b517-2430a3d3acfe	4	01900000-0000-7000-8000-000000000003	orders	11345	order/3	failed	1	[1000,5000,30000,120000,600000]	30000	halt	01a2b42c-b44f-716a-a38e-20921ecfe8b2	2026-12-26 21:05:58.371995+00	\N	\N	2026-12-26 21:05:58.371995+00	http_400	127.0.0.1:41101 answered 400. Ask the owner of the endpoint if this repeats.	f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42c-b459-741c-8809-f69cb4c9f8f5	2	01900000-0000-7000-8000-000000000001	orders	10373	order/1	discarded	1	[1000,5000,30000,120000,600000]	30000	halt	01a2b42c-b44f-7168-8276-b62d54d07195	2026-12-26 21:05:58.371681+00	\N	\N	2026-12-26 21:05:58.520579+00	http_400	127.0.0.1:41101 answered 400. Ask the owner of the endpoint if this repeats.	f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42c-b55a-73c9-969c-5c766b0ff794	6	01a2b42c-b55a-73ca-8bc2-2635a6878059	@enqueue	10143	\N	completed	0	[1000,5000,30000,120000,600000]	600000	skip	01a2b42c-b5de-7793-85e4-92f7f714df17	2026-12-26 21:05:58.618571+00	2026-12-26 21:05:58.768931+00	\N	2026-12-26 21:05:58.802315+00			f	1	t	job	ship	done	database	0	\N	\N	\N	\N	fail	2	86400000	0	0	0	01a2b42c-b5c5-7611-b2c0-da9b813eb859	\N	\N	\N	\N	done	\N
01a2b42c-b847-7161-a764-48b50e341157	9	01a2b42c-b847-7162-80e3-69221c395fd3	@enqueue	8280	\N	failed	1	[1000,5000,30000,120000,600000]	600000	skip	01a2b42c-b8f9-74a8-ba9e-d59319c05099	2026-12-26 21:05:59.367528+00	2026-12-26 21:05:59.555948+00	\N	2026-12-26 21:05:59.599228+00	exit_1	The command ended with 1 and wrote 0 bytes of output	f	1	t	job	ship	failing	database	0	\N	\N	\N	\N	fail	2	86400000	0	0	0	01a2b42c-b8ee-724f-9fef-37e25a5d884d	\N	\N	\N	\N	fail:exit_1	\N
01a2b42c-b7e9-7781-9b46-2421d1cdd1d3	8	01a2b42c-b7e9-7782-98d5-5cd55d3de21e	@enqueue	12799	\N	discarded	1	[1000,5000,30000,120000,600000]	600000	skip	01a2b42c-b8f9-74a7-a19a-e274d7092f05	2026-12-26 21:05:59.273053+00	2026-12-26 21:05:59.555948+00	\N	2026-12-26 21:05:59.769144+00	exit_1	The command ended with 1 and wrote 0 bytes of output	f	1	t	job	ship	failing	database	0	\N	\N	\N	\N	fail	2	86400000	0	0	0	01a2b42c-b8ee-724f-9fef-37e25a5d884d	\N	\N	\N	\N	fail:exit_1	\N
01a2b42c-ba47-774e-a199-11e0aeb4218d	10	01a2b42c-ba47-774f-a69f-85b06670a6fb	@enqueue	1909	\N	cancelled	0	[1000,5000,30000,120000,600000]	600000	skip	\N	2026-12-26 21:05:59.879018+00	\N	\N	2026-12-26 21:05:59.996545+00	cancelled		f	1	t	job	ship	cancelled	database	0	\N	\N	\N	\N	fail	2	86400000	0	0	0	\N	2026-12-26 21:05:59.996545+00	\N	\N	\N	\N	\N
01a2b42c-bb21-726b-96f7-af20f1c747b6	11	01a2b42c-bb21-726c-a44d-3d65734ff838	@enqueue	9204	\N	pending	0	[1000,5000,30000,120000,600000]	600000	skip	\N	2026-12-26 21:06:00.094043+00	\N	\N	\N			f	1	t	job	ship	waiting	database	-5	customer-1	1	\N	\N	fail	2	86400000	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42c-be16-70d4-9549-2356d868d342	14	01a2b42c-bd2e-76ec-9e41-67b42bb3d979	sagas	10246	\N	pending	0	[1000,5000,30000,120000,600000]	30000	halt	\N	2026-12-26 22:06:00.638886+00	\N	\N	\N			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42c-c465-70b7-9a08-c2e8de2de056	20	01a2b42c-c33f-725d-aa5b-6999da8d9353	sagas	16201	\N	pending	0	[1000,5000,30000,120000,600000]	30000	halt	\N	2026-12-26 22:06:02.202619+00	\N	\N	\N			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42c-c73b-767b-bca4-4885ad8fc605	23	01a2b42c-c647-73cf-ba7d-ed6b1bccc536	sagas	2485	\N	pending	0	[1000,5000,30000,120000,600000]	30000	halt	\N	2026-12-26 22:06:02.967137+00	\N	\N	\N			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42c-c18c-77d2-9d86-d67e8fa9f99d	17	01a2b42c-c071-70a8-aa7e-ea18e4a2f187	sagas	12400	\N	completed	0	[1000,5000,30000,120000,600000]	30000	halt	01a2b42c-cc68-7645-b214-1399c2121417	2026-12-26 21:06:04.467482+00	\N	\N	2026-12-26 21:06:04.556648+00			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42c-d074-75c0-8b3f-dcb16fcf6ff8	32	01a2b42c-cf4e-7420-8fe1-9771786658b0	sagas	981	\N	pending	0	[1000,5000,30000,120000,600000]	30000	halt	\N	2026-12-26 22:06:05.274156+00	\N	\N	\N			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42c-cabe-73ce-92f4-09e7434965b1	26	01a2b42c-c979-7660-80c8-0aa5adead1a9	sagas	5653	\N	completed	0	[1000,5000,30000,120000,600000]	30000	halt	01a2b42c-d595-7266-a2f9-95f201e92851	2026-12-26 21:06:06.790933+00	\N	\N	2026-12-26 21:06:06.918275+00			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42c-da8d-71e5-a9c1-8ba62128b213	41	01a2b42c-d962-75e4-a420-c0e28e37fed1	sagas	2341	\N	pending	0	[1000,5000,30000,120000,600000]	30000	halt	\N	2026-12-26 22:06:07.874356+00	\N	\N	\N			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42c-d3c1-7787-97b1-e05d6ec7b28b	35	01a2b42c-d2b7-7108-86fc-50b987fa2b22	sagas	3675	\N	completed	0	[1000,5000,30000,120000,600000]	30000	halt	01a2b42c-dfc0-736c-9390-0919999772a4	2026-12-26 21:06:09.150243+00	\N	\N	2026-12-26 21:06:09.525785+00			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42c-e0f0-707a-84c2-97be691dd4c0	47	01a2b42c-dfe1-7231-802a-5487a3c63ccb	sagas	9969	\N	pending	0	[1000,5000,30000,120000,600000]	30000	halt	\N	2026-12-26 22:06:09.512877+00	\N	\N	\N			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42c-e367-74b8-885d-f83ee2eec3f5	50	01a2b42c-e24b-751b-b6d6-2b4cfb4947e4	sagas	6306	\N	pending	0	[1000,5000,30000,120000,600000]	30000	halt	\N	2026-12-26 22:06:10.146623+00	\N	\N	\N			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42c-de01-726b-ac9e-33d7a4fdf793	44	01a2b42c-dd13-764e-b8a9-522565065250	sagas	13120	\N	completed	0	[1000,5000,30000,120000,600000]	30000	halt	01a2b42c-e953-7356-b85a-fdc19719f4eb	2026-12-26 21:06:11.798949+00	\N	\N	2026-12-26 21:06:11.953698+00			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42c-e6cd-75e1-9786-f1e70b82a3ac	53	01a2b42c-e5c7-7307-9cc7-1dbfaaf85930	sagas	15989	\N	completed	0	[1000,5000,30000,120000,600000]	30000	halt	01a2b42c-f2f1-75a0-ab9a-2fc6c7052948	2026-12-26 21:06:14.035289+00	\N	\N	2026-12-26 21:06:14.420709+00			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42c-b6ba-772e-a976-8feffe421214	7	01a2b42c-b6ba-772f-83fa-8f76b496bdbc	@enqueue	4930	\N	failed	1	[1000,5000,30000,120000,600000]	600000	skip	01a2b42c-b73f-703d-9554-8f5267b3c5cd	2026-12-26 21:05:58.970521+00	2026-12-26 21:05:59.114736+00	\N	2026-12-26 21:06:24.96235+00	worker_died		f	1	t	job	ship	crashed	database	0	\N	\N	\N	\N	fail	2	86400000	1	0	0	01a2b42c-b729-72bc-9ff3-d6795a4be687	\N	\N	\N	\N	worker_died	\N
01a2b42c-e960-722a-afca-db50e3666aa4	56	01a2b42c-e861-70ed-9403-7e4135d491bc	sagas	15997	\N	pending	0	[1000,5000,30000,120000,600000]	30000	halt	\N	2026-12-26 22:06:11.699162+00	\N	\N	\N			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42c-ee63-7707-9c62-cb290e81a28d	61	01a2b42c-ed6d-74e6-9a58-66f8c2c0bb92	sagas	1769	\N	pending	0	[1000,5000,30000,120000,600000]	30000	halt	\N	2026-12-26 22:06:12.989597+00	\N	\N	\N			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42c-f40b-72d0-b432-81e5e2c14a60	67	01a2b42c-f30b-77e2-bfcf-0c2c6769b2bb	sagas	560	\N	pending	0	[1000,5000,30000,120000,600000]	30000	halt	\N	2026-12-26 22:06:14.425631+00	\N	\N	\N			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42c-fa05-774d-a185-ad17f2fa67eb	72	01a2b42c-f8e9-729c-a811-091d709f6622	sagas	15081	\N	pending	0	[1000,5000,30000,120000,600000]	30000	halt	\N	2026-12-26 22:06:15.930255+00	\N	\N	\N			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42c-f173-738b-aa30-1aa8d8470009	64	01a2b42c-f075-77f2-ab30-9fa46d7e7516	sagas	14909	\N	completed	0	[1000,5000,30000,120000,600000]	30000	halt	01a2b42c-fcb1-7509-afca-e9c4fe447f2d	2026-12-26 21:06:16.758229+00	\N	\N	2026-12-26 21:06:16.922292+00			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42c-fddf-7565-b8ae-d7993c071f29	76	01a2b42c-fccc-71eb-928e-3d54465c3d51	sagas	15536	\N	pending	0	[1000,5000,30000,120000,600000]	30000	halt	\N	2026-12-26 22:06:16.923715+00	\N	\N	\N			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-137a-7622-9cb3-f47b6dc9146a	82	01a2b42d-125c-736c-be23-abbac1365083	sagas	13873	\N	pending	0	[1000,5000,30000,120000,600000]	30000	halt	\N	2026-12-26 22:06:22.444241+00	\N	\N	\N			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-1702-7406-88a5-d68dd446d789	85	01a2b42d-15d7-7326-9b5a-392a3d553e8b	sagas	4966	\N	pending	0	[1000,5000,30000,120000,600000]	30000	halt	\N	2026-12-26 21:06:53.344911+00	\N	\N	\N			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-212d-7224-aabe-1102fa56f37d	89	01900000-0000-7000-8000-000000000013	search	1587	\N	failed	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-212b-722b-9b05-1d88ed021c21	2026-12-26 21:06:26.230045+00	\N	\N	2026-12-26 21:06:26.230045+00	http_400	127.0.0.1:44857 answered 400. Ask the owner of the endpoint if this repeats.	f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-2205-760b-a43a-f8398308865d	90	01a2b42d-21e3-7fad-8e2c-6de58a3af81a	down	12543	\N	pending	0	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-2203-73ff-bc31-3d793f9d93f7	2026-12-26 21:06:26.438453+00	\N	\N	\N			t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-2279-7055-9c3f-9537f4c787dd	91	01a2b42d-2245-70c2-8309-9ab5762609f7	throttled	6521	\N	pending	0	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-2270-75a1-847b-0bd7982fbf9e	2026-12-26 21:06:26.559313+00	\N	\N	\N			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-22e4-7072-b86c-0b10fe7f27e9	93	01a2b42d-22a6-7692-80e3-8cc17973db83	failing	12106	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-22dc-77ef-828a-84bdae162c4d	2026-12-26 21:06:28.690737+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-22e7-71ab-866a-35a543345bf5	92	01a2b42d-22a2-73ae-a266-1203b14874ed	failing	7810	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-22dc-77ee-89b5-4bec3eef3e4e	2026-12-26 21:06:28.691159+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-22e7-71ac-8a09-c7ab4d2747f9	94	01a2b42d-22a6-737e-a20c-5d391ec66476	failing	2745	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-22dc-77f0-8157-fd5e3d1a96ef	2026-12-26 21:06:28.691228+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-22e7-71ad-ac6c-81ce7a828356	95	01a2b42d-22a6-7e71-8305-9609754fd912	failing	9024	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-22dc-77f1-8760-44491d843945	2026-12-26 21:06:28.691255+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-22e7-71ae-a876-2ff55b897c2a	96	01a2b42d-22a6-7966-8004-e54c22a4814b	failing	1329	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-22dc-77f2-932a-e10fe1893769	2026-12-26 21:06:28.691286+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-22ec-7507-bcb0-e9130565c8c6	98	01a2b42d-22a6-7cec-a0da-22264cdb7d71	failing	9869	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-22dc-77f4-8bb9-cba3834a3b1e	2026-12-26 21:06:28.691307+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-22ed-7657-b26d-da8d08a36c87	97	01a2b42d-22a6-74ad-852e-dbf24f526f9c	failing	8233	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-22dc-77f3-9116-05acee6d9a5d	2026-12-26 21:06:28.691326+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-22ed-7658-8646-9a02f44e45a8	99	01a2b42d-22a6-7e62-b4b3-e054e9f9f1ac	failing	13815	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-22dc-77f5-b6fa-b0696b14d929	2026-12-26 21:06:28.691346+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-22ee-73be-ac45-a9dd4ef1c741	100	01a2b42d-22a6-79c0-8e11-6b8a642db8be	failing	5953	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-22e4-7073-9c43-30a63fcce146	2026-12-26 21:06:28.691364+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-22ef-710b-a54a-fed5f2745d97	102	01a2b42d-22a6-7f4d-a647-23577452dc32	failing	6276	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-22e7-71b0-90d3-fd4356bae9b3	2026-12-26 21:06:28.691389+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-22ef-710d-a886-e5f50433e7b9	101	01a2b42d-22a6-7f41-ab86-8a11c8f13ca9	failing	167	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-22e7-71af-b21b-b344d0fe8fc7	2026-12-26 21:06:28.691409+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-22ef-710e-a3e5-83b709b420fa	103	01a2b42d-22a6-7d55-a272-99cdd5dfed03	failing	719	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-22e7-71b1-afba-373c4041bedc	2026-12-26 21:06:28.691429+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-22f3-710d-b484-43fd636fe4a8	104	01a2b42d-22a6-7b5f-8f17-e4fc706b6c99	failing	13715	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-22e7-71b2-91e8-24312b3171af	2026-12-26 21:06:28.691447+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-22f7-7269-80f5-841fb70bf309	105	01a2b42d-22a6-7028-8001-27f7d43b2517	failing	3228	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-22ec-7508-971f-15459602d0e1	2026-12-26 21:06:28.691566+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-22f7-726a-90f8-083a24ec5986	106	01a2b42d-22a6-765a-bb13-20007da30ae6	failing	44	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-22ed-7659-87d2-6331d30bad3e	2026-12-26 21:06:28.691591+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-22f9-7408-8a1c-c6f05de11de3	108	01a2b42d-22a7-7fd6-96f4-a33c08c45a7f	failing	7426	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-22ee-73bf-b663-86104f000bbe	2026-12-26 21:06:28.691619+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-22fc-7689-be7a-28889edd0809	109	01a2b42d-22a7-7f83-a5b0-a5decd635dbd	failing	11912	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-22ef-710c-a283-833a0c175029	2026-12-26 21:06:28.691639+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-22fc-768a-b1f9-b8785305f9f1	107	01a2b42d-22a6-7001-9612-7b9eb02e82a5	failing	7441	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-22ed-765a-a4ec-4a45cec2b061	2026-12-26 21:06:28.691658+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-22fd-7688-b494-b755e373cff4	110	01a2b42d-22a7-7af7-9c28-6bdf1a5d6c36	failing	10957	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-22f0-7371-9c24-055e7957fd9c	2026-12-26 21:06:28.691678+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-22fd-7689-9f76-54ce18c1e226	111	01a2b42d-22a7-7fe8-a884-d96a70972966	failing	1500	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-22f0-7372-bdfa-7f83565fd376	2026-12-26 21:06:28.691696+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-22fd-768a-ae26-427da922b1bc	112	01a2b42d-22a7-750d-850e-0f0cd4fbfc77	failing	12246	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-22f3-710e-b054-71d0f520bd10	2026-12-26 21:06:28.691719+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-2305-7482-ae11-4e4f746a3ad8	113	01a2b42d-22a7-7dda-bc0c-91f8319e7d9e	failing	16369	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-22f7-726b-b658-7950eebd0de8	2026-12-26 21:06:28.721287+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-230e-76da-93da-53d455d27013	114	01a2b42d-22a7-777a-9fa4-f17cff81e7fd	failing	10070	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-22f7-726c-8a6a-e7d3996b47d6	2026-12-26 21:06:28.72175+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-230e-76db-96db-7005a60965aa	115	01a2b42d-22a7-75b6-8d2c-5e6d224650e4	failing	13506	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-22f9-7409-805d-3af63fe32a07	2026-12-26 21:06:28.721795+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-230f-70c0-9615-6b1c001d10b2	116	01a2b42d-22a7-745f-b6fc-d17ff560d6c5	failing	14611	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-22fd-7686-89de-fed427909a66	2026-12-26 21:06:28.72182+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-2311-71a7-b182-db3b9dd5d877	117	01a2b42d-22a7-7901-bf45-c8d4a0053de4	failing	1197	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-22fd-7687-b00c-83f07e871d2d	2026-12-26 21:06:28.721841+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-2312-7526-bf99-d9a16765ad5b	118	01a2b42d-22a7-79ee-839a-25000075d6cd	failing	5714	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-22fd-768b-85f9-e1f49aa075e8	2026-12-26 21:06:28.721861+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-2316-752f-8226-eca8de5ade9c	119	01a2b42d-22a7-7c24-952d-45bc81d0a1ed	failing	15447	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-22fd-768c-a74b-b67fa9ffb882	2026-12-26 21:06:28.721879+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-2318-7479-8c8f-9814a6e70ba9	120	01a2b42d-22a7-7500-aabe-ecddd8eb4d5c	failing	2126	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-22fd-768d-a917-1c7ab359c130	2026-12-26 21:06:28.721898+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-2318-747a-9e70-f22d91b7d869	121	01a2b42d-22a7-7d72-8d8c-a7e743a473a6	failing	6182	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-2305-7483-a369-5ee32feb5166	2026-12-26 21:06:28.721916+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-231c-72cc-ac46-ef331348b5bb	122	01a2b42d-22a7-7b00-b909-1b09990857e2	failing	2471	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-230e-76dc-afdb-acb26df7c53d	2026-12-26 21:06:28.721934+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-231c-72cd-b189-f00fc33bc3b2	123	01a2b42d-22a7-7828-8df9-f4eacee703b7	failing	3556	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-230e-76dd-af2c-bc53fd32f68f	2026-12-26 21:06:28.721952+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-231f-742b-97f6-c10b147a919e	124	01a2b42d-22a7-7322-8e3a-8c231083f84a	failing	12462	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-230f-70c1-8d56-d0ceb76df4be	2026-12-26 21:06:28.72197+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-2320-71cd-a4c8-feca5f31723f	125	01a2b42d-22a7-724e-bb64-7063c91e3f40	failing	6203	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-2311-71a8-8a57-2f3483230adc	2026-12-26 21:06:28.747531+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-2327-72f7-9556-1ffea1ebee8a	126	01a2b42d-22a7-781c-9200-fccef5ccb032	failing	14593	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-2312-7527-87cd-a3621b686137	2026-12-26 21:06:28.74792+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-2327-72f8-9601-89658e52317c	127	01a2b42d-22a7-73b2-be0d-701052bf8d5a	failing	2758	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-2317-75ac-9511-8b8820ddf50a	2026-12-26 21:06:28.747956+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-2327-72f9-a8c2-3297be375ee4	128	01a2b42d-22a7-73a3-a390-881b7df984fc	failing	7604	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-2318-747b-93d4-f1c46a475cfd	2026-12-26 21:06:28.747981+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-232b-7060-b094-04ff05779f61	129	01a2b42d-22a7-7556-8fea-d7f55679bbdc	failing	4030	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-2318-747c-acc5-c293603ee11f	2026-12-26 21:06:28.748003+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-232c-76c8-8469-551ce896c4c4	130	01a2b42d-22a7-7066-985b-aad0b2f6fc0e	failing	12856	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-231c-72ce-9573-d0bbf7d8aeb7	2026-12-26 21:06:28.748024+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-232f-7265-a51e-d97cf3dcd028	131	01a2b42d-22a7-786b-9be8-82e2d58a4e8c	failing	4987	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-231c-72cf-8356-fd5f5ef287b2	2026-12-26 21:06:28.748045+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-2334-720e-8450-7a0bb6d38911	132	01a2b42d-22a7-735a-a450-5742fe69cc01	failing	7704	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-231f-742c-a7be-44163415aec7	2026-12-26 21:06:28.748067+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-2337-7396-b009-2d1150977cd3	133	01a2b42d-22a7-7c9e-9bab-872e6bedf953	failing	9482	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-2320-71ce-8434-81e0022e8303	2026-12-26 21:06:28.748088+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-2338-7458-a234-6e37ef46092d	134	01a2b42d-22a7-7004-ab22-8ed047458076	failing	9988	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-2327-72fa-ba85-46b11021b0eb	2026-12-26 21:06:28.748109+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-2338-745a-8df3-7b929f2e2890	135	01a2b42d-22a7-7a76-ad96-0984d6fa4970	failing	13092	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-2327-72fb-a3f3-d292737e3f18	2026-12-26 21:06:28.748129+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-2339-7392-9d62-d4fc3d3fc6bc	136	01a2b42d-22a7-7acc-a822-e3cdc65f255c	failing	14108	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-2327-72fc-b91a-4797c223aa75	2026-12-26 21:06:28.748149+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-2340-72eb-a1a5-258d42958aa7	137	01a2b42d-22a7-72ba-b71b-8681e1e3c0a1	failing	3980	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-232b-7061-b382-ae6a00cd9669	2026-12-26 21:06:28.780994+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-2340-72ec-a5b2-597233e52bc9	138	01a2b42d-22a7-705a-8636-51793ad702b9	failing	16221	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-232c-76c9-a011-4fe43419d0fb	2026-12-26 21:06:28.781435+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-2340-72ed-9b13-f5cd63982ad9	139	01a2b42d-22a7-74a7-b1ab-a0c56ed24df0	failing	10092	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-232f-7266-b7ad-96a7dccaea4e	2026-12-26 21:06:28.781477+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-2340-72ee-ad72-eccaca886fc2	140	01a2b42d-22a7-7324-8a59-6f5dd4f48f54	failing	13458	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-2334-720f-ab77-2d10d5d2711e	2026-12-26 21:06:28.781504+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-2342-74ed-940e-126752738ff9	141	01a2b42d-22a7-7b80-b5b0-21e4cd9a0b5f	failing	13078	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-2337-7397-bf3f-b8414500af39	2026-12-26 21:06:28.781528+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-2344-702e-a909-7ac2833e3fb4	142	01a2b42d-22a7-7aea-adb6-0c674529afe4	failing	1040	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-2338-7459-a6a0-6bc1693757a9	2026-12-26 21:06:28.781549+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-2348-7571-a6ac-907a634a70ac	143	01a2b42d-22a7-7680-a018-f4f8cb4daa1e	failing	11499	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-2338-745b-9967-fa3bae44516e	2026-12-26 21:06:28.78157+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-2349-7198-a0ca-5db0223bbe9a	144	01a2b42d-22a7-7eed-bf6b-94d709fea7ef	failing	12199	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-2339-7393-a5ee-ab9393392884	2026-12-26 21:06:28.78159+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-234b-70b9-b5c0-94240f050b4b	145	01a2b42d-22a7-7581-8ab9-5f9bf7ae7bb5	failing	5154	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-2340-72ef-8fa1-8ffd92d6d0d7	2026-12-26 21:06:28.781721+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-234d-7176-8979-d081996e58da	146	01a2b42d-22a7-7eaf-acc3-fc78a66aba3a	failing	6879	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-2340-72f0-bee1-a901dca68ee2	2026-12-26 21:06:28.781751+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-234e-7235-9404-4a976dcaf77a	147	01a2b42d-22a7-74a8-b842-3e1db2ecea9c	failing	9383	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-2340-72f1-986b-39aebe454e54	2026-12-26 21:06:28.781774+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-234f-7166-bc6a-0f55971c7129	148	01a2b42d-22a7-79eb-ab55-38041885ba06	failing	8275	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-2340-72f2-887e-04775f754f45	2026-12-26 21:06:28.781794+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-2350-7182-987c-b12c7a7f71fc	149	01a2b42d-22a8-7d9a-950b-fbb29199c1a7	failing	7299	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-2342-74ee-b269-ee8303bb75e9	2026-12-26 21:06:28.781815+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-2353-7174-b750-410c6fb35651	150	01a2b42d-22a8-7783-b543-8a6e1de25e6f	failing	7402	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-2344-702f-8632-0bdc7e2ce22f	2026-12-26 21:06:28.781836+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-2354-76c7-97f5-219a0c5704ff	151	01a2b42d-22a8-7399-9ebd-c963ab3651c3	failing	3824	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-2348-7572-ba12-be7660cae546	2026-12-26 21:06:28.781856+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-2354-76c8-aeef-0c02fcfaf5b3	152	01a2b42d-22a8-7a12-aab4-d4414c70742f	failing	8237	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-2349-7199-84cb-006e01b4be12	2026-12-26 21:06:28.781876+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-2356-731d-a2b5-0688b639c79b	153	01a2b42d-22a8-7446-b7d8-f36a478f52d5	failing	11958	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-234b-70ba-869c-716d684979b6	2026-12-26 21:06:28.781896+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-2356-731e-acbb-e5d3d295bae3	154	01a2b42d-22a8-7226-a624-b7fe3f2916e1	failing	9042	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-234d-7177-a38c-4a83471e1fdd	2026-12-26 21:06:28.781917+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-2356-731f-bcf4-d73e83773c64	155	01a2b42d-22a8-7029-a45d-5299238de26b	failing	2183	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2b42d-234e-7236-a602-73c721b9da9d	2026-12-26 21:06:28.781936+00	\N	\N	\N	http_500	127.0.0.1:34609 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-2a66-7426-8e98-33d9bef43da8	158	01a2b42d-2a61-7d60-8b76-2262fd6f5d74	@enqueue	6358	\N	pending	0	[1000,5000,30000,120000,600000]	600000	skip	\N	2026-12-26 21:06:28.5824+00	\N	\N	\N			f	1	t	job	ship	later	database	0	\N	\N	\N	\N	retry	2	86400000	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2b42d-2c42-74d3-b668-252226a23bcc	164	01a2b42d-2c42-74d4-a1d8-4b05f0a0bf72	@enqueue	4916	\N	dispatched	0	[1000,5000,30000,120000,600000]	600000	skip	01a2b42d-2d12-7405-8903-3c9a09d853f8	2026-12-26 21:06:29.058385+00	2026-12-26 21:06:29.283457+00	2026-12-26 21:16:29.283457+00	\N			f	1	t	job	ship	running	database	0	\N	\N	\N	\N	fail	2	86400000	1	0	0	01a2b42d-2cf6-7444-88be-641206be486a	\N	\N	\N	\N	\N	\N
\.


--
-- Data for Name: outbox_events; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.outbox_events (seq, xid, id, aggregate_type, aggregate_id, aggregate_version, type, payload, payload_bytes, content_type, headers, slot, available_at, created_at, routed_at) FROM stdin;
13	779	01a2b42c-bd2e-76eb-b83d-1eec5fd3e74b	\N	\N	\N	hotel.book	{"trip":"needs_decision"}	\N	application/json	{"saga-command-id":"33648073-339d-8f53-92ad-b816d2f896a4","saga-id":"01a2b42c-bd27-73d7-9fae-8c7c3ab9cf17","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}	8065	\N	2026-12-26 21:06:00.623598+00	2026-12-26 21:06:00.869279+00
5	750	01a2b42c-b38b-7769-b4a4-705b7cd82a0f	\N	\N	\N	unknown		\N	application/json	\N	8771	\N	2026-12-26 21:05:58.165359+00	\N
2	747	01900000-0000-7000-8000-000000000001	order	1	\N	order.placed	{"customer":"Zoë 東京","total":12345678901234567890}	\N	application/json	{"trace":"a b"}	10373	\N	2026-12-26 21:05:57.947964+00	2026-12-26 21:05:58.373035+00
3	748	01900000-0000-7000-8000-000000000002	order	2	\N	order.placed	<order/>	\N	application/xml	\N	5749	\N	2026-12-26 21:05:58.018236+00	2026-12-26 21:05:58.373062+00
4	749	01900000-0000-7000-8000-000000000003	order	3	\N	order.placed	\N	\\x000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f202122232425262728292a2b2c2d2e2f303132333435363738393a3b3c3d3e3f404142434445464748494a4b4c4d4e4f505152535455565758595a5b5c5d5e5f606162636465666768696a6b6c6d6e6f707172737475767778797a7b7c7d7e7f808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9fa0a1a2a3a4a5a6a7a8a9aaabacadaeafb0b1b2b3b4b5b6b7b8b9babbbcbdbebfc0c1c2c3c4c5c6c7c8c9cacbcccdcecfd0d1d2d3d4d5d6d7d8d9dadbdcdddedfe0e1e2e3e4e5e6e7e8e9eaebecedeeeff0f1f2f3f4f5f6f7f8f9fafbfcfdfeff	application/octet-stream	\N	11345	\N	2026-12-26 21:05:58.098556+00	2026-12-26 21:05:58.373105+00
6	756	01a2b42c-b55a-73ca-8bc2-2635a6878059	\N	\N	\N	ship	"done"	\N	application/json	\N	10143	\N	2026-12-26 21:05:58.621589+00	2026-12-26 21:05:58.618571+00
7	761	01a2b42c-b6ba-772f-83fa-8f76b496bdbc	\N	\N	\N	ship	"crashed"	\N	application/json	\N	4930	\N	2026-12-26 21:05:58.973369+00	2026-12-26 21:05:58.970521+00
8	764	01a2b42c-b7e9-7782-98d5-5cd55d3de21e	\N	\N	\N	ship	"failing"	\N	application/json	\N	12799	\N	2026-12-26 21:05:59.276178+00	2026-12-26 21:05:59.273053+00
9	765	01a2b42c-b847-7162-80e3-69221c395fd3	\N	\N	\N	ship	"failing"	\N	application/json	\N	8280	\N	2026-12-26 21:05:59.370729+00	2026-12-26 21:05:59.367528+00
10	773	01a2b42c-ba47-774f-a69f-85b06670a6fb	\N	\N	\N	ship	"cancelled"	\N	application/json	\N	1909	\N	2026-12-26 21:05:59.885367+00	2026-12-26 21:05:59.879018+00
11	775	01a2b42c-bb21-726c-a44d-3d65734ff838	\N	\N	\N	ship	"waiting"	\N	application/json	\N	9204	\N	2026-12-26 21:06:00.100924+00	2026-12-26 21:06:00.094043+00
12	777	01a2b42c-bc02-7620-8422-0e6679a55b39	\N	\N	\N	trip.planned	{"trip": "needs_decision"}	\N	application/json	\N	3190	\N	2026-12-26 21:06:00.342337+00	2026-12-26 21:06:00.635353+00
14	779	01a2b42c-bd2e-76ec-9e41-67b42bb3d979	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2b42c-bd27-73d7-9fae-8c7c3ab9cf17","saga-timer-generation":"1"}	10246	2026-12-26 22:06:00.61544+00	2026-12-26 21:06:00.626742+00	2026-12-26 21:06:00.869305+00
15	787	01a2b42c-bf4c-752d-981d-2ef97272dd5e	\N	\N	\N	saga.trip.reply	{}	\N	application/json	{"saga-answer":"ok","saga-command-id":"33648073-339d-8f53-92ad-b816d2f896a4","saga-id":"01a2b42c-bd27-73d7-9fae-8c7c3ab9cf17"}	12162	\N	2026-12-26 21:06:01.168583+00	2026-12-26 21:06:01.477797+00
16	789	01a2b42c-c071-70a7-8aaa-ed2a96d1f3ca	\N	\N	\N	card.charge	{"trip":"needs_decision","hotel_reply":{}}	\N	application/json	{"saga-command-id":"3ebdaa85-4589-8992-a495-9210a676dce0","saga-id":"01a2b42c-bd27-73d7-9fae-8c7c3ab9cf17","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"card"}	11628	\N	2026-12-26 21:06:01.459033+00	2026-12-26 21:06:01.755987+00
17	789	01a2b42c-c071-70a8-aa7e-ea18e4a2f187	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2b42c-bd27-73d7-9fae-8c7c3ab9cf17","saga-timer-generation":"2"}	12400	2026-12-26 21:06:04.446631+00	2026-12-26 21:06:01.461805+00	2026-12-26 21:06:01.756019+00
18	797	01a2b42c-c218-738f-87ce-1ff7238b9886	\N	\N	\N	trip.planned	{"trip": "running"}	\N	application/json	\N	14654	\N	2026-12-26 21:06:01.899+00	2026-12-26 21:06:02.186074+00
19	799	01a2b42c-c33f-725c-9057-432127c29856	\N	\N	\N	hotel.book	{"trip":"running"}	\N	application/json	{"saga-command-id":"33729e6e-e922-8e2c-8e9d-ad7041e9b56e","saga-id":"01a2b42c-c339-737b-adf0-5c8ac014cba2","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}	11868	\N	2026-12-26 21:06:02.176802+00	2026-12-26 21:06:02.489396+00
20	799	01a2b42c-c33f-725d-aa5b-6999da8d9353	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2b42c-c339-737b-adf0-5c8ac014cba2","saga-timer-generation":"1"}	16201	2026-12-26 22:06:02.16999+00	2026-12-26 21:06:02.182146+00	2026-12-26 21:06:02.489443+00
21	807	01a2b42c-c56c-776c-9ca3-f2da531f6932	\N	\N	\N	trip.planned	{"trip": "waiting"}	\N	application/json	\N	3219	\N	2026-12-26 21:06:02.742512+00	2026-12-26 21:06:02.962015+00
22	809	01a2b42c-c647-73ce-b770-c9af6a7e0984	\N	\N	\N	hotel.book	{"trip":"waiting"}	\N	application/json	{"saga-command-id":"088dc03e-60cc-8669-a3b1-1a3b7be15a08","saga-id":"01a2b42c-c641-719f-8642-803030b8e3ad","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}	11252	\N	2026-12-26 21:06:02.953576+00	2026-12-26 21:06:03.209395+00
23	809	01a2b42c-c647-73cf-ba7d-ed6b1bccc536	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2b42c-c641-719f-8642-803030b8e3ad","saga-timer-generation":"1"}	2485	2026-12-26 22:06:02.945676+00	2026-12-26 21:06:02.956592+00	2026-12-26 21:06:03.20942+00
24	817	01a2b42c-c869-75c0-b42d-14c941ba67e3	\N	\N	\N	saga.trip.reply	{}	\N	application/json	{"saga-answer":"ok","saga-command-id":"088dc03e-60cc-8669-a3b1-1a3b7be15a08","saga-id":"01a2b42c-c641-719f-8642-803030b8e3ad"}	13728	\N	2026-12-26 21:06:03.49938+00	2026-12-26 21:06:03.77928+00
25	819	01a2b42c-c979-765f-9487-9f50fd6aa794	\N	\N	\N	card.charge	{"trip":"waiting","hotel_reply":{}}	\N	application/json	{"saga-command-id":"0f5f370c-0902-8720-891e-00ceaf9274f1","saga-id":"01a2b42c-c641-719f-8642-803030b8e3ad","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"card"}	13140	\N	2026-12-26 21:06:03.771397+00	2026-12-26 21:06:04.109581+00
26	819	01a2b42c-c979-7660-80c8-0aa5adead1a9	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2b42c-c641-719f-8642-803030b8e3ad","saga-timer-generation":"2"}	5653	2026-12-26 21:06:06.765581+00	2026-12-26 21:06:03.774785+00	2026-12-26 21:06:04.10962+00
27	827	01a2b42c-cb73-770d-bbd9-70824036b595	\N	\N	\N	saga.trip.reply	{}	\N	application/json	{"saga-answer":"ok","saga-command-id":"0f5f370c-0902-8720-891e-00ceaf9274f1","saga-id":"01a2b42c-c641-719f-8642-803030b8e3ad"}	2744	\N	2026-12-26 21:06:04.279008+00	2026-12-26 21:06:04.555629+00
28	829	01a2b42c-cc77-736d-bc5f-6274b8fd49d7	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2b42c-bd27-73d7-9fae-8c7c3ab9cf17","saga-timer-generation":"2","saga-timer-requeued":"true"}	6732	\N	2026-12-26 21:06:04.537477+00	2026-12-26 21:06:04.861151+00
29	835	01a2b42c-cdb0-746d-83af-09a872c83b4c	\N	\N	\N	saga.trip.stuck	{}	\N	application/json	{"saga-code":"pivot_unknown","saga-id":"01a2b42c-bd27-73d7-9fae-8c7c3ab9cf17"}	6807	\N	2026-12-26 21:06:04.849893+00	2026-12-26 21:06:05.279032+00
30	839	01a2b42c-ce3a-75a3-b30f-e0120147ac14	\N	\N	\N	trip.planned	{"trip": "completed"}	\N	application/json	\N	14651	\N	2026-12-26 21:06:05.00262+00	2026-12-26 21:06:05.280619+00
31	841	01a2b42c-cf4e-741f-91ef-05ac2fed91cf	\N	\N	\N	hotel.book	{"trip":"completed"}	\N	application/json	{"saga-command-id":"7b38ba97-5dea-8891-a3d9-5756703578c4","saga-id":"01a2b42c-cf46-7283-a8c3-12e3e9fe52e2","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}	848	\N	2026-12-26 21:06:05.263644+00	2026-12-26 21:06:05.571008+00
32	841	01a2b42c-cf4e-7420-8fe1-9771786658b0	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2b42c-cf46-7283-a8c3-12e3e9fe52e2","saga-timer-generation":"1"}	981	2026-12-26 22:06:05.259323+00	2026-12-26 21:06:05.265953+00	2026-12-26 21:06:05.571176+00
33	849	01a2b42c-d1b3-7047-9eaa-7cf071e1449c	\N	\N	\N	saga.trip.reply	{}	\N	application/json	{"saga-answer":"ok","saga-command-id":"7b38ba97-5dea-8891-a3d9-5756703578c4","saga-id":"01a2b42c-cf46-7283-a8c3-12e3e9fe52e2"}	3503	\N	2026-12-26 21:06:05.878697+00	2026-12-26 21:06:06.152056+00
34	851	01a2b42c-d2b7-7107-acd4-f25246309f6b	\N	\N	\N	card.charge	{"trip":"completed","hotel_reply":{}}	\N	application/json	{"saga-command-id":"0611c5dd-8b23-8ae5-bbae-cead4cb700ce","saga-id":"01a2b42c-cf46-7283-a8c3-12e3e9fe52e2","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"card"}	10169	\N	2026-12-26 21:06:06.137409+00	2026-12-26 21:06:06.418742+00
35	851	01a2b42c-d2b7-7108-86fc-50b987fa2b22	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2b42c-cf46-7283-a8c3-12e3e9fe52e2","saga-timer-generation":"2"}	3675	2026-12-26 21:06:09.127932+00	2026-12-26 21:06:06.140917+00	2026-12-26 21:06:06.418773+00
36	859	01a2b42c-d479-73ff-85e8-e875707ee8ec	\N	\N	\N	saga.trip.reply	{}	\N	application/json	{"saga-answer":"ok","saga-command-id":"0611c5dd-8b23-8ae5-bbae-cead4cb700ce","saga-id":"01a2b42c-cf46-7283-a8c3-12e3e9fe52e2"}	4836	\N	2026-12-26 21:06:06.588561+00	2026-12-26 21:06:06.910443+00
37	868	01a2b42c-d7b0-7199-a9c0-1a6ac4822595	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2b42c-cf46-7283-a8c3-12e3e9fe52e2","saga-timer-generation":"3"}	8452	\N	2026-12-26 21:06:07.409316+00	2026-12-26 21:06:07.846248+00
38	869	01a2b42c-d822-767d-a57c-77b06ac4deed	\N	\N	\N	trip.planned	{"trip": "compensating"}	\N	application/json	\N	1357	\N	2026-12-26 21:06:07.542346+00	2026-12-26 21:06:07.846317+00
39	871	01a2b42c-d94f-73b0-b9c1-a1a9b111f34e	\N	\N	\N	saga.trip.completed	{"trip":"completed","hotel_reply":{},"card_reply":{}}	\N	application/json	{"saga-id":"01a2b42c-cf46-7283-a8c3-12e3e9fe52e2"}	5822	\N	2026-12-26 21:06:07.825155+00	2026-12-26 21:06:08.169477+00
40	872	01a2b42c-d962-75e3-b17d-e44d6e677535	\N	\N	\N	hotel.book	{"trip":"compensating"}	\N	application/json	{"saga-command-id":"d7de1e95-c46a-8750-89c3-c7ddba86acf3","saga-id":"01a2b42c-d95f-759c-b2df-f18df4f313e3","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}	3334	\N	2026-12-26 21:06:07.842514+00	2026-12-26 21:06:08.169517+00
41	872	01a2b42c-d962-75e4-a420-c0e28e37fed1	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2b42c-d95f-759c-b2df-f18df4f313e3","saga-timer-generation":"1"}	2341	2026-12-26 22:06:07.839442+00	2026-12-26 21:06:07.842749+00	2026-12-26 21:06:08.169524+00
42	880	01a2b42c-dbf5-7607-89b7-85dda2e7ee12	\N	\N	\N	saga.trip.reply	{}	\N	application/json	{"saga-answer":"ok","saga-command-id":"d7de1e95-c46a-8750-89c3-c7ddba86acf3","saga-id":"01a2b42c-d95f-759c-b2df-f18df4f313e3"}	10528	\N	2026-12-26 21:06:08.508912+00	2026-12-26 21:06:08.797742+00
43	882	01a2b42c-dd13-764d-bbed-f97a5efead41	\N	\N	\N	card.charge	{"trip":"compensating","hotel_reply":{}}	\N	application/json	{"saga-command-id":"34d8a369-c263-8d7e-9df9-0b83878201c3","saga-id":"01a2b42c-d95f-759c-b2df-f18df4f313e3","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"card"}	5455	\N	2026-12-26 21:06:08.788842+00	2026-12-26 21:06:09.041822+00
44	882	01a2b42c-dd13-764e-b8a9-522565065250	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2b42c-d95f-759c-b2df-f18df4f313e3","saga-timer-generation":"2"}	13120	2026-12-26 21:06:11.78336+00	2026-12-26 21:06:08.793303+00	2026-12-26 21:06:09.041862+00
45	890	01a2b42c-dec0-700a-98a4-f914c5164e57	\N	\N	\N	saga.trip.reply	{}	\N	application/json	{"saga-answer":"refused","saga-command-id":"34d8a369-c263-8d7e-9df9-0b83878201c3","saga-id":"01a2b42c-d95f-759c-b2df-f18df4f313e3"}	12955	\N	2026-12-26 21:06:09.222406+00	2026-12-26 21:06:09.524885+00
46	893	01a2b42c-dfe1-7230-a200-534047974ddb	\N	\N	\N	hotel.cancel	{"trip":"compensating","hotel_reply":{}}	\N	application/json	{"saga-command-id":"dbab29ba-4047-8785-b129-b16e6e313c8a","saga-id":"01a2b42c-d95f-759c-b2df-f18df4f313e3","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}	15107	\N	2026-12-26 21:06:09.507736+00	2026-12-26 21:06:09.78931+00
47	893	01a2b42c-dfe1-7231-802a-5487a3c63ccb	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2b42c-d95f-759c-b2df-f18df4f313e3","saga-timer-generation":"3"}	9969	2026-12-26 22:06:09.49665+00	2026-12-26 21:06:09.515904+00	2026-12-26 21:06:09.789335+00
48	901	01a2b42c-e178-724b-9ff3-6e58ee22e978	\N	\N	\N	trip.planned	{"trip": "compensated"}	\N	application/json	\N	8992	\N	2026-12-26 21:06:09.924135+00	2026-12-26 21:06:10.134651+00
49	903	01a2b42c-e24b-751a-9b3c-59ac5594e01a	\N	\N	\N	hotel.book	{"trip":"compensated"}	\N	application/json	{"saga-command-id":"c329b6a5-3bb5-8c9a-a86c-22f0916a8eef","saga-id":"01a2b42c-e248-74ad-96c9-cbc1aee03ba7","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}	8655	\N	2026-12-26 21:06:10.124532+00	2026-12-26 21:06:10.42398+00
50	903	01a2b42c-e24b-751b-b6d6-2b4cfb4947e4	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2b42c-e248-74ad-96c9-cbc1aee03ba7","saga-timer-generation":"1"}	6306	2026-12-26 22:06:10.12059+00	2026-12-26 21:06:10.127593+00	2026-12-26 21:06:10.424005+00
51	911	01a2b42c-e4b0-7696-93b1-9f28fedfb44c	\N	\N	\N	saga.trip.reply	{}	\N	application/json	{"saga-answer":"ok","saga-command-id":"c329b6a5-3bb5-8c9a-a86c-22f0916a8eef","saga-id":"01a2b42c-e248-74ad-96c9-cbc1aee03ba7"}	16042	\N	2026-12-26 21:06:10.743396+00	2026-12-26 21:06:11.032933+00
52	913	01a2b42c-e5c7-7306-b980-23ccc0a22fe1	\N	\N	\N	card.charge	{"trip":"compensated","hotel_reply":{}}	\N	application/json	{"saga-command-id":"2f1fb95a-042e-8146-ba82-493781dcb582","saga-id":"01a2b42c-e248-74ad-96c9-cbc1aee03ba7","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"card"}	3518	\N	2026-12-26 21:06:11.016954+00	2026-12-26 21:06:11.290919+00
53	913	01a2b42c-e5c7-7307-9cc7-1dbfaaf85930	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2b42c-e248-74ad-96c9-cbc1aee03ba7","saga-timer-generation":"2"}	15989	2026-12-26 21:06:14.012473+00	2026-12-26 21:06:11.023926+00	2026-12-26 21:06:11.290952+00
54	921	01a2b42c-e76d-77b9-9b40-283c030d448e	\N	\N	\N	saga.trip.reply	{}	\N	application/json	{"saga-answer":"refused","saga-command-id":"2f1fb95a-042e-8146-ba82-493781dcb582","saga-id":"01a2b42c-e248-74ad-96c9-cbc1aee03ba7"}	2506	\N	2026-12-26 21:06:11.441334+00	2026-12-26 21:06:11.68927+00
55	923	01a2b42c-e861-70ec-bf49-9b13d347514d	\N	\N	\N	hotel.cancel	{"trip":"compensated","hotel_reply":{}}	\N	application/json	{"saga-command-id":"f73c6b96-f289-84c0-a293-3dbcc8eb6a6c","saga-id":"01a2b42c-e248-74ad-96c9-cbc1aee03ba7","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}	6129	\N	2026-12-26 21:06:11.683037+00	2026-12-26 21:06:11.953115+00
56	923	01a2b42c-e861-70ed-9403-7e4135d491bc	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2b42c-e248-74ad-96c9-cbc1aee03ba7","saga-timer-generation":"3"}	15997	2026-12-26 22:06:11.675643+00	2026-12-26 21:06:11.685736+00	2026-12-26 21:06:11.953176+00
73	993	01a2b42c-fb46-70da-9aaf-c763694b2b80	\N	\N	\N	saga.trip.abandoned	{"trip":"abandoned"}	\N	application/json	{"saga-id":"01a2b42c-f8e6-7536-9efc-2332186282cf"}	360	\N	2026-12-26 21:06:16.520424+00	2026-12-26 21:06:16.92137+00
57	932	01a2b42c-e9d4-72c7-8b6b-3e2e58c028e9	\N	\N	\N	saga.trip.reply	{}	\N	application/json	{"saga-answer":"ok","saga-command-id":"f73c6b96-f289-84c0-a293-3dbcc8eb6a6c","saga-id":"01a2b42c-e248-74ad-96c9-cbc1aee03ba7"}	6927	\N	2026-12-26 21:06:12.055186+00	2026-12-26 21:06:12.267975+00
58	934	01a2b42c-eaa0-74ac-ae91-3bdc8720bce6	\N	\N	\N	saga.trip.compensated	{"trip":"compensated","hotel_reply":{}}	\N	application/json	{"saga-code":"refused","saga-id":"01a2b42c-e248-74ad-96c9-cbc1aee03ba7"}	6084	\N	2026-12-26 21:06:12.257766+00	2026-12-26 21:06:12.529432+00
59	942	01a2b42c-ec23-7545-a503-f29e068a293f	\N	\N	\N	trip.planned	{"trip": "undo_failed"}	\N	application/json	\N	8679	\N	2026-12-26 21:06:12.658958+00	2026-12-26 21:06:12.987626+00
60	944	01a2b42c-ed6d-74e5-b39e-32efea6ed211	\N	\N	\N	hotel.book	{"trip":"undo_failed"}	\N	application/json	{"saga-command-id":"114deab4-1113-804f-a30b-f8d64c613e95","saga-id":"01a2b42c-ed69-755a-a828-1dd2903b9af6","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}	3859	\N	2026-12-26 21:06:12.974986+00	2026-12-26 21:06:13.230892+00
61	944	01a2b42c-ed6d-74e6-9a58-66f8c2c0bb92	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2b42c-ed69-755a-a828-1dd2903b9af6","saga-timer-generation":"1"}	1769	2026-12-26 22:06:12.971199+00	2026-12-26 21:06:12.979769+00	2026-12-26 21:06:13.230918+00
62	952	01a2b42c-ef7e-743e-b64c-01d5f99bd9b9	\N	\N	\N	saga.trip.reply	{}	\N	application/json	{"saga-answer":"ok","saga-command-id":"114deab4-1113-804f-a30b-f8d64c613e95","saga-id":"01a2b42c-ed69-755a-a828-1dd2903b9af6"}	4159	\N	2026-12-26 21:06:13.504835+00	2026-12-26 21:06:13.766169+00
63	954	01a2b42c-f075-77f1-9e09-fe71b020b0d8	\N	\N	\N	card.charge	{"trip":"undo_failed","hotel_reply":{}}	\N	application/json	{"saga-command-id":"4fbfcc2c-ca4f-894e-88b3-50ea06a939b0","saga-id":"01a2b42c-ed69-755a-a828-1dd2903b9af6","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"card"}	8635	\N	2026-12-26 21:06:13.753448+00	2026-12-26 21:06:14.012377+00
64	954	01a2b42c-f075-77f2-ab30-9fa46d7e7516	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2b42c-ed69-755a-a828-1dd2903b9af6","saga-timer-generation":"2"}	14909	2026-12-26 21:06:16.746204+00	2026-12-26 21:06:13.756345+00	2026-12-26 21:06:14.0124+00
65	962	01a2b42c-f207-70e9-ab43-44ea163ab2ca	\N	\N	\N	saga.trip.reply	{}	\N	application/json	{"saga-answer":"refused","saga-command-id":"4fbfcc2c-ca4f-894e-88b3-50ea06a939b0","saga-id":"01a2b42c-ed69-755a-a828-1dd2903b9af6"}	4658	\N	2026-12-26 21:06:14.156371+00	2026-12-26 21:06:14.419969+00
66	965	01a2b42c-f30b-77e1-9627-6aafad09e3dc	\N	\N	\N	hotel.cancel	{"trip":"undo_failed","hotel_reply":{}}	\N	application/json	{"saga-command-id":"fdb4f621-25e8-8bc9-95af-8fe4096bfcd2","saga-id":"01a2b42c-ed69-755a-a828-1dd2903b9af6","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}	530	\N	2026-12-26 21:06:14.412646+00	2026-12-26 21:06:14.676812+00
67	965	01a2b42c-f30b-77e2-bfcf-0c2c6769b2bb	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2b42c-ed69-755a-a828-1dd2903b9af6","saga-timer-generation":"3"}	560	2026-12-26 22:06:14.407862+00	2026-12-26 21:06:14.415259+00	2026-12-26 21:06:14.676834+00
68	973	01a2b42c-f47f-7577-8038-b8e708413f3b	\N	\N	\N	saga.trip.reply	{}	\N	application/json	{"saga-answer":"refused","saga-command-id":"fdb4f621-25e8-8bc9-95af-8fe4096bfcd2","saga-id":"01a2b42c-ed69-755a-a828-1dd2903b9af6"}	5671	\N	2026-12-26 21:06:14.788019+00	2026-12-26 21:06:15.143539+00
69	975	01a2b42c-f5d3-7406-8c48-f078c498520e	\N	\N	\N	saga.trip.stuck	{}	\N	application/json	{"saga-code":"undo_failed","saga-id":"01a2b42c-ed69-755a-a828-1dd2903b9af6"}	5229	\N	2026-12-26 21:06:15.125562+00	2026-12-26 21:06:15.494682+00
70	983	01a2b42c-f7d2-751d-8f6f-573e90211e95	\N	\N	\N	trip.planned	{"trip": "abandoned"}	\N	application/json	\N	14231	\N	2026-12-26 21:06:15.647119+00	2026-12-26 21:06:15.924622+00
71	985	01a2b42c-f8e9-729b-84ce-890a6d9d0784	\N	\N	\N	hotel.book	{"trip":"abandoned"}	\N	application/json	{"saga-command-id":"65b66813-bc86-8e52-b9b3-3568c7e4c8fb","saga-id":"01a2b42c-f8e6-7536-9efc-2332186282cf","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}	10097	\N	2026-12-26 21:06:15.914188+00	2026-12-26 21:06:16.211232+00
72	985	01a2b42c-f8e9-729c-a811-091d709f6622	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2b42c-f8e6-7536-9efc-2332186282cf","saga-timer-generation":"1"}	15081	2026-12-26 22:06:15.91023+00	2026-12-26 21:06:15.917649+00	2026-12-26 21:06:16.211267+00
74	994	01a2b42c-fbbb-7355-b30d-ec16a226c3d2	\N	\N	\N	trip.planned	{"trip": "cancelled"}	\N	application/json	\N	7325	\N	2026-12-26 21:06:16.649624+00	2026-12-26 21:06:16.921452+00
75	997	01a2b42c-fccc-71ea-82c0-95df49edf9c5	\N	\N	\N	hotel.book	{"trip":"cancelled"}	\N	application/json	{"saga-command-id":"3b17084b-b475-84c6-94c9-a2cba32b9493","saga-id":"01a2b42c-fcc8-72f2-9c1a-37f3ae27593e","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}	3975	\N	2026-12-26 21:06:16.90991+00	2026-12-26 21:06:17.196114+00
76	997	01a2b42c-fccc-71eb-928e-3d54465c3d51	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2b42c-fcc8-72f2-9c1a-37f3ae27593e","saga-timer-generation":"1"}	15536	2026-12-26 22:06:16.904286+00	2026-12-26 21:06:16.917237+00	2026-12-26 21:06:17.196139+00
77	1005	01a2b42c-fee9-725b-bab0-4b466732b0a6	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2b42c-fcc8-72f2-9c1a-37f3ae27593e","saga-timer-generation":"2"}	14317	\N	2026-12-26 21:06:17.450802+00	2026-12-26 21:06:17.67095+00
78	1013	01a2b42d-0170-7350-a147-a24538c5448a	\N	\N	\N	saga.trip.reply	{}	\N	application/json	{"saga-answer":"refused","saga-command-id":"3b17084b-b475-84c6-94c9-a2cba32b9493","saga-id":"01a2b42c-fcc8-72f2-9c1a-37f3ae27593e"}	6694	\N	2026-12-26 21:06:18.09894+00	2026-12-26 21:06:18.372847+00
79	1015	01a2b42d-027a-71eb-9e98-d39028a4ea5a	\N	\N	\N	saga.trip.cancelled	{"trip":"cancelled"}	\N	application/json	{"saga-code":"cancelled","saga-id":"01a2b42c-fcc8-72f2-9c1a-37f3ae27593e"}	1342	\N	2026-12-26 21:06:18.363705+00	2026-12-26 21:06:18.61133+00
80	1027	01a2b42d-1154-7219-8f5d-45617ca322fa	\N	\N	\N	trip.planned	{"trip": "needs_version"}	\N	application/json	\N	15714	\N	2026-12-26 21:06:22.173801+00	2026-12-26 21:06:22.439014+00
81	1029	01a2b42d-125c-736b-b027-d89e5e31ef9d	\N	\N	\N	hotel.book	{"trip":"needs_version"}	\N	application/json	{"saga-command-id":"c8b92a1f-010c-8422-9e56-682f0dd6c950","saga-id":"01a2b42d-1258-7104-9eca-e639f6216c5d","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}	548	\N	2026-12-26 21:06:22.429833+00	2026-12-26 21:06:22.727975+00
82	1029	01a2b42d-125c-736c-be23-abbac1365083	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2b42d-1258-7104-9eca-e639f6216c5d","saga-timer-generation":"1"}	13873	2026-12-26 22:06:22.425157+00	2026-12-26 21:06:22.434303+00	2026-12-26 21:06:22.728016+00
83	1037	01a2b42d-14d3-7607-8180-df20ada45da1	\N	\N	\N	saga.trip.reply	{}	\N	application/json	{"saga-answer":"ok","saga-command-id":"c8b92a1f-010c-8422-9e56-682f0dd6c950","saga-id":"01a2b42d-1258-7104-9eca-e639f6216c5d"}	3461	\N	2026-12-26 21:06:23.061638+00	2026-12-26 21:06:23.334727+00
84	1039	01a2b42d-15d7-7325-bed3-d24c09fbee3b	\N	\N	\N	saga.trip.stuck	{}	\N	application/json	{"saga-code":"unknown_version","saga-id":"01a2b42d-1258-7104-9eca-e639f6216c5d"}	7820	\N	2026-12-26 21:06:23.320522+00	2026-12-26 21:06:23.641429+00
85	1039	01a2b42d-15d7-7326-9b5a-392a3d553e8b	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2b42d-1258-7104-9eca-e639f6216c5d","saga-timer-generation":"2"}	4966	2026-12-26 21:06:53.313779+00	2026-12-26 21:06:23.328255+00	2026-12-26 21:06:23.641454+00
86	1056	e017d6f0-ecbc-43de-a6ef-ba5cd90c9b30	\N	\N	\N	search.changed	"triggered 3"	\N	application/json	\N	13025	\N	2026-12-26 21:06:24.693717+00	\N
87	1059	7157a3b0-2922-8f62-b6e0-247862ad606a	\N	\N	\N	search.changed	"deleted 3"	\N	application/json	\N	832	\N	2026-12-26 21:06:24.947953+00	\N
88	1061	696cdfe9-bdd9-8582-b4d2-0e3a611c7eec	\N	\N	\N	search.changed	"marked 3"	\N	application/json	\N	8836	\N	2026-12-26 21:06:24.99655+00	\N
89	1075	01900000-0000-7000-8000-000000000013	\N	\N	\N	search.refused		\N	application/json	\N	1587	\N	2026-12-26 21:06:26.16995+00	\N
90	1078	01a2b42d-21e3-7fad-8e2c-6de58a3af81a	\N	\N	\N	down.x	1	\N	application/json	\N	12543	\N	2026-12-26 21:06:26.404409+00	\N
91	1081	01a2b42d-2245-70c2-8309-9ab5762609f7	\N	\N	\N	throttled.x	1	\N	application/json	\N	6521	\N	2026-12-26 21:06:26.501425+00	\N
92	1083	01a2b42d-22a2-73ae-a266-1203b14874ed	\N	\N	\N	failing.x	1	\N	application/json	\N	7810	\N	2026-12-26 21:06:26.594933+00	\N
93	1083	01a2b42d-22a6-7692-80e3-8cc17973db83	\N	\N	\N	failing.x	1	\N	application/json	\N	12106	\N	2026-12-26 21:06:26.598734+00	\N
94	1083	01a2b42d-22a6-737e-a20c-5d391ec66476	\N	\N	\N	failing.x	1	\N	application/json	\N	2745	\N	2026-12-26 21:06:26.598777+00	\N
95	1083	01a2b42d-22a6-7e71-8305-9609754fd912	\N	\N	\N	failing.x	1	\N	application/json	\N	9024	\N	2026-12-26 21:06:26.598799+00	\N
96	1083	01a2b42d-22a6-7966-8004-e54c22a4814b	\N	\N	\N	failing.x	1	\N	application/json	\N	1329	\N	2026-12-26 21:06:26.598817+00	\N
97	1083	01a2b42d-22a6-74ad-852e-dbf24f526f9c	\N	\N	\N	failing.x	1	\N	application/json	\N	8233	\N	2026-12-26 21:06:26.598837+00	\N
98	1083	01a2b42d-22a6-7cec-a0da-22264cdb7d71	\N	\N	\N	failing.x	1	\N	application/json	\N	9869	\N	2026-12-26 21:06:26.598854+00	\N
99	1083	01a2b42d-22a6-7e62-b4b3-e054e9f9f1ac	\N	\N	\N	failing.x	1	\N	application/json	\N	13815	\N	2026-12-26 21:06:26.59887+00	\N
100	1083	01a2b42d-22a6-79c0-8e11-6b8a642db8be	\N	\N	\N	failing.x	1	\N	application/json	\N	5953	\N	2026-12-26 21:06:26.598884+00	\N
101	1083	01a2b42d-22a6-7f41-ab86-8a11c8f13ca9	\N	\N	\N	failing.x	1	\N	application/json	\N	167	\N	2026-12-26 21:06:26.5989+00	\N
102	1083	01a2b42d-22a6-7f4d-a647-23577452dc32	\N	\N	\N	failing.x	1	\N	application/json	\N	6276	\N	2026-12-26 21:06:26.598915+00	\N
103	1083	01a2b42d-22a6-7d55-a272-99cdd5dfed03	\N	\N	\N	failing.x	1	\N	application/json	\N	719	\N	2026-12-26 21:06:26.59893+00	\N
104	1083	01a2b42d-22a6-7b5f-8f17-e4fc706b6c99	\N	\N	\N	failing.x	1	\N	application/json	\N	13715	\N	2026-12-26 21:06:26.598947+00	\N
105	1083	01a2b42d-22a6-7028-8001-27f7d43b2517	\N	\N	\N	failing.x	1	\N	application/json	\N	3228	\N	2026-12-26 21:06:26.598962+00	\N
106	1083	01a2b42d-22a6-765a-bb13-20007da30ae6	\N	\N	\N	failing.x	1	\N	application/json	\N	44	\N	2026-12-26 21:06:26.598977+00	\N
107	1083	01a2b42d-22a6-7001-9612-7b9eb02e82a5	\N	\N	\N	failing.x	1	\N	application/json	\N	7441	\N	2026-12-26 21:06:26.598991+00	\N
108	1083	01a2b42d-22a7-7fd6-96f4-a33c08c45a7f	\N	\N	\N	failing.x	1	\N	application/json	\N	7426	\N	2026-12-26 21:06:26.599006+00	\N
109	1083	01a2b42d-22a7-7f83-a5b0-a5decd635dbd	\N	\N	\N	failing.x	1	\N	application/json	\N	11912	\N	2026-12-26 21:06:26.599025+00	\N
110	1083	01a2b42d-22a7-7af7-9c28-6bdf1a5d6c36	\N	\N	\N	failing.x	1	\N	application/json	\N	10957	\N	2026-12-26 21:06:26.599316+00	\N
111	1083	01a2b42d-22a7-7fe8-a884-d96a70972966	\N	\N	\N	failing.x	1	\N	application/json	\N	1500	\N	2026-12-26 21:06:26.599351+00	\N
112	1083	01a2b42d-22a7-750d-850e-0f0cd4fbfc77	\N	\N	\N	failing.x	1	\N	application/json	\N	12246	\N	2026-12-26 21:06:26.599372+00	\N
113	1083	01a2b42d-22a7-7dda-bc0c-91f8319e7d9e	\N	\N	\N	failing.x	1	\N	application/json	\N	16369	\N	2026-12-26 21:06:26.599388+00	\N
114	1083	01a2b42d-22a7-777a-9fa4-f17cff81e7fd	\N	\N	\N	failing.x	1	\N	application/json	\N	10070	\N	2026-12-26 21:06:26.599447+00	\N
115	1083	01a2b42d-22a7-75b6-8d2c-5e6d224650e4	\N	\N	\N	failing.x	1	\N	application/json	\N	13506	\N	2026-12-26 21:06:26.599471+00	\N
116	1083	01a2b42d-22a7-745f-b6fc-d17ff560d6c5	\N	\N	\N	failing.x	1	\N	application/json	\N	14611	\N	2026-12-26 21:06:26.599488+00	\N
117	1083	01a2b42d-22a7-7901-bf45-c8d4a0053de4	\N	\N	\N	failing.x	1	\N	application/json	\N	1197	\N	2026-12-26 21:06:26.599504+00	\N
118	1083	01a2b42d-22a7-79ee-839a-25000075d6cd	\N	\N	\N	failing.x	1	\N	application/json	\N	5714	\N	2026-12-26 21:06:26.599519+00	\N
119	1083	01a2b42d-22a7-7c24-952d-45bc81d0a1ed	\N	\N	\N	failing.x	1	\N	application/json	\N	15447	\N	2026-12-26 21:06:26.599534+00	\N
120	1083	01a2b42d-22a7-7500-aabe-ecddd8eb4d5c	\N	\N	\N	failing.x	1	\N	application/json	\N	2126	\N	2026-12-26 21:06:26.599549+00	\N
121	1083	01a2b42d-22a7-7d72-8d8c-a7e743a473a6	\N	\N	\N	failing.x	1	\N	application/json	\N	6182	\N	2026-12-26 21:06:26.599568+00	\N
122	1083	01a2b42d-22a7-7b00-b909-1b09990857e2	\N	\N	\N	failing.x	1	\N	application/json	\N	2471	\N	2026-12-26 21:06:26.599584+00	\N
123	1083	01a2b42d-22a7-7828-8df9-f4eacee703b7	\N	\N	\N	failing.x	1	\N	application/json	\N	3556	\N	2026-12-26 21:06:26.599599+00	\N
124	1083	01a2b42d-22a7-7322-8e3a-8c231083f84a	\N	\N	\N	failing.x	1	\N	application/json	\N	12462	\N	2026-12-26 21:06:26.599613+00	\N
125	1083	01a2b42d-22a7-724e-bb64-7063c91e3f40	\N	\N	\N	failing.x	1	\N	application/json	\N	6203	\N	2026-12-26 21:06:26.599628+00	\N
126	1083	01a2b42d-22a7-781c-9200-fccef5ccb032	\N	\N	\N	failing.x	1	\N	application/json	\N	14593	\N	2026-12-26 21:06:26.599642+00	\N
127	1083	01a2b42d-22a7-73b2-be0d-701052bf8d5a	\N	\N	\N	failing.x	1	\N	application/json	\N	2758	\N	2026-12-26 21:06:26.599656+00	\N
128	1083	01a2b42d-22a7-73a3-a390-881b7df984fc	\N	\N	\N	failing.x	1	\N	application/json	\N	7604	\N	2026-12-26 21:06:26.59967+00	\N
129	1083	01a2b42d-22a7-7556-8fea-d7f55679bbdc	\N	\N	\N	failing.x	1	\N	application/json	\N	4030	\N	2026-12-26 21:06:26.599684+00	\N
130	1083	01a2b42d-22a7-7066-985b-aad0b2f6fc0e	\N	\N	\N	failing.x	1	\N	application/json	\N	12856	\N	2026-12-26 21:06:26.599699+00	\N
131	1083	01a2b42d-22a7-786b-9be8-82e2d58a4e8c	\N	\N	\N	failing.x	1	\N	application/json	\N	4987	\N	2026-12-26 21:06:26.599713+00	\N
132	1083	01a2b42d-22a7-735a-a450-5742fe69cc01	\N	\N	\N	failing.x	1	\N	application/json	\N	7704	\N	2026-12-26 21:06:26.599728+00	\N
133	1083	01a2b42d-22a7-7c9e-9bab-872e6bedf953	\N	\N	\N	failing.x	1	\N	application/json	\N	9482	\N	2026-12-26 21:06:26.599746+00	\N
134	1083	01a2b42d-22a7-7004-ab22-8ed047458076	\N	\N	\N	failing.x	1	\N	application/json	\N	9988	\N	2026-12-26 21:06:26.599761+00	\N
135	1083	01a2b42d-22a7-7a76-ad96-0984d6fa4970	\N	\N	\N	failing.x	1	\N	application/json	\N	13092	\N	2026-12-26 21:06:26.599776+00	\N
136	1083	01a2b42d-22a7-7acc-a822-e3cdc65f255c	\N	\N	\N	failing.x	1	\N	application/json	\N	14108	\N	2026-12-26 21:06:26.599791+00	\N
137	1083	01a2b42d-22a7-72ba-b71b-8681e1e3c0a1	\N	\N	\N	failing.x	1	\N	application/json	\N	3980	\N	2026-12-26 21:06:26.599805+00	\N
138	1083	01a2b42d-22a7-705a-8636-51793ad702b9	\N	\N	\N	failing.x	1	\N	application/json	\N	16221	\N	2026-12-26 21:06:26.599819+00	\N
139	1083	01a2b42d-22a7-74a7-b1ab-a0c56ed24df0	\N	\N	\N	failing.x	1	\N	application/json	\N	10092	\N	2026-12-26 21:06:26.599833+00	\N
140	1083	01a2b42d-22a7-7324-8a59-6f5dd4f48f54	\N	\N	\N	failing.x	1	\N	application/json	\N	13458	\N	2026-12-26 21:06:26.599847+00	\N
141	1083	01a2b42d-22a7-7b80-b5b0-21e4cd9a0b5f	\N	\N	\N	failing.x	1	\N	application/json	\N	13078	\N	2026-12-26 21:06:26.59986+00	\N
142	1083	01a2b42d-22a7-7aea-adb6-0c674529afe4	\N	\N	\N	failing.x	1	\N	application/json	\N	1040	\N	2026-12-26 21:06:26.599874+00	\N
143	1083	01a2b42d-22a7-7680-a018-f4f8cb4daa1e	\N	\N	\N	failing.x	1	\N	application/json	\N	11499	\N	2026-12-26 21:06:26.599888+00	\N
144	1083	01a2b42d-22a7-7eed-bf6b-94d709fea7ef	\N	\N	\N	failing.x	1	\N	application/json	\N	12199	\N	2026-12-26 21:06:26.599903+00	\N
145	1083	01a2b42d-22a7-7581-8ab9-5f9bf7ae7bb5	\N	\N	\N	failing.x	1	\N	application/json	\N	5154	\N	2026-12-26 21:06:26.59992+00	\N
146	1083	01a2b42d-22a7-7eaf-acc3-fc78a66aba3a	\N	\N	\N	failing.x	1	\N	application/json	\N	6879	\N	2026-12-26 21:06:26.599964+00	\N
147	1083	01a2b42d-22a7-74a8-b842-3e1db2ecea9c	\N	\N	\N	failing.x	1	\N	application/json	\N	9383	\N	2026-12-26 21:06:26.599985+00	\N
148	1083	01a2b42d-22a7-79eb-ab55-38041885ba06	\N	\N	\N	failing.x	1	\N	application/json	\N	8275	\N	2026-12-26 21:06:26.6+00	\N
149	1083	01a2b42d-22a8-7d9a-950b-fbb29199c1a7	\N	\N	\N	failing.x	1	\N	application/json	\N	7299	\N	2026-12-26 21:06:26.600015+00	\N
150	1083	01a2b42d-22a8-7783-b543-8a6e1de25e6f	\N	\N	\N	failing.x	1	\N	application/json	\N	7402	\N	2026-12-26 21:06:26.600029+00	\N
151	1083	01a2b42d-22a8-7399-9ebd-c963ab3651c3	\N	\N	\N	failing.x	1	\N	application/json	\N	3824	\N	2026-12-26 21:06:26.600043+00	\N
152	1083	01a2b42d-22a8-7a12-aab4-d4414c70742f	\N	\N	\N	failing.x	1	\N	application/json	\N	8237	\N	2026-12-26 21:06:26.600059+00	\N
153	1083	01a2b42d-22a8-7446-b7d8-f36a478f52d5	\N	\N	\N	failing.x	1	\N	application/json	\N	11958	\N	2026-12-26 21:06:26.600073+00	\N
154	1083	01a2b42d-22a8-7226-a624-b7fe3f2916e1	\N	\N	\N	failing.x	1	\N	application/json	\N	9042	\N	2026-12-26 21:06:26.600087+00	\N
155	1083	01a2b42d-22a8-7029-a45d-5299238de26b	\N	\N	\N	failing.x	1	\N	application/json	\N	2183	\N	2026-12-26 21:06:26.600102+00	\N
156	1098	a73b9e6a-8a5a-4925-9000-cbd896363908	\N	\N	\N	search.changed	"triggered 4"	\N	application/json	\N	7998	\N	2026-12-26 21:06:28.016895+00	\N
157	1100	01a2b42d-2995-763c-bebf-1e0992e67d0b	product	1	\N	search.changed	direct	\N	application/json	\N	\N	\N	2026-12-26 21:06:28.373448+00	\N
158	1102	01a2b42d-2a61-7d60-8b76-2262fd6f5d74	\N	\N	\N	ship	{}	\N	application/json	\N	6358	\N	2026-12-26 21:06:28.579033+00	2026-12-26 21:06:28.579033+00
159	1103	01a2b42d-2ab8-706b-8aba-a0f05bc65e3d	\N	\N	\N	report.due	{}	\N	application/json	{"postrider-schedule":"leap","postrider-slot":"2026-12-26T21:06:28.661511Z"}	7242	\N	2026-12-26 21:06:28.668642+00	\N
160	1105	01a2b42d-2b0f-7760-bbf0-dcf5d7d369c9	\N	\N	\N	participant.reply	{}	\N	application/json	{"saga-answer":"ok","saga-command-id":"01900000-0000-7000-8000-000000000002","saga-id":"01900000-0000-7000-8000-000000000001"}	15510	\N	2026-12-26 21:06:28.753061+00	\N
161	1106	01a2b42d-2b1c-706a-a6c9-ee2fa13a9a4d	\N	\N	\N	participant.reply	{}	\N	application/json	{"saga-answer":"refused","saga-command-id":"01900000-0000-7000-8000-000000000002","saga-id":"01900000-0000-7000-8000-000000000001"}	12892	\N	2026-12-26 21:06:28.764853+00	\N
162	1107	01a2b42d-2b24-762e-8e60-ab0e66b5e271	\N	\N	\N	participant.reply	{}	\N	application/json	{"saga-answer":"ok","saga-command-id":"01900000-0000-7000-8000-000000000002","saga-id":"01900000-0000-7000-8000-000000000001"}	15421	\N	2026-12-26 21:06:28.772798+00	\N
163	1123	01a2b42d-2b9c-7551-8e54-672ff397d6ea	order	9	\N	order.unread	unread	\N	application/json	\N	12625	\N	2026-12-26 21:06:28.919679+00	\N
164	1124	01a2b42d-2c42-74d4-a1d8-4b05f0a0bf72	\N	\N	\N	ship	"running"	\N	application/json	\N	4916	\N	2026-12-26 21:06:29.062263+00	2026-12-26 21:06:29.058385+00
\.


--
-- Data for Name: outbox_excerpts; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.outbox_excerpts (event_seq, route, event_id, failed_at, code, excerpt) FROM stdin;
89	search	01900000-0000-7000-8000-000000000013	2026-12-26 21:06:26.242298+00	http_400	no room
\.


--
-- Data for Name: outbox_job_failures; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.outbox_job_failures (delivery_id, dispatch_id, attempt, failed_at, code, detail, worker) FROM stdin;
01a2b42c-b7e9-7781-9b46-2421d1cdd1d3	01a2b42c-b8f9-74a7-a19a-e274d7092f05	1	2026-12-26 21:05:59.596317+00	exit_1	The command ended with 1 and wrote 0 bytes of output	01a2b42c-b8ee-724f-9fef-37e25a5d884d
01a2b42c-b847-7161-a764-48b50e341157	01a2b42c-b8f9-74a8-ba9e-d59319c05099	1	2026-12-26 21:05:59.600023+00	exit_1	The command ended with 1 and wrote 0 bytes of output	01a2b42c-b8ee-724f-9fef-37e25a5d884d
01a2b42c-b6ba-772e-a976-8feffe421214	01a2b42c-b73f-703d-9554-8f5267b3c5cd	1	2026-12-26 21:06:24.969335+00	worker_died		01a2b42c-b729-72bc-9ff3-d6795a4be687
\.


--
-- Data for Name: outbox_keys; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.outbox_keys (scope, key, event_id, content_hash, created_at) FROM stdin;
shop	13	01900000-0000-7000-8000-000000000013	\\x4056c21f4474dcb5cf5b8d395508bce8a293fa2c9c029035f2a991d2ced1562f	2026-12-26 21:06:26.159303+00
\.


--
-- Data for Name: outbox_partitions; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.outbox_partitions (partition, owner, token, leased_until, "position", in_flight, server_identity, generation, crashes, probe_seq, session_lock) FROM stdin;
0	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
1	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
2	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
3	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
4	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
5	\N	57	\N	155	0|	7723721753508063934/1	1	0	\N	\N
6	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
7	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
8	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
9	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
10	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
11	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
12	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
13	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
14	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
15	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
16	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
17	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
18	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
19	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
20	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
21	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
22	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
23	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
24	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
25	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
26	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
27	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
28	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
29	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
30	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
31	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
32	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
33	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
34	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
35	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
36	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
37	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
38	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
39	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
40	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
41	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
42	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
43	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
44	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
45	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
46	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
47	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
48	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
49	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
50	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
51	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
52	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
53	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
54	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
55	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
56	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
57	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
58	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
59	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
60	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
61	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
62	\N	57	\N	155	0|	7723721753508063934/1	0	0	\N	\N
63	\N	57	\N	155	0|	7723721753508063934/1	1	0	\N	\N
\.


--
-- Data for Name: outbox_queues; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.outbox_queues (queue, paused_at, paused_by, reason, rate_limit, rate_period_ms, tokens, refilled_at) FROM stdin;
waiting	2026-12-26 21:06:00.240402+00	ops		\N	\N	0	\N
\.


--
-- Data for Name: outbox_replays; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.outbox_replays (id, route, state, since_at, until_at, type, aggregate_type, aggregate_id, with_archive, with_discarded, with_empty, skip_failed, rate, done_seq, last_seq, total, sent, failed, detail, relay, token, leased_until, created_by, reason, created_at, updated_at) FROM stdin;
1	search	completed	2026-12-26 20:06:25.175707+00	2026-12-26 21:06:25.179234+00				0	0	0	0	1000	88	88	3	3	0		relay	1	2026-12-26 21:06:25.50007+00	ops		2026-12-26 21:06:25.22366+00	2026-12-26 21:06:25.507244+00
2	search	failed	2026-12-26 20:06:25.813493+00	2026-12-26 21:06:25.813914+00				0	0	0	0	1000	85	88	3	0	0	Event e017d6f0-ecbc-43de-a6ef-ba5cd90c9b30 could not be delivered (http_400: 127.0.0.1:44857 answered 400. Ask the owner of the endpoint if this repeats.).	relay	1	2026-12-26 21:06:26.026727+00	ops		2026-12-26 21:06:25.847453+00	2026-12-26 21:06:26.027521+00
3	search	cancelled	2026-12-26 20:06:27.403361+00	2026-12-26 21:06:27.403706+00				0	0	0	0	1000	85	88	3	0	0			0	2026-12-26 21:06:27.429675+00	ops		2026-12-26 21:06:27.429675+00	2026-12-26 21:06:27.553534+00
4	search	running	2026-12-26 20:06:27.688717+00	2026-12-26 21:06:27.689333+00				0	0	0	0	1000	85	88	3	0	0			0	2026-12-26 21:06:27.721528+00	ops		2026-12-26 21:06:27.721528+00	2026-12-26 21:06:27.721528+00
\.


--
-- Data for Name: outbox_route_health; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.outbox_route_health (route, state, code, detail, address, relay, since, next_probe_at, reported_at) FROM stdin;
failing	failing	route_suspect		http://127.0.0.1:34609/hook	relay	2026-12-26 21:06:26.775256+00	\N	2026-12-26 21:06:26.978964+00
throttled	throttled	throttled		http://127.0.0.1:35277/hook	relay	2026-12-26 21:06:26.553642+00	2026-12-26 21:06:31.561235+00	2026-12-26 21:06:26.979329+00
down	down	http_503	127.0.0.1:37237 answered 503. Ask the owner of the endpoint if this repeats.	http://127.0.0.1:37237/hook	relay	2026-12-26 21:06:26.437374+00	2026-12-26 21:06:27.249969+00	2026-12-26 21:06:27.270061+00
\.


--
-- Data for Name: outbox_route_history; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.outbox_route_history (started_at, relay, routes) FROM stdin;
2026-12-26 21:05:57.378+00	relay	[{"name":"orders","to":"http://127.0.0.1:41101/hook","job":false,"events":["order.*"],"aggregate_types":[],"match_headers":[]},{"name":"recorded","to":"file:recorded.jsonl","job":false,"events":["order.*"],"aggregate_types":[],"match_headers":[]},{"name":"paused","to":"file:paused.jsonl","job":false,"events":["order.*"],"aggregate_types":[],"match_headers":[]},{"name":"sagas","to":"sagas:sagas.toml","job":false,"events":["trip.*","saga.*"],"aggregate_types":[],"match_headers":[]},{"name":"commands","to":"file:commands.jsonl","job":false,"events":["hotel.*","card.*"],"aggregate_types":[],"match_headers":[]},{"name":"search","to":"http://127.0.0.1:44857/hook","job":false,"events":["search.*"],"aggregate_types":[],"match_headers":[]},{"name":"down","to":"http://127.0.0.1:37237/hook","job":false,"events":["down.*"],"aggregate_types":[],"match_headers":[]},{"name":"failing","to":"http://127.0.0.1:34609/hook","job":false,"events":["failing.*"],"aggregate_types":[],"match_headers":[]},{"name":"throttled","to":"http://127.0.0.1:35277/hook","job":false,"events":["throttled.*"],"aggregate_types":[],"match_headers":[]}]
\.


--
-- Data for Name: outbox_routed_ranges; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.outbox_routed_ranges (first_seq, last_seq, routed_at) FROM stdin;
86	87	2026-12-26 21:06:25.010181+00
88	88	2026-12-26 21:06:25.045143+00
89	89	2026-12-26 21:06:26.231382+00
90	90	2026-12-26 21:06:26.439113+00
91	91	2026-12-26 21:06:26.559807+00
92	112	2026-12-26 21:06:26.692147+00
113	124	2026-12-26 21:06:26.722396+00
125	136	2026-12-26 21:06:26.748523+00
137	155	2026-12-26 21:06:26.78334+00
\.


--
-- Data for Name: outbox_routes; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.outbox_routes (route, kind, paused_by, reason, paused_at) FROM stdin;
paused	paused	ops	maintenance	2026-12-26 21:05:57.85397+00
\.


--
-- Data for Name: outbox_schedule_slots; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.outbox_schedule_slots (schedule, slot_at, event_id, fired_at) FROM stdin;
\.


--
-- Data for Name: outbox_schedules; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.outbox_schedules (name, cron, time_zone, type, missed, most_missed, definition_hash, decided_until, last_slot_at, last_event_id, paused_at, paused_by, reason, created_at) FROM stdin;
leap	0 0 29 2 *	UTC	report.due	one	10	93baf737b75f6bd33ac968e4865006f8f1c70ef004c01823f561782bde9052b4	2026-12-26 21:05:57.357758+00	2026-12-26 21:06:28.661511+00	01a2b42d-2ab8-706b-8aba-a0f05bc65e3d	\N	\N		2026-12-26 21:05:57.357758+00
\.


--
-- Data for Name: outbox_targets; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.outbox_targets (destination, target, state, reason, event_id, moved_to, throttled_until, since) FROM stdin;
\.


--
-- Data for Name: outbox_throttles; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.outbox_throttles (route, throttled_until) FROM stdin;
throttled	2026-12-26 21:06:31.560138+00
\.


--
-- Data for Name: outbox_workers; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.outbox_workers (id, name, host, pid, version, queues, state, started_at, last_seen_at) FROM stdin;
01a2b42c-b5c5-7611-b2c0-da9b813eb859	worker	vm/2c0cd695-7479-416c-8eaf-aaf03cc0584e/4026531836	13096	0.1.0	["done"]	stopped	2026-12-26 21:05:58.749041+00	2026-12-26 21:05:58.86919+00
01a2b42c-b729-72bc-9ff3-d6795a4be687	worker	vm/2c0cd695-7479-416c-8eaf-aaf03cc0584e/4026531836	13124	0.1.0	["crashed"]	dead	2026-12-26 21:05:59.098487+00	2026-12-26 21:05:59.098487+00
01a2b42c-b8ee-724f-9fef-37e25a5d884d	worker	vm/2c0cd695-7479-416c-8eaf-aaf03cc0584e/4026531836	13154	0.1.0	["failing"]	stopped	2026-12-26 21:05:59.544551+00	2026-12-26 21:05:59.629405+00
01a2b42d-2cf6-7444-88be-641206be486a	worker	vm/2c0cd695-7479-416c-8eaf-aaf03cc0584e/4026531836	14823	0.1.0	["running"]	running	2026-12-26 21:06:29.265597+00	2026-12-26 21:06:29.265597+00
\.


--
-- Data for Name: postrider_audit; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.postrider_audit (id, at, who, action, object, reason, detail) FROM stdin;
1	2026-12-26 21:05:57.726518+00	ops	purge	events		1 events, archived
2	2026-12-26 21:05:57.85397+00	ops	route_pause	paused	maintenance	
3	2026-12-26 21:05:58.520579+00	ops	dead_discard	01a2b42c-b459-741c-8809-f69cb4c9f8f5		
4	2026-12-26 21:05:58.520579+00	ops	dead_discard	route=orders limit=1		1 dead letters
5	2026-12-26 21:05:58.618571+00	uid 0	job_enqueue	01a2b42c-b55a-73c9-969c-5c766b0ff794		done ship
6	2026-12-26 21:05:58.970521+00	uid 0	job_enqueue	01a2b42c-b6ba-772e-a976-8feffe421214		crashed ship
7	2026-12-26 21:05:59.273053+00	uid 0	job_enqueue	01a2b42c-b7e9-7781-9b46-2421d1cdd1d3		failing ship
8	2026-12-26 21:05:59.367528+00	uid 0	job_enqueue	01a2b42c-b847-7161-a764-48b50e341157		failing ship
9	2026-12-26 21:05:59.769144+00	ops	dead_discard	01a2b42c-b7e9-7781-9b46-2421d1cdd1d3		
10	2026-12-26 21:05:59.879018+00	uid 0	job_enqueue	01a2b42c-ba47-774e-a199-11e0aeb4218d		cancelled ship
11	2026-12-26 21:05:59.996545+00	ops	job_cancel	01a2b42c-ba47-774e-a199-11e0aeb4218d		
12	2026-12-26 21:06:00.094043+00	uid 0	job_enqueue	01a2b42c-bb21-726b-96f7-af20f1c747b6		waiting ship
13	2026-12-26 21:06:00.240402+00	ops	queue_pause	waiting		
14	2026-12-26 21:06:25.225102+00	ops	replay	search		replay 1: 3 events written from 2026-12-26T20:06:25.175707Z until 2026-12-26T21:06:25.179234Z
15	2026-12-26 21:06:25.848549+00	ops	replay	search		replay 2: 3 events written from 2026-12-26T20:06:25.813493Z until 2026-12-26T21:06:25.813914Z
16	2026-12-26 21:06:27.430585+00	ops	replay	search		replay 3: 3 events written from 2026-12-26T20:06:27.403361Z until 2026-12-26T21:06:27.403706Z
17	2026-12-26 21:06:27.553971+00	ops	replay_cancel	search		replay 3: 0 of 3 events sent
18	2026-12-26 21:06:27.722626+00	ops	replay	search		replay 4: 3 events written from 2026-12-26T20:06:27.688717Z until 2026-12-26T21:06:27.689333Z
19	2026-12-26 21:06:28.246327+00	ops	insert_mode	direct		
20	2026-12-26 21:06:28.497791+00	ops	insert_mode	trigger		
21	2026-12-26 21:06:28.661511+00	ops	schedule_run	leap		01a2b42d-2ab8-706b-8aba-a0f05bc65e3d
22	2026-12-26 21:06:29.058385+00	uid 0	job_enqueue	01a2b42d-2c42-74d3-b668-252226a23bcc		running ship
\.


--
-- Data for Name: postrider_schema; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.postrider_schema (number, name, applied_at) FROM stdin;
1	create_outbox	2026-12-26 21:05:57.013501+00
2	create_outbox_keys	2026-12-26 21:05:57.028011+00
3	create_inbox	2026-12-26 21:05:57.04114+00
4	create_jobs	2026-12-26 21:05:57.071438+00
5	create_schedules	2026-12-26 21:05:57.08695+00
6	create_inbox_messages	2026-12-26 21:05:57.098024+00
7	create_sagas	2026-12-26 21:05:57.112813+00
8	update_insert_trigger	2026-12-26 21:05:57.120273+00
9	create_excerpts	2026-12-26 21:05:57.127925+00
10	create_route_health	2026-12-26 21:05:57.137247+00
11	create_adoptions	2026-12-26 21:05:57.146429+00
12	create_replays	2026-12-26 21:05:57.155167+00
13	speed_up_writing	2026-12-26 21:05:57.165914+00
\.


--
-- Data for Name: saga_barrier; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.saga_barrier (saga_id, step, state, round_no, code, reply, created_at) FROM stdin;
01900000-0000-7000-8000-000000000001	step_1	done	0		{}	2026-12-26 21:06:28.749897+00
01900000-0000-7000-8000-000000000001	step_2	refused	0		{}	2026-12-26 21:06:28.76354+00
01900000-0000-7000-8000-000000000001	step_3	undone	0		{}	2026-12-26 21:06:28.771326+00
\.


--
-- Data for Name: saga_definitions; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.saga_definitions (fingerprint, saga, version, graph) FROM stdin;
1c20e6ef89c8c733	trip	1	{"name":"trip","version":1,"started_by":"trip.planned","deadline":0,"reuse_key":false,"continue_undo":false,"if_missing":"wait","steps":[{"name":"hotel","kind":"compensatable","parallel":false,"conditional":false,"command":"hotel.book","undo":"hotel.cancel","ask":"","signal":"","timeout":3600000,"retry_delays":[1000,5000,30000],"undo_retry_delays":[]},{"name":"card","kind":"pivot","parallel":false,"conditional":false,"command":"card.charge","undo":"","ask":"","signal":"","timeout":3000,"retry_delays":[],"undo_retry_delays":[5000,30000,120000,600000]},{"name":"journey","kind":"retriable","parallel":false,"conditional":false,"command":"","undo":"","ask":"","signal":"trip.ended","timeout":0,"retry_delays":[1000,5000,30000],"undo_retry_delays":[5000,30000,120000,600000]}]}
\.


--
-- Data for Name: saga_history; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.saga_history (instance_id, seq, recorded_at, what, step, note, actor) FROM stdin;
01a2b42c-bd27-73d7-9fae-8c7c3ab9cf17	1	2026-12-26 21:06:00.61544+00	started		version 1	
01a2b42c-bd27-73d7-9fae-8c7c3ab9cf17	2	2026-12-26 21:06:00.61544+00	sent	hotel	hotel.book	
01a2b42c-bd27-73d7-9fae-8c7c3ab9cf17	3	2026-12-26 21:06:01.446631+00	reply	hotel	ok	
01a2b42c-bd27-73d7-9fae-8c7c3ab9cf17	4	2026-12-26 21:06:01.446631+00	sent	card	card.charge	
01a2b42c-c339-737b-adf0-5c8ac014cba2	1	2026-12-26 21:06:02.16999+00	started		version 1	
01a2b42c-c339-737b-adf0-5c8ac014cba2	2	2026-12-26 21:06:02.16999+00	sent	hotel	hotel.book	
01a2b42c-c641-719f-8642-803030b8e3ad	1	2026-12-26 21:06:02.945676+00	started		version 1	
01a2b42c-c641-719f-8642-803030b8e3ad	2	2026-12-26 21:06:02.945676+00	sent	hotel	hotel.book	
01a2b42c-c641-719f-8642-803030b8e3ad	3	2026-12-26 21:06:03.765581+00	reply	hotel	ok	
01a2b42c-c641-719f-8642-803030b8e3ad	4	2026-12-26 21:06:03.765581+00	sent	card	card.charge	
01a2b42c-c641-719f-8642-803030b8e3ad	5	2026-12-26 21:06:04.543763+00	reply	card	ok	
01a2b42c-c641-719f-8642-803030b8e3ad	6	2026-12-26 21:06:04.543763+00	state		running -> waiting	
01a2b42c-bd27-73d7-9fae-8c7c3ab9cf17	5	2026-12-26 21:06:04.844607+00	timer	card	timeout	
01a2b42c-bd27-73d7-9fae-8c7c3ab9cf17	6	2026-12-26 21:06:04.844607+00	state		running -> needs_decision	
01a2b42c-bd27-73d7-9fae-8c7c3ab9cf17	7	2026-12-26 21:06:04.844607+00	stuck		pivot_unknown	
01a2b42c-cf46-7283-a8c3-12e3e9fe52e2	1	2026-12-26 21:06:05.259323+00	started		version 1	
01a2b42c-cf46-7283-a8c3-12e3e9fe52e2	2	2026-12-26 21:06:05.259323+00	sent	hotel	hotel.book	
01a2b42c-cf46-7283-a8c3-12e3e9fe52e2	3	2026-12-26 21:06:06.127932+00	reply	hotel	ok	
01a2b42c-cf46-7283-a8c3-12e3e9fe52e2	4	2026-12-26 21:06:06.127932+00	sent	card	card.charge	
01a2b42c-cf46-7283-a8c3-12e3e9fe52e2	5	2026-12-26 21:06:06.891234+00	reply	card	ok	
01a2b42c-cf46-7283-a8c3-12e3e9fe52e2	6	2026-12-26 21:06:06.891234+00	state		running -> waiting	
01a2b42c-cf46-7283-a8c3-12e3e9fe52e2	7	2026-12-26 21:06:07.404542+00	operator	journey	signal	ops
01a2b42c-cf46-7283-a8c3-12e3e9fe52e2	8	2026-12-26 21:06:07.404542+00	state		waiting -> running	
01a2b42c-cf46-7283-a8c3-12e3e9fe52e2	9	2026-12-26 21:06:07.817057+00	state		running -> completed	
01a2b42c-d95f-759c-b2df-f18df4f313e3	1	2026-12-26 21:06:07.839442+00	started		version 1	
01a2b42c-d95f-759c-b2df-f18df4f313e3	2	2026-12-26 21:06:07.839442+00	sent	hotel	hotel.book	
01a2b42c-d95f-759c-b2df-f18df4f313e3	3	2026-12-26 21:06:08.78336+00	reply	hotel	ok	
01a2b42c-d95f-759c-b2df-f18df4f313e3	4	2026-12-26 21:06:08.78336+00	sent	card	card.charge	
01a2b42c-d95f-759c-b2df-f18df4f313e3	5	2026-12-26 21:06:09.49665+00	reply	card	refused	
01a2b42c-d95f-759c-b2df-f18df4f313e3	6	2026-12-26 21:06:09.49665+00	state		running -> compensating	
01a2b42c-d95f-759c-b2df-f18df4f313e3	7	2026-12-26 21:06:09.49665+00	sent	hotel	hotel.cancel	
01a2b42c-e248-74ad-96c9-cbc1aee03ba7	1	2026-12-26 21:06:10.12059+00	started		version 1	
01a2b42c-e248-74ad-96c9-cbc1aee03ba7	2	2026-12-26 21:06:10.12059+00	sent	hotel	hotel.book	
01a2b42c-e248-74ad-96c9-cbc1aee03ba7	3	2026-12-26 21:06:11.012473+00	reply	hotel	ok	
01a2b42c-e248-74ad-96c9-cbc1aee03ba7	4	2026-12-26 21:06:11.012473+00	sent	card	card.charge	
01a2b42c-e248-74ad-96c9-cbc1aee03ba7	5	2026-12-26 21:06:11.675643+00	reply	card	refused	
01a2b42c-e248-74ad-96c9-cbc1aee03ba7	6	2026-12-26 21:06:11.675643+00	state		running -> compensating	
01a2b42c-e248-74ad-96c9-cbc1aee03ba7	7	2026-12-26 21:06:11.675643+00	sent	hotel	hotel.cancel	
01a2b42c-e248-74ad-96c9-cbc1aee03ba7	8	2026-12-26 21:06:12.250318+00	reply	hotel	ok	
01a2b42c-e248-74ad-96c9-cbc1aee03ba7	9	2026-12-26 21:06:12.250318+00	state		compensating -> compensated	
01a2b42c-ed69-755a-a828-1dd2903b9af6	1	2026-12-26 21:06:12.971199+00	started		version 1	
01a2b42c-ed69-755a-a828-1dd2903b9af6	2	2026-12-26 21:06:12.971199+00	sent	hotel	hotel.book	
01a2b42c-ed69-755a-a828-1dd2903b9af6	3	2026-12-26 21:06:13.746204+00	reply	hotel	ok	
01a2b42c-ed69-755a-a828-1dd2903b9af6	4	2026-12-26 21:06:13.746204+00	sent	card	card.charge	
01a2b42c-ed69-755a-a828-1dd2903b9af6	5	2026-12-26 21:06:14.407862+00	reply	card	refused	
01a2b42c-ed69-755a-a828-1dd2903b9af6	6	2026-12-26 21:06:14.407862+00	state		running -> compensating	
01a2b42c-ed69-755a-a828-1dd2903b9af6	7	2026-12-26 21:06:14.407862+00	sent	hotel	hotel.cancel	
01a2b42c-ed69-755a-a828-1dd2903b9af6	8	2026-12-26 21:06:15.111172+00	reply	hotel	refused	
01a2b42c-ed69-755a-a828-1dd2903b9af6	9	2026-12-26 21:06:15.111172+00	state		compensating -> undo_failed	
01a2b42c-ed69-755a-a828-1dd2903b9af6	10	2026-12-26 21:06:15.111172+00	stuck		undo_failed	
01a2b42c-f8e6-7536-9efc-2332186282cf	1	2026-12-26 21:06:15.91023+00	started		version 1	
01a2b42c-f8e6-7536-9efc-2332186282cf	2	2026-12-26 21:06:15.91023+00	sent	hotel	hotel.book	
01a2b42c-f8e6-7536-9efc-2332186282cf	3	2026-12-26 21:06:16.515175+00	operator		abandon: duplicate	ops
01a2b42c-f8e6-7536-9efc-2332186282cf	4	2026-12-26 21:06:16.515175+00	state		running -> abandoned	
01a2b42c-fcc8-72f2-9c1a-37f3ae27593e	1	2026-12-26 21:06:16.904286+00	started		version 1	
01a2b42c-fcc8-72f2-9c1a-37f3ae27593e	2	2026-12-26 21:06:16.904286+00	sent	hotel	hotel.book	
01a2b42c-fcc8-72f2-9c1a-37f3ae27593e	3	2026-12-26 21:06:17.446674+00	operator		cancel	ops
01a2b42c-fcc8-72f2-9c1a-37f3ae27593e	4	2026-12-26 21:06:17.446674+00	state		running -> compensating	
01a2b42c-fcc8-72f2-9c1a-37f3ae27593e	5	2026-12-26 21:06:18.359381+00	reply	hotel	refused	
01a2b42c-fcc8-72f2-9c1a-37f3ae27593e	6	2026-12-26 21:06:18.359381+00	state		compensating -> cancelled	
01a2b42d-1258-7104-9eca-e639f6216c5d	1	2026-12-26 21:06:22.425157+00	started		version 1	
01a2b42d-1258-7104-9eca-e639f6216c5d	2	2026-12-26 21:06:22.425157+00	sent	hotel	hotel.book	
01a2b42d-1258-7104-9eca-e639f6216c5d	3	2026-12-26 21:06:23.313779+00	state		running -> needs_version	
01a2b42d-1258-7104-9eca-e639f6216c5d	4	2026-12-26 21:06:23.313779+00	stuck		unknown_version	
\.


--
-- Data for Name: saga_instances; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.saga_instances (id, saga, version, fingerprint, saga_key, parent_id, state, saga_data, progress, failure_code, stuck_reason, row_version, started_at, updated_at, next_timer_at, finished_at) FROM stdin;
01a2b42c-c339-737b-adf0-5c8ac014cba2	trip	1	1c20e6ef89c8c733	running	\N	running	{"trip":"running"}	{"steps":[{"state":"sent","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-26T21:06:02.169990Z"},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null}],"timers":[{"kind":"timeout","step":"hotel","generation":1,"due_at":"2026-12-26T22:06:02.169990Z"}],"last_generation":1,"history_size":2,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false}			1	2026-12-26 21:06:02.16999+00	2026-12-26 21:06:02.16999+00	2026-12-26 22:06:02.16999+00	\N
01a2b42c-c641-719f-8642-803030b8e3ad	trip	1	1c20e6ef89c8c733	waiting	\N	waiting	{"trip":"waiting","hotel_reply":{},"card_reply":{}}	{"steps":[{"state":"ok","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-26T21:06:03.765581Z"},{"state":"ok","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-26T21:06:04.543763Z"},{"state":"waiting","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-26T21:06:04.543763Z"}],"timers":[],"last_generation":2,"history_size":6,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false}			3	2026-12-26 21:06:02.945676+00	2026-12-26 21:06:04.543763+00	\N	\N
01a2b42c-bd27-73d7-9fae-8c7c3ab9cf17	trip	1	1c20e6ef89c8c733	needs_decision	\N	needs_decision	{"trip":"needs_decision","hotel_reply":{}}	{"steps":[{"state":"ok","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-26T21:06:01.446631Z"},{"state":"undecided","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"timeout","since":"2026-12-26T21:06:04.844607Z"},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null}],"timers":[],"last_generation":2,"history_size":7,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false}		pivot_unknown	3	2026-12-26 21:06:00.61544+00	2026-12-26 21:06:04.844607+00	\N	\N
01a2b42c-cf46-7283-a8c3-12e3e9fe52e2	trip	1	1c20e6ef89c8c733	completed	\N	completed	{"trip":"completed","hotel_reply":{},"card_reply":{}}	{"steps":[{"state":"ok","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-26T21:06:06.127932Z"},{"state":"ok","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-26T21:06:06.891234Z"},{"state":"ok","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-26T21:06:07.404542Z"}],"timers":[],"last_generation":3,"history_size":9,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false}			5	2026-12-26 21:06:05.259323+00	2026-12-26 21:06:07.817057+00	\N	2026-12-26 21:06:07.817057+00
01a2b42c-d95f-759c-b2df-f18df4f313e3	trip	1	1c20e6ef89c8c733	compensating	\N	compensating	{"trip":"compensating","hotel_reply":{}}	{"steps":[{"state":"undoing","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-26T21:06:09.496650Z"},{"state":"refused","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-26T21:06:09.496650Z"},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null}],"timers":[{"kind":"timeout","step":"hotel","generation":3,"due_at":"2026-12-26T22:06:09.496650Z"}],"last_generation":3,"history_size":7,"turned_back":true,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false}	refused		3	2026-12-26 21:06:07.839442+00	2026-12-26 21:06:09.49665+00	2026-12-26 22:06:09.49665+00	\N
01a2b42c-e248-74ad-96c9-cbc1aee03ba7	trip	1	1c20e6ef89c8c733	compensated	\N	compensated	{"trip":"compensated","hotel_reply":{}}	{"steps":[{"state":"undone","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-26T21:06:12.250318Z"},{"state":"refused","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-26T21:06:11.675643Z"},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null}],"timers":[],"last_generation":3,"history_size":9,"turned_back":true,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false}	refused		4	2026-12-26 21:06:10.12059+00	2026-12-26 21:06:12.250318+00	\N	2026-12-26 21:06:12.250318+00
01a2b42c-ed69-755a-a828-1dd2903b9af6	trip	1	1c20e6ef89c8c733	undo_failed	\N	undo_failed	{"trip":"undo_failed","hotel_reply":{}}	{"steps":[{"state":"undo_failed","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-26T21:06:15.111172Z"},{"state":"refused","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-26T21:06:14.407862Z"},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null}],"timers":[],"last_generation":3,"history_size":10,"turned_back":true,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false}	refused	undo_failed	4	2026-12-26 21:06:12.971199+00	2026-12-26 21:06:15.111172+00	\N	\N
01a2b42c-f8e6-7536-9efc-2332186282cf	trip	1	1c20e6ef89c8c733	abandoned	\N	abandoned	{"trip":"abandoned"}	{"steps":[{"state":"sent","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-26T21:06:15.910230Z"},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null}],"timers":[],"last_generation":1,"history_size":4,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false}			2	2026-12-26 21:06:15.91023+00	2026-12-26 21:06:16.515175+00	\N	2026-12-26 21:06:16.515175+00
01a2b42c-fcc8-72f2-9c1a-37f3ae27593e	trip	1	1c20e6ef89c8c733	cancelled	\N	cancelled	{"trip":"cancelled"}	{"steps":[{"state":"refused","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-26T21:06:18.359381Z"},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null}],"timers":[],"last_generation":2,"history_size":6,"turned_back":true,"cancelled":true,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false}	cancelled		4	2026-12-26 21:06:16.904286+00	2026-12-26 21:06:18.359381+00	\N	2026-12-26 21:06:18.359381+00
01a2b42d-1258-7104-9eca-e639f6216c5d	trip	1	1c20e6ef89c8c733	needs_version	\N	needs_version	{"trip":"needs_version"}	{"steps":[{"state":"sent","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-26T21:06:22.425157Z"},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null}],"timers":[{"kind":"timeout","step":"hotel","generation":1,"due_at":"2026-12-26T22:06:22.425157Z"},{"kind":"resume","step":"","generation":2,"due_at":"2026-12-26T21:06:53.313779Z"}],"last_generation":2,"history_size":4,"turned_back":false,"cancelled":false,"overdue":false,"parked":"unknown_version","held":[{"kind":"reply","subject":"c8b92a1f-010c-8422-9e56-682f0dd6c950","content":{"answer":"ok","code":"","payload":"{}"}}],"locks":[],"parent_undoes":false}		unknown_version	2	2026-12-26 21:06:22.425157+00	2026-12-26 21:06:23.313779+00	2026-12-26 21:06:53.313779+00	\N
\.


--
-- Data for Name: saga_keys; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.saga_keys (saga, saga_key, instance_id) FROM stdin;
trip	needs_decision	01a2b42c-bd27-73d7-9fae-8c7c3ab9cf17
trip	running	01a2b42c-c339-737b-adf0-5c8ac014cba2
trip	waiting	01a2b42c-c641-719f-8642-803030b8e3ad
trip	completed	01a2b42c-cf46-7283-a8c3-12e3e9fe52e2
trip	compensating	01a2b42c-d95f-759c-b2df-f18df4f313e3
trip	compensated	01a2b42c-e248-74ad-96c9-cbc1aee03ba7
trip	undo_failed	01a2b42c-ed69-755a-a828-1dd2903b9af6
trip	abandoned	01a2b42c-f8e6-7536-9efc-2332186282cf
trip	cancelled	01a2b42c-fcc8-72f2-9c1a-37f3ae27593e
trip	needs_version	01a2b42d-1258-7104-9eca-e639f6216c5d
\.


--
-- Data for Name: saga_locks; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.saga_locks (resource, instance_id, since) FROM stdin;
\.


--
-- Data for Name: triggered; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.triggered (id, event_type, payload) FROM stdin;
3	search.changed	"triggered 3"
4	search.changed	"triggered 4"
\.


--
-- Name: inbox_messages_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.inbox_messages_id_seq', 3, true);


--
-- Name: outbox_events_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.outbox_events_seq', 164, true);


--
-- Name: postrider_audit_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.postrider_audit_id_seq', 22, true);


--
-- Name: deleted deleted_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.deleted
    ADD CONSTRAINT deleted_pkey PRIMARY KEY (id);


--
-- Name: inbox_messages inbox_messages_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.inbox_messages
    ADD CONSTRAINT inbox_messages_pkey PRIMARY KEY (id);


--
-- Name: inbox_receipts inbox_receipts_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.inbox_receipts
    ADD CONSTRAINT inbox_receipts_pkey PRIMARY KEY (consumer, source, message_id);


--
-- Name: inbox_versions inbox_versions_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.inbox_versions
    ADD CONSTRAINT inbox_versions_pkey PRIMARY KEY (consumer, source, ordering_key);


--
-- Name: marked marked_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.marked
    ADD CONSTRAINT marked_pkey PRIMARY KEY (id);


--
-- Name: outbox_adoption_skips outbox_adoption_skips_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.outbox_adoption_skips
    ADD CONSTRAINT outbox_adoption_skips_pkey PRIMARY KEY (table_name, row_key);


--
-- Name: outbox_adoptions outbox_adoptions_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.outbox_adoptions
    ADD CONSTRAINT outbox_adoptions_pkey PRIMARY KEY (table_name);


--
-- Name: outbox_deliveries outbox_deliveries_event_route_generation_key; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.outbox_deliveries
    ADD CONSTRAINT outbox_deliveries_event_route_generation_key UNIQUE (event_seq, route, generation);


--
-- Name: outbox_deliveries outbox_deliveries_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.outbox_deliveries
    ADD CONSTRAINT outbox_deliveries_pkey PRIMARY KEY (id);


--
-- Name: outbox_events outbox_events_id_key; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.outbox_events
    ADD CONSTRAINT outbox_events_id_key UNIQUE (id);


--
-- Name: outbox_events outbox_events_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.outbox_events
    ADD CONSTRAINT outbox_events_pkey PRIMARY KEY (seq);


--
-- Name: outbox_excerpts outbox_excerpts_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.outbox_excerpts
    ADD CONSTRAINT outbox_excerpts_pkey PRIMARY KEY (event_seq, route);


--
-- Name: outbox_job_failures outbox_job_failures_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.outbox_job_failures
    ADD CONSTRAINT outbox_job_failures_pkey PRIMARY KEY (delivery_id, dispatch_id);


--
-- Name: outbox_keys outbox_keys_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.outbox_keys
    ADD CONSTRAINT outbox_keys_pkey PRIMARY KEY (scope, key);


--
-- Name: outbox_partitions outbox_partitions_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.outbox_partitions
    ADD CONSTRAINT outbox_partitions_pkey PRIMARY KEY (partition) WITH (deduplicate_items=off);


--
-- Name: outbox_queues outbox_queues_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.outbox_queues
    ADD CONSTRAINT outbox_queues_pkey PRIMARY KEY (queue);


--
-- Name: outbox_replays outbox_replays_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.outbox_replays
    ADD CONSTRAINT outbox_replays_pkey PRIMARY KEY (id);


--
-- Name: outbox_route_health outbox_route_health_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.outbox_route_health
    ADD CONSTRAINT outbox_route_health_pkey PRIMARY KEY (route);


--
-- Name: outbox_route_history outbox_route_history_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.outbox_route_history
    ADD CONSTRAINT outbox_route_history_pkey PRIMARY KEY (started_at, relay);


--
-- Name: outbox_routed_ranges outbox_routed_ranges_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.outbox_routed_ranges
    ADD CONSTRAINT outbox_routed_ranges_pkey PRIMARY KEY (last_seq);


--
-- Name: outbox_routes outbox_routes_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.outbox_routes
    ADD CONSTRAINT outbox_routes_pkey PRIMARY KEY (route);


--
-- Name: outbox_schedule_slots outbox_schedule_slots_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.outbox_schedule_slots
    ADD CONSTRAINT outbox_schedule_slots_pkey PRIMARY KEY (schedule, slot_at);


--
-- Name: outbox_schedules outbox_schedules_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.outbox_schedules
    ADD CONSTRAINT outbox_schedules_pkey PRIMARY KEY (name);


--
-- Name: outbox_targets outbox_targets_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.outbox_targets
    ADD CONSTRAINT outbox_targets_pkey PRIMARY KEY (destination, target);


--
-- Name: outbox_throttles outbox_throttles_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.outbox_throttles
    ADD CONSTRAINT outbox_throttles_pkey PRIMARY KEY (route);


--
-- Name: outbox_workers outbox_workers_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.outbox_workers
    ADD CONSTRAINT outbox_workers_pkey PRIMARY KEY (id);


--
-- Name: postrider_audit postrider_audit_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.postrider_audit
    ADD CONSTRAINT postrider_audit_pkey PRIMARY KEY (id);


--
-- Name: postrider_schema postrider_schema_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.postrider_schema
    ADD CONSTRAINT postrider_schema_pkey PRIMARY KEY (number);


--
-- Name: saga_barrier saga_barrier_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.saga_barrier
    ADD CONSTRAINT saga_barrier_pkey PRIMARY KEY (saga_id, step);


--
-- Name: saga_definitions saga_definitions_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.saga_definitions
    ADD CONSTRAINT saga_definitions_pkey PRIMARY KEY (fingerprint);


--
-- Name: saga_history saga_history_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.saga_history
    ADD CONSTRAINT saga_history_pkey PRIMARY KEY (instance_id, seq);


--
-- Name: saga_instances saga_instances_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.saga_instances
    ADD CONSTRAINT saga_instances_pkey PRIMARY KEY (id);


--
-- Name: saga_keys saga_keys_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.saga_keys
    ADD CONSTRAINT saga_keys_pkey PRIMARY KEY (saga, saga_key);


--
-- Name: saga_locks saga_locks_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.saga_locks
    ADD CONSTRAINT saga_locks_pkey PRIMARY KEY (resource);


--
-- Name: triggered triggered_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.triggered
    ADD CONSTRAINT triggered_pkey PRIMARY KEY (id);


--
-- Name: inbox_messages_due_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX inbox_messages_due_idx ON public.inbox_messages USING btree (consumer, source, status, available_at);


--
-- Name: inbox_messages_identity_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE UNIQUE INDEX inbox_messages_identity_idx ON public.inbox_messages USING btree (consumer, source, message_id, content_hash);


--
-- Name: inbox_messages_line_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX inbox_messages_line_idx ON public.inbox_messages USING btree (consumer, source, ordering_key, version, id);


--
-- Name: inbox_receipts_age_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX inbox_receipts_age_idx ON public.inbox_receipts USING btree (received_at);


--
-- Name: outbox_deliveries_current_key; Type: INDEX; Schema: public; Owner: -
--

CREATE UNIQUE INDEX outbox_deliveries_current_key ON public.outbox_deliveries USING btree (event_seq, route) WHERE current;


--
-- Name: outbox_deliveries_due_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX outbox_deliveries_due_idx ON public.outbox_deliveries USING btree (available_at) WHERE (current AND (status = 'pending'::text) AND (kind = 'publish'::text));


--
-- Name: outbox_deliveries_failed_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX outbox_deliveries_failed_idx ON public.outbox_deliveries USING btree (event_seq) WHERE (current AND (status = 'failed'::text));


--
-- Name: outbox_deliveries_held_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX outbox_deliveries_held_idx ON public.outbox_deliveries USING btree (event_seq) WHERE (status = 'held'::text);


--
-- Name: outbox_deliveries_open_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX outbox_deliveries_open_idx ON public.outbox_deliveries USING btree (event_seq, slot, route) WHERE (current AND (status = ANY (ARRAY['pending'::text, 'dispatched'::text])) AND (kind = 'publish'::text));


--
-- Name: outbox_deliveries_taken_heads_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX outbox_deliveries_taken_heads_idx ON public.outbox_deliveries USING btree (ordering_key, route, event_seq) WHERE (current AND (ordering_key IS NOT NULL) AND ((status = 'dispatched'::text) OR ((status = 'failed'::text) AND (on_failed = 'halt'::text))));


--
-- Name: outbox_deliveries_timeout_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX outbox_deliveries_timeout_idx ON public.outbox_deliveries USING btree (delivery_timeout_at) WHERE (status = 'dispatched'::text);


--
-- Name: outbox_deliveries_waiting_heads_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX outbox_deliveries_waiting_heads_idx ON public.outbox_deliveries USING btree (ordering_key, route, available_at) WHERE (current AND (status = 'pending'::text) AND (ordering_key IS NOT NULL));


--
-- Name: outbox_events_aggregate_version_key; Type: INDEX; Schema: public; Owner: -
--

CREATE UNIQUE INDEX outbox_events_aggregate_version_key ON public.outbox_events USING btree (aggregate_type, aggregate_id, aggregate_version) WHERE (aggregate_version IS NOT NULL);


--
-- Name: outbox_events_xid_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX outbox_events_xid_idx ON public.outbox_events USING btree (xid);


--
-- Name: outbox_jobs_event_key; Type: INDEX; Schema: public; Owner: -
--

CREATE UNIQUE INDEX outbox_jobs_event_key ON public.outbox_deliveries USING btree (event_seq, job, queue, generation) WHERE (kind = 'job'::text);


--
-- Name: outbox_jobs_hand_out_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX outbox_jobs_hand_out_idx ON public.outbox_deliveries USING btree (route, available_at, id) WHERE ((status = 'pending'::text) AND (transport = 'broker'::text));


--
-- Name: outbox_jobs_serial_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX outbox_jobs_serial_idx ON public.outbox_deliveries USING btree (queue, serial_key, event_seq, id) WHERE ((serial_key IS NOT NULL) AND (status = ANY (ARRAY['pending'::text, 'dispatched'::text])));


--
-- Name: outbox_jobs_serial_slot_key; Type: INDEX; Schema: public; Owner: -
--

CREATE UNIQUE INDEX outbox_jobs_serial_slot_key ON public.outbox_deliveries USING btree (queue, serial_key, serial_slot) WHERE (serial_slot IS NOT NULL);


--
-- Name: outbox_jobs_take_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX outbox_jobs_take_idx ON public.outbox_deliveries USING btree (queue, priority, available_at, id) WHERE ((status = 'pending'::text) AND (transport = 'database'::text));


--
-- Name: outbox_jobs_unique_key; Type: INDEX; Schema: public; Owner: -
--

CREATE UNIQUE INDEX outbox_jobs_unique_key ON public.outbox_deliveries USING btree (job, unique_key) WHERE ((unique_key IS NOT NULL) AND (status = ANY (ARRAY['pending'::text, 'dispatched'::text])));


--
-- Name: outbox_jobs_worker_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX outbox_jobs_worker_idx ON public.outbox_deliveries USING btree (worker) WHERE ((worker IS NOT NULL) AND (delivery_timeout_at IS NOT NULL));


--
-- Name: outbox_keys_age_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX outbox_keys_age_idx ON public.outbox_keys USING btree (created_at);


--
-- Name: outbox_workers_alive_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX outbox_workers_alive_idx ON public.outbox_workers USING btree (last_seen_at) WHERE (state = ANY (ARRAY['running'::text, 'quiet'::text, 'stopping'::text]));


--
-- Name: outbox_workers_ended_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX outbox_workers_ended_idx ON public.outbox_workers USING btree (last_seen_at) WHERE (state = ANY (ARRAY['stopped'::text, 'dead'::text]));


--
-- Name: saga_instances_finished_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX saga_instances_finished_idx ON public.saga_instances USING btree (finished_at) WHERE (finished_at IS NOT NULL);


--
-- Name: saga_instances_started_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX saga_instances_started_idx ON public.saga_instances USING btree (started_at, id);


--
-- Name: inbox_messages inbox_messages_before_insert; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER inbox_messages_before_insert BEFORE INSERT ON public.inbox_messages FOR EACH ROW EXECUTE FUNCTION public.inbox_receipts_before_insert();


--
-- Name: inbox_receipts inbox_receipts_before_insert; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER inbox_receipts_before_insert BEFORE INSERT ON public.inbox_receipts FOR EACH ROW EXECUTE FUNCTION public.inbox_receipts_before_insert();


--
-- Name: outbox_deliveries outbox_deliveries_final_stays_final; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER outbox_deliveries_final_stays_final AFTER UPDATE OF status ON public.outbox_deliveries FOR EACH ROW WHEN (((old.status = ANY (ARRAY['completed'::text, 'failed'::text, 'discarded'::text, 'cancelled'::text])) AND (new.status <> old.status) AND (NOT (old.current AND (old.status = 'failed'::text) AND (new.status = 'discarded'::text))))) EXECUTE FUNCTION public.outbox_refuse_change('a final delivery does not change: use postrider dead retry or discard');


--
-- Name: outbox_events outbox_events_are_immutable; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER outbox_events_are_immutable AFTER UPDATE OF seq, xid, id, aggregate_type, aggregate_id, aggregate_version, type, payload, payload_bytes, content_type, headers, slot, available_at, created_at ON public.outbox_events FOR EACH ROW WHEN (((COALESCE(old.routed_at, public.outbox_routed_at(old.seq)) IS NULL) OR (num_nonnulls(new.payload, new.payload_bytes, new.headers) > 0) OR (((((((((((new.seq IS DISTINCT FROM old.seq) OR (new.xid IS DISTINCT FROM old.xid)) OR (new.id IS DISTINCT FROM old.id)) OR (new.aggregate_type IS DISTINCT FROM old.aggregate_type)) OR (new.aggregate_id IS DISTINCT FROM old.aggregate_id)) OR (new.aggregate_version IS DISTINCT FROM old.aggregate_version)) OR (new.type IS DISTINCT FROM old.type)) OR (new.content_type IS DISTINCT FROM old.content_type)) OR (new.slot IS DISTINCT FROM old.slot)) OR (new.available_at IS DISTINCT FROM old.available_at)) OR (new.created_at IS DISTINCT FROM old.created_at)))) EXECUTE FUNCTION public.outbox_refuse_change('events are immutable: write a new event instead');


--
-- Name: outbox_events outbox_events_are_routed_once; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER outbox_events_are_routed_once AFTER UPDATE OF routed_at ON public.outbox_events FOR EACH ROW WHEN ((old.routed_at IS NOT NULL)) EXECUTE FUNCTION public.outbox_refuse_change('events are routed once: write a new event instead');


--
-- Name: outbox_events outbox_events_before_forward; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER outbox_events_before_forward BEFORE INSERT ON public.outbox_events FOR EACH ROW WHEN ((pg_trigger_depth() > 0)) EXECUTE FUNCTION public.outbox_events_before_insert();

ALTER TABLE public.outbox_events ENABLE REPLICA TRIGGER outbox_events_before_forward;


--
-- Name: outbox_events outbox_events_before_insert; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER outbox_events_before_insert BEFORE INSERT ON public.outbox_events FOR EACH ROW EXECUTE FUNCTION public.outbox_events_before_insert();


--
-- Name: outbox_events outbox_events_clear_ranges; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER outbox_events_clear_ranges AFTER TRUNCATE ON public.outbox_events FOR EACH STATEMENT EXECUTE FUNCTION public.outbox_cut_ranges();


--
-- Name: outbox_events outbox_events_cut_ranges; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER outbox_events_cut_ranges AFTER DELETE ON public.outbox_events REFERENCING OLD TABLE AS deleted FOR EACH STATEMENT EXECUTE FUNCTION public.outbox_cut_ranges();


--
-- Name: outbox_deliveries outbox_jobs_tell_of_due_again; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER outbox_jobs_tell_of_due_again AFTER UPDATE OF status, available_at ON public.outbox_deliveries FOR EACH ROW WHEN (((new.transport = 'database'::text) AND (new.status = 'pending'::text) AND (new.available_at <= clock_timestamp()) AND (current_setting('postrider.told_queue'::text, true) IS DISTINCT FROM new.queue))) EXECUTE FUNCTION public.outbox_tell_workers();


--
-- Name: outbox_deliveries outbox_jobs_tell_of_new; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER outbox_jobs_tell_of_new BEFORE INSERT ON public.outbox_deliveries FOR EACH ROW WHEN (((new.transport = 'database'::text) AND (new.status = 'pending'::text) AND (new.available_at <= clock_timestamp()) AND (current_setting('postrider.told_queue'::text, true) IS DISTINCT FROM new.queue))) EXECUTE FUNCTION public.outbox_tell_workers();


--
-- Name: outbox_partitions outbox_partitions_token_ascends; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER outbox_partitions_token_ascends AFTER UPDATE OF token, generation ON public.outbox_partitions FOR EACH ROW WHEN (((new.token < old.token) OR (new.generation < old.generation))) EXECUTE FUNCTION public.outbox_refuse_change('the token and the generation of a partition never go back');


--
-- Name: outbox_queues outbox_queues_tell_of_forgotten; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER outbox_queues_tell_of_forgotten AFTER DELETE ON public.outbox_queues FOR EACH ROW WHEN ((old.paused_at IS NOT NULL)) EXECUTE FUNCTION public.outbox_tell_workers();


--
-- Name: outbox_queues outbox_queues_tell_of_resumed; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER outbox_queues_tell_of_resumed AFTER UPDATE OF paused_at ON public.outbox_queues FOR EACH ROW WHEN (((old.paused_at IS NOT NULL) AND (new.paused_at IS NULL))) EXECUTE FUNCTION public.outbox_tell_workers();


--
-- Name: outbox_workers outbox_workers_end_once; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER outbox_workers_end_once AFTER UPDATE OF state ON public.outbox_workers FOR EACH ROW WHEN (((old.state = ANY (ARRAY['stopped'::text, 'dead'::text])) AND (new.state <> old.state))) EXECUTE FUNCTION public.outbox_refuse_change('a worker that has ended does not come back: start it anew');


--
-- Name: postrider_audit postrider_audit_is_not_changed; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER postrider_audit_is_not_changed BEFORE UPDATE ON public.postrider_audit FOR EACH ROW EXECUTE FUNCTION public.outbox_refuse_change('the audit is not changed: it only grows');


--
-- Name: triggered postrider_forward; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER postrider_forward AFTER INSERT ON public.triggered FOR EACH ROW EXECUTE FUNCTION public.postrider_forward_5298ffee();

ALTER TABLE public.triggered ENABLE ALWAYS TRIGGER postrider_forward;


--
-- Name: saga_instances saga_instances_before_write; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER saga_instances_before_write BEFORE INSERT OR UPDATE ON public.saga_instances FOR EACH ROW EXECUTE FUNCTION public.inbox_receipts_before_insert();


--
-- Name: outbox_deliveries outbox_deliveries_event_seq_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.outbox_deliveries
    ADD CONSTRAINT outbox_deliveries_event_seq_fkey FOREIGN KEY (event_seq) REFERENCES public.outbox_events(seq);


--
-- Name: outbox_job_failures outbox_job_failures_delivery_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.outbox_job_failures
    ADD CONSTRAINT outbox_job_failures_delivery_id_fkey FOREIGN KEY (delivery_id) REFERENCES public.outbox_deliveries(id) ON DELETE CASCADE;


--
-- Name: outbox_schedule_slots outbox_schedule_slots_schedule_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.outbox_schedule_slots
    ADD CONSTRAINT outbox_schedule_slots_schedule_fkey FOREIGN KEY (schedule) REFERENCES public.outbox_schedules(name) ON DELETE CASCADE;


--
-- Name: FUNCTION postrider_forward_5298ffee(); Type: ACL; Schema: public; Owner: -
--

REVOKE ALL ON FUNCTION public.postrider_forward_5298ffee() FROM PUBLIC;


--
-- PostgreSQL database dump complete
--


