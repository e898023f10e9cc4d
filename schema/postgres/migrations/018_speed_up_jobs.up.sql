-- Cheaper writes to outbox_deliveries, under the same rules.
--
-- Locks: outbox_deliveries exclusively, while it is read twice to build two indexes: about a second
-- per million rows. Relays, workers and applications that enqueue jobs wait for that long.

-- The server parses and plans all CHECK constraints of a table anew for every statement, but it
-- compiles a function once per session. So the rules move into two functions, which report a broken
-- rule under the name that its constraint had.

-- The rules for the columns that change with each attempt.
CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_check_delivery_state(
  status text,
  route text,
  is_current boolean,
  finished_at timestamptz,
  delivery_timeout_at timestamptz,
  dispatch_id uuid,
  dispatched_at timestamptz,
  serial_limit smallint,
  serial_slot smallint,
  lowest_count integer)
RETURNS boolean
LANGUAGE plpgsql
IMMUTABLE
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

-- Whoever writes the table runs this function, also where functions are not public by default.
GRANT EXECUTE ON FUNCTION {schema}{prefix}outbox_check_delivery_state TO PUBLIC;

-- The rules for the other columns, which fetching and recording do not write.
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
  END;
BEGIN
  IF broken_rule IS NOT NULL THEN
    RAISE EXCEPTION 'this delivery breaks the rule %', broken_rule
    USING ERRCODE = 'check_violation', CONSTRAINT = broken_rule, TABLE = TG_TABLE_NAME;
  END IF;
  RETURN NEW;
END
$$;

-- NOT VALID skips a scan of the rows, which the dropped constraints have checked. IF EXISTS lets
-- the step run again on a database that was restored without its bookkeeping.
ALTER TABLE {schema}{prefix}outbox_deliveries
  DROP CONSTRAINT IF EXISTS slot_has_14_bits,
  DROP CONSTRAINT IF EXISTS status_is_known,
  DROP CONSTRAINT IF EXISTS retry_delays_are_a_json_array,
  DROP CONSTRAINT IF EXISTS attempts_fit_the_delays,
  DROP CONSTRAINT IF EXISTS timeout_is_not_negative,
  DROP CONSTRAINT IF EXISTS on_failed_is_known,
  DROP CONSTRAINT IF EXISTS generation_is_positive,
  DROP CONSTRAINT IF EXISTS route_is_empty_exactly_while_held,
  DROP CONSTRAINT IF EXISTS finished_at_is_set_exactly_when_final,
  DROP CONSTRAINT IF EXISTS dispatched_rows_have_a_dispatch_and_a_deadline,
  DROP CONSTRAINT IF EXISTS only_failed_rows_become_history,
  DROP CONSTRAINT IF EXISTS kind_is_known,
  DROP CONSTRAINT IF EXISTS jobs_are_whole,
  DROP CONSTRAINT IF EXISTS serial_jobs_have_a_key_and_a_limit,
  DROP CONSTRAINT IF EXISTS serial_jobs_run_in_a_slot,
  DROP CONSTRAINT IF EXISTS jobs_count_from_0,
  DROP CONSTRAINT IF EXISTS hooks_are_a_json_object,
  DROP CONSTRAINT IF EXISTS percent_is_up_to_100,
  DROP CONSTRAINT IF EXISTS checkpoint_has_at_most_64_kib,
  DROP CONSTRAINT IF EXISTS state_is_valid,
  ADD CONSTRAINT attempts_fit_the_delays CHECK (
    attempts <= 1 OR attempts <= json_array_length(retry_delays::json) + 1) NOT VALID,
  ADD CONSTRAINT state_is_valid CHECK (
    {schema}{prefix}outbox_check_delivery_state(
      status, route, current, finished_at, delivery_timeout_at, dispatch_id, dispatched_at,
      serial_limit, serial_slot, least(attempts, deaths, snoozes, interruptions))
    AND (worker IS NULL OR job IS NOT NULL)) NOT VALID;

DROP TRIGGER IF EXISTS {prefix}outbox_deliveries_check_new ON {schema}{prefix}outbox_deliveries;

