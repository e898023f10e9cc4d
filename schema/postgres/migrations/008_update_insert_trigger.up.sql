-- The insert trigger keeps the numbers of events that are restored from a data-only dump. Deliveries
-- and routed ranges refer to events by number, so new numbers would attach them to other events.
--
-- Locks: none that anybody could wait for, as it only replaces a function.
--
-- A restored row supplies seq and xid, in a session whose search_path is empty, as pg_dump and
-- pg_restore leave it. Everything else is as in step 001.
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
