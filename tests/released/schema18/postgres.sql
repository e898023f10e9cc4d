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
-- Name: outbox_check_delivery(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_check_delivery() RETURNS trigger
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
  END;
BEGIN
  IF broken_rule IS NOT NULL THEN
    RAISE EXCEPTION 'this delivery breaks the rule %', broken_rule
    USING ERRCODE = 'check_violation', CONSTRAINT = broken_rule, TABLE = TG_TABLE_NAME;
  END IF;
  RETURN NEW;
END
$$;


--
-- Name: outbox_check_delivery_state(text, text, boolean, timestamp with time zone, timestamp with time zone, uuid, timestamp with time zone, smallint, smallint, integer); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_check_delivery_state(status text, route text, is_current boolean, finished_at timestamp with time zone, delivery_timeout_at timestamp with time zone, dispatch_id uuid, dispatched_at timestamp with time zone, serial_limit smallint, serial_slot smallint, lowest_count integer) RETURNS boolean
    LANGUAGE plpgsql IMMUTABLE
    AS $$
DECLARE
  broken_rule text := CASE
    WHEN status <> ALL ('{pending,dispatched,completed,held,failed,discarded,cancelled}')
      THEN 'status_is_known'
    WHEN (route = '') <> (status = 'held')
      THEN 'route_is_empty_exactly_while_held'
    WHEN (finished_at IS NULL) <> (status = ANY ('{dispatched,pending,held}'))
      THEN 'finished_at_is_set_exactly_when_final'
    WHEN CASE status
        WHEN 'dispatched'
          THEN delivery_timeout_at IS NULL OR dispatch_id IS NULL OR dispatched_at IS NULL
        ELSE delivery_timeout_at IS NOT NULL
      END
      THEN 'dispatched_rows_have_a_dispatch_and_a_deadline'
    WHEN NOT is_current AND status <> 'failed'
      THEN 'only_failed_rows_become_history'
    WHEN (serial_slot IS NOT NULL) <> (serial_limit IS NOT NULL AND status = 'dispatched')
      OR serial_slot < 0 OR serial_slot >= serial_limit
      THEN 'serial_jobs_run_in_a_slot'
    WHEN lowest_count < 0
      THEN 'jobs_count_from_0'
  END;
BEGIN
  IF broken_rule IS NOT NULL THEN
    RAISE EXCEPTION 'this delivery breaks the rule %', broken_rule
    USING ERRCODE = 'check_violation', CONSTRAINT = broken_rule;
  END IF;
  RETURN true;
END
$$;


--
-- Name: outbox_check_job_options(jsonb); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_check_job_options(options jsonb) RETURNS void
    LANGUAGE plpgsql
    AS $_$
DECLARE
  unknown jsonb := options - ARRAY['job', 'queue', 'priority', 'run_at', 'delay_ms', 'retry_delays',
    'timeout_ms', 'timeout_limit_ms', 'on_worker_death', 'max_deaths', 'serial_key', 'serial_limit',
    'unique_key', 'replace', 'hooks', 'headers'];
  delays jsonb := nullif(options -> 'retry_delays', 'null');
  hooks jsonb := nullif(options -> 'hooks', 'null');
  fault text := CASE
    WHEN unknown <> '{}'
      THEN 'There is no option ' || (SELECT min(k) FROM pg_catalog.jsonb_object_keys(unknown) AS k)
    WHEN ((options ->> 'job') COLLATE "C" ~ '^[A-Za-z0-9_.:-]+$'
        AND pg_catalog.length(options ->> 'job') <= 255) IS NOT TRUE
      THEN 'job must have 1 to 255 letters, digits, dots, colons, hyphens or underscores'
    WHEN (options ->> 'queue') COLLATE "C" !~ '^[a-z0-9_.-]+$'
      OR pg_catalog.length(options ->> 'queue') > 64
      THEN 'queue must have 1 to 64 lower-case letters, digits, dots, hyphens or underscores'
    WHEN (options ->> 'timeout_ms')::bigint NOT BETWEEN 100 AND 604800000
      OR (options ->> 'timeout_limit_ms')::bigint NOT BETWEEN 100 AND 604800000
      THEN 'timeout_ms and timeout_limit_ms must be between 100 ms and 7 days'
    WHEN NOT pg_catalog.isfinite((options ->> 'run_at')::timestamptz)
      OR (options ->> 'delay_ms')::bigint NOT BETWEEN 0 AND 315360000000
      THEN 'run_at must be finite, and delay_ms between 0 and 10 years'
    WHEN pg_catalog.jsonb_array_length(delays) > 64
      OR EXISTS (
        SELECT FROM pg_catalog.jsonb_array_elements(delays) AS d
        WHERE CASE WHEN d::text ~ '^[1-9][0-9]{0,9}$' THEN d::bigint > 2592000000 ELSE true END)
      THEN 'retry_delays must be at most 64 whole numbers between 1 ms and 30 days'
    WHEN pg_catalog.octet_length(options ->> 'unique_key') NOT BETWEEN 1 AND 255
      OR pg_catalog.octet_length(options ->> 'serial_key') NOT BETWEEN 1 AND 255
      THEN 'unique_key and serial_key must have 1 to 255 bytes'
    WHEN (options ->> 'replace')::boolean AND options ->> 'unique_key' IS NULL
      THEN 'replace needs a unique_key'
    WHEN EXISTS (
        SELECT FROM pg_catalog.jsonb_each(hooks) AS h
        WHERE h.key NOT IN ('completed_event', 'retry_event', 'failed_event', 'death_event')
          OR pg_catalog.jsonb_typeof(h.value) <> 'string'
          OR pg_catalog.octet_length(hooks ->> h.key) NOT BETWEEN 1 AND 255
          OR (hooks ->> h.key) COLLATE "C" ~ '[\x01-\x1f\x7f*]')
      THEN 'hooks must map completed_event, retry_event, failed_event or death_event to a type'
  END;
BEGIN
  IF fault IS NOT NULL THEN
    RAISE EXCEPTION 'The job cannot be enqueued. %.', fault
    USING ERRCODE = 'invalid_parameter_value';
  END IF;
END
$_$;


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
-- Name: outbox_insert_jobs(jsonb, jsonb); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_insert_jobs(jobs jsonb, options jsonb) RETURNS SETOF uuid
    LANGUAGE plpgsql
    AS $$
BEGIN
  RETURN QUERY
  WITH given AS MATERIALIZED (
    SELECT j.place, coalesce(o.id, "public".outbox_uuidv7()) AS job_id, o.*,
      pg_catalog.clock_timestamp() AS now
    FROM pg_catalog.jsonb_array_elements(jobs) WITH ORDINALITY AS j (fields, place),
      pg_catalog.jsonb_to_record(options || j.fields) AS o (
        id uuid, payload text, headers text, job text, queue text, priority smallint,
        run_at timestamptz, delay_ms bigint, retry_delays text, timeout_ms bigint,
        timeout_limit_ms bigint, on_worker_death text, max_deaths smallint, serial_key text,
        serial_limit smallint, unique_key text, hooks text)),
  events AS (
    INSERT INTO "public".outbox_events AS e (id, type, payload, headers, routed_at)
    SELECT g.job_id, g.job, coalesce(g.payload, '{}'), g.headers, g.now
    FROM given AS g
    ORDER BY g.place
    RETURNING e.id, e.seq),
  deliveries AS (
    INSERT INTO "public".outbox_deliveries (
      id, event_seq, event_id, slot, route, status, kind, transport, on_failed, job, queue,
      priority, available_at, retry_delays, timeout_ms, timeout_limit_ms, on_worker_death,
      max_deaths, serial_key, serial_limit, unique_key, hooks)
    SELECT e.id, e.seq, e.id, ('x' || pg_catalog.md5(e.id::text))::bit(14)::integer, '@enqueue',
      'pending', 'job', 'database', 'skip', g.job, coalesce(g.queue, 'default'),
      coalesce(g.priority, 0),
      coalesce(g.run_at, g.now + coalesce(g.delay_ms, 0) * interval '1 ms'),
      coalesce(pg_catalog.replace(g.retry_delays, ' ', ''), '[1000,5000,30000,120000,600000]'),
      coalesce(g.timeout_ms, 600000),
      coalesce(g.timeout_limit_ms, greatest(g.timeout_ms, 86400000)),
      coalesce(g.on_worker_death, 'retry'),
      coalesce(g.max_deaths, CASE g.on_worker_death WHEN 'fail' THEN 0 ELSE 2 END),
      g.serial_key, CASE WHEN g.serial_key IS NOT NULL THEN coalesce(g.serial_limit, 1) END,
      g.unique_key, nullif(g.hooks, '{}')
    FROM given AS g
      INNER JOIN events AS e ON e.id = g.job_id)
  SELECT g.job_id FROM given AS g ORDER BY g.place;
END
$$;


--
-- Name: outbox_insert_unique_job(jsonb); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_insert_unique_job(fields jsonb, OUT id uuid, OUT outcome text) RETURNS record
    LANGUAGE plpgsql
    AS $$
#variable_conflict use_column
DECLARE
  job_name text := fields ->> 'job';
  job_key text := fields ->> 'unique_key';
  replaces boolean := coalesce((fields ->> 'replace')::boolean, false);
  -- It makes the new job wait for a running one, which could otherwise finish last.
  chain text := coalesce(fields ->> 'serial_key', 'replace:' || pg_catalog.left(pg_catalog.encode(
    pg_catalog.sha256(pg_catalog.convert_to(job_name || ' ' || job_key, 'UTF8')), 'hex'), 32));
  earlier uuid;
BEGIN
  outcome := 'inserted';
  IF replaces THEN
    fields := fields || pg_catalog.jsonb_build_object('serial_key', chain);
  END IF;
  FOR try IN 1..10 LOOP
    IF replaces THEN
      UPDATE "public".outbox_deliveries AS d
      SET finished_at = CASE d.status WHEN 'pending' THEN pg_catalog.clock_timestamp() END,
        failure_code = CASE d.status WHEN 'pending' THEN 'replaced' ELSE d.failure_code END,
        failure_detail = CASE d.status WHEN 'pending' THEN '' ELSE d.failure_detail END,
        unique_key = CASE d.status WHEN 'pending' THEN d.unique_key END,
        status = CASE d.status WHEN 'pending' THEN 'cancelled' ELSE d.status END
      WHERE d.job = job_name AND d.unique_key = job_key AND d.status IN ('pending', 'dispatched')
      RETURNING d.id INTO earlier;
      IF FOUND THEN
        outcome := 'replaced';
        UPDATE "public".outbox_deliveries AS d
        SET serial_key = chain, serial_limit = 1, serial_slot = 0
        WHERE d.id = earlier AND d.status = 'dispatched' AND d.serial_key IS NULL
          AND NOT EXISTS (
            SELECT FROM "public".outbox_deliveries AS o
            WHERE o.queue = d.queue AND o.serial_key = chain AND o.serial_slot = 0);
      END IF;
    ELSE
      SELECT d.id INTO earlier
      FROM "public".outbox_deliveries AS d
      WHERE d.job = job_name AND d.unique_key = job_key AND d.status IN ('pending', 'dispatched');
      IF FOUND THEN
        id := earlier;
        outcome := 'skipped';
        RETURN;
      END IF;
    END IF;
    BEGIN
      id := "public".outbox_insert_jobs('[{}]', fields);
      RETURN;
    EXCEPTION WHEN unique_violation THEN
      -- Another writer has taken the key meanwhile, unless the job's id is the duplicate.
      IF try = 10 THEN
        RAISE;
      END IF;
    END;
  END LOOP;
END
$$;


--
-- Name: outbox_lock_aggregate(integer); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_lock_aggregate(lock_key integer) RETURNS void
    LANGUAGE plpgsql
    AS $$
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
$$;


--
-- Name: outbox_next_seq(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.outbox_next_seq() RETURNS bigint
    LANGUAGE plpgsql
    AS $$
BEGIN
  IF pg_catalog.pg_current_xact_id() IS NOT NULL
    AND pg_catalog.current_setting('synchronous_commit') <> 'off'
    AND pg_catalog.pg_try_advisory_xact_lock_shared(
      1349743998, '"public".outbox_events'::regclass::integer) THEN
    RETURN pg_catalog.nextval('"public".outbox_events_seq'::regclass);
  END IF;
  IF pg_catalog.current_setting('synchronous_commit') = 'off' THEN
    PERFORM pg_catalog.set_config('synchronous_commit', 'local', true);
  END IF;
  IF NOT pg_catalog.pg_try_advisory_xact_lock_shared(
    1349743998, '"public".outbox_events'::regclass::integer) THEN
    PERFORM pg_catalog.pg_notify(
      'postrider_events_' || '"public".outbox_events'::regclass::oid, '');
  END IF;
  RETURN pg_catalog.nextval('"public".outbox_events_seq'::regclass);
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
      ALTER seq SET DEFAULT "public".outbox_next_seq();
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
    LANGUAGE plpgsql PARALLEL SAFE
    AS $$
BEGIN
  RETURN pg_catalog.encode(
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
    'hex')::uuid;
END
$$;


--
-- Name: postrider_emit_events(jsonb); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.postrider_emit_events(events jsonb) RETURNS bigint
    LANGUAGE plpgsql
    AS $$
DECLARE
  written bigint;
BEGIN
  PERFORM "public".outbox_lock_aggregate(a.hash)
  FROM (
    SELECT DISTINCT pg_catalog.hashtext(
      (e ->> 'aggregate_type') || '/' || (e ->> 'aggregate_id')) AS hash
    FROM pg_catalog.jsonb_array_elements(events) AS e
    WHERE e ->> 'aggregate_id' IS NOT NULL
    ORDER BY 1) AS a;
  INSERT INTO "public".outbox_events (
    id, type, aggregate_type, aggregate_id, aggregate_version, content_type, headers, payload,
    payload_bytes, available_at)
  SELECT coalesce(e.id, "public".outbox_uuidv7()), e.type, e.aggregate_type, e.aggregate_id,
    e.aggregate_version, coalesce(e.content_type, 'application/json'), e.headers, e.payload,
    pg_catalog.decode(e.payload_base64, 'base64'),
    coalesce(e.available_at, pg_catalog.clock_timestamp() + e.delay_ms * interval '1 ms')
  FROM pg_catalog.jsonb_array_elements(events) WITH ORDINALITY AS j (fields, place),
    pg_catalog.jsonb_to_record(j.fields) AS e (
      id uuid, type text, aggregate_type text, aggregate_id text, aggregate_version bigint,
      content_type text, headers text, payload text, payload_base64 text, available_at timestamptz,
      delay_ms bigint)
  ORDER BY j.place;
  GET DIAGNOSTICS written = ROW_COUNT;
  RETURN written;
END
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
  IF ($1 COLLATE "C" ~ '^[a-z0-9_.-]+$' AND pg_catalog.length($1) <= 64
    AND given_type COLLATE "C" ~ '^[A-Za-z0-9_.:-]+$'
    AND pg_catalog.length(given_type) <= 255) IS NOT TRUE THEN
    RAISE EXCEPTION 'A queue''s name must have 1 to 64 lower-case letters, digits, dots, hyphens '
      'or underscores. A job''s name can have 255, and also capitals and colons.'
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
-- Name: postrider_enqueue_jobs(jsonb, jsonb); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.postrider_enqueue_jobs(jobs jsonb, options jsonb DEFAULT '{}'::jsonb) RETURNS TABLE(id uuid, outcome text)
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
    PERFORM "public".outbox_check_job_options(fields);
    has_keys := has_keys OR fields ->> 'unique_key' IS NOT NULL;
  END LOOP;
  IF NOT has_keys THEN
    RETURN QUERY
    SELECT i, 'inserted' FROM "public".outbox_insert_jobs(jobs, options) AS i;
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
      RETURN QUERY SELECT "public".outbox_insert_jobs('[{}]', fields), 'inserted';
    ELSE
      RETURN QUERY SELECT * FROM "public".outbox_insert_unique_job(fields);
    END IF;
  END LOOP;
END
$$;


--
-- Name: postrider_forward_5298ffee(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.postrider_forward_5298ffee() RETURNS trigger
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $_$
BEGIN
IF current_setting('check_function_bodies') = 'off' THEN
  IF current_setting('row_security') = 'off' AND strpos(current_query(), 'FROM stdin') > 0
    AND current_setting('postrider.import', true) IS DISTINCT FROM 'on' THEN
    RAISE EXCEPTION 'the rows of a dump would be sent again as new events'
    USING HINT = 'Run postrider migrate --release on this table, load the dump, and adopt the table again. To send these rows, SET postrider.import = on first.';
  END IF;
END IF;
INSERT INTO "public".outbox_events
  (id, aggregate_type, aggregate_id, type, payload, content_type, headers, available_at)
SELECT
  CASE WHEN lower(replace(CAST(NEW."id" AS text), '-', '')) ~ '^[0-9a-f]{32}$' THEN CAST(lower(replace(CAST(NEW."id" AS text), '-', '')) AS uuid) ELSE gen_random_uuid() END,
  CASE WHEN nullif(CAST(NULL AS text), '') IS NOT NULL THEN coalesce(nullif(CAST(NULL AS text), ''), 'triggered') END,
  nullif(CAST(NULL AS text), ''),
  CAST(NEW."event_type" AS text),
  CAST(NEW."payload" AS text),
  coalesce(nullif(CAST(NULL AS text), ''), 'application/json'),
  nullif(nullif(nullif(CAST(NULL AS text), ''), 'null'), '[]'),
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
-- Name: effects; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.effects (
    effect text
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
-- Name: inbox_receivers; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.inbox_receivers (
    id text NOT NULL,
    consumer text NOT NULL,
    queue text NOT NULL,
    process text NOT NULL,
    state text NOT NULL,
    detail text NOT NULL,
    since timestamp with time zone NOT NULL,
    undelivered bigint,
    processed bigint NOT NULL,
    duplicates bigint NOT NULL,
    failed bigint NOT NULL,
    mean_duration_ms bigint,
    reported_at timestamp with time zone NOT NULL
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
    hooks text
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
-- Name: outbox_housekeeping; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.outbox_housekeeping (
    id text NOT NULL,
    process text NOT NULL,
    name text NOT NULL,
    dead_after_ms bigint NOT NULL,
    events_ms bigint,
    keys_ms bigint,
    receipts_ms bigint,
    workers_ms bigint,
    archives bigint NOT NULL,
    schedules text NOT NULL,
    live_until timestamp with time zone NOT NULL,
    recovers_until timestamp with time zone,
    fires_until timestamp with time zone,
    purger text NOT NULL,
    purges_until timestamp with time zone
)
WITH (fillfactor='50');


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
-- Name: outbox_job_results; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.outbox_job_results (
    delivery_id uuid NOT NULL,
    result text NOT NULL
);


--
-- Name: outbox_job_schedules; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.outbox_job_schedules (
    name text NOT NULL,
    cron text NOT NULL,
    time_zone text NOT NULL,
    job text NOT NULL,
    queue text NOT NULL,
    options text NOT NULL,
    payload text NOT NULL,
    decided_until timestamp with time zone NOT NULL,
    next_at timestamp with time zone NOT NULL,
    declared_until timestamp with time zone,
    paused_at timestamp with time zone,
    last_slot_at timestamp with time zone,
    last_job_id text,
    problem text,
    CONSTRAINT name_is_not_empty CHECK ((name <> ''::text)),
    CONSTRAINT options_have_at_most_64_kib CHECK ((octet_length(options) <= 65536)),
    CONSTRAINT payload_has_at_most_64_kib CHECK ((octet_length(payload) <= 65536))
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
-- Name: outbox_service_failures; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.outbox_service_failures (
    service text NOT NULL,
    relay text NOT NULL,
    detail text NOT NULL,
    needs_operator bigint NOT NULL,
    since timestamp with time zone NOT NULL,
    reported_at timestamp with time zone NOT NULL
);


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
-- Data for Name: effects; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.effects (effect) FROM stdin;
undone taken
to_approve taken
signalled taken
shipped taken
to_refuse taken
booking taken
undoing taken
parent taken
parent_to_refuse taken
shipped shipped
undone untaken
early taken
late taken
part taken
early shipped
part shipped
asleep taken
\.


--
-- Data for Name: inbox_messages; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.inbox_messages (id, consumer, source, message_id, content_hash, ordering_key, version, version_waived, type, partition_key, headers, body, status, attempts, failure_code, available_at, received_at) FROM stdin;
3	crm	defaultwebhook	third	\\x6bb49461dc5a2ee5ccf7e1b152b7446fcff6be376733a39d9bb7d8b35ee93049	customer/1	-1	f	customer.changed	\\x	\\x31323a636f6e74656e742d7479706531363a6170706c69636174696f6e2f6a736f6e32323a706f737472696465722d6167677265676174652d6964313a3132343a706f737472696465722d6167677265676174652d74797065383a637573746f6d657231323a706f737472696465722d6964353a746869726431343a706f737472696465722d7479706531363a637573746f6d65722e6368616e67656431303a776562686f6f6b2d6964353a746869726431373a776562686f6f6b2d74696d657374616d7031303a313739383532333136307c303a303a353a746f706963313a2f383a706f736974696f6e353a746869726431313a64657461696c5f636f6465363a626568696e6431353a70726f70657274793a62726f6b6572373a776562686f6f6b	\\x22746869726422	pending	0	behind	2126-12-05 05:46:00.224966+00	2026-12-29 05:46:00.224967+00
2	crm	defaultwebhook	second	\\xd7afd90d6c4f72eb6798d48a40442f9715123f3bab96c4856cfb125e416fc889	customer/1	-1	f	customer.changed	\\x	\\x31323a636f6e74656e742d7479706531363a6170706c69636174696f6e2f6a736f6e32323a706f737472696465722d6167677265676174652d6964313a3132343a706f737472696465722d6167677265676174652d74797065383a637573746f6d657231323a706f737472696465722d6964363a7365636f6e6431343a706f737472696465722d7479706531363a637573746f6d65722e6368616e67656431303a776562686f6f6b2d6964363a7365636f6e6431373a776562686f6f6b2d74696d657374616d7031303a313739383532333136307c303a303a353a746f706963313a2f383a706f736974696f6e363a7365636f6e64363a64657461696c35323a54686520636f6d6d616e6420656e6465642077697468203120616e642077726f74652030206279746573206f66206f757470757431313a64657461696c5f636f6465363a657869745f3131353a70726f70657274793a62726f6b6572373a776562686f6f6b	\\x227365636f6e6422	failed	1	exit_1	2026-12-29 05:46:00.66728+00	2026-12-29 05:46:00.15168+00
4	billing	shop	B1	\\x91e3576f707909ac09ee04546d97f88ba7ed99f58785a847eab502499f56c570	order/B	1	f	order.changed	\\x	\\x32323a706f737472696465722d6167677265676174652d6964313a4232343a706f737472696465722d6167677265676174652d74797065353a6f7264657232373a706f737472696465722d6167677265676174652d76657273696f6e313a3131323a706f737472696465722d6964323a423131343a706f737472696465722d7479706531333a6f726465722e6368616e6765647c303a303a363a64657461696c373a4164642069742e31313a64657461696c5f636f6465393a6e6f745f666f756e6432303a70726f70657274793a64656c69766572795f696433363a30316132633035382d306564622d373533642d623936332d353164316434356436313264	\\x4231	failed	1	not_found	2026-12-29 05:48:46.382485+00	2026-12-29 05:48:46.382485+00
5	billing	shop	B2	\\xc21c5049a1a06f802f97f0bb1550e2f860ada6081c187a2cc0de6ea327cb991d	order/B	2	f	order.changed	\\x	\\x32323a706f737472696465722d6167677265676174652d6964313a4232343a706f737472696465722d6167677265676174652d74797065353a6f7264657232373a706f737472696465722d6167677265676174652d76657273696f6e313a3231323a706f737472696465722d6964323a423231343a706f737472696465722d7479706531333a6f726465722e6368616e6765647c303a303a31313a64657461696c5f636f6465363a626568696e6432303a70726f70657274793a64656c69766572795f696433363a30316132633035382d306564622d373533652d393564642d636430653133326363373362	\\x4232	pending	0	behind	2126-12-05 05:48:46.417541+00	2026-12-29 05:48:46.417541+00
6	billing	shop	C1	\\xd8a79a5ac112d09cc541fe02a6b3eb561ebaf34b9d3ee736d662145e25baef37	order/C	1	f	order.changed	\\x	\\x32323a706f737472696465722d6167677265676174652d6964313a4332343a706f737472696465722d6167677265676174652d74797065353a6f7264657232373a706f737472696465722d6167677265676174652d76657273696f6e313a3131323a706f737472696465722d6964323a433131343a706f737472696465722d7479706531333a6f726465722e6368616e6765647c303a303a363a64657461696c353a576169742e31313a64657461696c5f636f646531313a756e617661696c61626c6532303a70726f70657274793a64656c69766572795f696433363a30316132633035382d306564622d373533662d393938662d643530383561623565316639	\\x4331	pending	1	unavailable	2026-12-29 06:48:46.457596+00	2026-12-29 05:48:46.457597+00
\.


--
-- Data for Name: inbox_receipts; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.inbox_receipts (consumer, source, message_id, content_hash, received_at) FROM stdin;
crm	default	first	\\xfa48e4b822ffbfffe377cf873b82bd9c017e678ccb14802add303ddcaf5be96f	2026-12-29 05:46:00.2911+00
postrider.sagas	trip	01a2c055-8c4f-7246-aa3a-020660c6ed0a	\\x4011572e4988f0f58b4ee4946bfed7260136bcac1cfb370252f9920c1b7ce490	2026-12-29 05:46:03.060751+00
postrider.sagas	trip	01a2c055-b134-7650-beaf-a7f21542926c	\\x66ab63cc28936559135e5537be14d4741bf61c19ebf262cde0a65d2e7b3eb7c9	2026-12-29 05:46:12.822652+00
postrider.sagas	trip	01a2c055-c700-76c8-a489-9e93d67acf33	\\xf2814c478f0f00bff8113d24ba377efa5c955c5615c73d079dc503584a00dcff	2026-12-29 05:46:18.407824+00
postrider.sagas	trip	01a2c056-08ec-75ff-8312-5a375700d71a	\\xc63a26e7ac57d213c97133bf5961690a3d71edd6fd557d2c20892153a14ad0c1	2026-12-29 05:46:35.482319+00
postrider.sagas	trip	01a2c056-56c6-70ed-907a-a741b9253ca7	\\x4289ed749ce4dcf0fb9e67cd71cddbabd6e48e572f95c574114125c8fe3a91c6	2026-12-29 05:46:55.941833+00
postrider.sagas	trip	01a2c056-93e4-7344-b69e-bf5f404e7096	\\x7c1f699bad4d5d2e801b32d9115a70d91b2844330c7fcf23d35d0f1f0e64954c	2026-12-29 05:47:10.778397+00
postrider.sagas	trip	01a2c056-d11b-7073-af0e-f952c4c97cc7	\\xba4917e30c6a0a39195927e47d1016515395391252a211e0ac082e54b071f6cc	2026-12-29 05:47:26.077895+00
postrider.sagas	trip	01a2c057-0afc-748c-a8d5-d2d424cb1ccf	\\x989eb8861777e054bdd6a7a7be00eb5543b4584dd8f94e54e80c6604a308bfb4	2026-12-29 05:47:40.965912+00
postrider.sagas	trip	01a2c057-1e89-7041-bf7b-8610738d6e43	\\x91dc4d4c1e8e00a7a2509dd3037a5f5ab094e2de7fb47775b548528f0aea4e52	2026-12-29 05:47:46.52216+00
postrider.sagas	trip	01a2c057-6772-72ea-b76c-d5993be63870	\\x28e838a29bcc956b372b39b4890f011b8da3cf89395bbc70e043c51444a2849e	2026-12-29 05:48:05.382248+00
billing	shop	A1	\\x0828d0c1da8c8e2673985821519aa5fd15ffb6848322f06d81d0c43c43d5b735	2026-12-29 05:48:46.18788+00
billing	shop	A2	\\xc262ae00f1acc831aa387942c51b7ef1ecc623681d8e1861eaf14c38ae57b084	2026-12-29 05:48:46.294866+00
billing	shop	A3	\\xdff2013242dbdeb8b3d061470ff8f144525367765e9f09eee569ae02651104d3	2026-12-29 05:48:46.333933+00
\.


--
-- Data for Name: inbox_receivers; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.inbox_receivers (id, consumer, queue, process, state, detail, since, undelivered, processed, duplicates, failed, mean_duration_ms, reported_at) FROM stdin;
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
01a2c054-baed-7686-9303-a67acc6701cd	5	01a2c054-b643-7348-8939-6ea2cf6b204d		6871	\N	held	0	[]	0	halt	\N	2026-12-29 05:45:08.143284+00	\N	\N	\N			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c054-baed-768d-a245-157ca7f9d235	2	01900000-0000-7000-8000-000000000001	paused	10373	order/1	pending	0	[1000,5000,30000,120000,600000]	30000	halt	\N	2026-12-29 05:45:08.191926+00	\N	\N	\N			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c056-9ff2-7572-a745-47b61f66d68e	77	01a2c056-9a66-77d5-875f-56b67daf524b	sagas	11481	\N	pending	0	[1000,5000,30000,120000,600000]	30000	halt	\N	2026-12-29 06:47:10.920976+00	\N	\N	\N			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c054-bb18-76da-9acf-d4147e31d2d2	2	01900000-0000-7000-8000-000000000001	recorded	10373	order/1	completed	0	[1000,5000,30000,120000,600000]	30000	halt	01a2c054-baed-768a-b7a0-f6958b1ca07b	2026-12-29 05:45:08.192929+00	\N	\N	2026-12-29 05:45:08.192929+00			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c054-baed-768e-a8c5-d797ac663e18	3	01900000-0000-7000-8000-000000000002	paused	5749	order/2	pending	0	[1000,5000,30000,120000,600000]	30000	halt	\N	2026-12-29 05:45:08.193001+00	\N	\N	\N			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c054-bb05-7132-8d1f-a08d808468cb	3	01900000-0000-7000-8000-000000000002	orders	5749	order/2	failed	1	[1000,5000,30000,120000,600000]	30000	halt	01a2c054-baed-7688-8b12-3d6d4223d172	2026-12-29 05:45:08.193084+00	\N	\N	2026-12-29 05:45:08.193084+00	http_400	127.0.0.1:34913 answered 400. Ask the owner of the endpoint if this repeats.	f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c054-bb18-76db-8bfd-8463ede2e294	3	01900000-0000-7000-8000-000000000002	recorded	5749	order/2	completed	0	[1000,5000,30000,120000,600000]	30000	halt	01a2c054-baed-768b-85bb-f6a2cd249288	2026-12-29 05:45:08.193145+00	\N	\N	2026-12-29 05:45:08.193145+00			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c054-baed-768f-8320-175211d84ff8	4	01900000-0000-7000-8000-000000000003	paused	11345	order/3	pending	0	[1000,5000,30000,120000,600000]	30000	halt	\N	2026-12-29 05:45:08.193197+00	\N	\N	\N			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c054-bb05-7133-bb5e-5a7cbd0aee30	4	01900000-0000-7000-8000-000000000003	orders	11345	order/3	failed	1	[1000,5000,30000,120000,600000]	30000	halt	01a2c054-baed-7689-b3d0-4bd116251548	2026-12-29 05:45:08.209504+00	\N	\N	2026-12-29 05:45:08.209504+00	http_400	127.0.0.1:34913 answered 400. Ask the owner of the endpoint if this repeats.	f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c054-bb18-76dc-a22a-a70ca845ec61	4	01900000-0000-7000-8000-000000000003	recorded	11345	order/3	completed	0	[1000,5000,30000,120000,600000]	30000	halt	01a2c054-baed-768c-beae-7b842bba7625	2026-12-29 05:45:08.209601+00	\N	\N	2026-12-29 05:45:08.209601+00			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c054-bb05-7131-a82b-7e66d970a555	2	01900000-0000-7000-8000-000000000001	orders	10373	order/1	discarded	1	[1000,5000,30000,120000,600000]	30000	halt	01a2c054-baed-7687-8190-e50668f921d0	2026-12-29 05:45:08.192679+00	\N	\N	2026-12-29 05:45:08.989476+00	http_400	127.0.0.1:34913 answered 400. Ask the owner of the endpoint if this repeats.	f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c056-f9e3-74cb-9ce9-f3a72152ee9d	96	01a2c056-f471-713f-afaa-7fc285e6d53e	sagas	6870	\N	pending	0	[1000,5000,30000,120000,600000]	30000	halt	\N	2026-12-29 06:47:33.964239+00	\N	\N	\N			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-8444-745e-a7f1-fb28d0b03884	114	01a2c057-7db5-76bd-b3f0-2c6331b13c2b	sagas	8212	\N	pending	0	[1000,5000,30000,120000,600000]	30000	halt	\N	2026-12-29 05:48:39.100616+00	\N	\N	\N			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c054-c10b-77b5-aa4a-a437f68a5074	6	01a2c054-c10b-77b6-88d4-536b07b3f5ae	@enqueue	6007	\N	completed	0	[1000,5000,30000,120000,600000]	600000	skip	01a2c054-c4e5-726e-8619-b755d5f08474	2026-12-29 05:45:09.621877+00	2026-12-29 05:45:10.694108+00	\N	2026-12-29 05:45:10.819394+00			f	1	t	job	ship	done	database	0	\N	\N	\N	\N	fail	2	86400000	0	0	0	01a2c054-c489-76df-b00e-1ea6a87ba391	\N	\N	\N	\N	done	\N
01a2c057-e0d8-702e-a5d7-d5726a38f0dd	144	01a2c057-ddf0-7c15-804f-f38ba06afcdc	failing	1513	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e001-746d-8657-9f3c714e177f	2026-12-29 05:48:36.425774+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e0d8-702f-ae8f-97461c9ff53c	145	01a2c057-ddf0-76ec-a94e-b514580ea3e7	failing	7004	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e001-746e-9982-93240a2b75ca	2026-12-29 05:48:36.425815+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e0f8-74f2-af4a-3d4ac61336f1	148	01a2c057-ddf0-764e-a045-ebff26448c28	failing	14770	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e049-7629-bb0f-f925a0b01638	2026-12-29 05:48:36.495575+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e11a-719a-959d-78af7248592c	147	01a2c057-ddf0-7420-9ce4-496a9e88f667	failing	11302	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e00f-77cb-925a-717a71d45a61	2026-12-29 05:48:36.495869+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e11a-719b-8aa4-986a9418d17b	149	01a2c057-ddf0-72e3-a61a-6ba374e0e79f	failing	3804	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e049-762a-9e14-5af2d4d2a71d	2026-12-29 05:48:36.495908+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e13e-72c8-b7d7-ccd5f4e4621f	146	01a2c057-ddf0-7f8a-9e00-b983c8f039ba	failing	14008	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e00f-77ca-9089-d6000a7bdfd3	2026-12-29 05:48:36.495939+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c054-ca45-709d-92cf-b39e65c8a24b	7	01a2c054-ca45-709e-84c2-180e48fe352f	@enqueue	1974	\N	failed	1	[1000,5000,30000,120000,600000]	600000	skip	01a2c054-cf82-7156-8b0a-a4aad2550f1c	2026-12-29 05:45:11.961545+00	2026-12-29 05:45:13.447013+00	\N	2026-12-29 05:45:17.077408+00	worker_died		f	1	t	job	ship	crashed	database	0	\N	\N	\N	\N	fail	2	86400000	1	0	0	01a2c054-cf09-73a6-9bb8-174ba6d6de51	\N	\N	\N	\N	worker_died	\N
01a2c057-e13e-72c9-8d9a-1dce31b86ce8	150	01a2c057-ddf0-7ccd-9fc9-79f1935e844f	failing	6061	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e072-72c5-b173-4d5a7f8ceb0f	2026-12-29 05:48:36.495966+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c054-d89d-722b-8196-deae7d7ca264	9	01a2c054-d89d-722c-ac21-2be2ecd70140	@enqueue	13854	\N	failed	1	[1000,5000,30000,120000,600000]	600000	skip	01a2c054-dd6b-7720-9e8c-0aceb32a7c38	2026-12-29 05:45:15.666365+00	2026-12-29 05:45:16.986055+00	\N	2026-12-29 05:45:17.213529+00	exit_1	The command ended with 1 and wrote 0 bytes of output	f	1	t	job	ship	failing	database	0	\N	\N	\N	\N	fail	2	86400000	0	0	0	01a2c054-dd0d-7061-a83e-f9cf3779f514	\N	\N	\N	\N	fail:exit_1	\N
01a2c054-d55b-73be-916d-3613a5bd35fc	8	01a2c054-d55b-73bf-bcea-99bd31ad3ef7	@enqueue	1917	\N	discarded	1	[1000,5000,30000,120000,600000]	600000	skip	01a2c054-dd6b-771f-b787-c8a6a110595c	2026-12-29 05:45:14.809599+00	2026-12-29 05:45:16.986055+00	\N	2026-12-29 05:45:18.711952+00	exit_1	The command ended with 1 and wrote 0 bytes of output	f	1	t	job	ship	failing	database	0	\N	\N	\N	\N	fail	2	86400000	0	0	0	01a2c054-dd0d-7061-a83e-f9cf3779f514	\N	\N	\N	\N	fail:exit_1	\N
01a2c054-e761-7436-b006-0a8247a00e7e	10	01a2c054-e761-7437-a9dc-d0202467f859	@enqueue	15395	\N	cancelled	0	[1000,5000,30000,120000,600000]	600000	skip	\N	2026-12-29 05:45:19.431408+00	\N	\N	2026-12-29 05:45:20.477457+00	cancelled		f	1	t	job	ship	cancelled	database	0	\N	\N	\N	\N	fail	2	86400000	0	0	0	\N	2026-12-29 05:45:20.477457+00	\N	\N	\N	\N	\N
01a2c054-ee99-732e-b6ad-e3dfe2d64dd1	11	01a2c054-ee99-732f-bcc6-54a70c20bf37	@enqueue	5553	\N	pending	0	[1000,5000,30000,120000,600000]	600000	skip	\N	2026-12-29 05:45:21.292107+00	\N	\N	\N			f	1	t	job	ship	waiting	database	-5	customer-1	1	\N	\N	fail	2	86400000	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c056-b1da-729f-a3e7-e465a943604c	80	01a2c056-ab5d-7210-a4b2-cca619afc0ee	sagas	6322	\N	completed	0	[1000,5000,30000,120000,600000]	30000	halt	01a2c056-ba9f-7669-8c4a-288fbc29ae07	2026-12-29 05:47:18.208604+00	\N	\N	2026-12-29 05:47:19.255017+00			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-16c1-76e6-82aa-cb85d403eb9f	101	01a2c057-1056-736a-9f1e-982a875e956f	sagas	15680	\N	pending	0	[1000,5000,30000,120000,600000]	30000	halt	\N	2026-12-29 06:47:41.135858+00	\N	\N	\N			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-cccc-718d-9cea-e03e39f7b709	118	01900000-0000-7000-8000-000000000013	search	1587	\N	failed	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-cca3-73db-9177-4a4d1366abae	2026-12-29 05:48:29.274521+00	\N	\N	2026-12-29 05:48:29.274521+00	http_400	127.0.0.1:39447 answered 400. Ask the owner of the endpoint if this repeats.	f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-d7ee-710e-9c33-3ee1fb89f3e6	120	01a2c057-d779-7c4a-bf63-35b89bcc781e	down	6436	\N	pending	0	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-d7d9-715c-8348-76f0434a4500	2026-12-29 05:48:32.113748+00	\N	\N	\N			t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-db29-73a5-a312-d5ac8ae11edd	121	01a2c057-da8c-7d03-b846-3f1205c46ede	throttled	3104	\N	pending	0	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-db19-749a-b63d-99a751aaaa35	2026-12-29 05:48:32.949816+00	\N	\N	\N			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-deea-71ce-94c6-c0ea4a459b92	123	01a2c057-ddf0-7ac1-bd22-dfc75cb70e22	failing	16134	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-de88-71f5-b980-c7c2a1ce029c	2026-12-29 05:48:35.941487+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-deea-71cf-ae4a-3f9084d8250e	124	01a2c057-ddf0-779d-980f-211b4bc431eb	failing	2621	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-de88-71f6-b173-633c6eb32352	2026-12-29 05:48:35.941535+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-deea-71d0-aa17-75c9790c6874	125	01a2c057-ddf0-7146-8437-cdb799168fbc	failing	4904	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-de88-71f7-bffb-1e6bd7afc61c	2026-12-29 05:48:35.941566+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-df12-7670-9eed-a42dfe844ee3	126	01a2c057-ddf0-77ee-9741-049377feddaf	failing	240	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-de88-71f8-9610-58b759b11ada	2026-12-29 05:48:35.941593+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-df3d-7049-ac27-8b55b91bfe4e	128	01a2c057-ddf0-74b7-8385-c70ca3c4ed2f	failing	6527	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-de88-71fa-bab2-015c816b8652	2026-12-29 05:48:36.030115+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-df3d-704a-a8c7-23b5902c68ac	129	01a2c057-ddf0-70ed-98c9-d842e34cf8db	failing	14569	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-de88-71fb-85bf-64f84b0b9268	2026-12-29 05:48:36.030386+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c055-0931-7695-9de1-461d995b5b16	21	01a2c055-0931-7696-8f8f-0c389a7677e1	@enqueue	15846	\N	completed	0	[1000,5000,30000,120000,600000]	600000	skip	01a2c055-229c-76e1-8e4a-7785ae199b5a	2026-12-29 05:45:28.103376+00	2026-12-29 05:45:34.882569+00	\N	2026-12-29 05:45:35.619211+00			f	1	t	job	add	shop	database	0	\N	\N	\N	\N	fail	2	86400000	0	0	0	01a2c055-2237-83fc-bcc4-7bf23e1e3580	\N	\N	\N	\N	done	\N
01a2c055-02cd-71c9-aa82-36e9a7bab4df	15	01a2c055-02cd-71c9-aa82-36e9a7bab4df	@enqueue	4438	\N	completed	0	[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]	600000	skip	01a2c055-229c-76db-a44b-2ed44e69c552	2026-12-29 05:45:26.478961+00	2026-12-29 05:45:34.882569+00	\N	2026-12-29 05:45:36.553093+00			f	1	t	job	saga.order	shop	database	0	1ef10ca5-67a9-8e23-8a52-2a3174b6660b	1	\N	\N	retry	64	86400000	0	0	0	01a2c055-2237-83fc-bcc4-7bf23e1e3580	\N	\N	\N	\N	done	\N
01a2c055-0340-7e76-80ed-5f717482d6c9	19	01a2c055-0340-7e76-80ed-5f717482d6c9	@enqueue	2072	\N	completed	0	[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]	600000	skip	01a2c055-229c-76df-a8b7-655387ea62ea	2026-12-29 05:45:26.604797+00	2026-12-29 05:45:34.882569+00	\N	2026-12-29 05:45:36.714988+00			f	1	t	job	saga.order	shop	database	0	16dbbf4e-c903-8ae3-ae87-59ae2e842bd6	1	\N	\N	retry	64	86400000	0	0	0	01a2c055-2237-83fc-bcc4-7bf23e1e3580	\N	\N	\N	\N	done	\N
01a2c057-df59-72ba-a334-215349c3345c	127	01a2c057-ddf0-746d-8758-242ac280d07b	failing	16110	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-de88-71f9-a047-d3c3009fc0e2	2026-12-29 05:48:36.030424+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-deea-71cd-9d8a-69486a0fcde4	122	01a2c057-ddd0-75fc-81a4-2a3b4579cf87	failing	3382	\N	pending	2	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e6ef-7682-baa3-8af1e492239f	2026-12-29 05:48:37.982384+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-d245-77a1-a182-3c46e4ac05ed	119	01900000-0000-7000-8000-000000000018	search	5560	\N	failed	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-d228-723b-bbb0-a013a7ef6767	2026-12-29 05:48:30.665924+00	\N	\N	2026-12-29 05:48:30.665924+00	http_400	127.0.0.1:39447 answered 400. Ask the owner of the endpoint if this repeats.	f	1	f	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c056-c0e5-70c4-b24b-4d6333e071fb	84	01a2c056-bb44-736a-ba45-231083fa8229	sagas	6760	\N	pending	0	[1000,5000,30000,120000,600000]	30000	halt	\N	2026-12-29 06:47:19.309093+00	\N	\N	\N			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-2c8a-7041-aa07-163298b77a52	105	01a2c057-2635-7554-be09-17ec42d36a6c	sagas	5946	\N	pending	0	[1000,5000,30000,120000,600000]	30000	halt	\N	2026-12-29 06:47:46.658532+00	\N	\N	\N			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-df59-72bb-989d-ab642a7b193f	130	01a2c057-ddf0-78ab-b1d2-a580fdd51430	failing	1202	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-deea-71d1-92b3-371cca1811bb	2026-12-29 05:48:36.030455+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-df8d-7144-bf7c-d0bceb4d1b31	131	01a2c057-ddf0-7326-88d9-7a615e4e3add	failing	10219	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-deea-71d2-8a4d-f868d82d3beb	2026-12-29 05:48:36.099183+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-df8d-7145-8096-a33526fd4884	132	01a2c057-ddf0-7ec7-8176-cff097ee5c7c	failing	6871	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-deea-71d3-b117-921f65f65c05	2026-12-29 05:48:36.099449+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-df8d-7146-bba0-b823ce36d5c7	133	01a2c057-ddf0-733b-9a72-3416c4216d1b	failing	15340	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-deea-71d4-bd98-885ec643f78e	2026-12-29 05:48:36.099488+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-dfab-7662-82b3-eb88db8ce607	134	01a2c057-ddf0-7bbf-b4f9-5f095c16ed84	failing	5552	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-df13-771c-ac32-00945e5d3401	2026-12-29 05:48:36.099518+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e001-7469-b9c0-b487363c1e97	135	01a2c057-ddf0-754c-ac44-4564588bc223	failing	2733	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-df3d-704b-93a0-dc49d5c0f45f	2026-12-29 05:48:36.235922+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c058-0aa8-7f1d-b5b2-618e6df43e1a	188	01a2c058-0a79-77ac-af35-8d9043a0b3e4	@enqueue	14816	\N	pending	0	[1000,5000,30000,120000,600000]	600000	skip	\N	2026-12-29 05:48:45.096659+00	\N	\N	\N			f	1	t	job	ship	later	database	0	\N	\N	\N	\N	retry	2	86400000	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c055-0e9c-7390-9702-9360cebd1c98	23	01a2c055-0e9c-7391-b9d4-7dfab0fe4cae	@enqueue	5087	\N	failed	1	[1000,5000,30000,120000,600000]	600000	skip	01a2c055-275b-765b-b1ac-bf615b7837a3	2026-12-29 05:45:29.500333+00	2026-12-29 05:45:35.839349+00	\N	2026-12-29 05:45:35.913493+00	broken		f	1	f	job	add	shop	database	0	\N	\N	\N	\N	fail	2	86400000	0	0	0	01a2c055-2237-83fc-bcc4-7bf23e1e3580	\N	\N	\N	\N	fail:broken	\N
01a2c055-01fa-7992-938d-1598c83bde9d	12	01a2c055-01fa-7992-938d-1598c83bde9d	@enqueue	7051	\N	completed	0	[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]	600000	skip	01a2c055-229c-76d8-9acd-1f7069c7e1da	2026-12-29 05:45:26.331118+00	2026-12-29 05:45:34.882569+00	\N	2026-12-29 05:45:36.52722+00			f	1	t	job	saga.order	shop	database	0	985c8762-2d8b-8d01-a689-4c278a5f2ee9	1	\N	\N	retry	64	86400000	0	0	0	01a2c055-2237-83fc-bcc4-7bf23e1e3580	\N	\N	\N	\N	done	\N
01a2c055-02ea-72e3-95d4-6cad1ff52769	16	01a2c055-02ea-72e3-95d4-6cad1ff52769	@enqueue	1676	\N	completed	0	[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]	600000	skip	01a2c055-229c-76dc-952f-8d22aeb39983	2026-12-29 05:45:26.507686+00	2026-12-29 05:45:34.882569+00	\N	2026-12-29 05:45:36.527716+00			f	1	t	job	saga.order	shop	database	0	c8026c08-bd32-8f70-a841-55ac6f576554	1	\N	\N	retry	64	86400000	0	0	0	01a2c055-2237-83fc-bcc4-7bf23e1e3580	\N	\N	\N	\N	done	\N
01a2c055-02a9-7cc3-b3cf-da58e638d28d	14	01a2c055-02a9-7cc3-b3cf-da58e638d28d	@enqueue	15590	\N	completed	0	[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]	600000	skip	01a2c055-229c-76da-a6b5-4b9ae735646b	2026-12-29 05:45:26.455666+00	2026-12-29 05:45:34.882569+00	\N	2026-12-29 05:45:36.627507+00			f	1	t	job	saga.order	shop	database	0	c9b16260-9736-8a7a-a86b-85a9c1de42de	1	\N	\N	retry	64	86400000	0	0	0	01a2c055-2237-83fc-bcc4-7bf23e1e3580	\N	\N	\N	\N	done	\N
01a2c055-0312-733d-ac3c-3e550957adc6	17	01a2c055-0312-733d-ac3c-3e550957adc6	@enqueue	9097	\N	completed	0	[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]	600000	skip	01a2c055-229c-76dd-9a07-1764323e907e	2026-12-29 05:45:26.548093+00	2026-12-29 05:45:34.882569+00	\N	2026-12-29 05:45:36.689893+00			f	1	t	job	saga.order	shop	database	0	7bc0fbd9-98b7-8311-aa60-29e1f76720ce	1	\N	\N	retry	64	86400000	0	0	0	01a2c055-2237-83fc-bcc4-7bf23e1e3580	\N	\N	\N	\N	done	\N
01a2c055-0368-7c75-bfe3-2e56a8fe2c22	20	01a2c055-0368-7c75-bfe3-2e56a8fe2c22	@enqueue	15309	\N	completed	0	[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]	600000	skip	01a2c055-229c-76e0-9974-518ef109c008	2026-12-29 05:45:26.633764+00	2026-12-29 05:45:34.882569+00	\N	2026-12-29 05:45:36.821515+00			f	1	t	job	saga.order	shop	database	0	6f811b41-0fa1-8097-a2a2-8a21c4eda4c1	1	\N	\N	retry	64	86400000	0	0	0	01a2c055-2237-83fc-bcc4-7bf23e1e3580	\N	\N	\N	\N	done	\N
01a2c055-0bf2-70de-8b37-eadded8b047f	22	01a2c055-0bf2-70df-afbd-b9700a3d82b9	@enqueue	7429	\N	failed	1	[1000,5000,30000,120000,600000]	600000	skip	01a2c055-26c3-71e2-aa9c-35afa17cbcea	2026-12-29 05:45:28.817581+00	2026-12-29 05:45:35.68793+00	\N	2026-12-29 05:45:35.836538+00	broken		f	1	f	job	add	shop	database	0	\N	\N	\N	\N	fail	2	86400000	0	0	0	01a2c055-2237-83fc-bcc4-7bf23e1e3580	\N	\N	\N	\N	fail:broken	\N
01a2c056-dc6a-76e9-8c56-1cd5fe09cab2	89	01a2c056-d629-7766-9138-3b5bafe9a9a5	sagas	2283	\N	pending	0	[1000,5000,30000,120000,600000]	30000	halt	\N	2026-12-29 06:47:26.201237+00	\N	\N	\N			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c055-032e-73c0-9458-669bca61cd91	18	01a2c055-032e-73c0-9458-669bca61cd91	@enqueue	477	\N	completed	0	[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]	600000	skip	01a2c055-229c-76de-bf37-98acd14f3c0e	2026-12-29 05:45:26.575412+00	2026-12-29 05:45:34.882569+00	\N	2026-12-29 05:45:36.704986+00			f	1	t	job	saga.order	shop	database	0	c0c728de-fdea-86f2-b2ba-8a40e4d7b242	1	\N	\N	retry	64	86400000	0	0	0	01a2c055-2237-83fc-bcc4-7bf23e1e3580	\N	\N	\N	\N	done	\N
01a2c055-0286-7510-898c-45bc9e590ef0	13	01a2c055-0286-7510-898c-45bc9e590ef0	@enqueue	500	\N	completed	0	[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]	600000	skip	01a2c055-229c-76d9-8c6a-c2a7ee97ed50	2026-12-29 05:45:26.411802+00	2026-12-29 05:45:34.882569+00	\N	2026-12-29 05:45:36.778801+00			f	1	t	job	saga.order	shop	database	0	5ee93cf9-35f5-80be-8c3d-897d8786bc14	1	\N	\N	retry	64	86400000	0	0	0	01a2c055-2237-83fc-bcc4-7bf23e1e3580	\N	\N	\N	\N	done	\N
01a2c055-2a8e-734a-95af-d95cb0ad1beb	27	01a2c055-2a8e-734a-95af-d95cb0ad1beb	@enqueue	14353	\N	completed	0	[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]	600000	skip	01a2c055-2ab6-769e-a360-3d627475d84e	2026-12-29 05:45:36.66026+00	2026-12-29 05:45:36.722554+00	\N	2026-12-29 05:45:37.271961+00			f	1	t	job	saga.order	shop	database	0	90eb7403-4c26-8b56-a99c-27329e9d49ad	1	\N	\N	retry	64	86400000	0	0	0	01a2c055-2237-83fc-bcc4-7bf23e1e3580	\N	\N	\N	\N	done	\N
01a2c055-29e8-7ada-9dd4-d1e00108eb8d	26	01a2c055-29e8-7ada-9dd4-d1e00108eb8d	@enqueue	2137	\N	completed	0	[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]	600000	skip	01a2c055-2ab6-769d-b572-4a72e8d7d189	2026-12-29 05:45:36.578894+00	2026-12-29 05:45:36.722554+00	\N	2026-12-29 05:45:37.405627+00			f	1	t	job	saga.order	shop	database	0	962f2d28-4464-823d-aa02-cd20c5e813b3	1	\N	\N	retry	64	86400000	0	0	0	01a2c055-2237-83fc-bcc4-7bf23e1e3580	\N	\N	\N	\N	done	\N
01a2c055-2a81-7a6f-bbd4-4263abb1a379	28	01a2c055-2a81-7a6f-bbd4-4263abb1a379	@enqueue	10596	\N	completed	0	[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]	600000	skip	01a2c055-2b1e-75ce-83ed-b4ae51b1d50d	2026-12-29 05:45:36.698295+00	2026-12-29 05:45:36.800142+00	\N	2026-12-29 05:45:37.813968+00			f	1	t	job	saga.order	shop	database	0	e3576e86-a4d1-8990-af02-92b253b182db	1	\N	\N	retry	64	86400000	0	0	0	01a2c055-2237-83fc-bcc4-7bf23e1e3580	\N	\N	\N	\N	done	\N
01a2c055-2e89-7b20-892d-f0fd00840a67	29	01a2c055-2e89-7b20-892d-f0fd00840a67	@enqueue	15425	\N	completed	0	[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]	600000	skip	01a2c055-2f0b-7473-a1ff-d9ef2662efd1	2026-12-29 05:45:37.723984+00	2026-12-29 05:45:37.816257+00	\N	2026-12-29 05:45:38.186987+00			f	1	t	job	saga.order	shop	database	0	6f811b41-0fa1-8097-a2a2-8a21c4eda4c1	1	\N	\N	retry	64	86400000	0	0	0	01a2c055-2237-83fc-bcc4-7bf23e1e3580	\N	\N	\N	\N	done	\N
01a2c055-4f75-7632-85fa-9368cb32c4f6	22	01a2c055-0bf2-70df-afbd-b9700a3d82b9	@enqueue	7429	\N	completed	0	[1000,5000,30000,120000,600000]	600000	skip	01a2c055-6176-7574-8e07-47edb6f2cfde	2026-12-29 05:45:46.073581+00	2026-12-29 05:45:50.883584+00	\N	2026-12-29 05:45:51.339583+00			f	2	t	job	add	shop	database	0	\N	\N	\N	\N	fail	2	86400000	0	0	0	01a2c055-6135-87ca-be50-8b3622ffa5c7	\N	\N	\N	\N	done	\N
01a2c055-3f19-73de-bb2d-ca39f9c5fd21	30	01a2c055-3f19-73de-bb2d-ca39f9c5fd21	@enqueue	11029	\N	completed	0	[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]	600000	skip	01a2c055-6176-7572-be83-f64cfc084cd4	2026-12-29 05:45:41.913529+00	2026-12-29 05:45:50.883584+00	\N	2026-12-29 05:45:51.800892+00			f	1	t	job	saga.order	shop	database	0	c0c728de-fdea-86f2-b2ba-8a40e4d7b242	1	\N	\N	retry	64	86400000	0	0	0	01a2c055-6135-87ca-be50-8b3622ffa5c7	\N	\N	\N	\N	done	\N
01a2c055-662f-74af-bdcc-7b63afa3e298	33	01a2c055-662f-74af-bdcc-7b63afa3e298	@enqueue	10324	\N	pending	0	[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]	600000	skip	\N	2026-12-29 05:47:51.982692+00	\N	\N	\N			f	1	t	job	saga.order	shop	database	0	\N	\N	\N	\N	retry	64	86400000	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c055-4ae9-7d7a-8799-f02ca05633be	31	01a2c055-4ae9-7d7a-8799-f02ca05633be	@enqueue	10614	\N	completed	0	[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]	600000	skip	01a2c055-6176-7573-8709-258505ce7f89	2026-12-29 05:45:45.032379+00	2026-12-29 05:45:50.883584+00	\N	2026-12-29 05:45:52.044739+00			f	1	t	job	saga.order	shop	database	0	ade3fb92-8fde-84e6-9f65-38ea736cf818	1	\N	\N	retry	64	86400000	0	0	0	01a2c055-6135-87ca-be50-8b3622ffa5c7	\N	\N	\N	\N	done	\N
01a2c055-7550-79f3-ac7f-aa6ef2d539b9	34	01a2c055-7550-79f3-ac7f-aa6ef2d539b9	@enqueue	938	\N	pending	0	[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]	600000	skip	\N	2026-12-29 05:45:55.849576+00	\N	\N	\N			f	1	t	job	saga.order	shop	database	0	c8026c08-bd32-8f70-a841-55ac6f576554	1	\N	\N	retry	64	86400000	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c055-80ca-7d08-b884-287e55f12ba0	35	01a2c055-80ca-7d08-b884-287e55f12ba0	@enqueue	13892	\N	pending	0	[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]	600000	skip	\N	2026-12-29 05:45:58.77579+00	\N	\N	\N			f	1	t	job	saga.order	shop	database	0	c3ebaaee-b1c3-823f-9e71-f714eb194cfb	1	\N	\N	retry	64	86400000	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c055-99d9-7508-834f-b1aac86b588b	38	01a2c055-91ea-7161-93d6-021725459ab7	sagas	8538	\N	pending	0	[1000,5000,30000,120000,600000]	30000	halt	\N	2026-12-29 06:46:03.206648+00	\N	\N	\N			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c055-ae5d-7724-b2d6-a695bd5bafaa	41	01a2c055-a7c8-7004-9252-984bc6e3b8d0	sagas	2750	\N	completed	0	[1000,5000,30000,120000,600000]	30000	halt	01a2c055-b739-77d9-8e00-0df084e70d31	2026-12-29 05:46:11.775704+00	\N	\N	2026-12-29 05:46:12.889856+00			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c055-bf89-729e-bc3a-414c7b828f90	45	01a2c055-b7ee-72a6-8ca3-912f613733a9	sagas	7866	\N	pending	0	[1000,5000,30000,120000,600000]	30000	halt	\N	2026-12-29 06:46:13.032529+00	\N	\N	\N			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c055-d5ea-740c-94f2-d7631cd9532a	49	01a2c055-cdf6-72b3-a3d8-c34f26752d01	sagas	1625	\N	pending	0	[1000,5000,30000,120000,600000]	30000	halt	\N	2026-12-29 06:46:18.590914+00	\N	\N	\N			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c056-ecb0-7565-8d77-bf666ded431a	92	01a2c056-e7bd-7592-b117-f99af9129ecd	sagas	7450	\N	completed	0	[1000,5000,30000,120000,600000]	30000	halt	01a2c056-f3e8-7556-b74c-c8d1bc993f1f	2026-12-29 05:47:33.668253+00	\N	\N	2026-12-29 05:47:33.897147+00			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c055-efc9-7533-b008-7a869b5bbb46	52	01a2c055-e6c4-7247-af30-16ebb24ae398	sagas	13620	\N	completed	0	[1000,5000,30000,120000,600000]	30000	halt	01a2c055-fc6a-7370-b24c-287f25955df7	2026-12-29 05:46:27.943233+00	\N	\N	2026-12-29 05:46:30.649495+00			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c056-1a16-73f3-978f-e0eaa46cb861	57	01a2c056-10b5-758b-aa59-72be6ab79561	sagas	10583	\N	pending	0	[1000,5000,30000,120000,600000]	30000	halt	\N	2026-12-29 06:46:35.719603+00	\N	\N	\N			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-7481-7160-be15-32cec1854636	111	01a2c057-6fcd-76c3-b8ad-cd8efb7b186d	sagas	13793	\N	pending	0	[1000,5000,30000,120000,600000]	30000	halt	\N	2026-12-29 06:48:05.494332+00	\N	\N	\N			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c056-35da-777a-b66b-d649a79e8736	60	01a2c056-2bc2-740e-92bd-955448dd509d	sagas	9825	\N	completed	0	[1000,5000,30000,120000,600000]	30000	halt	01a2c056-4509-7759-99f5-c5687a395170	2026-12-29 05:46:45.640861+00	\N	\N	2026-12-29 05:46:49.281171+00			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c056-6845-759d-8be3-2ab5d94acb9a	67	01a2c056-6076-7150-8460-2a4f54730aa2	sagas	7435	\N	pending	0	[1000,5000,30000,120000,600000]	30000	halt	\N	2026-12-29 06:46:56.07746+00	\N	\N	\N			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e001-746a-9670-7f976db340c4	136	01a2c057-ddf0-7034-95af-f1c2af9acff0	failing	10076	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-df3d-704c-a1a2-8a8ac8cd72b5	2026-12-29 05:48:36.236198+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c056-813d-7691-a2fe-780120371ec9	70	01a2c056-7880-7454-b03b-2d5d476906d1	sagas	14373	\N	completed	0	[1000,5000,30000,120000,600000]	30000	halt	01a2c056-8ab4-72a5-90e0-9c87aef81df1	2026-12-29 05:47:05.229474+00	\N	\N	2026-12-29 05:47:07.001066+00			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c056-90e5-765f-a5c8-16351659754d	74	01a2c056-8b60-737b-8cb4-499deedf1abc	sagas	1221	\N	pending	0	[1000,5000,30000,120000,600000]	30000	halt	\N	2026-12-29 06:47:07.068753+00	\N	\N	\N			f	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e001-746b-a0f1-fd38ecacc00d	137	01a2c057-ddf0-7524-8df9-ac6e7c5c07c7	failing	12509	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-df59-72bc-a0b4-904ace97532b	2026-12-29 05:48:36.236242+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e00f-77c8-b634-9bc87f603665	138	01a2c057-ddf0-7cae-8e04-b1bed88d6b0e	failing	13293	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-df59-72bd-abed-fd9d4ee41194	2026-12-29 05:48:36.236279+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e00f-77c9-9a35-5f0168a810a5	139	01a2c057-ddf0-7357-8f28-b9be147e3816	failing	3409	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-df8d-7147-929d-9bcf9bce8756	2026-12-29 05:48:36.236353+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e049-7627-99ed-9f22a6e835b9	140	01a2c057-ddf0-7a57-9336-a7a37b6bbaa7	failing	8788	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-df8d-7148-87e1-91cb9263064d	2026-12-29 05:48:36.2911+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e049-7628-b8e6-f33bcf8fdb2a	141	01a2c057-ddf0-72e3-8cd6-0a20a9125e5f	failing	14679	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-df8d-7149-84dc-e74341ff15a7	2026-12-29 05:48:36.291431+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e072-72c4-aecb-43cd86184a95	142	01a2c057-ddf0-7517-a917-40efa3293743	failing	1634	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-dfab-7663-81af-6e8e577cb3ae	2026-12-29 05:48:36.322122+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e0c6-760a-8f0f-e88e386bc821	143	01a2c057-ddf0-7660-b701-6ccb6aac8b54	failing	10595	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e001-746c-a512-02ee6a589290	2026-12-29 05:48:36.425508+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e161-7763-afa7-2623f61da345	151	01a2c057-ddf0-71ac-bf51-76bb10973179	failing	7280	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e0c6-760b-8b42-5ea594a73aa6	2026-12-29 05:48:36.634106+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e161-7764-be68-d544c0fd27b7	152	01a2c057-ddf0-74fe-b266-6b7abdb05455	failing	5335	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e0d9-741b-a69f-ed6512b4ba6a	2026-12-29 05:48:36.636338+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e1b5-7251-8f98-b967d6faee62	153	01a2c057-ddf0-7acb-b8f7-67fd135ac452	failing	309	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e0d9-741c-8048-60a0ad2bbed0	2026-12-29 05:48:36.636418+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e1bf-76d0-9414-fa9320663130	154	01a2c057-ddf0-7544-972c-01577b4795f3	failing	14718	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e0f8-74f3-8d7f-babe0b1ac3cd	2026-12-29 05:48:36.636451+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e1ea-734e-b847-051bef01a19a	155	01a2c057-ddf0-77d1-a51f-40020086ceb6	failing	7989	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e11a-719c-b859-15c6cf8ea3b5	2026-12-29 05:48:36.696198+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e1ea-734f-8561-662cac31adbc	156	01a2c057-ddf0-7809-b096-a264ce4b5c8a	failing	2043	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e11a-719d-9ba1-1ca40842cf95	2026-12-29 05:48:36.696495+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e1fc-7560-a2cf-106bc4ddd32f	157	01a2c057-ddf0-706c-938c-d1084bfde0a3	failing	15958	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e13e-72ca-b1c6-da4724d9662f	2026-12-29 05:48:36.696533+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e1fc-7561-b9e1-c5cca0e5334b	158	01a2c057-ddf0-789e-bc0e-ba09287c6cb4	failing	10981	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e13e-72cb-912a-accbfac4fbfa	2026-12-29 05:48:36.696563+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e250-76c6-adf3-98af68e607eb	159	01a2c057-ddf0-714e-ac75-cc0e9753ae01	failing	8561	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e161-7765-9262-6c805919c65f	2026-12-29 05:48:36.831721+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e250-76c7-9185-514954993a9d	160	01a2c057-ddf0-7d78-accb-99bef87a8cac	failing	579	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e161-7766-ab0f-a4ee87882003	2026-12-29 05:48:36.832052+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e250-76c8-90a8-8f4cfe787250	161	01a2c057-ddf0-72c0-a71b-5d8c8334c80d	failing	7606	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e1b5-7252-be84-be6bfccf6e82	2026-12-29 05:48:36.832091+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e250-76c9-ae03-f3e5946ef96e	162	01a2c057-ddf0-720f-8062-10b115c0af20	failing	10134	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e1bf-76d1-b722-6379852c0e3c	2026-12-29 05:48:36.832122+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e250-76ca-86a2-44d2634bc096	163	01a2c057-ddf0-7bb4-8d6c-f4fa83ca2ca6	failing	11560	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e1ea-7350-ac20-2e7f494b40bf	2026-12-29 05:48:36.83215+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e27c-70f7-98da-5f03da81ed55	164	01a2c057-de0d-712c-b598-4eb6525eea08	failing	10288	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e1ea-7351-af50-d3e3249706e8	2026-12-29 05:48:36.832176+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e27c-70f8-b6b7-5148e853a5f2	165	01a2c057-de0d-750f-8d14-a5734cead782	failing	6951	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e1fc-7562-87be-738d9653eddd	2026-12-29 05:48:36.832201+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e2ad-73a4-8587-3e695b301455	166	01a2c057-de0d-7bde-86f8-fbe9fa5f33bb	failing	10272	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e1fc-7563-b96c-a9afcdd9c517	2026-12-29 05:48:36.948887+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e2c4-716f-b5af-9964c85430ef	167	01a2c057-de0d-7fa4-be15-9dedd8696c52	failing	14521	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e250-76cb-8558-197265354b09	2026-12-29 05:48:36.949161+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e2c4-7170-9a3e-bdba462cf0cf	168	01a2c057-de0d-721c-bab8-e392f4d43f80	failing	2120	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e250-76cc-9a30-1209e64d4eca	2026-12-29 05:48:36.9492+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e322-740a-a54c-e909b54df797	169	01a2c057-de0d-72b1-b8b4-f2b316e6a12d	failing	2099	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e250-76cd-8adc-c6064ed1f565	2026-12-29 05:48:37.070515+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e322-740b-8214-87c1fb8a987f	170	01a2c057-de0d-7087-94a4-a2b73b8324e1	failing	984	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e250-76ce-943b-193ad5c3445b	2026-12-29 05:48:37.070786+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e322-740c-bb15-2a7731643c90	171	01a2c057-de0d-724c-92b6-0b77d5447eaf	failing	4206	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e250-76cf-b56a-e46f55a18479	2026-12-29 05:48:37.070842+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e33a-74bd-bfab-c4a002a9fc6b	172	01a2c057-de0e-7430-923a-224420940ce9	failing	7136	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e27c-70f9-9836-2b388bf355b7	2026-12-29 05:48:37.072827+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e33a-74be-b484-f502cb320ef1	173	01a2c057-de0e-7cc0-9ef9-f2781f6a9022	failing	13779	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e27c-70fa-882b-0ea86eb1bfa1	2026-12-29 05:48:37.072901+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e34a-75db-8f89-dd81d2ccbbac	174	01a2c057-de0e-7167-b101-49e3e279733b	failing	4773	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e2ad-73a5-aaa9-aafb8012c755	2026-12-29 05:48:37.07293+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e385-7096-b6bd-75ed6dda0b0e	175	01a2c057-de0e-74ed-82ff-04b9f43629a2	failing	8049	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e2c4-7171-aa5b-bdaf4e99d338	2026-12-29 05:48:37.151742+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e3b6-7181-88e3-b0c5f7662b82	176	01a2c057-de0e-7609-8017-921f903f516a	failing	12281	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e2c4-7172-8b76-3c96a5caf206	2026-12-29 05:48:37.152035+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e3b6-7182-ad6a-117958abdcc9	177	01a2c057-de0e-77bc-b0a1-f1d7ee96c1ec	failing	145	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e322-740d-bc19-47a46d67840b	2026-12-29 05:48:37.152074+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e3b6-7183-8cba-ea0e31ff5095	178	01a2c057-de0e-7b5d-87b3-8784a4ac84d4	failing	11130	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e322-740e-98a8-5b6cf9a6416c	2026-12-29 05:48:37.152104+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e3cd-74d1-a2dc-c3ae82b729d4	179	01a2c057-de0e-7ed4-9a19-093d16f02868	failing	2472	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e322-740f-afdd-49e2f2ecd54b	2026-12-29 05:48:37.152132+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e3f5-7243-ac67-6021d17d057b	180	01a2c057-de0e-7d12-91e5-618618b4ef50	failing	14694	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e33a-74bf-a444-c37158512bb1	2026-12-29 05:48:37.24216+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e3f5-7244-bc90-82b621ffc4d9	181	01a2c057-de0e-7ecc-8c58-e53e0dbff2c7	failing	11351	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e33a-74c0-abf1-5cce33bbdba2	2026-12-29 05:48:37.24243+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e40e-725c-b0c6-c1a628f53bc3	182	01a2c057-de0e-79c0-ab6c-9b1726057558	failing	15927	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e34a-75dc-8f96-1fadf45ca9e8	2026-12-29 05:48:37.242467+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e40e-725d-b879-9e627f89e1fd	183	01a2c057-de0e-713a-ad45-a985f383c3ad	failing	14724	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e385-7097-80a5-26cfcd189de1	2026-12-29 05:48:37.242499+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e419-76cd-9e6b-b33249e8ba55	184	01a2c057-de0e-7c9b-9911-e1f574229df8	failing	14232	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e3b6-7184-8b72-7ff75fc183be	2026-12-29 05:48:37.242527+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c057-e419-76ce-8f94-dfa3c246d19b	185	01a2c057-de0e-7cb5-9c69-fd4623f06c89	failing	11063	\N	pending	1	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	01a2c057-e3b6-7185-b00a-99a166696a72	2026-12-29 05:48:37.242553+00	\N	\N	\N	http_500	127.0.0.1:39209 answered 500. Ask the owner of the endpoint if this repeats.	t	1	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c058-13bd-761d-928b-0a28e835539c	194	01a2c058-13bd-761e-8ba7-3fba5daef2be	@enqueue	11742	\N	dispatched	0	[1000,5000,30000,120000,600000]	600000	skip	01a2c058-1831-75fa-aa38-173bb77f50d9	2026-12-29 05:48:47.419101+00	2026-12-29 05:48:48.662139+00	2026-12-29 05:58:48.662139+00	\N			f	1	t	job	ship	running	database	0	\N	\N	\N	\N	fail	2	86400000	1	0	0	01a2c058-1789-773e-b99b-8761d79f5065	\N	\N	\N	\N	\N	\N
01a2c058-1f6c-7917-8001-5c1710bcf107	119	01900000-0000-7000-8000-000000000018	search	5560	\N	pending	0	[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]	30000	halt	\N	2026-12-29 05:48:50.372312+00	\N	\N	\N			f	2	t	publish	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	\N	0	0	0	\N	\N	\N	\N	\N	\N	\N
01a2c058-21ff-7625-ad13-54c896633692	23	01a2c055-0e9c-7391-b9d4-7dfab0fe4cae	@enqueue	5087	\N	pending	0	[1000,5000,30000,120000,600000]	600000	skip	\N	2026-12-29 05:48:51.030179+00	\N	\N	\N			f	2	t	job	add	shop	database	0	\N	\N	\N	\N	fail	2	86400000	0	0	0	\N	\N	\N	\N	\N	\N	\N
\.


--
-- Data for Name: outbox_events; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.outbox_events (seq, xid, id, aggregate_type, aggregate_id, aggregate_version, type, payload, payload_bytes, content_type, headers, slot, available_at, created_at, routed_at) FROM stdin;
5	1793	01a2c054-b643-7348-8939-6ea2cf6b204d	\N	\N	\N	unknown		\N	application/json	\N	6871	\N	2026-12-29 05:45:06.991661+00	\N
2	1790	01900000-0000-7000-8000-000000000001	order	1	\N	order.placed	{"customer":"Zoë 東京","total":12345678901234567890}	\N	application/json	{"trace":"a b"}	10373	\N	2026-12-29 05:45:05.316608+00	2026-12-29 05:45:08.210496+00
3	1791	01900000-0000-7000-8000-000000000002	order	2	\N	order.placed	<order/>	\N	application/xml	\N	5749	\N	2026-12-29 05:45:05.928898+00	2026-12-29 05:45:08.210535+00
4	1792	01900000-0000-7000-8000-000000000003	order	3	\N	order.placed	\N	\\x000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f202122232425262728292a2b2c2d2e2f303132333435363738393a3b3c3d3e3f404142434445464748494a4b4c4d4e4f505152535455565758595a5b5c5d5e5f606162636465666768696a6b6c6d6e6f707172737475767778797a7b7c7d7e7f808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9fa0a1a2a3a4a5a6a7a8a9aaabacadaeafb0b1b2b3b4b5b6b7b8b9babbbcbdbebfc0c1c2c3c4c5c6c7c8c9cacbcccdcecfd0d1d2d3d4d5d6d7d8d9dadbdcdddedfe0e1e2e3e4e5e6e7e8e9eaebecedeeeff0f1f2f3f4f5f6f7f8f9fafbfcfdfeff	application/octet-stream	\N	11345	\N	2026-12-29 05:45:06.392533+00	2026-12-29 05:45:08.210541+00
6	1800	01a2c054-c10b-77b6-88d4-536b07b3f5ae	\N	\N	\N	ship	"done"	\N	application/json	\N	6007	\N	2026-12-29 05:45:09.66188+00	2026-12-29 05:45:09.621877+00
7	1807	01a2c054-ca45-709e-84c2-180e48fe352f	\N	\N	\N	ship	"crashed"	\N	application/json	\N	1974	\N	2026-12-29 05:45:12.054374+00	2026-12-29 05:45:11.961545+00
8	1817	01a2c054-d55b-73bf-bcea-99bd31ad3ef7	\N	\N	\N	ship	"failing"	\N	application/json	\N	1917	\N	2026-12-29 05:45:14.879018+00	2026-12-29 05:45:14.809599+00
9	1818	01a2c054-d89d-722c-ac21-2be2ecd70140	\N	\N	\N	ship	"failing"	\N	application/json	\N	13854	\N	2026-12-29 05:45:15.70324+00	2026-12-29 05:45:15.666365+00
10	1829	01a2c054-e761-7437-a9dc-d0202467f859	\N	\N	\N	ship	"cancelled"	\N	application/json	\N	15395	\N	2026-12-29 05:45:19.486644+00	2026-12-29 05:45:19.431408+00
11	1831	01a2c054-ee99-732f-bcc6-54a70c20bf37	\N	\N	\N	ship	"waiting"	\N	application/json	\N	5553	\N	2026-12-29 05:45:21.33755+00	2026-12-29 05:45:21.292107+00
12	1834	01a2c055-01fa-7992-938d-1598c83bde9d	\N	\N	\N	saga.order	{"id":"985c8762-2d8b-8d01-a689-4c278a5f2ee9"}	\N	application/json	\N	7051	\N	2026-12-29 05:45:26.33118+00	2026-12-29 05:45:26.331118+00
13	1834	01a2c055-0286-7510-898c-45bc9e590ef0	\N	\N	\N	saga.order	{"id":"5ee93cf9-35f5-80be-8c3d-897d8786bc14"}	\N	application/json	\N	500	\N	2026-12-29 05:45:26.41184+00	2026-12-29 05:45:26.411802+00
14	1834	01a2c055-02a9-7cc3-b3cf-da58e638d28d	\N	\N	\N	saga.order	{"id":"c9b16260-9736-8a7a-a86b-85a9c1de42de"}	\N	application/json	\N	15590	\N	2026-12-29 05:45:26.455694+00	2026-12-29 05:45:26.455666+00
15	1834	01a2c055-02cd-71c9-aa82-36e9a7bab4df	\N	\N	\N	saga.order	{"id":"1ef10ca5-67a9-8e23-8a52-2a3174b6660b"}	\N	application/json	\N	4438	\N	2026-12-29 05:45:26.478981+00	2026-12-29 05:45:26.478961+00
16	1834	01a2c055-02ea-72e3-95d4-6cad1ff52769	\N	\N	\N	saga.order	{"id":"c8026c08-bd32-8f70-a841-55ac6f576554"}	\N	application/json	\N	1676	\N	2026-12-29 05:45:26.507705+00	2026-12-29 05:45:26.507686+00
17	1834	01a2c055-0312-733d-ac3c-3e550957adc6	\N	\N	\N	saga.order	{"id":"7bc0fbd9-98b7-8311-aa60-29e1f76720ce"}	\N	application/json	\N	9097	\N	2026-12-29 05:45:26.548113+00	2026-12-29 05:45:26.548093+00
18	1834	01a2c055-032e-73c0-9458-669bca61cd91	\N	\N	\N	saga.order	{"id":"c0c728de-fdea-86f2-b2ba-8a40e4d7b242"}	\N	application/json	\N	477	\N	2026-12-29 05:45:26.575444+00	2026-12-29 05:45:26.575412+00
19	1834	01a2c055-0340-7e76-80ed-5f717482d6c9	\N	\N	\N	saga.order	{"id":"16dbbf4e-c903-8ae3-ae87-59ae2e842bd6"}	\N	application/json	\N	2072	\N	2026-12-29 05:45:26.604816+00	2026-12-29 05:45:26.604797+00
20	1834	01a2c055-0368-7c75-bfe3-2e56a8fe2c22	\N	\N	\N	saga.order	{"id":"6f811b41-0fa1-8097-a2a2-8a21c4eda4c1"}	\N	application/json	\N	15309	\N	2026-12-29 05:45:26.633783+00	2026-12-29 05:45:26.633764+00
21	1835	01a2c055-0931-7696-8f8f-0c389a7677e1	\N	\N	\N	add	{"numbers": [1, 2]}	\N	application/json	\N	15846	\N	2026-12-29 05:45:28.117123+00	2026-12-29 05:45:28.103376+00
22	1836	01a2c055-0bf2-70df-afbd-b9700a3d82b9	\N	\N	\N	add	{"numbers": [3, 4], "needs_repair": true}	\N	application/json	\N	7429	\N	2026-12-29 05:45:28.824833+00	2026-12-29 05:45:28.817581+00
23	1837	01a2c055-0e9c-7391-b9d4-7dfab0fe4cae	\N	\N	\N	add	{"numbers": [5, 6], "needs_repair": true}	\N	application/json	\N	5087	\N	2026-12-29 05:45:29.511729+00	2026-12-29 05:45:29.500333+00
26	1890	01a2c055-29e8-7ada-9dd4-d1e00108eb8d	\N	\N	\N	saga.order	{"id":"962f2d28-4464-823d-aa02-cd20c5e813b3"}	\N	application/json	\N	2137	\N	2026-12-29 05:45:36.57896+00	2026-12-29 05:45:36.578894+00
27	1890	01a2c055-2a8e-734a-95af-d95cb0ad1beb	\N	\N	\N	saga.order	{"id":"90eb7403-4c26-8b56-a99c-27329e9d49ad"}	\N	application/json	\N	14353	\N	2026-12-29 05:45:36.660304+00	2026-12-29 05:45:36.66026+00
28	1903	01a2c055-2a81-7a6f-bbd4-4263abb1a379	\N	\N	\N	saga.order	{"id":"e3576e86-a4d1-8990-af02-92b253b182db"}	\N	application/json	\N	10596	\N	2026-12-29 05:45:36.698352+00	2026-12-29 05:45:36.698295+00
29	1932	01a2c055-2e89-7b20-892d-f0fd00840a67	\N	\N	\N	saga.order	{"id":"6f811b41-0fa1-8097-a2a2-8a21c4eda4c1"}	\N	application/json	\N	15425	\N	2026-12-29 05:45:37.724041+00	2026-12-29 05:45:37.723984+00
30	1941	01a2c055-3f19-73de-bb2d-ca39f9c5fd21	\N	\N	\N	saga.order	{"id":"c0c728de-fdea-86f2-b2ba-8a40e4d7b242"}	\N	application/json	\N	11029	\N	2026-12-29 05:45:41.913586+00	2026-12-29 05:45:41.913529+00
31	1942	01a2c055-4ae9-7d7a-8799-f02ca05633be	\N	\N	\N	saga.order	{"id":"ade3fb92-8fde-84e6-9f65-38ea736cf818"}	\N	application/json	\N	10614	\N	2026-12-29 05:45:45.032488+00	2026-12-29 05:45:45.032379+00
33	1958	01a2c055-662f-74af-bdcc-7b63afa3e298	\N	\N	\N	saga.order	{"id":"ade3fb92-8fde-84e6-9f65-38ea736cf818","timer":5}	\N	application/json	\N	10324	\N	2026-12-29 05:45:51.982757+00	2026-12-29 05:45:51.982692+00
34	1963	01a2c055-7550-79f3-ac7f-aa6ef2d539b9	\N	\N	\N	saga.order	{"id":"c8026c08-bd32-8f70-a841-55ac6f576554"}	\N	application/json	\N	938	\N	2026-12-29 05:45:55.849654+00	2026-12-29 05:45:55.849576+00
24	1892	01a2c055-2a1b-7e25-a11a-4f5b098d774a	\N	\N	\N	hotel.book	{}	\N	application/json	{"saga-id":"c0c728de-fdea-86f2-b2ba-8a40e4d7b242","saga-step":"hotel","saga-command-id":"13f9dcb1-e706-810c-8b59-90370ba567cf","saga-round":"0","saga-reply-type":"saga.order.reply"}	5487	\N	2026-12-29 05:45:36.540642+00	2026-12-29 05:46:03.078077+00
25	1894	01a2c055-2a04-7fc1-9733-90f9b3e27180	\N	\N	\N	hotel.book	{}	\N	application/json	{"saga-id":"7bc0fbd9-98b7-8311-aa60-29e1f76720ce","saga-step":"hotel","saga-command-id":"0d01dd8f-ca45-8838-ba2c-594185ae18ef","saga-round":"0","saga-reply-type":"saga.order.reply"}	16011	\N	2026-12-29 05:45:36.52195+00	2026-12-29 05:46:03.07815+00
32	1955	01a2c055-655b-7779-b612-f6e357b4fb53	\N	\N	\N	hotel.cancel	{}	\N	application/json	{"saga-id":"c0c728de-fdea-86f2-b2ba-8a40e4d7b242","saga-step":"hotel","saga-command-id":"0e30c984-ec36-8925-aa5f-d0eac4eb2f36","saga-round":"0","saga-reply-type":"saga.order.reply"}	14394	\N	2026-12-29 05:45:51.712079+00	2026-12-29 05:46:03.078161+00
35	1964	01a2c055-80ca-7d08-b884-287e55f12ba0	\N	\N	\N	saga.order	{"id":"c3ebaaee-b1c3-823f-9e71-f714eb194cfb"}	\N	application/json	\N	13892	\N	2026-12-29 05:45:58.775845+00	2026-12-29 05:45:58.77579+00
36	1981	01a2c055-8c4f-7246-aa3a-020660c6ed0a	\N	\N	\N	trip.planned	{"trip": "needs_decision"}	\N	application/json	\N	10621	\N	2026-12-29 05:46:01.782326+00	2026-12-29 05:46:03.169916+00
37	1983	01a2c055-91ea-7160-bd36-23710a17f51a	\N	\N	\N	hotel.book	{"trip":"needs_decision"}	\N	application/json	{"saga-command-id":"9909056f-2984-8368-96cc-1cc405e961fc","saga-id":"01a2c055-91b8-72be-b565-4149922b68b9","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}	7383	\N	2026-12-29 05:46:03.120042+00	2026-12-29 05:46:05.238591+00
38	1983	01a2c055-91ea-7161-93d6-021725459ab7	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2c055-91b8-72be-b565-4149922b68b9","saga-timer-generation":"1"}	8538	2026-12-29 06:46:03.093481+00	2026-12-29 05:46:03.157652+00	2026-12-29 05:46:05.238649+00
39	1992	01a2c055-a1d3-7500-8b9e-3ef7884a1b2e	\N	\N	\N	saga.trip.reply	{}	\N	application/json	{"saga-answer":"ok","saga-command-id":"9909056f-2984-8368-96cc-1cc405e961fc","saga-id":"01a2c055-91b8-72be-b565-4149922b68b9"}	5658	\N	2026-12-29 05:46:07.208467+00	2026-12-29 05:46:08.755628+00
40	1994	01a2c055-a7c8-7003-b299-ce1fa5370192	\N	\N	\N	card.charge	{"trip":"needs_decision","hotel_reply":{}}	\N	application/json	{"saga-command-id":"2ad8727b-876b-831c-ae07-f55a179701c7","saga-id":"01a2c055-91b8-72be-b565-4149922b68b9","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"card"}	6451	\N	2026-12-29 05:46:08.722209+00	2026-12-29 05:46:10.437106+00
41	1994	01a2c055-a7c8-7004-9252-984bc6e3b8d0	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2c055-91b8-72be-b565-4149922b68b9","saga-timer-generation":"2"}	2750	2026-12-29 05:46:11.686405+00	2026-12-29 05:46:08.725102+00	2026-12-29 05:46:10.43714+00
42	2002	01a2c055-b134-7650-beaf-a7f21542926c	\N	\N	\N	trip.planned	{"trip": "running"}	\N	application/json	\N	1716	\N	2026-12-29 05:46:11.234678+00	2026-12-29 05:46:12.905426+00
44	2011	01a2c055-b7ee-72a5-a753-aad3ba675508	\N	\N	\N	hotel.book	{"trip":"running"}	\N	application/json	{"saga-command-id":"e4db66a7-93ff-829d-aac2-b0d5faf49dfe","saga-id":"01a2c055-b7d7-7410-ac51-3df0b2f05c29","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}	5768	\N	2026-12-29 05:46:12.846365+00	2026-12-29 05:46:14.900573+00
43	2010	01a2c055-b788-70fd-b05e-6c9a980eb0ff	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2c055-91b8-72be-b565-4149922b68b9","saga-timer-generation":"2","saga-timer-requeued":"true"}	8458	\N	2026-12-29 05:46:12.774191+00	2026-12-29 05:46:15.017937+00
45	2011	01a2c055-b7ee-72a6-8ca3-912f613733a9	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2c055-b7d7-7410-ac51-3df0b2f05c29","saga-timer-generation":"1"}	7866	2026-12-29 06:46:12.829426+00	2026-12-29 05:46:12.846614+00	2026-12-29 05:46:14.900636+00
46	2018	01a2c055-c01a-72f4-9c18-b23f79fdfcb6	\N	\N	\N	saga.trip.stuck	{}	\N	application/json	{"saga-code":"pivot_unknown","saga-id":"01a2c055-91b8-72be-b565-4149922b68b9"}	5164	\N	2026-12-29 05:46:14.947046+00	2026-12-29 05:46:18.440848+00
47	2022	01a2c055-c700-76c8-a489-9e93d67acf33	\N	\N	\N	trip.planned	{"trip": "waiting"}	\N	application/json	\N	7489	\N	2026-12-29 05:46:16.788249+00	2026-12-29 05:46:18.577783+00
48	2024	01a2c055-cdf6-72b2-be0c-b9b97a3a3e01	\N	\N	\N	hotel.book	{"trip":"waiting"}	\N	application/json	{"saga-command-id":"f69128f5-6752-817e-9e31-902bf138b8d9","saga-id":"01a2c055-cdc7-74fe-9435-490d0f503cd9","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}	1521	\N	2026-12-29 05:46:18.51387+00	2026-12-29 05:46:20.584015+00
49	2024	01a2c055-cdf6-72b3-a3d8-c34f26752d01	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2c055-cdc7-74fe-9435-490d0f503cd9","saga-timer-generation":"1"}	1625	2026-12-29 06:46:18.461257+00	2026-12-29 05:46:18.547782+00	2026-12-29 05:46:20.584065+00
50	2033	01a2c055-ddb3-73da-a0d0-7b3a06b35eb7	\N	\N	\N	saga.trip.reply	{}	\N	application/json	{"saga-answer":"ok","saga-command-id":"f69128f5-6752-817e-9e31-902bf138b8d9","saga-id":"01a2c055-cdc7-74fe-9435-490d0f503cd9"}	16298	\N	2026-12-29 05:46:22.537091+00	2026-12-29 05:46:24.946598+00
51	2035	01a2c055-e6c4-7246-9534-c93f90bd3bf2	\N	\N	\N	card.charge	{"trip":"waiting","hotel_reply":{}}	\N	application/json	{"saga-command-id":"96dbc52b-a131-8f94-83ff-3e44bc1c1cb6","saga-id":"01a2c055-cdc7-74fe-9435-490d0f503cd9","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"card"}	8392	\N	2026-12-29 05:46:24.850389+00	2026-12-29 05:46:27.259775+00
52	2035	01a2c055-e6c4-7247-af30-16ebb24ae398	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2c055-cdc7-74fe-9435-490d0f503cd9","saga-timer-generation":"2"}	13620	2026-12-29 05:46:27.797592+00	2026-12-29 05:46:24.897914+00	2026-12-29 05:46:27.259839+00
103	2226	01a2c057-1e89-7041-bf7b-8610738d6e43	\N	\N	\N	trip.planned	{"trip": "cancelled"}	\N	application/json	\N	5452	\N	2026-12-29 05:47:44.735277+00	2026-12-29 05:47:46.689091+00
120	2328	01a2c057-d779-7c4a-bf63-35b89bcc781e	\N	\N	\N	down.x	1	\N	application/json	\N	6436	\N	2026-12-29 05:48:31.993618+00	\N
137	2339	01a2c057-ddf0-7524-8df9-ac6e7c5c07c7	\N	\N	\N	failing.x	1	\N	application/json	\N	12509	\N	2026-12-29 05:48:33.648381+00	\N
138	2339	01a2c057-ddf0-7cae-8e04-b1bed88d6b0e	\N	\N	\N	failing.x	1	\N	application/json	\N	13293	\N	2026-12-29 05:48:33.648413+00	\N
139	2339	01a2c057-ddf0-7357-8f28-b9be147e3816	\N	\N	\N	failing.x	1	\N	application/json	\N	3409	\N	2026-12-29 05:48:33.648435+00	\N
140	2339	01a2c057-ddf0-7a57-9336-a7a37b6bbaa7	\N	\N	\N	failing.x	1	\N	application/json	\N	8788	\N	2026-12-29 05:48:33.648457+00	\N
141	2339	01a2c057-ddf0-72e3-8cd6-0a20a9125e5f	\N	\N	\N	failing.x	1	\N	application/json	\N	14679	\N	2026-12-29 05:48:33.648479+00	\N
142	2339	01a2c057-ddf0-7517-a917-40efa3293743	\N	\N	\N	failing.x	1	\N	application/json	\N	1634	\N	2026-12-29 05:48:33.648505+00	\N
143	2339	01a2c057-ddf0-7660-b701-6ccb6aac8b54	\N	\N	\N	failing.x	1	\N	application/json	\N	10595	\N	2026-12-29 05:48:33.648527+00	\N
144	2339	01a2c057-ddf0-7c15-804f-f38ba06afcdc	\N	\N	\N	failing.x	1	\N	application/json	\N	1513	\N	2026-12-29 05:48:33.648549+00	\N
145	2339	01a2c057-ddf0-76ec-a94e-b514580ea3e7	\N	\N	\N	failing.x	1	\N	application/json	\N	7004	\N	2026-12-29 05:48:33.64857+00	\N
146	2339	01a2c057-ddf0-7f8a-9e00-b983c8f039ba	\N	\N	\N	failing.x	1	\N	application/json	\N	14008	\N	2026-12-29 05:48:33.648592+00	\N
147	2339	01a2c057-ddf0-7420-9ce4-496a9e88f667	\N	\N	\N	failing.x	1	\N	application/json	\N	11302	\N	2026-12-29 05:48:33.648614+00	\N
148	2339	01a2c057-ddf0-764e-a045-ebff26448c28	\N	\N	\N	failing.x	1	\N	application/json	\N	14770	\N	2026-12-29 05:48:33.648636+00	\N
149	2339	01a2c057-ddf0-72e3-a61a-6ba374e0e79f	\N	\N	\N	failing.x	1	\N	application/json	\N	3804	\N	2026-12-29 05:48:33.648657+00	\N
150	2339	01a2c057-ddf0-7ccd-9fc9-79f1935e844f	\N	\N	\N	failing.x	1	\N	application/json	\N	6061	\N	2026-12-29 05:48:33.648679+00	\N
151	2339	01a2c057-ddf0-71ac-bf51-76bb10973179	\N	\N	\N	failing.x	1	\N	application/json	\N	7280	\N	2026-12-29 05:48:33.648701+00	\N
152	2339	01a2c057-ddf0-74fe-b266-6b7abdb05455	\N	\N	\N	failing.x	1	\N	application/json	\N	5335	\N	2026-12-29 05:48:33.648722+00	\N
53	2043	01a2c055-f443-7453-af45-799b96e7bf1b	\N	\N	\N	saga.trip.reply	{}	\N	application/json	{"saga-answer":"ok","saga-command-id":"96dbc52b-a131-8f94-83ff-3e44bc1c1cb6","saga-id":"01a2c055-cdc7-74fe-9435-490d0f503cd9"}	12217	\N	2026-12-29 05:46:28.337556+00	2026-12-29 05:46:30.668437+00
54	2045	01a2c055-fcca-702d-a80b-9b3b1dd305cc	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2c055-cdc7-74fe-9435-490d0f503cd9","saga-timer-generation":"2","saga-timer-requeued":"true"}	7393	\N	2026-12-29 05:46:30.501762+00	2026-12-29 05:46:32.757397+00
55	2056	01a2c056-08ec-75ff-8312-5a375700d71a	\N	\N	\N	trip.planned	{"trip": "completed"}	\N	application/json	\N	1081	\N	2026-12-29 05:46:33.69778+00	2026-12-29 05:46:35.64086+00
56	2058	01a2c056-10b5-758a-8ff0-b22b74dd74f6	\N	\N	\N	hotel.book	{"trip":"completed"}	\N	application/json	{"saga-command-id":"1ca1e4dc-9b3c-8c92-95dc-8c1c111678bc","saga-id":"01a2c056-1085-7447-9d17-0a48d2109a5b","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}	4723	\N	2026-12-29 05:46:35.57475+00	2026-12-29 05:46:38.090859+00
57	2058	01a2c056-10b5-758b-aa59-72be6ab79561	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2c056-1085-7447-9d17-0a48d2109a5b","saga-timer-generation":"1"}	10583	2026-12-29 06:46:35.537412+00	2026-12-29 05:46:35.602396+00	2026-12-29 05:46:38.090907+00
58	2066	01a2c056-22f5-72c3-b11d-42f05464a037	\N	\N	\N	saga.trip.reply	{}	\N	application/json	{"saga-answer":"ok","saga-command-id":"1ca1e4dc-9b3c-8c92-95dc-8c1c111678bc","saga-id":"01a2c056-1085-7447-9d17-0a48d2109a5b"}	9851	\N	2026-12-29 05:46:40.273451+00	2026-12-29 05:46:42.63692+00
59	2068	01a2c056-2bc2-740d-876a-cf79428c3e03	\N	\N	\N	card.charge	{"trip":"completed","hotel_reply":{}}	\N	application/json	{"saga-command-id":"1288a1d6-4c48-8072-9b09-3178cc647039","saga-id":"01a2c056-1085-7447-9d17-0a48d2109a5b","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"card"}	16235	\N	2026-12-29 05:46:42.507528+00	2026-12-29 05:46:45.22302+00
60	2068	01a2c056-2bc2-740e-92bd-955448dd509d	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2c056-1085-7447-9d17-0a48d2109a5b","saga-timer-generation":"2"}	9825	2026-12-29 05:46:45.429637+00	2026-12-29 05:46:42.592666+00	2026-12-29 05:46:45.223063+00
61	2076	01a2c056-3d4d-739b-85e7-39e0d062f7d2	\N	\N	\N	saga.trip.reply	{}	\N	application/json	{"saga-answer":"ok","saga-command-id":"1288a1d6-4c48-8072-9b09-3178cc647039","saga-id":"01a2c056-1085-7447-9d17-0a48d2109a5b"}	9208	\N	2026-12-29 05:46:47.051222+00	2026-12-29 05:46:49.326324+00
62	2078	01a2c056-458d-7334-864f-8b674fb59087	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2c056-1085-7447-9d17-0a48d2109a5b","saga-timer-generation":"2","saga-timer-requeued":"true"}	14021	\N	2026-12-29 05:46:49.150475+00	2026-12-29 05:46:51.41209+00
63	2089	01a2c056-53d5-763b-bf91-526bd153d480	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2c056-1085-7447-9d17-0a48d2109a5b","saga-timer-generation":"3"}	14113	\N	2026-12-29 05:46:52.770318+00	2026-12-29 05:46:55.994953+00
64	2090	01a2c056-56c6-70ed-907a-a741b9253ca7	\N	\N	\N	trip.planned	{"trip": "compensating"}	\N	application/json	\N	558	\N	2026-12-29 05:46:53.632811+00	2026-12-29 05:46:56.02042+00
67	2093	01a2c056-6076-7150-8460-2a4f54730aa2	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2c056-6046-73a2-a1b7-d4036ee3cd57","saga-timer-generation":"1"}	7435	2026-12-29 06:46:55.956433+00	2026-12-29 05:46:55.996255+00	2026-12-29 05:46:58.093748+00
65	2092	01a2c056-5fe0-74aa-a49d-4093dde711ea	\N	\N	\N	saga.trip.completed	{"trip":"completed","hotel_reply":{},"card_reply":{}}	\N	application/json	{"saga-id":"01a2c056-1085-7447-9d17-0a48d2109a5b"}	15101	\N	2026-12-29 05:46:55.858837+00	2026-12-29 05:46:58.099101+00
66	2093	01a2c056-6076-714f-9bfc-b2efa80814fb	\N	\N	\N	hotel.book	{"trip":"compensating"}	\N	application/json	{"saga-command-id":"b2800d6d-b02f-8ae8-921c-82fa6f9b6c08","saga-id":"01a2c056-6046-73a2-a1b7-d4036ee3cd57","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}	14578	\N	2026-12-29 05:46:55.995816+00	2026-12-29 05:46:58.099153+00
68	2103	01a2c056-711b-7354-b7b2-6fc549947e26	\N	\N	\N	saga.trip.reply	{}	\N	application/json	{"saga-answer":"ok","saga-command-id":"b2800d6d-b02f-8ae8-921c-82fa6f9b6c08","saga-id":"01a2c056-6046-73a2-a1b7-d4036ee3cd57"}	5584	\N	2026-12-29 05:47:00.280145+00	2026-12-29 05:47:02.230831+00
69	2105	01a2c056-7880-7453-9201-3996d4138a69	\N	\N	\N	card.charge	{"trip":"compensating","hotel_reply":{}}	\N	application/json	{"saga-command-id":"dd1619b1-41aa-81db-80b8-595a6c378142","saga-id":"01a2c056-6046-73a2-a1b7-d4036ee3cd57","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"card"}	1856	\N	2026-12-29 05:47:02.145503+00	2026-12-29 05:47:04.451256+00
117	2298	696cdfe9-bdd9-8582-b4d2-0e3a611c7eec	\N	\N	\N	search.changed	"marked 3"	\N	application/json	\N	8836	\N	2026-12-29 05:48:22.99657+00	\N
121	2333	01a2c057-da8c-7d03-b846-3f1205c46ede	\N	\N	\N	throttled.x	1	\N	application/json	\N	3104	\N	2026-12-29 05:48:32.780667+00	\N
153	2339	01a2c057-ddf0-7acb-b8f7-67fd135ac452	\N	\N	\N	failing.x	1	\N	application/json	\N	309	\N	2026-12-29 05:48:33.648744+00	\N
154	2339	01a2c057-ddf0-7544-972c-01577b4795f3	\N	\N	\N	failing.x	1	\N	application/json	\N	14718	\N	2026-12-29 05:48:33.648771+00	\N
155	2339	01a2c057-ddf0-77d1-a51f-40020086ceb6	\N	\N	\N	failing.x	1	\N	application/json	\N	7989	\N	2026-12-29 05:48:33.648793+00	\N
156	2339	01a2c057-ddf0-7809-b096-a264ce4b5c8a	\N	\N	\N	failing.x	1	\N	application/json	\N	2043	\N	2026-12-29 05:48:33.648815+00	\N
157	2339	01a2c057-ddf0-706c-938c-d1084bfde0a3	\N	\N	\N	failing.x	1	\N	application/json	\N	15958	\N	2026-12-29 05:48:33.64885+00	\N
158	2339	01a2c057-ddf0-789e-bc0e-ba09287c6cb4	\N	\N	\N	failing.x	1	\N	application/json	\N	10981	\N	2026-12-29 05:48:33.648874+00	\N
159	2339	01a2c057-ddf0-714e-ac75-cc0e9753ae01	\N	\N	\N	failing.x	1	\N	application/json	\N	8561	\N	2026-12-29 05:48:33.648895+00	\N
160	2339	01a2c057-ddf0-7d78-accb-99bef87a8cac	\N	\N	\N	failing.x	1	\N	application/json	\N	579	\N	2026-12-29 05:48:33.648923+00	\N
161	2339	01a2c057-ddf0-72c0-a71b-5d8c8334c80d	\N	\N	\N	failing.x	1	\N	application/json	\N	7606	\N	2026-12-29 05:48:33.648946+00	\N
162	2339	01a2c057-ddf0-720f-8062-10b115c0af20	\N	\N	\N	failing.x	1	\N	application/json	\N	10134	\N	2026-12-29 05:48:33.648968+00	\N
70	2105	01a2c056-7880-7454-b03b-2d5d476906d1	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2c056-6046-73a2-a1b7-d4036ee3cd57","saga-timer-generation":"2"}	14373	2026-12-29 05:47:05.107033+00	2026-12-29 05:47:02.181009+00	2026-12-29 05:47:04.451311+00
71	2113	01a2c056-8603-7018-8642-a33f3dc97061	\N	\N	\N	saga.trip.reply	{}	\N	application/json	{"saga-answer":"refused","saga-command-id":"dd1619b1-41aa-81db-80b8-595a6c378142","saga-id":"01a2c056-6046-73a2-a1b7-d4036ee3cd57"}	5420	\N	2026-12-29 05:47:05.653584+00	2026-12-29 05:47:07.000193+00
73	2116	01a2c056-8b60-737a-b28a-0e0a4e0204ef	\N	\N	\N	hotel.cancel	{"trip":"compensating","hotel_reply":{}}	\N	application/json	{"saga-command-id":"0d60f43e-4a1b-86f8-ab2d-783cb3965531","saga-id":"01a2c056-6046-73a2-a1b7-d4036ee3cd57","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}	7569	\N	2026-12-29 05:47:06.976848+00	2026-12-29 05:47:08.485367+00
74	2116	01a2c056-8b60-737b-8cb4-499deedf1abc	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2c056-6046-73a2-a1b7-d4036ee3cd57","saga-timer-generation":"3"}	1221	2026-12-29 06:47:06.962256+00	2026-12-29 05:47:06.977085+00	2026-12-29 05:47:08.485435+00
72	2115	01a2c056-8b0e-73be-b0fc-0cd797ec1ad9	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2c056-6046-73a2-a1b7-d4036ee3cd57","saga-timer-generation":"2","saga-timer-requeued":"true"}	10639	\N	2026-12-29 05:47:06.923832+00	2026-12-29 05:47:08.498378+00
75	2126	01a2c056-93e4-7344-b69e-bf5f404e7096	\N	\N	\N	trip.planned	{"trip": "compensated"}	\N	application/json	\N	13924	\N	2026-12-29 05:47:09.289928+00	2026-12-29 05:47:10.885995+00
76	2128	01a2c056-9a66-77d4-b2c3-b2c7d68a072c	\N	\N	\N	hotel.book	{"trip":"compensated"}	\N	application/json	{"saga-command-id":"c378ab59-0d0d-8550-a740-2eedac1b27fc","saga-id":"01a2c056-9a4b-761c-802b-8b19c0b54338","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}	14000	\N	2026-12-29 05:47:10.82468+00	2026-12-29 05:47:12.307511+00
77	2128	01a2c056-9a66-77d5-875f-56b67daf524b	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2c056-9a4b-761c-802b-8b19c0b54338","saga-timer-generation":"1"}	11481	2026-12-29 06:47:10.814478+00	2026-12-29 05:47:10.851903+00	2026-12-29 05:47:12.307545+00
78	2138	01a2c056-a62f-729b-bccb-93b46a212006	\N	\N	\N	saga.trip.reply	{}	\N	application/json	{"saga-answer":"ok","saga-command-id":"c378ab59-0d0d-8550-a740-2eedac1b27fc","saga-id":"01a2c056-9a4b-761c-802b-8b19c0b54338"}	14319	\N	2026-12-29 05:47:13.880244+00	2026-12-29 05:47:15.236241+00
79	2140	01a2c056-ab5d-720f-ade6-f334807c3df2	\N	\N	\N	card.charge	{"trip":"compensated","hotel_reply":{}}	\N	application/json	{"saga-command-id":"b5b4b843-2215-822a-bed7-91e8bdf4ec48","saga-id":"01a2c056-9a4b-761c-802b-8b19c0b54338","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"card"}	15898	\N	2026-12-29 05:47:15.168446+00	2026-12-29 05:47:16.88375+00
80	2140	01a2c056-ab5d-7210-a4b2-cca619afc0ee	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2c056-9a4b-761c-802b-8b19c0b54338","saga-timer-generation":"2"}	6322	2026-12-29 05:47:18.132758+00	2026-12-29 05:47:15.187681+00	2026-12-29 05:47:16.883784+00
81	2148	01a2c056-b5a9-752b-9e22-1eaf8ffcae4c	\N	\N	\N	saga.trip.reply	{}	\N	application/json	{"saga-answer":"refused","saga-command-id":"b5b4b843-2215-822a-bed7-91e8bdf4ec48","saga-id":"01a2c056-9a4b-761c-802b-8b19c0b54338"}	8196	\N	2026-12-29 05:47:17.811949+00	2026-12-29 05:47:19.274053+00
83	2151	01a2c056-bb44-7369-ac32-60c57c4a5b53	\N	\N	\N	hotel.cancel	{"trip":"compensated","hotel_reply":{}}	\N	application/json	{"saga-command-id":"5372f842-fb6c-8f76-a186-40fc6759eb11","saga-id":"01a2c056-9a4b-761c-802b-8b19c0b54338","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}	9683	\N	2026-12-29 05:47:19.236777+00	2026-12-29 05:47:20.776753+00
84	2151	01a2c056-bb44-736a-ba45-231083fa8229	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2c056-9a4b-761c-802b-8b19c0b54338","saga-timer-generation":"3"}	6760	2026-12-29 06:47:19.203598+00	2026-12-29 05:47:19.237017+00	2026-12-29 05:47:20.776794+00
82	2150	01a2c056-bae1-71e1-9fa8-67919d844a69	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2c056-9a4b-761c-802b-8b19c0b54338","saga-timer-generation":"2","saga-timer-requeued":"true"}	8836	\N	2026-12-29 05:47:19.143946+00	2026-12-29 05:47:20.784637+00
102	2225	01a2c057-1cbb-7382-9e16-678178283e8b	\N	\N	\N	saga.trip.abandoned	{"trip":"abandoned"}	\N	application/json	{"saga-id":"01a2c057-1029-73cc-94fa-1ef7641f9e2e"}	9396	\N	2026-12-29 05:47:44.198553+00	2026-12-29 05:47:46.574273+00
118	2317	01900000-0000-7000-8000-000000000013	\N	\N	\N	search.refused		\N	application/json	\N	1587	\N	2026-12-29 05:48:29.058214+00	\N
122	2339	01a2c057-ddd0-75fc-81a4-2a3b4579cf87	\N	\N	\N	failing.x	1	\N	application/json	\N	3382	\N	2026-12-29 05:48:33.616692+00	\N
123	2339	01a2c057-ddf0-7ac1-bd22-dfc75cb70e22	\N	\N	\N	failing.x	1	\N	application/json	\N	16134	\N	2026-12-29 05:48:33.648013+00	\N
124	2339	01a2c057-ddf0-779d-980f-211b4bc431eb	\N	\N	\N	failing.x	1	\N	application/json	\N	2621	\N	2026-12-29 05:48:33.648077+00	\N
125	2339	01a2c057-ddf0-7146-8437-cdb799168fbc	\N	\N	\N	failing.x	1	\N	application/json	\N	4904	\N	2026-12-29 05:48:33.648107+00	\N
126	2339	01a2c057-ddf0-77ee-9741-049377feddaf	\N	\N	\N	failing.x	1	\N	application/json	\N	240	\N	2026-12-29 05:48:33.648132+00	\N
127	2339	01a2c057-ddf0-746d-8758-242ac280d07b	\N	\N	\N	failing.x	1	\N	application/json	\N	16110	\N	2026-12-29 05:48:33.648156+00	\N
128	2339	01a2c057-ddf0-74b7-8385-c70ca3c4ed2f	\N	\N	\N	failing.x	1	\N	application/json	\N	6527	\N	2026-12-29 05:48:33.648179+00	\N
129	2339	01a2c057-ddf0-70ed-98c9-d842e34cf8db	\N	\N	\N	failing.x	1	\N	application/json	\N	14569	\N	2026-12-29 05:48:33.648201+00	\N
130	2339	01a2c057-ddf0-78ab-b1d2-a580fdd51430	\N	\N	\N	failing.x	1	\N	application/json	\N	1202	\N	2026-12-29 05:48:33.648227+00	\N
131	2339	01a2c057-ddf0-7326-88d9-7a615e4e3add	\N	\N	\N	failing.x	1	\N	application/json	\N	10219	\N	2026-12-29 05:48:33.64825+00	\N
132	2339	01a2c057-ddf0-7ec7-8176-cff097ee5c7c	\N	\N	\N	failing.x	1	\N	application/json	\N	6871	\N	2026-12-29 05:48:33.648271+00	\N
133	2339	01a2c057-ddf0-733b-9a72-3416c4216d1b	\N	\N	\N	failing.x	1	\N	application/json	\N	15340	\N	2026-12-29 05:48:33.648293+00	\N
134	2339	01a2c057-ddf0-7bbf-b4f9-5f095c16ed84	\N	\N	\N	failing.x	1	\N	application/json	\N	5552	\N	2026-12-29 05:48:33.648316+00	\N
135	2339	01a2c057-ddf0-754c-ac44-4564588bc223	\N	\N	\N	failing.x	1	\N	application/json	\N	2733	\N	2026-12-29 05:48:33.648337+00	\N
136	2339	01a2c057-ddf0-7034-95af-f1c2af9acff0	\N	\N	\N	failing.x	1	\N	application/json	\N	10076	\N	2026-12-29 05:48:33.648359+00	\N
85	2162	01a2c056-c411-76b7-b958-ab9e5bdeb385	\N	\N	\N	saga.trip.reply	{}	\N	application/json	{"saga-answer":"ok","saga-command-id":"5372f842-fb6c-8f76-a186-40fc6759eb11","saga-id":"01a2c056-9a4b-761c-802b-8b19c0b54338"}	5494	\N	2026-12-29 05:47:21.51092+00	2026-12-29 05:47:22.880752+00
86	2164	01a2c056-c942-7792-a696-3d7b3d883c3c	\N	\N	\N	saga.trip.compensated	{"trip":"compensated","hotel_reply":{}}	\N	application/json	{"saga-code":"refused","saga-id":"01a2c056-9a4b-761c-802b-8b19c0b54338"}	15257	\N	2026-12-29 05:47:22.822236+00	2026-12-29 05:47:24.249015+00
87	2172	01a2c056-d11b-7073-af0e-f952c4c97cc7	\N	\N	\N	trip.planned	{"trip": "undo_failed"}	\N	application/json	\N	1514	\N	2026-12-29 05:47:24.915565+00	2026-12-29 05:47:26.181104+00
88	2174	01a2c056-d629-7765-9901-ce08a78b909e	\N	\N	\N	hotel.book	{"trip":"undo_failed"}	\N	application/json	{"saga-command-id":"76d184e2-c00b-8bf0-94c7-973f58185c69","saga-id":"01a2c056-d601-7257-be2d-f47ed64fb9e0","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}	5955	\N	2026-12-29 05:47:26.130564+00	2026-12-29 05:47:27.798997+00
89	2174	01a2c056-d629-7766-9138-3b5bafe9a9a5	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2c056-d601-7257-be2d-f47ed64fb9e0","saga-timer-generation":"1"}	2283	2026-12-29 06:47:26.097426+00	2026-12-29 05:47:26.161818+00	2026-12-29 05:47:27.799031+00
90	2182	01a2c056-e331-74d5-a5f1-f373f8f2b3d5	\N	\N	\N	saga.trip.reply	{}	\N	application/json	{"saga-answer":"ok","saga-command-id":"76d184e2-c00b-8bf0-94c7-973f58185c69","saga-id":"01a2c056-d601-7257-be2d-f47ed64fb9e0"}	8827	\N	2026-12-29 05:47:29.463798+00	2026-12-29 05:47:30.664516+00
91	2184	01a2c056-e7bd-7591-9635-6dbd4ae5699d	\N	\N	\N	card.charge	{"trip":"undo_failed","hotel_reply":{}}	\N	application/json	{"saga-command-id":"1254d3f0-35f3-8f75-a8f7-4323eb261217","saga-id":"01a2c056-d601-7257-be2d-f47ed64fb9e0","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"card"}	8452	\N	2026-12-29 05:47:30.626496+00	2026-12-29 05:47:31.940673+00
92	2184	01a2c056-e7bd-7592-b117-f99af9129ecd	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2c056-d601-7257-be2d-f47ed64fb9e0","saga-timer-generation":"2"}	7450	2026-12-29 05:47:33.583828+00	2026-12-29 05:47:30.660995+00	2026-12-29 05:47:31.940706+00
93	2192	01a2c056-efae-759d-9344-313d6ca70a0e	\N	\N	\N	saga.trip.reply	{}	\N	application/json	{"saga-answer":"refused","saga-command-id":"1254d3f0-35f3-8f75-a8f7-4323eb261217","saga-id":"01a2c056-d601-7257-be2d-f47ed64fb9e0"}	11454	\N	2026-12-29 05:47:32.675866+00	2026-12-29 05:47:33.879019+00
96	2195	01a2c056-f471-713f-afaa-7fc285e6d53e	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2c056-d601-7257-be2d-f47ed64fb9e0","saga-timer-generation":"3"}	6870	2026-12-29 06:47:33.858399+00	2026-12-29 05:47:33.874018+00	2026-12-29 05:47:35.364657+00
94	2194	01a2c056-f425-773a-b36f-75b1173601f7	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2c056-d601-7257-be2d-f47ed64fb9e0","saga-timer-generation":"2","saga-timer-requeued":"true"}	11097	\N	2026-12-29 05:47:33.801009+00	2026-12-29 05:47:35.365363+00
95	2195	01a2c056-f471-713e-b9b5-367089e662ed	\N	\N	\N	hotel.cancel	{"trip":"undo_failed","hotel_reply":{}}	\N	application/json	{"saga-command-id":"c17c20b5-bdd2-862d-ac30-6b805dd66ae9","saga-id":"01a2c056-d601-7257-be2d-f47ed64fb9e0","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}	10805	\N	2026-12-29 05:47:33.873785+00	2026-12-29 05:47:35.365392+00
97	2205	01a2c056-fd9d-7471-8143-34b0eb551a88	\N	\N	\N	saga.trip.reply	{}	\N	application/json	{"saga-answer":"refused","saga-command-id":"c17c20b5-bdd2-862d-ac30-6b805dd66ae9","saga-id":"01a2c056-d601-7257-be2d-f47ed64fb9e0"}	14593	\N	2026-12-29 05:47:36.244325+00	2026-12-29 05:47:37.683836+00
98	2207	01a2c057-0319-748d-a09d-42383a4d1324	\N	\N	\N	saga.trip.stuck	{}	\N	application/json	{"saga-code":"undo_failed","saga-id":"01a2c056-d601-7257-be2d-f47ed64fb9e0"}	13242	\N	2026-12-29 05:47:37.626909+00	2026-12-29 05:47:39.039062+00
99	2215	01a2c057-0afc-748c-a8d5-d2d424cb1ccf	\N	\N	\N	trip.planned	{"trip": "abandoned"}	\N	application/json	\N	15077	\N	2026-12-29 05:47:39.753145+00	2026-12-29 05:47:41.080354+00
100	2217	01a2c057-1056-7369-93f7-3ed938060d73	\N	\N	\N	hotel.book	{"trip":"abandoned"}	\N	application/json	{"saga-command-id":"c42ba296-9997-8b8d-9cc8-6a140da5492d","saga-id":"01a2c057-1029-73cc-94fa-1ef7641f9e2e","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}	6929	\N	2026-12-29 05:47:41.015799+00	2026-12-29 05:47:42.720368+00
101	2217	01a2c057-1056-736a-9f1e-982a875e956f	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2c057-1029-73cc-94fa-1ef7641f9e2e","saga-timer-generation":"1"}	15680	2026-12-29 06:47:40.995732+00	2026-12-29 05:47:41.046928+00	2026-12-29 05:47:42.720402+00
104	2229	01a2c057-2635-7553-be7b-98f1d1f5ff3f	\N	\N	\N	hotel.book	{"trip":"cancelled"}	\N	application/json	{"saga-command-id":"9727ac19-e5bc-8602-b9b5-7a75d436fcbc","saga-id":"01a2c057-25fe-7696-90d8-628398958475","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}	13115	\N	2026-12-29 05:47:46.61928+00	2026-12-29 05:47:48.303111+00
105	2229	01a2c057-2635-7554-be09-17ec42d36a6c	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2c057-25fe-7696-90d8-628398958475","saga-timer-generation":"1"}	5946	2026-12-29 06:47:46.573507+00	2026-12-29 05:47:46.661028+00	2026-12-29 05:47:48.303145+00
106	2237	01a2c057-332d-7199-8d29-e92045b04537	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2c057-25fe-7696-90d8-628398958475","saga-timer-generation":"2"}	11840	\N	2026-12-29 05:47:49.93693+00	2026-12-29 05:47:51.255388+00
119	2323	01900000-0000-7000-8000-000000000018	\N	\N	\N	search.retried	retried	\N	application/json	\N	5560	\N	2026-12-29 05:48:30.496084+00	\N
107	2245	01a2c057-40fb-7064-9e8e-8e07f42ac6ef	\N	\N	\N	saga.trip.reply	{}	\N	application/json	{"saga-answer":"refused","saga-command-id":"9727ac19-e5bc-8602-b9b5-7a75d436fcbc","saga-id":"01a2c057-25fe-7696-90d8-628398958475"}	9939	\N	2026-12-29 05:47:53.488626+00	2026-12-29 05:47:55.339045+00
108	2247	01a2c057-4815-737f-a6dc-8aafbc4be460	\N	\N	\N	saga.trip.cancelled	{"trip":"cancelled"}	\N	application/json	{"saga-code":"cancelled","saga-id":"01a2c057-25fe-7696-90d8-628398958475"}	6246	\N	2026-12-29 05:47:55.287181+00	2026-12-29 05:47:56.762162+00
109	2259	01a2c057-6772-72ea-b76c-d5993be63870	\N	\N	\N	trip.planned	{"trip": "needs_version"}	\N	application/json	\N	14465	\N	2026-12-29 05:48:03.431253+00	2026-12-29 05:48:05.545267+00
110	2261	01a2c057-6fcd-76c2-8f20-c683cc7acd1c	\N	\N	\N	hotel.book	{"trip":"needs_version"}	\N	application/json	{"saga-command-id":"6afa75b5-5ad3-800b-a375-46758368e839","saga-id":"01a2c057-6fa1-75e2-ba33-c54dfb94f3de","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}	2282	\N	2026-12-29 05:48:05.459893+00	2026-12-29 05:48:06.721885+00
111	2261	01a2c057-6fcd-76c3-b8ad-cd8efb7b186d	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2c057-6fa1-75e2-ba33-c54dfb94f3de","saga-timer-generation":"1"}	13793	2026-12-29 06:48:05.4196+00	2026-12-29 05:48:05.506187+00	2026-12-29 05:48:06.721931+00
112	2269	01a2c057-7957-752b-a9db-9c826cb88ad6	\N	\N	\N	saga.trip.reply	{}	\N	application/json	{"saga-answer":"ok","saga-command-id":"6afa75b5-5ad3-800b-a375-46758368e839","saga-id":"01a2c057-6fa1-75e2-ba33-c54dfb94f3de"}	10257	\N	2026-12-29 05:48:07.910295+00	2026-12-29 05:48:09.064549+00
114	2271	01a2c057-7db5-76bd-b3f0-2c6331b13c2b	\N	\N	\N	saga.trip.timer	{}	\N	application/json	{"saga-id":"01a2c057-6fa1-75e2-ba33-c54dfb94f3de","saga-timer-generation":"2"}	8212	2026-12-29 05:48:38.989451+00	2026-12-29 05:48:09.020647+00	2026-12-29 05:48:10.789001+00
113	2271	01a2c057-7db5-76bc-aea8-94d1fe2fdd7b	\N	\N	\N	saga.trip.stuck	{}	\N	application/json	{"saga-code":"unknown_version","saga-id":"01a2c057-6fa1-75e2-ba33-c54dfb94f3de"}	13248	\N	2026-12-29 05:48:09.01782+00	2026-12-29 05:48:10.795298+00
115	2292	81b08e88-fdb7-4bc1-81a7-b59a82d224a5	\N	\N	\N	search.changed	"triggered 3"	\N	application/json	\N	6828	\N	2026-12-29 05:48:20.847414+00	\N
116	2297	7157a3b0-2922-8f62-b6e0-247862ad606a	\N	\N	\N	search.changed	"deleted 3"	\N	application/json	\N	832	\N	2026-12-29 05:48:22.918227+00	\N
163	2339	01a2c057-ddf0-7bb4-8d6c-f4fa83ca2ca6	\N	\N	\N	failing.x	1	\N	application/json	\N	11560	\N	2026-12-29 05:48:33.64899+00	\N
164	2339	01a2c057-de0d-712c-b598-4eb6525eea08	\N	\N	\N	failing.x	1	\N	application/json	\N	10288	\N	2026-12-29 05:48:33.677714+00	\N
165	2339	01a2c057-de0d-750f-8d14-a5734cead782	\N	\N	\N	failing.x	1	\N	application/json	\N	6951	\N	2026-12-29 05:48:33.677823+00	\N
166	2339	01a2c057-de0d-7bde-86f8-fbe9fa5f33bb	\N	\N	\N	failing.x	1	\N	application/json	\N	10272	\N	2026-12-29 05:48:33.677879+00	\N
167	2339	01a2c057-de0d-7fa4-be15-9dedd8696c52	\N	\N	\N	failing.x	1	\N	application/json	\N	14521	\N	2026-12-29 05:48:33.677906+00	\N
168	2339	01a2c057-de0d-721c-bab8-e392f4d43f80	\N	\N	\N	failing.x	1	\N	application/json	\N	2120	\N	2026-12-29 05:48:33.67793+00	\N
169	2339	01a2c057-de0d-72b1-b8b4-f2b316e6a12d	\N	\N	\N	failing.x	1	\N	application/json	\N	2099	\N	2026-12-29 05:48:33.677953+00	\N
170	2339	01a2c057-de0d-7087-94a4-a2b73b8324e1	\N	\N	\N	failing.x	1	\N	application/json	\N	984	\N	2026-12-29 05:48:33.677976+00	\N
171	2339	01a2c057-de0d-724c-92b6-0b77d5447eaf	\N	\N	\N	failing.x	1	\N	application/json	\N	4206	\N	2026-12-29 05:48:33.677998+00	\N
172	2339	01a2c057-de0e-7430-923a-224420940ce9	\N	\N	\N	failing.x	1	\N	application/json	\N	7136	\N	2026-12-29 05:48:33.67802+00	\N
173	2339	01a2c057-de0e-7cc0-9ef9-f2781f6a9022	\N	\N	\N	failing.x	1	\N	application/json	\N	13779	\N	2026-12-29 05:48:33.678042+00	\N
174	2339	01a2c057-de0e-7167-b101-49e3e279733b	\N	\N	\N	failing.x	1	\N	application/json	\N	4773	\N	2026-12-29 05:48:33.678064+00	\N
175	2339	01a2c057-de0e-74ed-82ff-04b9f43629a2	\N	\N	\N	failing.x	1	\N	application/json	\N	8049	\N	2026-12-29 05:48:33.678086+00	\N
176	2339	01a2c057-de0e-7609-8017-921f903f516a	\N	\N	\N	failing.x	1	\N	application/json	\N	12281	\N	2026-12-29 05:48:33.678107+00	\N
177	2339	01a2c057-de0e-77bc-b0a1-f1d7ee96c1ec	\N	\N	\N	failing.x	1	\N	application/json	\N	145	\N	2026-12-29 05:48:33.678129+00	\N
178	2339	01a2c057-de0e-7b5d-87b3-8784a4ac84d4	\N	\N	\N	failing.x	1	\N	application/json	\N	11130	\N	2026-12-29 05:48:33.678154+00	\N
179	2339	01a2c057-de0e-7ed4-9a19-093d16f02868	\N	\N	\N	failing.x	1	\N	application/json	\N	2472	\N	2026-12-29 05:48:33.678176+00	\N
180	2339	01a2c057-de0e-7d12-91e5-618618b4ef50	\N	\N	\N	failing.x	1	\N	application/json	\N	14694	\N	2026-12-29 05:48:33.678197+00	\N
181	2339	01a2c057-de0e-7ecc-8c58-e53e0dbff2c7	\N	\N	\N	failing.x	1	\N	application/json	\N	11351	\N	2026-12-29 05:48:33.678219+00	\N
182	2339	01a2c057-de0e-79c0-ab6c-9b1726057558	\N	\N	\N	failing.x	1	\N	application/json	\N	15927	\N	2026-12-29 05:48:33.67824+00	\N
183	2339	01a2c057-de0e-713a-ad45-a985f383c3ad	\N	\N	\N	failing.x	1	\N	application/json	\N	14724	\N	2026-12-29 05:48:33.678262+00	\N
184	2339	01a2c057-de0e-7c9b-9911-e1f574229df8	\N	\N	\N	failing.x	1	\N	application/json	\N	14232	\N	2026-12-29 05:48:33.678284+00	\N
185	2339	01a2c057-de0e-7cb5-9c69-fd4623f06c89	\N	\N	\N	failing.x	1	\N	application/json	\N	11063	\N	2026-12-29 05:48:33.678305+00	\N
186	2370	cb9fed0a-65be-4ca2-b94f-f8756f0c9eec	\N	\N	\N	search.changed	"triggered 4"	\N	application/json	\N	355	\N	2026-12-29 05:48:42.093015+00	\N
187	2372	01a2c058-05cf-7642-a4ee-61122a0aa8b6	product	1	\N	search.changed	direct	\N	application/json	\N	\N	\N	2026-12-29 05:48:43.855233+00	\N
188	2374	01a2c058-0a79-77ac-af35-8d9043a0b3e4	\N	\N	\N	ship	{}	\N	application/json	\N	14816	\N	2026-12-29 05:48:45.093362+00	2026-12-29 05:48:45.093362+00
189	2375	01a2c058-0d2f-71b1-9fc6-f4c8dbe9e047	\N	\N	\N	report.due	{}	\N	application/json	{"postrider-schedule":"leap","postrider-slot":"2026-12-29T05:48:45.724889Z"}	15979	\N	2026-12-29 05:48:45.785379+00	\N
190	2377	01a2c058-0f28-74dd-b903-b967433ce48e	\N	\N	\N	participant.reply	{}	\N	application/json	{"saga-answer":"ok","saga-command-id":"01900000-0000-7000-8000-000000000002","saga-id":"01900000-0000-7000-8000-000000000001"}	12432	\N	2026-12-29 05:48:46.254108+00	\N
191	2378	01a2c058-0f6a-720d-a2df-71d542b0234a	\N	\N	\N	participant.reply	{}	\N	application/json	{"saga-answer":"refused","saga-command-id":"01900000-0000-7000-8000-000000000002","saga-id":"01900000-0000-7000-8000-000000000001"}	14159	\N	2026-12-29 05:48:46.317706+00	\N
192	2379	01a2c058-0f93-7787-b933-797265f06c7c	\N	\N	\N	participant.reply	{}	\N	application/json	{"saga-answer":"ok","saga-command-id":"01900000-0000-7000-8000-000000000002","saga-id":"01900000-0000-7000-8000-000000000001"}	5751	\N	2026-12-29 05:48:46.356253+00	\N
193	2386	01a2c058-1190-7350-8e75-c65d9c8260c2	order	9	\N	order.unread	unread	\N	application/json	\N	12625	\N	2026-12-29 05:48:46.925031+00	\N
194	2387	01a2c058-13bd-761e-8ba7-3fba5daef2be	\N	\N	\N	ship	"running"	\N	application/json	\N	11742	\N	2026-12-29 05:48:47.424238+00	2026-12-29 05:48:47.419101+00
\.


--
-- Data for Name: outbox_excerpts; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.outbox_excerpts (event_seq, route, event_id, failed_at, code, excerpt) FROM stdin;
118	search	01900000-0000-7000-8000-000000000013	2026-12-29 05:48:29.361484+00	http_400	no room
119	search	01900000-0000-7000-8000-000000000018	2026-12-29 05:48:30.701332+00	http_400	no room
\.


--
-- Data for Name: outbox_housekeeping; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.outbox_housekeeping (id, process, name, dead_after_ms, events_ms, keys_ms, receipts_ms, workers_ms, archives, schedules, live_until, recovers_until, fires_until, purger, purges_until) FROM stdin;
5bbc9f0b0e2662e99d0d0bbc04bc99e245e413e504b8d9e25bc7c413c6561259	worker	done	30000	\N	\N	\N	\N	0	93baf737b75f6bd33ac968e4865006f8f1c70ef004c01823f561782bde9052b4	2026-12-29 05:45:11.318772+00	\N	\N		\N
74033317854db37d962dc82b7c586d968a82ce1dccbe7250eebf935b5bd53296	worker	shop	30000	\N	\N	\N	\N	0	93baf737b75f6bd33ac968e4865006f8f1c70ef004c01823f561782bde9052b4	2026-12-29 05:45:52.738443+00	\N	\N		\N
dc2db94af17889a77f74f4fab0e2508d85e1f73fa4a60a3adbad5f1f38990639	worker	crashed	30000	\N	\N	\N	\N	0	93baf737b75f6bd33ac968e4865006f8f1c70ef004c01823f561782bde9052b4	2026-12-29 05:45:58.201822+00	2026-12-29 05:45:58.201822+00	2026-12-29 05:45:58.201822+00	12393206900231029090	2026-12-29 05:45:58.201822+00
f5308228aa1806db0a753e02fed551412e1889f8adf3c9057411c7595e1ecb99	worker	failing	30000	\N	\N	\N	\N	0	93baf737b75f6bd33ac968e4865006f8f1c70ef004c01823f561782bde9052b4	2026-12-29 05:45:17.757723+00	\N	\N		\N
c075246afd0c186dcfbcd2f2000a6bf8c14328d63fed44dee5ee4a7a5a79cf0b	receiver	crm	30000	\N	\N	\N	\N	0	93baf737b75f6bd33ac968e4865006f8f1c70ef004c01823f561782bde9052b4	2026-12-29 05:46:01.138993+00	\N	\N		\N
50cbd27f3d9383c4caa891257578d76416bda440bd2e12b09fb69a66bff9f59d	relay		30000	\N	\N	\N	\N	0	93baf737b75f6bd33ac968e4865006f8f1c70ef004c01823f561782bde9052b4	2026-12-29 05:48:36.187989+00	\N	\N		\N
791cdbd53afcf50f707653b3c8252625f0da4bc49d05cda87fe1f47d5a53d7de	worker	running	30000	\N	\N	\N	\N	0	93baf737b75f6bd33ac968e4865006f8f1c70ef004c01823f561782bde9052b4	2026-12-29 05:49:33.455723+00	2026-12-29 05:49:33.455723+00	2026-12-29 05:49:33.455723+00	8765672903261990284	2026-12-29 05:49:33.455723+00
\.


--
-- Data for Name: outbox_job_failures; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.outbox_job_failures (delivery_id, dispatch_id, attempt, failed_at, code, detail, worker) FROM stdin;
01a2c054-ca45-709d-92cf-b39e65c8a24b	01a2c054-cf82-7156-8b0a-a4aad2550f1c	1	2026-12-29 05:45:17.115912+00	worker_died		01a2c054-cf09-73a6-9bb8-174ba6d6de51
01a2c054-d55b-73be-916d-3613a5bd35fc	01a2c054-dd6b-771f-b787-c8a6a110595c	1	2026-12-29 05:45:17.190666+00	exit_1	The command ended with 1 and wrote 0 bytes of output	01a2c054-dd0d-7061-a83e-f9cf3779f514
01a2c054-d89d-722b-8196-deae7d7ca264	01a2c054-dd6b-7720-9e8c-0aceb32a7c38	1	2026-12-29 05:45:17.215758+00	exit_1	The command ended with 1 and wrote 0 bytes of output	01a2c054-dd0d-7061-a83e-f9cf3779f514
01a2c055-0bf2-70de-8b37-eadded8b047f	01a2c055-26c3-71e2-aa9c-35afa17cbcea	1	2026-12-29 05:45:35.843224+00	broken		01a2c055-2237-83fc-bcc4-7bf23e1e3580
01a2c055-0e9c-7390-9702-9360cebd1c98	01a2c055-275b-765b-b1ac-bf615b7837a3	1	2026-12-29 05:45:35.921146+00	broken		01a2c055-2237-83fc-bcc4-7bf23e1e3580
\.


--
-- Data for Name: outbox_job_results; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.outbox_job_results (delivery_id, result) FROM stdin;
01a2c055-0931-7695-9de1-461d995b5b16	{"sum":3}
01a2c055-4f75-7632-85fa-9368cb32c4f6	{"sum":7}
\.


--
-- Data for Name: outbox_job_schedules; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.outbox_job_schedules (name, cron, time_zone, job, queue, options, payload, decided_until, next_at, declared_until, paused_at, last_slot_at, last_job_id, problem) FROM stdin;
declared	0 0 29 2 *	Europe/Berlin	add	shop	{"max_deaths":2,"on_worker_death":"retry","priority":0,"retry_delays":[1000,5000,30000,120000,600000],"timeout_limit_ms":86400000,"timeout_ms":600000}	{"numbers":[2,29]}	2026-12-29 05:45:34.262253+00	2028-02-28 23:00:00+00	2026-12-29 05:46:30.486543+00	\N	\N	\N	\N
minutely	* * * * *	UTC	add	shop	{"max_deaths":2,"on_worker_death":"retry","priority":0,"retry_delays":[1000,5000,30000,120000,600000],"timeout_limit_ms":86400000,"timeout_ms":600000}	{"numbers": [60]}	2026-12-29 05:48:52.105457+00	2026-12-29 05:48:52.105457+00	\N	\N	\N	\N	\N
paused	* * * * *	UTC	add	shop	{"max_deaths":2,"on_worker_death":"retry","priority":0,"retry_delays":[1000,5000,30000,120000,600000],"timeout_limit_ms":86400000,"timeout_ms":600000}	{"numbers": [61]}	2026-12-29 05:48:52.598292+00	2026-12-29 05:48:52.598292+00	\N	2026-12-29 05:48:53.340543+00	\N	\N	\N
\.


--
-- Data for Name: outbox_keys; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.outbox_keys (scope, key, event_id, content_hash, created_at) FROM stdin;
shop	13	01900000-0000-7000-8000-000000000013	\\x4056c21f4474dcb5cf5b8d395508bce8a293fa2c9c029035f2a991d2ced1562f	2026-12-29 05:48:29.021464+00
\.


--
-- Data for Name: outbox_partitions; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.outbox_partitions (partition, owner, token, leased_until, "position", in_flight, server_identity, generation, crashes, probe_seq, session_lock) FROM stdin;
0	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
1	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
2	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
3	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
4	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
5	\N	57	\N	185	0|	7724593764200365493/1	2	0	\N	\N
6	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
7	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
8	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
9	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
10	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
11	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
12	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
13	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
14	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
15	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
16	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
17	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
18	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
19	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
20	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
21	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
22	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
23	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
24	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
25	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
26	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
27	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
28	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
29	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
30	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
32	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
31	\N	57	\N	185	0|	7724593764200365493/1	1	0	\N	\N
33	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
34	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
35	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
36	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
37	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
38	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
39	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
40	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
41	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
42	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
43	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
44	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
45	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
46	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
47	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
48	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
49	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
50	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
51	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
52	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
53	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
54	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
56	\N	57	\N	185	0|	7724593764200365493/1	1	0	\N	\N
55	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
57	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
58	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
59	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
60	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
61	\N	57	\N	185	0|	7724593764200365493/1	1	0	\N	\N
62	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
63	\N	57	\N	185	0|	7724593764200365493/1	0	0	\N	\N
\.


--
-- Data for Name: outbox_queues; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.outbox_queues (queue, paused_at, paused_by, reason, rate_limit, rate_period_ms, tokens, refilled_at) FROM stdin;
waiting	2026-12-29 05:45:22.023115+00	ops		\N	\N	0	\N
\.


--
-- Data for Name: outbox_replays; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.outbox_replays (id, route, state, since_at, until_at, type, aggregate_type, aggregate_id, with_archive, with_discarded, with_empty, skip_failed, rate, done_seq, last_seq, total, sent, failed, detail, relay, token, leased_until, created_by, reason, created_at, updated_at) FROM stdin;
1	search	completed	2026-12-29 04:48:23.8472+00	2026-12-29 05:48:23.850838+00				0	0	0	0	1000	117	117	3	3	0		relay	1	2026-12-29 05:48:25.112601+00	ops		2026-12-29 05:48:24.156219+00	2026-12-29 05:48:25.13805+00
2	search	failed	2026-12-29 04:48:26.601902+00	2026-12-29 05:48:26.609624+00				0	0	0	0	1000	114	117	3	0	0	Event 81b08e88-fdb7-4bc1-81a7-b59a82d224a5 could not be delivered (http_400: 127.0.0.1:39447 answered 400. Ask the owner of the endpoint if this repeats.).	relay	1	2026-12-29 05:48:27.462444+00	ops		2026-12-29 05:48:26.762926+00	2026-12-29 05:48:27.466886+00
3	search	cancelled	2026-12-29 04:48:36.807093+00	2026-12-29 05:48:36.807315+00				0	0	0	0	1000	114	117	3	0	0			0	2026-12-29 05:48:36.965652+00	ops		2026-12-29 05:48:36.965652+00	2026-12-29 05:48:38.354454+00
4	search	running	2026-12-29 04:48:38.977452+00	2026-12-29 05:48:38.977813+00				0	0	0	0	1000	114	117	3	0	0			0	2026-12-29 05:48:39.105633+00	ops		2026-12-29 05:48:39.105633+00	2026-12-29 05:48:39.105633+00
\.


--
-- Data for Name: outbox_route_health; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.outbox_route_health (route, state, code, detail, address, relay, since, next_probe_at, reported_at) FROM stdin;
down	down	http_503	127.0.0.1:42729 answered 503. Ask the owner of the endpoint if this repeats.	http://127.0.0.1:42729/hook	relay	2026-12-29 05:48:32.109682+00	2026-12-29 05:48:36.163403+00	2026-12-29 05:48:36.22635+00
failing	failing	route_suspect		http://127.0.0.1:39209/hook	relay	2026-12-29 05:48:35.225403+00	2026-12-29 05:48:36.117991+00	2026-12-29 05:48:36.227037+00
throttled	throttled	throttled		http://127.0.0.1:44779/hook	relay	2026-12-29 05:48:32.933475+00	2026-12-29 05:48:38.014453+00	2026-12-29 05:48:36.227774+00
\.


--
-- Data for Name: outbox_route_history; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.outbox_route_history (started_at, relay, routes) FROM stdin;
2026-12-29 05:45:03.274+00	relay	[{"name":"orders","to":"http://127.0.0.1:34913/hook","job":false,"events":["order.*"],"aggregate_types":[],"match_headers":[]},{"name":"recorded","to":"file:recorded.jsonl","job":false,"events":["order.*"],"aggregate_types":[],"match_headers":[]},{"name":"paused","to":"file:paused.jsonl","job":false,"events":["order.*"],"aggregate_types":[],"match_headers":[]},{"name":"sagas","to":"sagas:sagas.toml","job":false,"events":["trip.*","saga.*"],"aggregate_types":[],"match_headers":[]},{"name":"commands","to":"file:commands.jsonl","job":false,"events":["hotel.*","card.*"],"aggregate_types":[],"match_headers":[]},{"name":"search","to":"http://127.0.0.1:39447/hook","job":false,"events":["search.*"],"aggregate_types":[],"match_headers":[]},{"name":"down","to":"http://127.0.0.1:42729/hook","job":false,"events":["down.*"],"aggregate_types":[],"match_headers":[]},{"name":"failing","to":"http://127.0.0.1:39209/hook","job":false,"events":["failing.*"],"aggregate_types":[],"match_headers":[]},{"name":"throttled","to":"http://127.0.0.1:44779/hook","job":false,"events":["throttled.*"],"aggregate_types":[],"match_headers":[]}]
\.


--
-- Data for Name: outbox_routed_ranges; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.outbox_routed_ranges (first_seq, last_seq, routed_at) FROM stdin;
115	115	2026-12-29 05:48:22.846401+00
116	116	2026-12-29 05:48:23.046335+00
117	117	2026-12-29 05:48:23.118097+00
118	118	2026-12-29 05:48:29.276728+00
119	119	2026-12-29 05:48:30.6665+00
120	120	2026-12-29 05:48:32.114284+00
121	121	2026-12-29 05:48:32.950298+00
122	126	2026-12-29 05:48:33.941924+00
127	130	2026-12-29 05:48:34.030723+00
131	134	2026-12-29 05:48:34.099778+00
135	139	2026-12-29 05:48:34.23975+00
140	141	2026-12-29 05:48:34.291685+00
142	142	2026-12-29 05:48:34.322575+00
143	145	2026-12-29 05:48:34.426084+00
146	150	2026-12-29 05:48:34.496239+00
151	154	2026-12-29 05:48:34.636777+00
155	158	2026-12-29 05:48:34.696883+00
159	165	2026-12-29 05:48:34.833882+00
166	168	2026-12-29 05:48:34.949499+00
169	174	2026-12-29 05:48:35.085469+00
175	179	2026-12-29 05:48:35.157834+00
180	185	2026-12-29 05:48:35.242861+00
\.


--
-- Data for Name: outbox_routes; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.outbox_routes (route, kind, paused_by, reason, paused_at) FROM stdin;
paused	paused	ops	maintenance	2026-12-29 05:45:04.770979+00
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
leap	0 0 29 2 *	UTC	report.due	one	10	93baf737b75f6bd33ac968e4865006f8f1c70ef004c01823f561782bde9052b4	2026-12-29 05:45:03.213426+00	2026-12-29 05:48:45.724889+00	01a2c058-0d2f-71b1-9fc6-f4c8dbe9e047	\N	\N		2026-12-29 05:45:03.213426+00
\.


--
-- Data for Name: outbox_service_failures; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.outbox_service_failures (service, relay, detail, needs_operator, since, reported_at) FROM stdin;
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
throttled	2026-12-29 05:48:37.950656+00
\.


--
-- Data for Name: outbox_workers; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.outbox_workers (id, name, host, pid, version, queues, state, started_at, last_seen_at) FROM stdin;
01a2c054-c489-76df-b00e-1ea6a87ba391	worker	vm/5e864a29-02fa-4104-aae3-1714b27cea44/4026531836	31618	0.2.0	["done"]	stopped	2026-12-29 05:45:10.614717+00	2026-12-29 05:45:11.198075+00
01a2c054-cf09-73a6-9bb8-174ba6d6de51	worker	vm/5e864a29-02fa-4104-aae3-1714b27cea44/4026531836	31727	0.2.0	["crashed"]	dead	2026-12-29 05:45:13.330894+00	2026-12-29 05:45:13.330894+00
01a2c054-dd0d-7061-a83e-f9cf3779f514	worker	vm/5e864a29-02fa-4104-aae3-1714b27cea44/4026531836	31885	0.2.0	["failing"]	stopped	2026-12-29 05:45:16.906996+00	2026-12-29 05:45:17.60171+00
01a2c055-2237-83fc-bcc4-7bf23e1e3580	worker	vm/5e864a29-02fa-4104-aae3-1714b27cea44/4026531836	32264	0.2.0	["shop"]	stopped	2026-12-29 05:45:34.616349+00	2026-12-29 05:45:38.944666+00
01a2c055-6135-87ca-be50-8b3622ffa5c7	worker	vm/5e864a29-02fa-4104-aae3-1714b27cea44/4026531836	516	0.2.0	["shop"]	stopped	2026-12-29 05:45:50.708343+00	2026-12-29 05:45:52.655507+00
01a2c058-1789-773e-b99b-8761d79f5065	worker	vm/5e864a29-02fa-4104-aae3-1714b27cea44/4026531836	6938	0.2.0	["running"]	running	2026-12-29 05:48:48.522902+00	2026-12-29 05:48:48.522902+00
\.


--
-- Data for Name: postrider_audit; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.postrider_audit (id, at, who, action, object, reason, detail) FROM stdin;
1	2026-12-29 05:45:01.814458+00	uid 0	migrate	schema		from 0 to 18
2	2026-12-29 05:45:04.153332+00	ops	purge	events		1 events, archived
3	2026-12-29 05:45:04.770979+00	ops	route_pause	paused	maintenance	
4	2026-12-29 05:45:08.989476+00	ops	dead_discard	01a2c054-bb05-7131-a82b-7e66d970a555		
5	2026-12-29 05:45:08.989476+00	ops	dead_discard	route=orders limit=1		1 dead letters
6	2026-12-29 05:45:09.621877+00	uid 0	job_enqueue	01a2c054-c10b-77b5-aa4a-a437f68a5074		done ship
7	2026-12-29 05:45:11.961545+00	uid 0	job_enqueue	01a2c054-ca45-709d-92cf-b39e65c8a24b		crashed ship
8	2026-12-29 05:45:14.809599+00	uid 0	job_enqueue	01a2c054-d55b-73be-916d-3613a5bd35fc		failing ship
9	2026-12-29 05:45:15.666365+00	uid 0	job_enqueue	01a2c054-d89d-722b-8196-deae7d7ca264		failing ship
10	2026-12-29 05:45:18.711952+00	ops	dead_discard	01a2c054-d55b-73be-916d-3613a5bd35fc		
11	2026-12-29 05:45:19.431408+00	uid 0	job_enqueue	01a2c054-e761-7436-b006-0a8247a00e7e		cancelled ship
12	2026-12-29 05:45:20.477457+00	ops	job_cancel	01a2c054-e761-7436-b006-0a8247a00e7e		
13	2026-12-29 05:45:21.292107+00	uid 0	job_enqueue	01a2c054-ee99-732e-b6ad-e3dfe2d64dd1		waiting ship
14	2026-12-29 05:45:22.023115+00	ops	queue_pause	waiting		
15	2026-12-29 05:45:28.103376+00	uid 0	job_enqueue	01a2c055-0931-7695-9de1-461d995b5b16		shop add
16	2026-12-29 05:45:28.817581+00	uid 0	job_enqueue	01a2c055-0bf2-70de-8b37-eadded8b047f		shop add
17	2026-12-29 05:45:29.500333+00	uid 0	job_enqueue	01a2c055-0e9c-7390-9702-9360cebd1c98		shop add
18	2026-12-29 05:45:46.073581+00	ops	dead_retry	01a2c055-0bf2-70de-8b37-eadded8b047f		01a2c055-4f75-7632-85fa-9368cb32c4f6
19	2026-12-29 05:48:14.331055+00	uid 0	adopt	public.marked		method mark, columns key=id,id=id,type=event_type,payload=payload,sent=sent
20	2026-12-29 05:48:17.373896+00	uid 0	adopt	public.deleted		method delete, columns key=id,id=id,type=event_type,payload=payload
21	2026-12-29 05:48:20.00992+00	uid 0	adopt	public.triggered		method trigger, columns key=id,id=id,type=event_type,payload=payload
22	2026-12-29 05:48:24.178366+00	ops	replay	search		replay 1: 3 events written from 2026-12-29T04:48:23.847200Z until 2026-12-29T05:48:23.850838Z
23	2026-12-29 05:48:26.773437+00	ops	replay	search		replay 2: 3 events written from 2026-12-29T04:48:26.601902Z until 2026-12-29T05:48:26.609624Z
24	2026-12-29 05:48:36.980322+00	ops	replay	search		replay 3: 3 events written from 2026-12-29T04:48:36.807093Z until 2026-12-29T05:48:36.807315Z
25	2026-12-29 05:48:38.363338+00	ops	replay_cancel	search		replay 3: 0 of 3 events sent
26	2026-12-29 05:48:39.116626+00	ops	replay	search		replay 4: 3 events written from 2026-12-29T04:48:38.977452Z until 2026-12-29T05:48:38.977813Z
27	2026-12-29 05:48:43.172397+00	ops	insert_mode	direct		
28	2026-12-29 05:48:44.482742+00	ops	insert_mode	trigger		
29	2026-12-29 05:48:45.724889+00	ops	schedule_run	leap		01a2c058-0d2f-71b1-9fc6-f4c8dbe9e047
30	2026-12-29 05:48:47.419101+00	uid 0	job_enqueue	01a2c058-13bd-761d-928b-0a28e835539c		running ship
31	2026-12-29 05:48:50.372312+00	ops	dead_retry	01a2c057-d245-77a1-a182-3c46e4ac05ed		01a2c058-1f6c-7917-8001-5c1710bcf107
32	2026-12-29 05:48:51.030179+00	ops	dead_retry	01a2c055-0e9c-7390-9702-9360cebd1c98		01a2c058-21ff-7625-ad13-54c896633692
33	2026-12-29 05:48:52.133329+00	ops	schedule_set	minutely		add * * * * * UTC
34	2026-12-29 05:48:52.629307+00	ops	schedule_set	paused		add * * * * * UTC
35	2026-12-29 05:48:53.349349+00	ops	schedule_pause	paused		
\.


--
-- Data for Name: postrider_schema; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.postrider_schema (number, name, applied_at) FROM stdin;
1	create_outbox	2026-12-29 05:45:00.29757+00
2	create_outbox_keys	2026-12-29 05:45:00.40939+00
3	create_inbox	2026-12-29 05:45:00.489357+00
4	create_jobs	2026-12-29 05:45:00.753373+00
5	create_schedules	2026-12-29 05:45:00.845383+00
6	create_inbox_messages	2026-12-29 05:45:00.922402+00
7	create_sagas	2026-12-29 05:45:01.038898+00
8	update_insert_trigger	2026-12-29 05:45:01.085321+00
9	create_excerpts	2026-12-29 05:45:01.117374+00
10	create_route_health	2026-12-29 05:45:01.169327+00
11	create_adoptions	2026-12-29 05:45:01.221398+00
12	create_replays	2026-12-29 05:45:01.26933+00
13	speed_up_writing	2026-12-29 05:45:01.341739+00
14	create_service_failures	2026-12-29 05:45:01.392899+00
15	create_housekeeping	2026-12-29 05:45:01.453387+00
16	create_receivers	2026-12-29 05:45:01.511966+00
17	create_job_results_and_schedules	2026-12-29 05:45:01.60787+00
18	speed_up_jobs	2026-12-29 05:45:01.73738+00
\.


--
-- Data for Name: saga_barrier; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.saga_barrier (saga_id, step, state, round_no, code, reply, created_at) FROM stdin;
c9b16260-9736-8a7a-a86b-85a9c1de42de	local/step/stock	done	0	{"n":1,"kind":"transaction","status":"ok","code":"","undo":"due","attempts":0,"round":0}	"taken"	2026-12-29 05:45:35.541585+00
c8026c08-bd32-8f70-a841-55ac6f576554	local/step/stock	done	0	{"n":1,"kind":"transaction","status":"ok","code":"","undo":"due","attempts":0,"round":0}	"taken"	2026-12-29 05:45:35.576592+00
985c8762-2d8b-8d01-a689-4c278a5f2ee9	local/step/stock	done	0	{"n":1,"kind":"transaction","status":"ok","code":"","undo":"due","attempts":0,"round":0}	"taken"	2026-12-29 05:45:35.637376+00
1ef10ca5-67a9-8e23-8a52-2a3174b6660b	local/step/stock	done	0	{"n":1,"kind":"transaction","status":"ok","code":"","undo":"due","attempts":0,"round":0}	"taken"	2026-12-29 05:45:35.638099+00
7bc0fbd9-98b7-8311-aa60-29e1f76720ce	local/step/stock	done	0	{"n":1,"kind":"transaction","status":"ok","code":"","undo":"due","attempts":0,"round":0}	"taken"	2026-12-29 05:45:35.646452+00
c0c728de-fdea-86f2-b2ba-8a40e4d7b242	local/step/stock	done	0	{"n":1,"kind":"transaction","status":"ok","code":"","undo":"due","attempts":0,"round":0}	"taken"	2026-12-29 05:45:35.824075+00
5ee93cf9-35f5-80be-8c3d-897d8786bc14	local/step/stock	undone	0	{"n":1,"kind":"transaction","status":"ok","code":"","undo":"done","attempts":0,"round":0}	"taken"	2026-12-29 05:45:35.456677+00
16dbbf4e-c903-8ae3-ae87-59ae2e842bd6	local/step/stock	done	0	{"n":1,"kind":"transaction","status":"ok","code":"","undo":"due","attempts":0,"round":0}	"taken"	2026-12-29 05:45:35.939583+00
6f811b41-0fa1-8097-a2a2-8a21c4eda4c1	local/step/stock	done	0	{"n":1,"kind":"transaction","status":"ok","code":"","undo":"due","attempts":0,"round":0}	"taken"	2026-12-29 05:45:35.971741+00
16dbbf4e-c903-8ae3-ae87-59ae2e842bd6	local/step/parts	open	0	{"n":3,"kind":"children","status":"started","code":"","undo":"due","attempts":0,"round":0,"saga":"order","children":2}	null	2026-12-29 05:45:36.684701+00
985c8762-2d8b-8d01-a689-4c278a5f2ee9	local/step/charge	done	0	{"n":2,"kind":"step","status":"ok","code":"","undo":"due","attempts":0,"round":0}	"27165d6a-f738-888e-9022-330c56cd7fb4"	2026-12-29 05:45:35.835849+00
c8026c08-bd32-8f70-a841-55ac6f576554	local/step/charge	done	0	{"n":2,"kind":"step","status":"ok","code":"","undo":"due","attempts":0,"round":0}	"43943b88-017a-8adf-8532-7e51d9e970e5"	2026-12-29 05:45:35.69783+00
985c8762-2d8b-8d01-a689-4c278a5f2ee9	local/step/ship	done	0	{"n":3,"kind":"transaction","status":"ok","code":"","undo":"due","attempts":0,"round":0}	"shipped"	2026-12-29 05:45:36.306889+00
16dbbf4e-c903-8ae3-ae87-59ae2e842bd6	local/step/charge	done	0	{"n":2,"kind":"step","status":"ok","code":"","undo":"due","attempts":0,"round":0}	"5a46501b-e7ab-84f6-99bd-2831889e33e9"	2026-12-29 05:45:36.011258+00
1ef10ca5-67a9-8e23-8a52-2a3174b6660b	local/step/charge	done	0	{"n":2,"kind":"step","status":"ok","code":"","undo":"due","attempts":0,"round":0}	"b865448d-8a0d-8a61-80c9-21e4e4b9d572"	2026-12-29 05:45:35.933779+00
7bc0fbd9-98b7-8311-aa60-29e1f76720ce	local/step/charge	done	0	{"n":2,"kind":"step","status":"ok","code":"","undo":"due","attempts":0,"round":0}	"bd83cbed-25f7-858f-b3b3-1070aac5e77f"	2026-12-29 05:45:35.834941+00
c0c728de-fdea-86f2-b2ba-8a40e4d7b242	local/step/charge	done	0	{"n":2,"kind":"step","status":"ok","code":"","undo":"due","attempts":0,"round":0}	"f60f78e3-b5e7-831e-b360-2262a41cf2be"	2026-12-29 05:45:35.941701+00
c9b16260-9736-8a7a-a86b-85a9c1de42de	local/step/charge	done	0	{"n":2,"kind":"step","status":"ok","code":"","undo":"due","attempts":0,"round":0}	"8d942c67-97c1-8f55-b568-a7e34e5461d3"	2026-12-29 05:45:35.828352+00
5ee93cf9-35f5-80be-8c3d-897d8786bc14	local/step/charge	undone	0	{"n":2,"kind":"step","status":"ok","code":"","undo":"done","attempts":0,"round":0}	"9c2da385-4abb-8db4-97a3-6042bd8bd3f3"	2026-12-29 05:45:35.576523+00
c8026c08-bd32-8f70-a841-55ac6f576554	local/step/approved	open	0	{"n":3,"kind":"wait","status":"started","code":"","undo":"","attempts":0,"round":0}	null	2026-12-29 05:45:36.40006+00
985c8762-2d8b-8d01-a689-4c278a5f2ee9	local/result	done	0		"shipped"	2026-12-29 05:45:36.41148+00
1ef10ca5-67a9-8e23-8a52-2a3174b6660b	local/step/approved	open	0	{"n":3,"kind":"wait","status":"started","code":"","undo":"","attempts":0,"round":0}	null	2026-12-29 05:45:36.474324+00
6f811b41-0fa1-8097-a2a2-8a21c4eda4c1	local/step/charge	done	0	{"n":2,"kind":"step","status":"ok","code":"","undo":"due","attempts":0,"round":0}	"2dc83223-b7e5-8faf-8534-1e769447903b"	2026-12-29 05:45:36.07092+00
c9b16260-9736-8a7a-a86b-85a9c1de42de	local/step/approved	open	0	{"n":3,"kind":"wait","status":"started","code":"","undo":"","attempts":0,"round":0}	null	2026-12-29 05:45:36.540406+00
7bc0fbd9-98b7-8311-aa60-29e1f76720ce	local/step/hotel	open	0	{"n":3,"kind":"call","status":"started","code":"","undo":"due","attempts":0,"round":0}	null	2026-12-29 05:45:36.578102+00
962f2d28-4464-823d-aa02-cd20c5e813b3	local/step/stock	done	0	{"n":1,"kind":"transaction","status":"ok","code":"","undo":"due","attempts":0,"round":0}	"taken"	2026-12-29 05:45:36.89082+00
90eb7403-4c26-8b56-a99c-27329e9d49ad	local/step/stock	done	0	{"n":1,"kind":"transaction","status":"ok","code":"","undo":"due","attempts":0,"round":0}	"taken"	2026-12-29 05:45:36.911322+00
962f2d28-4464-823d-aa02-cd20c5e813b3	local/step/charge	done	0	{"n":2,"kind":"step","status":"ok","code":"","undo":"due","attempts":0,"round":0}	"e3ea77b6-f506-8955-b460-dc2bf03f9ebf"	2026-12-29 05:45:36.930663+00
90eb7403-4c26-8b56-a99c-27329e9d49ad	local/step/charge	done	0	{"n":2,"kind":"step","status":"ok","code":"","undo":"due","attempts":0,"round":0}	"95a2ddbb-9991-83e6-a0c0-c116f91661ec"	2026-12-29 05:45:36.978604+00
e3576e86-a4d1-8990-af02-92b253b182db	local/step/stock	done	0	{"n":1,"kind":"transaction","status":"ok","code":"","undo":"due","attempts":0,"round":0}	"taken"	2026-12-29 05:45:37.110684+00
90eb7403-4c26-8b56-a99c-27329e9d49ad	local/step/approved	open	0	{"n":3,"kind":"wait","status":"started","code":"","undo":"","attempts":0,"round":0}	null	2026-12-29 05:45:37.230726+00
962f2d28-4464-823d-aa02-cd20c5e813b3	local/step/ship	done	0	{"n":3,"kind":"transaction","status":"ok","code":"","undo":"due","attempts":0,"round":0}	"shipped"	2026-12-29 05:45:37.249931+00
962f2d28-4464-823d-aa02-cd20c5e813b3	local/result	done	0		"early"	2026-12-29 05:45:37.325658+00
e3576e86-a4d1-8990-af02-92b253b182db	local/step/charge	done	0	{"n":2,"kind":"step","status":"ok","code":"","undo":"due","attempts":0,"round":0}	"e028bef1-0fc5-890f-a9df-e426f5850235"	2026-12-29 05:45:37.185682+00
e3576e86-a4d1-8990-af02-92b253b182db	local/step/ship	done	0	{"n":3,"kind":"transaction","status":"ok","code":"","undo":"due","attempts":0,"round":0}	"shipped"	2026-12-29 05:45:37.57692+00
e3576e86-a4d1-8990-af02-92b253b182db	local/result	done	0		"part"	2026-12-29 05:45:37.629724+00
c0c728de-fdea-86f2-b2ba-8a40e4d7b242	local/step/hotel	done	0	{"n":3,"kind":"call","status":"ok","code":"","undo":"started","attempts":0,"round":0}	{}	2026-12-29 05:45:36.596821+00
6f811b41-0fa1-8097-a2a2-8a21c4eda4c1	local/step/parts	done	0	{"n":3,"kind":"children","status":"ok","code":"","undo":"due","attempts":0,"round":0,"saga":"order","children":1}	["part"]	2026-12-29 05:45:36.780672+00
6f811b41-0fa1-8097-a2a2-8a21c4eda4c1	local/step/approved	open	0	{"n":4,"kind":"wait","status":"started","code":"","undo":"","attempts":0,"round":0}	null	2026-12-29 05:45:38.122598+00
c0c728de-fdea-86f2-b2ba-8a40e4d7b242	local/reply/13f9dcb1-e706-810c-8b59-90370ba567cf	done	0		{}	2026-12-29 05:45:41.817658+00
ade3fb92-8fde-84e6-9f65-38ea736cf818	local/step/stock	done	0	{"n":1,"kind":"transaction","status":"ok","code":"","undo":"due","attempts":0,"round":0}	"taken"	2026-12-29 05:45:51.503592+00
ade3fb92-8fde-84e6-9f65-38ea736cf818	local/step/charge	done	0	{"n":2,"kind":"step","status":"ok","code":"","undo":"due","attempts":0,"round":0}	"fdae8a73-eb7e-84a9-b62f-b094551e8720"	2026-12-29 05:45:51.561975+00
ade3fb92-8fde-84e6-9f65-38ea736cf818	local/step/pause	open	0	{"n":3,"kind":"sleep","status":"started","code":"","undo":"","attempts":0,"round":0}	null	2026-12-29 05:45:51.881936+00
c8026c08-bd32-8f70-a841-55ac6f576554	local/signal/approved/01a2c055-7539-78e0-a943-cbbbfb9da157	open	0	approved	true	2026-12-29 05:45:55.791857+00
01900000-0000-7000-8000-000000000001	step_1	done	0		{}	2026-12-29 05:48:46.23193+00
01900000-0000-7000-8000-000000000001	step_2	refused	0		{}	2026-12-29 05:48:46.313669+00
01900000-0000-7000-8000-000000000001	step_3	undone	0		{}	2026-12-29 05:48:46.355027+00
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
5ee93cf9-35f5-80be-8c3d-897d8786bc14	1	2026-12-29 05:45:35.45636+00	started		version 1	
5ee93cf9-35f5-80be-8c3d-897d8786bc14	2	2026-12-29 05:45:35.45666+00	ok	stock	transaction	
c9b16260-9736-8a7a-a86b-85a9c1de42de	1	2026-12-29 05:45:35.541409+00	started		version 1	
c9b16260-9736-8a7a-a86b-85a9c1de42de	2	2026-12-29 05:45:35.541576+00	ok	stock	transaction	
5ee93cf9-35f5-80be-8c3d-897d8786bc14	3	2026-12-29 05:45:35.576487+00	began	charge	step	
c8026c08-bd32-8f70-a841-55ac6f576554	1	2026-12-29 05:45:35.576416+00	started		version 1	
c8026c08-bd32-8f70-a841-55ac6f576554	2	2026-12-29 05:45:35.57657+00	ok	stock	transaction	
985c8762-2d8b-8d01-a689-4c278a5f2ee9	1	2026-12-29 05:45:35.637147+00	started		version 1	
985c8762-2d8b-8d01-a689-4c278a5f2ee9	2	2026-12-29 05:45:35.637364+00	ok	stock	transaction	
1ef10ca5-67a9-8e23-8a52-2a3174b6660b	1	2026-12-29 05:45:35.63798+00	started		version 1	
1ef10ca5-67a9-8e23-8a52-2a3174b6660b	2	2026-12-29 05:45:35.638091+00	ok	stock	transaction	
7bc0fbd9-98b7-8311-aa60-29e1f76720ce	1	2026-12-29 05:45:35.646263+00	started		version 1	
7bc0fbd9-98b7-8311-aa60-29e1f76720ce	2	2026-12-29 05:45:35.646436+00	ok	stock	transaction	
c8026c08-bd32-8f70-a841-55ac6f576554	3	2026-12-29 05:45:35.69779+00	began	charge	step	
c0c728de-fdea-86f2-b2ba-8a40e4d7b242	1	2026-12-29 05:45:35.823921+00	started		version 1	
c0c728de-fdea-86f2-b2ba-8a40e4d7b242	2	2026-12-29 05:45:35.824066+00	ok	stock	transaction	
c9b16260-9736-8a7a-a86b-85a9c1de42de	3	2026-12-29 05:45:35.8283+00	began	charge	step	
7bc0fbd9-98b7-8311-aa60-29e1f76720ce	3	2026-12-29 05:45:35.834909+00	began	charge	step	
985c8762-2d8b-8d01-a689-4c278a5f2ee9	3	2026-12-29 05:45:35.835824+00	began	charge	step	
5ee93cf9-35f5-80be-8c3d-897d8786bc14	4	2026-12-29 05:45:35.833516+00	ok	charge	step	
1ef10ca5-67a9-8e23-8a52-2a3174b6660b	3	2026-12-29 05:45:35.933729+00	began	charge	step	
16dbbf4e-c903-8ae3-ae87-59ae2e842bd6	1	2026-12-29 05:45:35.939404+00	started		version 1	
16dbbf4e-c903-8ae3-ae87-59ae2e842bd6	2	2026-12-29 05:45:35.939572+00	ok	stock	transaction	
c0c728de-fdea-86f2-b2ba-8a40e4d7b242	3	2026-12-29 05:45:35.941671+00	began	charge	step	
6f811b41-0fa1-8097-a2a2-8a21c4eda4c1	1	2026-12-29 05:45:35.971591+00	started		version 1	
6f811b41-0fa1-8097-a2a2-8a21c4eda4c1	2	2026-12-29 05:45:35.971732+00	ok	stock	transaction	
5ee93cf9-35f5-80be-8c3d-897d8786bc14	5	2026-12-29 05:45:35.999394+00	state		running -> compensating	
16dbbf4e-c903-8ae3-ae87-59ae2e842bd6	3	2026-12-29 05:45:36.011221+00	began	charge	step	
6f811b41-0fa1-8097-a2a2-8a21c4eda4c1	3	2026-12-29 05:45:36.070874+00	began	charge	step	
5ee93cf9-35f5-80be-8c3d-897d8786bc14	6	2026-12-29 05:45:36.071533+00	undo_began	charge	step	
985c8762-2d8b-8d01-a689-4c278a5f2ee9	4	2026-12-29 05:45:36.20567+00	ok	charge	step	
c8026c08-bd32-8f70-a841-55ac6f576554	4	2026-12-29 05:45:36.267772+00	ok	charge	step	
985c8762-2d8b-8d01-a689-4c278a5f2ee9	5	2026-12-29 05:45:36.306832+00	ok	ship	transaction	
16dbbf4e-c903-8ae3-ae87-59ae2e842bd6	4	2026-12-29 05:45:36.32994+00	ok	charge	step	
1ef10ca5-67a9-8e23-8a52-2a3174b6660b	4	2026-12-29 05:45:36.331139+00	ok	charge	step	
7bc0fbd9-98b7-8311-aa60-29e1f76720ce	4	2026-12-29 05:45:36.338147+00	ok	charge	step	
c0c728de-fdea-86f2-b2ba-8a40e4d7b242	4	2026-12-29 05:45:36.338147+00	ok	charge	step	
c9b16260-9736-8a7a-a86b-85a9c1de42de	4	2026-12-29 05:45:36.358193+00	ok	charge	step	
5ee93cf9-35f5-80be-8c3d-897d8786bc14	7	2026-12-29 05:45:36.391504+00	undone	charge		
c8026c08-bd32-8f70-a841-55ac6f576554	5	2026-12-29 05:45:36.400031+00	began	approved	wait	
985c8762-2d8b-8d01-a689-4c278a5f2ee9	6	2026-12-29 05:45:36.411449+00	state		running -> completed	
1ef10ca5-67a9-8e23-8a52-2a3174b6660b	5	2026-12-29 05:45:36.474283+00	began	approved	wait	
6f811b41-0fa1-8097-a2a2-8a21c4eda4c1	4	2026-12-29 05:45:36.518469+00	ok	charge	step	
c9b16260-9736-8a7a-a86b-85a9c1de42de	5	2026-12-29 05:45:36.540358+00	began	approved	wait	
7bc0fbd9-98b7-8311-aa60-29e1f76720ce	5	2026-12-29 05:45:36.578036+00	began	hotel	call	
7bc0fbd9-98b7-8311-aa60-29e1f76720ce	6	2026-12-29 05:45:36.578089+00	sent	hotel	hotel.book	
c0c728de-fdea-86f2-b2ba-8a40e4d7b242	5	2026-12-29 05:45:36.59677+00	began	hotel	call	
c0c728de-fdea-86f2-b2ba-8a40e4d7b242	6	2026-12-29 05:45:36.596805+00	sent	hotel	hotel.book	
5ee93cf9-35f5-80be-8c3d-897d8786bc14	8	2026-12-29 05:45:36.654728+00	undone	stock		
16dbbf4e-c903-8ae3-ae87-59ae2e842bd6	5	2026-12-29 05:45:36.684663+00	began	parts	children	
5ee93cf9-35f5-80be-8c3d-897d8786bc14	9	2026-12-29 05:45:36.728196+00	state		compensating -> compensated	
6f811b41-0fa1-8097-a2a2-8a21c4eda4c1	5	2026-12-29 05:45:36.780631+00	began	parts	children	
962f2d28-4464-823d-aa02-cd20c5e813b3	1	2026-12-29 05:45:36.890687+00	started		version 1	
962f2d28-4464-823d-aa02-cd20c5e813b3	2	2026-12-29 05:45:36.890811+00	ok	stock	transaction	
90eb7403-4c26-8b56-a99c-27329e9d49ad	1	2026-12-29 05:45:36.911175+00	started		version 1	
90eb7403-4c26-8b56-a99c-27329e9d49ad	2	2026-12-29 05:45:36.911313+00	ok	stock	transaction	
962f2d28-4464-823d-aa02-cd20c5e813b3	3	2026-12-29 05:45:36.930633+00	began	charge	step	
90eb7403-4c26-8b56-a99c-27329e9d49ad	3	2026-12-29 05:45:36.978555+00	began	charge	step	
962f2d28-4464-823d-aa02-cd20c5e813b3	4	2026-12-29 05:45:37.068742+00	ok	charge	step	
90eb7403-4c26-8b56-a99c-27329e9d49ad	4	2026-12-29 05:45:37.102432+00	ok	charge	step	
e3576e86-a4d1-8990-af02-92b253b182db	1	2026-12-29 05:45:37.110545+00	started		version 1	
e3576e86-a4d1-8990-af02-92b253b182db	2	2026-12-29 05:45:37.110675+00	ok	stock	transaction	
e3576e86-a4d1-8990-af02-92b253b182db	3	2026-12-29 05:45:37.185645+00	began	charge	step	
90eb7403-4c26-8b56-a99c-27329e9d49ad	5	2026-12-29 05:45:37.230676+00	began	approved	wait	
962f2d28-4464-823d-aa02-cd20c5e813b3	5	2026-12-29 05:45:37.249881+00	ok	ship	transaction	
962f2d28-4464-823d-aa02-cd20c5e813b3	6	2026-12-29 05:45:37.325619+00	state		running -> completed	
e3576e86-a4d1-8990-af02-92b253b182db	4	2026-12-29 05:45:37.374048+00	ok	charge	step	
e3576e86-a4d1-8990-af02-92b253b182db	5	2026-12-29 05:45:37.576879+00	ok	ship	transaction	
e3576e86-a4d1-8990-af02-92b253b182db	6	2026-12-29 05:45:37.629683+00	state		running -> completed	
6f811b41-0fa1-8097-a2a2-8a21c4eda4c1	6	2026-12-29 05:45:37.996201+00	ok	parts	children	
6f811b41-0fa1-8097-a2a2-8a21c4eda4c1	7	2026-12-29 05:45:38.122528+00	began	approved	wait	
ade3fb92-8fde-84e6-9f65-38ea736cf818	1	2026-12-29 05:45:51.503308+00	started		version 1	
ade3fb92-8fde-84e6-9f65-38ea736cf818	2	2026-12-29 05:45:51.503581+00	ok	stock	transaction	
c0c728de-fdea-86f2-b2ba-8a40e4d7b242	7	2026-12-29 05:45:51.510601+00	ok	hotel	call	
ade3fb92-8fde-84e6-9f65-38ea736cf818	3	2026-12-29 05:45:51.561924+00	began	charge	step	
c0c728de-fdea-86f2-b2ba-8a40e4d7b242	8	2026-12-29 05:45:51.593285+00	state		running -> compensating	
ade3fb92-8fde-84e6-9f65-38ea736cf818	4	2026-12-29 05:45:51.738263+00	ok	charge	step	
ade3fb92-8fde-84e6-9f65-38ea736cf818	5	2026-12-29 05:45:51.881881+00	began	pause	sleep	
c0c728de-fdea-86f2-b2ba-8a40e4d7b242	9	2026-12-29 05:45:51.775336+00	undo_began	hotel	call	
c0c728de-fdea-86f2-b2ba-8a40e4d7b242	10	2026-12-29 05:45:51.775476+00	sent	hotel	hotel.cancel	
01a2c055-91b8-72be-b565-4149922b68b9	1	2026-12-29 05:46:03.093481+00	started		version 1	
01a2c055-91b8-72be-b565-4149922b68b9	2	2026-12-29 05:46:03.093481+00	sent	hotel	hotel.book	
01a2c055-91b8-72be-b565-4149922b68b9	3	2026-12-29 05:46:08.686405+00	reply	hotel	ok	
01a2c055-91b8-72be-b565-4149922b68b9	4	2026-12-29 05:46:08.686405+00	sent	card	card.charge	
01a2c055-b7d7-7410-ac51-3df0b2f05c29	1	2026-12-29 05:46:12.829426+00	started		version 1	
01a2c055-b7d7-7410-ac51-3df0b2f05c29	2	2026-12-29 05:46:12.829426+00	sent	hotel	hotel.book	
01a2c055-91b8-72be-b565-4149922b68b9	5	2026-12-29 05:46:14.89626+00	timer	card	timeout	
01a2c055-91b8-72be-b565-4149922b68b9	6	2026-12-29 05:46:14.89626+00	state		running -> needs_decision	
01a2c055-91b8-72be-b565-4149922b68b9	7	2026-12-29 05:46:14.89626+00	stuck		pivot_unknown	
01a2c055-cdc7-74fe-9435-490d0f503cd9	1	2026-12-29 05:46:18.461257+00	started		version 1	
01a2c055-cdc7-74fe-9435-490d0f503cd9	2	2026-12-29 05:46:18.461257+00	sent	hotel	hotel.book	
01a2c055-cdc7-74fe-9435-490d0f503cd9	3	2026-12-29 05:46:24.797592+00	reply	hotel	ok	
01a2c055-cdc7-74fe-9435-490d0f503cd9	4	2026-12-29 05:46:24.797592+00	sent	card	card.charge	
01a2c055-cdc7-74fe-9435-490d0f503cd9	5	2026-12-29 05:46:30.574895+00	reply	card	ok	
01a2c055-cdc7-74fe-9435-490d0f503cd9	6	2026-12-29 05:46:30.574895+00	state		running -> waiting	
01a2c056-1085-7447-9d17-0a48d2109a5b	1	2026-12-29 05:46:35.537412+00	started		version 1	
01a2c056-1085-7447-9d17-0a48d2109a5b	2	2026-12-29 05:46:35.537412+00	sent	hotel	hotel.book	
01a2c056-1085-7447-9d17-0a48d2109a5b	3	2026-12-29 05:46:42.429637+00	reply	hotel	ok	
01a2c056-1085-7447-9d17-0a48d2109a5b	4	2026-12-29 05:46:42.429637+00	sent	card	card.charge	
01a2c056-1085-7447-9d17-0a48d2109a5b	5	2026-12-29 05:46:49.237625+00	reply	card	ok	
01a2c056-1085-7447-9d17-0a48d2109a5b	6	2026-12-29 05:46:49.237625+00	state		running -> waiting	
01a2c056-1085-7447-9d17-0a48d2109a5b	7	2026-12-29 05:46:52.704984+00	operator	journey	signal	ops
01a2c056-1085-7447-9d17-0a48d2109a5b	8	2026-12-29 05:46:52.704984+00	state		waiting -> running	
01a2c056-1085-7447-9d17-0a48d2109a5b	9	2026-12-29 05:46:55.799938+00	state		running -> completed	
01a2c056-6046-73a2-a1b7-d4036ee3cd57	1	2026-12-29 05:46:55.956433+00	started		version 1	
01a2c056-6046-73a2-a1b7-d4036ee3cd57	2	2026-12-29 05:46:55.956433+00	sent	hotel	hotel.book	
01a2c056-6046-73a2-a1b7-d4036ee3cd57	3	2026-12-29 05:47:02.107033+00	reply	hotel	ok	
01a2c056-6046-73a2-a1b7-d4036ee3cd57	4	2026-12-29 05:47:02.107033+00	sent	card	card.charge	
01a2c056-6046-73a2-a1b7-d4036ee3cd57	5	2026-12-29 05:47:06.962256+00	reply	card	refused	
01a2c056-6046-73a2-a1b7-d4036ee3cd57	6	2026-12-29 05:47:06.962256+00	state		running -> compensating	
01a2c056-6046-73a2-a1b7-d4036ee3cd57	7	2026-12-29 05:47:06.962256+00	sent	hotel	hotel.cancel	
01a2c056-9a4b-761c-802b-8b19c0b54338	1	2026-12-29 05:47:10.814478+00	started		version 1	
01a2c056-9a4b-761c-802b-8b19c0b54338	2	2026-12-29 05:47:10.814478+00	sent	hotel	hotel.book	
01a2c056-9a4b-761c-802b-8b19c0b54338	3	2026-12-29 05:47:15.132758+00	reply	hotel	ok	
01a2c056-9a4b-761c-802b-8b19c0b54338	4	2026-12-29 05:47:15.132758+00	sent	card	card.charge	
01a2c056-9a4b-761c-802b-8b19c0b54338	5	2026-12-29 05:47:19.203598+00	reply	card	refused	
01a2c056-9a4b-761c-802b-8b19c0b54338	6	2026-12-29 05:47:19.203598+00	state		running -> compensating	
01a2c056-9a4b-761c-802b-8b19c0b54338	7	2026-12-29 05:47:19.203598+00	sent	hotel	hotel.cancel	
01a2c056-9a4b-761c-802b-8b19c0b54338	8	2026-12-29 05:47:22.789524+00	reply	hotel	ok	
01a2c056-9a4b-761c-802b-8b19c0b54338	9	2026-12-29 05:47:22.789524+00	state		compensating -> compensated	
01a2c056-d601-7257-be2d-f47ed64fb9e0	1	2026-12-29 05:47:26.097426+00	started		version 1	
01a2c056-d601-7257-be2d-f47ed64fb9e0	2	2026-12-29 05:47:26.097426+00	sent	hotel	hotel.book	
01a2c056-d601-7257-be2d-f47ed64fb9e0	3	2026-12-29 05:47:30.583828+00	reply	hotel	ok	
01a2c056-d601-7257-be2d-f47ed64fb9e0	4	2026-12-29 05:47:30.583828+00	sent	card	card.charge	
01a2c056-d601-7257-be2d-f47ed64fb9e0	5	2026-12-29 05:47:33.858399+00	reply	card	refused	
01a2c056-d601-7257-be2d-f47ed64fb9e0	6	2026-12-29 05:47:33.858399+00	state		running -> compensating	
01a2c056-d601-7257-be2d-f47ed64fb9e0	7	2026-12-29 05:47:33.858399+00	sent	hotel	hotel.cancel	
01a2c056-d601-7257-be2d-f47ed64fb9e0	8	2026-12-29 05:47:37.590238+00	reply	hotel	refused	
01a2c056-d601-7257-be2d-f47ed64fb9e0	9	2026-12-29 05:47:37.590238+00	state		compensating -> undo_failed	
01a2c056-d601-7257-be2d-f47ed64fb9e0	10	2026-12-29 05:47:37.590238+00	stuck		undo_failed	
01a2c057-1029-73cc-94fa-1ef7641f9e2e	1	2026-12-29 05:47:40.995732+00	started		version 1	
01a2c057-1029-73cc-94fa-1ef7641f9e2e	2	2026-12-29 05:47:40.995732+00	sent	hotel	hotel.book	
01a2c057-1029-73cc-94fa-1ef7641f9e2e	3	2026-12-29 05:47:44.165508+00	operator		abandon: duplicate	ops
01a2c057-1029-73cc-94fa-1ef7641f9e2e	4	2026-12-29 05:47:44.165508+00	state		running -> abandoned	
01a2c057-25fe-7696-90d8-628398958475	1	2026-12-29 05:47:46.573507+00	started		version 1	
01a2c057-25fe-7696-90d8-628398958475	2	2026-12-29 05:47:46.573507+00	sent	hotel	hotel.book	
01a2c057-25fe-7696-90d8-628398958475	3	2026-12-29 05:47:49.89352+00	operator		cancel	ops
01a2c057-25fe-7696-90d8-628398958475	4	2026-12-29 05:47:49.89352+00	state		running -> compensating	
01a2c057-25fe-7696-90d8-628398958475	5	2026-12-29 05:47:55.237477+00	reply	hotel	refused	
01a2c057-25fe-7696-90d8-628398958475	6	2026-12-29 05:47:55.237477+00	state		compensating -> cancelled	
01a2c057-6fa1-75e2-ba33-c54dfb94f3de	1	2026-12-29 05:48:05.4196+00	started		version 1	
01a2c057-6fa1-75e2-ba33-c54dfb94f3de	2	2026-12-29 05:48:05.4196+00	sent	hotel	hotel.book	
01a2c057-6fa1-75e2-ba33-c54dfb94f3de	3	2026-12-29 05:48:08.989451+00	state		running -> needs_version	
01a2c057-6fa1-75e2-ba33-c54dfb94f3de	4	2026-12-29 05:48:08.989451+00	stuck		unknown_version	
\.


--
-- Data for Name: saga_instances; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.saga_instances (id, saga, version, fingerprint, saga_key, parent_id, state, saga_data, progress, failure_code, stuck_reason, row_version, started_at, updated_at, next_timer_at, finished_at) FROM stdin;
c8026c08-bd32-8f70-a841-55ac6f576554	order	1	code	signalled	\N	waiting	{"name":"signalled"}	{"steps":[],"timers":[],"last_generation":0,"history_size":5,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false,"queue":"shop","entries":3,"wait":{"step":"approved","for":"signal","signals":["approved"]}}			5	2026-12-29 05:45:26.505525+00	2026-12-29 05:45:36.400154+00	\N	\N
c0c728de-fdea-86f2-b2ba-8a40e4d7b242	order	1	code	undoing	\N	compensating	{"name":"undoing","hotel":true,"approved":false}	{"steps":[],"timers":[],"last_generation":0,"history_size":10,"turned_back":true,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false,"queue":"shop","entries":3,"wait":{"step":"hotel","for":"reply","command":"0e30c984-ec36-8925-aa5f-d0eac4eb2f36","undo":true}}	not_approved		8	2026-12-29 05:45:26.57351+00	2026-12-29 05:45:51.775605+00	\N	\N
c9b16260-9736-8a7a-a86b-85a9c1de42de	order	1	code	to_approve	\N	waiting	{"name":"to_approve"}	{"steps":[],"timers":[],"last_generation":0,"history_size":5,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false,"queue":"shop","entries":3,"wait":{"step":"approved","for":"signal","signals":["approved"]}}			5	2026-12-29 05:45:26.433521+00	2026-12-29 05:45:36.540563+00	\N	\N
6f811b41-0fa1-8097-a2a2-8a21c4eda4c1	order	1	code	parent_to_refuse	\N	waiting	{"name":"parent_to_refuse","parts":[{"name":"part","approved":true}]}	{"steps":[],"timers":[],"last_generation":0,"history_size":7,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false,"queue":"shop","entries":4,"wait":{"step":"approved","for":"signal","signals":["approved"]}}			7	2026-12-29 05:45:26.625511+00	2026-12-29 05:45:38.122714+00	\N	\N
985c8762-2d8b-8d01-a689-4c278a5f2ee9	order	1	code	shipped	\N	completed	{"name":"shipped","approved":true}	{"steps":[],"timers":[],"last_generation":0,"history_size":6,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false,"queue":"shop","entries":3}			6	2026-12-29 05:45:26.241516+00	2026-12-29 05:45:36.411526+00	\N	2026-12-29 05:45:36.411527+00
7bc0fbd9-98b7-8311-aa60-29e1f76720ce	order	1	code	booking	\N	running	{"name":"booking","hotel":true,"approved":true}	{"steps":[],"timers":[],"last_generation":0,"history_size":6,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false,"queue":"shop","entries":3,"wait":{"step":"hotel","for":"reply","command":"0d01dd8f-ca45-8838-ba2c-594185ae18ef"}}			5	2026-12-29 05:45:26.54554+00	2026-12-29 05:45:36.578246+00	\N	\N
1ef10ca5-67a9-8e23-8a52-2a3174b6660b	order	1	code	to_refuse	\N	waiting	{"name":"to_refuse"}	{"steps":[],"timers":[],"last_generation":0,"history_size":5,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false,"queue":"shop","entries":3,"wait":{"step":"approved","for":"signal","signals":["approved"]}}			5	2026-12-29 05:45:26.474332+00	2026-12-29 05:45:36.474441+00	\N	\N
5ee93cf9-35f5-80be-8c3d-897d8786bc14	order	1	code	undone	\N	compensated	{"name":"undone","approved":false}	{"steps":[],"timers":[],"last_generation":0,"history_size":9,"turned_back":true,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false,"queue":"shop","entries":2}	not_approved		9	2026-12-29 05:45:26.405568+00	2026-12-29 05:45:36.728242+00	\N	2026-12-29 05:45:36.728243+00
e3576e86-a4d1-8990-af02-92b253b182db	order	1	code	6f811b41-0fa1-8097-a2a2-8a21c4eda4c1/parts/0	6f811b41-0fa1-8097-a2a2-8a21c4eda4c1	completed	{"name":"part","approved":true}	{"steps":[],"timers":[],"last_generation":0,"history_size":6,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false,"queue":"shop","entries":3}			6	2026-12-29 05:45:36.635631+00	2026-12-29 05:45:37.629787+00	\N	2026-12-29 05:45:37.629788+00
90eb7403-4c26-8b56-a99c-27329e9d49ad	order	1	code	16dbbf4e-c903-8ae3-ae87-59ae2e842bd6/parts/1	16dbbf4e-c903-8ae3-ae87-59ae2e842bd6	waiting	{"name":"late"}	{"steps":[],"timers":[],"last_generation":0,"history_size":5,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false,"queue":"shop","entries":3,"wait":{"step":"approved","for":"signal","signals":["approved"]}}			5	2026-12-29 05:45:36.648727+00	2026-12-29 05:45:37.230872+00	\N	\N
ade3fb92-8fde-84e6-9f65-38ea736cf818	order	1	code	asleep	\N	waiting	{"name":"asleep","sleep":120,"approved":true}	{"steps":[],"timers":[],"last_generation":0,"history_size":5,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false,"queue":"shop","entries":3,"wait":{"step":"pause","for":"sleep","timer":5}}			5	2026-12-29 05:45:44.910145+00	2026-12-29 05:45:51.882079+00	2026-12-29 05:47:51.882081+00	\N
c3ebaaee-b1c3-823f-9e71-f714eb194cfb	order	0	code	new	\N	running	{"name":"new","approved":true}	{"steps":[],"timers":[],"last_generation":0,"history_size":0,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false,"queue":"shop","entries":0}			1	2026-12-29 05:45:58.721363+00	2026-12-29 05:45:58.721376+00	2026-12-29 05:45:58.721376+00	\N
962f2d28-4464-823d-aa02-cd20c5e813b3	order	1	code	16dbbf4e-c903-8ae3-ae87-59ae2e842bd6/parts/0	16dbbf4e-c903-8ae3-ae87-59ae2e842bd6	completed	{"name":"early","approved":true}	{"steps":[],"timers":[],"last_generation":0,"history_size":6,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false,"queue":"shop","entries":3}			6	2026-12-29 05:45:36.438791+00	2026-12-29 05:45:37.325717+00	\N	2026-12-29 05:45:37.325718+00
16dbbf4e-c903-8ae3-ae87-59ae2e842bd6	order	1	code	parent	\N	running	{"name":"parent","approved":true,"parts":[{"name":"early","approved":true},{"name":"late"}]}	{"steps":[],"timers":[],"last_generation":0,"history_size":5,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false,"queue":"shop","entries":3,"wait":{"step":"parts","for":"children","child":"90eb7403-4c26-8b56-a99c-27329e9d49ad"}}			5	2026-12-29 05:45:26.585858+00	2026-12-29 05:45:37.343629+00	\N	\N
01a2c055-b7d7-7410-ac51-3df0b2f05c29	trip	1	1c20e6ef89c8c733	running	\N	running	{"trip":"running"}	{"steps":[{"state":"sent","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-29T05:46:12.829426Z"},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null}],"timers":[{"kind":"timeout","step":"hotel","generation":1,"due_at":"2026-12-29T06:46:12.829426Z"}],"last_generation":1,"history_size":2,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false}			1	2026-12-29 05:46:12.829426+00	2026-12-29 05:46:12.829426+00	2026-12-29 06:46:12.829426+00	\N
01a2c055-91b8-72be-b565-4149922b68b9	trip	1	1c20e6ef89c8c733	needs_decision	\N	needs_decision	{"trip":"needs_decision","hotel_reply":{}}	{"steps":[{"state":"ok","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-29T05:46:08.686405Z"},{"state":"undecided","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"timeout","since":"2026-12-29T05:46:14.896260Z"},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null}],"timers":[],"last_generation":2,"history_size":7,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false}		pivot_unknown	3	2026-12-29 05:46:03.093481+00	2026-12-29 05:46:14.89626+00	\N	\N
01a2c055-cdc7-74fe-9435-490d0f503cd9	trip	1	1c20e6ef89c8c733	waiting	\N	waiting	{"trip":"waiting","hotel_reply":{},"card_reply":{}}	{"steps":[{"state":"ok","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-29T05:46:24.797592Z"},{"state":"ok","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-29T05:46:30.574895Z"},{"state":"waiting","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-29T05:46:30.574895Z"}],"timers":[],"last_generation":2,"history_size":6,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false}			3	2026-12-29 05:46:18.461257+00	2026-12-29 05:46:30.574895+00	\N	\N
01a2c056-d601-7257-be2d-f47ed64fb9e0	trip	1	1c20e6ef89c8c733	undo_failed	\N	undo_failed	{"trip":"undo_failed","hotel_reply":{}}	{"steps":[{"state":"undo_failed","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-29T05:47:37.590238Z"},{"state":"refused","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-29T05:47:33.858399Z"},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null}],"timers":[],"last_generation":3,"history_size":10,"turned_back":true,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false}	refused	undo_failed	4	2026-12-29 05:47:26.097426+00	2026-12-29 05:47:37.590238+00	\N	\N
01a2c056-1085-7447-9d17-0a48d2109a5b	trip	1	1c20e6ef89c8c733	completed	\N	completed	{"trip":"completed","hotel_reply":{},"card_reply":{}}	{"steps":[{"state":"ok","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-29T05:46:42.429637Z"},{"state":"ok","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-29T05:46:49.237625Z"},{"state":"ok","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-29T05:46:52.704984Z"}],"timers":[],"last_generation":3,"history_size":9,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false}			5	2026-12-29 05:46:35.537412+00	2026-12-29 05:46:55.799938+00	\N	2026-12-29 05:46:55.799938+00
01a2c056-9a4b-761c-802b-8b19c0b54338	trip	1	1c20e6ef89c8c733	compensated	\N	compensated	{"trip":"compensated","hotel_reply":{}}	{"steps":[{"state":"undone","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-29T05:47:22.789524Z"},{"state":"refused","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-29T05:47:19.203598Z"},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null}],"timers":[],"last_generation":3,"history_size":9,"turned_back":true,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false}	refused		4	2026-12-29 05:47:10.814478+00	2026-12-29 05:47:22.789524+00	\N	2026-12-29 05:47:22.789524+00
01a2c056-6046-73a2-a1b7-d4036ee3cd57	trip	1	1c20e6ef89c8c733	compensating	\N	compensating	{"trip":"compensating","hotel_reply":{}}	{"steps":[{"state":"undoing","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-29T05:47:06.962256Z"},{"state":"refused","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-29T05:47:06.962256Z"},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null}],"timers":[{"kind":"timeout","step":"hotel","generation":3,"due_at":"2026-12-29T06:47:06.962256Z"}],"last_generation":3,"history_size":7,"turned_back":true,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false}	refused		3	2026-12-29 05:46:55.956433+00	2026-12-29 05:47:06.962256+00	2026-12-29 06:47:06.962256+00	\N
01a2c057-1029-73cc-94fa-1ef7641f9e2e	trip	1	1c20e6ef89c8c733	abandoned	\N	abandoned	{"trip":"abandoned"}	{"steps":[{"state":"sent","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-29T05:47:40.995732Z"},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null}],"timers":[],"last_generation":1,"history_size":4,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false}			2	2026-12-29 05:47:40.995732+00	2026-12-29 05:47:44.165508+00	\N	2026-12-29 05:47:44.165508+00
01a2c057-25fe-7696-90d8-628398958475	trip	1	1c20e6ef89c8c733	cancelled	\N	cancelled	{"trip":"cancelled"}	{"steps":[{"state":"refused","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-29T05:47:55.237477Z"},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null}],"timers":[],"last_generation":2,"history_size":6,"turned_back":true,"cancelled":true,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false}	cancelled		4	2026-12-29 05:47:46.573507+00	2026-12-29 05:47:55.237477+00	\N	2026-12-29 05:47:55.237477+00
01a2c057-6fa1-75e2-ba33-c54dfb94f3de	trip	1	1c20e6ef89c8c733	needs_version	\N	needs_version	{"trip":"needs_version"}	{"steps":[{"state":"sent","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-29T05:48:05.419600Z"},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null}],"timers":[{"kind":"timeout","step":"hotel","generation":1,"due_at":"2026-12-29T06:48:05.419600Z"},{"kind":"resume","step":"","generation":2,"due_at":"2026-12-29T05:48:38.989451Z"}],"last_generation":2,"history_size":4,"turned_back":false,"cancelled":false,"overdue":false,"parked":"unknown_version","held":[{"kind":"reply","subject":"6afa75b5-5ad3-800b-a375-46758368e839","content":{"answer":"ok","code":"","payload":"{}"}}],"locks":[],"parent_undoes":false}		unknown_version	2	2026-12-29 05:48:05.4196+00	2026-12-29 05:48:08.989451+00	2026-12-29 05:48:38.989451+00	\N
\.


--
-- Data for Name: saga_keys; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.saga_keys (saga, saga_key, instance_id) FROM stdin;
trip	needs_decision	01a2c055-91b8-72be-b565-4149922b68b9
trip	running	01a2c055-b7d7-7410-ac51-3df0b2f05c29
trip	waiting	01a2c055-cdc7-74fe-9435-490d0f503cd9
trip	completed	01a2c056-1085-7447-9d17-0a48d2109a5b
trip	compensating	01a2c056-6046-73a2-a1b7-d4036ee3cd57
trip	compensated	01a2c056-9a4b-761c-802b-8b19c0b54338
trip	undo_failed	01a2c056-d601-7257-be2d-f47ed64fb9e0
trip	abandoned	01a2c057-1029-73cc-94fa-1ef7641f9e2e
trip	cancelled	01a2c057-25fe-7696-90d8-628398958475
trip	needs_version	01a2c057-6fa1-75e2-ba33-c54dfb94f3de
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

SELECT pg_catalog.setval('public.inbox_messages_id_seq', 6, true);


--
-- Name: outbox_events_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.outbox_events_seq', 194, true);


--
-- Name: postrider_audit_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.postrider_audit_id_seq', 35, true);


--
-- Name: outbox_deliveries attempts_fit_the_delays; Type: CHECK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE public.outbox_deliveries
    ADD CONSTRAINT attempts_fit_the_delays CHECK (((attempts <= 1) OR (attempts <= (json_array_length((retry_delays)::json) + 1)))) NOT VALID;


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
-- Name: inbox_receivers inbox_receivers_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.inbox_receivers
    ADD CONSTRAINT inbox_receivers_pkey PRIMARY KEY (id);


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
-- Name: outbox_housekeeping outbox_housekeeping_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.outbox_housekeeping
    ADD CONSTRAINT outbox_housekeeping_pkey PRIMARY KEY (id);


--
-- Name: outbox_job_failures outbox_job_failures_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.outbox_job_failures
    ADD CONSTRAINT outbox_job_failures_pkey PRIMARY KEY (delivery_id, dispatch_id);


--
-- Name: outbox_job_results outbox_job_results_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.outbox_job_results
    ADD CONSTRAINT outbox_job_results_pkey PRIMARY KEY (delivery_id);


--
-- Name: outbox_job_schedules outbox_job_schedules_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.outbox_job_schedules
    ADD CONSTRAINT outbox_job_schedules_pkey PRIMARY KEY (name);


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
-- Name: outbox_service_failures outbox_service_failures_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.outbox_service_failures
    ADD CONSTRAINT outbox_service_failures_pkey PRIMARY KEY (service, relay);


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
-- Name: outbox_deliveries state_is_valid; Type: CHECK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE public.outbox_deliveries
    ADD CONSTRAINT state_is_valid CHECK ((public.outbox_check_delivery_state(status, route, current, finished_at, delivery_timeout_at, dispatch_id, dispatched_at, serial_limit, serial_slot, LEAST(attempts, deaths, snoozes, interruptions)) AND ((worker IS NULL) OR (job IS NOT NULL)))) NOT VALID;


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

CREATE UNIQUE INDEX outbox_deliveries_current_key ON public.outbox_deliveries USING btree (event_seq, route) WHERE (current AND (kind = 'publish'::text));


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
-- Name: outbox_job_schedules_next_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX outbox_job_schedules_next_idx ON public.outbox_job_schedules USING btree (next_at);


--
-- Name: outbox_jobs_event_key; Type: INDEX; Schema: public; Owner: -
--

CREATE UNIQUE INDEX outbox_jobs_event_key ON public.outbox_deliveries USING btree (event_seq, job, queue, generation) WHERE ((kind = 'job'::text) AND (route <> '@enqueue'::text));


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
-- Name: outbox_deliveries outbox_deliveries_check_changed; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER outbox_deliveries_check_changed AFTER UPDATE OF slot, ordering_key, retry_delays, timeout_ms, on_failed, generation, kind, job, queue, transport, priority, serial_key, serial_limit, unique_key, on_worker_death, max_deaths, timeout_limit_ms, cancel_requested_at, percent, checkpoint, hooks ON public.outbox_deliveries FOR EACH ROW EXECUTE FUNCTION public.outbox_check_delivery();


--
-- Name: outbox_deliveries outbox_deliveries_check_new; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER outbox_deliveries_check_new BEFORE INSERT ON public.outbox_deliveries FOR EACH ROW EXECUTE FUNCTION public.outbox_check_delivery();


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
-- Name: outbox_job_results outbox_job_results_delivery_id_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.outbox_job_results
    ADD CONSTRAINT outbox_job_results_delivery_id_fkey FOREIGN KEY (delivery_id) REFERENCES public.outbox_deliveries(id) ON DELETE CASCADE;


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