CREATE TRIGGER {prefix}outbox_deliveries_check_new
  BEFORE INSERT ON {schema}{prefix}outbox_deliveries
  FOR EACH ROW
  EXECUTE FUNCTION {schema}{prefix}outbox_check_delivery();

DROP TRIGGER IF EXISTS {prefix}outbox_deliveries_check_changed ON {schema}{prefix}outbox_deliveries;

-- AFTER, because a BEFORE UPDATE trigger makes every update lock its row first.
CREATE TRIGGER {prefix}outbox_deliveries_check_changed
  AFTER UPDATE OF slot, ordering_key, retry_delays, timeout_ms, on_failed, generation, kind, job,
    queue, transport, priority, serial_key, serial_limit, unique_key, on_worker_death, max_deaths,
    timeout_limit_ms, cancel_requested_at, percent, checkpoint, hooks
  ON {schema}{prefix}outbox_deliveries
  FOR EACH ROW
  EXECUTE FUNCTION {schema}{prefix}outbox_check_delivery();

-- Each change of a job's state writes to every index that holds the job. The unique key on (event_seq,
-- route, generation) finds every row and refuses a second retry of a dead letter, so jobs can leave
-- the first of these indexes. No route can repeat a job that was enqueued directly, because its event
-- is stored as routed, so such jobs also leave the second.
DROP INDEX {schema}{prefix}outbox_deliveries_current_key;

CREATE UNIQUE INDEX {prefix}outbox_deliveries_current_key
  ON {schema}{prefix}outbox_deliveries (event_seq, route)
  WHERE current AND kind = 'publish';

DROP INDEX {schema}{prefix}outbox_jobs_event_key;

CREATE UNIQUE INDEX {prefix}outbox_jobs_event_key
  ON {schema}{prefix}outbox_deliveries (event_seq, job, queue, generation)
  WHERE kind = 'job' AND route <> '@enqueue';

-- Cheaper writes of events. This part takes no lock on outbox_events, which could deadlock with a
-- writer that waits for outbox_deliveries. So a table in the insert mode `direct` keeps its default
-- of seq until that mode is set again.

-- The same as in step 001. The planner parses the body of an SQL function anew for each statement
-- that is not prepared, and that of a PL/pgSQL function once in a session.
CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_uuidv7()
RETURNS uuid
LANGUAGE plpgsql
VOLATILE
PARALLEL SAFE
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

-- The same as in step 013, with a short way for a transaction's first aggregate.
CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_lock_aggregate(lock_key integer)
RETURNS void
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

-- The same as in step 013, with a short way for a writer that holds this aggregate's lock and no
-- other, as a client does.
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

-- The default of seq in direct mode. It does what readers rely on, in this order: it assigns the
-- xid, makes the commit durable, wakes a relay that asks for it, and draws the number. Written out
-- in the default, this took longer to parse than the insert took to run.
CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_next_seq()
RETURNS bigint
LANGUAGE plpgsql
AS $$
BEGIN
  IF pg_catalog.pg_current_xact_id() IS NOT NULL
    AND pg_catalog.current_setting('synchronous_commit') <> 'off'
    AND pg_catalog.pg_try_advisory_xact_lock_shared(
      1349743998, '{schema}{prefix}outbox_events'::regclass::integer) THEN
    RETURN pg_catalog.nextval('{schema}{prefix}outbox_events_seq'::regclass);
  END IF;
  IF pg_catalog.current_setting('synchronous_commit') = 'off' THEN
    PERFORM pg_catalog.set_config('synchronous_commit', 'local', true);
  END IF;
  IF NOT pg_catalog.pg_try_advisory_xact_lock_shared(
    1349743998, '{schema}{prefix}outbox_events'::regclass::integer) THEN
    PERFORM pg_catalog.pg_notify(
      'postrider_events_' || '{schema}{prefix}outbox_events'::regclass::oid, '');
  END IF;
  RETURN pg_catalog.nextval('{schema}{prefix}outbox_events_seq'::regclass);
END
$$;

-- Existing writers must be able to call it, also where new functions are not public. It runs with
-- the caller's privileges.
GRANT EXECUTE ON FUNCTION {schema}{prefix}outbox_next_seq() TO PUBLIC;

-- The same as in step 013, with the new default of seq.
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
