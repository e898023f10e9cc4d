-- The results of jobs, and the schedules that applications define in code. Functions that write
-- many jobs or events at once, and longer names for jobs.
--
-- Locks: creates new tables, and locks outbox_deliveries for a moment to add the foreign key.

-- A result is payload data, so it is not in outbox_deliveries, which the role `monitor` can read.
CREATE TABLE {schema}{prefix}outbox_job_results (
  delivery_id uuid NOT NULL,
  result text NOT NULL,
  CONSTRAINT {prefix}outbox_job_results_pkey PRIMARY KEY (delivery_id),
  CONSTRAINT {prefix}outbox_job_results_delivery_id_fkey FOREIGN KEY (delivery_id)
    REFERENCES {schema}{prefix}outbox_deliveries (id) ON DELETE CASCADE
);

-- Slots up to decided_until have run or were skipped, and workers look at the row again at next_at.
-- declared_until is set if workers declare the schedule, and they keep moving it ahead. problem says
-- why the schedule cannot run.
CREATE TABLE {schema}{prefix}outbox_job_schedules (
  name text NOT NULL,
  cron text NOT NULL,
  time_zone text NOT NULL,
  job text NOT NULL,
  queue text NOT NULL,
  options text NOT NULL,
  payload text NOT NULL,
  decided_until timestamptz NOT NULL,
  next_at timestamptz NOT NULL,
  declared_until timestamptz,
  paused_at timestamptz,
  last_slot_at timestamptz,
  last_job_id text,
  problem text,
  CONSTRAINT {prefix}outbox_job_schedules_pkey PRIMARY KEY (name),
  CONSTRAINT name_is_not_empty CHECK (name <> ''),
  CONSTRAINT payload_has_at_most_64_kib CHECK (octet_length(payload) <= 65536),
  CONSTRAINT options_have_at_most_64_kib CHECK (octet_length(options) <= 65536)
);

CREATE INDEX {prefix}outbox_job_schedules_next_idx
  ON {schema}{prefix}outbox_job_schedules (next_at);

-- Refuses the options of a job that the constraints of outbox_deliveries would let pass.
CREATE FUNCTION {schema}{prefix}outbox_check_job_options(options jsonb)
RETURNS void
LANGUAGE plpgsql
AS $$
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
$$;

-- Writes checked jobs with their events, and returns their ids in order. A job's fields override
-- the options. The events are stored as routed, because no relay has to route them.
CREATE FUNCTION {schema}{prefix}outbox_insert_jobs(jobs jsonb, options jsonb)
RETURNS SETOF uuid
LANGUAGE plpgsql
AS $$
BEGIN
  RETURN QUERY
  WITH given AS MATERIALIZED (
    SELECT j.place, coalesce(o.id, {schema}{prefix}outbox_uuidv7()) AS job_id, o.*,
      pg_catalog.clock_timestamp() AS now
    FROM pg_catalog.jsonb_array_elements(jobs) WITH ORDINALITY AS j (fields, place),
      pg_catalog.jsonb_to_record(options || j.fields) AS o (
        id uuid, payload text, headers text, job text, queue text, priority smallint,
        run_at timestamptz, delay_ms bigint, retry_delays text, timeout_ms bigint,
        timeout_limit_ms bigint, on_worker_death text, max_deaths smallint, serial_key text,
        serial_limit smallint, unique_key text, hooks text)),
  events AS (
    INSERT INTO {schema}{prefix}outbox_events AS e (id, type, payload, headers, routed_at)
    SELECT g.job_id, g.job, coalesce(g.payload, '{}'), g.headers, g.now
    FROM given AS g
    ORDER BY g.place
    RETURNING e.id, e.seq),
  deliveries AS (
    INSERT INTO {schema}{prefix}outbox_deliveries (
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

-- Writes one checked job that has a unique key, unless an open job has the key and keeps it.
CREATE FUNCTION {schema}{prefix}outbox_insert_unique_job(fields jsonb, OUT id uuid, OUT outcome text)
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
      UPDATE {schema}{prefix}outbox_deliveries AS d
      SET finished_at = CASE d.status WHEN 'pending' THEN pg_catalog.clock_timestamp() END,
        failure_code = CASE d.status WHEN 'pending' THEN 'replaced' ELSE d.failure_code END,
        failure_detail = CASE d.status WHEN 'pending' THEN '' ELSE d.failure_detail END,
        unique_key = CASE d.status WHEN 'pending' THEN d.unique_key END,
        status = CASE d.status WHEN 'pending' THEN 'cancelled' ELSE d.status END
      WHERE d.job = job_name AND d.unique_key = job_key AND d.status IN ('pending', 'dispatched')
      RETURNING d.id INTO earlier;
      IF FOUND THEN
        outcome := 'replaced';
        UPDATE {schema}{prefix}outbox_deliveries AS d
        SET serial_key = chain, serial_limit = 1, serial_slot = 0
        WHERE d.id = earlier AND d.status = 'dispatched' AND d.serial_key IS NULL
          AND NOT EXISTS (
            SELECT FROM {schema}{prefix}outbox_deliveries AS o
            WHERE o.queue = d.queue AND o.serial_key = chain AND o.serial_slot = 0);
      END IF;
    ELSE
      SELECT d.id INTO earlier
      FROM {schema}{prefix}outbox_deliveries AS d
      WHERE d.job = job_name AND d.unique_key = job_key AND d.status IN ('pending', 'dispatched');
      IF FOUND THEN
        id := earlier;
        outcome := 'skipped';
        RETURN;
      END IF;
    END IF;
    BEGIN
      id := {schema}{prefix}outbox_insert_jobs('[{}]', fields);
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

-- Enqueues jobs in the caller's transaction, and returns one row for each of them, in order. The
-- outcome is inserted, skipped or replaced. For a skipped job, id is that of the open job.
CREATE FUNCTION {schema}{prefix}postrider_enqueue_jobs(jobs jsonb, options jsonb DEFAULT '{}')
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

-- Writes events in the caller's transaction, in order, and returns their number. It locks their
-- aggregates first and in one order, so that two batches do not deadlock.
CREATE FUNCTION {schema}{prefix}postrider_emit_events(events jsonb)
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
    payload_bytes, available_at)
  SELECT coalesce(e.id, {schema}{prefix}outbox_uuidv7()), e.type, e.aggregate_type, e.aggregate_id,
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
