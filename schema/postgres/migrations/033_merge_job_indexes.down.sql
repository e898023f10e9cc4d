-- Locks: outbox_deliveries, while three small indexes are built, for which the table is read.
ALTER TABLE {schema}{prefix}outbox_deliveries DROP COLUMN referenced_seq;

DROP INDEX {schema}{prefix}outbox_deliveries_running_idx;

CREATE INDEX IF NOT EXISTS {prefix}outbox_deliveries_open_idx
  ON {schema}{prefix}outbox_deliveries (event_seq, slot, route)
  WHERE current AND status IN ('pending', 'dispatched') AND kind = 'publish';

CREATE INDEX IF NOT EXISTS {prefix}outbox_deliveries_timeout_idx
  ON {schema}{prefix}outbox_deliveries (delivery_timeout_at)
  WHERE status = 'dispatched';

CREATE INDEX IF NOT EXISTS {prefix}outbox_jobs_worker_idx
  ON {schema}{prefix}outbox_deliveries (worker)
  WHERE worker IS NOT NULL AND delivery_timeout_at IS NOT NULL;

DROP TRIGGER {prefix}outbox_deliveries_final_stays_final ON {schema}{prefix}outbox_deliveries;

DROP FUNCTION {schema}{prefix}outbox_keep_final();

DROP TRIGGER {prefix}outbox_deliveries_stay_valid ON {schema}{prefix}outbox_deliveries;

DROP FUNCTION {schema}{prefix}outbox_check_change(record);

CREATE TRIGGER {prefix}outbox_deliveries_final_stays_final
  AFTER UPDATE OF status ON {schema}{prefix}outbox_deliveries
  FOR EACH ROW
  WHEN (OLD.status IN ('completed', 'failed', 'discarded', 'cancelled')
    AND NEW.status <> OLD.status
    AND NOT (OLD.current AND OLD.status = 'failed' AND NEW.status = 'discarded'))
  EXECUTE FUNCTION {schema}{prefix}outbox_refuse_change(
    'a final delivery does not change: use postrider dead retry or discard');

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
