-- Deletes the results of jobs, and the schedules that applications have defined.
--
-- Locks: those tables, and outbox_deliveries for a moment.
DROP TABLE {schema}{prefix}outbox_job_results;

DROP TABLE {schema}{prefix}outbox_job_schedules;

DROP FUNCTION {schema}{prefix}postrider_emit_events;

DROP FUNCTION {schema}{prefix}postrider_enqueue_jobs;

DROP FUNCTION {schema}{prefix}outbox_insert_unique_job;

DROP FUNCTION {schema}{prefix}outbox_insert_jobs;

DROP FUNCTION {schema}{prefix}outbox_check_job_options;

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
