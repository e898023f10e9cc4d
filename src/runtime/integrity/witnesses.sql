-- The witnesses. Their table has a few rows for each route and consumer at most. A statement named
-- witness_lost_* returns a row if the witness is lost. Each also needs some row that was there at the
-- time, because a test suite may empty all tables but this one.

-- name: witnesses_list
-- Primary key.
SELECT subject, name, first_seq, last_seq, item, detail, noted_at, is_lost
FROM {schema}{prefix}outbox_witnesses
ORDER BY subject, name;

-- name: witness_put
-- Primary key.
INSERT INTO {schema}{prefix}outbox_witnesses (
  subject, name, first_seq, last_seq, item, detail, noted_at, is_lost)
VALUES (:subject, :name, :first_seq, :last_seq, :item, :detail, :noted_at, 0)
{or_update subject, name} first_seq = :first_seq, last_seq = :last_seq, item = :item,
  detail = :detail, noted_at = :noted_at, is_lost = 0;

-- name: witness_set_lost
-- Primary key.
UPDATE {schema}{prefix}outbox_witnesses
SET is_lost = 1
WHERE subject = :subject
  AND name = :name;

-- name: witness_delete
-- Primary key.
DELETE FROM {schema}{prefix}outbox_witnesses
WHERE subject = :subject
  AND name = :name;

-- name: witness_withdraw
-- Primary key.
DELETE FROM {schema}{prefix}outbox_witnesses
WHERE subject = 'owed'
  AND name = :name
  AND is_lost = 0;

-- name: witnesses_clear
-- For a copy whose open work is discarded. Reads the table.
DELETE FROM {schema}{prefix}outbox_witnesses
WHERE subject NOT LIKE 'accepted:%';

-- piece: witnessed_event
-- The witness `w` with its event `e`, and the time of the first event that it stands for.
SELECT (
  SELECT f.created_at
  FROM {schema}{prefix}outbox_events AS f {by_seq}
  WHERE f.seq >= w.first_seq
  ORDER BY f.seq
  LIMIT 1)
FROM {schema}{prefix}outbox_witnesses AS w
  INNER JOIN {schema}{prefix}outbox_events AS e
    ON e.seq = w.last_seq AND CAST(e.id AS CHAR(36)) = w.item

-- name: witness_choose_deliveries
-- The newest jobs and unsent deliveries, whose rows go only with their events. That is not so for a
-- route's job that turns out to be a duplicate, or for a dead letter, which an operator may delete.
-- The index on (event_seq, route, generation).
SELECT n.kind, (SELECT min(a.event_seq) FROM {schema}{prefix}outbox_deliveries AS a), n.event_seq,
  CAST(n.event_id AS CHAR(36)), CASE WHEN n.kind = 'publish' THEN n.route ELSE '' END
FROM (
  SELECT d.event_seq, d.event_id, d.kind, d.route, d.status, d.unique_key
  FROM {schema}{prefix}outbox_deliveries AS d
  ORDER BY d.event_seq DESC
  LIMIT 50) AS n
WHERE (n.kind = 'job' AND (n.unique_key IS NULL OR n.route = '@enqueue'))
  OR (n.kind = 'publish' AND n.status IN ('pending', 'dispatched'))
ORDER BY n.event_seq DESC;

-- name: witness_lost_deliveries
-- An operator may delete single rows, so all earlier ones have to be gone too. The same index.
{{witnessed_event}}
WHERE w.subject = 'deliveries'
  AND w.name = :name
  AND (
    SELECT count(*)
    FROM {schema}{prefix}outbox_deliveries AS d
    WHERE d.event_seq = e.seq AND d.kind = w.name) = 0
  AND (
    w.is_lost = 1
    OR coalesce((SELECT min(a.event_seq) FROM {schema}{prefix}outbox_deliveries AS a), e.seq + 1)
      > e.seq);

-- piece: token_sum
(SELECT coalesce(sum(p.token), 0) FROM {schema}{prefix}outbox_partitions AS p)
  + (SELECT coalesce(sum(l.token), 0) FROM {schema}{prefix}outbox_route_leases AS l)

-- name: witness_tokens
-- Reads both tables, which are small.
SELECT CAST({{token_sum}} AS {integer});

-- name: witness_choose_owed
-- Where a route's backlog begins, its last event, and whether another relay may send that. Primary
-- keys, and the tables of leases.
SELECT (SELECT min(a.first_seq) FROM {schema}{prefix}outbox_owed AS a WHERE a.route = :route),
  e.seq, CAST(e.id AS CHAR(36)),
  CASE WHEN EXISTS (SELECT 1 FROM {schema}{prefix}outbox_partitions AS p WHERE p.owner <> :owner)
    OR EXISTS (
      SELECT 1
      FROM {schema}{prefix}outbox_route_leases AS l
      WHERE l.route = :route AND l.owner <> :owner) THEN 1 ELSE 0 END
FROM (
    SELECT o.first_seq, o.bits
    FROM {schema}{prefix}outbox_owed AS o {by_primary_key}
    WHERE o.route = :route
    ORDER BY o.route DESC, o.first_seq DESC
    LIMIT 1) AS newest
  INNER JOIN {schema}{prefix}outbox_events AS e {by_seq}
    ON e.seq BETWEEN newest.first_seq AND newest.first_seq + 59 AND {owes_event}
ORDER BY e.seq DESC
LIMIT 1;

