-- Makes fetching a job and recording its result cheaper, and prepares step 034.
--
-- Oldest version: 0.4.0
-- Locks: outbox_deliveries, while two small indexes are built, for which the table is read. To avoid
-- that, run the first three statements beforehand, with CREATE INDEX CONCURRENTLY.
ALTER TABLE {schema}{prefix}outbox_deliveries ADD COLUMN IF NOT EXISTS referenced_seq bigint;

CREATE INDEX IF NOT EXISTS {prefix}outbox_deliveries_reference_idx
  ON {schema}{prefix}outbox_deliveries (referenced_seq)
  WHERE referenced_seq IS NOT NULL;

-- Both halves of the condition mean the same. Statements of version 0.4.0 name one or the other.
CREATE INDEX IF NOT EXISTS {prefix}outbox_deliveries_running_idx
  ON {schema}{prefix}outbox_deliveries (worker, delivery_timeout_at)
  WHERE delivery_timeout_at IS NOT NULL OR status = 'dispatched';

DROP INDEX IF EXISTS
  {schema}{prefix}outbox_deliveries_open_idx,
  {schema}{prefix}outbox_deliveries_timeout_idx,
  {schema}{prefix}outbox_jobs_worker_idx;

-- The server parses a trigger's condition for each statement, so most of it moves into a function.
CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_keep_final()
RETURNS trigger
LANGUAGE plpgsql
AS $$
BEGIN
  IF NEW.status <> OLD.status AND OLD.status <> ALL ('{pending,dispatched,held}')
    AND NOT (OLD.current AND OLD.status = 'failed' AND NEW.status = 'discarded') THEN
    RAISE EXCEPTION 'a final delivery does not change: use postrider dead retry or discard'
    USING ERRCODE = 'PR002', TABLE = TG_TABLE_NAME;
  END IF;
  RETURN NULL;
END
$$;

DROP TRIGGER IF EXISTS {prefix}outbox_deliveries_final_stays_final
  ON {schema}{prefix}outbox_deliveries;

CREATE TRIGGER {prefix}outbox_deliveries_final_stays_final
  AFTER UPDATE OF status ON {schema}{prefix}outbox_deliveries
  FOR EACH ROW
  WHEN (OLD.finished_at IS NOT NULL)
  EXECUTE FUNCTION {schema}{prefix}outbox_keep_final();

-- The same for the rules. An ordinary job that runs or has completed keeps all of them, which takes
-- a much shorter expression to show. Returns whether `d` needs outbox_check_delivery.
CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_check_change(d record)
RETURNS boolean
LANGUAGE plpgsql
IMMUTABLE
AS $$
BEGIN
  IF d.status = (CASE
      WHEN d.finished_at IS NULL AND d.delivery_timeout_at IS NOT NULL THEN 'dispatched'
      WHEN d.finished_at IS NOT NULL AND d.delivery_timeout_at IS NULL THEN 'completed'
    END)
    AND d.dispatch_id IS NOT NULL AND d.dispatched_at IS NOT NULL AND d.job IS NOT NULL
    AND d.serial_limit IS NULL AND d.serial_slot IS NULL AND d.current AND d.route <> ''
    AND least(d.attempts, d.deaths, d.snoozes, d.interruptions) >= 0 THEN
    RETURN d.attempts > 1;
  END IF;
  RETURN NOT {schema}{prefix}outbox_check_delivery_state(
      d.status, d.route, d.current, d.finished_at, d.delivery_timeout_at, d.dispatch_id,
      d.dispatched_at, d.serial_limit, d.serial_slot,
      least(d.attempts, d.deaths, d.snoozes, d.interruptions))
    OR d.attempts > 1
    OR (d.worker IS NOT NULL AND d.job IS NULL);
END
$$;

GRANT EXECUTE ON FUNCTION {schema}{prefix}outbox_check_change(record) TO PUBLIC;

DROP TRIGGER IF EXISTS {prefix}outbox_deliveries_stay_valid ON {schema}{prefix}outbox_deliveries;

CREATE TRIGGER {prefix}outbox_deliveries_stay_valid
  AFTER UPDATE ON {schema}{prefix}outbox_deliveries
  FOR EACH ROW
  WHEN ({schema}{prefix}outbox_check_change(NEW))
  EXECUTE FUNCTION {schema}{prefix}outbox_check_delivery();
