-- Restores the constraints and indexes of steps 001 and 004.
--
-- Locks: outbox_deliveries exclusively, while its rows are checked and two indexes are built: a few
-- seconds per million rows.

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
