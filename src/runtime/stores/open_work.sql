-- A store's unfinished work. These statements may read whole tables.

-- name: open_work_count
-- In the order of `OpenWork`. A dead letter does not run by itself, and is not counted.
SELECT
  (SELECT count(*) FROM {unrouted_events}) + (
    SELECT count(DISTINCT d.event_seq)
    FROM {schema}{prefix}outbox_deliveries AS d
    WHERE d.status IN ('pending', 'dispatched') AND d.kind = 'publish'),
  (
    SELECT count(*)
    FROM {schema}{prefix}outbox_deliveries AS d
    WHERE d.status IN ('pending', 'dispatched') AND d.kind = 'job'),
  (SELECT count(*) FROM {schema}{prefix}saga_instances WHERE finished_at IS NULL),
  (SELECT count(*) FROM {schema}{prefix}inbox_messages WHERE status = 'pending'),
  (SELECT count(*) FROM {schema}{prefix}outbox_replays WHERE state = 'running');

-- name: open_work_count_owed
-- The events of the route that is furthest behind.
SELECT CAST(coalesce(max(r.events), 0) AS {integer})
FROM (SELECT sum(o.events) AS events FROM {schema}{prefix}outbox_owed AS o GROUP BY o.route) AS r;

-- name: open_work_discard_owed
-- No route is behind any more.
DELETE FROM {schema}{prefix}outbox_owed;

-- name: open_work_discard_reservations
-- Their events are no longer owed.
DELETE FROM {schema}{prefix}outbox_reservations;

-- name: open_work_fence
-- Waits for a relay that is committing, and makes it read again.
UPDATE {schema}{prefix}outbox_partitions
SET generation = generation + 1;

-- name: open_work_discard_holds
-- Only an unrouted event may be held.
DELETE FROM {schema}{prefix}outbox_deliveries
WHERE status = 'held';

-- name: open_work_discard_events
-- They stay, as if every route had received them.
UPDATE {schema}{prefix}outbox_events
SET routed_at = {now}
WHERE routed_at IS NULL;

-- name: open_work_discard_events_postgres
-- With the cursor mark, routed events have no routed_at either.
UPDATE {schema}{prefix}outbox_events
SET routed_at = {now}
WHERE seq IN (SELECT seq FROM {unrouted_events});

-- name: open_work_discard_deliveries
-- Dead letters go too, because they would halt the copy's own events.
UPDATE {schema}{prefix}outbox_deliveries AS d
SET status = 'discarded', finished_at = {now}, delivery_timeout_at = NULL, serial_slot = NULL,
  failure_code = 'copied', failure_detail = 'it belongs to the store of which this is a copy'
WHERE d.status IN ('pending', 'dispatched', 'failed')
  AND d.current = {true};

-- name: open_work_discard_sagas
-- Unlike `saga abandon`, it writes no event and wakes no parent.
UPDATE {schema}{prefix}saga_instances
SET state = 'abandoned', failure_code = 'copied', stuck_reason = '', next_timer_at = NULL,
  finished_at = {now}, updated_at = {now}, row_version = row_version + 1
WHERE finished_at IS NULL;

-- name: open_work_discard_saga_locks
-- Only unfinished sagas hold locks.
DELETE FROM {schema}{prefix}saga_locks;

-- name: open_work_discard_messages
-- The retries and dead letters of receivers.
DELETE FROM {schema}{prefix}inbox_messages;

-- name: open_work_discard_replays
-- An operator could resume a failed one.
UPDATE {schema}{prefix}outbox_replays
SET state = 'cancelled', updated_at = {now}
WHERE state IN ('running', 'failed');
