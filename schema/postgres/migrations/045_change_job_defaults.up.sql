-- A new job is retried for a day, its dead letter holds up its serial key, and it takes its unique key
-- from a job that has begun. The functions also take the option on_failed.
--
-- Oldest version: 0.7.0
-- Locks: none.

CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_check_job_options(options jsonb)
RETURNS void
LANGUAGE plpgsql
AS $$
DECLARE
  unknown jsonb := options - ARRAY['job', 'queue', 'priority', 'run_at', 'delay_ms', 'retry_delays',
    'timeout_ms', 'timeout_limit_ms', 'on_worker_death', 'max_deaths', 'serial_key', 'serial_limit',
    'unique_key', 'replace', 'hooks', 'headers', 'fairness_key', 'expires_after_ms', 'on_failed'];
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
    WHEN pg_catalog.octet_length(options ->> 'fairness_key') NOT BETWEEN 1 AND 255
      THEN 'fairness_key must have 1 to 255 bytes'
    WHEN (options ->> 'expires_after_ms')::bigint NOT BETWEEN 1 AND 31536000000
      THEN 'expires_after_ms must be between 1 ms and 365 days'
    WHEN options ->> 'on_failed' NOT IN ('halt', 'skip')
      OR (options ->> 'on_failed' = 'halt' AND options ->> 'serial_key' IS NULL)
      THEN 'on_failed must be skip, or halt with a serial_key'
    WHEN (options ->> 'replace')::boolean AND options ->> 'unique_key' IS NULL
      THEN 'replace needs a unique_key'
    WHEN options ->> 'expires_after_ms' IS NOT NULL AND options ->> 'unique_key' IS NOT NULL
      AND (options ->> 'replace')::boolean IS NOT TRUE
      THEN 'unique_key with expires_after_ms needs replace, or a job could be skipped for one '
        'that then expires'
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

CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_insert_jobs(jobs jsonb, options jsonb)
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
        serial_limit smallint, unique_key text, hooks text, fairness_key text,
        expires_after_ms bigint, on_failed text)),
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
      max_deaths, serial_key, serial_limit, unique_key, hooks, fairness_key, expires_at)
    SELECT e.id, e.seq, e.id, ('x' || pg_catalog.md5(e.id::text))::bit(14)::integer, '@enqueue',
      'pending', 'job', 'database',
      -- The clients of 0.7.0 do not say that the turns of a saga skip.
      coalesce(g.on_failed, CASE
        WHEN g.serial_key IS NOT NULL AND coalesce(g.serial_limit, 1) = 1
          AND NOT pg_catalog.starts_with(g.job, 'saga.') THEN 'halt' ELSE 'skip' END),
      g.job, coalesce(g.queue, 'default'),
      coalesce(g.priority, 0),
      coalesce(g.run_at, g.now + coalesce(g.delay_ms, 0) * interval '1 ms'),
      coalesce(pg_catalog.replace(g.retry_delays, ' ', ''),
        '[1000,5000,30000,120000,600000,1800000' || pg_catalog.repeat(',3600000', 24) || ']'),
      coalesce(g.timeout_ms, 600000),
      coalesce(g.timeout_limit_ms, greatest(g.timeout_ms, 86400000)),
      coalesce(g.on_worker_death, 'retry'),
      coalesce(g.max_deaths, CASE g.on_worker_death WHEN 'fail' THEN 0 ELSE 2 END),
      g.serial_key, CASE WHEN g.serial_key IS NOT NULL THEN coalesce(g.serial_limit, 1) END,
      g.unique_key, nullif(g.hooks, '{}'), g.fairness_key,
      coalesce(g.run_at, g.now + coalesce(g.delay_ms, 0) * interval '1 ms')
        + g.expires_after_ms * interval '1 ms'
    FROM given AS g
      INNER JOIN events AS e ON e.id = g.job_id)
  SELECT g.job_id FROM given AS g ORDER BY g.place;
END
$$;

-- Makes room for a job with this name and unique key, unless `waiting` is the job that keeps the
-- key. That one is locked, so that it cannot start before the caller has committed. A job that has
-- begun cannot keep it, because its checkpoint or its receipt may make it skip the new work. `chain`
-- is the serial key that makes the new job wait for such a job, which could otherwise finish last.
CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_take_unique_key(
  job_name text, job_key text, replaces boolean, INOUT chain text, OUT waiting uuid,
  OUT taken boolean)
LANGUAGE plpgsql
AS $$
DECLARE
  holder record;
