-- A job's fairness key, under which it takes turns with others, and the time at which it expires.
--
-- Locks: outbox_deliveries exclusively, while it is read twice to build two empty indexes: less than a
-- second per million rows. Relays, workers and applications that enqueue jobs wait for that long.
-- Nobody waits if you first run the next three statements yourself, with CREATE INDEX CONCURRENTLY.
ALTER TABLE {schema}{prefix}outbox_deliveries
  ADD COLUMN IF NOT EXISTS fairness_key text,
  ADD COLUMN IF NOT EXISTS expires_at timestamptz;

CREATE INDEX IF NOT EXISTS {prefix}outbox_jobs_fairness_idx
  ON {schema}{prefix}outbox_deliveries (queue, fairness_key, transport, priority, available_at, id)
  WHERE fairness_key IS NOT NULL AND status = 'pending';

CREATE INDEX IF NOT EXISTS {prefix}outbox_jobs_expiry_idx
  ON {schema}{prefix}outbox_deliveries (expires_at)
  WHERE expires_at IS NOT NULL AND status = 'pending';

-- The same two functions as in step 017, with the options fairness_key and expires_after_ms.
CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_check_job_options(options jsonb)
RETURNS void
LANGUAGE plpgsql
AS $$
DECLARE
  unknown jsonb := options - ARRAY['job', 'queue', 'priority', 'run_at', 'delay_ms', 'retry_delays',
    'timeout_ms', 'timeout_limit_ms', 'on_worker_death', 'max_deaths', 'serial_key', 'serial_limit',
    'unique_key', 'replace', 'hooks', 'headers', 'fairness_key', 'expires_after_ms'];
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
        expires_after_ms bigint)),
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
      'pending', 'job', 'database', 'skip', g.job, coalesce(g.queue, 'default'),
      coalesce(g.priority, 0),
      coalesce(g.run_at, g.now + coalesce(g.delay_ms, 0) * interval '1 ms'),
      coalesce(pg_catalog.replace(g.retry_delays, ' ', ''), '[1000,5000,30000,120000,600000]'),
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
