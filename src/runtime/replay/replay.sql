-- Replays, and the events that they read. sql_words.hpp defines the words in braces.

-- name: replays_read
-- Each replay with whether its route is paused and which replay of the route has its turn. The
-- table has about a thousand rows at most.
SELECT
  r.id, r.route, r.state, r.since_at, r.until_at, r.type, r.aggregate_type, r.aggregate_id,
  r.with_archive, r.with_discarded, r.with_empty, r.skip_failed, r.rate, r.done_seq, r.last_seq,
  r.total, r.sent, r.failed, r.detail, r.relay, r.token, r.leased_until, r.created_by, r.reason,
  r.created_at, r.updated_at, {now},
  (SELECT count(*) FROM {schema}{prefix}outbox_routes AS p WHERE p.route = r.route),
  (
    SELECT min(o.id)
    FROM {schema}{prefix}outbox_replays AS o
    WHERE o.route = r.route
      AND o.state = 'running')
FROM {schema}{prefix}outbox_replays AS r
WHERE r.id >= :first_id
  AND r.id <= :last_id
  AND r.last_seq >= :min_last_seq
  AND (:route = '' OR r.route = :route)
  AND (:state = '' OR r.state = :state)
ORDER BY r.id DESC
LIMIT :limit;

-- name: replays_backlog
-- The replays that run or have failed. The time is that of the last progress, or of the end of the
-- replay for which it has waited.
SELECT
  r.id, r.route, r.state, r.total - r.sent - r.failed, r.detail,
  (
    SELECT max(o.updated_at)
    FROM {schema}{prefix}outbox_replays AS o
    WHERE o.route = r.route
      AND (o.id = r.id OR o.state <> 'running')),
  (SELECT count(*) FROM {schema}{prefix}outbox_routes AS p WHERE p.route = r.route),
  (
    SELECT min(o.id)
    FROM {schema}{prefix}outbox_replays AS o
    WHERE o.route = r.route
      AND o.state = 'running')
FROM {schema}{prefix}outbox_replays AS r
WHERE r.state IN ('running', 'failed')
ORDER BY r.id;

-- name: replays_last_id
-- Primary key.
SELECT max(id)
FROM {schema}{prefix}outbox_replays;

-- name: replays_insert
-- Primary key.
INSERT INTO {schema}{prefix}outbox_replays (
  id, route, state, since_at, until_at, type, aggregate_type, aggregate_id, with_archive,
  with_discarded, with_empty, skip_failed, rate, done_seq, last_seq, total, sent, failed, detail,
  relay, token, leased_until, created_by, reason, created_at, updated_at)
VALUES (
  :id, :route, 'running', :since_at, :until_at, :type, :aggregate_type, :aggregate_id,
  :with_archive, :with_discarded, :with_empty, :skip_failed, :rate, :done_seq, :last_seq, :total,
  0, 0, '', '', 0, {now}, :created_by, :reason, {now}, {now});

-- name: replays_forget
-- Primary key.
DELETE FROM {schema}{prefix}outbox_replays
WHERE id <= :id
  AND state <> 'running';

-- name: replays_change_state
-- Primary key.
UPDATE {schema}{prefix}outbox_replays
SET state = :state, skip_failed = :skip_failed, detail = :detail, updated_at = {now}
WHERE id = :id
  AND state = :old_state;

-- name: replays_take_lease
-- Primary key.
UPDATE {schema}{prefix}outbox_replays
SET token = token + 1, relay = :relay, leased_until = :leased_until
WHERE id = :id
  AND token = :token
  AND state = 'running'
  AND leased_until <= {now};

-- name: replays_save_progress
-- Renewing the lease is no progress. MySQL assigns from left to right. Primary key.
UPDATE {schema}{prefix}outbox_replays
SET updated_at = CASE WHEN done_seq = :done_seq THEN updated_at ELSE {now} END,
  done_seq = :done_seq, total = :total, sent = :sent, failed = :failed, detail = :detail,
  leased_until = :leased_until
WHERE id = :id
  AND token = :token;

-- name: replay_events_scan
-- The last seq and the number of the next rows. Primary key.
SELECT max(s.seq), count(*)
FROM (
    SELECT seq
    FROM {schema}{prefix}outbox_events
    WHERE seq > :after
      AND seq <= :last
    ORDER BY seq
    LIMIT :limit) AS s;

-- name: replay_events_total
-- The last seq, the number and the size of the next selected events. Primary key.
SELECT max(s.seq), count(*), CAST(coalesce(sum(s.bytes), 0) AS {integer})
FROM (
    SELECT e.seq, {payload_size} + {headers_size} AS bytes
    FROM {schema}{prefix}outbox_events AS e
    WHERE e.seq > :after
      AND e.seq <= :last
      AND {event_filter}
    ORDER BY e.seq
    LIMIT :limit) AS s;

-- name: replay_events_measure
-- Their single sizes, so that a batch is bounded in bytes. Primary key.
SELECT e.seq, {payload_size} + {headers_size}
FROM {schema}{prefix}outbox_events AS e
WHERE e.seq > :after
  AND e.seq <= :last
  AND {event_filter}
