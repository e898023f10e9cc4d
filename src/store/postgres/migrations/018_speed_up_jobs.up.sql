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