-- name: witness_lost_owed
-- A job route has no sum of tokens, because each of its events leaves a row. Primary keys.
{{witnessed_event}}
WHERE w.subject = 'owed'
  AND w.name = :name
  AND (
    w.is_lost = 1 OR length(w.detail) = 0
    OR CAST(nullif(w.detail, '') AS {integer}) = {{token_sum}})
  AND (
    SELECT count(*)
    FROM {schema}{prefix}outbox_owed AS o
    WHERE o.route = w.name AND o.first_seq = e.seq - e.seq % 60
      AND ((o.bits >> {bit_of_event}) & 1) = 1) = 0
  AND (
    SELECT count(*)
    FROM {schema}{prefix}outbox_deliveries AS d
    WHERE d.event_seq = e.seq AND d.route = w.name) = 0;

-- name: witness_granted_messages
-- The catalog.
SELECT 1
WHERE {may_read inbox_messages}
  AND {may_read inbox_receipts};

-- name: witness_lost_messages
-- A message that is processed or discarded leaves a receipt. An operator may delete single rows, so
-- all of that time have to be gone. It returns the time of the oldest receipt. Primary keys, and the
-- index on received_at.
SELECT coalesce((SELECT min(r.received_at) FROM {schema}{prefix}inbox_receipts AS r), {now})
FROM {schema}{prefix}outbox_witnesses AS w
WHERE w.subject = 'messages'
  AND w.name = :name
  AND (
    SELECT count(*)
    FROM {schema}{prefix}inbox_messages AS m
    WHERE m.id = w.last_seq AND {as_text m.message_id} = w.item) = 0
  AND (
    SELECT count(*)
    FROM {schema}{prefix}inbox_receipts AS r
    WHERE r.consumer = w.name AND r.source = w.detail AND r.message_id = w.item) = 0
  AND (
    w.is_lost = 1
    OR coalesce(
      (SELECT o.received_at FROM {schema}{prefix}inbox_messages AS o ORDER BY o.id LIMIT 1),
      {now}) > w.noted_at)
  AND EXISTS (SELECT 1 FROM {schema}{prefix}inbox_receivers AS c WHERE c.consumer = w.name);

-- name: witness_receipts_unpurged
-- A row if no process and no operator can have purged a receipt since. It reads the audit log only
-- when a message is missing.
SELECT 1
WHERE NOT EXISTS (
    SELECT 1
    FROM {schema}{prefix}outbox_housekeeping AS h
    WHERE h.receipts_ms > 0 AND h.receipts_ms <= :age_ms)
  AND NOT EXISTS (
    SELECT 1
    FROM {schema}{prefix}postrider_audit AS a
    WHERE a.action = 'purge' AND a.object = 'receipts' AND a.at >= :since);

-- name: witness_choose_replays
-- Reads the table, which is small.
SELECT '', r.last_seq, r.id, '', r.route
FROM {schema}{prefix}outbox_replays AS r
WHERE r.state = 'running'
ORDER BY r.id DESC
LIMIT 1;

-- name: witness_granted_replays
-- The catalog.
SELECT 1
WHERE {may_read outbox_replays}
  AND {may_read outbox_events};

-- name: witness_lost_replays
-- A finished replay is deleted only for a later one. Primary keys.
SELECT w.noted_at
FROM {schema}{prefix}outbox_witnesses AS w
WHERE w.subject = 'replays'
  AND w.name = :name
  AND NOT EXISTS (SELECT 1 FROM {schema}{prefix}outbox_replays AS r WHERE r.id >= w.last_seq)
  AND (
    SELECT e.created_at
    FROM {schema}{prefix}outbox_events AS e {by_seq}
    ORDER BY e.seq
    LIMIT 1) <= w.noted_at;

-- piece: has_earlier_worker
-- A worker from before the witness `w` is still listed.
EXISTS (SELECT 1 FROM {schema}{prefix}outbox_workers AS k WHERE k.started_at <= w.noted_at)

-- piece: unwitnessed_schedules
-- Those that no worker would declare again. The present witness stays, so that a writer's trigger
-- never meets a row that has changed.
SELECT '', 0, 0, s.name, ''
FROM (
  SELECT name, declared_until
  FROM {schema}{prefix}outbox_job_schedules
  ORDER BY name
  LIMIT 200) AS s
WHERE s.declared_until IS NULL
  AND EXISTS (SELECT 1 FROM {schema}{prefix}outbox_workers)
  AND NOT EXISTS (
    SELECT 1
    FROM {schema}{prefix}outbox_witnesses AS w
      INNER JOIN {schema}{prefix}outbox_job_schedules AS n ON n.name = w.item
    WHERE w.subject = 'schedules' AND w.is_lost = 0 AND {{has_earlier_worker}})

-- name: witness_choose_schedules
-- Primary key.
{{unwitnessed_schedules}}
ORDER BY s.name
LIMIT 1;

-- name: witness_choose_schedules_postgres
-- The same for a role that may lock the row.
{{unwitnessed_schedules}}
  AND has_table_privilege('{schema}{prefix}outbox_job_schedules', 'UPDATE')
ORDER BY s.name
LIMIT 1;

-- name: witness_choose_schedules_mariadb
-- No trigger withdraws the witness of a schedule that is deleted, so there is none. No table.
SELECT '', 0, 0, '', ''
FROM DUAL
WHERE FALSE;

-- name: witness_lock_schedule
-- Primary key.
SELECT 1
FROM {schema}{prefix}outbox_job_schedules
WHERE name = :name
{skip_locked};

-- name: witness_granted_schedules
-- The catalog.
SELECT 1
WHERE {may_read outbox_job_schedules}
  AND {may_read outbox_workers};

-- name: witness_lost_schedules
-- Primary keys, and the table of workers.
SELECT w.noted_at
FROM {schema}{prefix}outbox_witnesses AS w
WHERE w.subject = 'schedules'
  AND w.name = :name
  AND NOT EXISTS (SELECT 1 FROM {schema}{prefix}outbox_job_schedules AS s WHERE s.name = w.item)
  AND {{has_earlier_worker}};
