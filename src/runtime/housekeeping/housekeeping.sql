-- The registrations with which processes share job recovery, schedules and retention.

-- name: housekeeping_state
-- The time, and the partitions that are leased now. It reads the 64 partitions at most.
SELECT
  {now},
  (SELECT count(*) FROM {schema}{prefix}outbox_partitions WHERE leased_until > {now});

-- name: housekeeping_list
-- Reads the table, which has a row for each configuration and version. The row `upgrade` of step 040
-- is meant only for older versions.
SELECT
  id, process, name, dead_after_ms, events_ms, keys_ms, receipts_ms, workers_ms, archives,
  schedules, live_until, recovers_until, fires_until, purges_until
FROM {schema}{prefix}outbox_housekeeping
WHERE process <> 'upgrade'
  OR version > CAST(:version AS {integer})
ORDER BY id;

-- name: housekeeping_register
-- Primary key.
INSERT INTO {schema}{prefix}outbox_housekeeping (
  id, process, name, dead_after_ms, events_ms, keys_ms, receipts_ms, workers_ms, archives,
  schedules, live_until, purger, version)
VALUES (
  :id, :process, :name, :dead_after_ms, :events_ms, :keys_ms, :receipts_ms, :workers_ms, :archives,
  :schedules, :until, '', CAST(:version AS {integer}))
{or_update id} live_until = :until;

-- name: housekeeping_forget
-- Deletes a registration, unless its process has come back meanwhile. Primary key.
DELETE FROM {schema}{prefix}outbox_housekeeping
WHERE id = :id
  AND live_until <= :now;

-- name: housekeeping_leave
-- Primary key.
UPDATE {schema}{prefix}outbox_housekeeping
SET live_until = {now}, recovers_until = NULL, fires_until = NULL
WHERE id = :id;

-- name: housekeeping_set_recovery
-- Primary key.
UPDATE {schema}{prefix}outbox_housekeeping
SET recovers_until = :until
WHERE id = :id;

-- name: housekeeping_set_schedules
-- Primary key.
UPDATE {schema}{prefix}outbox_housekeeping
SET fires_until = :until
WHERE id = :id;

-- name: housekeeping_lease_retention
-- Takes or renews the lease of the one process that purges for this configuration, and saves it
-- housekeeping_set_recovery. Primary key.
UPDATE {schema}{prefix}outbox_housekeeping
SET purger = :purger, purges_until = :until,
  recovers_until = coalesce(:recovers_until, recovers_until)
WHERE id = :id
  AND (purger = :purger OR purges_until IS NULL OR purges_until <= :now);

-- name: housekeeping_release_retention
-- Primary key.
UPDATE {schema}{prefix}outbox_housekeeping
SET purger = '', purges_until = NULL
WHERE id = :id
  AND purger = :purger;
