-- Without the trigger, a running relay goes back to renewing all of its rows.
ALTER SEQUENCE {schema}{prefix}outbox_events_seq OWNED BY NONE;

DROP FUNCTION {schema}{prefix}outbox_keep_lease() CASCADE;