ORDER BY e.seq
LIMIT :limit;

-- piece: range_has_deliveries
-- It is asked once, and saves a lookup for each event.
(
  SELECT 1
  FROM {schema}{prefix}outbox_deliveries AS a {by_index outbox_deliveries_generation_key}
  WHERE a.event_seq > :after
    AND a.event_seq <= :last
  ORDER BY a.event_seq
  LIMIT 1) IS NOT NULL

-- name: replay_events_read
-- The selected events, each with the status of a delivery to the route that did not complete.
-- Primary key; per event the index on (event_seq, route, generation).
SELECT
  e.seq, CAST(e.id AS CHAR(36)), e.aggregate_type, e.aggregate_id, e.aggregate_version, e.type,
  CASE WHEN :payloads = 'yes' THEN e.payload END,
  CASE WHEN :payloads = 'yes' THEN e.payload_bytes END,
  e.content_type, e.headers, e.created_at, {event_available_at}, {routed_at},
  e.erased_at,
  CASE WHEN {{range_has_deliveries}} THEN (
    SELECT max(d.status)
    FROM {schema}{prefix}outbox_deliveries AS d
    WHERE d.event_seq = e.seq
      AND d.current
      AND d.status <> 'completed'
      AND (d.route = :route OR d.status = 'held')) END,
  CASE WHEN (SELECT min(o.first_seq) FROM {schema}{prefix}outbox_owed AS o WHERE o.route = :route) <= :last THEN (
    SELECT count(*)
    FROM {schema}{prefix}outbox_owed AS owing
    WHERE owing.route = :route AND {owes_event}) ELSE 0 END
FROM {schema}{prefix}outbox_events AS e
WHERE e.seq > :after
  AND e.seq <= :last
  AND {event_filter}
  AND CASE WHEN {{range_has_deliveries}} THEN NOT {carries_job} ELSE 1 = 1 END
ORDER BY e.seq;

-- name: replay_events_probe
-- The newest seq, and 1 if the event with the given seq still waits for a relay. Primary key.
SELECT
  (SELECT max(seq) FROM {schema}{prefix}outbox_events),
  (
    SELECT count(*)
    FROM {schema}{prefix}outbox_events AS e
    WHERE e.seq = :seq
      AND {routed_at} IS NULL
      AND e.available_at IS NULL
      AND NOT EXISTS (
        SELECT 1
        FROM {schema}{prefix}outbox_deliveries AS d
        WHERE d.event_seq = e.seq));

-- name: replay_events_jobs
-- The events that have a job of the route. An event can have a job only once in a queue, whatever
-- the route. The index on (event_seq, route, generation).
SELECT d.event_seq
FROM {schema}{prefix}outbox_deliveries AS d {by_index outbox_deliveries_generation_key}
WHERE d.event_seq > :after
  AND d.event_seq <= :last
  AND d.kind = 'job'
  AND {current}
  AND (d.route = :route OR (d.job = :job AND d.queue = :queue));

-- name: replay_next_event
-- Primary key.
SELECT e.seq, e.created_at
FROM {schema}{prefix}outbox_events AS e
WHERE e.seq > :after
ORDER BY e.seq
LIMIT 1;

-- name: replay_last_purge
-- When an operator last purged events. Reads the audit.
SELECT max(a.at)
FROM {schema}{prefix}postrider_audit AS a
WHERE a.action = 'purge'
  AND a.object = 'events';

-- name: replay_old_gap
-- Among the next events: the last one that is older than :before and has no direct successor, the
-- last one that is so old, and the last of all. Primary key.
SELECT
  max(CASE WHEN s.created_at < :before AND NOT EXISTS (
    SELECT 1 FROM {schema}{prefix}outbox_events AS n {by_seq} WHERE n.seq = s.seq + 1)
    THEN s.seq END),
  max(CASE WHEN s.created_at < :before THEN s.seq END), max(s.seq)
FROM (
  SELECT e.seq, e.created_at
  FROM {schema}{prefix}outbox_events AS e {by_seq}
  WHERE e.seq > :after
  ORDER BY e.seq
  LIMIT 50000) AS s;

-- name: replay_route_gaps
-- The table has a row for each time that a route was retired.
SELECT first_seq, last_seq
FROM {schema}{prefix}outbox_route_gaps
WHERE route = :route;

-- name: replay_route_renames
-- Each new name with 'was' and the former one, the latest first. Reads the audit.
SELECT a.object, a.detail
FROM {schema}{prefix}postrider_audit AS a
WHERE a.action = 'route_rename'
ORDER BY a.id DESC;

-- name: replay_history_span
-- When the routes of a time came into force, and when the next ones did. Primary key.
SELECT
  (SELECT max(started_at) FROM {schema}{prefix}outbox_route_history WHERE started_at <= :at),
  (SELECT min(started_at) FROM {schema}{prefix}outbox_route_history WHERE started_at > :at);
