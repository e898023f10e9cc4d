-- Restores the trigger of step 020.
--
-- Locks: the database for writing, for a moment.
DROP TRIGGER IF EXISTS {prefix}outbox_events_hold_json;

CREATE TRIGGER {prefix}outbox_events_hold_json
AFTER INSERT ON {prefix}outbox_events
WHEN NEW.headers IS NOT NULL
BEGIN
  SELECT count(*) FROM json_each(NEW.headers);
END;
