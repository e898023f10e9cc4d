-- Restores the constraints and indexes of steps 001 and 004.
--
-- Locks: outbox_deliveries exclusively, while its rows are checked and two indexes are built: a few
-- seconds per million rows.

-- The functions for writers, as steps 001 and 013 made them. In the insert mode `direct`, this part
-- locks outbox_events, before anything else.
CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_uuidv7()
RETURNS uuid
LANGUAGE sql
VOLATILE
PARALLEL SAFE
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

CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_lock_aggregate(lock_key integer)
RETURNS void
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
      ALTER seq SET DEFAULT CASE
        WHEN pg_catalog.pg_current_xact_id() IS NOT NULL
          AND (
            pg_catalog.current_setting('synchronous_commit') <> 'off'
            OR pg_catalog.set_config('synchronous_commit', 'local', true) IS NOT NULL)
          AND (
            pg_catalog.pg_try_advisory_xact_lock_shared(
              1349743998, '{schema}{prefix}outbox_events'::regclass::integer)
            OR pg_catalog.pg_notify(
              'postrider_events_' || '{schema}{prefix}outbox_events'::regclass::oid, '') IS NOT NULL)
          THEN pg_catalog.nextval('{schema}{prefix}outbox_events_seq'::regclass)
      END;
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

DO $$
BEGIN
  IF EXISTS (
    SELECT FROM pg_catalog.pg_attrdef AS d
      INNER JOIN pg_catalog.pg_attribute AS a ON a.attrelid = d.adrelid AND a.attnum = d.adnum
      INNER JOIN pg_catalog.pg_trigger AS t ON t.tgrelid = d.adrelid
    WHERE d.adrelid = '{schema}{prefix}outbox_events'::regclass
      AND a.attname = 'seq'
      AND t.tgname = '{prefix}outbox_events_before_insert'
      AND t.tgenabled = 'D') THEN
    PERFORM {schema}{prefix}outbox_set_insert_mode('direct');
  END IF;
END
$$;

DROP FUNCTION {schema}{prefix}outbox_next_seq();

DROP TRIGGER {prefix}outbox_deliveries_check_new ON {schema}{prefix}outbox_deliveries;

DROP TRIGGER {prefix}outbox_deliveries_check_changed ON {schema}{prefix}outbox_deliveries;

ALTER TABLE {schema}{prefix}outbox_deliveries
  DROP CONSTRAINT state_is_valid,
  DROP CONSTRAINT attempts_fit_the_delays,
  ADD CONSTRAINT slot_has_14_bits CHECK (slot BETWEEN 0 AND 16383),
  ADD CONSTRAINT status_is_known CHECK (status IN (
    'held', 'pending', 'dispatched', 'completed', 'failed', 'discarded', 'cancelled')),
  ADD CONSTRAINT retry_delays_are_a_json_array CHECK (json_typeof(retry_delays::json) = 'array'),
  ADD CONSTRAINT attempts_fit_the_delays CHECK (
    attempts BETWEEN 0 AND json_array_length(retry_delays::json) + 1),
  ADD CONSTRAINT timeout_is_not_negative CHECK (timeout_ms >= 0),
  ADD CONSTRAINT on_failed_is_known CHECK (on_failed IN ('halt', 'skip', 'stop')),
  ADD CONSTRAINT generation_is_positive CHECK (generation > 0),
  ADD CONSTRAINT route_is_empty_exactly_while_held CHECK ((route = '') = (status = 'held')),
  ADD CONSTRAINT finished_at_is_set_exactly_when_final CHECK (
    (finished_at IS NOT NULL) = (status IN ('completed', 'failed', 'discarded', 'cancelled'))),
  ADD CONSTRAINT dispatched_rows_have_a_dispatch_and_a_deadline CHECK (
    (status = 'dispatched') = (delivery_timeout_at IS NOT NULL)
    AND (status <> 'dispatched' OR (dispatch_id IS NOT NULL AND dispatched_at IS NOT NULL))),
  ADD CONSTRAINT only_failed_rows_become_history CHECK (current OR status = 'failed'),
  ADD CONSTRAINT kind_is_known CHECK (kind IN ('publish', 'job')),
  ADD CONSTRAINT jobs_are_whole CHECK (
    CASE kind
      WHEN 'job' THEN job <> '' AND job IS NOT NULL
        AND queue <> '' AND queue IS NOT NULL
        AND transport IN ('database', 'broker') AND transport IS NOT NULL
        AND priority BETWEEN -100 AND 100 AND priority IS NOT NULL
        AND on_worker_death IN ('fail', 'retry') AND on_worker_death IS NOT NULL
        AND max_deaths BETWEEN 0 AND 100 AND max_deaths IS NOT NULL
        AND timeout_limit_ms >= timeout_ms AND timeout_limit_ms IS NOT NULL
        AND ordering_key IS NULL
      ELSE num_nonnulls(job, queue, transport, priority, serial_key, unique_key, on_worker_death,
        max_deaths, timeout_limit_ms, worker, cancel_requested_at, hooks) = 0
    END),
  ADD CONSTRAINT serial_jobs_have_a_key_and_a_limit CHECK (
    (serial_key IS NULL) = (serial_limit IS NULL)
    AND (serial_limit IS NULL OR serial_limit BETWEEN 1 AND 1000)),
  ADD CONSTRAINT serial_jobs_run_in_a_slot CHECK (
    (serial_slot IS NOT NULL) = (serial_key IS NOT NULL AND status = 'dispatched')
    AND (serial_slot IS NULL OR serial_slot BETWEEN 0 AND serial_limit - 1)),
  ADD CONSTRAINT jobs_count_from_0 CHECK (deaths >= 0 AND snoozes >= 0 AND interruptions >= 0),
  ADD CONSTRAINT hooks_are_a_json_object CHECK (json_typeof(hooks::json) = 'object'),
  ADD CONSTRAINT percent_is_up_to_100 CHECK (percent BETWEEN 0 AND 100),
  ADD CONSTRAINT checkpoint_has_at_most_64_kib CHECK (octet_length(checkpoint) <= 65536);

DROP FUNCTION {schema}{prefix}outbox_check_delivery();

DROP FUNCTION {schema}{prefix}outbox_check_delivery_state;

DROP INDEX {schema}{prefix}outbox_deliveries_current_key;

CREATE UNIQUE INDEX {prefix}outbox_deliveries_current_key
  ON {schema}{prefix}outbox_deliveries (event_seq, route)
  WHERE current;

DROP INDEX {schema}{prefix}outbox_jobs_event_key;

CREATE UNIQUE INDEX {prefix}outbox_jobs_event_key
  ON {schema}{prefix}outbox_deliveries (event_seq, job, queue, generation)
  WHERE kind = 'job';
