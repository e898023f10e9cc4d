-- Wake-ups by NOTIFY. The gate is the advisory lock (1349743995, oid of outbox_events): writers
-- notify only while they can share it.

-- name: wakeup_inspect
-- The channel; no row without the trigger. Catalogs only.
-- Only here: no other store wakes relays.
SELECT 'postrider_events_' || t.tgrelid AS channel
FROM pg_trigger AS t
WHERE t.tgrelid = to_regclass('{schema}{prefix}outbox_events')
  AND t.tgname = '{prefix}outbox_events_notify';

-- name: wakeup_close_gate
-- Waits for writers that have notified. Those that come meanwhile already find it closed. No table.
-- Only here: no other store wakes relays.
SELECT pg_advisory_lock(1349743995, '{schema}{prefix}outbox_events'::regclass::integer);

-- name: wakeup_open_gate
-- The session holds no other advisory lock. No table.
-- Only here: no other store wakes relays.
SELECT pg_advisory_unlock_all();

-- name: wakeup_create
-- A script. The condition stands in WHEN, so that no PL/pgSQL runs while the gate is closed.
-- Only here: no other store wakes relays.
CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_notify_relays()
RETURNS trigger
LANGUAGE plpgsql
AS $$
BEGIN
  PERFORM pg_catalog.pg_notify('postrider_events_' || TG_RELID, '');
  RETURN NULL;
END
$$;
CREATE TRIGGER {prefix}outbox_events_notify
  AFTER INSERT ON {schema}{prefix}outbox_events
  FOR EACH STATEMENT
  WHEN (pg_catalog.pg_try_advisory_xact_lock_shared(
    1349743995, '{schema}{prefix}outbox_events'::regclass::integer))
  EXECUTE FUNCTION {schema}{prefix}outbox_notify_relays();

-- name: wakeup_remove
-- A script.
-- Only here: no other store wakes relays.
DROP FUNCTION {schema}{prefix}outbox_notify_relays() CASCADE;
