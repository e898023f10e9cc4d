-- Ties the sequence to its column, and lets an idle relay renew one partition row for all of its rows.
--
-- Oldest version: 0.3.0
-- Locks: outbox_events_seq and then outbox_partitions, against writers and for a moment. No row is
-- read.

-- Logical replication copies no sequence, and the tools that set them afterwards find only those that
-- a column owns. The server requires that one role owns both objects.
DO $$
BEGIN
  IF (
    SELECT pg_catalog.count(DISTINCT c.relowner) = 1
    FROM pg_catalog.pg_class AS c
    WHERE c.oid IN (
      '{schema}{prefix}outbox_events'::regclass, '{schema}{prefix}outbox_events_seq'::regclass)) THEN
    ALTER SEQUENCE {schema}{prefix}outbox_events_seq OWNED BY {schema}{prefix}outbox_events.seq;
  END IF;
END
$$;

-- An idle relay renews only its lowest partition. Version 0.3.0 judges each row by itself, and would
-- take the others, so this skips its update. Rows are read as in outbox_fence.
CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_keep_lease()
RETURNS trigger
LANGUAGE plpgsql
AS $$
BEGIN
  IF pg_catalog.pg_try_advisory_xact_lock_shared(1349743990, OLD.session_lock) THEN
    RETURN NEW; -- The owner's session is gone.
  END IF;
  PERFORM
  FROM pg_catalog.generate_series(0, OLD.partition - 1) AS n (partition)
    CROSS JOIN LATERAL (
      SELECT p.owner, p.leased_until
      FROM {schema}{prefix}outbox_partitions AS p
      WHERE p.partition BETWEEN n.partition AND n.partition
      ORDER BY p.partition DESC
      LIMIT 1) AS l
  WHERE l.owner = OLD.owner
    AND l.leased_until > pg_catalog.clock_timestamp()
    AND l.leased_until <= pg_catalog.clock_timestamp() + interval '10 min'
  LIMIT 1;
  IF FOUND THEN
    RETURN NULL;
  END IF;
  RETURN NEW;
END
$$;

DROP TRIGGER IF EXISTS {prefix}outbox_partitions_keep_lease ON {schema}{prefix}outbox_partitions;

CREATE TRIGGER {prefix}outbox_partitions_keep_lease
  BEFORE UPDATE OF owner ON {schema}{prefix}outbox_partitions
  FOR EACH ROW
  WHEN (NEW.owner <> OLD.owner AND OLD.leased_until <= pg_catalog.clock_timestamp())
  EXECUTE FUNCTION {schema}{prefix}outbox_keep_lease();
