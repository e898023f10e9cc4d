-- Returns to the insert trigger of step 008, and gives the events of direct mode their slots.
SELECT {schema}{prefix}outbox_set_insert_mode('trigger');

DO $$
BEGIN
  IF (
    SELECT reloptions FROM pg_catalog.pg_class
    WHERE oid = '{schema}{prefix}outbox_events'::regclass)
    = '{fillfactor=48,autovacuum_vacuum_scale_factor=0.02}' THEN
    ALTER TABLE {schema}{prefix}outbox_events
      SET (fillfactor = 60, autovacuum_vacuum_scale_factor = 0.02);
  END IF;
END
$$;

DROP FUNCTION {schema}{prefix}outbox_set_insert_mode;

DROP FUNCTION {schema}{prefix}postrider_enqueue;

ALTER TABLE {schema}{prefix}outbox_events DISABLE TRIGGER {prefix}outbox_events_are_immutable;

UPDATE {schema}{prefix}outbox_events
SET slot = ('x' || md5(coalesce(aggregate_type || '/' || aggregate_id, id::text)))::bit(14)::integer
WHERE slot IS NULL;

ALTER TABLE {schema}{prefix}outbox_events
  ENABLE TRIGGER {prefix}outbox_events_are_immutable,
  ALTER slot SET NOT NULL;

CREATE OR REPLACE VIEW {schema}{prefix}outbox_unrouted AS
SELECT e.*
FROM {schema}{prefix}outbox_events AS e
WHERE e.routed_at IS NULL
  AND (
    e.seq > (SELECT coalesce(max(r.last_seq), 0) FROM {schema}{prefix}outbox_routed_ranges AS r)
    OR NOT EXISTS (SELECT FROM {schema}{prefix}outbox_routed_range(e.seq, e.seq)));

CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_lock_aggregate(lock_key integer)
RETURNS void
LANGUAGE plpgsql
AS $$
DECLARE
  held text := coalesce(pg_catalog.current_setting('postrider.locked_aggregates', true), '');
  entry text := ',' || pg_catalog.lpad(pg_catalog.to_hex(lock_key), 8, '0');
BEGIN
  IF pg_catalog.strpos(held, entry) = 0
     AND pg_catalog.length(held) < 9 * 512
     AND pg_catalog.current_setting('postrider.ordering', true) IS DISTINCT FROM 'off' THEN
    PERFORM pg_catalog.pg_advisory_xact_lock(1349743988, lock_key);
    PERFORM pg_catalog.set_config('postrider.locked_aggregates', held || entry, true);
  END IF;
END
$$;

CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_events_before_insert()
RETURNS trigger
LANGUAGE plpgsql
AS $$
DECLARE
  most_payload_bytes CONSTANT integer := 67108864;
  name text := NEW.aggregate_type || '/' || NEW.aggregate_id;
  names text := NEW.type || NEW.content_type || coalesce(name, '');
  broken_rule text := CASE
    WHEN (NEW.aggregate_type IS NULL) <> (NEW.aggregate_id IS NULL)
      THEN 'aggregate_has_type_and_id_or_neither'
    WHEN name IS NULL AND NEW.aggregate_version IS NOT NULL
      THEN 'aggregate_version_needs_an_aggregate'
    WHEN '' IN (NEW.type, NEW.content_type, NEW.aggregate_type, NEW.aggregate_id)
      OR (
        pg_catalog.octet_length(names) > 255
        AND greatest(
          pg_catalog.octet_length(NEW.type),
          pg_catalog.octet_length(NEW.content_type),
          pg_catalog.octet_length(NEW.aggregate_type),
          pg_catalog.octet_length(NEW.aggregate_id)) > 255)
      THEN 'names_have_1_to_255_bytes'
    WHEN names COLLATE "C" ~ '[\x01-\x1f\x7f]'
      THEN 'names_have_no_control_characters'
    WHEN NEW.payload IS NOT NULL AND NEW.payload_bytes IS NOT NULL
      THEN 'payload_stands_in_one_column'
    WHEN pg_catalog.octet_length(NEW.payload) > most_payload_bytes
      OR pg_catalog.octet_length(NEW.payload_bytes) > most_payload_bytes
      THEN 'payload_has_at_most_64_mib'
    -- The text itself is kept, never what a cast would make of it.
    WHEN pg_catalog.json_typeof(NEW.headers::json) <> 'object'
      THEN 'headers_are_a_json_object'
    WHEN NOT pg_catalog.isfinite(NEW.available_at)
      THEN 'available_at_is_a_time'
  END;
  supplied_xid xid8 := NEW.xid;
  held text;
  entry text;
  locked boolean;
BEGIN
  IF broken_rule IS NOT NULL THEN
    RAISE EXCEPTION 'this event could not be delivered: %', broken_rule
    USING ERRCODE = 'check_violation', CONSTRAINT = broken_rule, TABLE = TG_TABLE_NAME;
  END IF;
  IF name IS NULL THEN
    name := NEW.id::text;
  ELSE
    held := coalesce(pg_catalog.current_setting('postrider.locked_aggregates', true), '');
    entry := ',' || pg_catalog.lpad(pg_catalog.to_hex(pg_catalog.hashtext(name)), 8, '0');
    locked := pg_catalog.strpos(held, entry) > 0
      OR pg_catalog.length(held) >= 9 * 512
      OR pg_catalog.current_setting('postrider.ordering', true) IS NOT DISTINCT FROM 'off'
      OR pg_catalog.pg_advisory_xact_lock(1349743988, pg_catalog.hashtext(name)) IS NULL
      OR pg_catalog.set_config('postrider.locked_aggregates', held || entry, true) IS NULL;
  END IF;
  NEW.slot := ('x' || pg_catalog.left(pg_catalog.md5(name), 4))::bit(16)::integer >> 2;
  NEW.xid := pg_catalog.pg_current_xact_id();
  IF NEW.seq IS NULL THEN
    NEW.seq := pg_catalog.nextval('{schema}{prefix}outbox_events_seq'::regclass);
  ELSIF NEW.seq > 0 AND supplied_xid IS NOT NULL
    AND pg_catalog.current_setting('search_path') = '' THEN
    -- A dump of this table alone does not set the sequence.
    IF NEW.seq > coalesce(
      pg_catalog.pg_sequence_last_value('{schema}{prefix}outbox_events_seq'::regclass), 0) THEN
      PERFORM pg_catalog.setval('{schema}{prefix}outbox_events_seq'::regclass, NEW.seq);
    END IF;
  ELSIF pg_catalog.current_setting('postrider.import', true) IS DISTINCT FROM 'on' THEN
    NEW.seq := pg_catalog.nextval('{schema}{prefix}outbox_events_seq'::regclass);
  ELSIF NEW.seq < 1 THEN
    RAISE EXCEPTION 'a number is positive'
    USING ERRCODE = 'check_violation', CONSTRAINT = 'seq_is_positive', TABLE = TG_TABLE_NAME;
  END IF;
  -- An event that a relay has sent must not vanish in a crash.
  IF pg_catalog.current_setting('synchronous_commit') = 'off' THEN
    PERFORM pg_catalog.set_config('synchronous_commit', 'local', true);
  END IF;
  RETURN NEW;
END
$$;
