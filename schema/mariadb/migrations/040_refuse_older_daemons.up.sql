-- Shuts out the daemons before 0.8.0. Applications that only write are not affected.
--
-- Oldest version: 0.7.0
-- Locks: the rows of outbox_partitions, for a moment. Writers do not use them.

-- A daemon checks every step at its start, but a client checks only the steps that it does not know.
UPDATE {prefix}postrider_schema
SET number = 28, name = 'create_stored_routes >=0.8.0'
WHERE number IN (-28, 28);

-- The leases of an older relay expire, and it cannot take them again. Their tokens stay, so that it
-- can still record what it has sent.
UPDATE {prefix}outbox_partitions
SET leased_until = CASE WHEN owner IS NOT NULL THEN '2000-01-01 00:00:00' END,
  owner = CASE WHEN owner IS NOT NULL THEN 'upgrade' END,
  session_lock = NULL, owner_version = 800, signed_token = token, oldest_version = 800
WHERE coalesce(oldest_version, 0) < 800;

-- Older processes obey this registration, which keeps everything forever. Newer ones ignore it.
-- A store on which no process has run does not need it.
INSERT INTO {prefix}outbox_housekeeping (
  id, process, name, dead_after_ms, events_ms, archives, schedules, live_until, purger, version)
SELECT 'upgrade', 'upgrade', '', 0, 0, 0, '', '2126-01-01 00:00:00', '', 800
FROM (SELECT 1 AS one FROM {prefix}outbox_housekeeping LIMIT 1) AS used
ON DUPLICATE KEY UPDATE version = 800;
