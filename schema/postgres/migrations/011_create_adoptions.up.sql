-- Records the application's own outbox tables that `migrate --adopt` has adopted.
--
-- Locks: outbox_events against writers, for a moment, once their open transactions have ended.
--
-- method is 'mark', 'delete' or 'trigger'. mapping lists the columns, as the option --map does.
CREATE TABLE {schema}{prefix}outbox_adoptions (
  table_name text NOT NULL,
  method text NOT NULL,
  mapping text NOT NULL,
  CONSTRAINT {prefix}outbox_adoptions_pkey PRIMARY KEY (table_name)
);

-- Unsent rows of adopted tables that the relay leaves alone. problem says why a row is not a valid
-- event. It is NULL for a row that was there before the adoption.
CREATE TABLE {schema}{prefix}outbox_adoption_skips (
  table_name text NOT NULL,
  row_key text NOT NULL,
  problem text,
  CONSTRAINT {prefix}outbox_adoption_skips_pkey PRIMARY KEY (table_name, row_key)
);

-- The trigger of an adopted table also fires where session_replication_role is replica, as in a
-- subscription. The ordinary insert trigger does not, so this one numbers the forwarded events.
CREATE TRIGGER {prefix}outbox_events_before_forward
  BEFORE INSERT ON {schema}{prefix}outbox_events
  FOR EACH ROW
  WHEN (pg_catalog.pg_trigger_depth() > 0)
  EXECUTE FUNCTION {schema}{prefix}outbox_events_before_insert();

ALTER TABLE {schema}{prefix}outbox_events
  ENABLE REPLICA TRIGGER {prefix}outbox_events_before_forward;
