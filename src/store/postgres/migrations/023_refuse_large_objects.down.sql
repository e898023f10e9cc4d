-- Accepts the number of a large object as a payload again.
--
-- Locks: outbox_events exclusively, for a moment.
DROP TRIGGER IF EXISTS {prefix}outbox_events_refuse_large_object ON {schema}{prefix}outbox_events;

DROP FUNCTION IF EXISTS {schema}{prefix}outbox_refuse_large_object();
