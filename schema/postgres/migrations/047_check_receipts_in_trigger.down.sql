-- Restores the checks and the trigger of step 003.
--
-- Locks: inbox_receipts, for a moment. It reads at most 100,000 of its rows.
ALTER TABLE {schema}{prefix}inbox_receipts
  ADD CONSTRAINT consumer_has_1_to_255_bytes
    CHECK (octet_length(consumer) BETWEEN 1 AND 255) NOT VALID,
  ADD CONSTRAINT source_has_1_to_255_bytes
    CHECK (octet_length(source) BETWEEN 1 AND 255) NOT VALID,
  ADD CONSTRAINT message_id_has_1_to_255_bytes
    CHECK (octet_length(message_id) BETWEEN 1 AND 255) NOT VALID,
  ADD CONSTRAINT content_hash_has_32_bytes CHECK (octet_length(content_hash) = 32) NOT VALID;

-- New rows are checked in either case, and handlers would wait while a large table is read.
DO $$
BEGIN
  IF NOT EXISTS (SELECT FROM {schema}{prefix}inbox_receipts OFFSET 100000) THEN
    ALTER TABLE {schema}{prefix}inbox_receipts
      VALIDATE CONSTRAINT consumer_has_1_to_255_bytes,
      VALIDATE CONSTRAINT source_has_1_to_255_bytes,
      VALIDATE CONSTRAINT message_id_has_1_to_255_bytes,
      VALIDATE CONSTRAINT content_hash_has_32_bytes;
  END IF;
END
$$;

DROP TRIGGER IF EXISTS {prefix}inbox_receipts_before_insert ON {schema}{prefix}inbox_receipts;

CREATE TRIGGER {prefix}inbox_receipts_before_insert
  BEFORE INSERT ON {schema}{prefix}inbox_receipts
  FOR EACH ROW
  EXECUTE FUNCTION {schema}{prefix}inbox_receipts_before_insert();

DROP FUNCTION IF EXISTS {schema}{prefix}inbox_receipts_check();
