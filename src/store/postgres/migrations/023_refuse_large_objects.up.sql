-- Refuses an event whose payload is the number of a large object.
--
-- Locks: outbox_events against writers, for a moment, once their open transactions have ended.

-- For a field with JPA's @Lob, the driver creates a large object and inserts its number, which
-- PostgreSQL converts to text. Only the insert can tell that from a payload that is a number: the
-- object is no older than its transaction.
CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_refuse_large_object()
RETURNS trigger
LANGUAGE plpgsql
AS $$
BEGIN
  IF EXISTS (
    SELECT
    FROM pg_catalog.pg_largeobject_metadata AS l
    WHERE l.oid = least(NEW.payload::bigint, 4294967295)::oid
      AND pg_catalog.age(l.xmin) <= 0) THEN
    RAISE EXCEPTION 'this event could not be delivered: its payload is the number of a large object'
    USING ERRCODE = 'check_violation', CONSTRAINT = 'payload_is_not_a_large_object',
      TABLE = TG_TABLE_NAME,
      HINT = 'Insert the payload itself. With JPA, remove @Lob from the field. For an adopted '
        'table, repeat the adoption with --map payload=lob:COLUMN.';
  END IF;
  RETURN NEW;
END
$$;

-- It is a trigger of its own so that it also fires in the insert mode `direct`. The server numbers
-- large objects from 16384 on.
CREATE TRIGGER {prefix}outbox_events_refuse_large_object
  BEFORE INSERT ON {schema}{prefix}outbox_events
  FOR EACH ROW
  WHEN (pg_catalog.octet_length(NEW.payload) <= 10
    AND NEW.payload COLLATE "C" ~ '^[1-9][0-9][0-9][0-9][0-9]+$')
  EXECUTE FUNCTION {schema}{prefix}outbox_refuse_large_object();