BEGIN
  SELECT d.id, d.status, d.dispatch_id IS NOT NULL OR d.generation > 1 AS has_begun INTO holder
  FROM {schema}{prefix}outbox_deliveries AS d
  WHERE d.job = job_name AND d.unique_key = job_key AND d.status IN ('pending', 'dispatched')
  FOR NO KEY UPDATE;
  taken := FOUND AND (replaces OR holder.has_begun);
  IF FOUND AND NOT taken THEN
    waiting := holder.id;
    RETURN;
  END IF;
  IF replaces OR taken THEN
    chain := coalesce(chain, 'replace:' || pg_catalog.left(pg_catalog.encode(
      pg_catalog.sha256(pg_catalog.convert_to(job_name || ' ' || job_key, 'UTF8')), 'hex'), 32));
  END IF;
  IF taken AND replaces AND holder.status = 'pending' THEN
    UPDATE {schema}{prefix}outbox_deliveries AS d
    SET finished_at = pg_catalog.clock_timestamp(), failure_code = 'replaced', failure_detail = '',
      status = 'cancelled'
    WHERE d.id = holder.id;
  ELSIF taken THEN
    UPDATE {schema}{prefix}outbox_deliveries AS d SET unique_key = NULL WHERE d.id = holder.id;
    UPDATE {schema}{prefix}outbox_deliveries AS d
    SET serial_key = chain, serial_limit = 1,
      serial_slot = CASE d.status WHEN 'dispatched' THEN 0 END
    WHERE d.id = holder.id AND d.serial_key IS NULL
      AND (d.status = 'pending' OR NOT EXISTS (
        SELECT FROM {schema}{prefix}outbox_deliveries AS o
        WHERE o.queue = d.queue AND o.serial_key = chain AND o.serial_slot = 0));
  END IF;
END
$$;

-- It runs with the caller's privileges, and default privileges may withhold it from the callers.
GRANT EXECUTE ON FUNCTION {schema}{prefix}outbox_take_unique_key TO PUBLIC;

CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_insert_unique_job(
  fields jsonb, OUT id uuid, OUT outcome text)
LANGUAGE plpgsql
AS $$
#variable_conflict use_column
DECLARE
  replaces boolean := coalesce((fields ->> 'replace')::boolean, false);
  place record;
BEGIN
  outcome := 'inserted';
  FOR try IN 1..10 LOOP
    place := {schema}{prefix}outbox_take_unique_key(
      fields ->> 'job', fields ->> 'unique_key', replaces, fields ->> 'serial_key');
    IF place.waiting IS NOT NULL THEN
      id := place.waiting;
      outcome := 'skipped';
      RETURN;
    END IF;
    IF replaces AND place.taken THEN
      outcome := 'replaced';
    END IF;
    IF place.chain IS NOT NULL AND fields ->> 'serial_key' IS NULL THEN
      fields :=
        fields || pg_catalog.jsonb_build_object('serial_key', place.chain, 'on_failed', 'skip');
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
  chain text := nullif($6, '');
  delays text :=
    '[1000,5000,30000,120000,600000,1800000' || pg_catalog.repeat(',3600000', 24) || ']';
  new_seq bigint;
  new_event uuid := coalesce(given_id, {schema}{prefix}outbox_uuidv7());
  new_slot smallint := ('x' || pg_catalog.md5(new_event::text))::bit(14)::integer;
  key_hash integer;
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
        SELECT (ARRAY[1000, 5000, 30000, 120000, 600000, 1800000, 3600000])[least(n, 7)]
        FROM pg_catalog.generate_series(1, $8 - 1) AS n));
    END IF;
  END IF;

  IF given_key IS NOT NULL THEN
    -- Callers with the same key take turns, so the second one sees the job of the first.
    key_hash := pg_catalog.hashtext(given_type || ' ' || given_key);
    setting := CASE
      WHEN pg_catalog.length(pg_catalog.current_setting('postrider.key_locks', true)) >= 64
        THEN ''
      ELSE pg_catalog.set_config('postrider.key_locks', pg_catalog.concat(
        pg_catalog.current_setting('postrider.key_locks', true), '.',
        pg_catalog.pg_advisory_xact_lock_shared(1349743999, key_hash)), true)
    END || pg_catalog.pg_advisory_xact_lock(
      1349743999, key_hash # '{schema}{prefix}outbox_events'::regclass::integer)::text;
    -- A repeated call with an id writes nothing, and so must not take the key.
    IF NOT EXISTS (SELECT FROM {schema}{prefix}outbox_events AS e WHERE e.id = given_id) THEN
      SELECT k.chain, k.waiting INTO chain, job_id
      FROM {schema}{prefix}outbox_take_unique_key(given_type, given_key, false, chain) AS k;
    END IF;
    IF job_id IS NOT NULL THEN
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
    600000, CASE WHEN $6 <> '' THEN 'halt' ELSE 'skip' END,
    coalesce($4, pg_catalog.clock_timestamp()), 'job', given_type, $1, 'database',
    coalesce($7, 0), chain, CASE WHEN chain IS NOT NULL THEN 1 END, given_key, 'retry', 2, 86400000)
  RETURNING d.id INTO job_id;
  setting := pg_catalog.set_config('postrider.copying_job', '', true);
  RETURN job_id;
END
$$;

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
    PERFORM CASE
      WHEN pg_catalog.length(pg_catalog.current_setting('postrider.key_locks', true)) >= 64
        THEN ''
      ELSE pg_catalog.set_config('postrider.key_locks', pg_catalog.concat(
        pg_catalog.current_setting('postrider.key_locks', true), '.',
        pg_catalog.pg_advisory_xact_lock_shared(1349743999, k.hash)), true)
    END || pg_catalog.pg_advisory_xact_lock(
      1349743999, k.hash # '{schema}{prefix}outbox_events'::regclass::integer)::text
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
