-- Moves the checks of a receipt into its trigger. The server parses and plans a table's checks for
-- each statement, which was a third of a small handler's transaction.
--
-- Oldest version: 0.7.0
-- Locks: inbox_receipts, for a moment. It reads none of its rows.

-- The usual receipt needs one expression. A message that was acknowledged must not lose its effect
-- in a crash, so its commit is never asynchronous.
CREATE OR REPLACE FUNCTION {schema}{prefix}inbox_receipts_check()
RETURNS trigger
LANGUAGE plpgsql
AS $$
DECLARE
  broken_rule text;
BEGIN
  IF least(NEW.consumer, NEW.source, NEW.message_id COLLATE "C") = ''
    OR greatest(pg_catalog.octet_length(NEW.consumer), pg_catalog.octet_length(NEW.source),
      pg_catalog.octet_length(NEW.message_id)) > 255
    OR pg_catalog.octet_length(NEW.content_hash) <> 32
    OR pg_catalog.current_setting('synchronous_commit') = 'off' THEN
    broken_rule := CASE
      WHEN pg_catalog.octet_length(NEW.consumer) NOT BETWEEN 1 AND 255
        THEN 'consumer_has_1_to_255_bytes'
      WHEN pg_catalog.octet_length(NEW.content_hash) <> 32
        THEN 'content_hash_has_32_bytes'
      WHEN pg_catalog.octet_length(NEW.message_id) NOT BETWEEN 1 AND 255
        THEN 'message_id_has_1_to_255_bytes'
      WHEN pg_catalog.octet_length(NEW.source) NOT BETWEEN 1 AND 255
        THEN 'source_has_1_to_255_bytes'
    END;
    IF broken_rule IS NOT NULL THEN
      RAISE EXCEPTION 'this receipt is invalid: %', broken_rule
      USING ERRCODE = 'check_violation', CONSTRAINT = broken_rule, TABLE = TG_TABLE_NAME;
    END IF;
    PERFORM pg_catalog.set_config('synchronous_commit', 'local', true);
  END IF;
  RETURN NEW;
END
$$;

ALTER TABLE {schema}{prefix}inbox_receipts
  DROP CONSTRAINT IF EXISTS consumer_has_1_to_255_bytes,
  DROP CONSTRAINT IF EXISTS source_has_1_to_255_bytes,
  DROP CONSTRAINT IF EXISTS message_id_has_1_to_255_bytes,
  DROP CONSTRAINT IF EXISTS content_hash_has_32_bytes;

DROP TRIGGER IF EXISTS {prefix}inbox_receipts_before_insert ON {schema}{prefix}inbox_receipts;

CREATE TRIGGER {prefix}inbox_receipts_before_insert
  BEFORE INSERT OR UPDATE OF consumer, source, message_id, content_hash
  ON {schema}{prefix}inbox_receipts
  FOR EACH ROW
  EXECUTE FUNCTION {schema}{prefix}inbox_receipts_check();
