-- Lets writers of jobs commit in groups, and makes a single job cheaper under the same rules.
--
-- Oldest version: 0.3.0
-- Locks: outbox_deliveries exclusively, for a moment. No row is read. Writers of events do not wait.

-- The rule of outbox_wake_relay in step 024. All queues share the two locks, or writers of different
-- queues would still commit one by one.
CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_wake_workers()
RETURNS trigger
LANGUAGE plpgsql
AS $$
DECLARE
  is_first boolean := pg_catalog.pg_try_advisory_xact_lock(1349743993, TG_RELID::integer);
  channel text;
  done boolean;
BEGIN
  IF is_first OR pg_catalog.pg_try_advisory_xact_lock(1349743994, TG_RELID::integer) THEN
    channel := 'postrider_jobs_' || pg_catalog.md5(TG_TABLE_SCHEMA || '.{prefix}outbox_deliveries');
    done := pg_catalog.pg_notify(channel, pg_catalog.left(NEW.queue, 255)) IS NULL
      OR is_first
      OR pg_catalog.pg_notify(channel, '*') IS NULL;
  END IF;
  RETURN NULL;
END
$$;

-- True for a job that a worker can fetch now, unless the transaction's previous one had its queue.
CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_must_wake_workers(
  queue text, transport text, status text, available_at timestamptz)
RETURNS boolean
LANGUAGE plpgsql
STRICT
AS $$
BEGIN
  RETURN pg_catalog.current_setting('postrider.told_queue', true) IS DISTINCT FROM queue
    AND transport = 'database'
    AND status = 'pending'
    AND available_at <= pg_catalog.clock_timestamp()
    AND pg_catalog.set_config('postrider.told_queue', queue, true) IS NOT NULL;
END
$$;

GRANT EXECUTE ON FUNCTION {schema}{prefix}outbox_must_wake_workers TO PUBLIC;

DROP TRIGGER IF EXISTS {prefix}outbox_jobs_tell_of_new ON {schema}{prefix}outbox_deliveries;

CREATE CONSTRAINT TRIGGER {prefix}outbox_jobs_tell_of_new
  AFTER INSERT ON {schema}{prefix}outbox_deliveries
  DEFERRABLE INITIALLY DEFERRED
  FOR EACH ROW
  WHEN ({schema}{prefix}outbox_must_wake_workers(
    NEW.queue, NEW.transport, NEW.status, NEW.available_at))
  EXECUTE FUNCTION {schema}{prefix}outbox_wake_workers();

DROP TRIGGER IF EXISTS {prefix}outbox_jobs_tell_of_due_again ON {schema}{prefix}outbox_deliveries;

CREATE CONSTRAINT TRIGGER {prefix}outbox_jobs_tell_of_due_again
  AFTER UPDATE OF status, available_at ON {schema}{prefix}outbox_deliveries
  DEFERRABLE INITIALLY DEFERRED
  FOR EACH ROW
  WHEN (NEW.status = 'pending'
    AND {schema}{prefix}outbox_must_wake_workers(
      NEW.queue, NEW.transport, NEW.status, NEW.available_at))
  EXECUTE FUNCTION {schema}{prefix}outbox_wake_workers();

-- The server parses each CHECK for every statement, also for the insert of a job that its function
-- has already checked. So the last two move into triggers, under the same rules.
ALTER TABLE {schema}{prefix}outbox_deliveries
  DROP CONSTRAINT IF EXISTS state_is_valid,
  DROP CONSTRAINT IF EXISTS attempts_fit_the_delays;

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
  RETURN NEW;
END
$$;

DROP TRIGGER IF EXISTS {prefix}outbox_deliveries_stay_valid ON {schema}{prefix}outbox_deliveries;

-- The condition checks the state, and leaves only the rare rows to the function.
CREATE TRIGGER {prefix}outbox_deliveries_stay_valid
  AFTER UPDATE ON {schema}{prefix}outbox_deliveries
  FOR EACH ROW
  WHEN (
    NOT {schema}{prefix}outbox_check_delivery_state(
      NEW.status, NEW.route, NEW.current, NEW.finished_at, NEW.delivery_timeout_at, NEW.dispatch_id,
      NEW.dispatched_at, NEW.serial_limit, NEW.serial_slot,
      least(NEW.attempts, NEW.deaths, NEW.snoozes, NEW.interruptions))
    OR NEW.attempts > 1
    OR NEW.worker IS NOT NULL AND NEW.job IS NULL)
  EXECUTE FUNCTION {schema}{prefix}outbox_check_delivery();

-- The same as in step 017, without checking anything twice. A job that an operator has retried is
-- returned under its first id.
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
      ORDER BY d.generation, d.id DESC
      LIMIT 1);
  END IF;

  -- Each value is a constant or was checked above.
  setting := pg_catalog.set_config('postrider.copying_job', 'on', true);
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
  setting := pg_catalog.set_config('postrider.copying_job', '', true);
  RETURN job_id;
END
$$;

-- The same as in step 017, but for the first id of a retried job.
CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_insert_unique_job(
  fields jsonb, OUT id uuid, OUT outcome text)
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
      SELECT coalesce(
        (
          SELECT g.id
          FROM {schema}{prefix}outbox_deliveries AS g
          WHERE d.generation > 1
            AND g.event_seq = d.event_seq AND g.route = d.route AND g.generation = 1),
        d.id) INTO earlier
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
