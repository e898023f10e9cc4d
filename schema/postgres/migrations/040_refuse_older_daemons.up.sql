-- Shuts out the daemons before 0.8.0. Applications that only write are not affected.
--
-- Oldest version: 0.7.0
-- Locks: the rows of outbox_partitions, and outbox_workers, for a moment. Writers use neither.

-- A daemon checks every step at its start, but a client checks only the steps that it does not know.
UPDATE {schema}{prefix}postrider_schema
SET number = 28, name = 'create_stored_routes >=0.8.0'
WHERE number IN (-28, 28);

-- The leases of an older relay expire, and it cannot take them again. Their tokens stay, so that it
-- can still record what it has sent. The rows are locked in the order that relays use.
UPDATE {schema}{prefix}outbox_partitions
SET leased_until = '2000-01-01 00:00:00+00', session_lock = NULL
WHERE partition = ANY (ARRAY(
  SELECT p.partition
  FROM {schema}{prefix}outbox_partitions AS p
  WHERE p.owner IS NOT NULL AND coalesce(p.oldest_version, 0) < 800
  ORDER BY p.partition
  FOR NO KEY UPDATE));

UPDATE {schema}{prefix}outbox_partitions
SET leased_until = CASE WHEN owner IS NOT NULL THEN timestamptz '2000-01-01 00:00:00+00' END,
  owner = CASE WHEN owner IS NOT NULL THEN 'upgrade' END,
  owner_version = 800, signed_token = token, oldest_version = 800
WHERE coalesce(oldest_version, 0) < 800;

-- Older processes obey this registration, which keeps everything forever. Newer ones ignore it.
-- A store on which no process has run does not need it.
INSERT INTO {schema}{prefix}outbox_housekeeping (
  id, process, name, dead_after_ms, events_ms, archives, schedules, live_until, purger, version)
SELECT 'upgrade', 'upgrade', '', 0, 0, 0, '', '2126-01-01 00:00:00+00', '', 800
FROM (SELECT 1 AS one FROM {schema}{prefix}outbox_housekeeping LIMIT 1) AS used
ON CONFLICT (id) DO UPDATE SET version = 800;

-- At this error, an older worker finishes its running jobs and exits. Its heartbeats have another
-- state meanwhile, so nobody takes it for dead.
CREATE OR REPLACE FUNCTION {schema}{prefix}outbox_refuse_worker()
RETURNS trigger
LANGUAGE plpgsql
AS $$
BEGIN
  RAISE EXCEPTION 'this store was upgraded, and needs Postrider 0.8.0 or later. Install it'
    USING ERRCODE = 'PR003';
END
$$;

DROP TRIGGER IF EXISTS {prefix}outbox_workers_refuse_older ON {schema}{prefix}outbox_workers;

CREATE TRIGGER {prefix}outbox_workers_refuse_older
  BEFORE UPDATE OF last_seen_at ON {schema}{prefix}outbox_workers
  FOR EACH ROW
  WHEN (NEW.state = 'running' AND NEW.version ~ '^0[.][4-7][.]')
  EXECUTE FUNCTION {schema}{prefix}outbox_refuse_worker();
